/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The supervisor: a short-lived process that runs one health check command, and collects its
 * output.
 *
 * A cancelled command must be killed with all its descendants. A signal to its process group would
 * miss those that have left the group, as timeout(1) does, and those of other users. So the
 * supervisor is a subreaper (prctl(2)): each orphaned descendant becomes its child. It kills its
 * children until none is left, switching to a child's user where needed.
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
 * dies. If the command has already exited by itself, nothing is killed: processes that it has
 * started, such as a restarted server, keep running on purpose. */
void hf_supervisor_cancel(const struct hf_supervisor *supervisor);

/* Waits for the supervisor and frees everything. Call it once the socket is readable. */
void hf_supervisor_reap(const struct hf_supervisor *supervisor);

#endif
