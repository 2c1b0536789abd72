/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Tracks which other nodes are reachable and which are missing, and decides whose configuration
 * changes this node accepts. No I/O.
 *
 * A node that reaches no other can't know whether it is the last survivor, or is disconnected on a
 * test bench. So each change records how isolated its author was (the columns, enum hf_isolation).
 * A node that meets the author later accepts or overrules (discards) the change, depending on its
 * own past (the rows):
 *
 *                the author was   with others  alone, in service   cut off, or alone all the time
 *   this node has just started     accepts         accepts               accepts
 *             ran alone            accepts         accepts               overrules
 *             ran with others      accepts         overrules             overrules
 *
 * An operator can "forget" a node: remove it from the cluster for good. Changes that such a node
 * made while alone are always overruled.
 *
 * syncd, the gossip daemon, loses its list of nodes when it restarts, and could then not report a
 * missing one. So each node also publishes an entry in the gossiped key-value (KV) store, which the
 * others save on disk. The key is 'm' and the node's id. The body is one byte (member, forgotten or
 * lapsed), and then the node's name.
 */
#ifndef HF_LBNODE_CONFIG_NODE_MEMBERSHIP_H
#define HF_LBNODE_CONFIG_NODE_MEMBERSHIP_H

#include "lib/base/time.h"
#include "lib/cluster/kv_store.h"

#define HF_TRACKED_PEERS_MAX 1024
#define HF_PEER_NAME_SIZE    64

/* How isolated a node was when it made a configuration change. The greater the value, the less
 * readily other nodes accept the change. These values are sent in KV entries. */
enum hf_isolation {
	HF_ISOLATION_NONE,
	HF_ISOLATION_IN_SERVICE, /* has lost the other nodes, but reaches backends or has clients */
	HF_ISOLATION_CUT_OFF,	 /* has also lost its backends and clients */
	HF_ISOLATION_SINCE_START, /* has reached no other node since its start */
};

/* Access to the KV store, for the I/O-free modules of this folder. */
struct hf_publisher {
	const struct hf_kv_store *store;
	/* Puts the entry into `store` at once, and gossips it. An entry with the version 0 gets the
	 * next version of its key, and this node as its author. */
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
	/* This node's id; HF_KV_UNKNOWN_AUTHOR until syncd has reported it. */
	uint64_t self;
	struct hf_known_peer peer[HF_TRACKED_PEERS_MAX];
	uint32_t count, reachable_count;
	struct hf_ms started_at, last_expiry_at;
	struct hf_stamp cluster_time; /* the cluster's clock at the last tick */
	bool has_met_peer;	      /* another node has been reachable since the start */
	bool is_in_service;	      /* this node reaches a backend, or has clients */
	/* When this node last met other nodes, it had just started, or had never served. */
	bool joined_fresh;
	uint64_t change_count; /* how often a node has become reachable or unreachable */
};

void hf_node_membership_init(struct hf_node_membership *peers, struct hf_publisher publisher,
			     struct hf_stamp stamp, struct hf_ms now);

/* Sets the reachable nodes: `others` are the ids of the other nodes that are alive and run an
 * lbnode. */
void hf_node_membership_update(struct hf_node_membership *peers, uint64_t self,
			       const uint64_t *others, uint32_t count, struct hf_ms now);

/* Publishes that this node is a member, under `name`. Members that have been missing for a day
 * lapse: they no longer count as missing. `stamp` is the cluster's time, and `now` the local
 * one. */
void hf_node_membership_tick(struct hf_node_membership *peers, const char *name, bool is_in_service,
			     struct hf_stamp stamp, struct hf_ms now);

/* Returns how isolated this node is now. */
enum hf_isolation hf_node_membership_isolation(const struct hf_node_membership *peers);

/* Whether this node accepts a configuration change that the node `author` has made in that state of
 * isolation. The table at the top of this file gives the rule. */
bool hf_node_membership_accepts(const struct hf_node_membership *peers, uint64_t author,
				enum hf_isolation isolation, struct hf_ms now);

/* Publishes that an operator has removed the node `id` for good. Returns the KV entry, or NULL if
 * the store is full. */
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
