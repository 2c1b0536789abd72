// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/report/unit.h"

#include <glob.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

/* Instances of a template are in a slice of their own. */
#define SERVICES "/sys/fs/cgroup/system.slice/{,*.slice/}*.service"

void hf_unit_find(uint64_t cgroup, char *name, size_t size)
{
	struct stat directory;
	glob_t units;

	memset(name, 0, size);
	if (glob(SERVICES, GLOB_BRACE | GLOB_NOSORT, NULL, &units) != 0)
		return;
	for (size_t i = 0; i < units.gl_pathc; i++) {
		const char *unit = strrchr(units.gl_pathv[i], '/') + 1;

		if (stat(units.gl_pathv[i], &directory) == 0 && directory.st_ino == cgroup &&
		    strlen(unit) < size)
			snprintf(name, size, "%s", unit);
	}
	globfree(&units);
}
