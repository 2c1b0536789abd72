// SPDX-License-Identifier: BSD-2-Clause
/* Which pins become records and when, and what records make of pins. */
#include <stdlib.h>
#include <string.h>

#include "lbnode/bpf/maps/flow_table.h"
#include "lbnode/flows/core/sharing.h"
#include "lbnode/flows/core/sweeper.h"
#include "lib/base/mix.h"
#include "tests/unit/unit.h"

#define BUCKETS HF_BUCKETS_MIN
#define BACKEND 7
#define OTHER	8
#define NAME(b) (0xbe0000u + (b))

static struct hf_bucket *buckets;
static struct hf_bucket_export_state *marks;
static uint64_t counters[HF_SHARING_COUNTER_END];
static struct hf_sharing sharing;
static struct hf_sweeper sweeper;
static struct hf_record exported[1000];
static uint32_t exported_count, room;
static uint32_t ages[1000]; /* tenths of a second */
static bool exceptions[1000];
static uint16_t choice; /* of every slot */
static uint16_t added;	/* a third backend; 0: there is none */
static int64_t now;

static bool is_exception(void *context, uint64_t digest, uint16_t backend)
{
	(void)context;
	(void)digest;
	return backend != choice;
}

static uint32_t name(void *context, uint16_t backend)
{
	(void)context;
	return NAME(backend);
}

static uint16_t backend(void *context, uint32_t which)
{
	(void)context;
	return which == NAME(BACKEND) || which == NAME(OTHER) || which == NAME(added)
		       ? which - NAME(0)
		       : 0;
}

static bool export(void *context, const struct hf_record *record, struct hf_age age)
{
	bool exception = record->key & HF_RECORD_EXCEPTION;

	(void)context;
	if (exported_count >= room && !exception)
		return false;
	exceptions[exported_count] = exception;
	ages[exported_count] = age.tenths;
	exported[exported_count++] = *record;
	return true;
}

static bool none_is_gone(void *context, uint16_t id)
{
	(void)context;
	(void)id;
	return false;
}

static bool is_kept(void *context, uint32_t bucket, uint32_t place, uint64_t pin)
{
	(void)context;
	return hf_sharing_is_replica(&sharing, bucket, place, pin);
}

static bool is_counted(void *context, uint32_t bucket, uint32_t place, uint64_t pin)
{
	(void)context;
	return hf_sharing_is_counted_here(&sharing, bucket, place, pin);
}

static void visit(void *context, uint32_t bucket, uint32_t place)
{
	(void)context;
	hf_sharing_take_over_refresh(&sharing, bucket, place);
	hf_sharing_visit(&sharing, bucket, place, HF_MS(now));
}

static uint64_t expire(void *context, uint32_t bucket, uint32_t place, uint64_t pin)
{
	(void)context;
	return hf_sharing_expire(&sharing, bucket, place, pin);
}

static int begin(void **state)
{
	static const struct hf_sharing_callbacks output = { is_exception, name, backend,
							    .export = export };

	(void)state;
	buckets = aligned_alloc(64, sizeof(*buckets) * BUCKETS);
	marks = calloc(BUCKETS, sizeof(*marks));
	assert_true(buckets && marks);
	memset(buckets, 0, sizeof(*buckets) * BUCKETS);
	memset(counters, 0, sizeof(counters));
	sharing =
		(struct hf_sharing){ buckets, marks, counters, BUCKETS, &output, .context = NULL };
	sharing.can_export = true;
	memset(&sweeper, 0, sizeof(sweeper));
	now = 1000000;
	hf_sweeper_init(&sweeper, buckets, BUCKETS, HF_MS(now));
	for (int i = 0; i < HF_PIN_STATES; i++)
		sweeper.timeout[i] = HF_MS(7200000);
	sweeper.timeout[HF_SWEEP_REPLICA] = HF_MS(HF_REPLICA_TIMEOUT_MS);
	exported_count = 0;
	room = 1000;
	choice = BACKEND;
	added = 0;
	return 0;
}

static int end(void **state)
{
	(void)state;
	free(buckets);
	free(marks);
	return 0;
}

static void sweep_for(int64_t ms)
{
	const struct hf_sweep_callbacks view = { none_is_gone, NULL, is_kept, visit, expire,
						 is_counted,   NULL, NULL,    NULL };

	for (int64_t until = now + ms; now < until;) {
		now += HF_SWEEP_PASS_MS / HF_SWEEP_SLICES;
		hf_sweeper_sweep_slice(&sweeper, HF_MS(now), &view);
	}
}

static uint64_t digest_of(uint64_t i)
{
	return (i + 1) * 0x9e3779b97f4a7c15ULL & HF_FLOW_HASH_MASK;
}

/* The pin's cell; NULL: there is none. */
static __u64 *find(uint64_t digest)
{
	uint64_t tag = hf_pin_tag(hf_pin(digest, 0, HF_PIN_NONE));
	struct hf_bucket *home = &buckets[hf_primary_bucket(digest, BUCKETS)];

	for (int i = 0; i < HF_BUCKET_PINS; i++)
		if (home->pin[i] && hf_pin_tag(home->pin[i]) == tag)
			return &home->pin[i];
	return NULL;
}

static __u64 *put(uint64_t digest, enum hf_pin_state state, uint16_t to)
{
	__u64 *cell = &buckets[hf_primary_bucket(digest, BUCKETS)].pin[0];

	*cell = hf_pin(digest, to, state);
	return cell;
}

static void packet(uint64_t digest)
{
	*find(digest) = hf_pin_after_packet(*find(digest), HF_TCP_ACK);
}

static struct hf_record record(uint64_t digest, uint16_t to)
{
	return (struct hf_record){ .key = digest | HF_PIN_ESTABLISHED, .backend = NAME(to) };
}

static void a_shared_flow_is_counted_only_by_its_first_owner(void **state)
{
	const struct hf_record kept = record(digest_of(3), BACKEND);

	(void)state;
	put(digest_of(1), HF_PIN_ESTABLISHED, BACKEND);
	put(digest_of(2), HF_PIN_UDP, BACKEND);
	hf_sharing_import(&sharing, &kept, HF_AGE(0));
	sweep_for(3000);
	assert_int_equal(hf_sweeper_counted_pins(&sweeper, BACKEND), 3);
	memset(&sharing.counted_elsewhere, 0xff, sizeof(sharing.counted_elsewhere));
	sweep_for(1000);
	assert_int_equal(hf_sweeper_counted_pins(&sweeper, BACKEND), 0);
	assert_int_equal(sweeper.last.backend[BACKEND], 3);
}

static void an_open_flow_without_a_record_is_counted_where_it_arrives(void **state)
{
	(void)state;
	memset(&sharing.counted_elsewhere, 0xff, sizeof(sharing.counted_elsewhere));
	room = 0;
	put(digest_of(1), HF_PIN_ESTABLISHED, BACKEND);
	put(digest_of(2), HF_PIN_UDP_NEW, BACKEND);
	put(digest_of(3), HF_PIN_CLOSING, BACKEND);
	sweep_for(3000);
	assert_int_equal(hf_sweeper_counted_pins(&sweeper, BACKEND), 2);
}

static void a_flow_is_shared_when_it_is_older_than_a_second(void **state)
{
	(void)state;
	put(digest_of(1), HF_PIN_ESTABLISHED, BACKEND);
	sweep_for(1000);
	assert_int_equal(exported_count, 0);
	sweep_for(1000);
	assert_int_equal(exported_count, 1);
	assert_int_equal(hf_record_flow_hash(&exported[0]), digest_of(1));
	assert_int_equal(exported[0].key & 15, HF_PIN_ESTABLISHED);
	assert_int_equal(exported[0].backend, NAME(BACKEND));
	assert_int_equal(ages[0], 0);
	sweep_for(10000);
	assert_int_equal(exported_count, 1);
}

/* In between, its ports may have led through another node to another backend. */
static void a_connection_with_the_pin_of_an_ended_one_is_shared_as_soon(void **state)
{
	static const uint8_t ends[] = { HF_TCP_FIN, HF_TCP_RST };

	(void)state;
	for (uint32_t i = 0; i < 3; i++) {
		__u64 *cell = put(digest_of(1), HF_PIN_ESTABLISHED, BACKEND);

		sweep_for(2000);
		assert_int_equal(exported_count, 2 * i + 1); /* the earlier ones, and their ends */
		assert_false(hf_record_is_closed(&exported[exported_count - 1]));
		*cell = hf_pin_after_packet(*cell, ends[i % 2]);
		sweep_for(1000);
	}
}

/* Nor much later where the agent is run late: each 200 ms, or not for half a second now and then.
 */
static void a_starved_node_shares_in_time(void **state)
{
	const struct hf_sweep_callbacks view = { none_is_gone, NULL, is_kept, visit, expire,
						 is_counted,   NULL, NULL,    NULL };
	static const int64_t late[] = { 200, 60, 500, 50, 50, 50, 250, 50 };
	int64_t began = now;

	(void)state;
	for (uint32_t i = 0; i < 100; i++)
		put(digest_of(i), HF_PIN_ESTABLISHED, BACKEND);
	for (int i = 0; exported_count < 100; i++) {
		now += late[i % 8];
		hf_sweeper_tick(&sweeper, HF_MS(now), &view);
	}
	assert_in_range(now - began, HF_SWEEP_PASS_MS, 3 * HF_SWEEP_PASS_MS);
	/* And one that is on time does no more than before. */
	began = sweeper.pass_began.ms;
	for (int i = 0; i < 200; i++) {
		uint32_t next = sweeper.next_bucket;

		now += HF_SWEEP_PASS_MS / HF_SWEEP_SLICES;
		hf_sweeper_tick(&sweeper, HF_MS(now), &view);
		assert_true(i < 10 || !next || !sweeper.next_bucket ||
			    sweeper.next_bucket - next <= BUCKETS / HF_SWEEP_SLICES + 1);
	}
	assert_in_range(sweeper.pass_began.ms - began, 9 * HF_SWEEP_PASS_MS, 11 * HF_SWEEP_PASS_MS);
}

/* A flood's pins, and clients that have not spoken again. */
static void weak_pins_are_not_shared_in_a_crowd(void **state)
{
	__u64 *cell = put(digest_of(1), HF_PIN_EMBRYONIC, OTHER);

	(void)state;
	sharing.is_under_pressure = true;
	*cell = hf_pin_after_packet(*cell, HF_TCP_ACK);
	sweep_for(5000);
	hf_sharing_tables_changed(&sharing);
	hf_sharing_export_exceptions(&sharing, HF_MS(now));
	assert_int_equal(exported_count, 0);
	packet(digest_of(1));
	sweep_for(2050);
	assert_int_equal(exported_count, 1);
	assert_int_equal(ages[0], 0);
	/* With room again, they are. */
	sharing.is_under_pressure = false;
	put(digest_of(2), HF_PIN_ESTABLISHED, BACKEND);
	sweep_for(2050);
	assert_int_equal(exported_count, 2);
	assert_int_equal(ages[1], 0);
	assert_false(hf_pin_is_assured(*find(digest_of(2))));
	sweep_for(HF_REFRESH_MS + 1000);
	assert_int_equal(ages[3], HF_SILENT_AGE.tenths);
}

static void a_backend_vouches_for_a_weak_pin(void **state)
{
	__u64 *cell = put(digest_of(1), HF_PIN_ESTABLISHED, BACKEND);

	(void)state;
	hf_sharing_on_claim(&sharing, digest_of(1), OTHER, HF_MS(now));
	assert_false(hf_pin_is_assured(*cell));
	hf_sharing_on_claim(&sharing, digest_of(1), BACKEND, HF_MS(now));
	assert_true(hf_pin_is_assured(*cell));
}

static void what_is_not_established_is_not_shared(void **state)
{
	(void)state;
	put(digest_of(1), HF_PIN_EMBRYONIC, BACKEND);
	put(digest_of(2), HF_PIN_TENTATIVE, BACKEND);
	put(digest_of(3), HF_PIN_UDP_NEW, BACKEND);
	put(digest_of(4), HF_PIN_CLOSING, BACKEND);
	sweep_for(5000);
	assert_int_equal(exported_count, 0);
}

static void exceptions_are_shared_at_once(void **state)
{
	(void)state;
	put(digest_of(1), HF_PIN_ESTABLISHED, OTHER);
	put(digest_of(2), HF_PIN_ESTABLISHED, BACKEND);
	hf_sharing_tables_changed(&sharing);
	assert_true(hf_sharing_export_exceptions(&sharing, HF_MS(now)));
	assert_int_equal(exported_count, 1);
	assert_true(exceptions[0] && exported[0].backend == NAME(OTHER));
	assert_true(exported[0].key & HF_RECORD_EXCEPTION);
	/* Also without credit; and not again. */
	choice = OTHER;
	room = 0;
	hf_sharing_tables_changed(&sharing);
	assert_true(hf_sharing_export_exceptions(&sharing, HF_MS(now)));
	assert_int_equal(exported_count, 2);
	hf_sharing_tables_changed(&sharing);
	hf_sharing_export_exceptions(&sharing, HF_MS(now));
	assert_int_equal(exported_count, 2);
	/* A new one that the sweeper meets. */
	put(digest_of(3), HF_PIN_ESTABLISHED, BACKEND);
	sweep_for(1050);
	assert_int_equal(exported_count, 3);
}

/* Of another balancer: the owners hear of it, and it gives way to what this node sees itself. */
static void what_is_learnt_is_kept_and_shared(void **state)
{
	(void)state;
	assert_true(
		hf_sharing_add_foreign_flow(&sharing, digest_of(1), BACKEND, HF_PIN_ESTABLISHED));
	assert_int_equal(hf_pin_backend(hf_sharing_lookup_pin(&sharing, digest_of(1))), BACKEND);
	assert_int_equal(exported_count, 1);
	assert_int_equal(exported[0].backend, NAME(BACKEND));
	sweep_for(200000);
	assert_true(exported_count >= 4); /* it is silent, but its record is refreshed */
	put(digest_of(2), HF_PIN_ESTABLISHED, OTHER);
	hf_sharing_add_foreign_flow(&sharing, digest_of(2), BACKEND, HF_PIN_ESTABLISHED);
	assert_int_equal(hf_pin_backend(hf_sharing_lookup_pin(&sharing, digest_of(2))), OTHER);
}

/* Whatever its age and its slot's choice; and then like any other. */
static void what_is_urgent_is_shared_at_once(void **state)
{
	const uint64_t digest = 0x1234567890abcdefULL;

	(void)state;
	hf_sharing_export_now(&sharing, digest, HF_MS(now));
	assert_int_equal(exported_count, 0);
	hf_flow_insert((struct hf_flow_table){ buckets, BUCKETS }, digest,
		       hf_pin(digest, BACKEND, HF_PIN_ESTABLISHED));
	hf_sharing_export_now(&sharing, digest, HF_MS(now));
	assert_int_equal(exported_count, 1);
	assert_true(exceptions[0]);
	assert_int_equal(hf_record_flow_hash(&exported[0]), digest & HF_FLOW_HASH_MASK);
	assert_int_equal(exported[0].backend, NAME(BACKEND));
	sweep_for(HF_REFRESH_MS / 2);
	assert_int_equal(exported_count, 1);
	sweep_for(HF_REFRESH_MS);
	assert_int_equal(exported_count, 2);
}

static void what_found_no_room_is_shared_later(void **state)
{
	(void)state;
	room = 0;
	put(digest_of(1), HF_PIN_ESTABLISHED, BACKEND);
	sweep_for(4000);
	assert_int_equal(exported_count, 0);
	room = 1;
	sweep_for(1050);
	assert_int_equal(exported_count, 1);
}

static void flows_are_refreshed_while_they_live(void **state)
{
	(void)state;
	put(digest_of(1), HF_PIN_ESTABLISHED, BACKEND);
	sweep_for(HF_REFRESH_MS);
	packet(digest_of(1));
	sweep_for(3050);
	assert_int_equal(exported_count, 2);
	assert_int_equal(ages[1], HF_ACTIVE_AGE.tenths);
	/* Silent, or gone to another node. */
	sweep_for(HF_REFRESH_MS + 1000);
	assert_int_equal(exported_count, 3);
	assert_int_equal(ages[2], HF_SILENT_AGE.tenths);
}

static void records_become_pins_and_go_with_them(void **state)
{
	struct hf_record r = record(digest_of(1), BACKEND);

	(void)state;
	hf_sharing_import(&sharing, &r, HF_AGE(0));
	assert_non_null(find(digest_of(1)));
	assert_int_equal(hf_pin_backend(*find(digest_of(1))), BACKEND);
	assert_int_equal(hf_pin_state(*find(digest_of(1))), HF_PIN_ESTABLISHED);
	/* Kept for others: not theirs to export, and gone when nobody refreshes them. */
	sweep_for(100000);
	hf_sharing_import(&sharing, &r, HF_AGE(0));
	sweep_for(150000);
	assert_non_null(find(digest_of(1)));
	sweep_for(HF_REPLICA_TIMEOUT_MS);
	assert_null(find(digest_of(1)));
	assert_int_equal(exported_count, 0);
}

/* A flood on nodes that announce other VIPs: millions of flows that somebody forged. */
static void records_leave_room_for_this_nodes_flows(void **state)
{
	const uint32_t pins = HF_BUCKET_PINS * BUCKETS;
	struct hf_flow_table table = { buckets, BUCKETS };
	uint32_t refused = 0;

	(void)state;
	for (uint64_t i = 0; i < 4ULL * pins; i++) {
		const struct hf_record r = {
			.key = (hf_hash_mix64(i) & HF_FLOW_HASH_MASK) | HF_PIN_ESTABLISHED,
			.backend = NAME(BACKEND),
		};

		hf_sharing_import(&sharing, &r, HF_AGE(0));
	}
	assert_in_range(counters[HF_SHARING_RECORDS_KEPT], pins / 2, pins * 4 / 5);
	for (uint64_t i = 0; i < pins / 8; i++) {
		uint64_t digest = hf_hash_mix64(~i) & HF_FLOW_HASH_MASK;

		refused += hf_flow_insert(table, digest,
					  hf_pin(digest, BACKEND, HF_PIN_ESTABLISHED)) ==
			   HF_INSERT_FAILED;
	}
	assert_in_range(refused, 0, pins / 8 / 20);
}

static void a_kept_flow_that_comes_here_becomes_this_nodes(void **state)
{
	struct hf_record r = record(digest_of(1), BACKEND);

	(void)state;
	hf_sharing_import(&sharing, &r, HF_AGE(0));
	sweep_for(3000);
	packet(digest_of(1));
	sweep_for(3000);
	assert_int_equal(exported_count, 1);
	sweep_for(HF_REPLICA_TIMEOUT_MS * 2);
	assert_non_null(find(digest_of(1)));
}

static void records_say_nothing_about_flows_that_are_here(void **state)
{
	struct hf_record r = record(digest_of(1), OTHER);

	(void)state;
	put(digest_of(1), HF_PIN_ESTABLISHED, BACKEND);
	hf_sharing_import(&sharing, &r, HF_AGE(0));
	assert_int_equal(hf_pin_backend(*find(digest_of(1))), BACKEND);
	/* But about those that have been silent here, they do. */
	sweep_for(3000);
	hf_sharing_import(&sharing, &r, HF_AGE(0));
	assert_int_equal(hf_pin_backend(*find(digest_of(1))), OTHER);
	r = record(digest_of(2), BACKEND + 100);
	hf_sharing_import(&sharing, &r, HF_AGE(0));
	assert_null(find(digest_of(2)));
	assert_int_equal(counters[HF_SHARING_RECORDS_STRANGE], 1);
}

static void records_wait_for_a_backend_that_is_added_here_later(void **state)
{
	const struct hf_record first = record(digest_of(1), OTHER + 1);
	const struct hf_record replaced = record(digest_of(2), OTHER + 1);
	const struct hf_record newer = record(digest_of(2), OTHER);

	(void)state;
	sharing.now = HF_MS(now);
	hf_sharing_import(&sharing, &first, HF_AGE(0));
	hf_sharing_import(&sharing, &replaced, HF_AGE(0));
	hf_sharing_import(&sharing, &newer, HF_AGE(0));
	hf_sharing_import_deferred(&sharing, HF_MS(now + 1000));
	assert_null(find(digest_of(1)));
	added = OTHER + 1;
	hf_sharing_import_deferred(&sharing, HF_MS(now + 2000));
	assert_non_null(find(digest_of(1)));
	assert_int_equal(hf_pin_backend(*find(digest_of(1))), added);
	assert_int_equal(hf_pin_backend(*find(digest_of(2))), OTHER);
}

static void what_is_asked_for_is_pinned(void **state)
{
	struct hf_record r = record(digest_of(1), OTHER);

	(void)state;
	hf_sharing_on_reply(&sharing, &r, false);
	assert_int_equal(hf_pin_backend(*find(digest_of(1))), OTHER);
	sweep_for(2050);
	assert_int_equal(exported_count, 1);
	/* Nobody knows it: a guess, which what is heard later corrects. */
	hf_sharing_pin_tentative(&sharing, digest_of(2), BACKEND, HF_PIN_TENTATIVE);
	assert_int_equal(hf_pin_state(*find(digest_of(2))), HF_PIN_TENTATIVE);
	hf_sharing_pin_tentative(&sharing, digest_of(1), BACKEND, HF_PIN_TENTATIVE);
	assert_int_equal(hf_pin_backend(*find(digest_of(1))), OTHER);
	r = record(digest_of(2), OTHER);
	hf_sharing_on_reply(&sharing, &r, false);
	assert_int_equal(hf_pin_backend(*find(digest_of(2))), OTHER);
	assert_int_equal(hf_pin_state(*find(digest_of(2))), HF_PIN_ESTABLISHED);
}

/* A backend that has the connection knows better than a guess, and than a record. */
static void claims_put_right_what_is_not_sure(void **state)
{
	struct hf_record r = record(digest_of(2), BACKEND);
	__u64 *cell = put(digest_of(1), HF_PIN_TENTATIVE, BACKEND);

	(void)state;
	hf_sharing_on_claim(&sharing, digest_of(1) | 0x5a, OTHER, HF_MS(now));
	assert_int_equal(*cell,
			 (hf_pin(digest_of(1), OTHER, HF_PIN_ESTABLISHED) & ~HF_PIN_IDLE_MASK) |
				 2); /* exported, and watched */
	assert_int_equal(exported_count, 1);
	assert_true(exceptions[0]);
	assert_int_equal(exported[0].backend, NAME(OTHER));
	assert_int_equal(ages[0], 0);
	hf_sharing_import(&sharing, &r, HF_AGE(0));
	hf_sharing_on_claim(&sharing, digest_of(2), OTHER, HF_MS(now));
	assert_int_equal(hf_pin_backend(*find(digest_of(2))), OTHER);
	assert_int_equal(exported_count, 2);
	assert_int_equal(counters[HF_SHARING_FLOWS_CLAIMED], 2);
	/* Said again. */
	hf_sharing_on_claim(&sharing, digest_of(2), OTHER, HF_MS(now));
	assert_int_equal(exported_count, 2);
	assert_int_equal(counters[HF_SHARING_FLOWS_CLAIMED], 2);
	assert_int_equal(counters[HF_SHARING_CLAIMS_REFUSED], 0);
}

/* Whoever claims an unknown flow was sent its packets by this node, for another one. */
static void claimed_flows_are_kept_for_others(void **state)
{
	(void)state;
	hf_sharing_on_claim(&sharing, digest_of(1), OTHER, HF_MS(now));
	assert_int_equal(exported_count, 1);
	assert_int_equal(ages[0], 0);
	assert_int_equal(hf_pin_backend(*find(digest_of(1))), OTHER);
	sweep_for(HF_REPLICA_TIMEOUT_MS - 20000);
	assert_int_equal(exported_count, 1);
	assert_non_null(find(digest_of(1)));
	sweep_for(40000);
	assert_null(find(digest_of(1)));
	/* Nobody to tell it to yet. */
	sharing.can_export = false;
	hf_sharing_on_claim(&sharing, digest_of(1), OTHER, HF_MS(now));
	assert_int_equal(exported_count, 1);
	sharing.can_export = true;
	sweep_for(1050);
	assert_int_equal(exported_count, 2);
}

static void claims_change_nothing_that_is_sure(void **state)
{
	const enum hf_pin_state states[] = { HF_PIN_EMBRYONIC, HF_PIN_ESTABLISHED, HF_PIN_CLOSING,
					     HF_PIN_RESET };
	struct hf_record r = record(digest_of(1), BACKEND);
	__u64 *cell, pin;

	(void)state;
	for (size_t i = 0; i < sizeof(states) / sizeof(states[0]); i++) {
		cell = put(digest_of(1), states[i], BACKEND);
		pin = *cell;
		hf_sharing_on_claim(&sharing, digest_of(1), OTHER, HF_MS(now));
		assert_int_equal(*cell, pin);
		assert_int_equal(counters[HF_SHARING_CLAIMS_REFUSED], i + 1);
	}
	*cell = 0;
	hf_sharing_on_claim(&sharing, digest_of(1), 0, HF_MS(now)); /* of no backend */
	assert_null(find(digest_of(1)));
	/* Kept for others; and over, by a packet that came here. */
	hf_sharing_import(&sharing, &r, HF_AGE(0));
	cell = find(digest_of(1));
	pin = *cell = hf_pin_after_packet(*cell, HF_TCP_FIN);
	hf_sharing_on_claim(&sharing, digest_of(1), OTHER, HF_MS(now));
	assert_int_equal(*cell, pin);
	assert_int_equal(counters[HF_SHARING_CLAIMS_REFUSED], 6);
	assert_int_equal(counters[HF_SHARING_FLOWS_CLAIMED], 0);
	assert_int_equal(exported_count, 0);
}

static void shards_are_exported_again(void **state)
{
	struct hf_shard_set shards = { { 0 } };
	struct hf_record r = record(digest_of(2), BACKEND);

	(void)state;
	put(digest_of(1), HF_PIN_ESTABLISHED, BACKEND);
	hf_sharing_import(&sharing, &r, HF_AGE(0));
	sweep_for(2050);
	assert_int_equal(exported_count, 1);
	packet(digest_of(1));
	hf_shard_set_add(&shards, hf_shard_of(digest_of(1)));
	hf_shard_set_add(&shards, hf_shard_of(digest_of(2)));
	hf_sharing_reexport(&sharing, &shards);
	sweep_for(2050);
	assert_int_equal(exported_count, 3);
	/* What is kept for others is told as old news, once. */
	for (uint32_t i = 1; i < 3; i++)
		assert_int_equal(ages[i], hf_record_flow_hash(&exported[i]) == digest_of(2)
						  ? HF_SILENT_AGE.tenths
						  : HF_ACTIVE_AGE.tenths);
	sweep_for(10000);
	assert_int_equal(exported_count, 3);
}

static void without_syncd_nothing_is_marked(void **state)
{
	(void)state;
	sharing.can_export = false;
	put(digest_of(1), HF_PIN_ESTABLISHED, BACKEND);
	sweep_for(5000);
	assert_int_equal(exported_count, 0);
	sharing.can_export = true;
	sweep_for(2050);
	assert_int_equal(exported_count, 1);
}

static void a_newer_connection_overrules_a_pin_that_was_just_in_use(void **state)
{
	const struct hf_record r = record(digest_of(1), OTHER);
	const __u64 *cell = put(digest_of(1), HF_PIN_ESTABLISHED, BACKEND);

	(void)state;
	sweep_for(3000);
	packet(digest_of(1));
	hf_sharing_import(&sharing, &r, HF_AGE(0)); /* it may be a refresh by 0.5.0 */
	sharing.do_all_nodes_have_lbnode = true;
	hf_sharing_import(&sharing, &r, HF_ACTIVE_AGE);
	assert_int_equal(hf_pin_backend(*cell), BACKEND);
	hf_sharing_import(&sharing, &r, HF_AGE(0));
	assert_int_equal(hf_pin_backend(*cell), OTHER);
}

static void an_end_is_shared_once_and_a_half_closed_connection_is_refreshed(void **state)
{
	__u64 *cell = put(digest_of(1), HF_PIN_ESTABLISHED, BACKEND);

	(void)state;
	put(digest_of(2), HF_PIN_CLOSING, BACKEND); /* no other node knows it */
	sweep_for(5000);
	*cell = hf_pin_after_packet(*cell, HF_TCP_FIN);
	sweep_for(2 * HF_REFRESH_MS);
	assert_int_equal(exported_count, 2);
	assert_true(hf_record_is_closed(&exported[1]));
	packet(digest_of(1));
	sweep_for(3000);
	assert_int_equal(exported_count, 3);
	assert_false(hf_record_is_closed(&exported[2]));
}

static void an_owner_takes_over_open_connections_until_their_timeout(void **state)
{
	struct hf_record open = record(digest_of(1), BACKEND),
			 ended = record(digest_of(2), BACKEND);

	(void)state;
	sharing.owned = hf_all_shards;
	sweeper.timeout[HF_PIN_ESTABLISHED] = HF_MS(400000);
	hf_sharing_import(&sharing, &open, HF_SILENT_AGE);
	hf_sharing_import(&sharing, &ended, HF_SILENT_AGE);
	ended.key = digest_of(2) | HF_PIN_CLOSING;
	hf_sharing_import(&sharing, &ended, HF_AGE(0));
	hf_sharing_nodes_changed(&sharing, HF_MS(now));
	sweep_for(95000); /* the record expires after 100 s */
	assert_int_equal(exported_count, 1);
	sweep_for(305000);
	assert_non_null(find(digest_of(1)));
	assert_null(find(digest_of(2)));
	sweep_for(330000);
	assert_null(find(digest_of(1)));
}

/* An agent that has just started may fetch all records twice. */
static void the_end_of_an_earlier_connection_leaves_an_unshared_pin(void **state)
{
	const struct hf_record ended = { .key = digest_of(1) | HF_PIN_CLOSING,
					 .backend = NAME(OTHER) };

	(void)state;
	put(digest_of(1), HF_PIN_ESTABLISHED, BACKEND);
	sweep_for(1000);
	packet(digest_of(1));
	hf_sharing_import(&sharing, &ended, HF_ACTIVE_AGE);
	hf_sharing_import(&sharing, &ended, HF_ACTIVE_AGE);
	sweep_for(1000);
	assert_int_equal(exported_count, 1);
	assert_int_equal(exported[0].backend, NAME(BACKEND));
	assert_int_equal(ages[0], 0);
}

static void a_record_that_is_handed_over_late_is_refreshed_before_it_expires(void **state)
{
	const struct hf_record r = record(digest_of(1), BACKEND);

	(void)state;
	sharing.owned = hf_all_shards;
	hf_sharing_nodes_changed(&sharing, HF_MS(now));
	hf_sharing_import(&sharing, &r,
			  HF_AGE(HF_RECORD_LIFETIME.tenths - 30 * HF_STAMPS_PER_SECOND));
	sweep_for(29000);
	assert_int_equal(exported_count, 1);
}

/* The flow had moved to the node that has left. */
static void an_owner_takes_over_a_flow_whose_pin_had_expired_here(void **state)
{
	(void)state;
	sharing.owned = hf_all_shards;
	sweeper.timeout[HF_PIN_UDP] = HF_MS(20000);
	put(digest_of(1), HF_PIN_UDP, BACKEND);
	sweep_for(35000);
	exported_count = 0;
	hf_sharing_nodes_changed(&sharing, HF_MS(now));
	sweep_for(130000);
	assert_int_equal(exported_count, 1);
	sweep_for(HF_REPLICA_TIMEOUT_MS);
	assert_null(find(digest_of(1)));
}

static void a_kept_pin_is_silent_all_its_life(void **state)
{
	const struct hf_record r = record(digest_of(1), BACKEND);

	(void)state;
	hf_sharing_import(&sharing, &r, HF_AGE(0));
	for (int64_t ms = 0; ms < HF_REPLICA_TIMEOUT_MS; ms += 5000) {
		assert_true(hf_pin_is_silent(hf_sharing_lookup_pin(&sharing, digest_of(1))));
		sweep_for(5000);
	}
}

/* In some of these seconds, kept pins age by a step. */
static void one_packet_for_a_kept_pin_is_noticed_at_any_time(void **state)
{
	(void)state;
	for (uint32_t i = 0; i < 25; i++) {
		const struct hf_record r = record(digest_of(i), BACKEND);

		hf_sharing_import(&sharing, &r, HF_AGE(0));
		packet(digest_of(i));
		sweep_for(1000);
	}
	sweep_for(3000);
	assert_int_equal(exported_count, 25);
}

static void a_connection_in_the_cell_of_an_expired_record_is_shared(void **state)
{
	const struct hf_record r = record(digest_of(1), BACKEND);
	__u64 *cell;

	(void)state;
	hf_sharing_import(&sharing, &r, HF_AGE(0));
	cell = find(digest_of(1));
	sweep_for(HF_REPLICA_TIMEOUT_MS + 20000);
	assert_int_equal(*cell, 0);
	*cell = hf_pin(digest_of(1), BACKEND, HF_PIN_ESTABLISHED);
	sweep_for(3000);
	assert_int_equal(exported_count, 1);
}

static void a_dead_socket_elsewhere_does_not_age_a_first_record(void **state)
{
	(void)state;
	put(digest_of(1), HF_PIN_ESTABLISHED, BACKEND);
	hf_sharing_offer(&sharing,
			 &(struct hf_offer){ HF_OFFER_EXCEPTION, digest_of(1), OTHER,
					     HF_PIN_ESTABLISHED, HF_PINNED_LIST_UNKNOWN });
	sweep_for(3000);
	assert_int_equal(exported_count, 1);
	assert_int_equal(ages[0], 0);
	assert_true(hf_has_begun_since(&sharing.start_times, digest_of(1), HF_MS(now - 3000)));
}

int main(void)
{
#define T(name) cmocka_unit_test_setup_teardown(name, begin, end)
	const struct CMUnitTest tests[] = {
		T(a_flow_is_shared_when_it_is_older_than_a_second),
		T(a_connection_with_the_pin_of_an_ended_one_is_shared_as_soon),
		T(the_end_of_an_earlier_connection_leaves_an_unshared_pin),
		T(a_starved_node_shares_in_time),
		T(what_is_not_established_is_not_shared),
		T(weak_pins_are_not_shared_in_a_crowd),
		T(a_backend_vouches_for_a_weak_pin),
		T(exceptions_are_shared_at_once),
		T(what_is_learnt_is_kept_and_shared),
		T(what_is_urgent_is_shared_at_once),
		T(what_found_no_room_is_shared_later),
		T(flows_are_refreshed_while_they_live),
		T(records_become_pins_and_go_with_them),
		T(records_leave_room_for_this_nodes_flows),
		T(a_kept_flow_that_comes_here_becomes_this_nodes),
		T(records_say_nothing_about_flows_that_are_here),
		T(what_is_asked_for_is_pinned),
		T(claims_put_right_what_is_not_sure),
		T(claimed_flows_are_kept_for_others),
		T(claims_change_nothing_that_is_sure),
		T(a_newer_connection_overrules_a_pin_that_was_just_in_use),
		T(an_end_is_shared_once_and_a_half_closed_connection_is_refreshed),
		T(an_owner_takes_over_open_connections_until_their_timeout),
		T(records_wait_for_a_backend_that_is_added_here_later),
		T(shards_are_exported_again),
		T(a_shared_flow_is_counted_only_by_its_first_owner),
		T(an_open_flow_without_a_record_is_counted_where_it_arrives),
		T(without_syncd_nothing_is_marked),
		T(a_record_that_is_handed_over_late_is_refreshed_before_it_expires),
		T(an_owner_takes_over_a_flow_whose_pin_had_expired_here),
		T(a_kept_pin_is_silent_all_its_life),
		T(one_packet_for_a_kept_pin_is_noticed_at_any_time),
		T(a_connection_in_the_cell_of_an_expired_record_is_shared),
		T(a_dead_socket_elsewhere_does_not_age_a_first_record),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
