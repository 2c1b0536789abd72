// SPDX-License-Identifier: BSD-2-Clause
/* Finds a daemon's instance by its process ID, because a unit's ExecReload= knows nothing else. */
#include "lbctl/commands.h"

#include <dirent.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "lib/socket/program.h"
#include "lib/socket/seqpacket.h"

#define PATIENCE_S 1

static bool listens(pid_t pid, const char *path)
{
	struct ucred listener = { .pid = 0 };
	socklen_t size = sizeof(listener);
	int fd = hf_seqpacket_connect(path, PATIENCE_S);

	if (fd < 0)
		return false;
	getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &listener, &size);
	close(fd);
	return listener.pid == pid;
}

/* Extracts the instance from the name of a program's socket. */
static bool read_instance(const struct hf_program *program, const char *name,
			  char instance[NAME_MAX + 1])
{
	const char *dot = strchr(name, '.');

	if (!dot || dot == name || strcmp(dot + 1, program->suffix) != 0)
		return false;
	snprintf(instance, NAME_MAX + 1, "%.*s", (int)(dot - name), name);
	return true;
}

static bool find_among(const struct hf_program *program, pid_t pid, char instance[NAME_MAX + 1])
{
	DIR *directory = opendir(program->directory);
	char path[HF_SOCKET_PATH];
	struct dirent *entry;
	bool found = false;

	while (directory && !found && (entry = readdir(directory)))
		found = read_instance(program, entry->d_name, instance) &&
			listens(pid, hf_program_socket(program, instance, path));
	if (directory)
		closedir(directory);
	return found;
}

bool hf_process_instance(pid_t pid, char instance[NAME_MAX + 1])
{
	bool found = false;

	for (int i = HOLDFAST__PROGRAM__PROGRAM_SYNCD; !found && hf_program_find(i); i++)
		found = find_among(hf_program_find(i), pid, instance);
	return found;
}
