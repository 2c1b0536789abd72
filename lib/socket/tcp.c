// SPDX-License-Identifier: BSD-2-Clause
#include "lib/socket/tcp.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <sys/param.h>
#include <unistd.h>

#include "lib/base/time.h"

/* Waits until a non-blocking connect() has finished, and returns its result. A blocking connect()
 * with SO_SNDTIMEO would be simpler. But that fails with EINTR, even without a signal, soon after
 * the process has closed an io_uring, such as that of a libuv loop. */
static int await_answer(int fd, int timeout_ms)
{
	const int64_t until = hf_now().ms + timeout_ms;
	struct pollfd p = { .fd = fd, .events = POLLOUT };
	int ready, err;

	do {
		const int left = (int)(until - hf_now().ms);

		ready = poll(&p, 1, MAX(left, 0));
	} while (ready < 0 && errno == EINTR);
	if (ready <= 0)
		return ready ? -errno : -ETIMEDOUT;
	if (getsockopt(fd, SOL_SOCKET, SO_ERROR, &err, &(socklen_t){ sizeof(err) }) < 0)
		return -errno;
	return -err;
}

int hf_tcp_connect(const struct sockaddr *to, socklen_t length, int timeout_ms)
{
	const int fd = socket(to->sa_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	int err = 0;

	if (fd < 0)
		return -errno;
	if (connect(fd, to, length) < 0)
		err = errno == EINPROGRESS ? await_answer(fd, timeout_ms) : -errno;
	if (!err && fcntl(fd, F_SETFL, 0) < 0)
		err = -errno;
	if (!err)
		return fd;
	close(fd);
	return err;
}
