/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The budget of a service file's tables, whose slots take 8 bytes each. No I/O.
 *
 * A table outlives its pool while removed services drain. So there are two limits: one for the
 * pools in the file, and one for all tables that the node holds for it. The second limit rejects
 * only new pools, and ends no drain.
 */
#ifndef HF_CONFIG_BUDGET_H
#define HF_CONFIG_BUDGET_H

#include "lib/config/config.h"

/* As many tables as the data plane can hold. */
#define HF_HELD_TABLES_MAX (2 * HF_CONFIG_POOLS_MAX)

/* The tables that a node has in memory. */
struct hf_held_tables {
	uint32_t count;
	struct hf_held_table {
		char name[HF_CONFIG_NAME_MAX + 1];
		uint32_t slots;
		uint32_t file; /* as in struct hf_config_pool */
	} table[];
};

/* Sorts the tables, and makes them count against service files that are merged later. The tables
 * must last until then. */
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

/* Returns the budget for a file that lists `pools` pools. `limit` may be NULL. */
struct hf_table_budget hf_table_budget_for_file(struct hf_config *config, uint32_t file,
						const struct hf_config_file_limit *limit,
						uint64_t pools);
enum hf_table_budget_verdict hf_table_budget_spend(struct hf_table_budget *budget,
						   const struct hf_config_pool *pool);

#endif
