// SPDX-License-Identifier: BSD-2-Clause
/* holdfast-feed is the program that generates files of services, or of pool members, from
 * Kubernetes. Next to each file it writes a status file, which this module reads. */
#include "lbnode/persist/feed_file.h"

#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "lib/base/cleanup.h"

/* Returns whether the status file exists. It is opened with O_NOFOLLOW and O_NONBLOCK because
 * holdfast-feed has fewer privileges than lbnode, and could put a symlink or a pipe there. */
bool hf_feed_file_read(const char *service_file, struct hf_feed_status *status)
{
	HF_AUTO_CLOSE int fd = open(HF_FORMAT("%s" HF_FEED_STATUS_SUFFIX, service_file),
				    O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOFOLLOW);
	char text[HF_FEED_STATUS_TEXT] = "";
	struct stat info;
	const bool exists =
		fd >= 0 && fstat(fd, &info) == 0 && read(fd, text, sizeof(text) - 1) >= 0;

	hf_feed_status_read(status, text);
	/* A running holdfast-feed rewrites its status regularly. */
	if (exists && time(NULL) - info.st_mtime > HF_FEED_STATUS_STALE_S)
		snprintf(status->error, sizeof(status->error), "it hangs, or does not run");
	return exists;
}

/* Whether the file begins with the line that holdfast-feed writes. */
bool hf_feed_file_is_generated(const char *member_file)
{
	HF_AUTO_CLOSE int fd = open(member_file, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	char head[sizeof(HF_FEED_FILE_HEAD)] = "";

	return fd >= 0 && read(fd, head, sizeof(head) - 1) > 0 &&
	       strcmp(head, HF_FEED_FILE_HEAD) == 0;
}
