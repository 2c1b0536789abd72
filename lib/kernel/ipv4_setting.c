// SPDX-License-Identifier: BSD-2-Clause
#include "lib/kernel/ipv4_setting.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>

#include "lib/base/cleanup.h"
#include "lib/base/format.h"

int hf_sysctl_read(const char *path, int fallback)
{
	HF_AUTO_FCLOSE FILE *file = fopen(path, "re");
	int value;

	return file && fscanf(file, "%d", &value) == 1 ? value : fallback;
}

int hf_ipv4_sysctl_read(const char *interface, const char *name)
{
	int own = hf_sysctl_read(HF_FORMAT("/proc/sys/net/ipv4/conf/%s/%s", interface, name), 0);
	int all = hf_sysctl_read(HF_FORMAT("/proc/sys/net/ipv4/conf/all/%s", name), 0);

	return own > all ? own : all;
}

int hf_sysctl_set(const char *name, int value)
{
	HF_AUTO_CLOSE int fd = open(HF_FORMAT("/proc/sys/%s", name), O_RDWR | O_CLOEXEC);
	char text[16] = "";
	int length, old_value;

	if (fd < 0)
		return -errno;
	old_value = pread(fd, text, sizeof(text) - 1, 0) > 0 ? atoi(text) : -EIO;
	length = snprintf(text, sizeof(text), "%d\n", value);
	return old_value >= 0 && old_value != value && pwrite(fd, text, length, 0) < 0 ? -errno
										       : old_value;
}
