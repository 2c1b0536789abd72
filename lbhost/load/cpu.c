// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/load/cpu.h"

#include <errno.h>
#include <limits.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "lib/base/cleanup.h"

#define CGROUP_MOUNT "/sys/fs/cgroup"
#define LINE_SIZE    4096

/* The fields of the first line of /proc/stat (proc_stat(5)). */
enum stat_field { USER, NICE, SYSTEM, IDLE, IOWAIT, IRQ, SOFTIRQ, STEAL, STAT_FIELDS };

struct cgroup {
	const char *root;
	bool is_v2;
	char path[PATH_MAX];
};

const char *hf_cgroup_path(const char *text)
{
	static const char *const mounts[] = { CGROUP_MOUNT "/cpu,cpuacct/",
					      CGROUP_MOUNT "/cpuacct/", CGROUP_MOUNT "/cpu/",
					      CGROUP_MOUNT "/" };
	uint32_t depth = 1;

	for (size_t i = 0; i < sizeof(mounts) / sizeof(mounts[0]); i++)
		if (strncmp(text, mounts[i], strlen(mounts[i])) == 0)
			text += strlen(mounts[i]);
	text += strspn(text, "/");
	for (const char *slash = text; (slash = strchr(slash, '/')); slash++)
		depth++;
	if (!*text || strstr(text, "..") || strlen(text) > PATH_MAX / 2 ||
	    depth > HF_CGROUP_DEPTH_MAX)
		return NULL;
	return text;
}

static void replace_escapes(char *path, const char *from, char to)
{
	while ((path = strstr(path, from)))
		*path = to;
}

void hf_cgroup_escape(char *path)
{
	replace_escapes(path, "\\x", '%');
}

/* Reads the first line of a file that begins with `prefix`, and leaves the rest of it in `line`. */
static int read_line(const char *path, const char *prefix, char line[LINE_SIZE])
{
	HF_AUTO_FCLOSE FILE *file = fopen(path, "re");
	const size_t length = strlen(prefix);

	if (!file)
		return -errno;
	while (fgets(line, LINE_SIZE, file)) {
		if (strncmp(line, prefix, length) == 0) {
			memmove(line, line + length, strlen(line + length) + 1);
			return 0;
		}
	}
	return -ENODATA;
}

static int read_host_times(const char *root, struct hf_cpu_reading *reading)
{
	char path[PATH_MAX], line[LINE_SIZE], *at = line;
	int err;

	snprintf(path, sizeof(path), "%s/proc/stat", root);
	err = read_line(path, "cpu ", line);
	for (enum stat_field field = USER; !err && field < STAT_FIELDS; field++) {
		const double seconds = (double)strtoull(at, &at, 10) / (double)sysconf(_SC_CLK_TCK);

		if (field == IDLE || field == IOWAIT)
			reading->host_idle_s += seconds;
		else if (field == NICE)
			reading->host_niced_s += seconds;
		else
			reading->host_busy_s += seconds;
	}
	return err;
}

/* In version 1, each controller has its own hierarchy. */
static int read_cgroup_file(const struct cgroup *c, const char *controller, const char *name,
			    const char *prefix, char line[LINE_SIZE])
{
	char path[2 * PATH_MAX];

	snprintf(path, sizeof(path), "%s" CGROUP_MOUNT "/%s/%s/%s", c->root,
		 c->is_v2 ? "" : controller, c->path, name);
	return read_line(path, prefix, line);
}

static int read_usage(const struct cgroup *c, double *seconds)
{
	char line[LINE_SIZE];
	const int err = c->is_v2 ? read_cgroup_file(c, "cpu", "cpu.stat", "usage_usec ", line)
				 : read_cgroup_file(c, "cpuacct", "cpuacct.usage", "", line);

	if (!err)
		*seconds = (double)strtoull(line, NULL, 10) / (c->is_v2 ? 1e6 : 1e9);
	return err;
}

/* Returns the cgroup's quota in processors, or 0. Without a quota, the files have "max" or -1. */
static double read_quota(const struct cgroup *c)
{
	char line[LINE_SIZE], *period_text = line;
	long long quota, period;

	if (read_cgroup_file(c, "cpu", c->is_v2 ? "cpu.max" : "cpu.cfs_quota_us", "", line))
		return 0;
	quota = strtoll(line, c->is_v2 ? &period_text : NULL, 10);
	if (!c->is_v2 && read_cgroup_file(c, "cpu", "cpu.cfs_period_us", "", line))
		return 0;
	period = strtoll(period_text, NULL, 10);
	return quota > 0 && period > 0 ? (double)quota / (double)period : 0;
}

/* Returns the number of processors that the cgroup may use, from a list such as "0-3,8", or 0. */
static double read_cpuset(const struct cgroup *c)
{
	const char *name = c->is_v2 ? "cpuset.cpus.effective" : "cpuset.effective_cpus";
	char line[LINE_SIZE], *at = line;
	double count = 0;

	if (read_cgroup_file(c, "cpuset", name, "", line))
		return 0;
	while (*at >= '0' && *at <= '9') {
		const unsigned long first = strtoul(at, &at, 10);
		const unsigned long last = *at == '-' ? strtoul(at + 1, &at, 10) : first;

		count += (double)(last - first + 1);
		at += *at == ',';
	}
	return count;
}

/* Steps to the parent. In a container, the top of the hierarchy has limits, too. */
static bool go_to_parent(struct cgroup *c)
{
	char *slash = strrchr(c->path, '/');

	if (!c->path[0])
		return false;
	*(slash ?: c->path) = '\0';
	return true;
}

static int read_cgroup(const struct hf_cpu_source *source, struct hf_cpu_reading *reading)
{
	struct cgroup c = { .root = source->root };

	snprintf(c.path, sizeof(c.path), "%s" CGROUP_MOUNT "/cgroup.controllers", source->root);
	c.is_v2 = access(c.path, F_OK) == 0;
	snprintf(c.path, sizeof(c.path), "%s", source->cgroup);
	replace_escapes(c.path, "%x", '\\');
	do {
		const int err = read_usage(&c, &reading->level[reading->depth].usage_s);

		if (err)
			return c.path[0] ? err
					 : 0; /* before Linux 5.8, the root has no such file */
		reading->level[reading->depth++].quota = read_quota(&c);
		reading->processors = reading->processors ?: read_cpuset(&c);
	} while (go_to_parent(&c) && reading->depth <= HF_CGROUP_DEPTH_MAX);
	return 0;
}

int hf_cpu_read(const struct hf_cpu_source *source, struct hf_ms now,
		struct hf_cpu_reading *reading)
{
	int err;

	*reading = (struct hf_cpu_reading){ .at = now };
	err = read_host_times(source->root, reading);
	return err || !source->cgroup ? err : read_cgroup(source, reading);
}

double hf_cpu_utilisation(const struct hf_cpu_reading *before, const struct hf_cpu_reading *after)
{
	const double seconds = (double)(after->at.ms - before->at.ms) / 1000;
	const double busy = after->host_busy_s - before->host_busy_s;
	const double niced = after->host_niced_s - before->host_niced_s;
	const double used =
		after->depth ? after->level[0].usage_s - before->level[0].usage_s : busy;
	/* The kernel's count of time in iowait can go back. The cgroup may be niced itself. */
	const double left = MAX(after->host_idle_s - before->host_idle_s, 0) + niced -
			    MIN(MAX(used - busy, 0), niced);
	double utilisation;

	if (seconds <= 0 || used < 0)
		return -1;
	utilisation = left > 0 ? used / (used + left) : 1;
	if (after->processors > 0)
		utilisation = MAX(utilisation, used / seconds / after->processors);
	for (uint32_t i = 0; i < after->depth; i++) {
		const double usage = after->level[i].usage_s - before->level[i].usage_s;

		if (after->level[i].quota > 0)
			utilisation = MAX(utilisation, usage / seconds / after->level[i].quota);
	}
	return MIN(utilisation, 1);
}
