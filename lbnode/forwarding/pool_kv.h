/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Shares facts about pools between nodes through the gossiped key-value (KV) store, so that they
 * outlive any one node. The facts are: digests (hashes) of the pools' Maglev tables, drains, new
 * backends, and the slots (Maglev buckets) whose UDP flows are not all on the slot's backend. A
 * drain is a backend or service that gets no new flows, but keeps its old ones until a deadline.
 *
 * Each section below names the file that implements it.
 */
#ifndef HF_LBNODE_FORWARDING_POOL_KV_H
#define HF_LBNODE_FORWARDING_POOL_KV_H

#include "lbnode/cluster/core/report.h"
#include "lbnode/cluster/core/shared_state.h"
#include "lbnode/forwarding/pools.h"
#include "lbnode/homes/core/homes.h"

/* Limits the entries of the kind HF_KV_DRAIN, which every node scans once a second. */
#define HF_POOL_KV_ENTRIES_MAX 16384

/* table_digests.c */

/* What syncd, the local gossip daemon, knows of the other live nodes. */
struct hf_membership;

struct hf_other_nodes {
	const uint64_t *ids;
	uint32_t count;
	bool can_compare_pools;		   /* as in struct hf_sync_status */
	enum hf_table_agreement agreement; /* whether the nodes' tables agree as a whole */
	/* What hf_pools_update_homes() returns on all nodes, if it returns the same on all. */
	uint64_t homes_digest;
};

/* Compares each pool with the other nodes', moves the slots' homes, and updates the data plane. A
 * slot's home is the backend that has its TCP connections without a flow table entry; after a
 * change it follows the slot's new backend with a delay (homes/core/homes.h). Returns a digest of
 * all slots whose home has yet to move. Call it on each tick. */
uint64_t hf_pools_update_homes(struct hf_pools *pools, const struct hf_other_nodes *others,
			       const struct hf_kv_access *kv);

/* pools_drains.c */

/* Publishes this node's drains that the KV store lacks. */
void hf_pools_publish_drains(const struct hf_pools *pools, const struct hf_kv_access *kv);
/* Empties this node's KV entries for drains that have ended early. */
void hf_pools_withdraw_drains(const struct hf_pools *pools, const struct hf_kv_access *kv);
/* These two add the drains that the KV store has and this node lacks, and return their number. The
 * caller then applies its plan (the desired state of all pools) again. Call the first one first: it
 * creates the pools of removed services, which the second needs. */
uint32_t hf_pools_learn_service_drains(struct hf_pools *pools, const struct hf_kv_access *kv);
uint32_t hf_pools_learn_backend_drains(struct hf_pools *pools, struct hf_backends *backends,
				       const struct hf_kv_access *kv);

/* change_hints.c */

/* Sets the nodes that get change hints. */
void hf_pools_set_nodes(struct hf_pools *pools, const struct hf_cluster_report *report,
			struct hf_ms now);
/* Call it on each tick. `is_cut_off`: nothing can reach the other nodes right now. */
void hf_pools_repeat_hints(struct hf_pools *pools, bool is_cut_off, struct hf_ms now);

/* new_backends.c */

/* Publishes backends that other nodes may not have yet. Call it on each tick. Returns true if the
 * caller must apply its plan again, because this node is no longer cut off. */
bool hf_pools_publish_new_backends(struct hf_pools *pools, bool is_cut_off,
				   const struct hf_kv_access *kv);
/* Publishes all backends of pools that keep differing between nodes, since no node knows which
 * backends the others lack. */
void hf_pools_publish_all_backends(const struct hf_pools *pools, const struct hf_kv_access *kv);
/* Adds the backends that only other nodes use, as draining for `drain_ms`, or prolongs their
 * drains. Returns how many of them were unknown, or have gone down or come up. The caller then
 * applies its plan again. */
uint32_t hf_pools_learn_remote_backends(struct hf_pools *pools, struct hf_backends *backends,
					uint32_t drain_ms, const struct hf_kv_access *kv);

/* pools_udp.c */

/* Records the slot of a UDP pin (flow table entry) if the pin is an exception: its backend differs
 * from the slot's. Call it for each UDP pin in each cycle of the sweeper, which periodically scans
 * the flow table. */
void hf_pools_collect_udp_slot(struct hf_pools *pools, uint64_t flow_hash, uint16_t backend);
void hf_pools_collect_client_slot(struct hf_pools *pools, const struct hf_membership *member,
				  uint64_t key);
/* Call it after each pass of the sweeper. A cycle, which visits all pins, may have several. */
void hf_pools_on_udp_pass_done(struct hf_pools *pools, bool has_cycle_ended);
/* Publishes which slots have UDP exception pins on this node. Call it after each pass of the
 * sweeper. */
void hf_pools_publish_udp_slots(struct hf_pools *pools, const struct hf_kv_access *kv);
/* Flags, in this node's Maglev tables, the slots that have UDP exception pins on any node. A
 * datagram of an unknown flow in such a slot is then passed to the nodes that may know it. */
void hf_pools_read_udp_slots(struct hf_pools *pools, const struct hf_kv_access *kv);

#endif
