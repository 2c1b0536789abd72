// SPDX-License-Identifier: BSD-2-Clause
/* Owners whose versions make other digests of the same records, in the simulator. */
#include <sodium.h>

#include "syncd/core/record_store.h"
#include "syncd/core/state.h"
#include "tests/sim/sim.h"
#include "tests/unit/unit.h"

#define FLOWS 20000

static const struct hf_record_store *other; /* whose version is another */

/* The linker puts it in the place of the store's own function. */
uint32_t __real_hf_record_store_digest(const struct hf_record_store *store, uint32_t shard,
				       struct hf_stamp before);
uint32_t __wrap_hf_record_store_digest(const struct hf_record_store *store, uint32_t shard,
				       struct hf_stamp before);

uint32_t __wrap_hf_record_store_digest(const struct hf_record_store *store, uint32_t shard,
				       struct hf_stamp before)
{
	return __real_hf_record_store_digest(store, shard, before) ^ (store == other);
}

static struct sim *begin(uint32_t nodes)
{
	struct sim *sim = sim_new(7, nodes);

	other = NULL;
	for (uint32_t i = 0; i < nodes; i++)
		sim_start(sim, i);
	assert_true(sim_wait(sim, HF_SECONDS(5), sim_members_agree, NULL));
	sim_add_flows(sim, 0, FLOWS, HF_SECONDS(3600));
	sim_run_for(sim, HF_SECONDS(20));
	return sim;
}

/* Records that all nodes sent to repair differences meanwhile. Some clients use a port again. */
static uint64_t run_minutes(struct sim *sim, int minutes)
{
	uint64_t before = 0, after = 0;

	for (uint32_t i = 0; i < sim->count; i++)
		before += hf_sync_counts(sim->nodes[i].sync)->records_handed_on;
	for (int i = 0; i < minutes * 60; i++) {
		sim_run_for(sim, HF_SECONDS(1));
		sim_move_flow(sim, i, i % sim->count);
		sim_refresh(sim);
	}
	for (uint32_t i = 0; i < sim->count; i++)
		after += hf_sync_counts(sim->nodes[i].sync)->records_handed_on;
	assert_string_equal(sim->broken, "");
	return after - before;
}

static void versions_with_other_digests_stop_sending_everything(void **state)
{
	struct sim *sim = begin(3);

	(void)state;
	other = sim->nodes[0].sync->store;
	assert_in_range(run_minutes(sim, 10), FLOWS, 30 * FLOWS);
	assert_in_range(run_minutes(sim, 10), FLOWS, 10 * FLOWS);
	other = NULL;
	run_minutes(sim, 6);
	assert_in_range(run_minutes(sim, 10), 0, FLOWS / 10);
	sim_delete(sim);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(versions_with_other_digests_stop_sending_everything),
	};

	if (sodium_init() < 0)
		return 1;
	return cmocka_run_group_tests(tests, NULL, NULL);
}
