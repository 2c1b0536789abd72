/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The Unix socket for the node's other programs, mainly lbnode (proto/node.proto).
 *
 * Each packet is one message. Both sides begin with NodeHello. syncd then sends its whole state:
 * the owners, credit, and a request to export all flows again. So either side may restart at any
 * time. Later it sends changes. If a client reads too slowly, the latest state waits for it, not a
 * queue. lib/socket/caller.h defines which clients may send which messages.
 */
#ifndef HF_SYNCD_NODE_SOCKET_H
#define HF_SYNCD_NODE_SOCKET_H

#include "syncd/calls.h"

/* A client's look-up of flow records that is in progress. `ticket` is the client's request ID, and
 * `core_ticket` the one given to the core. */
struct hf_client_lookup {
	struct hf_node_client *client; /* NULL: the entry is free, or the client is gone */
	uint32_t core_ticket, ticket;
};

struct hf_node_socket {
	struct hf_server *server;
	uv_timer_t grace;
	struct hf_ms grace_until;
	struct hf_syncd *syncd;
	struct hf_calls calls;
	struct hf_node_client *lbnode;
	struct hf_client_lookup lookups[HF_LOOKUPS];
	uint32_t next_ticket;
};

/* Opens the socket. Returns 0 or a negative errno, which is logged. */
int hf_node_socket_open(struct hf_node_socket *nodes, struct hf_syncd *syncd);

/* Returns the core's callbacks for the node. The caller adds those for the network. */
struct hf_sync_output hf_node_socket_output(struct hf_node_socket *nodes);

/* Sends what is due to each client, until its socket is full. */
void hf_node_socket_flush(struct hf_node_socket *nodes);

#endif
