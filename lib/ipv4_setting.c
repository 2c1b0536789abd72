// SPDX-License-Identifier: BSD-2-Clause
#include "lib/ipv4_setting.h"

#include <stdio.h>

int hf_sysctl_read(const char *path, int otherwise)
{
	FILE *file = fopen(path, "re");
	int value;

	if (!file)
		return otherwise;
	if (fscanf(file, "%d", &value) != 1)
		value = otherwise;
	fclose(file);
	return value;
}

static int read_ipv4_sysctl(const char *interface, const char *name)
{
	char path[128];

	snprintf(path, sizeof(path), "/proc/sys/net/ipv4/conf/%s/%s", interface, name);
	return hf_sysctl_read(path, 0);
}

int hf_ipv4_setting(const char *interface, const char *name)
{
	int own = read_ipv4_sysctl(interface, name), all = read_ipv4_sysctl("all", name);

	return own > all ? own : all;
}
