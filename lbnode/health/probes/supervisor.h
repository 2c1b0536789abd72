/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The supervisor: a short-lived process that runs one health check command, and collects its
 * output.
 *
 * A signal to the command's process group would miss processes that have left the group, as
 * timeout(1) does, and those of other users. The supervisor is a subreaper (prctl(2)), so each
 * descendant eventually becomes its child. It switches to that child's user to kill it.
 */
#ifndef HF_LBNODE_HEALTH_SUPERVISOR_H
#define HF_LBNODE_HEALTH_SUPERVISOR_H

#include <sys/types.h>

#include "lbnode/health/core/excerpt.h"

struct hf_command_result {
	int error;		  /* errno if the command could not be run */
	bool has_ended;		  /* the command has exited by itself */
	int status;		  /* the command's waitpid(2) status, valid if `has_ended` */
	struct hf_excerpt output; /* the command's standard output and standard error so far */
};

struct hf_supervisor {
	pid_t pid;
	int socket;			  /* becomes readable when the supervisor exits */
	struct hf_command_result *result; /* in memory shared with the supervisor */
};

/* Forks a supervisor that runs the command. Both arrays end with NULL. Returns false if this node
 * lacks memory, descriptors or processes. */
bool hf_supervisor_start(struct hf_supervisor *supervisor, char *const *arguments,
			 char *const *environment);

/* Makes the supervisor kill the command and all its descendants. That also happens if the caller
 * dies. A command that has exited by itself may leave processes behind, such as a restarted
 * server. */
void hf_supervisor_cancel(const struct hf_supervisor *supervisor);

/* Waits for the supervisor and frees everything. Call it once the socket is readable. */
void hf_supervisor_reap(const struct hf_supervisor *supervisor);

#endif
