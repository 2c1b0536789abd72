// SPDX-License-Identifier: BSD-2-Clause
/*
 * What keeps a large flow table cheap. Two nodes get the same random packets, records and events.
 * One visits each pin in each pass, and the other uses the filter. Their tables, records and counts
 * must stay the same.
 */
#include <stdlib.h>
#include <string.h>

#include "lbnode/flows/core/cells.h"
#include "lbnode/flows/core/sweeper.h"
#include "lib/base/mix.h"
#include "tests/unit/unit.h"

#define FLOWS	 3000
#define BACKENDS 5
#define CHOICE	 1 /* of every slot */

static struct node {
	struct hf_sharing sharing;
	struct hf_sweeper sweeper;
	uint64_t counters[HF_SHARING_COUNTER_END];
	uint64_t records, record_digest;
	uint16_t gone_backend;
} * plain, *filtered;

static int64_t now;
static uint64_t draws;

static uint32_t below(uint32_t end)
{
	return hf_hash_mix64(++draws) % end;
}

static bool is_exception(void *node, uint64_t flow_hash, uint16_t backend)
{
	(void)node;
	(void)flow_hash;
	return backend != CHOICE;
}

static uint32_t identity_of(void *node, uint16_t backend)
{
	(void)node;
	return backend;
}

static uint16_t backend_of(void *node, uint32_t identity)
{
	(void)node;
	return identity;
}

static bool export(void *node, const struct hf_record *record, struct hf_age age)
{
	struct node *n = node;

	n->records++;
	n->record_digest += hf_hash_mix64(record->key + hf_hash_mix64(now * 10000 + age.tenths));
	return true;
}

static bool is_gone(void *node, uint16_t backend)
{
	return backend == ((struct node *)node)->gone_backend;
}

static bool must_stay_tentative(void *node, uint64_t flow_hash, uint16_t backend)
{
	(void)node;
	(void)flow_hash;
	return backend == BACKENDS;
}

static bool is_replica(void *node, uint32_t bucket, uint32_t position, uint64_t pin)
{
	return hf_sharing_is_replica(&((struct node *)node)->sharing, bucket, position, pin);
}

static void visit(void *node, uint32_t bucket, uint32_t position)
{
	hf_sharing_take_over_refresh(&((struct node *)node)->sharing, bucket, position);
	hf_sharing_visit(&((struct node *)node)->sharing, bucket, position, HF_MS(now));
}

static uint64_t expire(void *node, uint32_t bucket, uint32_t position, uint64_t pin)
{
	return hf_sharing_expire(&((struct node *)node)->sharing, bucket, position, pin);
}

static bool is_counted(void *node, uint32_t bucket, uint32_t position, uint64_t pin)
{
	return hf_sharing_is_counted_here(&((struct node *)node)->sharing, bucket, position, pin);
}

static struct node *create_node(uint32_t buckets)
{
	static const struct hf_sharing_callbacks callbacks = { is_exception, identity_of,
							       backend_of, .export = export };
	struct node *n = calloc(1, sizeof(*n));

	assert_non_null(n);
	n->sharing = (struct hf_sharing){ aligned_alloc(64, buckets * sizeof(struct hf_bucket)),
					  calloc(buckets, sizeof(struct hf_bucket_export_state)),
					  n->counters,
					  buckets,
					  &callbacks,
					  .context = n,
					  .now = HF_MS(now),
					  .can_export = true,
					  .do_all_nodes_have_lbnode = true,
					  .owned = hf_all_shards };
	assert_true(n->sharing.buckets && n->sharing.export_states);
	memset(n->sharing.buckets, 0, buckets * sizeof(struct hf_bucket));
	hf_sweeper_init(&n->sweeper, n->sharing.buckets, buckets, HF_MS(now));
	for (int kind = 0; kind < HF_SWEEP_TIMEOUT_KINDS; kind++)
		n->sweeper.timeout[kind] = HF_MS(4000 + 15000 * kind);
	n->sweeper.timeout[HF_PIN_ESTABLISHED] = HF_MS(130000);
	n->sweeper.timeout[HF_SWEEP_REPLICA] = HF_MS(HF_REPLICA_TIMEOUT_MS);
	return n;
}

static void delete_node(struct node *n)
{
	free(n->sharing.buckets);
	free(n->sharing.export_states);
	free(n);
}

static int set_up(void **state)
{
	(void)state;
	now = 1000000;
	draws = 0;
	plain = create_node(32 * HF_PAGE_BUCKETS);
	filtered = create_node(32 * HF_PAGE_BUCKETS);
	filtered->sweeper.filter.sharing = &filtered->sharing;
	filtered->sweeper.visits_per_pass = 1;
	return 0;
}

static int tear_down(void **state)
{
	(void)state;
	delete_node(plain);
	delete_node(filtered);
	return 0;
}

static void sweep_slice(struct node *n)
{
	const struct hf_sweep_callbacks callbacks = {
		is_gone, must_stay_tentative, is_replica, visit, expire, is_counted, .context = n
	};

	hf_sharing_export_exceptions(&n->sharing, HF_MS(now));
	hf_sweeper_sweep_slice(&n->sweeper, HF_MS(now), &callbacks);
}

static void run_slice(void)
{
	now += HF_SWEEP_PASS_MS / HF_SWEEP_SLICES;
	sweep_slice(plain);
	sweep_slice(filtered);
}

static void run_seconds(uint32_t seconds)
{
	for (uint32_t i = 0; i < seconds * HF_SWEEP_SLICES; i++)
		run_slice();
}

static uint64_t hash_of(uint32_t flow)
{
	return hf_hash_mix64(flow + 1) & HF_FLOW_HASH_MASK;
}

static void put(struct node *n, uint32_t flow, uint16_t backend, enum hf_pin_state state)
{
	hf_flow_put(hf_sharing_table(&n->sharing), hash_of(flow),
		    hf_pin(hash_of(flow), backend, state));
}

/* `kind` selects a packet, a record or a list's entry. One flow in three is UDP. */
static void apply_event(struct node *n, uint32_t flow, uint16_t backend, uint32_t kind)
{
	static const uint8_t tcp_flags[] = { HF_TCP_FIN, HF_TCP_RST, HF_TCP_SYN };
	const struct hf_cell cell = hf_cell_find(&n->sharing, hash_of(flow));
	const enum hf_pin_state open = flow % 3 ? HF_PIN_ESTABLISHED : HF_PIN_UDP;

	if (kind >= 18)
		hf_sharing_offer(
			&n->sharing,
			&(struct hf_offer){ kind == 18 ? HF_OFFER_RECORD : HF_OFFER_EXCEPTION,
					    hash_of(flow), backend, open, 0 });
	else if (cell.address)
		*cell.address = hf_pin_after_packet(cell.pin, flow % 3 && kind < 3 ? tcp_flags[kind]
										   : HF_TCP_ACK);
	else if (flow % 3)
		put(n, flow, backend, kind < 4 ? HF_PIN_TENTATIVE : HF_PIN_EMBRYONIC);
	else
		put(n, flow, backend, HF_PIN_UDP_NEW);
}

/* `kind` is drawn from a wide range, so mostly nothing happens. */
static void apply_cluster_event(struct node *n, uint32_t kind)
{
	if (kind == 0)
		hf_sharing_reexport(&n->sharing, &hf_all_shards);
	if (kind == 1)
		hf_sharing_tables_changed(&n->sharing);
	if (kind >= 2 && kind < 6)
		n->sharing.can_export = kind != 2;
	if (kind >= 6 && kind < 10)
		n->sharing.is_under_pressure = kind == 6;
}

static void compare_nodes(void)
{
	const struct hf_sweep_counts *a = &plain->sweeper.last, *b = &filtered->sweeper.last;

	assert_int_equal(plain->records, filtered->records);
	assert_int_equal(plain->record_digest, filtered->record_digest);
	assert_int_equal(memcmp(plain->sharing.buckets, filtered->sharing.buckets,
				plain->sharing.bucket_count * sizeof(struct hf_bucket)),
			 0);
	if (!filtered->sweeper.does_pass_count)
		return;
	assert_memory_equal(a->state, b->state, sizeof(a->state));
	assert_memory_equal(a->backend, b->backend, (BACKENDS + 1) * sizeof(a->backend[0]));
}

static void run_random_events(bool do_nodes_change)
{
	for (uint32_t slice = 0; slice < 600 * HF_SWEEP_SLICES; slice++) {
		const uint32_t cluster_event = below(2000);

		for (int i = 0; i < 10; i++) {
			/* Low flows are busy, and high ones idle for minutes. */
			const uint32_t flow = below(1 + below(FLOWS)), kind = below(20);
			const uint16_t backend = below(2) ? CHOICE : 1 + below(BACKENDS);

			apply_event(plain, flow, backend, kind);
			apply_event(filtered, flow, backend, kind);
		}
		apply_cluster_event(plain, cluster_event);
		apply_cluster_event(filtered, cluster_event);
		if (do_nodes_change) {
			hf_sharing_nodes_changed(&plain->sharing, HF_MS(now));
			hf_sharing_nodes_changed(&filtered->sharing, HF_MS(now));
		}
		run_slice();
		if (!plain->sweeper.next_bucket)
			compare_nodes();
	}
	assert_int_equal(filtered->sweeper.cycle_passes, HF_SWEEP_CYCLE_MAX);
	assert_true(plain->counters[HF_SHARING_RECORDS_REFRESHED] > 1000);
}

static void the_filter_changes_no_pin_and_no_record(void **state)
{
	(void)state;
	run_random_events(false);
}

static void the_filter_delays_no_takeover_of_a_refresh(void **state)
{
	(void)state;
	run_random_events(true);
}

static void fill(uint16_t backend)
{
	filtered->sweeper.timeout[HF_PIN_ESTABLISHED] = HF_MS(7200000);
	for (uint32_t flow = 0; flow < FLOWS; flow++)
		put(filtered, flow, backend, HF_PIN_ESTABLISHED);
	run_seconds(1 + HF_SWEEP_CYCLE_MAX);
}

static void an_idle_pin_is_visited_once_a_cycle_and_for_its_refresh(void **state)
{
	uint64_t before;

	(void)state;
	fill(CHOICE);
	before = filtered->sweeper.visits;
	run_seconds(60);
	assert_int_equal(filtered->counters[HF_SHARING_RECORDS_REFRESHED], FLOWS);
	assert_in_range(filtered->sweeper.visits - before, 3 * FLOWS, 4 * FLOWS);
}

static void the_pins_of_a_gone_backend_go_within_a_cycle(void **state)
{
	(void)state;
	fill(CHOICE);
	filtered->gone_backend = CHOICE;
	run_seconds(HF_SWEEP_CYCLE_MAX + 1);
	assert_int_equal(filtered->sweeper.last.backend[CHOICE], 0);
}

static void counts_follow_new_pins_within_four_passes(void **state)
{
	(void)state;
	fill(CHOICE);
	for (uint32_t flow = FLOWS; flow < FLOWS + 100; flow++)
		put(filtered, flow, flow % 2 ? CHOICE : BACKENDS, HF_PIN_EMBRYONIC);
	run_seconds(4);
	assert_int_equal(hf_sweeper_counted_pins(&filtered->sweeper, CHOICE), FLOWS + 50);
	assert_int_equal(hf_sweeper_counted_pins(&filtered->sweeper, BACKENDS), 50);
	run_seconds(4);
	assert_int_equal(filtered->sweeper.last.unanswered[BACKENDS], 50);
}

static void with_low_credit_only_new_flows_are_exported(void **state)
{
	uint64_t before;

	(void)state;
	fill(CHOICE);
	filtered->sharing.credit = HF_CREDIT_LOW;
	hf_sharing_reexport(&filtered->sharing, &hf_all_shards);
	put(filtered, FLOWS, CHOICE, HF_PIN_ESTABLISHED);
	before = filtered->sweeper.visits;
	run_seconds(HF_SWEEP_CYCLE_MAX);
	assert_int_equal(filtered->records, FLOWS + 1);
	assert_in_range(filtered->sweeper.visits - before, FLOWS, FLOWS + 3);
	filtered->sharing.credit = HF_CREDIT_AMPLE;
	run_seconds(1);
	assert_int_equal(filtered->records, 2 * FLOWS + 1);
}

/* Calls hf_sharing_export_exceptions() until it has finished. Returns how often. */
static int finish_scans(struct node *n)
{
	int calls = 1;

	while (!hf_sharing_export_exceptions(&n->sharing, HF_MS(now)))
		calls++;
	return calls;
}

static void scans_of_a_large_table_go_in_steps_and_miss_nothing(void **state)
{
	struct node *n = create_node(600000 / HF_PAGE_BUCKETS * HF_PAGE_BUCKETS);

	(void)state;
	for (uint32_t flow = 0; flow < FLOWS; flow++)
		put(n, flow, BACKENDS, HF_PIN_ESTABLISHED);
	/* A second change in the middle of a scan makes it wrap around. */
	hf_sharing_tables_changed(&n->sharing);
	assert_false(hf_sharing_export_exceptions(&n->sharing, HF_MS(now)));
	assert_in_range(n->records, 1, FLOWS / 2);
	for (uint32_t flow = FLOWS; flow < 2 * FLOWS; flow++)
		put(n, flow, BACKENDS, HF_PIN_ESTABLISHED);
	hf_sharing_tables_changed(&n->sharing);
	assert_int_equal(finish_scans(n), 3);
	assert_int_equal(n->records, 2 * FLOWS);

	hf_sharing_reexport(&n->sharing, &hf_all_shards);
	hf_sharing_tables_changed(&n->sharing);
	assert_int_equal(finish_scans(n), 5);
	assert_int_equal(n->records, 4 * FLOWS);
	delete_node(n);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(the_filter_changes_no_pin_and_no_record),
		TEST(the_filter_delays_no_takeover_of_a_refresh),
		TEST(an_idle_pin_is_visited_once_a_cycle_and_for_its_refresh),
		TEST(the_pins_of_a_gone_backend_go_within_a_cycle),
		TEST(counts_follow_new_pins_within_four_passes),
		TEST(with_low_credit_only_new_flows_are_exported),
		TEST(scans_of_a_large_table_go_in_steps_and_miss_nothing),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
