// SPDX-License-Identifier: BSD-2-Clause
/*
 * Translates between this release's configuration changes and those of the older releases up to
 * 0.4.0, so that both can run in one cluster.
 *
 * In this release, each change is a revision in the cluster's history (r->history, the latest
 * first). It is an apply (for all nodes), a reload (for the nodes that load it) or a rollback.
 * r->journal lists the texts that this node has loaded, the active one first.
 *
 * The older releases have no history. They gossip two kinds of entries in the key-value (KV) store:
 * - The apply log: the digests of the last applied configurations, the latest first.
 * - A ruling on each change: whether it is unconfirmed, done, expired or undone.
 * hf_compat_export() publishes each revision in those formats, with a flag. hf_compat_tick()
 * imports the entries that lack the flag. A change and its revision have the same id.
 */
#include "lbnode/config/core/compat.h"

#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "lbnode/config/core/rollout_internal.h"
#include "lib/base/mix.h"
#include "lib/cluster/change_id.h"

#define DIGEST_SIZE sizeof(uint64_t)
/* From 0.4.0 on, the apply log's digests are followed by the apply's id and a byte of flags. */
#define TRAILER_SIZE	(HF_CHANGE_ID_BYTES + 1)
#define LOG_DIGESTS_MAX (HF_KV_BODY_MAX / DIGEST_SIZE - 1)
#define RULING_SERIALS	32
#define RULING_KEYS	256
/* Rulings are imported after this delay. An older node publishes its ruling as soon as lbctl's
 * request reaches it. The same request, or the revision for it, may reach this node a little later,
 * and should be handled first. */
#define IMPORT_DELAY_MS 1000
#define LEGACY_AUTHOR	"an older release"

enum apply_log_flags {
	/* An enum hf_isolation: how cut off from the other nodes the apply's author was. */
	ISOLATION_MASK = 3,
	IS_UNDONE = 1 << 2, /* the apply was undone, so the first two digests are swapped */
	OVERRULES = 1 << 3, /* the log was republished to replace that of an isolated node */
	IS_EXPORTED = 1 << 4,
};

/* The order matters: `>= EXPIRED` means that the change is not in effect. */
enum ruling_state { NO_RULING, UNCONFIRMED, DONE, EXPIRED, UNDONE };

struct apply_log {
	uint64_t version, author; /* version 0: there is no apply log */
	uint64_t digest[LOG_DIGESTS_MAX + 1];
	uint32_t count;
	/* Id of the last apply; 0: the log names none. */
	uint64_t change_id;
	uint8_t flags;
};

struct ruling {
	Holdfast__Ruling body;
	uint64_t author;
};

static const uint8_t apply_log_key[] = { HF_KV_APPLIED };

static struct apply_log read_apply_log(const struct hf_rollout *r)
{
	const struct hf_kv_entry *entry = hf_kv_find(r->peers.publisher.store, apply_log_key, 1);
	struct apply_log log = { .version = 0 };
	const uint8_t *trailer;

	if (!entry || entry->body_length < DIGEST_SIZE)
		return log;
	log = (struct apply_log){ entry->version, entry->author,
				  .count = entry->body_length / DIGEST_SIZE };
	memcpy(log.digest, entry->body, log.count * DIGEST_SIZE);
	if (entry->body_length % DIGEST_SIZE != TRAILER_SIZE)
		return log;
	trailer = entry->body + log.count * DIGEST_SIZE;
	for (int i = 0; i < HF_CHANGE_ID_BYTES; i++)
		log.change_id = log.change_id << 8 | *trailer++;
	log.flags = *trailer;
	return log;
}

static void publish_apply_log(const struct hf_rollout *r, const struct apply_log *log)
{
	size_t length = MIN(log->count, LOG_DIGESTS_MAX) * DIGEST_SIZE;
	uint8_t body[HF_KV_BODY_MAX];

	memcpy(body, log->digest, length);
	for (int i = HF_CHANGE_ID_BYTES; i-- > 0;)
		body[length++] = log->change_id >> 8 * i;
	body[length++] = log->flags | IS_EXPORTED;
	r->peers.publisher.publish(r->peers.publisher.context,
				   (struct hf_kv_entry){ apply_log_key, body, 1, length,
							 .version = log->version,
							 .author = log->author });
}

static bool apply_log_has(const struct apply_log *log, uint64_t digest)
{
	for (uint32_t i = 0; i < log->count; i++)
		if (log->digest[i] == digest)
			return true;
	return false;
}

static void append_digest(struct apply_log *log, uint64_t digest)
{
	if (log->count < LOG_DIGESTS_MAX && !apply_log_has(log, digest))
		log->digest[log->count++] = digest;
}

/* Returns the second byte of the key of a change's ruling, as 0.4.0 computes it: 5 bits from the
 * serial number in the id, and 3 of the id's random bits. Later changes reuse the keys. */
static uint8_t ruling_key_of(uint64_t change)
{
	return hf_change_id_serial(change) % RULING_SERIALS +
	       RULING_SERIALS * (change % (RULING_KEYS / RULING_SERIALS));
}

static struct ruling read_ruling_at(const struct hf_rollout *r, uint8_t index)
{
	const uint8_t key[] = { HF_KV_RULING, index };
	const struct hf_kv_entry *entry = hf_kv_find(r->peers.publisher.store, key, sizeof(key));
	Holdfast__Ruling *body =
		entry ? holdfast__ruling__unpack(NULL, entry->body_length, entry->body) : NULL;
	struct ruling ruling = { .body = HOLDFAST__RULING__INIT };

	if (body && body->state <= UNDONE && body->change <= HF_CHANGE_ID_MAX)
		ruling = (struct ruling){ *body, entry->author };
	holdfast__ruling__free_unpacked(body, NULL);
	return ruling;
}

/* Returns the ruling on a change. Its state is NO_RULING if there is none. */
static Holdfast__Ruling read_ruling(const struct hf_rollout *r, uint64_t change)
{
	const Holdfast__Ruling found = read_ruling_at(r, ruling_key_of(change)).body;

	return change && found.change == change ? found : (Holdfast__Ruling)HOLDFAST__RULING__INIT;
}

/* Exporting revisions to old releases. */

static enum ruling_state state_for_ruling(const struct hf_rollout *r, const struct hf_revision *rev)
{
	if (rev->is_undone)
		return UNDONE;
	if (rev->state == HF_REVISION_FINAL ||
	    hf_revisions_is_rollback_target(&r->history, rev->id))
		return DONE;
	if (rev->state == HF_REVISION_UNCONFIRMED)
		return UNCONFIRMED;
	return rev->state == HF_REVISION_EXPIRED ? EXPIRED : UNDONE;
}

static void export_ruling(const struct hf_rollout *r, const struct hf_revision *rev)
{
	const uint8_t key[] = { HF_KV_RULING, ruling_key_of(rev->id) };
	const Holdfast__Ruling known = read_ruling(r, rev->id);
	Holdfast__Ruling body = HOLDFAST__RULING__INIT;
	uint8_t bytes[HF_KV_BODY_MAX];

	body.change = rev->id;
	body.state = state_for_ruling(r, rev);
	body.is_exported = true;
	if (body.state == UNCONFIRMED)
		body.confirm_s = rev->confirm_s;
	if (body.state == UNCONFIRMED && rev->kind == HF_REVISION_APPLY) {
		body.digest = rev->digest.unordered;
		body.former = rev->previous_digest.unordered;
		body.isolation = rev->isolation;
	}
	/* The store has this ruling already. */
	if (known.state == body.state && known.confirm_s == body.confirm_s &&
	    known.digest == body.digest)
		return;
	r->peers.publisher.publish(r->peers.publisher.context,
				   (struct hf_kv_entry){ key, bytes, sizeof(key),
							 holdfast__ruling__pack(&body, bytes),
							 .version = 0 });
}

/* Publishes an apply log that begins with this revision's digest, unless the log begins with it
 * already or is about a later apply. */
static void export_apply_log(const struct hf_rollout *r, const struct hf_revision *rev)
{
	const struct apply_log known = read_apply_log(r);
	struct apply_log log = { .change_id = rev->id,
				 .flags = rev->is_accepted ? 0 : rev->isolation };

	if (known.digest[0] == rev->digest.unordered || known.change_id > rev->id ||
	    !rev->digest.unordered)
		return;
	append_digest(&log, rev->digest.unordered);
	append_digest(&log, rev->previous_digest.unordered);
	for (uint32_t i = 0; i < known.count; i++)
		append_digest(&log, known.digest[i]);
	publish_apply_log(r, &log);
}

/* If the log's apply has been undone or redone since, toggles IS_UNDONE and swaps the first two
 * digests, as 0.4.0 does. So the first digest is always the one in effect. */
static void sync_apply_log_with_ruling(const struct hf_rollout *r)
{
	struct apply_log log = read_apply_log(r);
	const enum ruling_state state = read_ruling(r, log.change_id).state;
	const uint64_t first = log.digest[0];

	/* The last test means that the flag agrees with the ruling already. */
	if (!state || log.count < 2 || (state >= EXPIRED) == !!(log.flags & IS_UNDONE))
		return;
	log.digest[0] = log.digest[1];
	log.digest[1] = first;
	log.flags = (log.flags & IS_UNDONE) ^ IS_UNDONE;
	log.version++;
	publish_apply_log(r, &log);
}

/* Exports the rulings that a rollback has changed. Returns whether the rollback has undone or
 * redone an apply. */
static bool export_rollback(const struct hf_rollout *r, const struct hf_revision *rollback)
{
	bool concerns_apply = false;

	for (uint32_t i = r->history.count; i-- > 0;) {
		const struct hf_revision *rev = &r->history.list[i];
		const enum ruling_state known = read_ruling(r, rev->id).state;

		/* Older releases know no rollbacks, only their effect on each change. Skip the
		 * changes whose ruling is up to date, and those before the target that have
		 * none. */
		if (rev->kind == HF_REVISION_ROLLBACK || known == state_for_ruling(r, rev) ||
		    (!known && rev->id < rollback->target))
			continue;
		export_ruling(r, rev);
		concerns_apply |= rev->kind == HF_REVISION_APPLY;
	}
	return concerns_apply;
}

void hf_compat_export(struct hf_rollout *r, const struct hf_revision *published)
{
	const struct hf_revision *rev = hf_revisions_find(&r->history, published->id);
	bool changes_log;

	if (!rev)
		return;
	changes_log = rev->kind == HF_REVISION_APPLY;
	if (rev->kind == HF_REVISION_ROLLBACK)
		changes_log = export_rollback(r, rev);
	else
		export_ruling(r, rev);
	sync_apply_log_with_ruling(r);
	/* The log lists only applies that are confirmed. */
	if (changes_log && state_for_ruling(r, rev) == DONE)
		export_apply_log(r, rev);
}

/* Requests of an old lbctl. */

/* Returns the journal entry of this node's last change, or NULL. That is the one of the first two
 * entries with the greater revision id: after a rollback, it is the second. */
static const struct hf_journal_entry *find_last_change(const struct hf_journal *j)
{
	const struct hf_journal_entry *last = NULL;

	for (const struct hf_journal_entry *e = j->list; e < j->list + MIN(j->count, 2); e++)
		if (e->revision != HF_REVISION_UNKNOWN && e->revision > (last ? last->revision : 0))
			last = e;
	return last;
}

/* Returns the signature of this node's last change: 0.4.0's digest of the edit, by which an older
 * lbctl recognizes the same edit on several nodes. Returns 0 unless that change was a reload of
 * this node alone. */
static uint64_t last_change_signature(const struct hf_rollout *r)
{
	const struct hf_journal_entry *last = find_last_change(&r->journal), *e = r->journal.list;
	const struct hf_revision *rev =
		last ? hf_revisions_find(&r->history, last->revision) : NULL;

	if (!rev || !rev->is_local || r->journal.count < 2)
		return 0;
	/* The edit's digest is the difference between the first two entries; e[last == e] is the
	 * one that is not `last`. `| 1` keeps the result from being 0. */
	return hf_hash_mix64(last->text.lines - e[last == e].text.lines) | 1;
}

/* Undoes or redoes a change, unless it is in that state already. Both are rollbacks: to just before
 * the change (its id - 1), or to the change itself. */
static void set_undone(struct hf_rollout *r, uint64_t change, bool undoes, const char *author,
		       const char *reason)
{
	const struct hf_revision *rev = hf_revisions_find(&r->history, change);
	const uint64_t target = undoes ? change - 1 : change;
	const struct hf_rollback_request request = {
		hf_change_id_next(hf_rollout_latest_id(r), HF_STAMP(0), hf_hash_mix64(target)),
		.target = target,
		.author = author,
		.reason = reason,
	};

	if (!rev || (state_for_ruling(r, rev) >= EXPIRED) == undoes)
		return;
	/* Only the canary node has loaded the change, for a test. Mark that test as failed. */
	if (rev->is_canary && undoes)
		hf_rollout_advance(r, change, HF_REVISION_EXPIRED);
	else
		hf_rollout_roll_back(r, &request);
}

/* Handles an older lbctl's request to undo or redo a change. Returns whether this node has loaded
 * that change. */
bool hf_compat_roll_back(struct hf_rollout *r, uint64_t change, uint64_t signature, bool undoes,
			 const char *author, const char *reason)
{
	hf_rollout_refresh(r);
	/* Nodes that reloaded the same edit one by one have different ids for it, so use this
	 * node's. */
	if (signature && signature == last_change_signature(r))
		change = find_last_change(&r->journal)->revision;
	set_undone(r, change, undoes, author, reason);
	r->retry_at.ms = 0;
	return hf_journal_find(&r->journal, change);
}

/* Importing from old releases. */

/* Returns the revision for an older release's apply. Such a release has only the `unordered` one of
 * the two digests of a configuration. */
static struct hf_revision make_apply_revision(const struct hf_rollout *r, uint64_t id,
					      uint64_t digest, uint64_t previous)
{
	const struct hf_revision *known = hf_revisions_find(&r->history, id);
	struct hf_revision revision =
		known ? *known : hf_rollout_make_revision(r, id, LEGACY_AUTHOR);

	revision.kind = HF_REVISION_APPLY;
	revision.is_canary = false;
	if (!known || !revision.edit) {
		revision.digest = (struct hf_shared_digest){ digest, 0 };
		revision.previous_digest = (struct hf_shared_digest){ previous, 0 };
		revision.edit = previous ? digest - previous : 0;
	}
	return revision;
}

/* Returns the id of the apply log's last apply. A log of release 0.3.0, or one with the flag
 * OVERRULES, may have no id. One is then derived from the log's version, which is a time in
 * milliseconds, so that all nodes derive the same. */
static uint64_t find_change_id(const struct hf_rollout *r, const struct apply_log *log)
{
	const struct hf_revision *head = r->history.list;
	const uint64_t ms = MAX(log->version, HF_STAMP_EPOCH_MS) - HF_STAMP_EPOCH_MS;

	if (log->change_id)
		return log->change_id;
	if (r->history.count && head->digest.unordered == log->digest[0])
		return head->id;
	return hf_change_id_next(0, HF_STAMP(ms / (1000 / HF_STAMPS_PER_SECOND)), log->digest[0]);
}

/* An older node has refused the latest revision, which an isolated node made, by publishing a log
 * with another configuration. Marks that revision as overruled. */
static void import_overruling(struct hf_rollout *r, const struct apply_log *log)
{
	const struct hf_revision *head = r->history.list;

	if (r->history.count && head->isolation && !head->is_accepted &&
	    head->digest.unordered != log->digest[0])
		hf_rollout_advance(r, head->id, HF_REVISION_OVERRULED);
}

static void import_apply_log(struct hf_rollout *r)
{
	const struct apply_log log = read_apply_log(r);
	const bool is_undone = log.flags & IS_UNDONE;
	const uint64_t id = find_change_id(r, &log);
	const struct hf_revision *known = hf_revisions_find(&r->history, id);
	struct hf_revision revision;

	if (!log.version || log.flags & IS_EXPORTED)
		return;
	/* If the log lists the active text, that text came from an apply, and not from an edit by
	 * hand. */
	r->journal.list[0].is_applied |=
		apply_log_has(&log, r->journal.list[0].text.shared.unordered);
	if (!known || known->kind == HF_REVISION_RELOAD) {
		/* The applied digest is the first and the replaced one the second, or the reverse
		 * if undone. */
		revision =
			make_apply_revision(r, id, log.digest[is_undone], log.digest[!is_undone]);
		revision.state = MAX(revision.state, HF_REVISION_FINAL);
		revision.node = log.author;
		revision.isolation = log.flags & ISOLATION_MASK;
		hf_revision_publish(&r->peers.publisher, &revision);
		hf_rollout_refresh(r);
		if (is_undone && id == hf_revisions_head(&r->history))
			set_undone(r, id, true, LEGACY_AUTHOR, "");
	}
	if (log.flags & OVERRULES)
		import_overruling(r, &log);
}

static struct ruling find_latest_ruling(const struct hf_rollout *r)
{
	struct ruling latest = { .body = HOLDFAST__RULING__INIT };

	for (int index = 0; index < RULING_KEYS; index++) {
		const struct ruling ruling = read_ruling_at(r, index);

		if (ruling.body.change > latest.body.change)
			latest = ruling;
	}
	return latest;
}

static void import_unconfirmed_apply(struct hf_rollout *r, const struct ruling *ruling)
{
	const Holdfast__Ruling *body = &ruling->body;
	struct hf_revision revision =
		make_apply_revision(r, body->change, body->digest, body->former);

	if (!hf_revisions_find(&r->history, body->change))
		revision.state = HF_REVISION_UNCONFIRMED;
	revision.confirm_s = body->confirm_s;
	revision.node = ruling->author;
	revision.isolation = MIN(body->isolation, HF_ISOLATION_SINCE_START);
	hf_revision_publish(&r->peers.publisher, &revision);
	hf_rollout_refresh(r);
}

/* Imports the latest ruling only, since the lbctl of old releases decides only about the latest
 * change. */
static void import_ruling(struct hf_rollout *r)
{
	const struct ruling latest = find_latest_ruling(r);
	const uint64_t change = latest.body.change;
	const enum ruling_state state = latest.body.state;

	r->legacy_latest_id = change;
	if (latest.body.is_exported)
		return;
	if (state == UNCONFIRMED && latest.body.digest)
		import_unconfirmed_apply(r, &latest);
	/* The outcome of a confirmation becomes the revision's state. */
	if (state == DONE || state == EXPIRED)
		hf_rollout_advance(r, change,
				   state == DONE ? HF_REVISION_FINAL : HF_REVISION_EXPIRED);
	/* An undo or a redo becomes a rollback. */
	if (state == DONE || state == UNDONE)
		set_undone(r, change, state == UNDONE, LEGACY_AUTHOR, "");
}

static uint64_t digest_legacy_entries(const struct hf_rollout *r)
{
	const struct hf_kv_store *store = r->peers.publisher.store;

	return hf_kv_kind_digest(store, HF_KV_APPLIED) + hf_kv_kind_digest(store, HF_KV_RULING);
}

void hf_compat_tick(struct hf_compat *c, struct hf_rollout *r, struct hf_ms now)
{
	if (c->digest != digest_legacy_entries(r)) {
		c->digest = digest_legacy_entries(r);
		c->import_at.ms = now.ms + IMPORT_DELAY_MS;
		hf_rollout_refresh(r);
		/* Import the apply log without the delay: it may show that this node's
		 * configuration is outdated, and such a node must not attract traffic. */
		import_apply_log(r);
	}
	if (!c->import_at.ms || now.ms < c->import_at.ms)
		return;
	c->import_at.ms = 0;
	hf_rollout_refresh(r);
	import_ruling(r);
}

/* The ChangeRecord that each node stores on disk. */

/* Describes this node's last change in the fields that 0.4.0 reads after a downgrade. The
 * `reached_*` fields say that the node is up to date with this apply log. */
void hf_compat_write_record(const struct hf_rollout *r, Holdfast__ChangeRecord *to)
{
	const struct hf_journal *j = &r->journal;
	const struct hf_journal_entry *current = j->list, *last = find_last_change(j);
	const struct hf_journal_entry previous =
		j->count > 1 ? current[1] : (struct hf_journal_entry){};
	const struct apply_log log = read_apply_log(r);

	to->change = last ? last->revision : 0;
	to->signature = last_change_signature(r);
	to->is_undone = last && last != current;
	to->is_on_trial = hf_journal_is_unconfirmed(j);
	/* The node has jumped over values of the cluster, so its previous text is not the cluster's
	 * previous one. */
	to->has_skipped = current->skipped_values.unordered &&
			  current->skipped_values.unordered != previous.text.shared.unordered;
	to->text = current->text.bytes;
	to->shared = current->text.shared.unordered;
	to->is_applied = current->is_applied;
	to->former_text = previous.text.bytes;
	to->former_shared = previous.text.shared.unordered;
	to->former_is_applied = previous.is_applied;
	if (r->is_behind)
		return;
	to->reached_version = log.version;
	to->reached_change = log.change_id;
	to->reached_digest = log.digest[0];
}

/* Returns the id of the node's last change. If the record has none, an id is derived: that of the
 * apply log if the node runs the log's configuration, or else a new one. */
static uint64_t find_recorded_id(const struct hf_rollout *r, const Holdfast__ChangeRecord *record,
				 uint64_t edit)
{
	const struct apply_log log = read_apply_log(r);
	const bool has_reached = log.version && record->reached_version >= log.version;

	if (record->change && record->change <= HF_CHANGE_ID_MAX)
		return record->change;
	if (has_reached && log.digest[0] == record->shared)
		return find_change_id(r, &log);
	return hf_change_id_next(has_reached ? find_change_id(r, &log) : 0, HF_STAMP(0),
				 hf_hash_mix64(edit));
}

/* Publishes a revision for the recorded change, which led from the text `from` to the text `to`,
 * unless the history has it already. */
static void import_change(struct hf_rollout *r, const Holdfast__ChangeRecord *record,
			  const struct hf_journal_entry *from, const struct hf_journal_entry *to,
			  const char *summary)
{
	struct hf_revision revision = hf_rollout_make_revision(r, to->revision, LEGACY_AUTHOR);

	revision.kind = record->is_unannounced ? HF_REVISION_APPLY : HF_REVISION_RELOAD;
	revision.state = record->is_on_trial ? HF_REVISION_UNCONFIRMED : HF_REVISION_FINAL;
	revision.confirm_s = read_ruling(r, revision.id).confirm_s;
	revision.is_local = record->signature;
	revision.digest = to->text.shared;
	revision.previous_digest = from->text.shared;
	revision.edit = hf_text_edit_digest(&from->text, &to->text);
	snprintf(revision.summary, sizeof(revision.summary), "%s",
		 record->is_undone ? "" : summary);
	if (!hf_revisions_find(&r->history, revision.id))
		hf_revision_publish(&r->peers.publisher, &revision);
	hf_rollout_refresh(r);
}

/* After an upgrade, builds the journal from the older release's record and its last two texts. */
void hf_compat_read_record(struct hf_rollout *r, const Holdfast__ChangeRecord *stored,
			   const struct hf_text_digest *previous_text,
			   const struct hf_text_digest *last_text, const char *summary)
{
	/* Ignore a record that is about another text. It is left over from before a downgrade to
	 * 0.3.0, which does not update the record. */
	Holdfast__ChangeRecord record = stored->text == last_text->bytes
						? *stored
						: (Holdfast__ChangeRecord){ .change = 0 };
	struct hf_journal_entry previous = { 0, *previous_text,
					     .is_applied = record.former_is_applied };
	struct hf_journal_entry current = { 0, *last_text, .is_applied = record.is_applied };
	/* If the change was undone, the node is back at the text that the change started from. */
	struct hf_journal_entry *from = record.is_undone ? &current : &previous;
	struct hf_journal_entry *to = record.is_undone ? &previous : &current;

	record.reached_version = stored->reached_version;
	record.shared = last_text->shared.unordered;
	if (previous_text->bytes) {
		to->revision =
			find_recorded_id(r, &record, hf_text_edit_digest(&from->text, &to->text));
		/* The text before the change has no revision. It gets the id to which an undo of
		 * the change returns. */
		from->revision = to->revision - 1;
		import_change(r, &record, from, to, summary);
		hf_journal_push(&r->journal, previous);
	}
	hf_journal_push(&r->journal, current);
	r->journal.unconfirmed = record.is_on_trial ? current.revision : 0;
	if (record.is_undone)
		set_undone(r, to->revision, true, LEGACY_AUTHOR, "");
}
