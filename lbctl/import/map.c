// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/import/map.h"

#include <search.h>
#include <string.h>

#include "lbctl/memory.h"

struct map_entry {
	union hf_import_map_value value;
	const void *key; /* in the tree, it points to the bytes after this struct */
	size_t length;
};

static int compare_map_entries(const void *left, const void *right)
{
	const struct map_entry *l = left, *r = right;

	if (l->length != r->length)
		return l->length < r->length ? -1 : 1;
	return memcmp(l->key, r->key, l->length);
}

static struct map_entry *find_map_entry(const struct hf_import_map *map, const void *key,
					size_t length)
{
	const struct map_entry wanted = { .key = key, .length = length };
	struct map_entry *const *found = tfind(&wanted, &map->tree, compare_map_entries);

	return found ? *found : NULL;
}

union hf_import_map_value hf_import_map_get(const struct hf_import_map *map, const void *key,
					    size_t length)
{
	const struct map_entry *entry = find_map_entry(map, key, length);

	return entry ? entry->value : (union hf_import_map_value){ NULL };
}

union hf_import_map_value *hf_import_map_at(struct hf_import_map *map, const void *key,
					    size_t length)
{
	struct map_entry *entry = find_map_entry(map, key, length);

	if (entry)
		return &entry->value;
	entry = hf_allocate(1, sizeof(*entry) + length);
	entry->key = memcpy(entry + 1, key, length);
	entry->length = length;
	hf_exit_if_null(tsearch(entry, &map->tree, compare_map_entries));
	return &entry->value;
}

void hf_import_map_clear(struct hf_import_map *map)
{
	tdestroy(map->tree, free);
	map->tree = NULL;
}
