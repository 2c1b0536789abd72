// SPDX-License-Identifier: BSD-2-Clause
/* Spawns lbctl as a child process of lbnode. */
#include "lbnode/config/lbctl_process.h"

#include <grp.h>
#include <stdlib.h>

#include "lib/base/format.h"
#include "lib/daemon/user.h"
#include "lib/system/groups.h"

#define UNPRIVILEGED_USER "holdfast-web"

static void free_process(uv_handle_t *process)
{
	free(process);
}

void hf_lbctl_process_close(uv_process_t **process)
{
	uv_close((uv_handle_t *)*process, free_process);
	*process = NULL;
}

static uv_stdio_container_t make_stdio(int fd)
{
	return (uv_stdio_container_t){ .flags = fd < 0 ? UV_IGNORE : UV_INHERIT_FD, .data.fd = fd };
}

/* Makes the child run as UNPRIVILEGED_USER, if possible. The child gets the group HF_GROUP_READERS,
 * since Holdfast's daemons answer status requests only from that group and from root. */
static void set_unprivileged_user(uv_process_options_t *options)
{
	const struct group *group = getgrnam(HF_GROUP_READERS);

	if (!group || !hf_user_find_for_child(UNPRIVILEGED_USER, &options->uid, &options->gid))
		return;
	options->gid = group->gr_gid;
	options->flags |= UV_PROCESS_SETUID | UV_PROCESS_SETGID;
}

/* lbctl inherits only PATH from the environment. With NOTIFY_SOCKET it could notify systemd in
 * lbnode's name. */
int hf_lbctl_process_start(uv_process_t **process, uv_loop_t *loop, const struct hf_lbctl_run *run)
{
	const char *arguments[] = { "lbctl",	  "--instance",	 run->instance,
				    run->command, run->argument, NULL };
	const char *environment[] = { HF_FORMAT("PATH=%s", getenv("PATH") ?: "/usr/sbin"), NULL };
	uv_stdio_container_t stdio[] = { make_stdio(-1), make_stdio(run->stdout_fd),
					 make_stdio(run->stderr_fd) };
	uv_process_options_t options = { .exit_cb = run->exit_cb,
					 .file = arguments[0],
					 .args = (char **)arguments,
					 .env = (char **)environment,
					 .stdio = stdio,
					 .stdio_count = 3 };
	int err;

	*process = calloc(1, sizeof(**process));
	if (!*process)
		return UV_ENOMEM;
	(*process)->data = run->data;
	if (run->is_unprivileged)
		set_unprivileged_user(&options);
	err = uv_spawn(loop, *process, &options);
	if (err)
		hf_lbctl_process_close(process);
	return err;
}
