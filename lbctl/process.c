// SPDX-License-Identifier: BSD-2-Clause
/* Finds a daemon's instance name by its process ID, for `lbctl --pid`. The ExecReload= command of a
 * systemd unit knows only that ID. */
#include "lbctl/arguments.h"

#include <glob.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "lib/base/format.h"
#include "lib/socket/program.h"
#include "lib/socket/seqpacket.h"

#define TIMEOUT_S 1

static bool is_listener(pid_t pid, const char *path)
{
	struct ucred listener = { .pid = 0 };
	socklen_t size = sizeof(listener);
	int fd = hf_seqpacket_connect(path, TIMEOUT_S);

	if (fd < 0)
		return false;
	getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &listener, &size);
	close(fd);
	return listener.pid == pid;
}

bool hf_find_instance_by_pid(pid_t pid, char instance[NAME_MAX + 1])
{
	const struct hf_program *program;
	bool found = false;
	glob_t sockets;

	for (int p = HOLDFAST__PROGRAM__PROGRAM_SYNCD; !found && (program = hf_program_find(p));
	     p++) {
		glob(HF_FORMAT("%s/*.%s", program->directory, program->suffix), 0, NULL, &sockets);
		for (size_t i = 0; i < sockets.gl_pathc && !found; i++) {
			const char *name = strrchr(sockets.gl_pathv[i], '/') + 1;

			snprintf(instance, NAME_MAX + 1, "%.*s", (int)strcspn(name, "."), name);
			found = is_listener(pid, sockets.gl_pathv[i]);
		}
		globfree(&sockets);
	}
	return found;
}
