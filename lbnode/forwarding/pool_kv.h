/* SPDX-License-Identifier: BSD-2-Clause */
/* What nodes tell each other about their pools on the board, so that it outlives each of them. */
#ifndef HF_LBNODE_FORWARDING_POOL_KV_H
#define HF_LBNODE_FORWARDING_POOL_KV_H

#include "lbnode/forwarding/pools.h"
#include "lbnode/plan/core/drain_kv.h"
#include "lib/cluster/kv_store.h"

/* The rest of the board is left to verdicts and overrides. */
#define HF_POOL_KV_ENTRIES_MAX (HF_KV_ENTRIES_MAX / 4)

struct hf_kv_access {
	const struct hf_kv_store *store;
	uint64_t self_id;
	struct hf_stamp stamp; /* the cluster's clock, */
	struct hf_ms now;      /* and this node's */
	/* Sets the notice's version and author, and puts it on the board. */
	void (*publish)(void *context, struct hf_kv_entry entry);
	void *context;
};

/* table_digests.c */

/* What syncd knows of the other nodes that live. */
struct hf_other_nodes {
	const uint64_t *ids;
	uint32_t count;
	bool all_compare_pools;		   /* all of them */
	enum hf_table_agreement agreement; /* of all tables together */
	/* What hf_pools_update_homes() has returned on all nodes, if they agree. */
	uint64_t homes_digest;
};

/* Call it in each turn. Compares each pool with the other nodes', moves homes, and tells the data
 * plane. Returns a digest of all slots that wait. */
uint64_t hf_pools_update_homes(struct hf_pools *pools, const struct hf_other_nodes *others,
			       const struct hf_kv_access *kv);

/* pools_drains.c */

/* Posts the drains that the board lacks. */
void hf_pools_publish_drains(const struct hf_pools *pools, const struct hf_kv_access *kv);
/* Empties this node's notices of drains that have ended early. */
void hf_pools_withdraw_drains(const struct hf_pools *pools, const struct hf_kv_access *kv);
/* Each adds the board's drains of one kind that this node lacks, and returns their number. The
 * caller then applies its plan again. Services come first, because they bring their pools. */
uint32_t hf_pools_learn_service_drains(struct hf_pools *pools, const struct hf_kv_access *kv);
uint32_t hf_pools_learn_backend_drains(struct hf_pools *pools, struct hf_backends *backends,
				       const struct hf_kv_access *kv);

/* new_backends.c */

/* Call it in each turn. Also lets connections go to backends that are no longer new. `is_cut_off`:
 * notices can't leave this node just now. */
void hf_pools_publish_new_backends(struct hf_pools *pools, bool is_cut_off,
				   const struct hf_kv_access *kv);
/* Posts those of pools that keep differing. No node knows which backends the others lack. */
void hf_pools_publish_all_backends(const struct hf_pools *pools, const struct hf_kv_access *kv);
/* Lets the backends that only other nodes use drain here, from now on. Returns how many were
 * unknown, or have gone down or come up. The caller then applies its plan again. */
uint32_t hf_pools_learn_remote_backends(struct hf_pools *pools, struct hf_backends *backends,
					uint32_t drain_ms, const struct hf_kv_access *kv);

/* pools_udp.c */

/* Call it for each pin of a UDP flow, in each pass of the sweeper. */
void hf_pools_count_udp_pin(struct hf_pools *pools, uint64_t flow_hash, uint16_t backend);
/* Call it after each pass. Posts which slots have exceptions here. */
void hf_pools_publish_udp_slots(struct hf_pools *pools, const struct hf_kv_access *kv);
/* Marks the slots that have exceptions on any node. */
void hf_pools_read_udp_slots(struct hf_pools *pools, const struct hf_kv_access *kv);

/* For this folder only. */

#define HF_PUBLISH_BATCH_MAX 256

struct hf_drain hf_pools_describe_member(const struct hf_pools *pools,
					 const struct hf_membership *member);
/* Returns whether it was necessary. */
bool hf_publish_drain(const struct hf_drain *drain, struct hf_ms until,
		      const struct hf_kv_access *kv);
/* Returns the next notice that has a drain, or NULL. */
const struct hf_kv_entry *hf_next_drain_entry(const struct hf_kv_access *kv, uint64_t *cursor,
					      struct hf_drain *drain);

#endif
