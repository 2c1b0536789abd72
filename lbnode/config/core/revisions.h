/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The cluster's history of configuration changes (revisions). A revision is an apply, a reload or a
 * rollback. No I/O.
 *
 * Each revision is a separate entry in the gossiped key-value (KV) store, so two histories merge
 * into their union. Revisions are ordered by id (lib/cluster/change_id.h), and the one with the
 * greatest id is the head. An entry's key is 'R' and the id, and its body is a Revision of
 * proto/change.proto. Its version encodes only how far the revision has progressed, so that all
 * nodes converge on its latest state.
 */
#ifndef HF_LBNODE_CONFIG_REVISIONS_H
#define HF_LBNODE_CONFIG_REVISIONS_H

#include "lbnode/config/core/node_membership.h"
#include "lib/cluster/revision_kinds.h"
#include "lib/config/summary.h"
#include "lib/config/text_digest.h"
#include "proto/change.pb-c.h"

#define HF_REVISIONS_KEPT 64  /* limit on revisions that have changed a value */
#define HF_REVISIONS_MAX  256 /* limit on all revisions */
#define HF_AUTHOR_SIZE	  121 /* fits the longest author that lbctl accepts */

struct hf_revision {
	uint64_t id;
	uint64_t parent; /* the head that the revision's author knew; 0: none */
	/* For a rollback: the id that it returns to. */
	uint64_t target;
	enum hf_revision_kind kind;
	enum hf_revision_state state;
	/* The shared (cluster-wide) values after and before the change, on the publishing node. */
	struct hf_shared_digest digest, previous_digest;
	uint64_t edit; /* hf_text_edit_digest() of the change; 0: no value has changed */
	uint32_t confirm_s;
	bool is_canary; /* only the canary node has loaded it, and the canary has not passed */
	bool is_local;	/* requested of one node only, or a node's copy of a lost rollback */
	uint64_t node;	/* id of the node that published it */
	enum hf_isolation isolation; /* how isolated that node was */
	bool is_accepted;	     /* another node has accepted it despite that isolation */
	/* For display only: */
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

void hf_revisions_read(struct hf_revisions *history, const struct hf_kv_store *store);
void hf_revision_publish(const struct hf_publisher *publisher, const struct hf_revision *revision);
/* Makes the KV entries of the revisions beyond the limits expire. */
void hf_revisions_prune(const struct hf_revisions *history, const struct hf_publisher *publisher,
			struct hf_stamp now);

/* Returns the revision with this id, or NULL. */
const struct hf_revision *hf_revisions_find(const struct hf_revisions *history, uint64_t id);
/* Returns the head's id, or 0. */
uint64_t hf_revisions_head(const struct hf_revisions *history);

/* Whether an active rollback has undone this id, and whether one has returned to exactly this
 * id. */
bool hf_revisions_is_undone(const struct hf_revisions *history, uint64_t id);
bool hf_revisions_is_restored(const struct hf_revisions *history, uint64_t id);

/* Returns the digest of the shared values that the cluster had as of this id; all 0 if it is
 * unknown. */
struct hf_shared_digest hf_revisions_digest_at(const struct hf_revisions *history, uint64_t id);

/* Whether the revision has made this edit, or has led to these shared values. */
bool hf_revision_matches(const struct hf_revision *revision, uint64_t edit,
			 struct hf_shared_digest digest);

/* Returns the latest change at or before `from`, or NULL. Revisions that have changed no value are
 * skipped. Revisions of nodes that loaded the same edit count as one change, and *first is set to
 * the earliest of them. */
const struct hf_revision *hf_revisions_next_change(const struct hf_revisions *history,
						   const struct hf_revision *from,
						   const struct hf_revision **first);

/* What `lbctl rollback` without arguments would do. */
struct hf_undo {
	uint64_t change; /* id of the latest change; 0: there is none */
	uint64_t target;
	bool is_redo; /* the latest change was a rollback, or has expired */
};

struct hf_undo hf_revisions_plan_undo(const struct hf_revisions *history);

/* Converts a revision to protobuf. `to` then points into the revision and into `digests`. */
void hf_revision_pack(const struct hf_revision *revision, Holdfast__Revision *to,
		      Holdfast__SharedDigest digests[2]);
void hf_shared_digest_pack(struct hf_shared_digest digest, Holdfast__SharedDigest *to);
/* Converts a digest from protobuf. `from` may be NULL. */
struct hf_shared_digest hf_shared_digest_unpack(const Holdfast__SharedDigest *from);

#endif
