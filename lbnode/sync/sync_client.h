/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * lbnode's connection to syncd, the daemon that communicates with other nodes (proto/node.proto).
 * It exports what the data plane knows, and receives what other nodes know. While syncd is away,
 * the data plane keeps using what it has received. flow_queries.h collects the queries about
 * unknown flows.
 *
 * A record is a copy of a flow table entry, and a flow's owners are the nodes that store its
 * record.
 */
#ifndef HF_LBNODE_SYNC_CLIENT_H
#define HF_LBNODE_SYNC_CLIENT_H

#include <uv.h>

#include "lbnode/bpf/maps/types.h"
#include "lbnode/flows/core/sharing.h"
#include "lbnode/plan/core/cluster.h"
#include "lbnode/sync/flow_queries.h"
#include "lib/cluster/kv_store.h"
#include "lib/socket/client.h"

#define HF_CLIENT_BATCH	   1024 /* records per packet */
#define HF_CLIENT_KV_BATCH 64	/* KV entries per packet */

/* Callbacks for what syncd reports, besides records. health/core/health.h describes the first
 * three. */
struct hf_sync_client_calls {
	void (*connected)(void *context, bool connected);
	void (*nodes)(void *context, struct hf_stamp clock, uint64_t self, const uint64_t *nodes,
		      uint32_t count);
	void (*kv_entries)(void *context, struct hf_stamp clock, const struct hf_kv_entry *entries,
			   uint32_t count);
	/* The local key-value store. All its entries are published again when syncd reconnects, or
	 * was too slow for some. */
	const struct hf_kv_store *kv_store;
	/* Reports the other nodes, and which flows each node owns. */
	void (*cluster)(void *context, const struct hf_cluster_report *update);
	/* Reports that no owner knows the flow. Unless `all` have replied, that is true only of the
	 * replies so far. */
	void (*unknown)(void *context, const struct hf_flow_query *query, bool all);
	void *context;
};

struct hf_sync_status {
	bool connected;
	bool is_owner;	       /* this node owns records, or has not handed them over yet */
	bool has_other_owners; /* other nodes own records */
	bool ready;	       /* syncd has fetched what other nodes know at least once */
	bool gave_up;	       /* the last hand-over of records took too long, and was abandoned */
	/* The digests that all nodes have in common; 0: they differ, or may differ. */
	uint64_t common_tables, common_homes;
	/* Ids of the other nodes that are alive, and have had an lbnode. */
	uint64_t live_peers[HF_MAX_PEERS];
	uint32_t live_peer_count;
	bool has_lost_node; /* a member is dead, or has left */
	/* All nodes support settled slots, whose connections need no flow table entry. */
	bool all_settle;
	bool all_compare_pools;
};

/* Must be zeroed at first; all calls are then allowed, and nothing is sent. Other modules may read
 * `status`; the rest is private to sync_client.c. */
struct hf_sync_client {
	struct hf_client *client;
	struct hf_sharing *sharing;
	struct hf_sync_client_calls calls;
	struct hf_sync_status status;
	uint64_t config_digest, tables_digest; /* digests of this node's configuration and tables */
	bool draining, can_announce;
	uint64_t missing_vips, homes_digest;
	bool has_logged_mismatch; /* the error that syncd uses another protocol has been logged */
	bool state_due; /* this node's state must be sent again, since the socket was full */
	bool kv_due;	/* all KV entries must be sent again */
	bool hello_due;
	uint32_t credit; /* number of records that syncd can still accept */
	struct hf_aged_record records[HF_CLIENT_BATCH];
	uint32_t record_count;
	struct hf_flow_queries queries;
};

/* Connects to the syncd of that instance, now or as soon as it runs. `sharing` gets the records
 * that arrive, and must outlive the client. */
void hf_sync_client_start(struct hf_sync_client *client, uv_loop_t *loop, const char *instance,
			  struct hf_sharing *sharing, const struct hf_sync_client_calls *calls);
void hf_sync_client_stop(struct hf_sync_client *client);

/* These set what other nodes learn about this one: the digests of its configuration and tables;
 * whether it drains, since it then owns no records; whether it can announce VIPs to a router, and
 * which VIPs it lacks (lib/cluster/speakers.h). */
void hf_sync_client_set_digests(struct hf_sync_client *client, uint64_t config, uint64_t tables);
void hf_sync_client_set_draining(struct hf_sync_client *client, bool draining);
void hf_sync_client_set_can_announce(struct hf_sync_client *client, bool can_announce,
				     uint64_t missing_vips);

/* Sends other nodes the digest of this node's homes, the backends of each Maglev slot's existing
 * connections (homes/core/homes.h). */
void hf_sync_client_set_homes(struct hf_sync_client *client, uint64_t homes);

/* Requests all records from syncd again, if any has referred to an unknown backend. */
void hf_sync_client_fetch_again(struct hf_sync_client *client);

/* Publishes a KV entry to all nodes. While syncd is away the entry is not sent; it goes out later
 * with the whole store. */
void hf_sync_client_publish(struct hf_sync_client *client, const struct hf_kv_entry *entry);

/* Queues a record for the next packet; its stamp is ignored. Returns false if there is no capacity
 * now. */
bool hf_sync_client_export(struct hf_sync_client *client, const struct hf_record *record,
			   struct hf_age age);

/* Queries the owners about a flow. Their reply goes to `sharing`, or to calls->unknown(). */
void hf_sync_client_query(struct hf_sync_client *client, const struct hf_flow_query *query);

/* Sends everything that is queued. Returns false if some records must wait for the next call. */
bool hf_sync_client_flush(struct hf_sync_client *client);

#endif
