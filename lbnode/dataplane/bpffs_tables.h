/* SPDX-License-Identifier: BSD-2-Clause */
/* Pins the inner tables of maps of maps in bpffs, as table-ID. An outer map gives only a table's
 * id. Opening a table by its id needs CAP_SYS_ADMIN, which the next lbnode does not have. */
#ifndef HF_LBNODE_DATAPLANE_BPFFS_TABLES_H
#define HF_LBNODE_DATAPLANE_BPFFS_TABLES_H

#include <stdint.h>

#include "lbnode/bpf/maps/types.h"

/* The kernel's ids of a data plane's tables, by their keys; 0: there is none. lbnode stores them,
 * because reading them from the maps is slow (outer_map.h). */
struct hf_table_ids {
	uint32_t pools[HF_MAX_POOLS];
	uint32_t services[HF_SERVICE_TABLES];
	uint32_t cluster;
	uint32_t member_states, more_counts; /* the extensions of these two growing maps */
};

/* Pins the table in bpffs, and sets *id. Call this before the table is put into its map. Returns 0,
 * or logs and returns a negative errno. */
int hf_bpffs_table_pin(const char *instance, int table, uint32_t *id);
/* Opens the table with this id. Returns a descriptor, or a negative errno. */
int hf_bpffs_table_open(const char *instance, uint32_t id);
/* Removes from bpffs all tables that are not in `used`. */
void hf_bpffs_tables_prune(const char *instance, const struct hf_table_ids *used);

#endif
