/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Measures how much of its processor capacity this host, or a control group, uses. The sources are
 * /proc/stat, and cgroups of version 1 or 2 (cgroups(7)).
 *
 * A cgroup's capacity is the least of its limits: its quota, those of its ancestors, its set of
 * processors, and what the rest of the host leaves to it. So a cgroup on a saturated host is fully
 * used, however little it gets. Time that niced jobs take counts as left, because they give way.
 */
#ifndef HF_LBHOST_LOAD_CPU_H
#define HF_LBHOST_LOAD_CPU_H

#include <stdint.h>

#include "lib/base/time.h"

#define HF_CGROUP_DEPTH_MAX 16

struct hf_cpu_source {
	const char *root;   /* the directory that has proc/ and sys/; "" except in tests */
	const char *cgroup; /* its path in the hierarchy; NULL: the whole host */
};

struct hf_cpu_reading {
	struct hf_ms at;
	/* Processor time since the boot, in seconds. Time that a hypervisor has stolen is busy. */
	double host_busy_s, host_niced_s, host_idle_s;
	double processors; /* in the cgroup's set; 0: it has none */
	/* The cgroup, and then its ancestors, with the top of the hierarchy. */
	struct {
		double usage_s;
		double quota; /* in processors; 0: none */
	} level[HF_CGROUP_DEPTH_MAX + 1];
	uint32_t depth; /* 0: the whole host */
};

/* Returns the path of a cgroup in its hierarchy, which may be given with the mount point before it.
 * Returns NULL if it is not a valid path. */
const char *hf_cgroup_path(const char *text);
/* Rewrites systemd's escapes, such as \x2d, to the form %x2d, which hf_cpu_read() also accepts. A
 * backslash would not pass through the options of lbhost's unit. */
void hf_cgroup_escape(char *path);

/* Returns 0 or a negative errno; -ENOENT if the cgroup does not exist. */
int hf_cpu_read(const struct hf_cpu_source *source, struct hf_ms now,
		struct hf_cpu_reading *reading);

/* Returns the utilisation between two readings, from 0 to 1. Returns -1 if they can't be compared,
 * as after the cgroup was made again. */
double hf_cpu_utilisation(const struct hf_cpu_reading *before, const struct hf_cpu_reading *after);

#endif
