// SPDX-License-Identifier: BSD-2-Clause
/* What syncd finds out about the paths to other nodes, and about who is at their ends. */
#include <sodium.h>

#include "syncd/core/state.h"
#include "tests/sim/internal.h"
#include "tests/unit/unit.h"

static struct sim *sim;
static uint32_t reports;

static void count_report(struct sim_node *node, const struct hf_event *event)
{
	(void)node;
	reports += event->kind == HF_EVENT_PATH;
}

static void begin(uint32_t nodes)
{
	sim = sim_new(11, nodes);
	sim->on_event = count_report;
	reports = 0;
	for (uint32_t i = 0; i < nodes; i++)
		sim_start(sim, i);
	sim_run(sim, HF_SECONDS(10));
	assert_true(sim_members_agree(sim, NULL));
}

static int end(void **state)
{
	(void)state;
	assert_string_equal(sim->broken, "");
	sim_delete(sim);
	return 0;
}

static const struct hf_member *member(uint32_t of, uint32_t node)
{
	return hf_members_find(&sim->nodes[of].sync->members, sim->nodes[node].id);
}

static uint32_t count_bad_paths(void)
{
	uint32_t count = 0;

	for (uint32_t i = 0; i < sim->count; i++)
		for (uint32_t k = 0; k < sim->count; k++)
			count += member(i, k)->loses_large;
	return count;
}

/* One byte is enough, because the ping has the full size. */
static void black_holes_are_found_and_forgotten(void **state)
{
	(void)state;
	begin(4);
	sim->network.size_most = SIM_DATAGRAM - 1;
	sim_run_for(sim, HF_SECONDS(13));
	assert_int_equal(count_bad_paths(), 12);
	sim_run_for(sim, HF_SECONDS(60));
	assert_int_equal(reports, 12);
	sim->network.size_most = SIM_DATAGRAM;
	sim_run_for(sim, HF_SECONDS(7));
	assert_int_equal(count_bad_paths(), 0);
}

static void random_loss_is_no_black_hole(void **state)
{
	(void)state;
	begin(3);
	assert_true(member(0, 1)->loss < 0.01);
	sim->network.loss = 0.2;
	sim_run_for(sim, HF_SECONDS(1800));
	assert_int_equal(reports, 0);
	assert_true(member(0, 1)->loss > 0.15);
}

static void a_silent_member_is_no_black_hole(void **state)
{
	(void)state;
	begin(3);
	/* Relays keep it alive. */
	sim_cut(sim, 0, 1, true);
	sim_run_for(sim, HF_SECONDS(60));
	assert_true(hf_member_is_live(member(0, 1)));
	sim_crash(sim, 2, true);
	sim_run_for(sim, HF_SECONDS(60));
	assert_int_equal(reports, 0);
}

static bool is_stranger(const struct hf_gossip_address *from, uint64_t sender)
{
	return hf_sync_is_stranger(sim->nodes[0].sync,
				   &(struct hf_refusal){ .from = *from, .sender = sender });
}

static void only_members_and_seeds_are_no_strangers(void **state)
{
	const uint64_t other = hf_member_id("other");
	struct hf_gossip_address elsewhere;

	(void)state;
	begin(2);
	elsewhere = sim->nodes[1].endpoint;
	elsewhere.port++;
	assert_false(is_stranger(&sim->nodes[1].endpoint, sim->nodes[1].id));
	assert_true(is_stranger(&sim->nodes[1].endpoint, other));
	assert_true(is_stranger(&elsewhere, sim->nodes[1].id));
	hf_sync_set_seeds(sim->nodes[0].sync, &elsewhere, 1);
	assert_false(is_stranger(&elsewhere, other));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_teardown(black_holes_are_found_and_forgotten, end),
		cmocka_unit_test_teardown(random_loss_is_no_black_hole, end),
		cmocka_unit_test_teardown(a_silent_member_is_no_black_hole, end),
		cmocka_unit_test_teardown(only_members_and_seeds_are_no_strangers, end),
	};

	if (sodium_init() < 0)
		return 1;
	return cmocka_run_group_tests_name("sync_paths", tests, NULL, NULL);
}
