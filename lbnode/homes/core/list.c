// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/homes/core/list.h"

#include <stdlib.h>

#define FIRST_SIZE 16

void hf_list_clear(struct hf_list *list)
{
	free(list->cell);
	*list = (struct hf_list){ .cell = NULL };
}

/* The digest's cell, or the empty one where it belongs. */
static struct hf_listed *find_cell(const struct hf_list *list, uint64_t digest)
{
	uint32_t at = (digest >> 24) * list->size >> 32;

	while (list->cell[at].digest && list->cell[at].digest != digest)
		at = (at + 1) & (list->size - 1);
	return &list->cell[at];
}

const struct hf_listed *hf_list_find(const struct hf_list *list, uint64_t digest)
{
	const struct hf_listed *cell = list->count ? find_cell(list, digest) : NULL;

	return cell && cell->digest ? cell : NULL;
}

static bool grow_list(struct hf_list *list)
{
	struct hf_list larger = *list;

	larger.size = list->size ? 2 * list->size : FIRST_SIZE;
	larger.cell = calloc(larger.size, sizeof(*larger.cell));
	if (!larger.cell)
		return false;
	for (uint32_t i = 0; i < list->size; i++)
		if (list->cell[i].digest)
			*find_cell(&larger, list->cell[i].digest) = list->cell[i];
	free(list->cell);
	*list = larger;
	return true;
}

bool hf_list_add(struct hf_list *list, struct hf_listed entry)
{
	struct hf_listed *cell;

	if (list->count >= list->size / 4 * 3 && !grow_list(list))
		return false;
	cell = find_cell(list, entry.digest);
	list->count += !cell->digest;
	*cell = entry;
	return true;
}

static int64_t active_at(const struct hf_list *list, const struct hf_listed *entry)
{
	return entry->idle == HF_IDLE_UNKNOWN ? INT64_MIN : list->taken.ms - entry->idle;
}

enum hf_pinned_list hf_list_compare(const struct hf_list *list, const struct hf_listed *entry,
				    const struct hf_list *other)
{
	const struct hf_listed *rival = hf_list_find(other, entry->digest);

	if (!rival || rival->offer == HF_OFFER_MISSING - HF_OFFER_EXCEPTION)
		return HF_PINNED_LIST_LACKS;
	if (rival->idle == HF_IDLE_UNKNOWN && entry->idle == HF_IDLE_UNKNOWN)
		return HF_PINNED_LIST_UNKNOWN;
	return active_at(other, rival) < active_at(list, entry) ? HF_PINNED_LIST_OLDER
								: HF_PINNED_LIST_NEWER;
}
