// SPDX-License-Identifier: BSD-2-Clause
/* Pins the inner maps ("tables") of BPF maps of maps in bpffs, named after their kernel ids, so
 * that the next lbnode can open them without CAP_SYS_ADMIN. */
#include "lbnode/dataplane/bpffs_tables.h"

#include <bpf/bpf.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lib/base/format.h"
#include "lib/base/step.h"
#include "lib/bpf/bpffs.h"

#define PREFIX "table-"

#define TABLES_MAX (sizeof(struct hf_table_ids) / sizeof(uint32_t))

int hf_bpffs_table_pin(const char *instance, int table, uint32_t *id)
{
	struct bpf_map_info info = { 0 };
	int err = bpf_obj_get_info_by_fd(table, &info, &(__u32){ sizeof(info) });

	*id = info.id;
	return err ? err : hf_bpffs_pin(instance, HF_FORMAT(PREFIX "%u", info.id), table);
}

int hf_bpffs_table_open(const char *instance, uint32_t id)
{
	return hf_bpffs_open(instance, HF_FORMAT(PREFIX "%u", id));
}

static int compare_table_ids(const void *a, const void *b)
{
	return memcmp(a, b, sizeof(uint32_t));
}

static bool is_unused_table(void *sorted_ids, const char *bpffs_pin)
{
	return strncmp(bpffs_pin, PREFIX, strlen(PREFIX)) == 0 &&
	       !bsearch(&(uint32_t){ strtoul(bpffs_pin + strlen(PREFIX), NULL, 10) }, sorted_ids,
			TABLES_MAX, sizeof(uint32_t), compare_table_ids);
}

void hf_bpffs_tables_prune(const char *instance, const struct hf_table_ids *used)
{
	HF_TIMED_STEP("removing the pins of old tables");
	uint32_t ids[TABLES_MAX];

	/* The struct has nothing but ids, so it can be sorted as an array. */
	memcpy(ids, used, sizeof(ids));
	qsort(ids, TABLES_MAX, sizeof(*ids), compare_table_ids);
	hf_bpffs_unpin(instance, is_unused_table, ids);
}
