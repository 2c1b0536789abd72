/* SPDX-License-Identifier: BSD-2-Clause */
/* Runs lbctl, from the PATH, as a child of lbnode. */
#ifndef HF_LBNODE_LBCTL_PROCESS_H
#define HF_LBNODE_LBCTL_PROCESS_H

#include <stdbool.h>
#include <uv.h>

struct hf_lbctl_run {
	const char *instance, *command;
	const char *argument;	  /* NULL: none */
	int stdout_fd, stderr_fd; /* the child's output and error streams; -1: discard */
	/* Run as the user holdfast-web, if lbnode has the right to change users. */
	bool is_unprivileged;
	uv_exit_cb exit_cb;
	void *data; /* stored in the process handle's `data` */
};

/* Spawns lbctl. Returns 0, or a libuv error with *process set to NULL. */
int hf_lbctl_process_start(uv_process_t **process, uv_loop_t *loop, const struct hf_lbctl_run *run);
/* Frees the handle, and sets *process to NULL. Does not kill the process. */
void hf_lbctl_process_close(uv_process_t **process);

#endif
