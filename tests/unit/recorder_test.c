// SPDX-License-Identifier: BSD-2-Clause
#include <errno.h>
#include <netinet/in.h>
#include <string.h>

#include "integration/recorder/packets.h"
#include "tests/unit/unit.h"

#define CELLS 8

static struct rec_wanted wanted_of(const char *client, const char *vip)
{
	struct rec_wanted wanted;

	assert_int_equal(rec_wanted_parse(client, vip, IPPROTO_TCP, &wanted), 0);
	return wanted;
}

static void both_directions_are_one_flow(void **state)
{
	static const char *const ends[][2] = {
		{ "203.0.113.130:4242", "203.0.113.10:80" },
		{ "[2001:db8:c1:1::1]:4242", "[2001:db8:cafe::10]:80" },
		{ "203.0.113.10:81", "203.0.113.10:80" },
	};

	(void)state;
	for (size_t i = 0; i < sizeof(ends) / sizeof(ends[0]); i++) {
		struct rec_wanted there = wanted_of(ends[i][0], ends[i][1]);
		struct rec_wanted back = wanted_of(ends[i][1], ends[i][0]);

		assert_int_equal(there.flow, back.flow);
		assert_int_not_equal(there.reverse, back.reverse);
	}
	assert_int_not_equal(wanted_of(ends[0][0], ends[0][1]).flow,
			     wanted_of("203.0.113.130:4243", ends[0][1]).flow);
}

static void what_is_no_end_is_refused(void **state)
{
	static const char *const bad[] = { "203.0.113.10",	  "203.0.113.10:0",
					   "203.0.113.10:80x",	  "2001:db8::1:80",
					   "[2001:db8::1]",	  "[203.0.113.10]:80",
					   "[2001:db8::1]:65536", "" };
	struct rec_wanted wanted;

	(void)state;
	for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++)
		assert_int_equal(rec_wanted_parse(bad[i], "203.0.113.10:80", IPPROTO_TCP, &wanted),
				 -EINVAL);
	assert_int_equal(
		rec_wanted_parse("[2001:db8::1]:80", "203.0.113.10:80", IPPROTO_TCP, &wanted),
		-EINVAL);
}

/* Entry n of a ring, at time 100 + n, of flow 7 if n is even. */
static void fill(struct hf_packet_summary cell[CELLS], uint64_t written)
{
	memset(cell, 0, CELLS * sizeof(*cell));
	for (uint64_t n = 0; n < written; n++)
		cell[n % CELLS] = (struct hf_packet_summary){ .time = 100 + n,
							      .flow = n % 2 ? 9 : 7,
							      .seq = n };
}

static void a_ring_that_went_round_keeps_the_last(void **state)
{
	const struct rec_wanted wanted = { .flow = 7 };
	struct rec_packets packets = { 0 };
	struct hf_packet_summary cell[CELLS];
	struct rec_view view = { cell, CELLS, 13 };

	(void)state;
	fill(cell, 13);
	assert_int_equal(rec_packets_take(&packets, &wanted, "a-b", &view), 0);
	assert_int_equal(packets.count, 4); /* of 5 to 12: 6, 8, 10, 12 */
	assert_int_equal(packets.packet[0].entry.seq, 6);
	/* Meanwhile 6 and 7 may have been overwritten. */
	rec_packets_prune(&packets, 0, CELLS, 16);
	assert_int_equal(packets.count, 3);
	assert_int_equal(packets.packet[0].entry.seq, 8);
	rec_packets_free(&packets);
}

static void cells_that_were_never_written_are_left_out(void **state)
{
	const struct rec_wanted wanted = { .flow = 0 };
	struct rec_packets packets = { 0 };
	struct hf_packet_summary cell[CELLS] = { 0 };
	struct rec_view view = { cell, CELLS, 3 }; /* counted, and not written yet */

	(void)state;
	assert_int_equal(rec_packets_take(&packets, &wanted, "a-b", &view), 0);
	assert_int_equal(packets.count, 0);
	rec_packets_free(&packets);
}

static void packets_of_all_links_are_in_order(void **state)
{
	const struct rec_wanted wanted = { .flow = 7 };
	struct rec_packets packets = { 0 };
	struct hf_packet_summary early[CELLS], late[CELLS];
	struct rec_view first = { early, CELLS, 3 }, second = { late, CELLS, 1 };

	(void)state;
	fill(early, 3);
	fill(late, 1);
	late[0].time = 101;
	assert_int_equal(rec_packets_take(&packets, &wanted, "a-b", &first), 0);
	assert_int_equal(rec_packets_take(&packets, &wanted, "c-d", &second), 0);
	rec_packets_sort(&packets);
	assert_int_equal(packets.count, 3);
	assert_string_equal(packets.packet[1].link, "c-d");
	assert_int_equal(packets.packet[2].entry.time, 102);
	rec_packets_free(&packets);
}

static void a_packet_as_json(void **state)
{
	struct rec_wanted wanted = wanted_of("203.0.113.130:4242", "203.0.113.10:80");
	struct rec_packet p = { .link = "spine1-lb2" };
	char line[REC_LINE_MAX];

	(void)state;
	p.entry = (struct hf_packet_summary){
		.time = 1500000000,
		.bits = wanted.reverse,
		.tunnel = HF_SUMMARY_LAST_CHANCE,
		.tcp_flags = 0x18,
		.seq = 10,
		.ack = 20,
		.length = 35,
		.outer_source = htonl(0xc6336421),
		.outer_destination = htonl(0xc0000265),
		.other = htonl(0x00be0002),
	};
	p.entry.bits |= HF_SUMMARY_OTHER6;
	assert_string_equal(
		rec_packet_json(&p, &wanted, 1000000000000000000, line),
		"{\"time\": 1000000001.500000, \"clock\": 1500000000, \"link\": \"spine1-lb2\", "
		"\"way\": \"in\", \"to\": "
		"\"vip\", \"flags\": \"PA\", \"seq\": 10, \"ack\": 20, \"length\": 35, \"tunnel\": "
		"\"last_chance\", \"source\": \"198.51.100.33\", \"destination\": \"192.0.2.101\", "
		"\"other\": \"*:be:2:*\"}");
}

static void traffic_is_counted_by_direction(void **state)
{
	struct hf_packet_summary cell[CELLS] = {
		{ .time = 10, .tunnel = HF_SUMMARY_IPIP },
		{ .time = 20, .bits = HF_SUMMARY_OUT, .tcp_flags = HF_TCP_RST },
		{ .time = 30 },
		{ .time = 40 },
	};
	struct rec_view view = { cell, CELLS, 4 };
	struct rec_traffic t;

	(void)state;
	rec_traffic_count(&t, &view, 10, 30);
	assert_int_equal(t.tunnelled[0], 1);
	assert_int_equal(t.plain[0], 1);
	assert_int_equal(t.plain[1], 1);
	assert_int_equal(t.resets[1], 1);
	assert_int_equal(t.first, 10);
	assert_int_equal(t.last, 40);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(both_directions_are_one_flow),
		cmocka_unit_test(what_is_no_end_is_refused),
		cmocka_unit_test(a_ring_that_went_round_keeps_the_last),
		cmocka_unit_test(cells_that_were_never_written_are_left_out),
		cmocka_unit_test(packets_of_all_links_are_in_order),
		cmocka_unit_test(a_packet_as_json),
		cmocka_unit_test(traffic_is_counted_by_direction),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
