/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Tracks which other nodes are reachable and which are missing, and decides whose configuration
 * changes this node accepts. No I/O.
 *
 * A node that reaches no other can't know whether it is the last survivor, or is disconnected on a
 * test bench. So each change records how isolated its author was. Nodes that meet the author later
 * accept or overrule the change, depending on their own history:
 *
 *                the author was   with others  alone, in service   cut off, or alone all the time
 *   this node has just started     accepts         accepts               accepts
 *             ran alone            accepts         accepts               overrules
 *             ran with others      accepts         overrules             overrules
 *
 * No node accepts the changes of a node that was alone, and that an operator has forgotten (removed
 * for good).
 *
 * syncd forgets all members when it restarts. So each node publishes an entry in the gossiped
 * key-value (KV) store, which the others save. Its key is 'm' and the node's id. Its body is the
 * state in one byte, and then the name.
 */
#ifndef HF_LBNODE_CONFIG_NODE_MEMBERSHIP_H
#define HF_LBNODE_CONFIG_NODE_MEMBERSHIP_H

#include "lib/base/time.h"
#include "lib/cluster/kv_store.h"

#define HF_TRACKED_PEERS_MAX 1024
#define HF_PEER_NAME_SIZE    64

/* How isolated a node was when it made a change. These values are sent in KV entries. A change with
 * a greater value has less authority. */
enum hf_isolation {
	HF_ISOLATION_NONE,
	HF_ISOLATION_IN_SERVICE, /* has lost the other nodes, but reaches backends or has clients */
	HF_ISOLATION_CUT_OFF,	 /* has also lost its backends and clients */
	HF_ISOLATION_SINCE_START, /* has reached no other node since its start */
};

/* Access to the KV store, for the I/O-free modules of this folder. */
struct hf_publisher {
	const struct hf_kv_store *store;
	/* Puts the entry into `store` at once. An entry without a version gets the next version of
	 * its key, and this node as its author. */
	void (*publish)(void *context, struct hf_kv_entry entry);
	void *context;
};

struct hf_known_peer {
	uint64_t id;
	bool is_reachable;
	struct hf_ms since; /* when `is_reachable` last changed */
};

struct hf_node_membership {
	struct hf_publisher publisher;
	uint64_t self;
	struct hf_known_peer peer[HF_TRACKED_PEERS_MAX];
	uint32_t count, reachable_count;
	struct hf_ms started_at, last_expiry_at;
	struct hf_stamp cluster_time; /* the cluster's clock at the last tick */
	bool has_met_peer;	      /* another node has been reachable since the start */
	bool is_in_service;	      /* this node reaches a backend, or has clients */
	bool joined_fresh; /* when this node last met others, it had not yet served on its own */
	uint64_t change_count; /* how often a node has become reachable or unreachable */
};

void hf_node_membership_init(struct hf_node_membership *peers, struct hf_publisher publisher,
			     struct hf_stamp stamp, struct hf_ms now);

/* Sets the reachable nodes: `others` are the ids of the other nodes that are alive and run an
 * lbnode. */
void hf_node_membership_update(struct hf_node_membership *peers, uint64_t self,
			       const uint64_t *others, uint32_t count, struct hf_ms now);

/* Publishes this node's membership under `name`, and expires members that have been missing for
 * long. */
void hf_node_membership_tick(struct hf_node_membership *peers, const char *name, bool is_in_service,
			     struct hf_stamp stamp, struct hf_ms now);

enum hf_isolation hf_node_membership_isolation(const struct hf_node_membership *peers);

/* Whether this node accepts a change that `author` has made in that state of isolation. */
bool hf_node_membership_accepts(const struct hf_node_membership *peers, uint64_t author,
				enum hf_isolation isolation, struct hf_ms now);

/* Publishes that an operator has removed the node for good. Returns the KV entry, or NULL if the
 * store is full. */
const struct hf_kv_entry *hf_node_membership_forget(struct hf_node_membership *peers, uint64_t id);
bool hf_node_membership_has_forgotten_any(const struct hf_node_membership *peers);

struct hf_missing_peer {
	uint64_t id;
	char name[HF_PEER_NAME_SIZE];
};

/* Iterates over the members that are not reachable. Start with *cursor = 0. Returns false if there
 * are no more. */
bool hf_node_membership_next_missing(const struct hf_node_membership *peers, uint64_t *cursor,
				     struct hf_missing_peer *missing);

/* Whether a member may be missing. Also true until syncd has reported this node's own id. */
bool hf_node_membership_is_incomplete(const struct hf_node_membership *peers);

#endif
