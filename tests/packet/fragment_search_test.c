// SPDX-License-Identifier: BSD-2-Clause
/* Fragments of flows that are searched for, between the real programs of a node and a backend, and
 * lbnode's fragmenter. The backend has the addresses of all of them. Links keep packets in order.
 */
#include <arpa/inet.h>
#include <bpf/libbpf.h>
#include <string.h>
#include <unistd.h>

#include "lbnode/bpf/maps/flow_table.h"
#include "lbnode/flows/core/fragmenter.h"
#include "lbnode/plan/core/cluster.h"
#include "lib/base/format.h"
#include "lib/packet/returns.h"
#include "tests/packet/host.h"
#include "tests/packet/verdict.h"
#include "tests/unit/unit.h"

static const char config[] =
	"cluster: {insecure: true}\n"
	"node: {name: n, addresses: [198.51.100.16/28]}\n"
	"services:\n"
	"  - {address: " VIP4 ", port: 80, protocol: tcp, pool: p}\n"
	"  - {address: " VIP4 ", port: 80, protocol: udp, pool: p}\n"
	"  - {address: '" VIP6 "', port: 80, protocol: tcp, pool: p}\n"
	"pools:\n"
	"  - {name: p, last_chance: false, backends: [{name: a, address: 192.0.2.1},\n"
	"     {name: b, address: 192.0.2.2}, {name: c, address: 192.0.2.3}]}\n";

enum { A = 1, B, C, PEER = 33 }; /* ids of backends, and the last bytes of addresses */

static struct harness h;
static struct ring_buffer *ring;
static struct frame whole, pieces[3];

/* What the node has sent, in this order. */
static struct frame wire[64];
static uint32_t sent;

static void put_on_wire(uint32_t verdict)
{
	assert_in_range(sent, 0, 63);
	if (verdict == XDP_TX)
		frame_take(&wire[sent++], verdict_out, verdict_length);
}

static void run_part(void *context, const struct hf_held_packet *part)
{
	(void)context;
	put_on_wire(verdict_run_held(&h, part));
}

/* No fragment has come before its first one, so lbnode has none to hold. */
static int split(void *context, void *data, size_t size)
{
	assert_int_not_equal(size, sizeof(struct hf_held_packet));
	assert_true(hf_make_fragments(data, run_part, context));
	return 0;
}

static int begin(void **state)
{
	(void)state;
	harness_open(&h, config, HF_BUCKETS_MIN);
	harness_settle(&h);
	harness_fill_slots(&h, (struct hf_slot){ .backend = A, .home = A, .previous = B });
	for (int id = A; id <= C; id++) {
		host_add_local(HF_FORMAT("192.0.2.%d", id), HF_HOST_OWN);
		h.bpf->bss->returning_backends.backend[id] = id;
	}
	h.bpf->bss->returning_backends.of_pool[0] = (union hf_span){ .first = A, .count = C };
	ring = ring_buffer__new(bpf_map__fd(h.bpf->maps.held), split, NULL, NULL);
	return !ring;
}

static int end(void **state)
{
	(void)state;
	ring_buffer__free(ring);
	harness_close(&h);
	return 0;
}

/* Cuts a packet into two fragments with `size` bytes of payload, and one with a single byte. */
static void make_pieces(int family, uint8_t protocol, uint32_t size)
{
	static uint16_t id;
	const char *client = family == 4 ? CLIENT4 : CLIENT6, *vip = family == 4 ? VIP4 : VIP6;

	frame_flow(&whole, protocol, client, 1234, vip, 80, HF_TCP_ACK, 1500);
	id++;
	for (int i = 0; i < 3; i++) {
		struct frame *f = &pieces[i];

		frame_ethernet(f);
		(family == 4 ? frame_ipv4 : frame_ipv6)(f, client, vip);
		if (family == 6)
			frame_fragment6(f, id, i * size / 8, i < 2);
		f->bytes[family == 4 ? f->l3 + 9 : f->l4] = protocol;
		frame_append(f, whole.bytes + whole.l4, i < 2 ? size : 1);
		frame_finish_ip(f);
		if (family == 4)
			frame_fragment4(f, id, i * size / 8, i < 2);
	}
}

static uint32_t offset_of(const struct outer *o)
{
	if (o->inner[0] >> 4 == 4)
		return ((o->inner[6] & 0x1f) << 8 | o->inner[7]) * 8;
	return (o->inner[42] << 8 | o->inner[43]) & ~7U;
}

/* Whether the backend `to` returns the frame. Only `owner` has the connection. */
static bool is_returned(const struct frame *f, int family, uint8_t to, uint8_t owner)
{
	const int connection = to == owner ? host_connect(family) : -1;
	const uint32_t verdict = host_inward(f);

	if (connection >= 0)
		close(connection);
	assert_int_not_equal(verdict, XDP_DROP);
	return verdict == XDP_TX;
}

/* Sends the pieces, and returns the backend or node that gets all their bytes, in order. */
static uint8_t deliver(uint8_t owner)
{
	const int family = whole.bytes[whole.l3] >> 4;
	uint32_t expected = 0, received = 0, header = family == 4 ? 20 : 48;
	struct outer o, first = { 0 };

	sent = 0;
	for (int i = 0; i < 3; i++) {
		expected += pieces[i].length - pieces[i].l3 - header;
		put_on_wire(verdict_run(&h, &pieces[i]));
	}
	for (uint32_t i = 0; i < sent || ring_buffer__consume(ring) > 0; i++) {
		struct frame back;

		assert_null(outer_decode(wire[i].bytes, wire[i].length, &o));
		if (o.destination[3] != PEER &&
		    is_returned(&wire[i], family, o.destination[3], owner)) {
			frame_take(&back, host_out, host_out_length);
			put_on_wire(verdict_run(&h, &back));
			continue;
		}
		first = received ? first : o;
		assert_int_equal(offset_of(&o), received);
		/* Routers and cards keep the order only within one outer flow. */
		assert_memory_equal(o.destination, first.destination, 4);
		assert_memory_equal(o.source, first.source, 4);
		assert_int_equal(o.source_port, first.source_port);
		received += o.inner_length - header;
	}
	assert_int_equal(received, expected);
	return first.destination[3];
}

static void a_segment_is_found_at_any_backend(void **state)
{
	(void)state;
	for (int family = 4; family <= 6; family += 2)
		for (int owner = A; owner <= C; owner++) {
			make_pieces(family, IPPROTO_TCP, 1000);
			assert_int_equal(deliver(owner), owner);
		}
}

static void it_is_found_if_lbnode_must_split_it(void **state)
{
	(void)state;
	for (int owner = A; owner <= C; owner++) {
		make_pieces(4, IPPROTO_TCP, 1480);
		assert_int_equal(deliver(owner), owner);
	}
}

static void it_is_found_despite_a_wrong_pin(void **state)
{
	(void)state;
	make_pieces(4, IPPROTO_TCP, 1000);
	hf_flow_put((struct hf_flow_table){ h.flows, h.buckets }, harness_digest(&whole),
		    hf_pin(harness_digest(&whole), C, HF_PIN_ESTABLISHED));
	assert_int_equal(deliver(A), A);
}

static void the_home_gets_what_all_have_denied(void **state)
{
	(void)state;
	make_pieces(4, IPPROTO_TCP, 1000);
	assert_int_equal(deliver(0), A);
}

static void a_fragment_whose_first_one_is_lost_does_not_circle(void **state)
{
	struct frame back;

	(void)state;
	make_pieces(4, IPPROTO_TCP, 1000);
	sent = 0;
	for (int i = 0; i < 2; i++) {
		put_on_wire(verdict_run(&h, &pieces[i]));
		assert_true(is_returned(&wire[i], 4, A, B));
	}
	frame_take(&back, host_out, host_out_length);
	expect_dropped(&h, &back, HF_COUNT_DROP_FRAGMENT);
}

static void add_peer(void)
{
	static const struct hf_cluster nothing;
	static uint16_t owners[HF_SHARDS];
	static struct hf_cluster table;
	static struct hf_cluster_report news = {
		.self = 1,
		.node = { { .id = 1, .ready = true }, { .id = 2, .ready = true } },
		.node_count = 2,
		.replicas = 1,
		.owners = owners,
	};

	for (uint32_t i = 0; i < HF_SHARDS; i++)
		owners[i] = 1;
	hf_address_parse(NODE4, &news.node[0].address);
	hf_address_parse("198.51.100.33", &news.node[1].address);
	assert_int_equal(hf_cluster_build(&table, &news, &nothing), 0);
	table.hop_key_count = 1;
	harness_set_cluster(&h, &table);
}

static void fragments_reach_another_node_behind_their_first_one(void **state)
{
	(void)state;
	add_peer();
	harness_fill_slots(&h, (struct hf_slot){ .backend = A, .flags = HF_SLOT_RECENTLY_CHANGED });
	for (uint32_t size = 1400; size <= 1480; size += 8) {
		make_pieces(4, IPPROTO_UDP, size);
		assert_int_equal(deliver(0), PEER);
	}
}

static void a_backend_gets_fragments_in_order_too(void **state)
{
	(void)state;
	make_pieces(4, IPPROTO_UDP, 1480);
	assert_int_equal(deliver(0), A);
}

static void a_change_long_ago_costs_no_second_chance(void **state)
{
	(void)state;
	add_peer();
	make_pieces(4, IPPROTO_UDP, 1000);
	assert_int_equal(deliver(0), A);
}

#define T(test) cmocka_unit_test_setup_teardown(test, begin, end)

int main(void)
{
	const struct CMUnitTest tests[] = {
		T(a_segment_is_found_at_any_backend),
		T(it_is_found_if_lbnode_must_split_it),
		T(it_is_found_despite_a_wrong_pin),
		T(the_home_gets_what_all_have_denied),
		T(a_fragment_whose_first_one_is_lost_does_not_circle),
		T(fragments_reach_another_node_behind_their_first_one),
		T(a_backend_gets_fragments_in_order_too),
		T(a_change_long_ago_costs_no_second_chance),
	};

	return cmocka_run_group_tests_name("fragment_search", tests, host_begin, host_end);
}
