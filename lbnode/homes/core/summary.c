// SPDX-License-Identifier: BSD-2-Clause
/* Writes a pool's summary: a compact copy of its Maglev table that the fast path reads
 * concurrently. A slot has an entry only if its home (the backend of its unpinned connections) also
 * gets its new flows. Other slots have 0. Entries are 8-bit indexes into `member` (the array
 * `narrow`), or 16-bit backend ids (`wide`, in the same memory) if there are too many backends. */
#include "lbnode/homes/core/summary.h"

#include <string.h>

/* Clears whole 16-bit entries, not bytes: a reader would mistake a half-cleared id for another
 * backend's. */
void hf_summary_clear(struct hf_summary *summary, uint32_t size)
{
	for (uint32_t i = 0; summary && i < size && i < HF_SUMMARY_SLOTS; i++)
		((volatile uint16_t *)summary->wide)[i] = HF_NO_BACKEND;
}

/* Lists the table's distinct backends in `member`, from index 1 on. The summary must have been
 * cleared. */
void hf_summary_set_members(struct hf_summary *summary, const struct hf_slot *slots, uint32_t size)
{
	bool is_member[HF_MAX_BACKENDS] = { [HF_NO_BACKEND] = true };
	uint32_t count = 1;

	if (!summary)
		return;
	memset(summary->member, 0, sizeof(summary->member));
	for (uint32_t i = 0; i < size && i < HF_SUMMARY_SLOTS; i++) {
		if (is_member[slots[i].backend])
			continue;
		is_member[slots[i].backend] = true;
		if (count < HF_SUMMARY_MEMBERS)
			summary->member[count] = slots[i].backend;
		count++;
	}
	summary->is_wide = count > HF_SUMMARY_MEMBERS;
}

static void write_entries(struct hf_summary *summary, const struct hf_slot *slots, uint32_t size,
			  bool needs_home)
{
	uint8_t index_of[HF_MAX_BACKENDS] = { 0 };

	if (!summary)
		return;
	for (uint32_t i = 1; i < HF_SUMMARY_MEMBERS && summary->member[i]; i++)
		index_of[summary->member[i]] = i;
	for (uint32_t i = 0; i < size && i < HF_SUMMARY_SLOTS; i++) {
		const uint16_t id =
			!needs_home || slots[i].home == slots[i].backend ? slots[i].backend : 0;

		/* Write only changes: a write evicts the cache line from all other CPUs. */
		if (summary->is_wide && summary->wide[i] != id)
			summary->wide[i] = id;
		else if (!summary->is_wide && summary->narrow[i] != index_of[id])
			summary->narrow[i] = index_of[id];
	}
}

void hf_summary_update(struct hf_summary *summary, const struct hf_slot *slots, uint32_t size)
{
	write_entries(summary, slots, size, true);
}

void hf_summary_update_choices(struct hf_summary *summary, const struct hf_slot *slots,
			       uint32_t size)
{
	write_entries(summary, slots, size, false);
}
