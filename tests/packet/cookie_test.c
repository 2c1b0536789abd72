// SPDX-License-Identifier: BSD-2-Clause
/*
 * Cookies, through the real programs of both sides: a packet of a flow that the node does not know
 * goes to the backend that its timestamps name, and comes back if that one does not know it either.
 * Every backend is the host of tests/packet/host.h.
 */
#include <bpf/bpf.h>
#include <linux/bpf.h>
#include <netinet/in.h>
#include <string.h>
#include <unistd.h>

#include "lib/base/time.h"
#include "lib/packet/cookie.h"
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

static void nobody_else_is_asked(void **state)
{
	struct frame f, at;
	int fd;

	(void)state;
	for (int family = 4; family <= 6; family += 2) {
		segment(&f, family, 1, 0);
		assert_int_equal(goes_to(&f), 101);
		assert_int_equal(o.option_words, 3);
		assert_memory_equal(o.option, "\x01\x06\0\0", 4);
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
	for (int family = 4; family <= 6; family += 2) {
		segment(&f, family, 1, 0);
		assert_int_equal(goes_to(&f), 101);
		assert_int_equal(backend_gets(&at), XDP_TX);
		frame_take(&at, host_out, host_out_length); /* sent back */
		assert_int_equal(verdict_run(&h, &at), XDP_TX);
		assert_null(outer_decode(verdict_out, verdict_length, &o));
		assert_int_equal(o.destination[3], 33); /* to who may know it, as without */
		assert_int_equal(o.inner_length, f.length - f.l3);
		assert_memory_equal(o.inner, f.bytes + f.l3, o.inner_length);
		/* The next one does not take the long way again. */
		assert_int_equal(goes_to(&f), 33);
	}
	assert_int_equal(harness_counter(&h, HF_COUNT_COOKIES_RETURNED), 2);
	assert_int_equal(harness_counter(&h, HF_COUNT_COOKIES), 2);
	assert_int_equal(host_counter(HF_HOST_RETURNED), 2);
}

static void nobody_else_can_send_it_back(void **state)
{
	struct frame f, at;

	(void)state;
	segment(&f, 4, 1, 0);
	assert_int_equal(goes_to(&f), 101);
	assert_int_equal(backend_gets(&at), XDP_TX);
	frame_take(&at, host_out, host_out_length); /* sent back */
	at.bytes[14 + 20 + 12 + 4] ^= 1;	    /* in the token */
	expect_dropped(&h, &at, HF_COUNT_DROP_ENVELOPE_TAG);
}

/* The backend does not answer, or its answer does not arrive. */
/* Moves the time at which the flow first went by its cookie. */
static void tried_so_long_ago(const struct frame *f, uint32_t ms)
{
	const int tried = bpf_map__fd(h.bpf->maps.tried);
	uint32_t cell = hf_tried_cell(harness_digest(f));
	uint64_t value;

	assert_int_equal(bpf_map_lookup_elem(tried, &cell, &value), 0);
	value = (value >> 32 << 32) | (uint32_t)(value - ms);
	assert_int_equal(bpf_map_update_elem(tried, &cell, &value, 0), 0);
}

static void it_is_not_tried_for_ever(void **state)
{
	struct frame f;

	(void)state;
	segment(&f, 4, OF_B, 0);
	assert_int_equal(goes_to(&f), 102);
	tried_so_long_ago(&f, 2100);
	assert_int_equal(goes_to(&f), 33);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(a_node_that_is_alone_follows_it, begin, end),
		cmocka_unit_test_setup_teardown(others_go_by_their_choice, begin, end),
		cmocka_unit_test_setup_teardown(nobody_else_is_asked, begin_beside, end),
		cmocka_unit_test_setup_teardown(who_does_not_know_it_sends_it_back, begin_beside,
						end),
		cmocka_unit_test_setup_teardown(nobody_else_can_send_it_back, begin_beside, end),
		cmocka_unit_test_setup_teardown(it_is_not_tried_for_ever, begin_beside, end),
	};

	return cmocka_run_group_tests(tests, host_begin, host_end);
}
