// SPDX-License-Identifier: BSD-2-Clause
/* A data plane's maps begin small, and grow to their limits. */
#include <bpf/bpf.h>
#include <sched.h>
#include <sys/mount.h>

#include "lbnode/dataplane/backend_counts.h"
#include "lbnode/dataplane/dataplane.h"
#include "lib/bpf/bpffs.h"
#include "tests/unit/unit.h"
#include "lb.skel.h"

#define INSTANCE "growing"
#define MANY	 20000 /* more than any map has room for at first */

static struct hf_dataplane *dp;

static int begin(void **state)
{
	const struct hf_dataplane_settings settings = { .instance = INSTANCE,
							.buckets = HF_BUCKETS_MIN };

	(void)state;
	if (unshare(CLONE_NEWNET | CLONE_NEWNS) ||
	    mount("none", "/", NULL, MS_REC | MS_PRIVATE, NULL) ||
	    mount("bpf", "/sys/fs/bpf", "bpf", 0, NULL))
		return -1;
	return hf_dataplane_open(&dp, &settings, NULL, NULL) ||
	       hf_attachment_stage(&dp->attachment) ||
	       hf_attachment_commit(&dp->attachment, NULL, 0);
}

static int end(void **state)
{
	(void)state;
	hf_dataplane_close(dp);
	return 0;
}

static void a_processor_adds_less_than_half_a_megabyte(void **state)
{
	const struct bpf_map *map;
	size_t bytes = 0;

	(void)state;
	bpf_object__for_each_map (map, dp->bpf->obj)
		if (bpf_map__type(map) == BPF_MAP_TYPE_PERCPU_ARRAY ||
		    bpf_map__type(map) == BPF_MAP_TYPE_PERCPU_HASH)
			bytes += (size_t)bpf_map__max_entries(map) * bpf_map__value_size(map);
	assert_in_range(bytes, 1, 512 << 10);
}

static void an_unused_map_stays_small(void **state)
{
	(void)state;
	hf_growing_map_grow_if_used(&dp->fragments);
	assert_int_equal(dp->fragments.extension, 0);
}

static void count_standing(void *counts, uint16_t pool, uint16_t backend,
			   enum hf_pool_member_state member_state)
{
	(void)pool;
	(void)backend;
	((uint32_t *)counts)[member_state]++;
}

static uint32_t count_taken_over(enum hf_pool_member_state member_state)
{
	uint32_t counts[HF_IN_POOL_REMOVED + 1] = { 0 };

	hf_takeover_read_member_states(INSTANCE, count_standing, counts);
	return counts[member_state];
}

static bool is_odd(void *context, uint16_t pool, uint16_t backend)
{
	(void)context;
	(void)pool;
	return backend % 2;
}

static void the_next_agent_gets_each_standing_once(void **state)
{
	struct hf_table_ids ids;

	(void)state;
	for (uint16_t id = 1; id <= MANY; id++)
		assert_int_equal(hf_dataplane_set_member_state(dp, 0, id, HF_IN_POOL_DRAINING), 0);
	assert_int_equal(count_taken_over(HF_IN_POOL_DRAINING), MANY);
	hf_dataplane_prune_member_states(dp, is_odd, NULL);
	for (uint16_t id = 2; id <= MANY; id += 2)
		assert_int_equal(hf_dataplane_set_member_state(dp, 0, id, HF_IN_POOL_DOWN), 0);
	assert_int_equal(count_taken_over(HF_IN_POOL_DRAINING), 0);
	assert_int_equal(count_taken_over(HF_IN_POOL_DOWN), MANY / 2);
	assert_int_equal(hf_takeover_find_tables(INSTANCE, &ids), 0);
	assert_true(ids.member_states && ids.member_states == dp->tables.member_states);
}

static void server_ids_come_and_go_in_both_maps(void **state)
{
	(void)state;
	for (__u32 i = 0; i < MANY; i++)
		assert_int_equal(
			hf_dataplane_set_server_id(dp, &(struct hf_server_id){ .id = { i } }, &i),
			0);
	for (__u32 i = 0; i < MANY; i++) {
		const struct hf_server_id id = { .id = { i } };
		__u32 backend;

		assert_int_equal(hf_growing_map_get(&dp->server_ids, &id, &backend), 0);
		assert_int_equal(backend, i);
		hf_dataplane_set_server_id(dp, &id, NULL);
		assert_int_equal(hf_growing_map_get(&dp->server_ids, &id, &backend), -ENOENT);
	}
}

/* They come faster than the kernel refills its reserve of per-CPU memory. */
static void all_backends_get_counters_at_once(void **state)
{
	(void)state;
	for (uint32_t id = 1; id < HF_MAX_BACKENDS; id++)
		assert_int_equal(hf_backend_counts_add(dp->bpf, &dp->more_counts, id), 0);
}

/* Batches start at 0, lie in the array, cross its end, and lie beyond it. */
static void a_batch_of_counters_equals_single_reads(void **state)
{
	const uint32_t size = bpf_map__max_entries(dp->bpf->maps.backend_traffic);
	const uint32_t starts[] = { 0, 1, size - HF_COUNTER_BATCH, size - 10, size, size + 10 };
	const int cpus = libbpf_num_possible_cpus();
	struct hf_traffic sums[HF_COUNTER_BATCH], values[cpus];

	(void)state;
	for (uint32_t id = 0; id < size; id++) {
		for (int cpu = 0; cpu < cpus; cpu++)
			values[cpu] = (struct hf_traffic){ .packets = id + 1, .bytes = cpu };
		assert_int_equal(bpf_map_update_elem(bpf_map__fd(dp->bpf->maps.backend_traffic),
						     &id, values, BPF_ANY),
				 0);
	}
	for (size_t i = 0; i < sizeof(starts) / sizeof(starts[0]); i++) {
		hf_dataplane_read_traffic(dp, starts[i], HF_COUNTER_BATCH, sums);
		for (uint32_t id = starts[i]; id < starts[i] + HF_COUNTER_BATCH; id++) {
			const struct hf_traffic single = hf_dataplane_backend_traffic(dp, id);

			assert_int_equal(single.packets, id < size ? (id + 1) * cpus : 0);
			assert_memory_equal(&sums[id - starts[i]], &single, sizeof(single));
		}
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_processor_adds_less_than_half_a_megabyte),
		cmocka_unit_test(an_unused_map_stays_small),
		cmocka_unit_test(the_next_agent_gets_each_standing_once),
		cmocka_unit_test(server_ids_come_and_go_in_both_maps),
		cmocka_unit_test(a_batch_of_counters_equals_single_reads),
		cmocka_unit_test(all_backends_get_counters_at_once),
	};

	return cmocka_run_group_tests(tests, begin, end);
}
