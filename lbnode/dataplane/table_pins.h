/* SPDX-License-Identifier: BSD-2-Clause */
/* Pins the tables that are elements of other maps, as table-ID. Those maps tell only a table's id,
 * and opening it by that takes CAP_SYS_ADMIN, which the next agent does not have. */
#ifndef HF_LBNODE_TABLE_PINS_H
#define HF_LBNODE_TABLE_PINS_H

#include <stdint.h>

/* Call it before the table is put into its map. Returns 0 or a negative errno, logged. */
int hf_table_pin(const char *instance, int table);
/* Returns a descriptor, or a negative errno. */
int hf_table_open(const char *instance, uint32_t id);
/* Removes the pins of tables that are not in the instance's pinned maps. */
void hf_table_pins_prune(const char *instance);

#endif
