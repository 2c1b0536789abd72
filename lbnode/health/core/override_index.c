// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/health/core/override_index.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lib/base/array.h"

#define ITEM_SIZE sizeof(struct hf_indexed_override *)

/* An entry's effective and displaced parts. At least one of them has an action. */
struct hf_indexed_override {
	struct hf_override effective, displaced;
};

void hf_override_index_free(struct hf_override_index *index)
{
	for (uint32_t i = 0; i < index->count; i++)
		free(index->items[i]);
	free(index->items);
}

/* Orders an item against the entry with this target, kind and name. */
static int compare_item(const struct hf_indexed_override *item, const char *target, uint8_t kv_kind,
			const char *hold)
{
	const struct hf_override *o = &item->effective;

	return strcmp(o->target, target) ?: (o->kv_kind - kv_kind) ?: strcmp(o->hold, hold);
}

static uint32_t lower_bound(const struct hf_override_index *index, const char *target,
			    uint8_t kv_kind, const char *hold)
{
	uint32_t low = 0, high = index->count;

	while (low < high) {
		const uint32_t middle = (low + high) / 2;

		if (compare_item(index->items[middle], target, kv_kind, hold) < 0)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

static int insert_item(struct hf_override_index *index, uint32_t at,
		       const struct hf_indexed_override *item)
{
	struct hf_indexed_override *copy =
		HF_ARRAY_RESERVE(index->items, index->count + 1) ? malloc(sizeof(*copy)) : NULL;

	if (!copy)
		return -ENOMEM;
	*copy = *item;
	memmove(index->items + at + 1, index->items + at, (index->count++ - at) * ITEM_SIZE);
	index->items[at] = copy;
	return 0;
}

int hf_override_index_update(struct hf_override_index *index, const struct hf_kv_store *store,
			     const struct hf_override *o)
{
	const struct hf_kv_entry *entry = hf_override_find_entry(store, o);
	const uint32_t at = lower_bound(index, o->target, o->kv_kind, o->hold);
	struct hf_indexed_override item;
	struct hf_override_parts parts;

	if (at < index->count && !compare_item(index->items[at], o->target, o->kv_kind, o->hold)) {
		free(index->items[at]);
		memmove(index->items + at, index->items + at + 1,
			(--index->count - at) * ITEM_SIZE);
	}
	if (!entry || !hf_override_decode(entry, &item.effective) ||
	    !hf_override_decode_parts(entry, &parts))
		return 0;
	item.displaced = parts.displaced;
	return item.effective.action || item.displaced.action ? insert_item(index, at, &item) : 0;
}

/* Of two drains the older one counts, so that a second one gives flows no more time. But it must
 * not hide that the other one is forced. */
static bool is_stronger(const struct hf_override *a, const struct hf_override *b)
{
	if (hf_override_rank(a) != hf_override_rank(b))
		return hf_override_rank(a) > hf_override_rank(b);
	if (a->action == HF_OVERRIDE_WEIGHT)
		return a->version > b->version;
	return a->is_forced != b->is_forced ? a->is_forced : a->set_at < b->set_at;
}

const struct hf_override *hf_override_index_find(const struct hf_override_index *index,
						 const char *target, uint64_t server,
						 const struct hf_override *best)
{
	for (uint32_t i = lower_bound(index, target, 0, "");
	     i < index->count && strcmp(index->items[i]->effective.target, target) == 0; i++) {
		const struct hf_indexed_override *item = index->items[i];
		const struct hf_override *o = &item->effective;

		if (item->displaced.version && item->displaced.server == server &&
		    o->server != server)
			o = &item->displaced;
		if (o->action && (!best || is_stronger(o, best)))
			best = o;
	}
	return best;
}
