// SPDX-License-Identifier: BSD-2-Clause
#include "lib/daemon/user.h"

#include <cap-ng.h>
#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <linux/landlock.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "lib/system/groups.h"
#include "lib/base/log.h"
#include "lib/daemon/preflight.h"

#define NOBODY 65534 /* the id of `nobody` on all systems, even if /etc/passwd lacks it */

const struct passwd *hf_user_find(const char *name, const char *group)
{
	struct passwd *user = getpwnam(name);
	const struct group *entry = group ? getgrnam(group) : NULL;

	if (!user || !user->pw_uid) {
		hf_error("this program runs as user %s, which does not exist; `useradd --system "
			 "%s`, or choose another with --user",
			 name, name);
		return NULL;
	}
	if (group && !entry) {
		hf_error("group %s does not exist; choose another with --group", group);
		return NULL;
	}
	if (entry)
		user->pw_gid = entry->gr_gid;
	return user;
}

int hf_user_make_directory(const struct passwd *user, const char *parent, const char *path)
{
	int err;

	if (!user)
		return 0;
	mkdir(parent, 0755);
	mkdir(path, 0755);
	if (chown(path, user->pw_uid, user->pw_gid) == 0)
		return 0;
	err = -errno;
	hf_error("can't create %s: %s", path, strerror(-err));
	return err;
}

int hf_user_lock(const struct passwd *user, const char *directory, const char *program,
		 const char *instance)
{
	int lock;

	if (user && (setegid(user->pw_gid) < 0 || seteuid(user->pw_uid) < 0))
		return -EPERM;
	lock = hf_preflight_lock(directory, program, instance);
	if (user && (seteuid(0) < 0 || setegid(0) < 0))
		return -EPERM;
	return lock;
}

/* Calls capset(2) only if there is something to drop, because systemd's system call filter forbids
 * it. */
static int drop_capabilities(void)
{
	capng_get_caps_process();
	if (capng_have_capabilities(CAPNG_SELECT_ALL) == CAPNG_NONE)
		return 0;
	capng_clear(CAPNG_SELECT_CAPS | CAPNG_SELECT_AMBIENT);
	if (capng_apply(CAPNG_SELECT_CAPS) == 0)
		return 0;
	hf_error("can't drop capabilities that are not needed");
	return -EPERM;
}

int hf_user_become(const struct passwd *user)
{
	prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
	if (!user)
		return drop_capabilities();
	capng_clear(CAPNG_SELECT_BOTH);
	if (capng_change_id((int)user->pw_uid, (int)user->pw_gid,
			    CAPNG_INIT_SUPP_GRP | CAPNG_CLEAR_BOUNDING) < 0) {
		hf_error("can't switch to user %s", user->pw_name);
		return -EPERM;
	}
	return 0;
}

void hf_user_join_group(const char *name)
{
	const struct group *group = getgrnam(name);
	gid_t groups[HF_GROUPS_MAX];
	const int count = getgroups(HF_GROUPS_MAX - 1, groups);

	if (!group || group_member(group->gr_gid) || count < 0)
		return;
	groups[count] = group->gr_gid;
	if (setgroups(count + 1, groups) < 0)
		hf_debug("can't join the group %s: %s", name, strerror(errno));
}

bool hf_user_find_for_child(const char *name, uid_t *uid, gid_t *gid)
{
	const struct passwd *user;

	if (!capng_have_capability(CAPNG_EFFECTIVE, CAP_SETUID) ||
	    !capng_have_capability(CAPNG_EFFECTIVE, CAP_SETGID))
		return false;
	user = getpwnam(name);
	*uid = user ? user->pw_uid : NOBODY;
	*gid = user ? user->pw_gid : NOBODY;
	return true;
}

static void allow_reading(int rules, const char *folder)
{
	struct landlock_path_beneath_attr beneath = {
		.allowed_access = LANDLOCK_ACCESS_FS_READ_FILE | LANDLOCK_ACCESS_FS_READ_DIR,
		.parent_fd = open(folder, O_PATH | O_CLOEXEC),
	};

	if (beneath.parent_fd < 0)
		return;
	syscall(SYS_landlock_add_rule, rules, LANDLOCK_RULE_PATH_BENEATH, &beneath, 0);
	close(beneath.parent_fd);
}

void hf_user_restrict_files(const char *const *readable_folders)
{
	/* All access rights of Landlock's first version, which every kernel with Landlock
	 * supports. */
	const struct landlock_ruleset_attr all = {
		.handled_access_fs = (LANDLOCK_ACCESS_FS_MAKE_SYM << 1) - 1,
	};
	int rules = (int)syscall(SYS_landlock_create_ruleset, &all, sizeof(all), 0);

	if (rules < 0)
		return;
	while (*readable_folders)
		allow_reading(rules, *readable_folders++);
	syscall(SYS_landlock_restrict_self, rules, 0);
	close(rules);
}
