// SPDX-License-Identifier: BSD-2-Clause
#include "lib/ask_kernel.h"

#include <errno.h>
#include <sys/socket.h>

/* A dump may report its failure only in its last message, which libmnl takes for success. */
static int end_answers(const struct nlmsghdr *message, void *context)
{
	const int *result = mnl_nlmsg_get_payload(message);

	(void)context;
	errno = mnl_nlmsg_get_payload_len(message) < sizeof(*result) ? 0 : -*result;
	return errno ? MNL_CB_ERROR : MNL_CB_STOP;
}

int hf_ask_kernel(int bus, const struct nlmsghdr *request, mnl_cb_t take, void *context)
{
	static mnl_cb_t ends[] = { [NLMSG_ERROR] = end_answers, [NLMSG_DONE] = end_answers };
	const bool has_end = request->nlmsg_flags & NLM_F_ACK ||
			     (request->nlmsg_flags & NLM_F_DUMP) == NLM_F_DUMP;
	struct mnl_socket *kernel = mnl_socket_open2(bus, SOCK_CLOEXEC);
	char room[32768] __attribute__((aligned(8)));
	ssize_t got;
	int err;

	if (!kernel)
		return -errno;
	got = mnl_socket_sendto(kernel, request, request->nlmsg_len);
	while (got > 0 && (got = mnl_socket_recvfrom(kernel, room, sizeof(room))) > 0) {
		got = mnl_cb_run2(room, got, 0, 0, take, context, ends, MNL_ARRAY_SIZE(ends));
		if (!has_end)
			break;
	}
	err = got < 0 ? -errno : 0;
	mnl_socket_close(kernel);
	return err;
}
