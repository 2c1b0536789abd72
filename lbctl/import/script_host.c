// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/import/script_host.h"

#include <string.h>
#include <sys/stat.h>

#include "lib/base/cleanup.h"
#include "lib/base/format.h"

static const char *read_script(struct hf_import *import, const char *path)
{
	HF_AUTO_FCLOSE FILE *file = NULL;
	struct stat status;
	size_t length;
	char *text;

	if (stat(path, &status) < 0 || !S_ISREG(status.st_mode) ||
	    status.st_size > HF_SCRIPT_KB * 1024L)
		return NULL;
	file = fopen(path, "re");
	if (!file)
		return NULL;
	text = hf_import_allocate(import, (size_t)status.st_size + 1);
	length = fread(text, 1, (size_t)status.st_size, file);
	return strlen(text) == length ? text : NULL;
}

static bool does_exist(const char *path)
{
	return access(path, F_OK) == 0;
}

static bool denies_root(const struct stat *status)
{
	const mode_t mode = status->st_mode;
	const mode_t granted = status->st_uid == 0   ? mode >> 6
			       : status->st_gid == 0 ? mode >> 3
						     : mode;

	if (S_ISSOCK(mode))
		return !(granted & S_IWOTH);
	if (S_ISDIR(mode) || mode & S_IXUSR)
		return !(granted & S_IXOTH);
	return S_ISBLK(mode) || !(granted & S_IROTH);
}

static bool is_denied_to_checks(const char *path)
{
	struct stat status;

	for (const char *end = path; *end;) {
		end = strchrnul(end + 1, '/');
		if (stat(HF_FORMAT("%.*s", (int)(end - path), path), &status) < 0)
			return false;
		if (denies_root(&status))
			return true;
	}
	return false;
}

static bool has_status_line(const char *pid, const char *beginning)
{
	HF_AUTO_FCLOSE FILE *file = fopen(HF_FORMAT("/proc/%s/status", pid), "re");
	char line[256];

	while (file && fgets(line, sizeof(line), file))
		if (strncmp(line, beginning, strlen(beginning)) == 0)
			return true;
	return false;
}

static bool is_foreign_process(const char *name)
{
	HF_AUTO_CLOSEDIR DIR *all = opendir("/proc");
	const struct dirent *entry;
	bool runs = false;

	while (all && (entry = readdir(all))) {
		if (!has_status_line(entry->d_name, HF_FORMAT("Name:\t%.15s\n", name)))
			continue;
		if (has_status_line(entry->d_name, "Uid:\t0\t"))
			return false;
		runs = true;
	}
	return runs;
}

const struct hf_script_host hf_local_script_host = {
	.read = read_script,
	.exists = does_exist,
	.is_denied = is_denied_to_checks,
	.is_foreign = is_foreign_process,
};
