// SPDX-License-Identifier: BSD-2-Clause
/* How many packets of unknown flows a node sends to others. */
#include <bpf/bpf.h>
#include <netinet/in.h>

#include "tests/packet/beside.h"
#include "tests/packet/verdict.h"
#include "tests/unit/unit.h"

static const char configuration[] =
	"cluster: {insecure: true}\n"
	"node: {name: test, addresses: [198.51.100.16/28]}\n"
	"services:\n"
	"  - {address: 203.0.113.1, port: 80, protocol: tcp, pool: p}\n"
	"pools:\n"
	"  - {name: p, encapsulation: gue, backends: [{name: be1, address: 192.0.2.1}]}\n";

static struct harness h;
static struct outer o;

static int begin(void **state)
{
	(void)state;
	harness_open(&h, configuration, HF_BUCKETS_MIN);
	put_beside(&h, "198.51.100.17", "198.51.100.33");
	return 0;
}

static int end(void **state)
{
	(void)state;
	harness_close(&h);
	return 0;
}

/* Of a rate limit: who sends as much as `burst` at once must wait as long, in microseconds. */
struct limit {
	struct bpf_map *map;
	uint32_t key;
	uint64_t burst_us;
};

/* A cell, or one of each CPU's, holds the time of the next turn (lbnode/bpf/maps/rate_limit.h). */
static uint64_t next_turn(const struct limit *l)
{
	uint64_t turn[256] = { 0 }, last = 0;

	assert_in_range(libbpf_num_possible_cpus(), 1, 256);
	assert_int_equal(bpf_map_lookup_elem(bpf_map__fd(l->map), &l->key, turn), 0);
	for (int i = 0; i < 256; i++)
		last = turn[i] > last ? turn[i] : last;
	return last;
}

static void set_next_turn(const struct limit *l, uint64_t to)
{
	uint64_t turn[256];

	for (int i = 0; i < 256; i++)
		turn[i] = to;
	assert_int_equal(bpf_map_update_elem(bpf_map__fd(l->map), &l->key, turn, 0), 0);
}

/* Of this CPU, whoever sends them: the shortest of the limits. */
static struct limit packets_of_all(void)
{
	return (struct limit){ h.bpf->maps.second_chances, HF_CPU_PEER_PACKETS, 65536 * 4 };
}

static void a_new_flow(void)
{
	static uint16_t port = 2000;
	struct frame f;

	frame_flow(&f, IPPROTO_TCP, "192.0.2.99", port++, "203.0.113.1", 80, HF_TCP_ACK, 100);
	assert_int_equal(verdict_run(&h, &f), XDP_TX);
	assert_null(outer_decode(verdict_out, verdict_length, &o));
}

/* Sends a flow when these are used up, as after a flood. They recover by themselves: where that
 * took too long, on a busy machine, another one. */
static void send_beyond(const struct limit *limits, int count)
{
	const struct limit packets = packets_of_all();
	uint64_t began, now;

	do {
		began = verdict_us();
		for (int i = 0; i < count; i++)
			set_next_turn(&limits[i], 0);
		set_next_turn(&packets, 0);
		a_new_flow();
		now = next_turn(&packets);
		for (int i = 0; i < count; i++)
			set_next_turn(&limits[i], now + limits[i].burst_us * 3 / 2);
		a_new_flow();
	} while (verdict_us() - began > packets.burst_us / 3);
}

/* Owners get no more than so many, from however many sources. */
static void floods_are_limited(void **state)
{
	const struct limit packets = packets_of_all();

	(void)state;
	a_new_flow();
	assert_int_equal(o.destination[0], 198);
	assert_int_equal(harness_counter(&h, HF_COUNT_SECOND_CHANCES_LIMITED), 0);
	send_beyond(&packets, 1);
	assert_int_equal(o.destination[0], 192);
	assert_true(harness_counter(&h, HF_COUNT_SECOND_CHANCES_LIMITED) > 0);
}

/* A source has a rate of its own, which counts once a CPU has seen as much as one may send. */
static void sources_are_limited(void **state)
{
	struct limit limits[2] = {
		{ h.bpf->maps.second_chances, HF_CPU_UNKNOWN_FLOWS, 16384 * 100 },
		{ h.bpf->maps.limits, 0, 16384 * 100 },
	};

	(void)state;
	send_beyond(limits, 1);
	assert_int_equal(o.destination[0], 198);
	while (limits[1].key < HF_LIMIT_CELLS && !next_turn(&limits[1]))
		limits[1].key++;
	assert_in_range(limits[1].key, 0, HF_LIMIT_CELLS - 1);
	assert_int_equal(harness_counter(&h, HF_COUNT_SECOND_CHANCES_LIMITED), 0);
	send_beyond(limits, 2);
	assert_int_equal(o.destination[0], 192);
	assert_true(harness_counter(&h, HF_COUNT_SECOND_CHANCES_LIMITED) > 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(floods_are_limited, begin, end),
		cmocka_unit_test_setup_teardown(sources_are_limited, begin, end),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
