// SPDX-License-Identifier: BSD-2-Clause
#include "lib/config/budget.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "lib/cluster/maglev.h"

/* A service file's default budget: a table of the default size for each pool, plus SPARE_SLOTS for
 * four of the largest size. It is capped at SLOTS_MAX, some 500 tables of the default size. */
#define SPARE_SLOTS (4ULL * HF_MAGLEV_SIZE_MAX)
#define SLOTS_MAX   33000000

/* Service files must leave this many tables unused, so that new pools in holdfast.yaml still get
 * one. */
#define SPARE_TABLES 128

static int compare_held_tables(const void *left, const void *right)
{
	const struct hf_held_table *l = left, *r = right;

	return strcmp(l->name, r->name) ?: (int)l->slots - (int)r->slots;
}

void hf_table_budget_set_held(const struct hf_config *config, struct hf_held_tables *held)
{
	struct hf_config_learned *learned = &((struct hf_config *)config)->learned;

	qsort(held->table, held->count, sizeof(held->table[0]), compare_held_tables);
	learned->held = held;
	learned->table_count = held->count;
}

struct hf_table_budget hf_table_budget_for_file(struct hf_config *config, uint32_t file,
						const struct hf_config_file_limit *limit,
						uint64_t pools)
{
	const struct hf_held_tables *held = config->learned.held;
	const uint64_t configured = limit ? limit->slots : 0;
	struct hf_table_budget b = { .learned = &config->learned };

	b.slots_max = configured ?: MIN(SPARE_SLOTS + pools * HF_MAGLEV_SIZE_DEFAULT, SLOTS_MAX);
	b.held_slots_max = b.slots_max + (configured ?: SLOTS_MAX);
	for (uint32_t i = 0; held && i < held->count; i++)
		if (held->table[i].file == file)
			b.held_slots += held->table[i].slots;
	return b;
}

static bool is_held(const struct hf_held_tables *held, const struct hf_config_pool *pool)
{
	struct hf_held_table key = { .slots = pool->table_size };

	snprintf(key.name, sizeof(key.name), "%s", pool->name);
	return held && bsearch(&key, held->table, held->count, sizeof(key), compare_held_tables);
}

enum hf_table_budget_verdict hf_table_budget_spend(struct hf_table_budget *b,
						   const struct hf_config_pool *pool)
{
	if (b->slots + pool->table_size > b->slots_max)
		return HF_TABLE_BUDGET_TOO_LARGE;
	if (!is_held(b->learned->held, pool)) {
		if (b->held_slots + pool->table_size > b->held_slots_max ||
		    b->learned->table_count >= HF_HELD_TABLES_MAX - SPARE_TABLES) {
			b->learned->waits_for_drains = true;
			return HF_TABLE_BUDGET_MUST_WAIT;
		}
		b->held_slots += pool->table_size;
		b->learned->table_count++;
	}
	b->slots += pool->table_size;
	return HF_TABLE_BUDGET_FITS;
}
