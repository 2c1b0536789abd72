// SPDX-License-Identifier: BSD-2-Clause
/* Packets for a VIP that match no service. plan/closed_vips_test.c has which addresses count. */
#include <string.h>

#include "lbnode/plan/core/cluster.h"
#include "lib/packet/base.h"
#include "tests/packet/verdict.h"
#include "tests/unit/unit.h"

#define SELF	  "192.0.2.21"
#define PEER	  "192.0.2.22"
#define NEIGHBOUR "192.0.2.50"

#define CONFIG                                                                     \
	"cluster: {insecure: true}\n"                                              \
	"services:\n"                                                              \
	"  - {address: 203.0.113.0/28, port: 53, protocol: udp, pool: p}\n"        \
	"  - {address: '2001:db8:cafe::/120', port: 53, protocol: udp, pool: p}\n" \
	"pools: [{name: p, backends: [{name: be1, address: " SELF "}]}]\n"

static const struct family {
	const char *client, *vip, *own;
} families[] = { { "198.51.100.7", "203.0.113.1", "203.0.113.2" },
		 { "2001:db8:c1::1", "2001:db8:cafe::1", "2001:db8:cafe::2" } };

static struct harness h;

static struct hf_address address_of(const char *text)
{
	struct hf_address address;

	assert_int_equal(hf_address_parse(text, &address), 0);
	return address;
}

static void join_peer(void)
{
	static uint16_t owners[HF_SHARDS];
	static struct hf_cluster cluster, none;
	static struct hf_cluster_report report = { .self = 1, .node_count = 2, .replicas = 1 };

	report.owners = owners;
	for (int i = 0; i < 2; i++) {
		report.node[i].id = 1 + i;
		report.node[i].address = address_of(i ? PEER : SELF);
	}
	assert_int_equal(hf_cluster_build(&cluster, &report, &none), 0);
	harness_set_cluster(&h, &cluster);
}

static int begin(void **state)
{
	static struct hf_interface_address own[2];

	(void)state;
	harness_open(&h, CONFIG, HF_BUCKETS_MIN);
	for (int i = 0; i < 2; i++)
		own[i].address = address_of(families[i].own);
	h.host = (struct hf_host_facts){ .addresses = own, .address_count = 2 };
	harness_apply(&h, CONFIG);
	join_peer();
	h.bpf->bss->backend_interface = HARNESS_IFINDEX;
	return 0;
}

static int end(void **state)
{
	(void)state;
	harness_close(&h);
	return 0;
}

static void expect_closed(const struct frame *f, bool is_closed)
{
	if (is_closed)
		expect_dropped(&h, f, HF_COUNT_DROP_NO_SERVICE);
	else
		expect_passed(&h, f);
}

static void begin_packet(struct frame *f, const char *from, const char *to)
{
	frame_ethernet(f);
	if (strchr(to, ':'))
		frame_ipv6(f, from, to);
	else
		frame_ipv4(f, from, to);
}

/* With an offset, the UDP header is just payload. */
static void make_fragment(struct frame *f, const char *from, const char *to, uint16_t port,
			  uint16_t offset)
{
	begin_packet(f, from, to);
	if (strchr(to, ':'))
		frame_fragment6(f, port, offset, true);
	frame_udp(f, 1234, port);
	frame_payload(f, 56);
	frame_finish(f);
	if (!strchr(to, ':'))
		frame_fragment4(f, port, offset, true);
}

static void expect_other_ports(const char *client, const char *address, bool are_closed)
{
	struct frame f;

	frame_flow(&f, IPPROTO_TCP, client, 1234, address, 53, HF_TCP_SYN, 0);
	expect_closed(&f, are_closed);
	frame_flow(&f, IPPROTO_TCP, client, 1234, address, 22, HF_TCP_ACK, 100);
	expect_closed(&f, are_closed);
	frame_flow(&f, IPPROTO_UDP, client, 1234, address, 161, 0, 100);
	expect_closed(&f, are_closed);
	f.bytes[f.l3 + (strchr(address, ':') ? 6 : 9)] = IPPROTO_SCTP;
	frame_finish_ip(&f);
	expect_closed(&f, are_closed);
	for (uint16_t offset = 0; offset <= 8; offset += 8) {
		make_fragment(&f, client, address, 161, offset);
		expect_closed(&f, are_closed);
	}
}

static void other_ports_of_a_vip_are_closed(void **state)
{
	(void)state;
	for (const struct family *a = families; a < families + 2; a++)
		expect_other_ports(a->client, a->vip, true);
}

static void the_hosts_own_address_stays_open(void **state)
{
	(void)state;
	for (const struct family *a = families; a < families + 2; a++)
		expect_other_ports(a->client, a->own, false);
}

static void icmp_goes_on(void **state)
{
	struct frame f, quoted, answer;

	(void)state;
	for (const struct family *a = families; a < families + 2; a++) {
		const bool is_ipv6 = strchr(a->vip, ':');

		begin_packet(&f, a->client, a->vip);
		frame_icmp(&f, is_ipv6 ? 128 : 8, 0, 1);
		frame_finish(&f);
		expect_answered(&h, &f, HF_COUNT_ECHO_ANSWERED, &answer);
		frame_flow(&quoted, IPPROTO_UDP, a->vip, 161, a->client, 1234, 0, 0);
		begin_packet(&f, a->client, a->vip);
		frame_icmp(&f, is_ipv6 ? 1 : 3, 0, 0);
		frame_append(&f, quoted.bytes + quoted.l3, quoted.length - quoted.l3);
		frame_finish(&f);
		expect_passed(&h, &f);
	}
	begin_packet(&f, "fe80::1", families[1].vip);
	frame_icmp(&f, 135, 0, 0); /* a neighbour solicitation */
	frame_payload(&f, 16);
	frame_finish(&f);
	expect_passed(&h, &f);
}

/* Sends the packet to this node's own backend: by IPIP, by GUE, and by GUE with private data. */
static void expect_in_tunnels(const char *sender, const struct frame *inner, bool is_closed)
{
	const uint8_t protocol = inner->bytes[inner->l3] >> 4 == 4 ? IPPROTO_IPIP : IPPROTO_IPV6;
	struct frame f;

	for (int words = -1; words <= 1; words++) {
		begin_packet(&f, sender, SELF);
		if (words < 0) {
			f.bytes[f.l3 + 9] = protocol;
		} else {
			frame_udp(&f, 50000, HF_GUE_PORT);
			frame_append(&f, (const uint8_t[8]){ words, protocol }, 4 + 4 * words);
		}
		frame_append(&f, inner->bytes + inner->l3, inner->length - inner->l3);
		(words < 0 ? frame_finish_ip : frame_finish)(&f);
		expect_closed(&f, is_closed);
	}
}

static void a_neighbours_tunnel_reaches_only_services(void **state)
{
	struct frame f;

	(void)state;
	for (const struct family *a = families; a < families + 2; a++) {
		frame_flow(&f, IPPROTO_TCP, a->client, 1234, a->vip, 22, HF_TCP_SYN, 0);
		expect_in_tunnels(NEIGHBOUR, &f, true);
		expect_in_tunnels(PEER, &f, false);
		expect_in_tunnels(SELF, &f, false);
		frame_flow(&f, IPPROTO_UDP, a->client, 1234, a->vip, 53, 0, 10);
		expect_in_tunnels(NEIGHBOUR, &f, false);
		make_fragment(&f, a->client, a->vip, 161, 0);
		expect_in_tunnels(NEIGHBOUR, &f, true);
		make_fragment(&f, a->client, a->vip, 53, 0);
		expect_in_tunnels(NEIGHBOUR, &f, false);
	}
	frame_flow(&f, IPPROTO_TCP, "10.244.1.5", 1234, "10.244.2.5", 22, HF_TCP_SYN, 0);
	expect_in_tunnels(NEIGHBOUR, &f, false); /* an overlay network's */
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(other_ports_of_a_vip_are_closed),
		cmocka_unit_test(the_hosts_own_address_stays_open),
		cmocka_unit_test(icmp_goes_on),
		cmocka_unit_test(a_neighbours_tunnel_reaches_only_services),
	};

	return cmocka_run_group_tests(tests, begin, end);
}
