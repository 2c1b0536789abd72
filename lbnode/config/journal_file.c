// SPDX-License-Identifier: BSD-2-Clause
/*
 * Saves and loads the journal: the list of configuration texts that this node has loaded, from
 * which it can roll back. The journal holds only digests, and each text is a state file named after
 * the digest of its bytes. core/journal.h explains the fields; some have older names in protobuf.
 */
#include "lbnode/config/journal_file.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

#include "lbnode/persist/state_file.h"
#include "lib/base/format.h"
#include "lib/cluster/change_id.h"

#define JOURNAL_FILE "change"
/* Empty files that say that lbnode itself has rewritten the configuration file, for a rollback or
 * for another reason, and that the saved journal does not show it yet. */
#define ROLLBACK_MARKER	 "going-back"
#define WRITE_MARKER	 "applying"
#define TEXT_FILE_FORMAT "text-%016" PRIx64
#define RECORD_MAX	 4096

void hf_journal_text_save(const char *instance, const char *text, size_t length)
{
	hf_state_save(instance, HF_FORMAT(TEXT_FILE_FORMAT, hf_text_digest_bytes(text, length)),
		      text, length);
}

char *hf_journal_text_load(const char *instance, uint64_t bytes_digest, size_t *length)
{
	char *text = hf_state_load(instance, HF_FORMAT(TEXT_FILE_FORMAT, bytes_digest), length);

	if (text && hf_text_digest_bytes(text, *length) == bytes_digest)
		return text;
	free(text);
	return NULL;
}

void hf_journal_text_path(const char *instance, uint64_t bytes_digest, char path[PATH_MAX])
{
	snprintf(path, PATH_MAX, HF_STATE_DIRECTORY "/%s." TEXT_FILE_FORMAT, instance,
		 bytes_digest);
}

/* A protobuf entry, with the storage for the submessages that it points to. */
struct packed_entry {
	Holdfast__JournalEntry body;
	Holdfast__SharedDigest shared, missed;
};

static Holdfast__JournalEntry *pack_entry(const struct hf_journal_entry *e, struct packed_entry *to)
{
	holdfast__journal_entry__init(&to->body);
	hf_shared_digest_pack(e->text.shared, to->body.shared = &to->shared);
	hf_shared_digest_pack(e->skipped_values, to->body.missed = &to->missed);
	to->body.revision = e->revision;
	to->body.bytes = e->text.bytes;
	to->body.text_own = e->text.own;
	to->body.own = e->original_own;
	to->body.is_applied = e->is_applied;
	to->body.is_unplaced = e->is_origin_unknown;
	to->body.is_after_undo = e->is_after_undo;
	return &to->body;
}

void hf_journal_file_save(const char *instance, const struct hf_journal *j,
			  const struct hf_journal *old_journal)
{
	Holdfast__ChangeRecord record = HOLDFAST__CHANGE_RECORD__INIT;
	Holdfast__Journal body = HOLDFAST__JOURNAL__INIT;
	Holdfast__JournalEntry *entries[HF_JOURNAL_MAX];
	struct packed_entry packed[HF_JOURNAL_MAX];
	uint8_t bytes[RECORD_MAX];

	for (uint32_t i = 0; i < j->count; i++)
		entries[i] = pack_entry(&j->list[i], &packed[i]);
	body.entries = entries;
	body.n_entries = j->count;
	body.unconfirmed = j->unconfirmed;
	body.kept = j->confirmed_locally;
	body.dropped = j->dropped_locally;
	body.own_edit_at = j->own_edit_at;
	body.joined_at = j->joined_at;
	record.journal = &body;
	hf_state_save(instance, JOURNAL_FILE, bytes, holdfast__change_record__pack(&record, bytes));
	for (uint32_t i = 0; i < old_journal->count; i++)
		if (!hf_journal_find_bytes(j, old_journal->list[i].text.bytes))
			hf_state_remove(instance, HF_FORMAT(TEXT_FILE_FORMAT,
							    old_journal->list[i].text.bytes));
}

/* Loads the journal file. The caller frees the result. Returns NULL if the file is missing or
 * invalid. */
static Holdfast__ChangeRecord *load_record(const char *instance)
{
	size_t length;
	uint8_t *bytes = hf_state_load(instance, JOURNAL_FILE, &length);
	Holdfast__ChangeRecord *record =
		bytes ? holdfast__change_record__unpack(NULL, length, bytes) : NULL;

	free(bytes);
	return record;
}

static struct hf_journal_entry unpack_entry(const Holdfast__JournalEntry *e)
{
	return (struct hf_journal_entry){
		.revision = e->revision,
		.text = { e->bytes, hf_shared_digest_unpack(e->shared), e->text_own },
		.skipped_values = hf_shared_digest_unpack(e->missed),
		.original_own = e->own,
		.is_applied = e->is_applied,
		.is_origin_unknown = e->is_unplaced,
		.is_after_undo = e->is_after_undo,
	};
}

static bool has_valid_ids(const struct hf_journal *j)
{
	for (uint32_t i = 0; i < j->count; i++)
		if (j->list[i].revision > HF_CHANGE_ID_MAX &&
		    j->list[i].revision != HF_REVISION_UNKNOWN)
			return false;
	return j->unconfirmed <= HF_CHANGE_ID_MAX;
}

struct hf_journal hf_journal_file_load(const char *instance)
{
	Holdfast__ChangeRecord *record = load_record(instance);
	const Holdfast__Journal *body = record ? record->journal : NULL;
	struct hf_journal j = { .count = 0 };

	if (body)
		j = (struct hf_journal){ .count = MIN(body->n_entries, HF_JOURNAL_MAX),
					 .unconfirmed = body->unconfirmed,
					 .confirmed_locally = body->kept,
					 .dropped_locally = body->dropped,
					 .own_edit_at = body->own_edit_at,
					 .joined_at = body->joined_at };
	for (uint32_t i = 0; i < j.count; i++)
		j.list[i] = unpack_entry(body->entries[i]);
	holdfast__change_record__free_unpacked(record, NULL);
	return has_valid_ids(&j) ? j : (struct hf_journal){ .count = 0 };
}

void hf_journal_file_save_marker(const char *instance, enum hf_file_marker marker)
{
	if (marker != HF_MARKER_ROLLBACK)
		hf_state_remove(instance, ROLLBACK_MARKER);
	if (marker != HF_MARKER_WRITE)
		hf_state_remove(instance, WRITE_MARKER);
	if (marker != HF_MARKER_NONE)
		hf_state_save(instance, marker == HF_MARKER_WRITE ? WRITE_MARKER : ROLLBACK_MARKER,
			      "", 0);
}

enum hf_file_marker hf_journal_file_load_marker(const char *instance)
{
	if (hf_state_is_on_disk(instance, ROLLBACK_MARKER))
		return HF_MARKER_ROLLBACK;
	return hf_state_is_on_disk(instance, WRITE_MARKER) ? HF_MARKER_WRITE : HF_MARKER_NONE;
}
