// SPDX-License-Identifier: BSD-2-Clause
#include "lib/kernel/ipv4_setting.h"

#include <stdio.h>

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
