/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The cluster's history of configuration changes (revisions). No I/O. There are three kinds:
 * - An apply (`lbctl apply`) sets the configuration of all nodes.
 * - A reload concerns only the nodes that load it from their own files.
 * - A rollback undoes the revisions after its `target`, up to its `parent`. It is active unless it
 *   has itself been undone or refused.
 *
 * A revision is UNCONFIRMED while it waits for an operator's confirmation, EXPIRED if none came in
 * time, FINAL if it stands, or OVERRULED if other nodes have refused it or, without
 * `isolation`, if its own command has aborted it. "Values" are the settings in the
 * cluster-wide (shared) sections of the configuration, compared by digest.
 *
 * Each revision is a separate entry in the gossiped key-value (KV) store, so two histories merge
 * into their union. Revisions are ordered by id (lib/cluster/change_id.h), and the one with the
 * greatest id is the head. An entry's key is 'R' and the id, and its body is a Revision of
 * proto/change.proto. The entry's version is derived from the revision's state, so that the most
 * advanced state wins on all nodes.
 */
#ifndef HF_LBNODE_CONFIG_REVISIONS_H
#define HF_LBNODE_CONFIG_REVISIONS_H

#include "lbnode/config/core/node_membership.h"
#include "lib/cluster/revision_kinds.h"
#include "lib/config/summary.h"
#include "lib/config/text_digest.h"
#include "proto/change.pb-c.h"

#define HF_REVISIONS_KEPT 64  /* pruning keeps this many revisions that have changed a value */
#define HF_REVISIONS_MAX  256 /* capacity of the history */
#define HF_AUTHOR_SIZE	  121 /* fits the longest author that lbctl accepts */

struct hf_revision {
	uint64_t id;
	uint64_t parent; /* the head that the revision's author knew; 0: none */
	/* For a rollback: the id of the revision that it returns to. */
	uint64_t target;
	enum hf_revision_kind kind;
	enum hf_revision_state state;
	/* The values after and before the change, on the node that published it. */
	struct hf_shared_digest digest, previous_digest;
	/* Digest of the difference (hf_text_edit_digest()); 0: no value has changed. */
	uint64_t edit;
	/* The confirmation timeout in seconds; 0: no confirmation is needed. */
	uint32_t confirm_s;
	/* One node tests it before the others get it, and the test has not passed. */
	bool is_canary;
	/* For a reload: it was requested of one node only. For a rollback: it is a copy, which a
	 * node has published after a crash in case the original was not saved anywhere. */
	bool is_local;
	bool is_undo;  /* a reload by which single nodes have returned to their previous texts */
	uint64_t node; /* id of the node that published it */
	enum hf_isolation isolation; /* how cut off from the others that node was */
	bool is_accepted;	     /* another node has accepted it despite that isolation */
	/* For display only; `number` counts the changes: */
	uint32_t number;
	struct hf_stamp time;
	char author[HF_AUTHOR_SIZE], summary[HF_SUMMARY_SIZE];
	/* Set by hf_revisions_read(): */
	bool is_undone; /* an active rollback has undone it */
};

struct hf_revisions {
	struct hf_revision list[HF_REVISIONS_MAX]; /* the head (latest) first */
	uint32_t count;
};

#define HF_EACH_REVISION(r, history)                          \
	for (const struct hf_revision *(r) = (history)->list; \
	     (r) < (history)->list + (history)->count; (r)++)

static inline bool hf_revision_has_failed(const struct hf_revision *r)
{
	return r->state == HF_REVISION_EXPIRED || r->state == HF_REVISION_OVERRULED;
}

static inline bool hf_revision_is_active_rollback(const struct hf_revision *r)
{
	return r->kind == HF_REVISION_ROLLBACK && r->state == HF_REVISION_FINAL && !r->is_undone;
}

/* Rebuilds the history from the KV store. */
void hf_revisions_read(struct hf_revisions *history, const struct hf_kv_store *store);
void hf_revision_publish(const struct hf_publisher *publisher, const struct hf_revision *revision);
/* Prunes the oldest revisions, by giving their KV entries an expiry time. */
void hf_revisions_prune(const struct hf_revisions *history, const struct hf_publisher *publisher,
			struct hf_stamp now);

/* Returns the revision with this id, or NULL. */
const struct hf_revision *hf_revisions_find(const struct hf_revisions *history, uint64_t id);
/* Returns the head's id, or 0. */
uint64_t hf_revisions_head(const struct hf_revisions *history);

/* Whether an active rollback has undone the revision with this id. */
bool hf_revisions_is_undone(const struct hf_revisions *history, uint64_t id);
/* Whether an active rollback returns to this id. That puts the revision in effect even if it was
 * never confirmed. */
bool hf_revisions_is_rollback_target(const struct hf_revisions *history, uint64_t id);

/* Returns the digest of the values that the cluster had as of this id; all 0 if it is unknown. */
struct hf_shared_digest hf_revisions_digest_at(const struct hf_revisions *history, uint64_t id);

/* Whether the revision has made the edit with the digest `edit`, or has changed the values to those
 * with `digest`. */
bool hf_revision_matches(const struct hf_revision *revision, uint64_t edit,
			 struct hf_shared_digest digest);

/* Iterates over the history as an operator sees it. If nodes reload the same edit one by one, each
 * may publish a revision, and such a run of revisions counts as one change. Returns the latest
 * revision of the first change at or before `from`, or NULL, and sets *first to its earliest
 * revision. Revisions that have changed no value are skipped. */
const struct hf_revision *hf_revisions_next_change(const struct hf_revisions *history,
						   const struct hf_revision *from,
						   const struct hf_revision **first);

/* What `lbctl rollback` without arguments would do. */
struct hf_undo {
	uint64_t change; /* id of the latest change; 0: there is none */
	/* The id to roll back to. */
	uint64_t target;
	/* The latest change is itself a rollback, or has failed. So nothing is left to undo. */
	bool is_done;
};

struct hf_undo hf_revisions_plan_undo(const struct hf_revisions *history);

/* Converts a revision to protobuf. `to` then points into the revision and into `digests`. */
void hf_revision_pack(const struct hf_revision *revision, Holdfast__Revision *to,
		      Holdfast__SharedDigest digests[2]);
void hf_shared_digest_pack(struct hf_shared_digest digest, Holdfast__SharedDigest *to);
/* Converts a digest from protobuf. `from` may be NULL. */
struct hf_shared_digest hf_shared_digest_unpack(const Holdfast__SharedDigest *from);

#endif
