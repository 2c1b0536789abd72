// SPDX-License-Identifier: BSD-2-Clause
/* Files that differ only in comments, layout, order and written defaults give the same plan: the
 * same states and weights, and the same backend in each slot. So they do with operators' decisions.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/plan/core/choices.h"
#include "lib/base/mix.h"
#include "syncd/core/random.h"
#include "tests/health_node.h"
#include "tests/seed.h"
#include "tests/unit/config_file.h"
#include "tests/unit/unit.h"

#define ROUNDS	  40
#define SPELLINGS 4 /* of each round's content */
#define POOLS	  3
#define BACKENDS  5
#define SLOTS	  251

static uint64_t content; /* decides what a file says */
static struct hf_random spelling;

static uint32_t property(uint32_t pool, uint32_t backend, uint32_t which, uint32_t below)
{
	return hf_hash_mix64(content + (pool * 16 + backend) * 16 + which) % below;
}

static bool toss(void)
{
	return hf_random_below(&spelling, 2);
}

static void shuffle(uint32_t *order, uint32_t count)
{
	for (uint32_t i = 0; i < count; i++) {
		const uint32_t other = hf_random_below(&spelling, i + 1);

		order[i] = i;
		order[i] = order[other];
		order[other] = i;
	}
}

static void write_backend(FILE *out, uint32_t p, uint32_t b)
{
	const uint32_t weight = property(p, b, 0, 2) ? 100 : 1 + property(p, b, 1, 300);
	const bool is_backup = b && p != POOLS - 1 && !property(p, b, 2, 5);

	if (toss())
		fprintf(out, "      - name: b%u # a comment\n        address: 10.0.%u.%u\n", b, p,
			b + 1);
	else
		fprintf(out, "      - address: \"10.0.%u.%u\"\n        name: 'b%u'\n", p, b + 1, b);
	if (weight != 100 || toss())
		fprintf(out, "        weight: %u\n", weight);
	if (is_backup || toss())
		fprintf(out, "        backup: %s\n", is_backup ? "true" : "false");
}

/* The last pool has one active server. */
static void write_pool(FILE *out, uint32_t p)
{
	uint32_t order[BACKENDS];

	fprintf(out, "%s  - name: p%u\n    table_size: %d\n", toss() ? "\n# a pool\n" : "", p,
		SLOTS);
	fprintf(out, "    check: {type: tcp%s}\n", toss() ? ", interval: 2, fall: 3" : "");
	if (p == POOLS - 1)
		fprintf(out, "    active: one\n    preempt: false\n");
	if (toss())
		fprintf(out, "    encapsulation: ipip\n");
	fprintf(out, "    backends:\n");
	shuffle(order, BACKENDS);
	for (uint32_t i = 0; i < BACKENDS; i++)
		write_backend(out, p, order[i]);
}

static struct hf_all_members *load_any_spelling(void)
{
	uint32_t order[POOLS];
	size_t length;
	char *text;
	FILE *out = open_memstream(&text, &length);

	fprintf(out, HEAD "services:\n");
	shuffle(order, POOLS);
	for (uint32_t i = 0; i < POOLS; i++)
		fprintf(out, "  - {address: 203.0.113.1, port: %u, protocol: tcp, pool: p%u}\n",
			80 + order[i], order[i]);
	fprintf(out, "pools:\n");
	shuffle(order, POOLS);
	for (uint32_t i = 0; i < POOLS; i++)
		write_pool(out, order[i]);
	fclose(out);
	if (config_read(text, length))
		fail_msg("%s", config_error.text);
	free(text);
	return hf_all_members_new(config, NULL, NULL);
}

static void free_file(struct hf_all_members *members)
{
	const struct hf_config *of = members->config;

	hf_all_members_delete(members);
	hf_config_free(of);
}

struct outcome {
	struct {
		uint32_t state, weight;
	} backend[POOLS][BACKENDS];
	uint8_t slot[POOLS][SLOTS];
};

static void find_outcome(struct outcome *o, const struct hf_all_members *members,
			 struct hf_health *health)
{
	struct hf_plan *plan = hf_plan_new(members, health, HF_MS(0));
	uint16_t choices[SLOTS];

	memset(o, 0, sizeof(*o));
	for (const struct hf_plan_pool *pool = plan->pools; pool < plan->pools + POOLS; pool++) {
		const uint32_t p = pool->config->name[1] - '0';

		for (const struct hf_backend_status *u = pool->backends;
		     u < pool->backends + BACKENDS; u++) {
			o->backend[p][u->member.name[1] - '0'].state = u->state;
			o->backend[p][u->member.name[1] - '0'].weight = u->weight;
		}
		assert_int_equal(hf_choices_compute(choices, pool), 0);
		for (uint32_t s = 0; s < SLOTS; s++)
			o->slot[p][s] =
				choices[s] ? pool->backends[choices[s] - 1].member.name[1] : 0;
		hf_health_update_preferred(health, pool->config, pool->backends, BACKENDS, true,
					   HF_MS(0));
	}
	hf_plan_delete(plan);
}

static void decide(struct hf_health *health)
{
	for (uint32_t p = 0; p < POOLS; p++) {
		struct hf_override o = { 1 + property(p, 0, 3, 3), .weight = 7 };

		snprintf(o.target, sizeof(o.target), "p%u/b%u", p, property(p, 0, 4, BACKENDS));
		assert_int_equal(hf_health_set_override(health, &o, HF_MS(0)), 0);
	}
}

static void ignore_notice(void *context, const struct hf_kv_entry *notice)
{
	(void)context;
	(void)notice;
}

static void ignore_change(void *context)
{
	(void)context;
}

static void try_spellings(void)
{
	static const struct node_callbacks output = { .publish = ignore_notice,
						      .on_change = ignore_change };
	struct hf_health *health = health_node_new(&output, NULL, 1, HF_STAMP(1000), HF_MS(0));
	struct hf_all_members *members = load_any_spelling();
	struct outcome first, other;

	assert_int_equal(hf_health_configure(health, members, HF_MS(0)), 0);
	decide(health);
	find_outcome(&first, members, health);
	for (int i = 0; i < SPELLINGS; i++) {
		struct hf_all_members *next = load_any_spelling();

		assert_int_equal(hf_health_configure(health, next, HF_MS(0)), 0);
		free_file(members);
		members = next;
		find_outcome(&other, members, health);
		assert_memory_equal(&first, &other, sizeof(first));
	}
	health_node_delete(health);
	free_file(members);
}

static void equivalent_files_give_the_same_plan(void **state)
{
	(void)state;
	hf_random_seed(&spelling, test_seed());
	for (int round = 0; round < ROUNDS; round++) {
		content = hf_random_next(&spelling);
		try_spellings();
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(equivalent_files_give_the_same_plan),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
