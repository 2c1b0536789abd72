/* SPDX-License-Identifier: BSD-2-Clause */
/* Runs lbctl, from the PATH, as a child of lbnode. */
#ifndef HF_LBNODE_LBCTL_PROCESS_H
#define HF_LBNODE_LBCTL_PROCESS_H

#include <stdbool.h>
#include <uv.h>

struct hf_lbctl_run {
	const char *instance, *command;
	const char *argument; /* NULL: none */
	/* Descriptors for its output and its errors; -1: they are discarded. */
	int stdout_fd, stderr_fd;
	bool is_unprivileged; /* it runs as the status page's user, if lbnode may change users */
	uv_exit_cb exit_cb;
	void *data; /* of the process */
};

/* Returns 0, or libuv's error with *process set to NULL. */
int hf_lbctl_process_start(uv_process_t **process, uv_loop_t *loop, const struct hf_lbctl_run *run);
/* Frees the handle and sets it to NULL. It does not end the process. */
void hf_lbctl_process_close(uv_process_t **process);

#endif
