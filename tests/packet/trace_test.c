// SPDX-License-Identifier: BSD-2-Clause
/* What a trace and the sampler report of packets that go through the real XDP program, which has
 * no code for them. */
#include <bpf/libbpf.h>
#include <arpa/inet.h>
#include <string.h>

#include "lbnode/bpf/hot/outcome.h"
#include "lbnode/dataplane/tracer.h"
#include "lib/net/address.h"
#include "tests/packet/samples.h"
#include "tests/packet/verdict.h"
#include "tests/unit/unit.h"

#define CLIENT	"192.0.2.99"
#define CLIENT6 "2001:db8::99"
#define VIP	"203.0.113.1"
#define VIP6	"2001:db8:1::1"

static const char configuration[] =
	"cluster: {insecure: true}\n"
	"node: {name: test, addresses: [198.51.100.16/28, \"2001:db8:f::/64\"]}\n"
	"services:\n"
	"  - {address: 203.0.113.1, port: 80, protocol: tcp, pool: p}\n"
	"  - {address: \"2001:db8:1::1\", port: 80, protocol: tcp, pool: p}\n"
	"pools:\n"
	"  - {name: p, backends: [{name: a, address: 192.0.2.1}]}\n";

static struct harness h;
static struct hf_tap tap;
static struct hf_tracer *tracer;
static struct hf_trace_event seen[8];
static uint32_t count;

static int begin(void **state)
{
	(void)state;
	harness_open(&h, configuration, HF_BUCKETS_MIN);
	tap.data_plane = h.bpf;
	return 0;
}

static int end(void **state)
{
	(void)state;
	harness_close(&h);
	return 0;
}

static struct hf_trace_endpoint trace_end_of(const char *text, uint16_t port)
{
	struct hf_trace_endpoint to = { .port = htons(port) };
	struct hf_address address;

	if (!text)
		return to;
	assert_int_equal(hf_address_parse(text, &address), 0);
	memcpy(to.address, address.word, sizeof(to.address));
	to.family = address.family;
	return to;
}

static void open_tracer(struct hf_trace_endpoint client, struct hf_trace_endpoint vip, bool drops)
{
	const struct hf_trace_filter filter = { client, vip, drops };

	assert_int_equal(hf_tracer_open(&tracer, &tap, &filter), 0);
}

static int close_tracer(void **state)
{
	(void)state;
	hf_tracer_close(tracer);
	tracer = NULL;
	samples_close();
	return 0;
}

static bool keep(void *context, const struct hf_trace_event *packet)
{
	(void)context;
	assert_true(count < 8);
	seen[count++] = *packet;
	return true;
}

static uint32_t take_all(void)
{
	count = 0;
	hf_tracer_read(tracer, keep, NULL);
	return count;
}

static void send_flow(const char *source, uint16_t port, const char *vip, uint16_t vip_port,
		      uint8_t flags)
{
	struct frame f;

	frame_flow(&f, IPPROTO_TCP, source, port, vip, vip_port, flags, 10);
	verdict_run(&h, &f);
}

static enum xdp_action action_of(const struct hf_trace_event *t)
{
	return hf_outcome_action((struct hf_outcome){ t->outcome });
}

static bool has_raised(const struct hf_trace_event *t, enum hf_counter counter)
{
	return t->counters >> counter & 1;
}

static void a_flow_is_told_packet_by_packet(void **state)
{
	const uint32_t backend = inet_addr("192.0.2.1");

	(void)state;
	open_tracer(trace_end_of(CLIENT, 1234), trace_end_of(VIP, 80), false);
	send_flow(CLIENT, 1234, VIP, 80, HF_TCP_SYN);
	send_flow(CLIENT, 1235, VIP, 80, HF_TCP_SYN);
	send_flow("192.0.2.98", 1234, VIP, 80, HF_TCP_SYN);
	send_flow(CLIENT, 1234, VIP, 80, HF_TCP_ACK);
	assert_int_equal(take_all(), 2);
	assert_true(has_raised(&seen[0], HF_COUNT_FLOWS_NEW));
	assert_false(has_raised(&seen[1], HF_COUNT_FLOWS_NEW));
	for (int i = 0; i < 2; i++) {
		assert_true(has_raised(&seen[i], HF_COUNT_FORWARDED));
		assert_int_equal(action_of(&seen[i]), XDP_TX);
		assert_int_equal(seen[i].outer_destination[0], backend);
		assert_int_equal(seen[i].length, 14 + 20 + 20 + 20 + 10);
		assert_int_equal(seen[i].head_length, seen[i].length);
		assert_int_equal(seen[i].summary.length, 10);
		assert_int_equal(seen[i].ifindex, HARNESS_IFINDEX);
		assert_int_equal(seen[i].packet.source_port, htons(1234));
	}
	assert_int_equal(seen[0].summary.tcp_flags, HF_TCP_SYN);
	assert_true(seen[1].time >= seen[0].time);
	assert_int_equal(hf_tracer_missed(tracer), 0);
}

/* What another program ends, by tail call: an unknown flow's packet, and an IPv6 one. */
static void packets_that_other_programs_take_over_are_seen_to_their_end(void **state)
{
	(void)state;
	open_tracer(trace_end_of(NULL, 0), trace_end_of(VIP6, 0), false);
	send_flow(CLIENT6, 99, VIP6, 80, HF_TCP_ACK);
	send_flow(CLIENT, 99, VIP, 80, HF_TCP_ACK);
	assert_int_equal(take_all(), 1);
	assert_true(has_raised(&seen[0], HF_COUNT_FLOWS_ADOPTED));
	assert_true(has_raised(&seen[0], HF_COUNT_FORWARDED));
	assert_int_equal(seen[0].packet.family, 6);
	assert_int_equal(seen[0].outer_destination[0], inet_addr("192.0.2.1"));
}

static void send_train(const char *client, uint16_t port, const char *vip)
{
	for (int i = 0; i < 4; i++)
		send_flow(client, port, vip, 80, i ? HF_TCP_ACK : HF_TCP_SYN);
}

static void the_hot_path_leaves_out_no_packet_that_is_wanted(void **state)
{
	const struct hf_trace_endpoint any = trace_end_of(NULL, 0);
	const struct hf_trace_endpoint ends[] = { trace_end_of(CLIENT, 0),
						  trace_end_of(CLIENT6, 3001),
						  trace_end_of(VIP, 80), trace_end_of(VIP6, 0),
						  trace_end_of(NULL, 3000) };

	for (size_t i = 0; i < 2 * sizeof(ends) / sizeof(ends[0]); i++) {
		open_tracer(i % 2 ? any : ends[i / 2], i % 2 ? ends[i / 2] : any, false);
		send_train(CLIENT, 3000, VIP);
		send_train(CLIENT6, 3001, VIP6);
		assert_int_equal(take_all(), 4);
		assert_int_equal(seen[3].counters, 1ULL << HF_COUNT_FORWARDED);
		close_tracer(state);
	}
}

static void only_drops_are_told_if_asked_for(void **state)
{
	(void)state;
	open_tracer(trace_end_of(NULL, 0), trace_end_of(NULL, 0), true);
	send_train(CLIENT, 3002, VIP);
	send_flow("127.0.0.1", 7, VIP, 80, HF_TCP_SYN);
	assert_int_equal(take_all(), 1);
	assert_int_equal(action_of(&seen[0]), XDP_DROP);
	assert_int_equal(seen[0].counters, 1ULL << HF_COUNT_DROP_SOURCE);
}

static void packets_of_no_service_are_told_if_an_address_is_named(void **state)
{
	(void)state;
	open_tracer(trace_end_of(NULL, 0), trace_end_of(NULL, 0), false);
	send_flow(CLIENT, 7, "192.0.2.200", 22, HF_TCP_SYN);
	send_flow(CLIENT, 7, VIP, 80, HF_TCP_SYN);
	assert_int_equal(take_all(), 1);
	assert_int_equal(action_of(&seen[0]), XDP_TX);
	close_tracer(state);
	open_tracer(trace_end_of(CLIENT, 0), trace_end_of(NULL, 0), false);
	send_flow(CLIENT, 7, "192.0.2.200", 22, HF_TCP_SYN);
	assert_int_equal(take_all(), 1);
	assert_int_equal(action_of(&seen[0]), XDP_PASS);
}

static void tags_and_icmp_errors_are_looked_through(void **state)
{
	struct frame quoted, f;

	(void)state;
	open_tracer(trace_end_of(CLIENT, 5000), trace_end_of(VIP, 80), false);
	frame_ethernet(&f);
	frame_vlan(&f, 0x8100, 5);
	frame_ipv4(&f, CLIENT, VIP);
	frame_tcp(&f, 5000, 80, HF_TCP_SYN);
	frame_finish(&f);
	verdict_run(&h, &f);
	frame_flow(&quoted, IPPROTO_TCP, VIP, 80, CLIENT, 5000, HF_TCP_ACK, 0);
	frame_ethernet(&f);
	frame_ipv4(&f, "192.0.2.77", VIP);
	frame_icmp(&f, 3, 4, htonl(1400));
	frame_append(&f, quoted.bytes + quoted.l3, 28);
	frame_finish(&f);
	verdict_run(&h, &f);
	assert_int_equal(take_all(), 2);
	assert_true(seen[1].summary.bits & HF_SUMMARY_ICMP);
	assert_true(has_raised(&seen[1], HF_COUNT_ICMP_ERRORS));
}

static void what_nobody_takes_is_counted(void **state)
{
	const uint32_t packets = 4000; /* more than the ring has room for */

	(void)state;
	open_tracer(trace_end_of(CLIENT, 0), trace_end_of(NULL, 0), false);
	for (uint32_t i = 0; i < packets; i++)
		send_flow(CLIENT, 1234, VIP, 80, HF_TCP_ACK);
	assert_in_range(hf_tracer_missed(tracer), 1, packets);
}

static void expect_address(const struct hf_address *address, const char *text)
{
	assert_string_equal(hf_address_format(address, (char[HF_ADDRESS_TEXT]){ "" }), text);
}

static void forwarded_packets_are_sampled_with_their_client(void **state)
{
	struct samples s;

	(void)state;
	samples_open(&h, &tap);
	send_train(CLIENT6, 6000, VIP6);
	send_flow("127.0.0.1", 7, VIP, 80, HF_TCP_SYN);
	send_flow(CLIENT, 7, "192.0.2.200", 22, HF_TCP_SYN);
	s = samples_read();
	assert_true(s.count == 4 && s.packets == 4 && s.connections == 1);
	expect_address(&s.last.client, CLIENT6);
	expect_address(&s.last.tunnel_end, "192.0.2.1");
	assert_int_equal(s.last.bytes, 40 + 20 + 10);
	assert_int_equal(s.last.service->family, 6);
}

/* The trace's gate would keep the packets of CLIENT6 on the hot path. */
static void the_sampler_and_a_trace_begin_and_end_in_any_order(void **state)
{
	(void)state;
	open_tracer(trace_end_of(CLIENT, 0), trace_end_of(NULL, 0), false);
	samples_open(&h, &tap);
	send_train(CLIENT, 6001, VIP);
	send_train(CLIENT6, 6001, VIP6);
	assert_true(take_all() == 4 && samples_read().packets == 8);
	hf_tracer_close(tracer);
	send_train(CLIENT6, 6002, VIP6);
	assert_int_equal(samples_read().packets, 4);
	open_tracer(trace_end_of(CLIENT, 0), trace_end_of(NULL, 0), false);
	send_train(CLIENT6, 6003, VIP6);
	assert_int_equal(samples_read().packets, 4);
	samples_close();
	send_train(CLIENT, 6002, VIP);
	assert_int_equal(take_all(), 4);
	assert_true(h.bpf->data_trace->tracing.address);
	close_tracer(state);
	assert_false(h.bpf->data_trace->tracing.is_on);
}

/* The estimate's standard deviation is below 3 %, so the range is more than ten times that. */
static void a_flood_is_estimated_from_few_samples(void **state)
{
	const uint32_t packets = 8 * HF_SAMPLES_EXACT;
	struct samples s;

	(void)state;
	samples_open(&h, &tap);
	for (uint32_t i = 0; i < packets; i++)
		send_flow(CLIENT, 1234, VIP, 80, HF_TCP_ACK);
	s = samples_read();
	assert_in_range(s.count, HF_SAMPLES_EXACT, 2 * HF_SAMPLES_EXACT);
	assert_in_range(s.packets, packets * 2 / 3, packets * 4 / 3);
	send_train(CLIENT, 6004, VIP);
	assert_int_equal(samples_read().packets, 4);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_teardown(a_flow_is_told_packet_by_packet, close_tracer),
		cmocka_unit_test_teardown(
			packets_that_other_programs_take_over_are_seen_to_their_end, close_tracer),
		cmocka_unit_test_teardown(only_drops_are_told_if_asked_for, close_tracer),
		cmocka_unit_test_teardown(the_hot_path_leaves_out_no_packet_that_is_wanted,
					  close_tracer),
		cmocka_unit_test_teardown(packets_of_no_service_are_told_if_an_address_is_named,
					  close_tracer),
		cmocka_unit_test_teardown(tags_and_icmp_errors_are_looked_through, close_tracer),
		cmocka_unit_test_teardown(what_nobody_takes_is_counted, close_tracer),
		cmocka_unit_test_teardown(forwarded_packets_are_sampled_with_their_client,
					  close_tracer),
		cmocka_unit_test_teardown(the_sampler_and_a_trace_begin_and_end_in_any_order,
					  close_tracer),
		cmocka_unit_test_teardown(a_flood_is_estimated_from_few_samples, close_tracer),
	};

	return cmocka_run_group_tests(tests, begin, end);
}
