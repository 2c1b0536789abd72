// SPDX-License-Identifier: BSD-2-Clause
#include "lib/base/text_file.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "lib/base/cleanup.h"

int hf_text_file_read(const char *path, size_t max_size, char **text)
{
	HF_AUTO_CLOSE int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	struct stat status;
	size_t length = 0;
	ssize_t got;

	*text = NULL;
	if (fd < 0 || fstat(fd, &status) < 0)
		return -errno;
	if (!S_ISREG(status.st_mode))
		return S_ISDIR(status.st_mode) ? -EISDIR : -EINVAL;
	if ((size_t)status.st_size > max_size)
		return -EFBIG;
	*text = calloc(status.st_size + 1, 1);
	if (!*text)
		return -ENOMEM;
	while ((got = read(fd, *text + length, status.st_size - length)) > 0)
		length += got;
	if (!got)
		return 0;
	free(*text);
	*text = NULL;
	return -EIO;
}
