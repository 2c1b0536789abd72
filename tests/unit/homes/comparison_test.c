// SPDX-License-Identifier: BSD-2-Clause
/* A pool counts as the same on two nodes only if it is, whichever reports are lost. */
#include <stdlib.h>
#include <string.h>

#include "lbnode/homes/core/comparison.h"
#include "lib/base/mix.h"
#include "tests/unit/unit.h"

#define POOLS 500

enum { HERE, THERE, NODES };

static struct node {
	struct hf_comparison comparison;
	uint32_t value[POOLS];
} nodes[NODES];

/* The last report that has arrived here, and the digests from which it was made. */
static struct hf_digest_report report;
static uint32_t reported[POOLS];

static struct hf_ms now;
static uint64_t draws;

static uint32_t below(uint32_t n)
{
	return hf_hash_mix64(++draws) % n;
}

static uint64_t label_of(uint32_t pool)
{
	return hf_hash_mix64(pool + 1);
}

static void set(int node, uint32_t pool, uint32_t value)
{
	nodes[node].value[pool] = value;
	hf_comparison_set(&nodes[node].comparison, (struct hf_pool_digest){ label_of(pool), value },
			  now);
}

static void send_report(void)
{
	struct hf_digest_report sent;

	hf_comparison_report(&nodes[THERE].comparison, &sent, now);
	assert_int_equal(hf_digest_report_read(&report, (const uint8_t *)&sent,
					       hf_digest_report_size(&sent)),
			 hf_digest_report_size(&sent));
	memcpy(reported, nodes[THERE].value, sizeof(reported));
}

/* Returns how many pools don't count as the same, although they are. */
static uint32_t compare(void)
{
	struct hf_comparison *c = &nodes[HERE].comparison;
	uint32_t needless = 0;

	hf_comparison_begin(c);
	hf_comparison_add_node(c, THERE, &report);
	for (uint32_t pool = 0; pool < POOLS; pool++) {
		const bool is_same = nodes[HERE].value[pool] == reported[pool];
		const bool agrees = hf_comparison_agrees(c, label_of(pool));

		assert_true(is_same || !agrees);
		needless += is_same && !agrees;
	}
	return needless;
}

static int set_up(void **state)
{
	(void)state;
	memset(nodes, 0, sizeof(nodes));
	now = HF_MS(1000);
	for (int node = 0; node < NODES; node++)
		for (uint32_t pool = 0; pool < POOLS; pool++)
			set(node, pool, 1);
	now.ms += 10000;
	send_report();
	return (int)compare();
}

static void a_report_has_only_the_pools_that_have_changed(void **state)
{
	(void)state;
	assert_int_equal(report.count, 0);
	set(THERE, 7, 2);
	send_report();
	assert_int_equal(report.count, 1);
	assert_int_equal(compare(), 0);
}

/* Pools are also added and removed. Each node may get a change first, or never. */
static void quiet_pools_agree_while_others_keep_changing(void **state)
{
	(void)state;
	for (int step = 0; step < 5000; step++, now.ms += 100) {
		set((int)below(NODES), below(100), below(3));
		if (step % 5 == 0)
			send_report();
		assert_int_equal(compare(), 0);
	}
}

static void lost_reports_and_bursts_hide_no_difference(void **state)
{
	(void)state;
	for (int round = 0; round < 200; round++) {
		for (uint32_t changes = below(80); changes > 0; changes--, now.ms += below(400)) {
			set((int)below(NODES), below(POOLS), below(3));
			if (!below(30))
				send_report();
			compare();
		}
		/* One pool keeps differing, but the others count again when they have caught up. */
		for (uint32_t pool = 1; pool < POOLS; pool++)
			set(HERE, pool, nodes[THERE].value[pool]);
		set(THERE, 0, 10 + round);
		send_report();
		assert_int_equal(compare(), 0);
	}
}

static void a_node_without_a_report_agrees_in_nothing(void **state)
{
	(void)state;
	hf_comparison_add_node(&nodes[HERE].comparison, THERE + 1, NULL);
	assert_false(hf_comparison_agrees(&nodes[HERE].comparison, label_of(0)));
}

static void arbitrary_bytes_are_refused_or_explain_nothing(void **state)
{
	(void)state;
	for (int round = 0; round < 20000; round++) {
		const size_t length = 1 + below(2 * sizeof(report));
		uint8_t *bytes = malloc(length);
		size_t read;

		for (size_t i = 0; i < length; i++)
			bytes[i] = below(2) ? below(256) : below(HF_REPORTED_MAX + 2);
		read = hf_digest_report_read(&report, bytes, length);
		free(bytes);
		assert_in_range(read, 0, length);
		hf_comparison_begin(&nodes[HERE].comparison);
		hf_comparison_add_node(&nodes[HERE].comparison, THERE, read ? &report : NULL);
		assert_false(hf_comparison_agrees(&nodes[HERE].comparison, label_of(0)));
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup(a_report_has_only_the_pools_that_have_changed, set_up),
		cmocka_unit_test_setup(quiet_pools_agree_while_others_keep_changing, set_up),
		cmocka_unit_test_setup(lost_reports_and_bursts_hide_no_difference, set_up),
		cmocka_unit_test_setup(a_node_without_a_report_agrees_in_nothing, set_up),
		cmocka_unit_test_setup(arbitrary_bytes_are_refused_or_explain_nothing, set_up),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
