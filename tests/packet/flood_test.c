// SPDX-License-Identifier: BSD-2-Clause
/*
 * Ten million packets of unknown flows, SYNs and then ACKs, and handshakes without a client,
 * against a table with a quarter of its places established: not one of those pins is lost or
 * changed, and newcomers still find a place.
 */
#include <bpf/bpf.h>
#include <netinet/in.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/flows/core/flood.h"
#include "lib/packet/base.h"
#include "tests/unit/unit.h"
#include "tests/wrapper.h"
#include "tests/xdp_harness.h"

#define BUCKETS	    (1U << 17) /* 1 M pins */
#define ESTABLISHED (1U << 18)
#define FLOOD	    10000000U
#define OUTER	    20

static struct harness h;
static struct hf_bucket *before;
static uint32_t firm;

static void play(uint16_t port, uint8_t flags, uint32_t flows, uint32_t packets)
{
	struct wrapper_settings settings = { .program = bpf_program__fd(h.bpf->progs.holdfast),
					     .flows = flows,
					     .outer_length = OUTER };
	struct wrap_bpf *wrap;
	struct frame f;

	frame_flow(&f, IPPROTO_TCP, "192.0.2.1", 1024, "203.0.113.1", port, flags, 0);
	wrapper_first_flow(&f);
	wrap = wrapper_open(&f, &settings);
	wrapper_run(wrap, &f, packets, XDP_TX);
	wrap_bpf__destroy(wrap);
}

static uint32_t count(enum hf_pin_state state)
{
	uint32_t n = 0;

	for (uint32_t i = 0; i < BUCKETS; i++)
		for (int j = 0; j < HF_BUCKET_PINS; j++)
			n += hf_pin_state(h.flows[i].pin[j]) == state;
	return n;
}

/* Packets of all these flows come in two different sweeps. */
static void make_firm(void)
{
	for (uint32_t i = 0; i < BUCKETS; i++)
		for (int j = 0; j < HF_BUCKET_PINS; j++)
			if (hf_pin_state(h.flows[i].pin[j]) == HF_PIN_ESTABLISHED)
				h.flows[i].pin[j] &= ~HF_PIN_IDLE_MASK;
}

/* Or its flow's pin has made room by going to its away bucket. */
static bool is_where_it_was(uint32_t bucket, int place)
{
	uint64_t pin = before[bucket].pin[place];
	const struct hf_bucket *away = &h.flows[hf_alternate_bucket(bucket, hf_pin_tag(pin))];
	bool has_moved = false;

	for (int i = 0; i < HF_BUCKET_PINS; i++)
		has_moved |= away->pin[i] == (pin | HF_PIN_IN_ALTERNATE);
	return h.flows[bucket].pin[place] == pin || has_moved;
}

static uint32_t lost_or_changed(void)
{
	uint32_t n = 0;

	for (uint32_t i = 0; i < BUCKETS; i++)
		for (int j = 0; j < HF_BUCKET_PINS; j++)
			n += hf_pin_state(before[i].pin[j]) == HF_PIN_ESTABLISHED &&
			     !is_where_it_was(i, j);
	return n;
}

static int begin(void **state)
{
	(void)state;
	harness_open(&h,
		     "cluster: {insecure: true}\n"
		     "node: {name: test, addresses: [198.51.100.16/28]}\n"
		     "services:\n"
		     "  - {address: 203.0.113.1, port: 80, protocol: tcp, pool: p}\n"
		     "  - {address: 203.0.113.1, port: 81, protocol: tcp, pool: p}\n"
		     "  - {address: 203.0.113.1, port: 82, protocol: tcp, pool: p}\n"
		     "  - {address: 203.0.113.1, port: 1000-1031, protocol: tcp, pool: p}\n"
		     "pools:\n"
		     "  - {name: p, backends: [{name: a, address: 192.0.2.1},\n"
		     "                         {name: b, address: 192.0.2.2}]}\n",
		     BUCKETS);
	play(80, HF_TCP_SYN, ESTABLISHED, ESTABLISHED);
	play(80, HF_TCP_ACK, ESTABLISHED, ESTABLISHED);
	make_firm();
	before = malloc(sizeof(*before) * BUCKETS);
	if (!before)
		return -1;
	memcpy(before, h.flows, sizeof(*before) * BUCKETS);
	firm = count(HF_PIN_ESTABLISHED);
	return firm < ESTABLISHED * 0.999;
}

static int end(void **state)
{
	(void)state;
	free(before);
	harness_close(&h);
	return 0;
}

/* New flows find places among those of the flood; few meet each other there. */
static void newcomers_get_in(uint32_t flows)
{
	uint32_t established = count(HF_PIN_ESTABLISHED);

	play(82, HF_TCP_SYN, flows, flows);
	play(82, HF_TCP_ACK, flows, flows);
	assert_in_range(count(HF_PIN_ESTABLISHED) - established, flows * 0.95, flows);
	assert_int_equal(lost_or_changed(), 0);
}

static void syn_flood(void **state)
{
	(void)state;
	play(81, HF_TCP_SYN, 1U << 24, FLOOD);
	assert_int_equal(lost_or_changed(), 0);
	assert_int_equal(count(HF_PIN_ESTABLISHED), firm);
	/* The flood has what is free, and not more. */
	assert_true(count(HF_PIN_EMBRYONIC) <= (HF_BUCKET_PINS * BUCKETS) - firm);
	assert_true(harness_counter(&h, HF_COUNT_PINS_DISPLACED) > FLOOD / 2);
	newcomers_get_in(1U << 14);
}

static void ack_flood(void **state)
{
	uint32_t established = count(HF_PIN_ESTABLISHED);

	(void)state;
	play(81, HF_TCP_ACK, 1U << 24, FLOOD);
	assert_int_equal(lost_or_changed(), 0);
	/* Those that answer pins of the SYN flood look like connections: it left so many. */
	assert_in_range(count(HF_PIN_ESTABLISHED), established, HF_BUCKET_PINS * BUCKETS);
	assert_true(count(HF_PIN_TENTATIVE) > 0);
}

/* Each SYN is soon followed by an ACK, and there are more of them than the table has room for. */
static void handshake_flood(void **state)
{
	const uint32_t flows = HF_BUCKET_PINS * BUCKETS / 32, newcomers = 1U << 14;
	uint64_t unpinned;

	(void)state;
	for (uint16_t port = 1000; port < 1032; port++) {
		play(port, HF_TCP_SYN, flows, flows);
		play(port, HF_TCP_ACK, flows, flows);
	}
	assert_int_equal(lost_or_changed(), 0);
	unpinned = harness_counter(&h, HF_COUNT_FLOWS_UNPINNED);
	play(82, HF_TCP_SYN, newcomers, newcomers);
	assert_in_range(harness_counter(&h, HF_COUNT_FLOWS_UNPINNED) - unpinned, 0,
			newcomers / 1000);
	assert_int_equal(lost_or_changed(), 0);
}

/* Where a flood comes from, as the program remembers its last flows. */
static void sources_are_found(void **state)
{
	static struct hf_flow_cache recent[1024]; /* by CPU */
	struct hf_flood flood = { 0 };
	char text[HF_ADDRESS_TEXT];
	uint8_t out[256];
	uint32_t zero = 0;
	struct frame f;
	cpu_set_t first;

	(void)state;
	CPU_ZERO(&first);
	CPU_SET(0, &first);
	assert_int_equal(sched_setaffinity(0, sizeof(first), &first), 0);
	for (uint16_t port = 0; port < 8 * HF_FLOW_CACHE_SIZE; port++) {
		size_t length = sizeof(out);

		frame_flow(&f, IPPROTO_TCP, "198.51.100.7", 1024 + port, "203.0.113.1", 80,
			   HF_TCP_SYN, 0);
		assert_int_equal(harness_run(&h, f.bytes, f.length, out, &length), XDP_TX);
	}
	assert_int_equal(bpf_map_lookup_elem(bpf_map__fd(h.bpf->maps.recent), &zero, recent), 0);
	hf_flood_find_sources(&flood, recent[0].flow, HF_FLOW_CACHE_SIZE);
	assert_int_equal(flood.source_count, 1);
	assert_string_equal(hf_prefix_format(&flood.source[0], text), "198.51.100.0/24");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(syn_flood),
		cmocka_unit_test(ack_flood),
		cmocka_unit_test(handshake_flood),
		cmocka_unit_test(sources_are_found),
	};

	return cmocka_run_group_tests_name("flood", tests, begin, end);
}
