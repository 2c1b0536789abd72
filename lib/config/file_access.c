// SPDX-License-Identifier: BSD-2-Clause
#include "lib/config/file_access.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <grp.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/base/cleanup.h"
#include "lib/base/log.h"
#include "lib/system/groups.h"

#define MODE 0640

static gid_t group_id_of(const char *name)
{
	struct group entry, *found = NULL;
	char buffer[4096];

	getgrnam_r(name, &entry, buffer, sizeof(buffer), &found); /* worker threads call this */
	return found ? found->gr_gid : 0;
}

const char *hf_config_group(void)
{
	return group_id_of(HF_GROUP_CONFIG) ? HF_GROUP_CONFIG : HF_GROUP_KEY;
}

/* Returns 0 if this process can't give files to that group. */
static gid_t find_group(void)
{
	return geteuid() ? 0 : group_id_of(hf_config_group());
}

struct hf_new_file hf_config_new_file(const char *text, size_t length)
{
	const gid_t group = find_group();

	return (struct hf_new_file){ text, length, MODE, group, .is_generated = group != 0 };
}

/* Whether `name` is the file itself, or a copy that an apply, a rollback or a reset has made. */
static bool is_file_or_copy(const char *name, const char *file)
{
	const size_t length = strlen(file);
	const bool is_hidden = name[0] == '.' && strncmp(name + 1, file, length) == 0;

	return strncmp(name + is_hidden, file, length) == 0 &&
	       fnmatch(is_hidden ? ".@(rollback|restored|new|try-*)" : "?(.next|.old|.unloaded*)",
		       name + is_hidden + length, FNM_EXTMATCH) == 0;
}

/* Sets the group first, so that the daemons can read the file at every moment. */
static void protect_file(const char *folder, int folder_fd, const char *name, gid_t group)
{
	HF_AUTO_CLOSE int fd =
		openat(folder_fd, name, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
	struct stat status;

	if (fd < 0 || fstat(fd, &status) < 0 || !S_ISREG(status.st_mode) ||
	    (status.st_gid == group && !(status.st_mode & 0777 & ~MODE) &&
	     status.st_mode & S_IRGRP))
		return;
	if (!group)
		hf_warning("can't make %s/%s private: there is no group " HF_GROUP_CONFIG
			   "; run `systemd-sysusers`",
			   folder, name);
	else if (fchown(fd, (uid_t)-1, group) < 0 || fchmod(fd, MODE) < 0)
		hf_warning("can't make %s/%s private: %s; `chgrp " HF_GROUP_CONFIG
			   "` it and `chmod 640` it",
			   folder, name, strerror(errno));
}

void hf_config_file_protect(const char *path)
{
	const gid_t group = find_group();
	char folder[PATH_MAX], *file;
	const struct dirent *entry;
	DIR *entries;

	if (!realpath(path, folder))
		return;
	file = strrchr(folder, '/');
	*file++ = '\0';
	entries = opendir(folder[0] ? folder : "/");
	while (entries && (entry = readdir(entries)))
		if (is_file_or_copy(entry->d_name, file))
			protect_file(folder, dirfd(entries), entry->d_name, group);
	if (entries)
		closedir(entries);
}
