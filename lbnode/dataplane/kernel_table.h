/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Creates and fills tables in the kernel that no packet uses yet. The data plane puts them in force
 * (dataplane.h). Functions return a descriptor, which the caller closes, or a negative errno,
 * logged.
 */
#ifndef HF_LBNODE_KERNEL_TABLE_H
#define HF_LBNODE_KERNEL_TABLE_H

#include <stddef.h>
#include <stdint.h>

#include "lbnode/bpf/maps/filter_types.h"
#include "lbnode/bpf/maps/types.h"

/* A pool's table with `size` slots, all 0. *slots is set to their mapping. They may be written
 * while the table is in force, until the caller unmaps them. */
int hf_kernel_table_create_slots(uint32_t size, struct hf_slot **slots);
/* The same for a pool's summary. */
int hf_kernel_table_create_summary(uint32_t size, struct hf_summary **summary);
/* The same for the lists of clients. */
int hf_kernel_table_create_filters(uint32_t count, union hf_filter_cell **cells);

/* Maps any array for reading and writing. NULL: that failed, which is not logged; see errno. */
void *hf_kernel_table_map(int table, size_t bytes);
/* NULL is fine. */
void hf_kernel_table_unmap(void *mapped, size_t bytes);

/* A table with one entry of `bytes` bytes, which are copied. */
int hf_kernel_table_create_single(const char *name, const void *value, uint32_t bytes);

#endif
