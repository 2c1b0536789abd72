/* SPDX-License-Identifier: BSD-2-Clause */
/* Empty Maglev tables that are created in advance. The kernel needs a millisecond or more to
 * allocate one, so for many pools a thread does that while the event loop keeps running. */
#ifndef HF_LBNODE_SPARE_TABLES_H
#define HF_LBNODE_SPARE_TABLES_H

#include <stdint.h>

struct hf_slot;
struct hf_spare_tables;

/* Allocates space for `max_count` tables. Returns NULL if out of memory. */
struct hf_spare_tables *hf_spare_tables_new(uint32_t max_count);
/* Also closes the tables that were not used. */
void hf_spare_tables_delete(struct hf_spare_tables *spares);

/* Creates a table with `size` slots, and adds it. Does nothing if that fails. */
void hf_spare_tables_add(struct hf_spare_tables *spares, uint32_t size);

/* Like hf_kernel_table_create_slots(), but uses a spare table if there is one of this size.
 * `spares` may be NULL. */
int hf_spare_tables_pop_or_create(struct hf_spare_tables *spares, uint32_t size,
				  struct hf_slot **slots);

#endif
