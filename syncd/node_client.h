/* SPDX-License-Identifier: BSD-2-Clause */
/* A program that is connected to syncd's Unix socket, and what must still be sent to it. syncd
 * always sends the latest state instead of queueing changes, so a slow client does not use more
 * memory. */
#ifndef HF_SYNCD_NODE_CLIENT_H
#define HF_SYNCD_NODE_CLIENT_H

#include "lib/socket/server.h"
#include "syncd/core/outbox.h"
#include "syncd/daemon_state.h"

struct hf_node_client {
	struct hf_connection *connection;
	struct hf_syncd *syncd;
	bool is_lbnode;
	/* What must still be sent to the client. */
	bool hello_due, owners_due, export_again_due;
	struct hf_shard_set export_again;
	uint32_t credit; /* flow control: records that the client may still send to syncd */
	struct hf_record_outbox outbox;
	bool outbox_due;	/* the socket was full before the whole outbox was sent */
	uint64_t kv_groups_due; /* a bit for each hash group of KV entries that must be sent */
};

/* Marks the client as lbnode, and schedules a full sync to it: the shards' owners, all records and
 * all KV entries. */
void hf_node_client_set_lbnode(struct hf_node_client *client);

/* Sends a new KV entry, now or later. */
void hf_node_client_send_kv(struct hf_node_client *client, const struct hf_kv_entry *entry);

/* Sends what is due, until the client's socket is full. */
void hf_node_client_flush(struct hf_node_client *client);
bool hf_node_client_is_due(const struct hf_node_client *client);

#endif
