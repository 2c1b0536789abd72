// SPDX-License-Identifier: BSD-2-Clause
/* The flight recorder's programs, by BPF_PROG_TEST_RUN: what they write of a packet. */
#include <arpa/inet.h>
#include <bpf/bpf.h>
#include <linux/pkt_cls.h>
#include <netinet/in.h>
#include <string.h>

#include "integration/recorder/packets.h"
#include "lib/packet/envelope.h"
#include "tests/packet/host.h"
#include "tests/unit/unit.h"
#include "record.skel.h"

#define CELLS 1024

static struct record_bpf *programs;

static int begin(void **state)
{
	(void)state;
	programs = record_bpf__open();
	if (!programs || bpf_map__set_max_entries(programs->maps.ring, CELLS))
		return -1;
	programs->rodata->ring_mask = CELLS - 1;
	return record_bpf__load(programs);
}

static int end(void **state)
{
	(void)state;
	record_bpf__destroy(programs);
	return 0;
}

static uint64_t written(void)
{
	uint32_t key = 0;
	uint64_t count;

	assert_int_equal(bpf_map_lookup_elem(bpf_map__fd(programs->maps.cursor), &key, &count), 0);
	return count;
}

/* The packet goes on, and is recorded if `is_recorded`; then the entry. */
static struct hf_packet_summary run(const struct bpf_program *program, const struct frame *f,
				    bool is_recorded)
{
	LIBBPF_OPTS(bpf_test_run_opts, test, .data_in = f->bytes, .data_size_in = f->length,
		    .repeat = 1);
	struct hf_packet_summary entry = { 0 };
	uint64_t before = written();
	uint32_t key = before % CELLS;

	assert_int_equal(bpf_prog_test_run_opts(bpf_program__fd(program), &test), 0);
	assert_int_equal((int)test.retval, TC_ACT_UNSPEC);
	assert_int_equal(written(), before + is_recorded);
	if (is_recorded)
		assert_int_equal(
			bpf_map_lookup_elem(bpf_map__fd(programs->maps.ring), &key, &entry), 0);
	return entry;
}

static struct hf_packet_summary record_one(const struct frame *f)
{
	return run(programs->progs.record_in, f, true);
}

static struct rec_wanted wanted_of(int family)
{
	struct rec_wanted wanted;

	assert_int_equal(rec_wanted_parse(family == 4 ? CLIENT4 ":1234" : "[" CLIENT6 "]:1234",
					  family == 4 ? VIP4 ":80" : "[" VIP6 "]:80", IPPROTO_TCP,
					  &wanted),
			 0);
	return wanted;
}

static void from_client(struct frame *f, int family)
{
	frame_flow(f, IPPROTO_TCP, family == 4 ? CLIENT4 : CLIENT6, 1234, family == 4 ? VIP4 : VIP6,
		   80, HF_TCP_ACK, 33);
}

static void assert_client_packet(const struct hf_packet_summary *e, int family)
{
	struct rec_wanted wanted = wanted_of(family);

	assert_int_equal(e->flow, wanted.flow);
	assert_int_equal(e->bits & HF_SUMMARY_REVERSE, wanted.reverse);
	assert_int_equal(e->tcp_flags, HF_TCP_ACK);
	assert_int_equal(e->length, 33);
	assert_true(e->time > 0);
}

static void plain_packets(void **state)
{
	struct frame f;
	struct hf_packet_summary e;

	(void)state;
	for (int family = 4; family <= 6; family += 2) {
		from_client(&f, family);
		e = record_one(&f);
		assert_client_packet(&e, family);
		assert_int_equal(e.tunnel, HF_SUMMARY_PLAIN);
		frame_flow(&f, IPPROTO_TCP, family == 4 ? VIP4 : VIP6, 80,
			   family == 4 ? CLIENT4 : CLIENT6, 1234, HF_TCP_RST, 0);
		e = run(programs->progs.record_out, &f, true);
		assert_int_equal(e.flow, wanted_of(family).flow);
		assert_int_not_equal(e.bits & HF_SUMMARY_REVERSE, wanted_of(family).reverse);
		assert_true(e.bits & HF_SUMMARY_OUT);
		assert_int_equal(e.tcp_flags, HF_TCP_RST);
	}
}

static void tunnels(void **state)
{
	struct frame inner, f;
	struct hf_packet_summary e;

	(void)state;
	for (int family = 4; family <= 6; family += 2) {
		from_client(&inner, family);
		host_ipip(&f, &inner, NODE4, BACKEND4);
		e = record_one(&f);
		assert_client_packet(&e, family);
		assert_int_equal(e.tunnel, HF_SUMMARY_IPIP);
		assert_int_equal(e.outer_source, inet_addr(NODE4));
		assert_int_equal(e.outer_destination, inet_addr(BACKEND4));
		host_gue(&f, &inner, "2001:db8:1b:3::9", "2001:db8:be:2::1", 0);
		e = record_one(&f);
		assert_client_packet(&e, family);
		assert_int_equal(e.tunnel, HF_SUMMARY_GUE);
		assert_true(e.bits & HF_SUMMARY_OUTER6);
		assert_int_equal(ntohl(e.outer_source), 0x001b0003);
		assert_int_equal(ntohl(e.outer_destination), 0x00be0002);
	}
}

/* A GUE packet over IPv4 with these bytes as its option. */
static struct hf_packet_summary record_option(const void *option, size_t words)
{
	struct frame inner, f;
	struct hf_packet_summary e;

	from_client(&inner, 4);
	host_gue(&f, &inner, NODE4, BACKEND4, words);
	memcpy(f.bytes + f.l3 + 20 + 8 + 4, option, words * 4);
	e = record_one(&f);
	assert_client_packet(&e, 4);
	return e;
}

static void options(void **state)
{
	struct hf_envelope envelope = { .version = 1,
					.kind = HF_ENVELOPE_SECOND_CHANCE,
					.hops = 1 };
	struct hf_last_chance4 last4 = { .version = 1, .kind = HF_ENVELOPE_LAST_CHANCE };
	struct hf_last_chance6 last6 = { .version = 1, .kind = HF_ENVELOPE_LAST_CHANCE };
	struct {
		struct hf_last_chance6 name;
		struct hf_token token;
	} asking = { .name = { .version = 1, .kind = HF_ENVELOPE_LAST_CHANCE_QUERY } };
	struct hf_packet_summary e;

	(void)state;
	e = record_option(&envelope, HF_ENVELOPE_WORDS);
	assert_int_equal(e.tunnel, HF_SUMMARY_SECOND_CHANCE);
	assert_int_equal(e.hops, 1);
	last4.address = inet_addr("192.0.2.104");
	e = record_option(&last4, HF_LAST_CHANCE4_WORDS);
	assert_int_equal(e.tunnel, HF_SUMMARY_LAST_CHANCE);
	assert_int_equal(e.other, inet_addr("192.0.2.104"));
	last6.address[0] = htonl(0x20010db8);
	last6.address[1] = htonl(0x00be0004);
	e = record_option(&last6, HF_LAST_CHANCE6_WORDS);
	assert_true(e.bits & HF_SUMMARY_OTHER6);
	assert_int_equal(ntohl(e.other), 0x00be0004);
	e = record_option(&asking, HF_LAST_CHANCE6_WORDS + HF_TOKEN_WORDS);
	assert_int_equal(e.tunnel, HF_SUMMARY_LAST_CHANCE);
	assert_true(e.bits & HF_SUMMARY_OTHER6);
	e = record_option(&asking, HF_LAST_CHANCE4_WORDS + HF_TOKEN_WORDS);
	assert_int_equal(e.tunnel, HF_SUMMARY_LAST_CHANCE);
}

static void icmp_errors(void **state)
{
	struct frame quoted, f = { 0 };
	struct hf_packet_summary e;

	(void)state;
	from_client(&quoted, 4);
	frame_ethernet(&f);
	frame_ipv4(&f, "198.18.0.1", CLIENT4);
	frame_icmp(&f, 3, 4, 1400);
	frame_append(&f, quoted.bytes + quoted.l3, 28);
	frame_finish(&f);
	e = record_one(&f);
	assert_int_equal(e.flow, wanted_of(4).flow);
	assert_true(e.bits & HF_SUMMARY_ICMP);
	assert_int_equal(e.icmp_type, 3);
	assert_int_equal(e.icmp_code, 4);
}

static void what_is_left_out(void **state)
{
	struct frame f;

	(void)state;
	frame_flow(&f, IPPROTO_TCP, "198.18.0.1", 179, "198.18.0.2", 4000, HF_TCP_ACK, 19);
	run(programs->progs.record_in, &f, false);
	frame_flow(&f, IPPROTO_UDP, "198.18.0.1", 50000, "198.18.0.2", 3784, 0, 24);
	run(programs->progs.record_in, &f, false);
	from_client(&f, 4);
	f.length = f.l4 + 4; /* cut short */
	run(programs->progs.record_in, &f, false);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(plain_packets),    cmocka_unit_test(tunnels),
		cmocka_unit_test(options),	    cmocka_unit_test(icmp_errors),
		cmocka_unit_test(what_is_left_out),
	};

	return cmocka_run_group_tests(tests, begin, end);
}
