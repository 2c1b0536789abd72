// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/dataplane/penalty_map.h"

#include <bpf/bpf.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/dataplane/dataplane.h"
#include "lib/base/log.h"
#include "lb.skel.h"

static int compare_penalty_entries(const void *a, const void *b)
{
	const struct hf_penalty_entry *left = a, *right = b;

	return (left->key > right->key) - (left->key < right->key);
}

/* Removes the map's keys that are not among `entries`, which must be sorted. */
static void remove_other_penalties(int map, const struct hf_penalty_entry *entries, uint32_t count)
{
	uint64_t next;
	int err = bpf_map_get_next_key(map, NULL, &next);

	while (!err) {
		const struct hf_penalty_entry found = { .key = next };

		err = bpf_map_get_next_key(map, &found.key, &next);
		if (!bsearch(&found, entries, count, sizeof(found), compare_penalty_entries))
			bpf_map_delete_elem(map, &found.key);
	}
}

void hf_penalty_map_write(struct lb_bpf *bpf, struct hf_penalty_entry *entries, uint32_t count)
{
	const int map = bpf_map__fd(bpf->maps.penalties);
	int err = 0;

	if (!count && !bpf->bss->has_penalties)
		return;
	qsort(entries, count, sizeof(*entries), compare_penalty_entries);
	remove_other_penalties(map, entries, count);
	for (uint32_t i = 0; i < count && !err; i++)
		err = bpf_map_update_elem(map, &entries[i].key, &entries[i].value, BPF_ANY);
	if (err)
		hf_error("can't write to the map of penalties: %s", strerror(-err));
	/* While there are no penalties, the data plane skips the map. */
	bpf->bss->has_penalties = count;
}
