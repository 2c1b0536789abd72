/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The server's end of a connection between two programs of a node (program.h; client.h is the other
 * end). Operators' commands arrive here, too. A message is passed on only if its sender may send it
 * (caller.h).
 */
#ifndef HF_SERVER_H
#define HF_SERVER_H

#include <stdbool.h>
#include <uv.h>

#include "lib/socket/caller.h"
#include "lib/socket/program.h"

struct hf_server;

/* A client that is connected. */
struct hf_connection {
	void *data; /* for the owner of the server; NULL at first */
	struct hf_server *server;
	struct hf_connection *next;
	uint64_t number; /* identifies the connection: the server numbers them from 1 on */
	enum hf_caller caller;
	int fd;
	bool is_closed, wants_writable;
	uv_poll_t poll;
};

struct hf_server_callbacks {
	/* Handles a message of program->request_type, which is valid until this returns. Returns
	 * false if it can't be understood, or answered: then the connection ends. */
	bool (*on_message)(void *context, struct hf_connection *from,
			   const ProtobufCMessage *message);
	/* Answers a message that its sender may not send. NULL: the connection ends instead. */
	void (*on_forbidden)(void *context, struct hf_connection *from,
			     const ProtobufCMessage *message);
	/* A client has connected. Returns false if it can't be served. May be NULL. */
	bool (*on_connect)(void *context, struct hf_connection *connection);
	/* A connection ends. `reason` says what the client did. May be NULL. */
	void (*on_disconnect)(void *context, struct hf_connection *connection, const char *reason);
};

struct hf_server {
	const struct hf_program *program;
	const struct hf_server_callbacks *callbacks;
	void *context;
	int fd;
	uv_poll_t poll; /* poll.data is NULL until the server is started */
	struct hf_connection *connections;
	uint32_t count;
	uint64_t last_number; /* the number of the last connection */
};

/* Binds the program's socket, and replaces one that a previous process has left. Returns 0 or a
 * negative errno, logged. Borrows `callbacks` and `context`. */
int hf_server_open(struct hf_server **server, uint32_t program, const char *instance,
		   const struct hf_server_callbacks *callbacks, void *context);
/* Accepts and serves connections from now on, in this loop. */
void hf_server_start(struct hf_server *server, uv_loop_t *loop);
/* Ends all connections. Memory is freed when the loop has run once more. Does nothing for NULL. The
 * socket's file stays: clients get -ECONNREFUSED, and know that the program has run. */
void hf_server_close(struct hf_server *server);

/* Sends a message. Returns 0 or a negative errno (seqpacket.h), -EAGAIN if the client reads too
 * slowly. The loop ends connections that are broken. */
int hf_connection_send(struct hf_connection *to, const ProtobufCMessage *message);

/* Wraps `body` in a message of program->reply_type, in the field that has the body's type, and
 * sends it like hf_connection_send(). */
int hf_connection_send_body(struct hf_connection *to, const ProtobufCMessage *body);

/* Sets whether the loop wakes up as soon as the client can receive more. */
void hf_connection_watch_writable(struct hf_connection *connection, bool wants_writable);

/* Ends the connection, and calls on_disconnect() with the reason. */
void hf_connection_close(struct hf_connection *connection, const char *reason);

/* Identifies a connection whose request is answered later. It is safe to use after the client has
 * gone, until the server is closed. */
struct hf_deferred_reply {
	struct hf_server *server;
	uint64_t connection;
};

struct hf_deferred_reply hf_connection_defer_reply(const struct hf_connection *to);
/* Sends the answer, unless the client has gone meanwhile. */
void hf_deferred_reply_send(const struct hf_deferred_reply *deferred,
			    const ProtobufCMessage *message);

#endif
