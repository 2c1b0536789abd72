// SPDX-License-Identifier: BSD-2-Clause
/*
 * "What can still break" (docs/concepts/promise.md), at backends without returns: each test shows
 * what breaks, and that its neighbours don't. claim_test.c has that of guesses.
 *
 * A connection breaks when its packet comes to a backend that does not have it, without the name of
 * the one that does.
 */
#include <arpa/inet.h>
#include <bpf/bpf.h>
#include <bpf/libbpf.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lbnode/plan/core/cluster.h"
#include "lbnode/flows/core/sharing.h"
#include "lbnode/flows/core/sweeper.h"
#include "lib/packet/base.h"
#include "lib/packet/flow_hash.h"
#include "tests/packet/verdict.h"
#include "tests/unit/unit.h"

#define CLIENT "192.0.2.99"
#define VIP    "203.0.113.1"
#define SELF   0x100000001
#define NODE   "198.51.100.17"
#define NODE2  "198.51.100.33"

#define BE(n) "      - {name: be" #n ", address: 192.0.2." #n "}\n"
#define CONFIG_OF(pool)                                                  \
	"cluster: {insecure: true}\n"                                    \
	"node: {name: test, addresses: [198.51.100.16/28]}\n"            \
	"services:\n"                                                    \
	"  - {address: 203.0.113.1, port: 80, protocol: tcp, pool: p}\n" \
	"  - {address: 203.0.113.1, port: 53, protocol: udp, pool: p}\n" \
	"pools:\n"                                                       \
	"  - name: p\n" pool "    backends:\n" BE(1) BE(2) BE(3)
#define CONFIG CONFIG_OF("    encapsulation: gue\n")

enum { NOBODY, BE1, BE2, BE3 };

static struct harness h;
static struct outer o;
static struct hf_sharing sharing;
static struct hf_sweeper sweeper;
static struct hf_bucket_export_state *marks;
static uint64_t counters[HF_SHARING_COUNTER_END];
static int64_t now;
static struct hf_held_packet held;
static int held_count;
static struct ring_buffer *ring;

static uint16_t id(int backend)
{
	char name[8];

	snprintf(name, sizeof(name), "be%d", backend);
	return backend ? harness_backend_id(&h, "p", name) : HF_NO_BACKEND;
}

static bool no_exception(void *context, uint64_t digest, uint16_t backend)
{
	(void)context;
	(void)digest;
	(void)backend;
	return false;
}

static uint32_t name(void *context, uint16_t backend)
{
	(void)context;
	return backend;
}

/* Four is a backend that has left the configuration before the node started. */
static uint16_t named(void *context, uint32_t which)
{
	(void)context;
	return which < 4 ? which : HF_NO_BACKEND;
}

static bool export(void *context, const struct hf_record *record, struct hf_age age)
{
	(void)context;
	(void)record;
	(void)age;
	return true;
}

static int on_held(void *context, void *data, size_t size)
{
	(void)context;
	memcpy(&held, data, size);
	held_count++;
	return 0;
}

/* With this node as the only owner, or the other one. */
static void set_cluster(bool other)
{
	static const struct hf_cluster nothing;
	static uint16_t owners[HF_SHARDS];
	static struct hf_cluster table;
	struct hf_cluster_report news = {
		.self = SELF,
		.node = { { .id = SELF, .address = { .family = 4 }, .ready = true },
			  { .id = 0x100000002, .address = { .family = 4 }, .ready = true } },
		.node_count = 2,
		.replicas = 1,
		.owners = owners,
	};

	inet_pton(AF_INET, NODE, news.node[0].address.word);
	inet_pton(AF_INET, NODE2, news.node[1].address.word);
	for (uint32_t i = 0; i < HF_SHARDS; i++)
		owners[i] = other;
	assert_int_equal(hf_cluster_build(&table, &news, &nothing), 0);
	table.hop_key_count = 1;
	harness_set_cluster(&h, &table);
}

static int begin(void **state)
{
	static const struct hf_sharing_callbacks output = { no_exception, name, named,
							    .export = export };

	(void)state;
	harness_open(&h, CONFIG, HF_BUCKETS_MIN);
	set_cluster(false);
	marks = calloc(h.buckets, sizeof(*marks));
	memset(counters, 0, sizeof(counters));
	sharing = (struct hf_sharing){
		h.flows, marks, counters, h.buckets, &output, .context = NULL
	};
	memset(&sweeper, 0, sizeof(sweeper));
	now = 1000000;
	hf_sweeper_init(&sweeper, h.flows, h.buckets, HF_MS(now));
	sweeper.timeout[HF_PIN_ESTABLISHED] = HF_MS(7200000);
	sweeper.timeout[HF_SWEEP_REPLICA] = HF_MS(HF_REPLICA_TIMEOUT_MS);
	sweeper.timeout[HF_SWEEP_PRESSURE] = HF_MS(HF_PRESSURE_TIMEOUT_MS);
	held_count = 0;
	ring = ring_buffer__new(bpf_map__fd(h.bpf->maps.held), on_held, NULL, NULL);
	return marks && ring ? 0 : -1;
}

static int end(void **state)
{
	(void)state;
	ring_buffer__free(ring);
	free(marks);
	harness_close(&h);
	return 0;
}

static void set_slots(int choice, int previous)
{
	harness_set_slots(&h, id(choice), id(previous));
}

static void flow(struct frame *f, uint16_t port, uint8_t flags)
{
	frame_flow(f, IPPROTO_TCP, CLIENT, port, VIP, 80, flags, 100);
}

/* Another node's record of the flow comes here. */
static void record(const struct frame *f, uint32_t backend)
{
	const struct hf_record r = { .key = (harness_digest(f) & HF_FLOW_HASH_MASK) |
					    HF_PIN_ESTABLISHED,
				     .backend = backend };

	hf_sharing_import(&sharing, &r, HF_AGE(0));
}

/* Which backend the packet goes to, and which it may go on to. */
static void expect(const struct frame *f, int backend, int last_chance)
{
	assert_int_equal(verdict_run(&h, f), XDP_TX);
	assert_null(outer_decode(verdict_out, verdict_length, &o));
	assert_int_equal(o.destination[0], 192);
	assert_int_equal(o.destination[3], backend);
	assert_int_equal(o.option_words ? o.option[11] : NOBODY, last_chance);
}

static bool is_kept(void *context, uint32_t bucket, uint32_t place, uint64_t pin)
{
	(void)context;
	return hf_sharing_is_replica(&sharing, bucket, place, pin);
}

static bool is_gone(void *context, uint16_t backend)
{
	(void)context;
	(void)backend;
	return false;
}

/* With the fewest sweeps that keep the sweeper's clock right. */
static void seconds_pass(int seconds)
{
	const struct hf_sweep_callbacks view = { is_gone, .is_replica = is_kept };

	for (int64_t until = now + seconds * 1000LL; now < until; now += 2 * HF_SWEEP_PASS_MS)
		for (int i = 0; i < HF_SWEEP_SLICES; i++)
			hf_sweeper_sweep_slice(&sweeper, HF_MS(now), &view);
}

/* Its slot has changed from be1 to be2 while its node died. */
static void young_flows_of_pools_without_a_last_chance(void **state)
{
	struct frame f;

	(void)state;
	set_slots(BE2, BE1);
	flow(&f, 1000, HF_TCP_ACK);
	expect(&f, BE2, BE1);
	harness_apply(&h, CONFIG_OF("    encapsulation: gue\n    last_chance: false\n"));
	set_slots(BE2, BE1);
	flow(&f, 1001, HF_TCP_ACK);
	expect(&f, BE2, NOBODY); /* breaks */
	/* It was recorded; or its slot has not changed. */
	flow(&f, 1002, HF_TCP_ACK);
	record(&f, id(BE1));
	expect(&f, BE1, NOBODY);
	set_slots(BE1, NOBODY);
	flow(&f, 1003, HF_TCP_ACK);
	expect(&f, BE1, NOBODY);
}

/* Nobody refreshes its record, and no owner takes that over. */
static void flows_that_are_silent_for_too_long(void **state)
{
	struct frame f;

	(void)state;
	flow(&f, 1000, HF_TCP_ACK);
	record(&f, id(BE1));
	seconds_pass(150);
	set_slots(BE3, BE2);
	expect(&f, BE1, NOBODY);
	flow(&f, 1001, HF_TCP_ACK);
	record(&f, id(BE1));
	seconds_pass(220);
	expect(&f, BE3, BE2); /* breaks */
	/* Where its slot has changed but once, the last chance is left. */
	flow(&f, 1002, HF_TCP_ACK);
	record(&f, id(BE1));
	seconds_pass(220);
	set_slots(BE2, BE1);
	expect(&f, BE2, BE1);
}

/* The connection was be1's, and the next one with its ports is the choice's, be2's. It comes here
 * in its middle, before its own record. */
static void ports_that_are_used_again_at_once(void **state)
{
	struct frame f;

	(void)state;
	set_slots(BE2, BE1);
	flow(&f, 1000, HF_TCP_ACK);
	record(&f, id(BE1));
	expect(&f, BE1, NOBODY); /* breaks */
	/* Its own record has come; or no packet has come here yet, and the former one's has gone.
	 */
	flow(&f, 1001, HF_TCP_ACK);
	record(&f, id(BE1));
	record(&f, id(BE2));
	expect(&f, BE2, NOBODY);
	flow(&f, 1002, HF_TCP_ACK);
	record(&f, id(BE1));
	seconds_pass(220);
	expect(&f, BE2, BE1);
	/* It begins here: it is be1's as the former one, and stays so. */
	flow(&f, 1003, HF_TCP_SYN);
	record(&f, id(BE1));
	expect(&f, BE1, NOBODY);
	flow(&f, 1003, HF_TCP_ACK);
	expect(&f, BE1, NOBODY);
}

/* Fills three quarters of the table. */
static void crowd_table(void)
{
	for (uint32_t i = 0; i < h.buckets; i++)
		for (int j = 2; j < HF_BUCKET_PINS; j++)
			h.flows[i].pin[j] = hf_pin((uint64_t)j << 9, id(BE1), HF_PIN_UDP);
}

static void connect_client(struct frame *f, uint16_t port)
{
	flow(f, port, HF_TCP_SYN);
	expect(f, BE1, NOBODY);
	flow(f, port, HF_TCP_ACK);
	expect(f, BE1, NOBODY);
}

/* A client logs in within a second, and is silent then: no more than a flood has shown. */
static void silent_clients_in_a_crowded_table(void **state)
{
	struct frame f;

	(void)state;
	set_slots(BE1, NOBODY);
	connect_client(&f, 1000);
	seconds_pass(7000);
	set_slots(BE3, BE2);
	expect(&f, BE1, NOBODY);
	crowd_table();
	seconds_pass(4);
	/* It has minutes, whatever the pool does. */
	set_slots(BE1, NOBODY);
	connect_client(&f, 1001);
	seconds_pass(290);
	set_slots(BE3, BE2);
	expect(&f, BE1, NOBODY);
	/* Now it has spoken again. */
	seconds_pass(1000);
	expect(&f, BE1, NOBODY);
	set_slots(BE1, NOBODY);
	connect_client(&f, 1002);
	seconds_pass(500);
	set_slots(BE2, BE1);
	expect(&f, BE2, BE1);
	set_slots(BE1, NOBODY);
	connect_client(&f, 1003);
	seconds_pass(500);
	set_slots(BE3, BE2);
	expect(&f, BE3, BE2); /* breaks */
}

static void datagram(struct frame *first, struct frame *other, uint16_t port, uint16_t number)
{
	frame_flow(first, IPPROTO_UDP, CLIENT, port, VIP, 53, 0, 400);
	*other = *first;
	frame_fragment4(first, number, 0, true);
	frame_fragment4(other, number, 51, false);
}

/* The first one went to another node, which has the note: it waits here for half a second, goes,
 * and is counted. */
static void parts_of_datagrams_that_come_to_two_nodes(void **state)
{
	struct frame first, other, tcp;
	uint64_t before;

	(void)state;
	flow(&tcp, 1000, HF_TCP_SYN);
	expect_forwarded(&h, &tcp, &o);
	datagram(&first, &other, 2000, 1);
	expect_dropped(&h, &other, HF_COUNT_FRAGMENTS_HELD);
	ring_buffer__consume(ring);
	assert_int_equal(held_count, 1);
	before = harness_counter(&h, HF_COUNT_DROP_FRAGMENT);
	assert_int_equal(verdict_run_held(&h, &held), XDP_DROP); /* breaks */
	assert_int_equal(harness_counter(&h, HF_COUNT_DROP_FRAGMENT), before + 1);
	/* Of the same client: the next datagram, all of which comes here, and other flows. */
	datagram(&first, &other, 2000, 2);
	expect_forwarded(&h, &first, &o);
	expect_forwarded(&h, &other, &o);
	frame_flow(&first, IPPROTO_UDP, CLIENT, 2000, VIP, 53, 0, 40);
	expect_forwarded(&h, &first, &o);
	flow(&tcp, 1000, HF_TCP_ACK);
	expect_forwarded(&h, &tcp, &o);
	assert_int_equal(harness_counter(&h, HF_COUNT_DROP_FRAGMENT), before + 1);
	assert_int_equal(held_count, 1);
}

/* Nothing breaks, but each packet takes the way by the owner, which knows the backend. */
static void backends_that_this_node_never_knew(void **state)
{
	struct frame f;

	(void)state;
	set_cluster(true);
	flow(&f, 1000, HF_TCP_ACK);
	record(&f, 4);
	assert_int_equal(counters[HF_SHARING_RECORDS_STRANGE], 1);
	for (int i = 1; i <= 3; i++) {
		assert_int_equal(verdict_run(&h, &f), XDP_TX);
		assert_null(outer_decode(verdict_out, verdict_length, &o));
		assert_int_equal(o.destination[3], 33);
		assert_int_equal(harness_counter(&h, HF_COUNT_SECOND_CHANCES), i);
	}
	/* That of one it knows is a hit. */
	flow(&f, 1001, HF_TCP_ACK);
	record(&f, id(BE1));
	expect(&f, BE1, NOBODY);
}

int main(void)
{
#define T(name) cmocka_unit_test_setup_teardown(name, begin, end)
	const struct CMUnitTest tests[] = {
		T(young_flows_of_pools_without_a_last_chance),
		T(flows_that_are_silent_for_too_long),
		T(ports_that_are_used_again_at_once),
		T(silent_clients_in_a_crowded_table),
		T(parts_of_datagrams_that_come_to_two_nodes),
		T(backends_that_this_node_never_knew),
	};

	return cmocka_run_group_tests_name("still_breaks", tests, NULL, NULL);
}
