/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder talks to syncd. Start here; flow_queries.h collects the questions about unknown
 * flows.
 *
 * lbnode's connection to syncd (proto/node.proto): exports what the data plane knows, and receives
 * what other nodes know. While syncd is away, the data plane keeps using what it has received.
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

#define HF_CLIENT_BATCH	   1024 /* records in a packet */
#define HF_CLIENT_KV_BATCH 64	/* in a packet */

/* What syncd reports, besides records; see health/core/health.h for the first three. */
struct hf_sync_client_calls {
	void (*connected)(void *context, bool connected);
	void (*nodes)(void *context, struct hf_stamp clock, uint64_t self, const uint64_t *nodes,
		      uint32_t count);
	void (*kv_entries)(void *context, struct hf_stamp clock, const struct hf_kv_entry *entries,
			   uint32_t count);
	/* All notices, to be posted when syncd is back, or was too slow for some. */
	const struct hf_kv_store *kv_store;
	/* The other nodes, and which flows each node owns. */
	void (*cluster)(void *context, const struct hf_cluster_report *update);
	/* No owner knows the flow; or, if not `all` of them have answered, none yet. */
	void (*unknown)(void *context, const struct hf_flow_query *query, bool all);
	void *context;
};

struct hf_sync_status {
	bool connected;
	bool is_owner;	       /* this node owns records, or has not handed them over yet */
	bool has_other_owners; /* other nodes own records */
	bool ready;	       /* syncd has once fetched what other nodes know */
	bool gave_up;	       /* the last hand-over took too long, and was given up */
	uint64_t common_tables,
		common_homes; /* the digest that all nodes have; 0: they differ, or may */
	uint64_t live_peers[HF_MAX_PEERS]; /* the other nodes that live, and have had an lbnode */
	uint32_t live_peer_count;
	bool has_lost_node; /* a member is dead, or has left */
	bool all_settle;    /* they all know settled slots */
	bool all_compare_pools;
};

/* All zero at first: then all calls are allowed, and nothing is sent. Others may read
 * `status`; the rest is sync_client.c's own. */
struct hf_sync_client {
	struct hf_client *client;
	struct hf_sharing *sharing;
	struct hf_sync_client_calls calls;
	struct hf_sync_status status;
	uint64_t config_digest, tables_digest; /* digests */
	bool draining, can_announce;
	uint64_t missing_vips, homes_digest;
	bool has_logged_mismatch; /* it has logged that syncd uses another protocol */
	bool state_due;		  /* must be sent again, since the socket was full */
	bool kv_due;		  /* the same */
	bool hello_due;
	uint32_t credit; /* records that syncd has room for */
	struct hf_aged_record batch[HF_CLIENT_BATCH];
	uint32_t batch_count;
	struct hf_flow_queries queries;
};

/* Connects to the syncd of that instance, now or as soon as it runs. `sharing` gets the records
 * that arrive, and must outlive the client. */
void hf_sync_client_start(struct hf_sync_client *client, uv_loop_t *loop, const char *instance,
			  struct hf_sharing *sharing, const struct hf_sync_client_calls *calls);
void hf_sync_client_stop(struct hf_sync_client *client);

/* Sets what other nodes are told of this one: digests of its configuration and its tables; whether
 * it drains, since it then owns no records; whether a router hears of VIPs from it, and which VIPs
 * it lacks (lib/cluster/speakers.h). */
void hf_sync_client_set_digests(struct hf_sync_client *client, uint64_t config, uint64_t tables);
void hf_sync_client_set_draining(struct hf_sync_client *client, bool draining);
void hf_sync_client_set_can_announce(struct hf_sync_client *client, bool can_announce,
				     uint64_t missing_vips);

/* Tells the other nodes the digest of this one's homes (homes/core/homes.h). */
void hf_sync_client_set_homes(struct hf_sync_client *client, uint64_t homes);

/* Has syncd send all its records again, if any has named an unknown backend. */
void hf_sync_client_fetch_again(struct hf_sync_client *client);

/* Posts a notice for all nodes. While syncd is away it is dropped, and comes with all others later.
 */
void hf_sync_client_publish(struct hf_sync_client *client, const struct hf_kv_entry *entry);

/* Takes a record for the next packet; its stamp does not matter. False: there is no room now. */
bool hf_sync_client_export(struct hf_sync_client *client, const struct hf_record *record,
			   struct hf_age age);

/* Asks the owners about a flow. Their answer goes to `sharing`, or to calls->unknown(). */
void hf_sync_client_query(struct hf_sync_client *client, const struct hf_flow_query *query);

/* Sends what was taken since the last time. False: some records must wait for the next time. */
bool hf_sync_client_flush(struct hf_sync_client *client);

#endif
