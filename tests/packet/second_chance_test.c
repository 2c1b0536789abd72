// SPDX-License-Identifier: BSD-2-Clause
/*
 * Packets of unknown flows between nodes: this node has two others beside it, and is, by turns, the
 * one that the spine chose, the first that is asked, and the second. Tags are made here from their
 * description and libsodium's SipHash-2-4.
 */
#include <arpa/inet.h>
#include <bpf/bpf.h>
#include <sodium.h>
#include <string.h>
#include <unistd.h>

#include "lbnode/bpf/maps/flow_table.h"
#include "lbnode/plan/core/cluster.h"
#include "lib/packet/base.h"
#include "lib/packet/flow_hash.h"
#include "lib/packet/returns.h"
#include "tests/packet/verdict.h"
#include "tests/unit/unit.h"

#define CLIENT4 "192.0.2.99"
#define CLIENT6 "2001:db8:c1::1"
#define VIP4	"203.0.113.1"
#define VIP6	"2001:db8:cafe::1"
#define SELF	"198.51.100.17"
#define NODE2	"198.51.100.33"
#define NODE3	"198.51.100.49"
#define STRANGE "198.51.100.65"

#define BE(n) "      - {name: be" #n ", address: 192.0.2." #n "}\n"
#define CONFIG_OF(service, pool)                                                    \
	"cluster: {insecure: true}\n"                                               \
	"node: {name: test, addresses: [198.51.100.16/28]}\n"                       \
	"services:\n"                                                               \
	"  - {address: 203.0.113.1, port: 80, protocol: tcp, pool: p" service "}\n" \
	"  - {address: 203.0.113.1, port: 7, protocol: udp, pool: p}\n"             \
	"  - {address: '2001:db8:cafe::1', port: 80, protocol: tcp, pool: p}\n"     \
	"pools:\n"                                                                  \
	"  - name: p\n" pool "    backends:\n" BE(1) BE(2) BE(3) BE(4)
#define GUE    "    encapsulation: gue\n"
#define CONFIG CONFIG_OF("", GUE)

static struct harness h;
static struct outer o;
static const uint8_t hop_key[16] = { 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16 };
static struct hf_cluster table;

static struct hf_address address(const char *text)
{
	struct hf_address a = { .family = 4 };

	assert_int_equal(inet_pton(AF_INET, text, a.word), 1);
	return a;
}

/* All shards are the second node's, and the third's. */
static void set_cluster(const uint16_t owners[2])
{
	static uint16_t now[HF_SHARDS * 2];
	static const struct hf_cluster nothing;
	static struct hf_cluster_report news;

	for (uint32_t i = 0; i < HF_SHARDS; i++)
		memcpy(&now[2 * i], owners, 2 * sizeof(*owners));
	news = (struct hf_cluster_report){
		.self = 0x100000001,
		.epoch = 77,
		.node = { { .id = 0x100000001, .address = address(SELF), .ready = true },
			  { .id = 0x100000002, .address = address(NODE2), .ready = true },
			  { .id = 0x100000003, .address = address(NODE3), .ready = true } },
		.node_count = 3,
		.replicas = 2,
		.owners = now,
	};
	assert_int_equal(hf_cluster_build(&table, &news, &nothing), 0);
	table.hop_key_count = 1;
	memcpy(table.hop_key, hop_key, sizeof(hop_key));
	harness_set_cluster(&h, &table);
}

static int begin(void **state)
{
	(void)state;
	harness_open(&h, CONFIG, HF_BUCKETS_MIN);
	set_cluster((const uint16_t[]){ 1, 2 });
	return 0;
}

static int end(void **state)
{
	(void)state;
	harness_close(&h);
	return 0;
}

static void flow(struct frame *f, uint16_t port, uint8_t flags)
{
	frame_flow(f, IPPROTO_TCP, CLIENT4, port, VIP4, 80, flags, 100);
}

#define SEND_BACK 0x80 /* added to `hops` below, it sets the epoch's highest bit */

/* version, kind, hops, flags, origin, epoch, tag: docs/internals/formats.md. */
static void make_envelope(uint8_t bytes[20], uint8_t hops, uint8_t flags, uint32_t origin,
			  uint64_t digest)
{
	const uint32_t epoch = htonl(77 | (uint32_t)(hops & SEND_BACK) << 24), id = htonl(origin);
	uint8_t text[20] = { 1, 1, hops & ~SEND_BACK, flags };

	memcpy(text + 4, &id, 4);
	memcpy(text + 8, &epoch, 4);
	memcpy(text + 12, &digest, 8); /* little-endian */
	memcpy(bytes, text, 12);
	crypto_shorthash(bytes + 12, text, sizeof(text), hop_key);
}

static void wrap(struct frame *outer, const struct frame *inner, const char *from,
		 const uint8_t envelope[20])
{
	const uint8_t gue[4] = { 5, inner->bytes[inner->l3] >> 4 == 4 ? 4 : 41, 0, 0 };

	frame_ethernet(outer);
	frame_ipv4(outer, from, SELF);
	frame_udp(outer, 50000, 6080);
	frame_append(outer, gue, sizeof(gue));
	frame_append(outer, envelope, 20);
	frame_append(outer, inner->bytes + inner->l3, inner->length - inner->l3);
	frame_finish(outer);
}

/* What the second node sends: `hops` as it stands in the envelope. */
static void envelop(struct frame *outer, const struct frame *inner, uint8_t hops, uint32_t origin)
{
	uint8_t envelope[20];

	make_envelope(envelope, hops, 0, origin, harness_digest(inner));
	wrap(outer, inner, NODE2, envelope);
}

static void expect_sent(const struct frame *f, const struct frame *inner, const char *to,
			uint8_t hops, uint32_t origin)
{
	struct hf_address self = address(SELF), peer = address(to);
	uint8_t envelope[20];

	assert_int_equal(verdict_run(&h, f), XDP_TX);
	assert_null(outer_decode(verdict_out, verdict_length, &o));
	assert_memory_equal(o.source, self.word, 4);
	assert_memory_equal(o.destination, peer.word, 4);
	assert_true(o.is_gue && o.destination_port == 6080 && o.option_words == 5);
	make_envelope(envelope, hops, 0, origin, harness_digest(inner));
	assert_memory_equal(o.option, envelope, 20);
	assert_int_equal(o.inner_length, inner->length - inner->l3);
	assert_memory_equal(o.inner, inner->bytes + inner->l3, o.inner_length);
}

/* The envelope's inner packet comes to a backend, which is returned. */
static int to_backend(const struct frame *f, const struct frame *inner)
{
	assert_int_equal(verdict_run(&h, f), XDP_TX);
	assert_null(outer_decode(verdict_out, verdict_length, &o));
	assert_int_equal(o.inner_length, inner->length - inner->l3);
	assert_memory_equal(o.inner, inner->bytes + inner->l3, o.inner_length);
	assert_int_equal(o.destination[0], 192);
	return o.destination[3];
}

enum { HOME = 1, STALE };

/* All slots are settled at a home that has stopped returning, and the flow has another pin. */
static void pin_beside_silent_home(const struct frame *f)
{
	const uint64_t digest = harness_digest(f);

	harness_settle(&h);
	harness_fill_slots(&h, (struct hf_slot){ .backend = HOME, .home = HOME });
	harness_set_host(&h, HOME, false, false);
	hf_flow_put((struct hf_flow_table){ h.flows, h.buckets }, digest,
		    hf_pin(digest, STALE, HF_PIN_ESTABLISHED));
	hf_mark_pool_pin_range(&h.bpf->bss->pin_ranges, digest, 0);
}

static void return_from_stale(struct frame *outer, const struct frame *inner)
{
	const uint8_t gue[4] = { 0, 4, 0, 0 };

	frame_ethernet(outer);
	frame_ipv4(outer, "192.0.2.2", SELF);
	frame_udp(outer, 50000, 6080);
	frame_append(outer, gue, sizeof(gue));
	frame_append(outer, inner->bytes + inner->l3, inner->length - inner->l3);
	outer->bytes[outer->l3 + 8] = 192;
	frame_finish(outer);
}

/* Whether the packet goes to the stale backend for good when other nodes have sent it back. That
 * fails if a period of 131 ms ends in between. */
static bool ends_after_one_round(const struct frame *f, uint32_t verdict)
{
	struct frame outer;

	harness_forgive(&h);
	return_from_stale(&outer, f);
	expect_sent(&outer, f, NODE2, 0, 1);
	envelop(&outer, f, 0, 2);
	return verdict_run(&h, &outer) == verdict &&
	       (verdict == XDP_DROP || (to_backend(&outer, f) == STALE && o.ttl != 255));
}

static void an_owners_pin_from_an_earlier_connection_resets_nothing(void **state)
{
	struct frame f, outer;

	(void)state;
	flow(&f, 1000, HF_TCP_ACK);
	pin_beside_silent_home(&f);
	envelop(&outer, &f, 0, 2);
	assert_int_equal(to_backend(&outer, &f), STALE);
	assert_int_equal(o.ttl, 255);
	/* The sender has tried the backends of its own tables, which may be outdated. */
	outer.bytes[outer.l3 + 8] = 255;
	frame_finish(&outer);
	assert_int_equal(to_backend(&outer, &f), STALE);
	assert_int_equal(o.ttl, 255);
	harness_set_host(&h, HOME, true, true);
	return_from_stale(&outer, &f);
	assert_int_equal(to_backend(&outer, &f), HOME);
	harness_set_host(&h, HOME, false, false);
	assert_true(ends_after_one_round(&f, XDP_TX) || ends_after_one_round(&f, XDP_TX));
	/* The pin's backend is cut off, and this node reaches the home. */
	flow(&f, 1001, HF_TCP_ACK);
	pin_beside_silent_home(&f);
	harness_set_host(&h, HOME, true, true);
	harness_set_host(&h, STALE, false, false);
	h.bpf->bss->ever_visible_services[STALE] = UINT32_MAX;
	envelop(&outer, &f, 0, 2);
	assert_int_equal(to_backend(&outer, &f), HOME);
	assert_int_equal(o.ttl, 255);
}

/* The pin's backend has a new lbhost, which has seen no socket of the service yet. */
static void a_node_without_its_agent_asks_about_a_pin_that_was_returned(void **state)
{
	const uint32_t now = verdict_us() / 1000;
	struct frame f, outer;
	__u64 *cell, pin = 0;

	(void)state;
	flow(&f, 1000, HF_TCP_ACK);
	pin_beside_silent_home(&f);
	harness_set_host_facts(&h, STALE, (struct hf_lbhost_flags){ .return_support = true });
	return_from_stale(&outer, &f);
	h.bpf->bss->lbnode_heartbeat_ms = now - 2000;
	assert_int_equal(to_backend(&outer, &f), STALE); /* too young for a record */
	harness_fill_slots(&h, (struct hf_slot){ .backend = STALE, .home = STALE });
	expect_sent(&outer, &f, NODE2, 0, 1);
	harness_fill_slots(&h, (struct hf_slot){ .backend = HOME, .home = HOME });
	cell = hf_flow_find((struct hf_flow_table){ h.flows, h.buckets }, harness_digest(&f), &pin);
	*cell = pin & ~HF_PIN_IDLE_MASK;
	expect_sent(&outer, &f, NODE2, 0, 1);
	h.bpf->bss->lbnode_heartbeat_ms = now + 60000;
	assert_int_equal(to_backend(&outer, &f), STALE);
}

/* After a start, a node may not know yet that the owners' home returns packets. */
static void a_node_without_the_home_does_not_say_that_it_has_tried_it(void **state)
{
	struct frame f, outer;

	(void)state;
	flow(&f, 1000, HF_TCP_ACK);
	pin_beside_silent_home(&f);
	harness_fill_slots(&h, (struct hf_slot){ .backend = HOME });
	return_from_stale(&outer, &f);
	expect_sent(&outer, &f, NODE2, 0, 1);
	assert_int_not_equal(o.ttl, 255);
}

static void a_node_that_is_a_backend_resets_nothing_while_nodes_change(void **state)
{
	struct frame f, unknown, outer;

	(void)state;
	flow(&f, 1000, HF_TCP_ACK);
	flow(&unknown, 1001, HF_TCP_ACK);
	pin_beside_silent_home(&f);
	h.bpf->bss->backend_interface = HARNESS_OTHER_IFINDEX;
	h.bpf->bss->nodes_changed_ns = verdict_us() * 1000;
	assert_true(ends_after_one_round(&f, XDP_DROP) || ends_after_one_round(&f, XDP_DROP));
	envelop(&outer, &unknown, 1, 2);
	expect_dropped(&h, &outer, HF_COUNT_DROP_STRAY);
	h.bpf->bss->ever_visible_services[STALE] = UINT32_MAX;
	harness_set_host(&h, STALE, false, false);
	expect_dropped(&h, &f, HF_COUNT_DROP_STRAY);
	h.bpf->bss->has_failed_over[0] = true;
	assert_int_equal(to_backend(&outer, &unknown), HOME);
	h.bpf->bss->has_failed_over[0] = false;
	h.bpf->bss->nodes_changed_ns -= 11000000000;
	assert_int_equal(to_backend(&f, &f), STALE);
	assert_int_equal(to_backend(&outer, &unknown), HOME);
}

static void a_new_udp_flow_is_pinned_where_it_came_in(void **state)
{
	struct frame f, outer;

	(void)state;
	harness_fill_slots(&h, (struct hf_slot){ .backend = 3, .flags = HF_SLOT_UDP_EXCEPTIONS });
	frame_flow(&f, IPPROTO_UDP, CLIENT4, 1000, VIP4, 7, 0, 10);
	/* As the last owner. */
	envelop(&outer, &f, 1 | SEND_BACK, 3);
	expect_sent(&outer, &f, NODE3, 2, 3);
	/* As the origin. */
	expect_sent(&f, &f, NODE2, SEND_BACK, 1);
	envelop(&outer, &f, 2, 1);
	assert_int_equal(to_backend(&outer, &f), 3);
	harness_fill_slots(&h, (struct hf_slot){ .backend = 4, .flags = HF_SLOT_UDP_EXCEPTIONS });
	assert_int_equal(to_backend(&f, &f), 3);
}

/* The pin's backend would reset a newer connection that is at home. */
static void a_silent_pin_to_a_backend_without_returns_comes_after_the_home(void **state)
{
	struct frame f;
	__u64 *cell, pin = 0;

	(void)state;
	flow(&f, 1000, HF_TCP_ACK);
	pin_beside_silent_home(&f);
	harness_set_host(&h, HOME, true, true);
	harness_set_host(&h, STALE, false, false);
	cell = hf_flow_find((struct hf_flow_table){ h.flows, h.buckets }, harness_digest(&f), &pin);
	*cell = (pin & ~HF_PIN_IDLE_MASK) | HF_PIN_IDLE_SILENT;
	assert_int_equal(to_backend(&f, &f), HOME);
	assert_int_equal(o.ttl, 255);
	*cell = pin & ~HF_PIN_IDLE_MASK;
	assert_int_equal(to_backend(&f, &f), STALE);
}

static void unknown_flows_go_to_the_owner(void **state)
{
	struct frame f;

	(void)state;
	flow(&f, 1000, HF_TCP_ACK);
	expect_sent(&f, &f, NODE2, 0, 1);
	assert_int_equal(harness_counter(&h, HF_COUNT_SECOND_CHANCES), 1);
	assert_int_equal(harness_counter(&h, HF_COUNT_FLOWS_ADOPTED), 0);
	frame_flow(&f, IPPROTO_TCP, CLIENT6, 1000, VIP6, 80, HF_TCP_ACK | HF_TCP_FIN, 100);
	expect_sent(&f, &f, NODE2, 0, 1);
}

static void new_and_known_flows_do_not(void **state)
{
	struct frame f;

	(void)state;
	flow(&f, 1000, HF_TCP_SYN);
	expect_forwarded(&h, &f, &o);
	flow(&f, 1000, HF_TCP_ACK);
	expect_forwarded(&h, &f, &o);
	frame_flow(&f, IPPROTO_UDP, CLIENT4, 1000, VIP4, 7, 0, 10);
	expect_forwarded(&h, &f, &o);
	assert_int_equal(harness_counter(&h, HF_COUNT_SECOND_CHANCES), 0);
}

static void pin(const struct frame *inner, int backend, enum hf_pin_state state)
{
	char name[8];
	uint64_t digest = harness_digest(inner);
	uint32_t home = hf_primary_bucket(digest, h.buckets);

	snprintf(name, sizeof(name), "be%d", backend);
	h.flows[home].pin[0] = hf_pin(digest, harness_backend_id(&h, "p", name), state);
}

/* As a record of the flow does. */
static void keep(const struct frame *inner, int backend)
{
	pin(inner, backend, HF_PIN_ESTABLISHED);
}

static void envelopes_of_known_flows_go_to_their_backends(void **state)
{
	struct frame f, v;

	(void)state;
	for (int backend = 1; backend <= 4; backend++) {
		flow(&f, 1000 + backend, HF_TCP_ACK);
		keep(&f, backend);
		envelop(&v, &f, 0, 2);
		assert_int_equal(to_backend(&v, &f), backend);
		envelop(&v, &f, 1, 3);
		assert_int_equal(to_backend(&v, &f), backend);
	}
	assert_int_equal(harness_counter(&h, HF_COUNT_ENVELOPES_KNOWN), 8);
}

static void envelopes_of_unknown_flows_go_on_once(void **state)
{
	struct frame f, v;

	(void)state;
	flow(&f, 1000, HF_TCP_ACK);
	envelop(&v, &f, 0, 2);
	/* Not back to where it came from. */
	expect_sent(&v, &f, NODE3, 1, 2);
	assert_int_equal(harness_counter(&h, HF_COUNT_ENVELOPES_SENT_ON), 1);
	envelop(&v, &f, 1, 2);
	to_backend(&v, &f);
	assert_int_equal(harness_counter(&h, HF_COUNT_ENVELOPES_UNKNOWN), 1);
	/* And leave no pin. */
	flow(&f, 1000, HF_TCP_ACK);
	expect_sent(&f, &f, NODE2, 0, 1);
}

static void forged_envelopes_are_dropped(void **state)
{
	struct frame f, v;
	uint8_t envelope[20];

	(void)state;
	flow(&f, 1000, HF_TCP_ACK);
	keep(&f, 1);
	for (int byte = 0; byte < 20; byte++) {
		make_envelope(envelope, 0, 0, 2, harness_digest(&f));
		envelope[byte] ^= 0x40;
		wrap(&v, &f, NODE2, envelope);
		expect_dropped(&h, &v,
			       byte < 4 ? HF_COUNT_DROP_ENVELOPE : HF_COUNT_DROP_ENVELOPE_TAG);
	}
	make_envelope(envelope, 0, 0, 2, harness_digest(&f));
	wrap(&v, &f, STRANGE, envelope);
	expect_dropped(&h, &v, HF_COUNT_DROP_TUNNEL);
	/* The tag is that flow's. */
	flow(&f, 1001, HF_TCP_ACK);
	wrap(&v, &f, NODE2, envelope);
	expect_dropped(&h, &v, HF_COUNT_DROP_ENVELOPE_TAG);
	make_envelope(envelope, 2, 0, 2, harness_digest(&f));
	wrap(&v, &f, NODE2, envelope);
	expect_dropped(&h, &v, HF_COUNT_DROP_ENVELOPE);
	/* Nothing inside that is a service's. */
	frame_flow(&f, IPPROTO_TCP, CLIENT4, 1, "192.0.2.1", 22, HF_TCP_ACK, 10);
	make_envelope(envelope, 0, 0, 2, harness_digest(&f));
	wrap(&v, &f, NODE2, envelope);
	assert_int_equal(verdict_run(&h, &v), XDP_DROP);
}

static void nobody_to_ask(void **state)
{
	struct frame f;

	(void)state;
	set_cluster((const uint16_t[]){ 0, 0xffff });
	flow(&f, 1000, HF_TCP_ACK);
	expect_forwarded(&h, &f, &o);
	assert_int_equal(harness_counter(&h, HF_COUNT_FLOWS_ADOPTED), 1);
	/* Both others can't be reached, for now: it is asked again. */
	set_cluster((const uint16_t[]){ 1, 2 });
	table.peer[2].nexthop = table.peer[3].nexthop = 0;
	harness_put_cluster(&h, &table);
	flow(&f, 1001, HF_TCP_ACK);
	expect_forwarded(&h, &f, &o);
	assert_int_equal(harness_counter(&h, HF_COUNT_FLOWS_ADOPTED), 1);
	set_cluster((const uint16_t[]){ 1, 2 });
	expect_sent(&f, &f, NODE2, 0, 1);
}

/* Every slot was another backend's before. */
static void change_slots(bool fresh)
{
	uint32_t key = 0, size = 65537;
	uint32_t inner_id = 0;
	int fd;

	assert_int_equal(
		bpf_map__lookup_elem(h.bpf->maps.pools, &key, 4, &inner_id, sizeof(inner_id), 0),
		0);
	fd = bpf_map_get_fd_by_id(inner_id);
	assert_true(fd >= 0);
	for (uint32_t i = 0; i < size; i++) {
		struct hf_slot slot;

		assert_int_equal(bpf_map_lookup_elem(fd, &i, &slot), 0);
		slot.previous = slot.backend % 4 + 1;
		slot.flags = fresh;
		assert_int_equal(bpf_map_update_elem(fd, &i, &slot, 0), 0);
	}
	close(fd);
}

static void the_last_chance_is_named(void **state)
{
	struct frame f, v;
	int backend;

	(void)state;
	change_slots(false);
	flow(&f, 1000, HF_TCP_ACK);
	envelop(&v, &f, 1, 2);
	backend = to_backend(&v, &f);
	assert_int_equal(o.option_words, 3);
	assert_memory_equal(o.option, "\x01\x02\x17\xc0\xc6\x33\x64",
			    7); /* port 6080, 198.51.100. */
	assert_int_equal(o.option[7] & 0xf0, 16);
	assert_memory_equal(o.option + 8, "\xc0\x00\x02", 3); /* 192.0.2. */
	assert_int_not_equal(o.option[11], backend);
	assert_int_equal(harness_counter(&h, HF_COUNT_LAST_CHANCES), 1);
	/* Of a known flow there is none. */
	keep(&f, 2);
	assert_int_equal(to_backend(&v, &f), 2);
	assert_int_equal(o.option_words, 0);
	/* Nor of a packet that fits only without. */
	frame_flow(&f, IPPROTO_TCP, CLIENT4, 1003, VIP4, 80, HF_TCP_ACK, 1427);
	envelop(&v, &f, 1, 2);
	to_backend(&v, &f);
	assert_int_equal(o.option_words, 0);
	/* Nor in a pool that wants none. */
	harness_apply(&h, CONFIG_OF("", GUE "    last_chance: false\n"));
	change_slots(false);
	flow(&f, 1001, HF_TCP_ACK);
	envelop(&v, &f, 1, 2);
	to_backend(&v, &f);
	assert_int_equal(o.option_words, 0);
	assert_int_equal(harness_counter(&h, HF_COUNT_LAST_CHANCES), 1);
	/* By GUE in a pool of IPIP, whose known flows go by that. */
	harness_apply(&h, CONFIG_OF("", "    last_chance: true\n"));
	change_slots(false);
	flow(&f, 1002, HF_TCP_ACK);
	envelop(&v, &f, 1, 2);
	to_backend(&v, &f);
	assert_true(o.is_gue && o.option_words == 3 && o.destination_port == 6080);
	keep(&f, 2);
	assert_int_equal(to_backend(&v, &f), 2);
	assert_false(o.is_gue);
}

/* Nobody is asked for a flow that no client can have. */
static void forged_sources_are_dropped(void **state)
{
	struct frame f;

	(void)state;
	frame_flow(&f, IPPROTO_TCP, VIP4, 1000, VIP4, 80, HF_TCP_ACK, 0);
	for (int i = 0; i < 3; i++)
		assert_int_equal(verdict_run(&h, &f), XDP_DROP);
	frame_flow(&f, IPPROTO_TCP, "127.0.0.1", 1000, VIP4, 80, HF_TCP_ACK, 0);
	assert_int_equal(verdict_run(&h, &f), XDP_DROP);
	assert_int_equal(harness_counter(&h, HF_COUNT_DROP_SOURCE), 4);
	assert_int_equal(harness_counter(&h, HF_COUNT_SECOND_CHANCES), 0);
}

/* A slot has changed, and again: what was taken for its choice meanwhile may be wrong. */
static void guesses_name_the_other_one(void **state)
{
	struct frame f, v;
	int choice, previous;

	(void)state;
	change_slots(false);
	flow(&f, 1000, HF_TCP_ACK);
	envelop(&v, &f, 1, 2);
	choice = to_backend(&v, &f);
	previous = o.option[11];
	pin(&f, choice, HF_PIN_TENTATIVE);
	assert_int_equal(to_backend(&f, &f), choice);
	assert_int_equal(o.option[11], previous);
	pin(&f, previous, HF_PIN_TENTATIVE);
	assert_int_equal(to_backend(&f, &f), previous);
	assert_int_equal(o.option_words, 3);
	assert_int_equal(o.option[11], choice);
}

static void stateless_flows_leave_no_pin(void **state)
{
	struct frame f;

	(void)state;
	harness_apply(&h, CONFIG_OF(", stateless: true", GUE));
	flow(&f, 1000, HF_TCP_SYN);
	to_backend(&f, &f);
	flow(&f, 1000, HF_TCP_ACK);
	to_backend(&f, &f);
	for (uint32_t i = 0; i < h.buckets; i++)
		for (int j = 0; j < HF_BUCKET_PINS; j++)
			assert_int_equal(h.flows[i].pin[j], 0);
	assert_int_equal(harness_counter(&h, HF_COUNT_FLOWS_NEW), 0);
	assert_int_equal(harness_counter(&h, HF_COUNT_SECOND_CHANCES), 0);
}

static void udp_is_unknown_where_a_slot_is_fresh(void **state)
{
	struct frame f;
	const uint8_t quic[] = { 0xc3, 0, 0, 0, 1 };

	(void)state;
	change_slots(true);
	frame_flow(&f, IPPROTO_UDP, CLIENT4, 1000, VIP4, 7, 0, 20);
	assert_int_equal(verdict_run(&h, &f), XDP_TX);
	assert_int_equal(harness_counter(&h, HF_COUNT_SECOND_CHANCES), 1);
	frame_ethernet(&f);
	frame_ipv4(&f, CLIENT4, VIP4);
	frame_udp(&f, 1001, 7);
	frame_append(&f, quic, sizeof(quic));
	frame_finish(&f);
	expect_forwarded(&h, &f, &o);
	assert_int_equal(harness_counter(&h, HF_COUNT_SECOND_CHANCES), 1);
}

static void fragments_follow_their_first_one(void **state)
{
	struct frame f, first, other, v;
	uint8_t envelope[20];

	(void)state;
	frame_flow(&f, IPPROTO_TCP, CLIENT4, 1000, VIP4, 80, HF_TCP_ACK, 400);
	first = other = f;
	frame_fragment4(&first, 4711, 0, true);
	frame_fragment4(&other, 4711, 60, false);
	assert_int_equal(verdict_run(&h, &first), XDP_TX);
	assert_null(outer_decode(verdict_out, verdict_length, &o));
	assert_true(o.option_words == 5 && o.option[3] == 2);
	make_envelope(envelope, 0, 2, 1, harness_digest(&f));
	assert_memory_equal(o.option, envelope, 20);
	assert_int_equal(verdict_run(&h, &other), XDP_TX);
	assert_null(outer_decode(verdict_out, verdict_length, &o));
	assert_true(o.option_words == 5 && o.option[3] == 2);
	memcpy(envelope, o.option, 20);
	/* The same two, in envelopes here. */
	keep(&f, 3);
	make_envelope(envelope, 0, 2, 2, harness_digest(&f));
	wrap(&v, &first, NODE2, envelope);
	assert_int_equal(to_backend(&v, &first), 3);
}

/* The other node may not have the list yet. */
static void denied_clients_get_no_second_chance(void **state)
{
	struct frame f, v;

	(void)state;
	flow(&f, 1000, HF_TCP_ACK);
	keep(&f, 3);
	envelop(&v, &f, 0, 2);
	assert_int_equal(to_backend(&v, &f), 3);
	harness_apply(&h, CONFIG_OF(", deny: [" CLIENT4 "]", GUE));
	expect_dropped(&h, &v, HF_COUNT_DROP_DENIED);
	flow(&f, 1001, HF_TCP_ACK);
	expect_dropped(&h, &f, HF_COUNT_DROP_DENIED);
}

static void errors_take_a_second_chance(void **state)
{
	struct frame f, e;

	(void)state;
	frame_flow(&f, IPPROTO_TCP, VIP4, 80, CLIENT4, 1000, HF_TCP_ACK, 20);
	frame_ethernet(&e);
	frame_ipv4(&e, "192.0.2.254", VIP4);
	frame_icmp(&e, 3, 4, 1400);
	frame_append(&e, f.bytes + f.l3, f.length - f.l3);
	frame_finish(&e);
	assert_int_equal(verdict_run(&h, &e), XDP_TX);
	assert_null(outer_decode(verdict_out, verdict_length, &o));
	assert_true(o.option_words == 5 && o.option[3] == 1);
	assert_int_equal(harness_counter(&h, HF_COUNT_SECOND_CHANCES), 1);
	assert_int_equal(harness_counter(&h, HF_COUNT_ICMP_ERRORS), 0);
	/* Nobody else is there. */
	set_cluster((const uint16_t[]){ 0, 0 });
	to_backend(&e, &e);
	assert_int_equal(harness_counter(&h, HF_COUNT_ICMP_ERRORS), 1);
	assert_int_equal(harness_counter(&h, HF_COUNT_FLOWS_ADOPTED), 0);
}

static void a_node_that_has_just_lost_its_peers_guesses_nothing(void **state)
{
	struct frame f;

	(void)state;
	harness_fill_slots(&h, (struct hf_slot){ .backend = 3, .flags = HF_SLOT_UDP_EXCEPTIONS });
	table.peer[2].nexthop = table.peer[3].nexthop = 0;
	harness_put_cluster(&h, &table);
	h.bpf->bss->nodes_changed_ns = verdict_us() * 1000;
	frame_flow(&f, IPPROTO_UDP, CLIENT4, 1000, VIP4, 7, 0, 10);
	expect_dropped(&h, &f, HF_COUNT_DROP_STRAY);
	h.bpf->bss->nodes_changed_ns -= 11000000000;
	assert_int_equal(to_backend(&f, &f), 3);
}

/* A node without lbnode might not send them back. */
static void doubtful_packets_are_passed_only_to_nodes_that_send_them_back(void **state)
{
	struct frame tcp, udp;
	uint64_t digest;

	(void)state;
	harness_fill_slots(&h, (struct hf_slot){ .backend = 3 });
	flow(&tcp, 1000, HF_TCP_ACK);
	digest = harness_digest(&tcp);
	hf_flow_put((struct hf_flow_table){ h.flows, h.buckets }, digest,
		    hf_pin_as_silent(hf_pin(digest, STALE, HF_PIN_CLOSING)));
	frame_flow(&udp, IPPROTO_UDP, CLIENT4, 1000, VIP4, 7, 0, 10);
	h.bpf->bss->do_tables_differ[0] = true;
	expect_sent(&tcp, &tcp, NODE2, SEND_BACK, 1);
	expect_sent(&udp, &udp, NODE2, SEND_BACK, 1);
	h.bpf->bss->may_peer_lack_lbnode = true;
	assert_int_equal(to_backend(&tcp, &tcp), STALE);
	assert_int_equal(to_backend(&udp, &udp), 3);
}

/* An answer to the frame's sender would end at that node. */
static void on_one_link_only_the_origin_refuses_a_flow(void **state)
{
	struct frame f, outer, answer;

	(void)state;
	harness_fill_slots(&h, (struct hf_slot){ .backend = HF_NO_BACKEND });
	table.peer[2].is_on_link = table.peer[3].is_on_link = true;
	harness_put_cluster(&h, &table);
	flow(&f, 1000, HF_TCP_ACK);
	envelop(&outer, &f, 1, 3);
	expect_sent(&outer, &f, NODE3, 2, 3);

	flow(&f, 1001, HF_TCP_ACK);
	expect_sent(&f, &f, NODE2, 0, 1);
	envelop(&outer, &f, 2, 1);
	expect_dropped(&h, &outer, HF_COUNT_DROP_NO_BACKEND);
	assert_int_equal(harness_counter(&h, HF_COUNT_REJECTED), 0);
	expect_answered(&h, &f, HF_COUNT_REJECTED, &answer);
	expect_sent(&f, &f, NODE2, 0, 1);
}

static void behind_a_router_the_last_node_refuses_a_flow(void **state)
{
	struct frame f, outer, answer;

	(void)state;
	harness_fill_slots(&h, (struct hf_slot){ .backend = HF_NO_BACKEND });
	flow(&f, 1000, HF_TCP_ACK);
	envelop(&outer, &f, 1, 3);
	expect_answered(&h, &outer, HF_COUNT_REJECTED, &answer);
}

int main(void)
{
#define T(name) cmocka_unit_test_setup_teardown(name, begin, end)
	const struct CMUnitTest tests[] = {
		T(unknown_flows_go_to_the_owner),
		T(an_owners_pin_from_an_earlier_connection_resets_nothing),
		T(a_node_without_its_agent_asks_about_a_pin_that_was_returned),
		T(a_node_without_the_home_does_not_say_that_it_has_tried_it),
		T(a_node_that_is_a_backend_resets_nothing_while_nodes_change),
		T(a_new_udp_flow_is_pinned_where_it_came_in),
		T(a_silent_pin_to_a_backend_without_returns_comes_after_the_home),
		T(new_and_known_flows_do_not),
		T(envelopes_of_known_flows_go_to_their_backends),
		T(envelopes_of_unknown_flows_go_on_once),
		T(forged_envelopes_are_dropped),
		T(nobody_to_ask),
		T(on_one_link_only_the_origin_refuses_a_flow),
		T(behind_a_router_the_last_node_refuses_a_flow),
		T(the_last_chance_is_named),
		T(udp_is_unknown_where_a_slot_is_fresh),
		T(fragments_follow_their_first_one),
		T(denied_clients_get_no_second_chance),
		T(errors_take_a_second_chance),
		T(guesses_name_the_other_one),
		T(forged_sources_are_dropped),
		T(stateless_flows_leave_no_pin),
		T(a_node_that_has_just_lost_its_peers_guesses_nothing),
		T(doubtful_packets_are_passed_only_to_nodes_that_send_them_back),
	};

	return sodium_init() < 0 || cmocka_run_group_tests(tests, NULL, NULL);
}
