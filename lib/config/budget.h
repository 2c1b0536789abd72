/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Limits the memory of the Maglev tables that one service file can create; a slot takes 8 bytes. A
 * service file adds pools and services to the main configuration. No I/O.
 *
 * A table outlives its pool while removed services drain. So there are two limits: one for the
 * pools now in the file, and one for all tables that the node still holds for that file. The second
 * limit only rejects new pools, and never cuts a drain short.
 */
#ifndef HF_CONFIG_BUDGET_H
#define HF_CONFIG_BUDGET_H

#include "lib/config/config.h"

/* As many tables as the data plane can hold. */
#define HF_HELD_TABLES_MAX (2 * HF_CONFIG_POOLS_MAX)

/* The Maglev tables that a node has in memory, including those of removed pools that still
 * drain. */
struct hf_held_tables {
	uint32_t count;
	struct hf_held_table {
		char name[HF_CONFIG_NAME_MAX + 1];
		uint32_t slots;
		/* The service file of the table's pool, from 1 on; 0: holdfast.yaml. */
		uint32_t file;
	} table[];
};

/* Declares the Maglev tables that the node already holds, so that they count against the limits of
 * service files that are merged later. Sorts `held`, which must stay valid until that merge. */
void hf_table_budget_set_held(const struct hf_config *config, struct hf_held_tables *held);

struct hf_table_budget {
	struct hf_config_learned *learned;
	uint64_t slots, slots_max; /* slots of the pools in the file, and their limit */
	uint64_t held_slots, held_slots_max;
};

enum hf_table_budget_verdict {
	HF_TABLE_BUDGET_FITS,
	HF_TABLE_BUDGET_TOO_LARGE,
	HF_TABLE_BUDGET_MUST_WAIT
};

/* Returns the budget of Maglev table slots for a service file that lists `pools` pools. `limit` is
 * NULL if the file has no configured limits. */
struct hf_table_budget hf_table_budget_for_file(struct hf_config *config, uint32_t file,
						const struct hf_config_file_limit *limit,
						uint64_t pools);
enum hf_table_budget_verdict hf_table_budget_spend(struct hf_table_budget *budget,
						   const struct hf_config_pool *pool);

#endif
