/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * lbnode's connection to syncd, the daemon that communicates with other nodes (proto/node.proto).
 * Three things pass through it, in both directions:
 *
 * - Records, which are copies of flow table entries, and queries for them. A flow's owners are the
 *   nodes that store its record.
 * - Entries of the key-value (KV) store that syncd replicates.
 * - Each node's state, with digests (hashes) by which nodes compare their tables.
 *
 * Start with hf_sync_client_start(). Records and queries are queued until hf_sync_client_flush().
 * While syncd is away, the data plane keeps using what it has received.
 */
#ifndef HF_LBNODE_SYNC_CLIENT_H
#define HF_LBNODE_SYNC_CLIENT_H

#include <uv.h>

#include "lbnode/bpf/maps/types.h"
#include "lbnode/cluster/core/report.h"
#include "lbnode/flows/core/sharing.h"
#include "lbnode/sync/flow_queries.h"
#include "lib/cluster/kv_store.h"
#include "lib/socket/client.h"

#define HF_CLIENT_BATCH	   1024 /* records per packet */
#define HF_CLIENT_KV_BATCH 64	/* KV entries per packet */

/* Callbacks for what syncd reports, besides records. on_checking_nodes() gets the nodes that run
 * health checks. `clock` is the cluster's time. */
struct hf_sync_client_callbacks {
	void (*on_connection)(void *context, bool connected);
	void (*on_checking_nodes)(void *context, struct hf_stamp clock, uint64_t self,
				  const uint64_t *nodes, uint32_t count);
	void (*on_kv_entries)(void *context, struct hf_stamp clock,
			      const struct hf_kv_entry *entries, uint32_t count);
	/* The local key-value store. All its entries are published again when syncd reconnects, or
	 * was too slow for some. */
	const struct hf_kv_store *kv_store;
	/* Reports the other nodes, and which flows each node owns. */
	void (*on_cluster)(void *context, const struct hf_cluster_report *update);
	/* Reports that no owner has replied with a record of the flow. If `all` is false, an owner
	 * that has not replied may still have one. */
	void (*on_unknown_flow)(void *context, const struct hf_flow_query *query, bool all);
	void *context;
};

struct hf_sync_status {
	bool connected;
	bool is_owner;	       /* this node stores records, or has yet to hand them to new owners */
	bool has_other_owners; /* other nodes own records */
	bool ready;	       /* syncd has fetched what other nodes know at least once */
	bool gave_up;	       /* the last hand-over of records took too long, and was abandoned */
	/* The digests of the Maglev tables and of their homes (the backends of each entry's
	 * existing connections), if all nodes have the same; 0: they differ, or may differ. */
	uint64_t common_tables, common_homes;
	/* Ids of the other nodes that are alive, and whose lbnode has reported to its syncd at
	 * least once. */
	uint64_t live_peers[HF_MAX_PEERS];
	uint32_t live_peer_count;
	bool has_seeds;	    /* other than this node */
	bool has_met_peer;  /* since lbnode started */
	bool has_lost_node; /* a node is dead, or has left */
	/* Tables can be compared pool by pool: syncd is connected and ready, and `live_peers` lacks
	 * no live node. */
	bool can_compare_pools;
};

/* Must be zeroed at first; all calls are then allowed, and nothing is sent. Other modules may read
 * `status`; the rest is private to sync_client.c. */
struct hf_sync_client {
	struct hf_client *client;
	/* Writes the records that arrive into the flow table. */
	struct hf_sharing *sharing;
	struct hf_sync_client_callbacks callbacks;
	struct hf_sync_status status;
	uint64_t config_digest, tables_digest; /* digests of this node's configuration and tables */
	bool draining, can_announce;
	uint64_t missing_vips, homes_digest;
	bool has_logged_mismatch; /* the error that syncd uses another protocol has been logged */
	bool state_due; /* this node's state must be sent again, since the socket was full */
	uint64_t kv_groups_due; /* a bit for each group of KV entries that must be sent again */
	/* A hello must be sent again, to which syncd replies with all records. */
	bool hello_due;
	uint32_t credit; /* number of records that syncd can still accept */
	struct hf_aged_record records[HF_CLIENT_BATCH];
	uint32_t record_count;
	struct hf_flow_queries queries;
};

/* Connects to the syncd of that instance, now or as soon as it runs. `sharing` gets the records
 * that arrive, and must outlive the client. */
void hf_sync_client_start(struct hf_sync_client *client, uv_loop_t *loop, const char *instance,
			  struct hf_sharing *sharing,
			  const struct hf_sync_client_callbacks *callbacks);
void hf_sync_client_stop(struct hf_sync_client *client);

/* The next three functions set what other nodes learn about this one. This one sets the digests of
 * its configuration and tables. */
void hf_sync_client_set_digests(struct hf_sync_client *client, uint64_t config, uint64_t tables);
/* A draining node owns no records. */
void hf_sync_client_set_draining(struct hf_sync_client *client, bool draining);
/* Sets whether this node can announce VIPs to a router. `missing_vips` is a bitmap of those that it
 * can't announce (lib/cluster/speakers.h). */
void hf_sync_client_set_can_announce(struct hf_sync_client *client, bool can_announce,
				     uint64_t missing_vips);

/* Sends other nodes the digest of this node's homes (homes/core/homes.h). */
void hf_sync_client_set_homes(struct hf_sync_client *client, uint64_t homes);

/* Call this when this node has learned new backends. If any record has referred to an unknown
 * backend, requests all records from syncd again. */
void hf_sync_client_fetch_again(struct hf_sync_client *client);

/* Publishes a KV entry to all nodes. While syncd is away the entry is not sent; it goes out later
 * with the whole store. */
void hf_sync_client_publish(struct hf_sync_client *client, const struct hf_kv_entry *entry);

/* Queues a record for the next packet; its stamp is ignored. Returns false if there is no capacity
 * now. */
bool hf_sync_client_export(struct hf_sync_client *client, const struct hf_record *record,
			   struct hf_age age);

/* Queries the owners about a flow. Their reply goes to `sharing`, or to on_unknown_flow(). */
void hf_sync_client_query(struct hf_sync_client *client, const struct hf_flow_query *query);

/* Sends everything that is queued. Returns false if some records must wait for the next call. */
bool hf_sync_client_flush(struct hf_sync_client *client);

#endif
