/* SPDX-License-Identifier: BSD-2-Clause */
/* For daemons that may be started as root, but run as an unprivileged user. Errors are logged. In
 * all functions a `user` of NULL stands for a daemon that was not started by root.
 */
#ifndef HF_USER_H
#define HF_USER_H

#include <pwd.h>
#include <stdbool.h>

/* Returns the user that a daemon started by root is to switch to, with `group` as its group or, if
 * that is NULL, its own. Returns NULL if there is no such user, or if it is root. The result is
 * valid until the next call. */
const struct passwd *hf_user_find(const char *name, const char *group);

/* Creates the directory and its `parent`, if they don't exist, and gives the directory to the user.
 * `parent` stays root's. Returns 0 or a negative errno. */
int hf_user_make_directory(const struct passwd *user, const char *parent, const char *path);

/* Does the same as hf_preflight_lock(), but with the user's rights instead of root's. The user owns
 * the directory, and could make root open any file through a link. */
int hf_user_lock(const struct passwd *user, const char *directory, const char *program,
		 const char *instance);

/* Switches to the user with its groups, and drops all capabilities. Returns 0 or
 * -EPERM. */
int hf_user_become(const struct passwd *user);

/* Adds the group to this process's supplementary groups, if it exists and the process has the right
 * to. */
void hf_user_join_group(const char *name);

/* Sets *uid and *gid for a child process: those of the user `name` or, if there is no such user, of
 * `nobody`. Returns false if this process lacks the right to change users; the child then runs as
 * the same user. */
bool hf_user_find_for_child(const char *name, uid_t *uid, gid_t *gid);

/* From now on this process can read only files in these folders, and can't change or run any
 * (Landlock). Open files stay open. The list ends with NULL. On kernels without Landlock only the
 * user's rights apply. */
void hf_user_restrict_files(const char *const *readable_folders);

#endif
