// SPDX-License-Identifier: BSD-2-Clause
/* The journal: a short list of the configuration texts that this node has loaded, by their digests,
 * with the active one first. Each entry has the id of the revision (the change in the cluster's
 * history) that it belongs to. `text.bytes` is the digest of the raw text, `text.shared` that of
 * the cluster-wide settings, and `text.own` that of the node's own settings. */
#include "lbnode/config/core/journal.h"

#include <string.h>

const struct hf_journal_entry *hf_journal_find(const struct hf_journal *j, uint64_t revision)
{
	for (uint32_t i = 0; i < j->count; i++)
		if (j->list[i].revision == revision)
			return &j->list[i];
	return NULL;
}

const struct hf_journal_entry *hf_journal_find_bytes(const struct hf_journal *j,
						     uint64_t bytes_digest)
{
	for (uint32_t i = 0; i < j->count; i++)
		if (j->list[i].text.bytes == bytes_digest)
			return &j->list[i];
	return NULL;
}

const struct hf_journal_entry *hf_journal_find_values(const struct hf_journal *j,
						      struct hf_shared_digest digest)
{
	for (uint32_t i = 0; i < j->count; i++)
		if (hf_shared_digest_equal(j->list[i].text.shared, digest))
			return &j->list[i];
	return NULL;
}

/* Inserts the entry at the front. It displaces the entry of the same revision, or else the oldest
 * one if the list is full. */
void hf_journal_push(struct hf_journal *j, struct hf_journal_entry entry)
{
	const struct hf_journal_entry *existing = hf_journal_find(j, entry.revision);

	if (!existing && j->count < HF_JOURNAL_MAX)
		j->count++;
	memmove(j->list + 1, j->list,
		(existing ? existing - j->list : j->count - 1) * sizeof(entry));
	j->list[0] = entry;
	/* Remember this digest, to detect later edits of the node's own settings. */
	j->list[0].original_own = entry.text.own;
}

void hf_journal_pop(struct hf_journal *j)
{
	memmove(j->list, j->list + 1, --j->count * sizeof(j->list[0]));
}
