// SPDX-License-Identifier: BSD-2-Clause
#include "lib/kernel/networkd.h"

#include <glob.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "lib/base/cleanup.h"
#include "lib/base/format.h"

/* Where networkd.conf may be. A file in an earlier directory hides one of the same name in a later
 * directory (networkd.conf(5)). */
#define CONF_PATTERN "%s/{etc,run,usr/local/lib,usr/lib}/systemd/networkd.conf"

static bool means_off(const char *value)
{
	static const char *const words[] = { "0", "n", "no", "f", "false", "off" };

	for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++)
		if (strcasecmp(value, words[i]) == 0)
			return true;
	return false;
}

static void read_conf(const char *path, const char *key, bool *is_on)
{
	HF_AUTO_FCLOSE FILE *file = fopen(path, "re");
	char line[1024], section[64] = "", name[64], value[16];

	while (file && fgets(line, sizeof(line), file))
		if (sscanf(line, " [%63[^]]", section) != 1 && strcmp(section, "Network") == 0 &&
		    sscanf(line, " %63[A-Za-z] = %15s", name, value) == 2 && strcmp(name, key) == 0)
			*is_on = !means_off(value);
}

/* Drop-ins are read in the order of their names. Returns the one after `last`, or NULL. */
static const char *find_next_drop_in(const glob_t *all, const char *last)
{
	const char *next = NULL;

	for (size_t i = 0; i < all->gl_pathc; i++) {
		const char *name = basename(all->gl_pathv[i]);

		if (strcmp(name, basename(last)) > 0 && (!next || strcmp(name, basename(next)) < 0))
			next = all->gl_pathv[i];
	}
	return next;
}

bool hf_networkd_setting(const char *root, const char *key)
{
	bool is_on = true;
	glob_t files;

	if (glob(HF_FORMAT(CONF_PATTERN, root), GLOB_BRACE, NULL, &files) == 0)
		read_conf(files.gl_pathv[0], key, &is_on);
	globfree(&files);
	if (glob(HF_FORMAT(CONF_PATTERN ".d/*.conf", root), GLOB_BRACE, NULL, &files) == 0)
		for (const char *path = ""; (path = find_next_drop_in(&files, path));)
			read_conf(path, key, &is_on);
	globfree(&files);
	return is_on;
}

/* Whether `process`, a directory in /proc, is a systemd-networkd that removes foreign routes in our
 * network namespace. Only root can inspect its namespaces; other users assume that it shares
 * ours. */
static bool removes_routes(const char *process)
{
	HF_AUTO_FCLOSE FILE *file = fopen(HF_FORMAT("%s/comm", process), "re");
	const char *root = HF_FORMAT("%s/root", process);
	struct stat own, other;
	char name[32];

	if (!file || !fgets(name, sizeof(name), file) || strcmp(name, "systemd-network\n") != 0)
		return false;
	if (stat(HF_FORMAT("%s/ns/net", process), &other) < 0 ||
	    stat("/proc/self/ns/net", &own) < 0)
		root = "";
	else if (own.st_ino != other.st_ino)
		return false;
	return hf_networkd_setting(root, HF_NETWORKD_ROUTES) ||
	       hf_networkd_setting(root, HF_NETWORKD_RULES);
}

bool hf_networkd_removes_routes(void)
{
	glob_t processes;
	bool removes = false;

	if (glob("/proc/[0-9]*", GLOB_NOSORT, NULL, &processes) == 0)
		for (size_t i = 0; i < processes.gl_pathc && !removes; i++)
			removes = removes_routes(processes.gl_pathv[i]);
	globfree(&processes);
	return removes;
}
