/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * An unprivileged child process of a daemon, which parses untrusted input: a bug in a parser then
 * does not expose the daemon's rights. The child has its own user, no capabilities, and only the
 * files that it needs. The two exchange messages (lib/socket/seqpacket.h); both are the same
 * program, so they never differ in version.
 */
#ifndef HF_CHILD_H
#define HF_CHILD_H

#include <uv.h>

#include "lib/socket/seqpacket.h"

/* The child's descriptor of the connection to its parent. The child exits when it is closed. */
#define HF_CHILD_PARENT_FD 0

struct hf_child_callbacks {
	const char *name; /* the child's argv[0], 15 bytes at most, by which main() recognises it */
	const ProtobufCMessageDescriptor *message_type; /* the type of messages from the child */
	void (*on_message)(void *context, const ProtobufCMessage *message);
	/* Called when the child has exited, which is logged. The child is freed after this call. */
	void (*on_ended)(void *context);
};

struct hf_child;

/* Starts `program` with this process's environment, as the user `holdfast-check` or, if that does
 * not exist, as `nobody`. Returns NULL if that fails, which is logged. Borrows `callbacks` and
 * `context`. */
struct hf_child *hf_child_start(uv_loop_t *loop, const char *program,
				const struct hf_child_callbacks *callbacks, void *context);
/* Ends the child without calling on_ended(). The loop must run until the child has exited. Does
 * nothing for NULL. */
void hf_child_stop(struct hf_child *child);
/* Closes the connection to a child that does not respond any more. The child then exits, and
 * on_ended() is called. */
void hf_child_disconnect(struct hf_child *child);

/* Sends a message, and a copy of a descriptor with it, unless that is -1. Returns 0 or a negative
 * errno. */
int hf_child_send(struct hf_child *child, const ProtobufCMessage *message, int descriptor);
int hf_child_send_packed(struct hf_child *child, const uint8_t *bytes, size_t length,
			 int descriptor);

/* The remaining functions run in the child. */

/* Call this in the child before it reads any input. It drops the remaining privileges, and leaves
 * read access only to `folders`, a list that ends with NULL. It also starts a watchdog, which ends
 * the process if the loop hangs for ten seconds. Returns 0 or -EPERM. */
int hf_child_init_sandbox(const char *name, uv_loop_t *loop, const char *const *folders);

/* Sends a message to the parent, and blocks while the parent does not read. */
void hf_child_send_to_parent(const ProtobufCMessage *message);

#endif
