// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/config/file_progress.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "lib/base/cleanup.h"

#define PAUSE_MS 3000
/* A file that is rewritten without such a pause counts as finished this often. */
#define WAIT_MAX_MS 30000

/* The kernel refuses a read lease while a file has a writer. It tells only the file's owner; others
 * get EACCES. A writer that comes meanwhile raises a signal, so choose one that is ignored. */
static bool has_writer(int fd)
{
	return fcntl(fd, F_SETSIG, SIGURG) == 0 && fcntl(fd, F_SETLEASE, F_RDLCK) < 0 &&
	       errno == EAGAIN;
}

static bool has_paused(const struct stat *info)
{
	return llabs(hf_wall_clock() -
		     (info->st_mtim.tv_sec * 1000 + info->st_mtim.tv_nsec / 1000000)) >= PAUSE_MS;
}

struct hf_file_progress hf_file_progress_update(const char *path, struct hf_file_progress last,
						bool is_wanted, struct hf_ms now)
{
	HF_AUTO_CLOSE int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	const struct hf_ms since = last.unfinished_since.ms ? last.unfinished_since : now;
	struct stat info;
	bool is_renamed;

	if (fd < 0 || fstat(fd, &info) < 0)
		return (struct hf_file_progress){ .inode = 0 };
	is_renamed = last.inode && info.st_ino != last.inode && info.st_size;
	if (!has_writer(fd) &&
	    (is_wanted || is_renamed || has_paused(&info) || now.ms - since.ms >= WAIT_MAX_MS))
		return (struct hf_file_progress){ .inode = info.st_ino };
	return (struct hf_file_progress){ info.st_ino, since };
}
