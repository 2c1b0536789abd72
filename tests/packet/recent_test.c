// SPDX-License-Identifier: BSD-2-Clause
/* A packet may go the way of its flow's last one (lbnode/bpf/maps/flow_cache.h): only while nothing
 * has changed that the way depends on. Each of those things changes here between two packets. */
#include <arpa/inet.h>
#include <bpf/bpf.h>
#include <sched.h>
#include <string.h>

#include "lbnode/bpf/maps/flow_table.h"
#include "tests/packet/verdict.h"
#include "tests/unit/unit.h"

#define SERVICES                                                            \
	"cluster: {insecure: true}\n"                                       \
	"node: {name: n, addresses: [198.51.100.16/28, '2001:db8::/64']}\n" \
	"services:\n"                                                       \
	"  - {address: 203.0.113.1, port: 80, protocol: tcp, pool: p0}\n"   \
	"  - {address: 203.0.113.1, port: 53, protocol: udp, pool: p0}\n"   \
	"  - {address: '2001:db8:cafe::1', port: 80, protocol: tcp, pool: p0}\n"
#define MORE                                                              \
	"  - {address: 203.0.113.1, port: 81, protocol: tcp, pool: p1}\n" \
	"  - {address: 203.0.113.1, port: 82, protocol: tcp, pool: p2}\n" \
	"  - {address: 203.0.113.1, port: 83, protocol: tcp, pool: p3}\n"
#define POOLS                                                                             \
	"pools:\n"                                                                        \
	"  - {name: p0, backends: [{name: a, address: 192.0.2.1}, "                       \
	"{name: b, address: 192.0.2.2}]}\n"                                               \
	"  - {name: p1, encapsulation: gue, backends: [{name: a, address: 192.0.2.1}]}\n" \
	"  - {name: p2, backends: [{name: c, address: '2001:db8:1::1'}]}\n"               \
	"  - {name: p3, encapsulation: gue, backends: [{name: c, address: '2001:db8:1::1'}]}\n"

static struct harness h;

static bool run_on(int cpu)
{
	cpu_set_t set;

	CPU_ZERO(&set);
	CPU_SET(cpu, &set);
	return sched_setaffinity(0, sizeof(set), &set) == 0;
}

static int begin(void **state)
{
	(void)state;
	run_on(sched_getcpu());
	harness_open(&h, SERVICES MORE POOLS, HF_BUCKETS_MIN);
	return 0;
}

static int end(void **state)
{
	(void)state;
	harness_close(&h);
	return 0;
}

static void make_frame(struct frame *f, uint16_t port, uint16_t source, uint8_t flags,
		       size_t payload)
{
	frame_flow(f, port == 53 ? IPPROTO_UDP : IPPROTO_TCP, "192.0.2.77", source, "203.0.113.1",
		   port, flags, payload);
}

static uint32_t send_one(uint16_t port, uint16_t source, uint8_t flags)
{
	struct frame f;

	make_frame(&f, port, source, flags, 0);
	return verdict_run(&h, &f);
}

/* The last byte of the backend's address; 0: it was not forwarded. */
static uint8_t goes_to(uint16_t port, uint16_t source, uint8_t flags)
{
	struct outer o;
	uint32_t verdict = send_one(port, source, flags);

	if (verdict != XDP_TX && verdict != XDP_REDIRECT)
		return 0;
	assert_null(outer_decode(verdict_out, verdict_length, &o));
	return o.destination[3];
}

/* Sends so many packets that the next one goes the way of the last. */
static uint8_t begin_train(uint16_t port, uint16_t source)
{
	uint8_t to = goes_to(port, source, HF_TCP_SYN);

	for (int i = 0; i < 4; i++)
		assert_int_equal(goes_to(port, source, HF_TCP_ACK), to);
	return to;
}

static __u64 *pin_of(uint16_t port, uint16_t source)
{
	const struct hf_flow_table table = { h.flows, h.buckets };
	struct frame f;
	__u64 pin, *cell;

	make_frame(&f, port, source, HF_TCP_ACK, 0);
	cell = hf_flow_find(table, harness_digest(&f), &pin);
	assert_non_null(cell);
	return cell;
}

/* What makes all the other tests here worth something: the decision is remembered. */
static void the_way_is_remembered_until_the_agents_turn_ends(void **state)
{
	const char *name = begin_train(80, 1000) == 1 ? "a" : "b";
	const uint32_t epoch = h.bpf->data->epoch;
	const size_t untagged = verdict_length;

	(void)state;
	harness_set_nexthop(&h, "p0", name, HARNESS_NEXTHOP_VLAN);
	h.bpf->data->epoch = epoch;
	send_one(80, 1000, HF_TCP_ACK);
	assert_int_equal(verdict_length, untagged);
	harness_end_turn(&h);
	send_one(80, 1000, HF_TCP_ACK);
	assert_int_equal(verdict_length, untagged + 4);
	harness_set_nexthop(&h, "p0", name, HARNESS_NEXTHOP_BACK);
}

/* The hot path and the general one make the same frame. */
static void expect_same_headers(const struct frame *f)
{
	static uint8_t general[sizeof(verdict_out)];
	struct hf_frame_run run = { f->bytes, f->length, 0, general, sizeof(general) };

	assert_int_equal(verdict_run(&h, f), XDP_TX);
	assert_int_equal(hf_program_run(h.bpf->progs.holdfast_general, &run), XDP_TX);
	assert_int_equal(run.out_length, verdict_length);
	assert_memory_equal(general, verdict_out, verdict_length);
}

static void vlan_tags_are_written(void **state)
{
	static const uint32_t hops[] = { HARNESS_NEXTHOP_VLAN, HARNESS_NEXTHOP_VLAN_TWICE,
					 HARNESS_NEXTHOP_BACK };
	struct frame f;

	(void)state;
	for (int i = 0; i < 3; i++)
		for (uint16_t port = 81; port < 84; port++) {
			const char pool[] = { 'p', (char)('0' + port - 80), '\0' };

			harness_set_nexthop(&h, pool, port == 81 ? "a" : "c", hops[i]);
			begin_train(port, 1500);
			make_frame(&f, port, 1500, HF_TCP_ACK, 100);
			expect_same_headers(&f);
		}
}

/* For all tunnels, both families in them, and packets of all lengths. */
static void headers_are_as_they_would_be_written_anew(void **state)
{
	struct frame f;

	(void)state;
	for (uint16_t port = 80; port < 84; port++)
		for (size_t payload = 0; payload < 1400; payload += 173) {
			begin_train(port, 2000);
			make_frame(&f, port, 2000, HF_TCP_ACK, payload);
			expect_same_headers(&f);
		}
	for (int i = 0; i < 5; i++) {
		frame_flow(&f, IPPROTO_TCP, "2001:db8:c1::1", 2000, "2001:db8:cafe::1", 80,
			   i ? HF_TCP_ACK : HF_TCP_SYN, 100 * i);
		assert_int_equal(verdict_run(&h, &f), XDP_TX);
	}
	expect_same_headers(&f);
}

static void another_tos_is_copied(void **state)
{
	struct frame f;
	struct outer o;

	(void)state;
	begin_train(80, 3000);
	make_frame(&f, 80, 3000, HF_TCP_ACK, 0);
	f.bytes[f.l3 + 1] = 0x2e << 2 | 1;
	frame_finish(&f);
	for (int i = 0; i < 3; i++) {
		expect_forwarded(&h, &f, &o);
		assert_int_equal(verdict_out[15], 0x2e << 2 | 1);
	}
}

static void too_big_packets_are_told(void **state)
{
	struct frame f, answer;

	(void)state;
	begin_train(80, 4000);
	make_frame(&f, 80, 4000, HF_TCP_ACK, 1460);
	expect_answered(&h, &f, HF_COUNT_TOO_BIG_TOLD, &answer);
	begin_train(80, 4001);
	harness_set_mtu(&h, 1000);
	make_frame(&f, 80, 4001, HF_TCP_ACK, 1000);
	expect_answered(&h, &f, HF_COUNT_TOO_BIG_TOLD, &answer);
	harness_set_mtu(&h, 1500);
}

static void next_hops_services_and_backends_count(void **state)
{
	uint8_t to;

	(void)state;
	to = begin_train(80, 5000);
	harness_set_nexthop(&h, "p0", to == 1 ? "a" : "b", HARNESS_NEXTHOP_OTHER);
	assert_int_equal(send_one(80, 5000, HF_TCP_ACK),
			 harness_is_in_tc() ? XDP_REDIRECT : XDP_DROP); /* no such device */
	harness_set_nexthop(&h, "p0", to == 1 ? "a" : "b", HARNESS_NEXTHOP_BACK);
	to = begin_train(53, 5001);
	harness_set_down(&h, to - 1, true);
	assert_int_equal(goes_to(53, 5001, 0), 3 - to);
	harness_set_down(&h, to - 1, false);
	begin_train(81, 5002);
	harness_apply(&h, SERVICES POOLS);
	assert_int_equal(send_one(81, 5002, HF_TCP_ACK), XDP_DROP);
	harness_apply(&h, SERVICES MORE POOLS);
}

/* Without a word of the agent's, since other CPUs write pins, too. */
static void the_pin_counts(void **state)
{
	__u64 *cell, pin;
	uint8_t to = begin_train(80, 6000), other;

	(void)state;
	other = harness_backend_id(&h, "p0", to == 1 ? "b" : "a");
	cell = pin_of(80, 6000);
	pin = *cell;
	*cell = hf_pin_armed(pin & ~HF_PIN_IDLE_MASK);
	assert_int_equal(goes_to(80, 6000, HF_TCP_ACK), to);
	assert_int_equal(*cell & HF_PIN_IDLE_MASK, 0); /* it was seen */
	begin_train(80, 6000);
	*cell = (*cell & ~0xffff00ULL) | (__u64)other << 8;
	assert_int_equal(goes_to(80, 6000, HF_TCP_ACK), 3 - to);
}

static void ends_and_beginnings_are_seen(void **state)
{
	(void)state;
	begin_train(80, 7000);
	send_one(80, 7000, HF_TCP_ACK | HF_TCP_FIN);
	assert_int_equal(hf_pin_state(*pin_of(80, 7000)), HF_PIN_CLOSING);
	begin_train(80, 7001);
	send_one(80, 7001, HF_TCP_RST);
	assert_int_equal(hf_pin_state(*pin_of(80, 7001)), HF_PIN_RESET);
	send_one(80, 7001, HF_TCP_SYN);
	assert_int_equal(hf_pin_state(*pin_of(80, 7001)), HF_PIN_EMBRYONIC);
}

/* A connection ends, and its port is used again, where another CPU sees it. */
static void what_another_cpu_saw_counts(void **state)
{
	uint8_t to;

	(void)state;
	if (!run_on(1))
		skip();
	assert_true(run_on(0));
	to = begin_train(80, 8000);
	harness_set_slots(&h, harness_backend_id(&h, "p0", to == 1 ? "b" : "a"), HF_NO_BACKEND);
	assert_int_equal(goes_to(80, 8000, HF_TCP_ACK), to);
	assert_true(run_on(1));
	send_one(80, 8000, HF_TCP_RST);
	assert_int_equal(goes_to(80, 8000, HF_TCP_SYN), 3 - to);
	assert_int_equal(goes_to(80, 8000, HF_TCP_ACK), 3 - to);
	assert_true(run_on(0));
	assert_int_equal(goes_to(80, 8000, HF_TCP_ACK), 3 - to);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_way_is_remembered_until_the_agents_turn_ends),
		cmocka_unit_test(headers_are_as_they_would_be_written_anew),
		cmocka_unit_test(vlan_tags_are_written),
		cmocka_unit_test(another_tos_is_copied),
		cmocka_unit_test(too_big_packets_are_told),
		cmocka_unit_test(next_hops_services_and_backends_count),
		cmocka_unit_test(the_pin_counts),
		cmocka_unit_test(ends_and_beginnings_are_seen),
		cmocka_unit_test(what_another_cpu_saw_counts),
	};

	return cmocka_run_group_tests(tests, begin, end);
}
