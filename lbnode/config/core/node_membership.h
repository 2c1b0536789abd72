/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Which other nodes this one hears, which it misses, and whose changes it accepts. No I/O.
 *
 * A node that hears no other can't tell whether it is the last survivor, or lies on a bench. So
 * each change says how isolated its author was, and the nodes that meet it later judge by their own
 * past:
 *
 *                the author was   with others  alone, in service   cut off, or alone all the time
 *   this node has just started     follows         follows               follows
 *             ran alone            follows         follows               overrules
 *             ran with others      follows         overrules             overrules
 *
 * No node follows one that was alone, and that an operator has forgotten.
 *
 * syncd forgets all members when it restarts. So each node posts a notice, which the others store.
 * Its key is 'm' and the node's id, and its body has the state in one byte, and then the name.
 */
#ifndef HF_LBNODE_CONFIG_NODE_MEMBERSHIP_H
#define HF_LBNODE_CONFIG_NODE_MEMBERSHIP_H

#include "lib/base/time.h"
#include "lib/cluster/kv_store.h"

#define HF_TRACKED_PEERS_MAX 1024
#define HF_PEER_NAME_SIZE    64

/* They travel in notices. A greater one has less weight. */
enum hf_isolation {
	HF_ISOLATION_NONE,
	HF_ISOLATION_IN_SERVICE,  /* it has lost the others, but reaches backends or has clients */
	HF_ISOLATION_CUT_OFF,	  /* it has lost those, too */
	HF_ISOLATION_SINCE_START, /* it has heard no other node since its start */
};

/* How the cores of this folder use the board. */
struct hf_publisher {
	const struct hf_kv_store *store;
	/* Puts the notice on that board at once. One without a version gets the next one of its
	 * key, and this node as its author. */
	void (*publish)(void *context, struct hf_kv_entry entry);
	void *context;
};

struct hf_known_peer {
	uint64_t id;
	bool is_reachable;
	struct hf_ms since; /* it has been heard, or not */
};

struct hf_node_membership {
	struct hf_publisher publisher;
	uint64_t self;
	struct hf_known_peer peer[HF_TRACKED_PEERS_MAX];
	uint32_t count, reachable_count;
	struct hf_ms started_at, last_expiry_at;
	struct hf_stamp cluster_time; /* of the last tick */
	bool has_met_peer;	      /* another node, since the start */
	bool is_in_service;	      /* it reaches a backend, or has clients */
	bool joined_fresh;	      /* when it last met others, it had not served on its own */
	uint64_t change_count;	      /* how often a node has come or gone */
};

void hf_node_membership_init(struct hf_node_membership *peers, struct hf_publisher publisher,
			     struct hf_stamp stamp, struct hf_ms now);

/* Takes the ids of the other nodes that live, and have an lbnode. */
void hf_node_membership_update(struct hf_node_membership *peers, uint64_t self,
			       const uint64_t *others, uint32_t count, struct hf_ms now);

/* Keeps the notices about members true. `name` is this node's. */
void hf_node_membership_tick(struct hf_node_membership *peers, const char *name, bool is_in_service,
			     struct hf_stamp stamp, struct hf_ms now);

enum hf_isolation hf_node_membership_isolation(const struct hf_node_membership *peers);

/* Whether this node follows a change that `author` has made in that isolation. */
bool hf_node_membership_accepts(const struct hf_node_membership *peers, uint64_t author,
				enum hf_isolation isolation, struct hf_ms now);

/* Posts that an operator has removed the node for good. Returns the notice, or NULL without room.
 */
const struct hf_kv_entry *hf_node_membership_forget(struct hf_node_membership *peers, uint64_t id);
bool hf_node_membership_has_forgotten_any(const struct hf_node_membership *peers);

struct hf_missing_peer {
	uint64_t id;
	char name[HF_PEER_NAME_SIZE];
};

/* Finds the next member that this node does not hear. *cursor is 0 at first. False: there are no
 * more. */
bool hf_node_membership_next_missing(const struct hf_node_membership *peers, uint64_t *cursor,
				     struct hf_missing_peer *missing);

/* Whether there is such a member. Until syncd has named this node, there may be one. */
bool hf_node_membership_is_incomplete(const struct hf_node_membership *peers);

#endif
