/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The client's end of a connection between two programs of a node (program.h; server.h is the other
 * end). It runs in the caller's event loop: it connects, reads syncd's hello message, and passes on
 * each message that arrives. Unless it is for one connection only, it tries again, ten times a
 * second, while the other program is not running.
 */
#ifndef HF_CLIENT_H
#define HF_CLIENT_H

#include <stdbool.h>
#include <uv.h>

#include "lib/socket/program.h"

struct hf_client_callbacks {
	bool once; /* the client connects only once, and does not retry */
	/* The connection is ready. `hello` is syncd's hello message, and NULL for other
	 * programs. */
	void (*on_connect)(void *context, const Holdfast__NodeHello *hello);
	/* Handles a message of program->reply_type, which is valid until this returns. */
	void (*on_message)(void *context, const ProtobufCMessage *message);
	/* Called when all messages that have arrived were handled. May be NULL. */
	void (*on_batch_end)(void *context);
	/* The connection has ended, or could not be made: called after each try. `err` is a
	 * negative errno (seqpacket.h). */
	void (*on_disconnect)(void *context, int err);
};

struct hf_client;

/* Makes a client of the program's instance. All callbacks run from the loop, none from within this
 * function. Returns NULL if there is no memory. Borrows `callbacks` and `context`. */
struct hf_client *hf_client_new(uv_loop_t *loop, uint32_t program, const char *instance,
				const struct hf_client_callbacks *callbacks, void *context);

/* Ends the client: nothing is called any more. Its memory is freed when the loop has run once more.
 * Does nothing for NULL. */
void hf_client_free(struct hf_client *client);

/* Sends a message. Returns 0 or a negative errno (seqpacket.h), -ENOTCONN while there is no
 * connection, or no client. */
int hf_client_send(struct hf_client *client, const ProtobufCMessage *message);
/* Like hf_client_send(), for a message that is packed already. */
int hf_client_send_packed(struct hf_client *client, const uint8_t *bytes, size_t length);

/* Called from within on_message() to retain the message, which the caller then frees with
 * protobuf_c_message_free_unpacked(). */
void hf_client_retain_message(struct hf_client *client);

/* Ends the connection, and calls on_disconnect() with this error. */
void hf_client_disconnect(struct hf_client *client, int err);

#endif
