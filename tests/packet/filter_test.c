// SPDX-License-Identifier: BSD-2-Clause
/* A service's lists of clients. second_chance_test.c has the packets that other nodes pass on. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lib/base/format.h"
#include "lib/bpf/percpu.h"
#include "lib/packet/base.h"
#include "tests/packet/verdict.h"
#include "tests/unit/unit.h"

#define VIP4	  "203.0.113.1"
#define VIP6	  "2001:db8:cafe::1"
#define OPEN_PORT 81

static struct harness h;
static struct outer o;

/* Gives these keys to all services but that of OPEN_PORT. */
static void apply(const char *keys)
{
	char *yaml;

	assert_true(asprintf(&yaml,
			     "cluster: {insecure: true}\n"
			     "node: {name: test, addresses: [198.51.100.16/28]}\n"
			     "services:\n"
			     "  - {address: " VIP4 ", port: 81, protocol: tcp, pool: p}\n"
			     "  - {address: " VIP4 ", port: 80, protocol: tcp, pool: p, %s}\n"
			     "  - {address: " VIP4 ", port: 53, protocol: udp, pool: p, %s}\n"
			     "  - {address: " VIP4 ", port: 54, protocol: udp, pool: p, %s,\n"
			     "     stateless: true}\n"
			     "  - {address: '" VIP6 "', port: 80, protocol: tcp, pool: p, %s}\n"
			     "pools: [{name: p, backends: [{name: be1, address: 192.0.2.1}]}]\n",
			     keys, keys, keys, keys) > 0);
	if (h.bpf)
		harness_apply(&h, yaml);
	else
		harness_open(&h, yaml, HF_BUCKETS_MIN);
	free(yaml);
}

static int end(void **state)
{
	(void)state;
	harness_close(&h);
	h.bpf = NULL;
	return 0;
}

static void expect_frame(const struct frame *f, bool is_served)
{
	if (is_served)
		expect_forwarded(&h, f, &o);
	else
		expect_dropped(&h, f, HF_COUNT_DROP_DENIED);
}

static void expect_segment(const char *client, uint8_t flags, bool is_served)
{
	struct frame f;

	frame_flow(&f, IPPROTO_TCP, client, 1000, strchr(client, ':') ? VIP6 : VIP4, 80, flags, 0);
	expect_frame(&f, is_served);
}

/* The last packet finds its flow among the recent ones. */
static void expect_client(const char *client, bool is_served)
{
	expect_segment(client, HF_TCP_SYN, is_served);
	expect_segment(client, HF_TCP_ACK, is_served);
	expect_segment(client, HF_TCP_ACK, is_served);
}

static void prefixes_end_where_they_should(void **state)
{
	static const char *const inside[] = { "10.0.0.128",
					      "10.0.0.255",
					      "10.0.2.1",
					      "2001:db8:1::",
					      "2001:db8:1:ffff:ffff:ffff:ffff:ffff",
					      "2001:db8:3::100",
					      "2001:db8:3::1ff",
					      "2001:db8:4::ffff:0:0:1" };
	static const char *const outside[] = {
		"10.0.0.127",	      "10.0.1.0",     "10.0.2.0",	"10.0.2.2",
		"2001:db8:0:ffff::1", "2001:db8:2::", "2001:db8:3::ff", "2001:db8:3::200",
		"2001:db8:4:1::",     "a00:80::"
	};

	(void)state;
	for (int allows = 0; allows < 2; allows++) {
		apply(HF_FORMAT("%s: [10.0.2.1, '2001:db8:1::/48', 10.0.0.128/25, "
				"'2001:db8:3::100/120', '2001:db8:4::/64']",
				allows ? "allow" : "deny"));
		for (size_t i = 0; i < sizeof(inside) / sizeof(inside[0]); i++)
			expect_client(inside[i], allows);
		for (size_t i = 0; i < sizeof(outside) / sizeof(outside[0]); i++)
			expect_client(outside[i], !allows);
	}
}

static void deny_wins(void **state)
{
	(void)state;
	apply("allow: [10.0.0.0/8, 10.1.0.1, '::/0'], deny: [10.1.0.0/16]");
	expect_client("10.0.0.1", true);
	expect_client("10.1.0.1", false);
	expect_client("11.0.0.1", false);
	expect_client("2001:db8::1", true);
}

static void a_change_holds_for_known_flows(void **state)
{
	struct frame f;

	(void)state;
	apply("mptcp: false");
	expect_client("10.0.0.1", true);
	apply("deny: [0.0.0.0/0]");
	expect_segment("10.0.0.1", HF_TCP_ACK, false);
	frame_flow(&f, IPPROTO_TCP, "10.0.0.1", 1000, VIP4, OPEN_PORT, HF_TCP_SYN, 0);
	expect_frame(&f, true);
	apply("mptcp: false");
	expect_segment("10.0.0.1", HF_TCP_ACK, true);
}

static void datagrams_and_their_fragments(void **state)
{
	struct frame f, later;

	(void)state;
	apply("deny: [10.0.0.1]");
	for (uint16_t port = 53; port <= 54; port++) {
		for (int is_served = 0; is_served < 2; is_served++) {
			frame_flow(&f, IPPROTO_UDP, is_served ? "10.0.0.2" : "10.0.0.1", 1000, VIP4,
				   port, 0, 400);
			expect_frame(&f, is_served);
			later = f;
			frame_fragment4(&f, port, 0, true);
			frame_fragment4(&later, port, 60, false);
			expect_frame(&f, is_served);
			assert_int_equal(verdict_run(&h, &later), is_served ? XDP_TX : XDP_DROP);
		}
	}
}

/* The router that sends them is in no list. */
static void errors_go_by_the_flow_that_they_quote(void **state)
{
	struct frame answer, error;

	(void)state;
	apply("allow: [10.0.0.2, '2001:db8::2']");
	for (int is_served = 0; is_served < 2; is_served++) {
		frame_flow(&answer, IPPROTO_TCP, VIP4, 80, is_served ? "10.0.0.2" : "10.0.0.1",
			   1000, HF_TCP_ACK, 20);
		frame_ethernet(&error);
		frame_ipv4(&error, "192.0.2.254", VIP4);
		frame_icmp(&error, 3, 4, 1400);
		frame_append(&error, answer.bytes + answer.l3, answer.length - answer.l3);
		frame_finish(&error);
		expect_frame(&error, is_served);
	}
}

static const char *numbered(uint32_t n, char text[HF_FORMAT_SIZE])
{
	hf_format(text, "10.%u.%u.%u", n >> 16, n >> 8 & 255, n & 255);
	return text;
}

static void a_search_finds_all_of_a_full_file(void **state)
{
	char path[] = "/tmp/hf-clients-XXXXXX", text[HF_FORMAT_SIZE];
	FILE *file = fdopen(mkstemp(path), "w");

	(void)state;
	for (uint32_t i = 1; i <= HF_CLIENT_LIST_MAX; i++)
		fprintf(file, "%s\n", numbered(2 * i, text));
	fclose(file);
	apply(HF_FORMAT("deny_file: %s, deny: [11.0.0.1]", path));
	unlink(path);
	for (uint32_t n = 1; n <= 2 * HF_CLIENT_LIST_MAX + 1;
	     n += n < 500 || n > 2 * HF_CLIENT_LIST_MAX - 500 ? 1 : 199)
		expect_segment(numbered(n, text), HF_TCP_SYN, n % 2);
	expect_client("11.0.0.1", false);
	expect_client("2001:db8::1", true);
}

static void lists_hold_for_a_removed_service(void **state)
{
	uint64_t denials = 0;

	(void)state;
	apply("mptcp: false");
	expect_client("10.0.0.1", true);
	expect_client("10.0.0.2", true);
	apply("deny: [10.0.0.1]");
	expect_segment("10.0.0.1", HF_TCP_ACK, false);
	hf_percpu_sum(bpf_map__fd(h.bpf->maps.service_denials), 1, &denials, 1);
	assert_int_equal(denials, 1);
	harness_apply_and_drain(
		&h, "cluster: {insecure: true}\n"
		    "node: {name: test, addresses: [198.51.100.16/28]}\n"
		    "services: [{address: " VIP4 ", port: 81, protocol: tcp, pool: p}]\n"
		    "pools: [{name: p, backends: [{name: be1, address: 192.0.2.1}]}]\n");
	expect_segment("10.0.0.1", HF_TCP_ACK, false);
	expect_segment("10.0.0.2", HF_TCP_ACK, true);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_teardown(prefixes_end_where_they_should, end),
		cmocka_unit_test_teardown(deny_wins, end),
		cmocka_unit_test_teardown(a_change_holds_for_known_flows, end),
		cmocka_unit_test_teardown(lists_hold_for_a_removed_service, end),
		cmocka_unit_test_teardown(datagrams_and_their_fragments, end),
		cmocka_unit_test_teardown(errors_go_by_the_flow_that_they_quote, end),
		cmocka_unit_test_teardown(a_search_finds_all_of_a_full_file, end),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
