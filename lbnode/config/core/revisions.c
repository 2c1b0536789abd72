// SPDX-License-Identifier: BSD-2-Clause
/*
 * The cluster's history of configuration changes (revisions). Each revision is an entry in the
 * gossiped key-value (KV) store. This file publishes them, reads them into a list with the latest
 * (greatest id) first, and answers queries about that list.
 *
 * A revision is an apply (for all nodes), a reload (for the nodes that load it) or a rollback. Its
 * `parent` is the latest revision that its author knew. `digest` and `previous_digest` identify the
 * cluster-wide settings after and before it. `edit` is a digest of the difference, or 0 if nothing
 * has changed. Its state only advances: UNCONFIRMED, EXPIRED (not confirmed in time), FINAL,
 * OVERRULED (refused by other nodes).
 *
 * A rollback undoes the revisions after its `target`, up to its `parent`. It is active if it is
 * FINAL and has not itself been undone.
 */
#include "lbnode/config/core/revisions.h"

#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "lib/base/text.h"
#include "lib/cluster/change_id.h"
#include "lib/config/secret.h"

#define KEY_LENGTH 9
/* A pruned revision stays in the store as an empty entry for this long, so that all nodes learn of
 * the pruning. */
#define PRUNED_TTL (60 * HF_STAMPS_PER_SECOND)
/* Revisions from this index on are always pruned, which leaves space for new ones. */
#define PRUNE_FROM_INDEX (HF_REVISIONS_MAX - HF_REVISIONS_KEPT)

void hf_shared_digest_pack(struct hf_shared_digest digest, Holdfast__SharedDigest *to)
{
	holdfast__shared_digest__init(to);
	to->unordered = digest.unordered;
	to->ordered = digest.ordered;
}

struct hf_shared_digest hf_shared_digest_unpack(const Holdfast__SharedDigest *from)
{
	return (struct hf_shared_digest){ from ? from->unordered : 0, from ? from->ordered : 0 };
}

void hf_revision_pack(const struct hf_revision *r, Holdfast__Revision *to,
		      Holdfast__SharedDigest digests[2])
{
	holdfast__revision__init(to);
	hf_shared_digest_pack(r->digest, to->digest = &digests[0]);
	hf_shared_digest_pack(r->previous_digest, to->former = &digests[1]);
	to->id = r->id;
	to->parent = r->parent;
	to->target = r->target;
	to->kind = r->kind;
	to->state = r->state;
	to->edit = r->edit;
	to->confirm_s = r->confirm_s;
	to->is_canary = r->is_canary;
	to->is_local = r->is_local;
	to->is_undo = r->is_undo;
	to->isolation = r->isolation;
	to->is_accepted = r->is_accepted;
	to->number = r->number;
	to->time = r->time.tenths;
	to->author = (char *)r->author;
	to->summary = (char *)r->summary;
}

static void unpack_revision(const Holdfast__Revision *from, uint64_t node, struct hf_revision *r)
{
	*r = (struct hf_revision){
		.id = from->id,
		.parent = from->parent,
		.target = from->target,
		.kind = from->kind,
		.state = from->state,
		.digest = hf_shared_digest_unpack(from->digest),
		.previous_digest = hf_shared_digest_unpack(from->former),
		.edit = from->edit,
		.confirm_s = from->confirm_s,
		.is_canary = from->is_canary,
		.is_local = from->is_local,
		.is_undo = from->is_undo,
		.node = node,
		.isolation = MIN(from->isolation, HF_ISOLATION_SINCE_START),
		.is_accepted = from->is_accepted,
		.number = from->number,
		.time = HF_STAMP(from->time),
	};
	snprintf(r->author, sizeof(r->author), "%s", from->author);
	snprintf(r->summary, sizeof(r->summary), "%s", from->summary);
	hf_text_sanitize(r->author);
	hf_text_sanitize(r->summary);
	hf_secret_cut_summary(r->summary);
}

static void write_key(uint8_t key[KEY_LENGTH], uint64_t id)
{
	key[0] = HF_KV_REVISION;
	memcpy(key + 1, &id, sizeof(id));
}

/* Parses a KV entry. Returns false if it is no revision, is invalid, or was pruned. */
static bool read_revision(const struct hf_kv_entry *entry, struct hf_revision *r)
{
	Holdfast__Revision *body;
	bool is_valid;

	if (entry->key[0] != HF_KV_REVISION || entry->key_length != KEY_LENGTH ||
	    entry->expires.tenths)
		return false;
	body = holdfast__revision__unpack(NULL, entry->body_length, entry->body);
	is_valid = body && memcmp(entry->key + 1, &body->id, sizeof(body->id)) == 0 &&
		   body->id <= HF_CHANGE_ID_MAX && body->parent < body->id &&
		   body->kind <= HF_REVISION_ROLLBACK && body->state <= HF_REVISION_OVERRULED;
	if (is_valid)
		unpack_revision(body, entry->author, r);
	holdfast__revision__free_unpacked(body, NULL);
	return is_valid;
}

/* Of two KV entries with the same key, the greater version wins. So the version packs all fields
 * that can advance, with the most important in the highest bits: the state, a reload that becomes
 * an apply, a canary test that passes, a first real edit, and the acceptance by another node. */
void hf_revision_publish(const struct hf_publisher *publisher, const struct hf_revision *r)
{
	const uint64_t progress = r->state << 5 | r->kind << 3 | !r->is_canary << 2 |
				  (r->edit != 0) << 1 | r->is_accepted;
	uint8_t key[KEY_LENGTH], bytes[HF_KV_BODY_MAX];
	Holdfast__SharedDigest digests[2];
	Holdfast__Revision body;

	write_key(key, r->id);
	hf_revision_pack(r, &body, digests);
	publisher->publish(publisher->context,
			   (struct hf_kv_entry){ key, bytes, sizeof(key),
						 holdfast__revision__pack(&body, bytes),
						 .version = 1 + progress, .author = r->node });
}

static void insert_revision(struct hf_revisions *history, const struct hf_revision *r)
{
	uint32_t at = 0;

	while (at < history->count && history->list[at].id > r->id)
		at++;
	if (at == HF_REVISIONS_MAX)
		return;
	history->count = MIN(history->count + 1, HF_REVISIONS_MAX);
	memmove(history->list + at + 1, history->list + at, (history->count - at - 1) * sizeof(*r));
	history->list[at] = *r;
}

/* A node that crashed during a rollback publishes a copy of it (`is_local`), in case the original
 * was not saved anywhere. Returns whether `copy` is such a copy, and the history has the original
 * after all. */
static bool is_redundant_copy(const struct hf_revisions *history, const struct hf_revision *copy)
{
	if (copy->kind != HF_REVISION_ROLLBACK || !copy->is_local)
		return false;
	/* The original is a rollback that undoes the copy's parent. */
	HF_EACH_REVISION (r, history)
		if (r->kind == HF_REVISION_ROLLBACK && !r->is_local && r->target < copy->parent &&
		    r->parent >= copy->parent)
			return true;
	return false;
}

void hf_revisions_read(struct hf_revisions *history, const struct hf_kv_store *store)
{
	const struct hf_kv_entry *entry;
	struct hf_revision r;

	history->count = 0;
	for (uint64_t cursor = 0; (entry = hf_kv_next(store, &cursor));)
		if (read_revision(entry, &r))
			insert_revision(history, &r);
	/* One pass is enough: only a later revision can undo another, and later ones are marked
	 * first. */
	for (uint32_t i = 0; i < history->count; i++)
		history->list[i].is_undone = hf_revisions_is_undone(history, history->list[i].id) ||
					     is_redundant_copy(history, &history->list[i]);
}

static void expire_revision(const struct hf_publisher *publisher, uint64_t id, struct hf_stamp now)
{
	uint8_t key[KEY_LENGTH];
	const struct hf_kv_entry *entry;

	write_key(key, id);
	entry = hf_kv_find(publisher->store, key, sizeof(key));
	if (entry && !entry->expires.tenths)
		publisher->publish(publisher->context,
				   (struct hf_kv_entry){ key, NULL, sizeof(key), 0,
							 HF_STAMP(now.tenths + PRUNED_TTL),
							 entry->version, entry->author });
}

void hf_revisions_prune(const struct hf_revisions *history, const struct hf_publisher *publisher,
			struct hf_stamp now)
{
	uint32_t changes = 0;

	for (uint32_t i = 0; i < history->count; i++) {
		if (changes >= HF_REVISIONS_KEPT || i >= PRUNE_FROM_INDEX)
			expire_revision(publisher, history->list[i].id, now);
		changes += history->list[i].edit != 0;
	}
}

const struct hf_revision *hf_revisions_find(const struct hf_revisions *history, uint64_t id)
{
	HF_EACH_REVISION (r, history)
		if (r->id == id)
			return r;
	return NULL;
}

uint64_t hf_revisions_head(const struct hf_revisions *history)
{
	return history->count ? history->list[0].id : 0;
}

bool hf_revisions_is_undone(const struct hf_revisions *history, uint64_t id)
{
	HF_EACH_REVISION (r, history)
		if (hf_revision_is_active_rollback(r) && r->target < id && id <= r->parent)
			return true;
	return false;
}

bool hf_revisions_is_rollback_target(const struct hf_revisions *history, uint64_t id)
{
	HF_EACH_REVISION (r, history)
		if (hf_revision_is_active_rollback(r) && r->target == id)
			return true;
	return false;
}

struct hf_shared_digest hf_revisions_digest_at(const struct hf_revisions *history, uint64_t id)
{
	struct hf_shared_digest digest = { 0, 0 };

	HF_EACH_REVISION (r, history) {
		if (r->id == id)
			return r->digest;
		/* If no revision has this id, use what the oldest later revision has replaced. */
		if (r->id > id)
			digest = r->previous_digest;
	}
	return digest;
}

bool hf_revision_matches(const struct hf_revision *r, uint64_t edit, struct hf_shared_digest digest)
{
	return r->edit == edit || (hf_shared_digest_equal(r->digest, digest) &&
				   !hf_shared_digest_equal(r->previous_digest, digest));
}

/* Whether two revisions are the same change, made on different nodes, as when an operator reloads
 * the same edit on each node in turn. */
static bool is_repeat_of(const struct hf_revision *later, const struct hf_revision *r)
{
	if (later->kind != r->kind || later->state != r->state || r->kind == HF_REVISION_APPLY)
		return false;
	if (r->kind == HF_REVISION_ROLLBACK)
		return later->target == r->target;
	return hf_revision_matches(later, r->edit, r->digest);
}

/* Finds the first run of revisions, from `from` towards older ones, that are the same change.
 * Returns its latest revision, or NULL, and sets *first to its earliest. */
const struct hf_revision *hf_revisions_next_change(const struct hf_revisions *history,
						   const struct hf_revision *from,
						   const struct hf_revision **first)
{
	const struct hf_revision *latest = NULL;

	for (const struct hf_revision *r = from; r < history->list + history->count; r++) {
		if (!r->edit)
			continue;
		if (latest && !is_repeat_of(latest, r))
			break;
		latest = latest ?: r;
		*first = r;
	}
	return latest;
}

struct hf_undo hf_revisions_plan_undo(const struct hf_revisions *history)
{
	const struct hf_revision *first = NULL, *earlier, *earlier_first = NULL,
				 *r = hf_revisions_next_change(history, history->list, &first);

	/* A lone node's change that the others have overruled was never the cluster's. */
	while (r && r->state == HF_REVISION_OVERRULED && r->isolation)
		r = hf_revisions_next_change(history, first + 1, &first);
	if (!r)
		return (struct hf_undo){ .change = 0 };
	/* If single nodes have reversed the change before, the others may still have it. */
	earlier = r->is_undo ? hf_revisions_next_change(history, first + 1, &earlier_first) : NULL;
	if (earlier && earlier->edit == -r->edit) {
		r = earlier;
		first = earlier_first;
	}
	return (struct hf_undo){ r->id, first->id - 1,
				 .is_done = r->kind == HF_REVISION_ROLLBACK || r->is_undo ||
					    hf_revision_has_failed(r) };
}
