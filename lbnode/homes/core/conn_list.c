// SPDX-License-Identifier: BSD-2-Clause
/* A hash set, with linear probing, of the TCP connections that a backend has reported. The key is
 * the top 56 bits of the flow hash (the hash of a connection's addresses and ports). A key of 0
 * marks an empty cell, and the size is a power of two. */
#include "lbnode/homes/core/conn_list.h"

#include <stdlib.h>

#define INITIAL_SIZE 16

void hf_conn_list_free(struct hf_conn_list *list)
{
	free(list->cell);
	*list = (struct hf_conn_list){ .cell = NULL };
}

/* Returns the cell with this flow hash, or the empty cell where it would be inserted. */
static struct hf_listed_conn *find_cell(const struct hf_conn_list *list, uint64_t flow_hash)
{
	/* Scale the key's top 32 bits to the table's size. */
	uint32_t index = (flow_hash >> 24) * list->size >> 32;

	while (list->cell[index].flow_hash && list->cell[index].flow_hash != flow_hash)
		index = (index + 1) & (list->size - 1);
	return &list->cell[index];
}

const struct hf_listed_conn *hf_conn_list_find(const struct hf_conn_list *list, uint64_t flow_hash)
{
	const struct hf_listed_conn *cell = list->count ? find_cell(list, flow_hash) : NULL;

	return cell && cell->flow_hash ? cell : NULL;
}

static bool grow_list(struct hf_conn_list *list)
{
	struct hf_conn_list larger = *list;

	larger.size = list->size ? 2 * list->size : INITIAL_SIZE;
	larger.cell = calloc(larger.size, sizeof(*larger.cell));
	if (!larger.cell)
		return false;
	for (uint32_t i = 0; i < list->size; i++)
		if (list->cell[i].flow_hash)
			*find_cell(&larger, list->cell[i].flow_hash) = list->cell[i];
	free(list->cell);
	*list = larger;
	return true;
}

bool hf_conn_list_add(struct hf_conn_list *list, struct hf_listed_conn entry)
{
	struct hf_listed_conn *cell;

	if (list->count >= list->size / 4 * 3 && !grow_list(list))
		return false;
	cell = find_cell(list, entry.flow_hash);
	list->count += !cell->flow_hash;
	*cell = entry;
	return true;
}

static int64_t last_active_ms(const struct hf_conn_list *list, const struct hf_listed_conn *entry)
{
	return list->as_of.ms - entry->idle_ms;
}

/* Decides which of two backends has the live connection, if both may list the same addresses and
 * ports. `entry` is from `list`. `other` is the list of the backend that the flow table names, the
 * "pinned list". The result says whether `other` lacks the connection, or saw its client earlier
 * (_OLDER) or later (_NEWER) than `list` did. */
enum hf_pinned_list hf_conn_list_compare(const struct hf_conn_list *list,
					 const struct hf_listed_conn *entry,
					 const struct hf_conn_list *other)
{
	const struct hf_listed_conn *other_entry = hf_conn_list_find(other, entry->flow_hash);

	/* `packed_offer` is stored relative to HF_OFFER_EXCEPTION. HF_OFFER_MISSING_ONCE marks an
	 * entry that was only carried over from the backend's previous list. */
	if (!other_entry || other_entry->packed_offer == HF_OFFER_MISSING_ONCE - HF_OFFER_EXCEPTION)
		return HF_PINNED_LIST_LACKS;
	return last_active_ms(other, other_entry) < last_active_ms(list, entry)
		       ? HF_PINNED_LIST_OLDER
		       : HF_PINNED_LIST_NEWER;
}
