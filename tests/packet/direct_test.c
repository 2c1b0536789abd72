// SPDX-License-Identifier: BSD-2-Clause
/* Backends without a tunnel: their packets, second chances of full size, and changes of kind. */
#include <arpa/inet.h>
#include <sodium.h>
#include <string.h>

#include "lbnode/bpf/maps/flow_table.h"
#include "lbnode/plan/core/cluster.h"
#include "lib/packet/envelope.h"
#include "lib/packet/returns.h"
#include "tests/packet/samples.h"
#include "tests/packet/verdict.h"
#include "tests/unit/unit.h"

#define CLIENT4 "192.0.2.99"
#define CLIENT6 "2001:db8:c1::1"
#define VIP4	"203.0.113.1"
#define VIP6	"2001:db8:cafe::1"
#define FULL	1460 /* bytes of TCP in an IPv4 packet of 1,500 */

#define CONFIG(kind)                                                            \
	"cluster: {insecure: true}\n"                                           \
	"node: {name: test, addresses: [198.51.100.16/28]}\n"                   \
	"services:\n"                                                           \
	"  - {address: 203.0.113.1, port: 80, protocol: tcp, pool: p}\n"        \
	"  - {address: 203.0.113.1, port: 7, protocol: udp, pool: p}\n"         \
	"  - {address: '2001:db8:cafe::1', port: 80, protocol: tcp, pool: p}\n" \
	"pools:\n"                                                              \
	"  - {name: p, encapsulation: " kind ", backends: [{name: be1, address: 192.0.2.1}]}\n"

static const uint8_t macs[12] = { 2, 0, 0, 0, 0, 0xbe, 2, 0, 0, 0, 0, 0x1b };
static struct harness h;
static struct outer o;

static int begin(void **state)
{
	(void)state;
	harness_open(&h, CONFIG("none"), HF_BUCKETS_MIN);
	return 0;
}

static int end(void **state)
{
	(void)state;
	harness_close(&h);
	return 0;
}

/* One other node owns all shards. */
static void add_peer(bool is_on_link)
{
	static const struct hf_cluster nothing;
	static struct hf_cluster table;
	static struct hf_cluster_report news;
	static uint16_t owners[HF_SHARDS];

	news = (struct hf_cluster_report){
		.self = 1, .node_count = 2, .replicas = 1, .owners = owners
	};
	for (uint32_t i = 0; i < HF_SHARDS; i++)
		owners[i] = 1;
	for (uint32_t i = 0; i < 2; i++) {
		news.node[i] = (struct hf_reported_node){ .id = i + 1, .ready = true };
		hf_address_parse(i ? "198.51.100.33" : "198.51.100.17", &news.node[i].address);
	}
	assert_int_equal(hf_cluster_build(&table, &news, &nothing), 0);
	for (uint32_t i = 1; i < HF_MAX_PEERS; i++)
		table.peer[i].is_on_link = is_on_link && table.peer[i].encapsulation;
	harness_set_cluster(&h, &table);
}

/* The packet leaves as it came, behind `l2` bytes that end with the EtherType. */
static void expect_unchanged(const struct frame *f, size_t l2, uint16_t ethertype)
{
	assert_int_equal(verdict_run(&h, f), XDP_TX);
	assert_memory_equal(verdict_out, macs, sizeof(macs));
	assert_int_equal(verdict_out[l2 - 2] << 8 | verdict_out[l2 - 1], ethertype);
	assert_int_equal(verdict_length - l2, f->length - f->l3);
	assert_memory_equal(verdict_out + l2, f->bytes + f->l3, f->length - f->l3);
}

static void set_ethertype(struct frame *f, uint16_t ethertype)
{
	f->bytes[f->l3 - 2] = ethertype >> 8;
	f->bytes[f->l3 - 1] = ethertype;
}

static void only_the_ethernet_header_changes(void **state)
{
	static const uint8_t flags[] = { HF_TCP_SYN, HF_TCP_ACK, HF_TCP_ACK, HF_TCP_ACK };
	struct frame f;

	(void)state;
	for (size_t i = 0; i < sizeof(flags); i++) {
		frame_flow(&f, IPPROTO_TCP, CLIENT4, 1000, VIP4, 80, flags[i], FULL);
		expect_unchanged(&f, ETH_HLEN, ETH_P_IP);
		frame_flow(&f, IPPROTO_TCP, CLIENT6, 1000, VIP6, 80, flags[i], FULL - 20);
		expect_unchanged(&f, ETH_HLEN, ETH_P_IPV6);
	}
}

static void tags_are_those_of_the_backends_vlan(void **state)
{
	struct frame f;

	(void)state;
	frame_ethernet(&f);
	frame_vlan(&f, ETH_P_8021Q, 7);
	frame_ipv4(&f, CLIENT4, VIP4);
	frame_udp(&f, 1000, 7);
	frame_payload(&f, 100);
	frame_finish(&f);
	for (int i = 0; i < 3; i++)
		expect_unchanged(&f, ETH_HLEN, ETH_P_IP);
	harness_set_nexthop(&h, "p", "be1", HARNESS_NEXTHOP_VLAN_TWICE);
	for (int i = 0; i < 3; i++)
		expect_unchanged(&f, ETH_HLEN + 8, ETH_P_IP);
}

static void fragments_go_the_same_way(void **state)
{
	struct frame f;

	(void)state;
	for (uint16_t offset = 0; offset <= 185; offset += 185) {
		frame_flow(&f, IPPROTO_UDP, CLIENT4, 1000, VIP4, 7, 0, 1472);
		frame_fragment4(&f, 42, offset, !offset);
		expect_unchanged(&f, ETH_HLEN, ETH_P_IP);
	}
}

static void a_full_packet_goes_to_its_owner_without_an_envelope(void **state)
{
	struct frame f, answer;

	(void)state;
	add_peer(true);
	frame_flow(&f, IPPROTO_TCP, CLIENT4, 1000, VIP4, 80, HF_TCP_ACK, FULL - 52);
	expect_forwarded(&h, &f, &o);
	assert_int_equal(o.option_words, HF_ENVELOPE_WORDS);
	frame_flow(&f, IPPROTO_TCP, CLIENT4, 1000, VIP4, 80, HF_TCP_ACK, FULL - 51);
	expect_unchanged(&f, ETH_HLEN, HF_BARE_ETHERTYPE);
	add_peer(false); /* a router would drop that frame */
	expect_answered(&h, &f, HF_COUNT_TOO_BIG_TOLD, &answer);
}

static void samples_have_direct_packets_but_no_second_chances(void **state)
{
	struct hf_tap tap = { 0 };
	struct samples s;
	struct frame f;

	(void)state;
	samples_open(&h, &tap);
	frame_flow(&f, IPPROTO_UDP, CLIENT4, 1000, VIP4, 7, 0, 100);
	verdict_run(&h, &f);
	verdict_run(&h, &f);
	s = samples_read();
	assert_true(s.packets == 2 && s.connections == 1 && !s.last.tunnel_end.family);
	assert_true(s.last.bytes == 20 + 8 + 100 && s.last.service->protocol == IPPROTO_UDP);
	add_peer(true);
	frame_flow(&f, IPPROTO_TCP, CLIENT4, 1000, VIP4, 80, HF_TCP_ACK, 0);
	expect_forwarded(&h, &f, &o);
	frame_flow(&f, IPPROTO_TCP, CLIENT4, 1000, VIP4, 80, HF_TCP_ACK, FULL);
	expect_unchanged(&f, ETH_HLEN, HF_BARE_ETHERTYPE);
	assert_int_equal(samples_read().packets, 0);
	set_ethertype(&f, HF_BARE_ETHERTYPE + 1); /* at the last node that is asked */
	expect_unchanged(&f, ETH_HLEN, ETH_P_IP);
	assert_int_equal(samples_read().packets, 1);
	samples_close();
}

static void it_is_passed_on_once_and_never_back(void **state)
{
	struct frame f;

	(void)state;
	add_peer(true);
	frame_flow(&f, IPPROTO_TCP, CLIENT6, 1000, VIP6, 80, HF_TCP_ACK, FULL - 20);
	set_ethertype(&f, HF_BARE_ETHERTYPE);
	expect_unchanged(&f, ETH_HLEN, HF_BARE_ETHERTYPE + 1);
	memcpy(f.bytes + ETH_ALEN, macs, ETH_ALEN); /* from the owner */
	expect_unchanged(&f, ETH_HLEN, ETH_P_IPV6);
	f.bytes[ETH_ALEN + 5]++;
	set_ethertype(&f, HF_BARE_ETHERTYPE + 1);
	expect_unchanged(&f, ETH_HLEN, ETH_P_IPV6);
}

/* As the backend would send back what the node makes of `f`. */
static void make_return(const struct frame *f, struct frame *returned)
{
	struct iphdr sent, ip;

	assert_int_equal(verdict_run(&h, f), XDP_TX);
	*returned = (struct frame){ .length = verdict_length, .l3 = ETH_HLEN + sizeof(ip) };
	memcpy(returned->bytes, verdict_out, verdict_length);
	memcpy(returned->bytes, f->bytes, ETH_HLEN);
	memcpy(&sent, verdict_out + ETH_HLEN, sizeof(sent));
	ip = sent;
	ip.saddr = sent.daddr;
	ip.daddr = sent.saddr;
	ip.ttl = HF_RETURNED_TTL;
	ip.check = hf_checksum_replace(ip.check, htons(sent.ttl << 8), htons(ip.ttl << 8));
	memcpy(returned->bytes + ETH_HLEN, &ip, sizeof(ip));
}

/* An ICMP error would go to that backend, and not to a router. */
static void a_full_packet_that_a_backend_on_the_link_returns_needs_no_envelope(void **state)
{
	struct frame f, returned;

	(void)state;
	harness_open(&h, CONFIG("ipip"), HF_BUCKETS_MIN);
	harness_settle(&h);
	add_peer(true);
	frame_flow(&f, IPPROTO_TCP, CLIENT4, 1000, VIP4, 80, HF_TCP_ACK, FULL - 20);
	make_return(&f, &returned);
	assert_int_equal(verdict_run(&h, &returned), XDP_TX);
	assert_int_equal(verdict_out[ETH_HLEN + 9], IPPROTO_ICMP);
	h.bpf->bss->has_backends_on_link = true;
	expect_unchanged(&returned, ETH_HLEN, HF_BARE_ETHERTYPE);
	set_ethertype(&f, HF_BARE_ETHERTYPE);
	expect_unchanged(&f, ETH_HLEN, HF_BARE_ETHERTYPE + 1);
}

static void other_frames_of_that_ethertype_pass(void **state)
{
	struct frame f;

	(void)state;
	frame_flow(&f, IPPROTO_TCP, CLIENT4, 1000, "203.0.113.2", 80, HF_TCP_ACK, 10);
	set_ethertype(&f, HF_BARE_ETHERTYPE);
	expect_passed(&h, &f);
	memset(f.bytes + f.l3, 0x77, 20);
	expect_passed(&h, &f);
}

static void a_backend_keeps_its_id_when_its_kind_changes(void **state)
{
	const char *const kinds[] = { CONFIG("gue"), CONFIG("none"), CONFIG("ipip"),
				      CONFIG("none") };
	const uint16_t id = harness_backend_id(&h, "p", "be1");
	struct frame f;

	(void)state;
	frame_flow(&f, IPPROTO_UDP, CLIENT4, 1000, VIP4, 7, 0, 100);
	for (int i = 0; i < 4; i++) {
		harness_apply(&h, kinds[i]);
		assert_int_equal(harness_backend_id(&h, "p", "be1"), id);
		if (i % 2) {
			expect_unchanged(&f, ETH_HLEN, ETH_P_IP);
			continue;
		}
		expect_forwarded(&h, &f, &o);
		assert_int_equal(o.is_gue, i == 0);
	}
}

static int take_young(void *digest, void *data, size_t size)
{
	assert_int_equal(size, sizeof(struct hf_early_export));
	memcpy(digest, data, sizeof(uint64_t));
	return 0;
}

static void the_agent_hears_of_each_handshake_once(void **state)
{
	static const uint8_t flags[] = { HF_TCP_SYN, HF_TCP_ACK, HF_TCP_ACK };
	uint64_t digest = 0;
	struct ring_buffer *ring =
		ring_buffer__new(bpf_map__fd(h.bpf->maps.questions), take_young, &digest, NULL);
	struct frame f;

	(void)state;
	for (size_t i = 0; i < sizeof(flags); i++) {
		frame_flow(&f, IPPROTO_TCP, CLIENT4, 1000, VIP4, 80, flags[i], 0);
		expect_unchanged(&f, ETH_HLEN, ETH_P_IP);
		assert_int_equal(ring_buffer__consume(ring), i == 1);
	}
	assert_int_equal(digest, harness_digest(&f));
	ring_buffer__free(ring);
}

int main(void)
{
#define T(name) cmocka_unit_test_setup_teardown(name, begin, end)
	const struct CMUnitTest tests[] = {
		T(only_the_ethernet_header_changes),
		T(tags_are_those_of_the_backends_vlan),
		T(fragments_go_the_same_way),
		T(a_full_packet_goes_to_its_owner_without_an_envelope),
		T(it_is_passed_on_once_and_never_back),
		T(samples_have_direct_packets_but_no_second_chances),
		cmocka_unit_test_teardown(
			a_full_packet_that_a_backend_on_the_link_returns_needs_no_envelope, end),
		T(the_agent_hears_of_each_handshake_once),
		T(other_frames_of_that_ethertype_pass),
		T(a_backend_keeps_its_id_when_its_kind_changes),
	};

	return sodium_init() < 0 || cmocka_run_group_tests(tests, NULL, NULL);
}
