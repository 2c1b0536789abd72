/* SPDX-License-Identifier: BSD-2-Clause */
/* Fetches one list of connections from a backend's lbhost (lib/connection_list.h). */
#ifndef HF_LBNODE_SETTLE_LIST_CLIENT_H
#define HF_LBNODE_SETTLE_LIST_CLIENT_H

#include <uv.h>

#include "lib/address.h"
#include "lib/connection_list.h"

struct hf_list_client {
	/* Set by the caller. ended() gets 0 or a negative errno; the client is free again then. */
	void (*take)(void *context, const struct hf_packet *flow);
	void (*ended)(void *context, int err);
	void *context;

	struct hf_list_reader reader;
	uv_poll_t poll;
	int fd, err;
	struct hf_ms age, began;
};

/* Asks for a list that is at most `age` old. If that fails at once, so does the call of ended(). */
void hf_list_client_start(struct hf_list_client *client, uv_loop_t *loop,
			  const struct hf_address *from, const struct hf_address *to, uint16_t port,
			  struct hf_ms age);

/* Ends a client that has started: now, or if it takes too long. */
void hf_list_client_end(struct hf_list_client *client, int err);
void hf_list_client_expire(struct hf_list_client *client);

#endif
