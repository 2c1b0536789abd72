// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/migration/core/history.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "lbnode/migration/core/entries.h"
#include "lib/base/mix.h"
#include "lib/cluster/change_id.h"

#define AUTHOR	     "an older release"
#define DIGEST_SIZE  sizeof(uint64_t)
#define TRAILER_SIZE (HF_CHANGE_ID_BYTES + 1)

enum apply_log_flags {
	ISOLATION_MASK = 3,  /* an enum hf_isolation */
	IS_UNDONE = 1 << 2,  /* the apply was undone, so the first two digests are swapped */
	IS_DERIVED = 1 << 4, /* 0.5.0 has made the log from a revision */
};

struct apply_log {
	uint64_t version, author; /* version 0: there is none */
	uint64_t digest[HF_KV_BODY_MAX / DIGEST_SIZE];
	uint32_t count;
	uint64_t change;
	uint8_t flags;
};

static struct apply_log read_apply_log(const struct hf_kv_store *store)
{
	const struct hf_kv_entry *entry = hf_kv_find(store, (uint8_t[]){ HF_KV_APPLY_LOG }, 1);
	struct apply_log log = { .version = 0 };
	const uint8_t *trailer;

	if (!entry || entry->body_length < DIGEST_SIZE)
		return log;
	log = (struct apply_log){ entry->version, entry->author,
				  .count = entry->body_length / DIGEST_SIZE };
	memcpy(log.digest, entry->body, log.count * DIGEST_SIZE);
	if (entry->body_length % DIGEST_SIZE == TRAILER_SIZE) {
		trailer = entry->body + log.count * DIGEST_SIZE;
		for (int i = 0; i < HF_CHANGE_ID_BYTES; i++)
			log.change = log.change << 8 | *trailer++;
		log.flags = *trailer;
	}
	/* The log's version is a time in milliseconds. */
	if (!log.change)
		log.change = hf_change_id_next(
			0,
			HF_STAMP((MAX(log.version, HF_STAMP_EPOCH_MS) - HF_STAMP_EPOCH_MS) /
				 HF_STAMP_MS),
			log.digest[0]);
	return log;
}

static bool apply_log_has(const struct apply_log *log, uint64_t digest)
{
	for (uint32_t i = 0; i < log->count; i++)
		if (log->digest[i] == digest)
			return true;
	return false;
}

/* Returns a ruling that is all 0 if there is none on this change. */
static Holdfast__Ruling read_ruling(const struct hf_kv_store *store, uint64_t change)
{
	const uint8_t key[] = { HF_KV_RULING, hf_change_id_serial(change) % 32 + change % 8 * 32 };
	const struct hf_kv_entry *entry = hf_kv_find(store, key, sizeof(key));
	Holdfast__Ruling *body =
		entry ? holdfast__ruling__unpack(NULL, entry->body_length, entry->body) : NULL;
	Holdfast__Ruling ruling = HOLDFAST__RULING__INIT;

	if (body && body->change == change) {
		ruling.state = body->state;
		ruling.confirm_s = body->confirm_s;
	}
	holdfast__ruling__free_unpacked(body, NULL);
	return ruling;
}

static void put_entry(void *store, struct hf_kv_entry entry)
{
	hf_kv_put(store, &entry);
}

/* Nothing shows that its author missed an earlier change, which only another node may have. */
static struct hf_revision make_revision(const struct hf_rollout *r, uint64_t id)
{
	struct hf_revision revision = hf_rollout_make_revision(r, id, AUTHOR);

	revision.parent = id - 1;
	return revision;
}

static void add_revision(struct hf_rollout *r, const struct hf_revision *revision)
{
	hf_revision_publish(&r->peers.publisher, revision);
	hf_rollout_refresh(r);
}

/* Adds a rollback to just before the change, unless the history has one. */
static void undo_change(struct hf_rollout *r, uint64_t change)
{
	const struct hf_rollback_request request = {
		hf_change_id_next(hf_rollout_latest_id(r), HF_STAMP(0), hf_hash_mix64(change - 1)),
		.target = change - 1,
		.author = AUTHOR,
		.reason = "",
		.reaches_others = true,
	};

	if (!hf_revisions_is_undone(&r->history, change))
		hf_rollout_roll_back(r, &request);
}

/* Returns the id of the node's last change: the recorded one, that of the last apply if the node
 * runs its configuration, or else one after the last apply that the node has had. */
static uint64_t find_change_id(const struct hf_former_history *f, const struct apply_log *log,
			       uint64_t edit)
{
	const bool has_reached = log->version && f->reached_version >= log->version;

	if (f->record.change && f->record.change <= HF_CHANGE_ID_MAX)
		return f->record.change;
	if (has_reached && log->digest[0] == f->last.shared.unordered)
		return log->change;
	return hf_change_id_next(has_reached ? log->change : 0, HF_STAMP(0), hf_hash_mix64(edit));
}

/* Adds the revision `id`, which has led from one text to another, and its rollback if any. */
static void add_change(struct hf_rollout *r, const struct hf_former_history *f, uint64_t id,
		       const struct hf_text_digest *from, const struct hf_text_digest *to)
{
	const Holdfast__Ruling ruling = read_ruling(r->peers.publisher.store, id);
	const bool is_done = ruling.state == HOLDFAST__RULING__STATE__DONE;
	struct hf_revision revision = make_revision(r, id);

	revision.kind = f->record.is_unannounced ? HF_REVISION_APPLY : HF_REVISION_RELOAD;
	if (f->record.is_on_trial && !is_done)
		revision.state = HF_REVISION_UNCONFIRMED;
	revision.confirm_s = ruling.confirm_s;
	revision.is_local = f->record.signature;
	revision.digest = to->shared;
	revision.previous_digest = from->shared;
	revision.edit = hf_text_edit_digest(from, to);
	if (!f->record.is_undone)
		snprintf(revision.summary, sizeof(revision.summary), "%s", f->summary);
	if (!hf_revisions_find(&r->history, id))
		add_revision(r, &revision);
	/* The cluster's ruling may be newer than the node's record. */
	if (ruling.state >= HOLDFAST__RULING__STATE__EXPIRED || (f->record.is_undone && !is_done))
		undo_change(r, id);
}

static void add_texts(struct hf_rollout *r, const struct hf_former_history *f,
		      const struct apply_log *log)
{
	struct hf_journal_entry previous = { 0, f->previous,
					     .is_applied = f->record.former_is_applied };
	struct hf_journal_entry last = { 0, f->last, .is_applied = f->record.is_applied };
	/* If the change was undone, the node is back at the text that it started from. */
	struct hf_journal_entry *from = f->record.is_undone ? &last : &previous;
	struct hf_journal_entry *to = f->record.is_undone ? &previous : &last;

	previous.is_applied |= apply_log_has(log, previous.text.shared.unordered);
	last.is_applied |= apply_log_has(log, last.text.shared.unordered);
	if (f->previous.bytes) {
		to->revision = find_change_id(f, log, hf_text_edit_digest(&from->text, &to->text));
		/* The text before the change gets the id to which a rollback returns. */
		from->revision = to->revision - 1;
		add_change(r, f, to->revision, &from->text, &to->text);
		hf_journal_push(&r->journal, previous);
	}
	hf_journal_push(&r->journal, last);
	r->journal.unconfirmed = f->record.is_on_trial ? last.revision : 0;
}

/* Makes the log's last apply a revision, with which a node that has missed it catches up. */
static void add_last_apply(struct hf_rollout *r, const struct apply_log *log)
{
	const struct hf_revision *known = hf_revisions_find(&r->history, log->change);
	const bool is_undone = log->flags & IS_UNDONE;
	const uint64_t digest = log->digest[is_undone], previous = log->digest[!is_undone];
	struct hf_revision revision = known ? *known : make_revision(r, log->change);

	if (known && known->kind != HF_REVISION_RELOAD)
		return;
	if (!revision.edit) {
		revision.digest = (struct hf_shared_digest){ .unordered = digest };
		revision.previous_digest = (struct hf_shared_digest){ .unordered = previous };
		revision.edit = previous ? digest - previous : 0;
	}
	revision.kind = HF_REVISION_APPLY;
	revision.state = MAX(revision.state, HF_REVISION_FINAL);
	revision.node = log->author;
	revision.isolation = log->flags & ISOLATION_MASK;
	add_revision(r, &revision);
	if (is_undone && log->change == hf_revisions_head(&r->history))
		undo_change(r, log->change);
}

int hf_migration_build_history(const struct hf_former_history *stored, struct hf_kv_store *store,
			       struct hf_stamp now, struct hf_journal *journal)
{
	const struct apply_log log = read_apply_log(store);
	struct hf_former_history former = *stored;
	struct hf_rollout *r = malloc(sizeof(*r));

	if (!r)
		return -ENOMEM;
	/* 0.3.0 does not update a record that a later release has left. */
	if (former.record.text != former.last.bytes)
		holdfast__former_change__init(&former.record);
	hf_rollout_init(r, &(struct hf_rollout_calls){ .context = NULL },
			(struct hf_publisher){ store, put_entry, store },
			&(struct hf_journal){ .count = 0 }, now, HF_MS(0));
	add_texts(r, &former, &log);
	if (log.version && !(log.flags & IS_DERIVED))
		add_last_apply(r, &log);
	*journal = r->journal;
	free(r);
	return 0;
}
