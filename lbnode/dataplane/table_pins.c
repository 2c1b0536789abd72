// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/dataplane/table_pins.h"

#include <bpf/bpf.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/bpf/types.h"
#include "lib/bpf/bpffs.h"
#include "lib/cleanup.h"
#include "lib/format.h"

#define PREFIX "table-"

struct table_ids {
	uint32_t id[HF_MAX_POOLS + HF_SERVICE_TABLES + 1], count;
};

int hf_table_pin(const char *instance, int table)
{
	struct bpf_map_info info = { 0 };
	int err = bpf_obj_get_info_by_fd(table, &info, &(__u32){ sizeof(info) });

	return err ? err : hf_bpffs_pin(instance, HF_FORMAT(PREFIX "%u", info.id), table);
}

/* Releases up to 0.2.0 pin no tables. */
int hf_table_open(const char *instance, uint32_t id)
{
	int table = hf_bpffs_open(instance, HF_FORMAT(PREFIX "%u", id));

	return table == -ENOENT ? bpf_map_get_fd_by_id(id) : table;
}

static int compare_table_ids(const void *a, const void *b)
{
	return memcmp(a, b, sizeof(uint32_t));
}

static bool is_unused_table(void *context, const char *pin)
{
	const struct table_ids *used = context;

	return strncmp(pin, PREFIX, strlen(PREFIX)) == 0 &&
	       !bsearch(&(uint32_t){ strtoul(pin + strlen(PREFIX), NULL, 10) }, used->id,
			used->count, sizeof(uint32_t), compare_table_ids);
}

static void add_tables(struct table_ids *used, const char *instance, const char *map, __u32 keys)
{
	HF_CLOSED int outer = hf_bpffs_open(instance, map);

	for (__u32 key = 0; outer >= 0 && key < keys; key++)
		used->count += bpf_map_lookup_elem(outer, &key, &used->id[used->count]) == 0;
}

void hf_table_pins_prune(const char *instance)
{
	struct table_ids used = { .count = 0 };

	add_tables(&used, instance, "pools", HF_MAX_POOLS);
	add_tables(&used, instance, "services", HF_SERVICE_TABLES);
	add_tables(&used, instance, "cluster", 1);
	qsort(used.id, used.count, sizeof(uint32_t), compare_table_ids);
	hf_bpffs_unpin(instance, is_unused_table, &used);
}
