/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder has what this node knows of its cluster. Start here. No I/O.
 *
 * The **shared state** is this node's copy of the key-value (KV) store that all nodes replicate,
 * with the cluster's clock and this node's ID. Any part of lbnode reads and publishes its own kinds
 * of entries here (lib/cluster/kv_kinds.h). syncd, the cluster daemon, exchanges the entries with
 * the other nodes, and reports the clock and the ID.
 *
 * A **stamp** is a time on the cluster's clock, in tenths of a second. `now` is the time on this
 * node's own monotonic clock.
 */
#ifndef HF_LBNODE_CLUSTER_SHARED_STATE_H
#define HF_LBNODE_CLUSTER_SHARED_STATE_H

#include "lib/base/time.h"
#include "lib/cluster/kv_store.h"

/* If the cluster's clock is adjusted by more than this many tenths of a second, it has jumped, and
 * stored times must be corrected. */
#define HF_CLOCK_JUMP (10 * HF_STAMPS_PER_SECOND)
/* For this long after this node's start or a jump of the cluster's clock, the clock is not trusted,
 * since it may still be corrected. */
#define HF_CLOCK_TRUST_MS 600000

struct hf_config;
struct hf_shared_state;

/* The module's outputs. These callbacks must not call back into the module. */
struct hf_shared_callbacks {
	/* Sends a KV entry to all nodes. */
	void (*send)(void *context, const struct hf_kv_entry *entry);
	/* Called when the clock has jumped, or a decision has changed (class HF_KV_DECISION), or
	 * the subscriber requests it. */
	void (*on_change)(void *context);
	void *context;
};

/* The hooks of the part that must act at once on entries and on the clock: the health checker. They
 * may publish entries. Other parts read the store when they need it. */
struct hf_shared_subscriber {
	/* Merges a received override or hold into the store, and returns whether it is new. These
	 * entries have several parts, so the newest entry does not simply replace the others. */
	bool (*merge_override)(void *context, const struct hf_kv_entry *entry, struct hf_ms now);
	/* Called when a received entry has been stored. `is_new_key`: the store had no entry with
	 * its key. Returns whether on_change() must be called. */
	bool (*on_merged)(void *context, const struct hf_kv_entry *entry, bool is_new_key,
			  struct hf_ms now);
	/* Called for each entry from disk that is still valid, before it is merged. Returns whether
	 * any live entry must outrank it, even if it is a decision. */
	bool (*on_restore)(void *context, const struct hf_kv_entry *entry,
			   const struct hf_config *config);
	/* Called when the clock has jumped from the time `from`. `is_first`: the cluster's clock
	 * has only replaced this node's own wall clock. */
	void (*on_clock_jump)(void *context, struct hf_stamp from, bool is_first, struct hf_ms now);
};

/* Creates the state. `seed` is a secret random number, and `stamp` comes from the wall clock.
 * Returns NULL if out of memory. */
struct hf_shared_state *hf_shared_new(const struct hf_shared_callbacks *callbacks, uint64_t seed,
				      struct hf_stamp stamp, struct hf_ms now);
void hf_shared_delete(struct hf_shared_state *shared);

/* Sets the one subscriber, which is borrowed. It must exist whenever an entry is merged or
 * restored, or the clock is set. */
void hf_shared_subscribe(struct hf_shared_state *shared,
			 const struct hf_shared_subscriber *subscriber, void *context);

/* This node's ID. It is HF_KV_UNKNOWN_AUTHOR until syncd has reported it. */
void hf_shared_set_self_id(struct hf_shared_state *shared, uint64_t id);
uint64_t hf_shared_self_id(const struct hf_shared_state *shared);

/* Sets the time of the cluster's clock. A `clock` of 0 means unknown, and is ignored. */
void hf_shared_set_clock(struct hf_shared_state *shared, struct hf_stamp clock, struct hf_ms now);
/* Returns the time of the cluster's clock, extrapolated from when it was last set. */
struct hf_stamp hf_shared_stamp(const struct hf_shared_state *shared, struct hf_ms now);
/* Returns the version for an entry created now: ms since 1970 on the cluster's clock. */
uint64_t hf_shared_version_now(const struct hf_shared_state *shared, struct hf_ms now);
/* Whether HF_CLOCK_TRUST_MS has passed since this node's start and the clock's last jump. */
bool hf_shared_is_clock_trusted(const struct hf_shared_state *shared, struct hf_ms now);

/* Returns the store. The pointer is valid for as long as `shared` is. */
const struct hf_kv_store *hf_shared_store(const struct hf_shared_state *shared);

/* Publishes an entry to all nodes. An entry without a version becomes the newest one of its key,
 * with this node as its author. */
void hf_shared_publish(struct hf_shared_state *shared, struct hf_kv_entry entry, struct hf_ms now);
/* Stores a complete entry and, if the store accepts it, sends it to all nodes. Unlike
 * hf_shared_publish(), this never calls on_change(). */
enum hf_kv_put_result hf_shared_put_and_send(struct hf_shared_state *shared,
					     const struct hf_kv_entry *entry);
/* Stores an entry without sending it. This is for the subscriber's merge_override(). */
enum hf_kv_put_result hf_shared_put(struct hf_shared_state *shared,
				    const struct hf_kv_entry *entry);

/* Merges entries from other nodes. */
void hf_shared_merge(struct hf_shared_state *shared, const struct hf_kv_entry *entries,
		     uint32_t count, struct hf_ms now);
/* Restores an entry that this node had stored on disk before it started. `config` is only passed on
 * to the subscriber. */
void hf_shared_restore(struct hf_shared_state *shared, const struct hf_kv_entry *stored,
		       const struct hf_config *config, struct hf_ms now);
/* Deletes expired entries, and returns their number. The subscriber calls it, because it must first
 * turn expired overrides into tombstones. */
uint32_t hf_shared_expire(struct hf_shared_state *shared, struct hf_ms now);

/* A handle for reading the store and publishing entries, at one moment. Simulators fill it with a
 * store of their own. */
struct hf_kv_access {
	const struct hf_kv_store *store;
	uint64_t self_id;
	struct hf_stamp stamp; /* current time by the cluster's clock */
	struct hf_ms now;      /* current time by this node's clock */
	/* Sets the entry's version and author, and publishes it. */
	void (*publish)(void *context, struct hf_kv_entry entry, struct hf_ms now);
	void *context;
};

struct hf_kv_access hf_shared_access(struct hf_shared_state *shared, struct hf_ms now);

#endif
