/* SPDX-License-Identifier: BSD-2-Clause */
/* A TCP client that sends one request to lbhost, the agent on a backend, and reads the reply: its
 * list of connections, its health report, or a confirmation. */
#ifndef HF_LBNODE_HOMES_AGENT_CLIENT_H
#define HF_LBNODE_HOMES_AGENT_CLIENT_H

#include <uv.h>

#include "lib/backend/connection_list.h"
#include "lib/net/address.h"

struct hf_agent_client {
	/* The caller sets `request`, `request_size`, both callbacks and `context`. on_data() gets
	 * each piece of the reply. It returns -EAGAIN for more, 0 if the reply is complete, or
	 * another negative errno. on_done() gets 0 or a negative errno; the client can then be used
	 * again. */
	const uint8_t *request;
	size_t request_size;
	int (*on_data)(void *context, const uint8_t *bytes, size_t length);
	void (*on_done)(void *context, int err);
	void *context;

	uv_poll_t poll;
	int fd, err;
	size_t sent;
	struct hf_ms started;
};

/* Connects, and sends the request. If connecting fails at once, on_done() is called before this
 * returns. */
void hf_agent_client_start(struct hf_agent_client *client, uv_loop_t *loop,
			   const struct hf_address *from, const struct hf_address *to,
			   uint16_t port);

/* These two close a started client, after which on_done() is called. The first does so at once,
 * with the result `err`. The second does so only if the client has run for longer than
 * `timeout`. */
void hf_agent_client_close(struct hf_agent_client *client, int err);
void hf_agent_client_check_timeout(struct hf_agent_client *client, struct hf_ms timeout);

#endif
