// SPDX-License-Identifier: BSD-2-Clause
/*
 * Answers `lbctl history`, and serves stored configuration texts. Two lists are involved:
 *
 * - The revisions, which all nodes share, record the cluster's configuration changes, the latest
 *   first. If several nodes have each loaded the same edit, their revisions count as one change.
 * - The journal lists the configuration texts that this node has loaded, the active one first.
 *
 * Nodes have different texts for the same change, so texts are matched by their shared digest,
 * which covers only the values of the cluster-wide sections.
 */
#include "lbnode/control/history_answers.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "lbnode/config/journal_file.h"
#include "lbnode/control/answer.h"
#include "lbnode/lbnode.h"
#include "lbnode/persist/saved_config.h"
#include "lib/config/masked_text.h"

#define TEXT_MAX 60000 /* bytes in a page */

/* Storage for one line of the history in the reply. */
struct packed_entry {
	Holdfast__HistoryEntry body;
	Holdfast__Revision revision;
	Holdfast__SharedDigest digests[2];
};

/* Whether this node has a text for the change that consists of the revisions from `first_id` to
 * `revision`. Any text with the same shared digest will do. */
static bool has_text_of_change(const struct hf_journal *journal, uint64_t first_id,
			       const struct hf_revision *revision)
{
	for (uint32_t i = 0; i < journal->count; i++)
		if (journal->list[i].revision >= first_id &&
		    journal->list[i].revision <= revision->id)
			return true;
	return hf_journal_find_values(journal, revision->digest);
}

/* Whether a change that needed an operator's confirmation will never get it. An unconfirmed
 * revision is still alive if it is the latest one (the head of the list), if its confirmation timer
 * runs on this node, or if a rollback has returned to it. */
static bool is_abandoned(const struct hf_rollout *rollout, const struct hf_revision *revision)
{
	return revision->state == HF_REVISION_UNCONFIRMED && revision != rollout->history.list &&
	       revision->id != rollout->journal.unconfirmed &&
	       !hf_revisions_is_rollback_target(&rollout->history, revision->id);
}

static Holdfast__HistoryEntry *pack_entry(const struct hf_revision *revision,
					  struct packed_entry *to)
{
	holdfast__history_entry__init(&to->body);
	hf_revision_pack(revision, to->body.revision = &to->revision, to->digests);
	/* `target` is the id that a rollback to this line would use. */
	to->body.target = revision->kind == HF_REVISION_ROLLBACK ? revision->target : revision->id;
	to->body.is_undone = revision->is_undone;
	to->body.has_failed = hf_revision_has_failed(revision);
	return &to->body;
}

/* Replies with one line for each change, the latest first, and a last line for the initial
 * configuration. */
bool hf_answer_history(const struct hf_changes *changes, struct hf_connection *to)
{
	const struct hf_rollout *rollout = hf_changes_rollout(changes);
	const struct hf_revisions *revisions = &rollout->history;
	const struct hf_undo undo = hf_revisions_plan_undo(revisions);
	const struct hf_revision *first = NULL, *revision = hf_revisions_next_change(
							revisions, revisions->list, &first);
	struct hf_revision initial = { .state = HF_REVISION_FINAL,
				       .digest = rollout->journal.list[0].text.shared };
	struct packed_entry packed[HF_REVISIONS_KEPT + 1];
	Holdfast__HistoryEntry *entries[HF_REVISIONS_KEPT + 1];
	Holdfast__History body = HOLDFAST__HISTORY__INIT;
	uint32_t count = 0;

	/* `revision` is the latest revision of a change, and `first` its earliest. */
	for (; revision && count < HF_REVISIONS_KEPT;
	     revision = hf_revisions_next_change(revisions, first + 1, &first)) {
		entries[count] = pack_entry(revision, &packed[count]);
		entries[count]->is_stored =
			has_text_of_change(&rollout->journal, first->id, revision);
		entries[count]->has_failed |= is_abandoned(rollout, revision);
		packed[count++].revision.number = first->number;
		/* The initial configuration is the one before the oldest change in the list. */
		initial.id = first->id - 1;
		initial.digest = first->previous_digest;
		initial.number = first->number - 1;
	}
	entries[count] = pack_entry(&initial, &packed[count]);
	entries[count]->is_stored = has_text_of_change(&rollout->journal, 0, &initial);
	body.entries = entries;
	body.n_entries = count + 1;
	body.head = hf_revisions_head(revisions);
	body.undo_change = undo.change;
	body.undo_target = undo.target;
	body.is_undo_done = undo.is_done;
	return hf_connection_send(to, HF_ANSWER(HISTORY, history, &body)) == 0;
}

/* Returns the stored text with this shared digest, or the active text if `digest` is NULL. Returns
 * NULL if there is none. The caller frees it. */
static uint8_t *load_text(const struct hf_changes *changes, const char *instance,
			  const Holdfast__SharedDigest *digest, size_t *length)
{
	const struct hf_journal *journal = &hf_changes_rollout(changes)->journal;
	const struct hf_journal_entry *entry =
		digest ? hf_journal_find_values(journal, hf_shared_digest_unpack(digest))
		       : journal->list;

	/* The journal's first entry is the active text, which has a file of its own. */
	if (entry == journal->list)
		return hf_saved_config_text(instance, length);
	return entry ? (uint8_t *)hf_journal_text_load(instance, entry->text.bytes, length) : NULL;
}

/* Returns the active text without its secrets, or NULL. It is kept until the next call, because a
 * large text is slow to mask, and is asked for in many chunks. */
static uint8_t *mask_active_text(const struct hf_lbnode *lbnode, size_t *length)
{
	static char *masked;
	static uint64_t masked_digest;
	const struct hf_config *c = lbnode->config;
	const uint64_t digest = hf_text_digest_bytes(c->text, c->text_length);

	if (!masked || masked_digest != digest) {
		free(masked);
		masked = hf_config_mask_text(c->text, c->text_length, lbnode->keys);
		masked_digest = digest;
	}
	*length = masked ? strlen(masked) : 0;
	return (uint8_t *)masked;
}

bool hf_answer_config_text(const struct hf_changes *changes, const struct hf_lbnode *lbnode,
			   const Holdfast__WrittenAsk *request, struct hf_connection *to)
{
	Holdfast__Written body = HOLDFAST__WRITTEN__INIT;
	Holdfast__SharedDigest digest;
	size_t length = 0;
	uint8_t *text = request->is_masked
				? mask_active_text(lbnode, &length)
				: load_text(changes, lbnode->instance, request->digest, &length);
	bool is_sent;

	if (request->is_masked)
		hf_shared_digest_pack(hf_changes_rollout(changes)->journal.list[0].text.shared,
				      body.unmasked = &digest);
	if (text && request->from < length) {
		body.text.data = text + request->from;
		body.text.len = MIN(length - request->from, TEXT_MAX);
		/* `next` is the offset of the next chunk, or 0 after the last. */
		body.next = request->from + body.text.len < length
				    ? request->from + (uint32_t)body.text.len
				    : 0;
	}
	is_sent = hf_connection_send(to, HF_ANSWER(WRITTEN, written, &body)) == 0;
	if (!request->is_masked)
		free(text);
	return is_sent;
}
