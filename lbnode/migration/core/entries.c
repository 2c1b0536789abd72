// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/migration/core/entries.h"

#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "lbnode/health/core/verdict.h"
#include "lbnode/migration/core/cause_texts.h"
#include "proto/override.pb-c.h"

#define PREFERENCE_SIZE 25
/* A deleted entry stays, without a body, until all nodes have learnt of that. */
#define TOMBSTONE_TTL (60 * HF_STAMPS_PER_SECOND)

/* Up to 0.5.0, the cause at `offset` is a text. The bytes 0 and 1 follow if it is tentative. */
static void add_cause_code(struct hf_migrated_entry *m, uint16_t offset)
{
	const size_t rest = m->entry.body_length - MIN(offset, m->entry.body_length);
	const size_t length = strnlen((const char *)m->body + offset, rest);
	char text[HF_CAUSE_MAX + 1];
	struct hf_cause cause;

	if (m->entry.body_length < offset || rest - length >= HF_CAUSE_TRAILER_SIZE)
		return;
	snprintf(text, sizeof(text), "%.*s", (int)length, m->body + offset);
	cause = hf_migration_parse_cause(text);
	m->entry.body_length =
		offset + hf_cause_encode(m->body + offset, &cause, rest - length == 2);
}

/* Up to 0.3.0, an override has its entry's dates, and only its reason marks it as automatic. */
static void add_override_dates(struct hf_migrated_entry *m)
{
	Holdfast__Override *old = holdfast__override__unpack(NULL, m->entry.body_length, m->body);
	Holdfast__Override added = HOLDFAST__OVERRIDE__INIT;

	if (old && !old->version && !old->n_behind) {
		added.version = added.set_at = m->entry.version;
		added.expires = m->entry.expires.tenths;
		added.automatic = strcmp(old->reason, "its node is drained") == 0 ||
				  strcmp(old->reason, "it is shutting down") == 0;
	}
	/* Two messages in a row are read as one. */
	if (m->entry.body_length + holdfast__override__get_packed_size(&added) <= sizeof(m->body))
		m->entry.body_length +=
			holdfast__override__pack(&added, m->body + m->entry.body_length);
	holdfast__override__free_unpacked(old, NULL);
}

/* Up to 0.4.0, the preferred backend is named by its identity alone. The other fields are 0. */
static void pad_preference(struct hf_migrated_entry *m)
{
	if (m->entry.body_length >= sizeof(uint64_t))
		m->entry.body_length = MAX(m->entry.body_length, PREFERENCE_SIZE);
}

const struct hf_kv_entry *hf_migration_convert(const struct hf_kv_entry *entry,
					       struct hf_migrated_entry *m)
{
	if (entry->body_length > sizeof(m->body))
		return entry;
	*m = (struct hf_migrated_entry){ .entry = *entry };
	m->entry.body = m->body;
	if (entry->body_length)
		memcpy(m->body, entry->body, entry->body_length);
	if (entry->key[0] == HF_KV_VERDICT)
		add_cause_code(m, HF_VERDICT_CAUSE_OFFSET);
	else if (entry->key[0] == HF_KV_VOTE)
		add_cause_code(m, HF_VOTE_CAUSE_OFFSET);
	else if (entry->key[0] == HF_KV_OVERRIDE)
		add_override_dates(m);
	else if (entry->key[0] == HF_KV_PREFERRED_BACKEND)
		pad_preference(m);
	return m->entry.body_length > entry->body_length ? &m->entry : entry;
}

bool hf_migration_is_retired(const struct hf_kv_entry *entry)
{
	return entry->key[0] == HF_KV_APPLY_LOG || entry->key[0] == HF_KV_RULING ||
	       entry->key[0] == HF_KV_HALF_OPEN;
}

void hf_migration_merge(struct hf_shared_state *shared, const struct hf_kv_entry *entry,
			struct hf_ms now)
{
	struct hf_kv_entry tombstone = *entry;
	struct hf_migrated_entry buffer;

	if (!hf_migration_is_retired(entry)) {
		hf_shared_merge(shared, hf_migration_convert(entry, &buffer), 1, now);
	} else if (entry->body_length) {
		tombstone.body_length = 0;
		tombstone.version++;
		tombstone.expires.tenths = hf_shared_stamp(shared, now).tenths + TOMBSTONE_TTL;
		hf_shared_put_and_send(shared, &tombstone);
	}
}
