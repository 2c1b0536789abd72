/* SPDX-License-Identifier: BSD-2-Clause */
/* Fetches one list of connections from a backend's lbhost (lib/connection_list.h). */
#ifndef HF_LBNODE_LIST_CLIENT_H
#define HF_LBNODE_LIST_CLIENT_H

#include <uv.h>

#include "lib/address.h"
#include "lib/connection_list.h"

struct hf_list_client {
	/* Set by the caller. ended() gets 0 or a negative errno; the client is free again then. */
	bool (*take)(void *context, const struct hf_list_entry *entry);
	void (*ended)(void *context, int err);
	void *context;

	struct hf_list_reader reader;
	uv_poll_t poll;
	int fd, err;
	struct hf_list_request request;
	struct hf_ms began;
};

/* Asks for a list. If that fails at once, so does the call of ended(). */
void hf_list_client_start(struct hf_list_client *client, uv_loop_t *loop,
			  const struct hf_address *from, const struct hf_address *to, uint16_t port,
			  const struct hf_list_request *request);

/* Ends a client that has started: now, or if it takes too long. */
void hf_list_client_end(struct hf_list_client *client, int err);
void hf_list_client_expire(struct hf_list_client *client);

#endif
