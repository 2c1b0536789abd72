/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The cluster's history of the configuration. No I/O.
 *
 * Each revision is a notice of its own, so two histories merge into their union. They are ordered
 * by id (lib/cluster/change_id.h), and the greatest is the head. The key is 'R' and the id, and the
 * body is a Revision of proto/change.proto. The version only says how far the revision has come,
 * so that all nodes end with its latest state.
 */
#ifndef HF_LBNODE_CONFIG_REVISIONS_H
#define HF_LBNODE_CONFIG_REVISIONS_H

#include "lbnode/config/core/node_membership.h"
#include "lib/cluster/revision_kinds.h"
#include "lib/config/summary.h"
#include "lib/config/text_digest.h"
#include "proto/change.pb-c.h"

#define HF_REVISIONS_KEPT 64  /* of those that have changed a value */
#define HF_REVISIONS_MAX  256 /* of all */
#define HF_AUTHOR_SIZE	  121 /* for the longest one that lbctl accepts */

struct hf_revision {
	uint64_t id;
	uint64_t parent; /* the head that its author knew; 0: none */
	uint64_t target;
	enum hf_revision_kind kind;
	enum hf_revision_state state;
	struct hf_shared_digest digest, previous_digest; /* on the node that has posted it */
	uint64_t edit; /* hf_text_edit_digest(); 0: it has changed no value */
	uint32_t confirm_s;
	bool is_canary; /* only the canary has loaded it, and has not passed */
	bool is_local;	/* it was asked of one node, or is its copy of a lost rollback */
	uint64_t node;	/* that has posted it */
	enum hf_isolation isolation; /* of that node */
	bool is_accepted;	     /* by another node, despite that isolation */
	/* For people: */
	uint32_t number;
	struct hf_stamp time;
	char author[HF_AUTHOR_SIZE], summary[HF_SUMMARY_SIZE];
	/* Set by hf_revisions_read(): */
	bool is_undone; /* by a rollback that is in effect */
};

struct hf_revisions {
	struct hf_revision list[HF_REVISIONS_MAX]; /* the head first */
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
/* Lets the revisions expire that are no longer kept. */
void hf_revisions_prune(const struct hf_revisions *history, const struct hf_publisher *publisher,
			struct hf_stamp now);

/* Returns NULL if the history lacks it. */
const struct hf_revision *hf_revisions_find(const struct hf_revisions *history, uint64_t id);
/* Returns the head's id, or 0. */
uint64_t hf_revisions_head(const struct hf_revisions *history);

/* Whether a rollback that is in effect has undone this id, or has returned to exactly this one. */
bool hf_revisions_is_undone(const struct hf_revisions *history, uint64_t id);
bool hf_revisions_is_restored(const struct hf_revisions *history, uint64_t id);

/* Returns the shared values that the cluster had at this point; all 0 if they are unknown. */
struct hf_shared_digest hf_revisions_digest_at(const struct hf_revisions *history, uint64_t id);

/* Whether the revision has made this edit, or has led to these shared values. */
bool hf_revision_matches(const struct hf_revision *revision, uint64_t edit,
			 struct hf_shared_digest digest);

/* Returns the latest change from `from` on, or NULL. Revisions that have changed no value are none.
 * Nodes that have loaded the same edit have made one change, whose first revision is *first. */
const struct hf_revision *hf_revisions_next_change(const struct hf_revisions *history,
						   const struct hf_revision *from,
						   const struct hf_revision **first);

/* What a plain `lbctl rollback` does. */
struct hf_undo {
	uint64_t change; /* the latest one; 0: there is none */
	uint64_t target;
	bool is_redo; /* that change was a rollback, or has expired */
};

struct hf_undo hf_revisions_plan_undo(const struct hf_revisions *history);

/* `to` points into the revision and into `digests`. */
void hf_revision_pack(const struct hf_revision *revision, Holdfast__Revision *to,
		      Holdfast__SharedDigest digests[2]);
void hf_shared_digest_pack(struct hf_shared_digest digest, Holdfast__SharedDigest *to);
/* `from` may be NULL. */
struct hf_shared_digest hf_shared_digest_unpack(const Holdfast__SharedDigest *from);

#endif
