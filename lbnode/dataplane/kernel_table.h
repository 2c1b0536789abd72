/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Creates BPF arrays ("tables") for the data plane's maps of maps. No packet uses a table until
 * dataplane.h installs it. The functions that create a table return its descriptor, which the
 * caller closes, or log and return a negative errno.
 */
#ifndef HF_LBNODE_KERNEL_TABLE_H
#define HF_LBNODE_KERNEL_TABLE_H

#include <stddef.h>
#include <stdint.h>

#include "lbnode/bpf/maps/filter_types.h"
#include "lbnode/bpf/maps/types.h"

/* Creates a pool's Maglev table with `size` slots, all 0, and mmaps it at *slots. The slots may be
 * written while the table is installed, until the caller unmaps them. */
int hf_kernel_table_create_slots(uint32_t size, struct hf_slot **slots);
/* Creates the summary (compact copy) of a Maglev table with `size` slots, and mmaps it at
 * *summary. */
int hf_kernel_table_create_summary(uint32_t size, struct hf_summary **summary);
/* Creates the array of the services' `allow` and `deny` lists with `count` cells, and mmaps it at
 * *cells. */
int hf_kernel_table_create_filters(uint32_t count, union hf_filter_cell **cells);

/* Calls mmap() on any BPF array, for reading and writing. On failure, returns NULL and sets errno,
 * without logging. */
void *hf_kernel_table_map(int table, size_t bytes);
/* Does nothing for NULL. */
void hf_kernel_table_unmap(void *mapped, size_t bytes);

/* Creates a table with one entry of `bytes` bytes, which are copied from `value`. */
int hf_kernel_table_create_single(const char *name, const void *value, uint32_t bytes);

#endif
