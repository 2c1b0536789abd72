/* SPDX-License-Identifier: BSD-2-Clause */
/* Pins the inner maps ("tables") of the data plane's BPF maps of maps in bpffs, as table-ID, so
 * that the next lbnode can open them. A look-up in the outer map gives only a table's id. Opening a
 * table by its id needs CAP_SYS_ADMIN, which the next lbnode does not have. */
#ifndef HF_LBNODE_DATAPLANE_BPFFS_TABLES_H
#define HF_LBNODE_DATAPLANE_BPFFS_TABLES_H

#include <stdint.h>

#include "lbnode/bpf/maps/types.h"

/* The kernel's ids of a data plane's tables, indexed by their keys in the outer maps; 0: there is
 * no table. lbnode stores the ids, because reading them from the outer maps is slow
 * (outer_map.h). */
struct hf_table_ids {
	uint32_t pools[HF_MAX_POOLS];
	uint32_t services[HF_SERVICE_TABLES];
	uint32_t cluster;
	/* The tables that were added when these two maps became full. */
	uint32_t member_states, more_counts;
};

/* Pins the table with the descriptor `table` in bpffs, and sets *id. Call this before the table is
 * put into its outer map. Returns 0, or logs and returns a negative errno. */
int hf_bpffs_table_pin(const char *instance, int table, uint32_t *id);
/* Opens the table with this id. Returns a descriptor, or a negative errno. */
int hf_bpffs_table_open(const char *instance, uint32_t id);
/* Removes from bpffs all tables that are not in `used`. */
void hf_bpffs_tables_prune(const char *instance, const struct hf_table_ids *used);

#endif
