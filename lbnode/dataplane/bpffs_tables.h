/* SPDX-License-Identifier: BSD-2-Clause */
/* Pins the tables that are elements of other maps, as table-ID. Those maps tell only a table's id,
 * and opening it by that takes CAP_SYS_ADMIN, which the next lbnode does not have. */
#ifndef HF_LBNODE_DATAPLANE_BPFFS_TABLES_H
#define HF_LBNODE_DATAPLANE_BPFFS_TABLES_H

#include <stdint.h>

#include "lbnode/bpf/maps/types.h"

/* The kernel's ids of a data plane's tables, by their keys; 0: there is none. lbnode remembers
 * them, because asking the maps is slow (outer_map.h). */
struct hf_table_ids {
	uint32_t pools[HF_MAX_POOLS];
	uint32_t services[HF_SERVICE_TABLES];
	uint32_t cluster;
	uint32_t member_states, more_counts; /* their extensions */
};

/* Call it before the table is put into its map. Sets *id. Returns 0 or a negative errno, logged. */
int hf_bpffs_table_pin(const char *instance, int table, uint32_t *id);
/* Returns a descriptor, or a negative errno. */
int hf_bpffs_table_open(const char *instance, uint32_t id);
/* Removes the pins of all other tables. */
void hf_bpffs_tables_prune(const char *instance, const struct hf_table_ids *used);

#endif
