// SPDX-License-Identifier: BSD-2-Clause
/*
 * Cookies, through the real programs of both sides: a packet of a flow that the node does not know
 * goes to the backend that its timestamps name, and comes back if that one does not know it either.
 * Every backend is the host of tests/packet/host.h.
 */
#include <arpa/inet.h>
#include <linux/bpf.h>
#include <netinet/in.h>
#include <string.h>
#include <unistd.h>

#include "lbnode/bpf/maps/flow_table.h"
#include "lib/base/time.h"
#include "lib/packet/cookie.h"
#include "lib/packet/envelope.h"
#include "tests/packet/beside.h"
#include "tests/packet/host.h"
#include "tests/packet/verdict.h"
#include "tests/unit/unit.h"

#define NODE2  "198.51.100.33"
#define BITS   10
#define MINUTE 60000
#define OF_B   300 /* its id, and */
#define OF_C   301

static const char configuration[] =
	"cluster: {insecure: true}\n"
	"node: {name: test, addresses: [198.51.100.16/28, '2001:db8:1b:1::/64']}\n"
	"services:\n"
	"  - {address: " VIP4 ", port: 80, protocol: tcp, pool: p}\n"
	"  - {address: '" VIP6 "', port: 80, protocol: tcp, pool: p}\n"
	"pools:\n"
	"  - {name: p, cookie: timestamps, cookie_key_file: x, backends: [\n"
	"     {name: a, address: " BACKEND4 ", cookie_id: 1},\n"
	"     {name: b, address: 192.0.2.102, cookie_id: 300},\n"
	"     {name: c, address: 192.0.2.103, cookie_id: 301}]}\n";

static struct harness h;
static struct outer o;

static int begin(void **state)
{
	(void)state;
	harness_open(&h, configuration, HF_BUCKETS_MIN);
	return 0;
}

/* Beside another node, which owns all shards. */
static int begin_beside(void **state)
{
	begin(state);
	put_beside(&h, NODE4, NODE2);
	return 0;
}

static int end(void **state)
{
	(void)state;
	harness_close(&h);
	return 0;
}

/* From the middle of the flow of host_client_packet(). The client heard `age` ms ago of a backend
 * with this id. */
static void segment(struct frame *f, int family, uint32_t id, int32_t age)
{
	uint8_t options[12] = { 1, 1, 8, 10 };
	struct hf_packet p;
	uint32_t echo;

	host_client_packet(f, family, HF_TCP_ACK);
	frame_read(f, &p);
	echo = hf_cookie_id_offset(id, BITS) + hf_cookie_hash(&p, (struct hf_sip_key){ 1, 2 }) +
	       hf_wall_clock_offset() + hf_now().ms - age;
	echo = htonl(echo);
	memcpy(options + 8, &echo, sizeof(echo));
	frame_ethernet(f);
	if (family == 4)
		frame_ipv4(f, CLIENT4, VIP4);
	else
		frame_ipv6(f, CLIENT6, VIP6);
	frame_tcp(f, 1234, 80, HF_TCP_ACK);
	f->bytes[f->l4 + 12] = 0x80;
	frame_append(f, options, sizeof(options));
	frame_payload(f, 33);
	frame_finish(f);
}

/* The last byte of the address that it goes to. */
static int goes_to(const struct frame *f)
{
	expect_forwarded(&h, f, &o);
	return o.destination[3];
}

static void forget_flows(void)
{
	memset(h.flows, 0, sizeof(*h.flows) * h.buckets);
}

static void a_node_that_is_alone_follows_it(void **state)
{
	const int32_t ages[] = { 0, MINUTE, 60 * MINUTE, -8 * MINUTE };
	struct frame f;

	(void)state;
	for (size_t i = 0; i < sizeof(ages) / sizeof(ages[0]); i++)
		for (int family = 4; family <= 6; family += 2) {
			forget_flows();
			segment(&f, family, OF_C, ages[i]);
			assert_int_equal(goes_to(&f), 103);
			segment(&f, family, OF_B, ages[i]);
			assert_int_equal(goes_to(&f), 103); /* it is pinned */
			forget_flows();
			assert_int_equal(goes_to(&f), 102);
		}
	assert_int_equal(harness_counter(&h, HF_COUNT_COOKIES), 16);
	assert_int_equal(harness_counter(&h, HF_COUNT_FLOWS_ADOPTED), 0);
	/* Too old: it reads as another backend's. */
	forget_flows();
	segment(&f, 4, OF_C, 65 * MINUTE);
	assert_int_equal(goes_to(&f), 102);
}

static void others_go_by_their_choice(void **state)
{
	struct frame f;
	int choice;

	(void)state;
	host_client_packet(&f, 4, HF_TCP_ACK);
	choice = goes_to(&f);
	forget_flows();
	segment(&f, 4, 500, 0); /* nobody's */
	assert_int_equal(goes_to(&f), choice);
	assert_int_equal(harness_counter(&h, HF_COUNT_COOKIES), 0);
	assert_int_equal(harness_counter(&h, HF_COUNT_FLOWS_ADOPTED), 2);
}

/* What the node has sent, at the backend. */
static uint32_t backend_gets(struct frame *f)
{
	frame_take(f, verdict_out, verdict_length);
	return host_inward(f);
}

static void start_lbhosts(void)
{
	for (uint16_t id = 1; id <= 3; id++)
		harness_set_host(&h, id, true, true);
}

/* As goes_to(), but `f` may be in a tunnel, and must leave with this outer TTL. */
static int is_sent_to(const struct frame *f, uint8_t ttl)
{
	assert_int_equal(verdict_run(&h, f), XDP_TX);
	assert_null(outer_decode(verdict_out, verdict_length, &o));
	assert_int_equal(o.ttl, ttl);
	return o.destination[3];
}

static void nobody_else_is_asked(void **state)
{
	struct frame f, at;
	int fd;

	(void)state;
	start_lbhosts();
	for (int family = 4; family <= 6; family += 2) {
		segment(&f, family, 1, 0);
		assert_int_equal(is_sent_to(&f, 255), 101);
		fd = host_connect(family);
		assert_int_equal(backend_gets(&at), XDP_PASS);
		assert_memory_equal(host_out + 14, f.bytes + f.l3, f.length - f.l3);
		close(fd);
	}
	assert_int_equal(harness_counter(&h, HF_COUNT_SECOND_CHANCES), 0);
	assert_int_equal(harness_counter(&h, HF_COUNT_COOKIES), 2);
}

static void who_does_not_know_it_sends_it_back(void **state)
{
	struct frame f, at;

	(void)state;
	start_lbhosts();
	harness_fill_slots(&h, (struct hf_slot){ .backend = 2 });
	for (int family = 4; family <= 6; family += 2) {
		segment(&f, family, 1, 0);
		assert_int_equal(is_sent_to(&f, 255), 101);
		assert_int_equal(backend_gets(&at), XDP_TX);
		frame_take(&at, host_out, host_out_length);
		assert_int_equal(is_sent_to(&at, 255), 102);
		assert_int_equal(o.inner_length, f.length - f.l3);
		assert_memory_equal(o.inner, f.bytes + f.l3, o.inner_length);
	}
	assert_int_equal(harness_counter(&h, HF_COUNT_COOKIES_RETURNED), 2);
	assert_int_equal(harness_counter(&h, HF_COUNT_COOKIES), 2);
	assert_int_equal(host_counter(HF_HOST_RETURNED), 2);
}

static int take_query(void *query, void *data, size_t size)
{
	memcpy(query, data, size);
	return 0;
}

/* The cookie may be wrong, and its backend would then reset the connection. But lbnode must not
 * guess a backend either. */
static void without_returns_other_nodes_are_asked(void **state)
{
	struct hf_flow_query query;
	struct ring_buffer *ring =
		ring_buffer__new(bpf_map__fd(h.bpf->maps.questions), take_query, &query, NULL);
	struct frame f;

	(void)state;
	segment(&f, 4, OF_B, 0);
	assert_int_equal(goes_to(&f), 33);
	assert_int_equal(ring_buffer__consume(ring), 1);
	ring_buffer__free(ring);
	assert_int_equal(query.state, HF_PIN_NONE);
	assert_int_equal(harness_counter(&h, HF_COUNT_COOKIES), 0);
}

/* Turns the envelope that this node has just sent into one that it gets from the other node. */
static void pass_back(struct frame *f)
{
	struct hf_envelope envelope;
	uint8_t *const ip = f->bytes + 14, *const option = ip + 20 + 8 + 4;
	const uint64_t flow_hash = harness_digest(f);
	uint64_t tag;

	assert_int_equal(goes_to(f), 33);
	frame_take(f, verdict_out, verdict_length);
	inet_pton(AF_INET, NODE2, ip + offsetof(struct iphdr, saddr));
	inet_pton(AF_INET, NODE4, ip + offsetof(struct iphdr, daddr));
	memcpy(&envelope, option, sizeof(envelope));
	envelope.origin = htonl(2);
	tag = hf_envelope_tag(&envelope, flow_hash, (struct hf_sip_key){ 0, 0 });
	memcpy(envelope.tag, &tag, sizeof(tag));
	memcpy(option, &envelope, sizeof(envelope));
}

/* The first node has had no probe back yet. */
static void the_next_node_tries_its_backend_first(void **state)
{
	struct frame f;

	(void)state;
	harness_fill_slots(&h, (struct hf_slot){ .backend = 1 });
	segment(&f, 4, OF_C, 0);
	pass_back(&f);
	start_lbhosts();
	assert_int_equal(is_sent_to(&f, 255), 103);
}

static void without_returns_the_last_node_follows_it(void **state)
{
	struct frame f;

	(void)state;
	harness_fill_slots(&h, (struct hf_slot){ .backend = 1 });
	segment(&f, 4, OF_C, 0);
	pass_back(&f);
	assert_int_equal(is_sent_to(&f, 64), 103);
	assert_int_equal(harness_counter(&h, HF_COUNT_LAST_CHANCES), 1);
}

static void a_record_counts_more_than_it(void **state)
{
	struct frame f;
	uint64_t flow_hash;

	(void)state;
	segment(&f, 4, OF_C, 0);
	flow_hash = harness_digest(&f);
	pass_back(&f);
	hf_flow_put((struct hf_flow_table){ h.flows, h.buckets }, flow_hash,
		    hf_pin(flow_hash, 2, HF_PIN_ESTABLISHED));
	assert_int_equal(is_sent_to(&f, 64), 102);
}

static void a_cluster_of_one_node_follows_it_without_returns(void **state)
{
	static struct hf_cluster alone = { .self = 1, .hop_key_count = 1 };
	struct frame f;

	(void)state;
	harness_set_cluster(&h, &alone);
	harness_fill_slots(&h, (struct hf_slot){ .backend = 1 });
	segment(&f, 4, OF_C, 0);
	assert_int_equal(goes_to(&f), 103);
}

/* Backends a and b return packets. So does c, but its first probe has not come back yet. */
static void await_probe_of_c(void)
{
	host_add_local("192.0.2.102", HF_HOST_OWN);
	host_add_local("192.0.2.103", HF_HOST_OWN);
	start_lbhosts();
	harness_set_host(&h, 3, false, false);
	harness_fill_slots(&h, (struct hf_slot){ .backend = 1 });
	for (uint16_t id = 1; id <= 3; id++)
		h.bpf->bss->returning_backends.backend[id] = id;
	h.bpf->bss->returning_backends.of_pool[0] = (union hf_span){ .first = 1, .count = 3 };
}

/* Asserts that this many backends get the packet and return it, and that it is then dropped. */
static void expect_only_tries(struct frame f, int count)
{
	for (int i = 0; i < count; i++) {
		is_sent_to(&f, 255);
		assert_int_equal(backend_gets(&f), XDP_TX);
		frame_take(&f, host_out, host_out_length);
	}
	assert_int_equal(verdict_run(&h, &f), XDP_DROP);
}

static void a_wrong_one_causes_no_reset_before_the_first_probe(void **state)
{
	struct frame f;

	(void)state;
	await_probe_of_c();
	segment(&f, 4, OF_C, 0);
	expect_only_tries(f, 3);
	expect_only_tries(f, 3); /* it is pinned */
}

static void a_wrong_one_causes_no_reset_at_the_last_node(void **state)
{
	struct frame f;

	(void)state;
	segment(&f, 4, OF_C, 0);
	pass_back(&f);
	await_probe_of_c();
	expect_only_tries(f, 1);
	expect_only_tries(f, 1); /* it is pinned */
}

/* What a node of 0.5.0 sends until the backend's first probe has come back. */
static void cookie_query(struct frame *f, int family)
{
	const uint8_t inner_protocol = family == 4 ? IPPROTO_IPIP : IPPROTO_IPV6;
	const uint8_t gue[] = { 3, inner_protocol, 0, 0, 1, 6, 0, 0, 1, 2, 3, 4, 5, 6, 7, 8 };
	struct frame inner;

	segment(&inner, family, 1, 0);
	frame_ethernet(f);
	frame_ipv4(f, NODE4, BACKEND4);
	frame_udp(f, 50000, 6080);
	frame_append(f, gue, sizeof(gue));
	frame_append(f, inner.bytes + inner.l3, inner.length - inner.l3);
	frame_finish(f);
	memset(f->bytes + f->l4 + offsetof(struct udphdr, check), 0, 2);
}

static void a_cookie_query_causes_no_reset(void **state)
{
	struct frame f;
	int fd;

	(void)state;
	for (int family = 4; family <= 6; family += 2) {
		const size_t kind = 14 + 20 + 8 + 4 + 1;

		cookie_query(&f, family);
		assert_int_equal(host_inward(&f), XDP_TX);
		assert_int_equal(host_out_length, f.length);
		assert_memory_equal(host_out + 14 + 16, f.bytes + 14 + 12, 4); /* to the node */
		assert_int_equal(host_out[kind], 7);
		host_out[kind] = 6;
		assert_memory_equal(host_out + f.l4, f.bytes + f.l4, f.length - f.l4);
		fd = host_connect(family);
		assert_int_equal(host_inward(&f), XDP_PASS);
		close(fd);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(a_node_that_is_alone_follows_it, begin, end),
		cmocka_unit_test_setup_teardown(others_go_by_their_choice, begin, end),
		cmocka_unit_test_setup_teardown(nobody_else_is_asked, begin_beside, end),
		cmocka_unit_test_setup_teardown(who_does_not_know_it_sends_it_back, begin_beside,
						end),
		cmocka_unit_test_setup_teardown(without_returns_other_nodes_are_asked, begin_beside,
						end),
		cmocka_unit_test_setup_teardown(a_cluster_of_one_node_follows_it_without_returns,
						begin, end),
		cmocka_unit_test_setup_teardown(the_next_node_tries_its_backend_first, begin_beside,
						end),
		cmocka_unit_test_setup_teardown(without_returns_the_last_node_follows_it,
						begin_beside, end),
		cmocka_unit_test_setup_teardown(a_record_counts_more_than_it, begin_beside, end),
		cmocka_unit_test_setup_teardown(a_wrong_one_causes_no_reset_before_the_first_probe,
						begin, end),
		cmocka_unit_test_setup_teardown(a_wrong_one_causes_no_reset_at_the_last_node,
						begin_beside, end),
		cmocka_unit_test(a_cookie_query_causes_no_reset),
	};

	return cmocka_run_group_tests(tests, host_begin, host_end);
}
