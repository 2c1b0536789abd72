// SPDX-License-Identifier: BSD-2-Clause
/* The programs for a host's own connections to VIPs. All packets pass the loopback device. */
#include <bpf/bpf.h>
#include <linux/pkt_cls.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "hairpin.skel.h"
#include "lib/base/time.h"
#include "lib/hairpin/tables.h"
#include "lib/net/protocol.h"
#include "tests/frame.h"
#include "tests/packet/sockets.h"
#include "tests/unit/unit.h"

#define MTU		       1500
#define TEST_CHECKSUM_COMPLETE 4 /* BPF_F_TEST_SKB_CHECKSUM_COMPLETE */

struct addresses {
	const char *own, *vip, *neighbour_vip, *prefix, *router;
	uint8_t unreachable; /* the ICMP type */
};

static const struct addresses families[] = {
	{ "192.0.2.21", "203.0.113.10", "203.0.113.11", "203.0.113.0/24", "192.0.2.1", 3 },
	{ "2001:db8::21", "2001:db8:cafe::10", "2001:db8:cafe::11", "2001:db8:cafe::/64",
	  "2001:db8::1", 1 },
};

#define EACH_FAMILY(a) for (const struct addresses *(a) = families; (a) < families + 2; (a)++)

static struct hairpin_bpf *programs;
static struct frame out;

static struct hf_prefix prefix_of(const char *text)
{
	struct hf_prefix prefix;

	assert_int_equal(hf_prefix_parse(text, &prefix), 0);
	return prefix;
}

/* The namespace has no route to a node, so the loader leaves this path as it is. */
static void add_path(const char *vips, const char *own)
{
	const struct hf_prefix prefix = prefix_of(vips), source = prefix_of(own);
	struct hf_hairpin_vip vip = {
		.prefix = { HF_HAIRPIN_FAMILY_BITS + prefix.length, prefix.address.family },
		.ifindex = 1,
		.mtu = MTU,
		.listed_at_s = hf_now().ms / 1000,
	};

	memcpy(vip.prefix.address, prefix.address.word, sizeof(vip.prefix.address));
	memcpy(vip.source, source.address.word, sizeof(vip.source));
	assert_int_equal(
		bpf_map_update_elem(bpf_map__fd(programs->maps.hairpin_vips), &vip.prefix, &vip, 0),
		0);
}

static void set_lifetime(uint32_t lifetime_s)
{
	const struct hf_hairpin_lease lease = { .lifetime_s = lifetime_s };

	bpf_map_update_elem(bpf_map__fd(programs->maps.hairpin_lease), &(uint32_t){ 0 }, &lease, 0);
}

static void set_roles(const struct hf_role_entry *entries, uint32_t count)
{
	struct hf_service_roles *roles = hf_service_roles_new(count);

	for (uint32_t i = 0; i < count; i++) {
		roles->entry[i] = entries[i];
		roles->entry[i].may_be_local = true;
	}
	hf_service_roles_sort(roles);
	hf_hairpin_write_roles(programs->obj, roles);
	free(roles);
}

static struct hf_role_entry service(const char *vips, uint16_t port, uint16_t last_port,
				    uint8_t protocol, enum hf_service_role role)
{
	return (struct hf_role_entry){ .vips = prefix_of(vips),
				       .port = port,
				       .last_port = last_port,
				       .protocol = protocol,
				       .role = role };
}

static void set_role(const struct addresses *a, enum hf_service_role role)
{
	const struct hf_role_entry web = service(a->vip, 80, 80, HF_PROTOCOL_ALL, role);

	set_roles(&web, 1);
}

static int begin(void **state)
{
	(void)state;
	sockets_enter_namespace();
	programs = hairpin_bpf__open_and_load();
	assert_non_null(programs);
	set_lifetime(HF_HAIRPIN_FOREVER);
	EACH_FAMILY (a) {
		add_path(a->vip, a->own);
		add_path(a->prefix, a->own);
	}
	return 0;
}

static int end(void **state)
{
	(void)state;
	hairpin_bpf__destroy(programs);
	return 0;
}

static int run(const struct bpf_program *program, const struct frame *f)
{
	LIBBPF_OPTS(bpf_test_run_opts, options, .data_in = f->bytes, .data_size_in = f->length,
		    .data_out = out.bytes, .data_size_out = sizeof(out.bytes));
	int err;

	/* As from a card that reports the packet's sum. Kernels before 6.11 can't check that. */
	options.flags = program == programs->progs.holdfast_reply ? TEST_CHECKSUM_COMPLETE : 0;
	err = bpf_prog_test_run_opts(bpf_program__fd(program), &options);
	options.flags = 0;
	if (err == -EINVAL)
		err = bpf_prog_test_run_opts(bpf_program__fd(program), &options);
	assert_int_equal(err, 0);
	out.length = options.data_size_out;
	return (int)options.retval;
}

static int send_packet(uint8_t protocol, const char *from, uint16_t own_port, const char *to,
		       uint16_t port, uint8_t flags)
{
	struct frame f;

	frame_flow(&f, protocol, from, own_port, to, port, flags, 5);
	return run(programs->progs.holdfast_local, &f);
}

static int receive_packet(uint8_t protocol, const char *from, uint16_t port, const char *to,
			  uint16_t own_port)
{
	struct frame f;

	frame_flow(&f, protocol, from, port, to, own_port, HF_TCP_ACK, 5);
	return run(programs->progs.holdfast_reply, &f);
}

static void check_frame(const struct frame *expected)
{
	assert_int_equal(out.length, expected->length);
	assert_memory_equal(out.bytes + ETH_HLEN, expected->bytes + ETH_HLEN,
			    out.length - ETH_HLEN);
}

static void check_packet(uint8_t protocol, const char *from, uint16_t from_port, const char *to,
			 uint16_t to_port, uint8_t flags)
{
	struct frame expected;

	frame_flow(&expected, protocol, from, from_port, to, to_port, flags, 5);
	check_frame(&expected);
}

/* The source port of the last IPv4 packet. */
static uint16_t sent_port(void)
{
	const uint8_t *l4 = out.bytes + ETH_HLEN + sizeof(struct iphdr);

	return l4[0] << 8 | l4[1];
}

static bool leaves(uint8_t protocol, const char *vip, uint16_t port)
{
	static uint16_t own_port = 20000;

	return send_packet(protocol, vip, own_port++, vip, port, HF_TCP_SYN) == TC_ACT_REDIRECT;
}

static void flow_leaves_from_own_address_and_gets_replies(void **state)
{
	(void)state;
	EACH_FAMILY (a)
		for (int p = IPPROTO_TCP; p <= IPPROTO_UDP; p += IPPROTO_UDP - IPPROTO_TCP) {
			set_role(a, HF_ROLE_NONE);
			assert_int_equal(send_packet(p, a->vip, 40000, a->vip, 80, HF_TCP_SYN),
					 TC_ACT_REDIRECT);
			check_packet(p, a->own, 40000, a->vip, 80, HF_TCP_SYN);
			assert_int_equal(receive_packet(p, a->vip, 80, a->own, 40000),
					 TC_ACT_REDIRECT);
			check_packet(p, a->vip, 80, a->vip, 40000, HF_TCP_ACK);
			set_role(a, HF_ROLE_SERVING);
			assert_int_equal(send_packet(p, a->vip, 40000, a->vip, 80, HF_TCP_ACK),
					 TC_ACT_REDIRECT);
			assert_false(leaves(p, a->vip, 80));
		}
}

static void most_specific_service_counts(void **state)
{
	(void)state;
	EACH_FAMILY (a) {
		const struct hf_role_entry services[] = {
			service(a->vip, 1500, 1500, IPPROTO_TCP, HF_ROLE_NONE),
			service(a->vip, 1500, 1500, HF_PROTOCOL_ALL, HF_ROLE_SERVING),
			service(a->vip, 1024, 2047, IPPROTO_TCP, HF_ROLE_SERVING),
			service(a->vip, 1001, 2999, IPPROTO_TCP, HF_ROLE_DRAINING),
			service(a->prefix, 0, 4000, IPPROTO_UDP, HF_ROLE_NONE),
		};

		set_roles(services, 5);
		for (uint16_t port = 990; port < 3010; port++)
			assert_int_equal(leaves(IPPROTO_TCP, a->vip, port),
					 port == 1500 || (port >= 1001 && port < 1024) ||
						 (port > 2047 && port <= 2999));
		assert_false(leaves(IPPROTO_UDP, a->vip, 1500));
		assert_true(leaves(IPPROTO_UDP, a->vip, 1501));
		assert_true(leaves(IPPROTO_UDP, a->neighbour_vip, 1500));
		assert_false(leaves(IPPROTO_UDP, a->vip, 4001));
		set_roles(services, 0);
		assert_false(leaves(IPPROTO_TCP, a->vip, 1500));
	}
}

static void all_stays_without_nodes(void **state)
{
	(void)state;
	set_role(families, HF_ROLE_NONE);
	set_lifetime(0);
	assert_false(leaves(IPPROTO_TCP, families->vip, 80));
	assert_false(leaves(IPPROTO_UDP, families->vip, 80));
}

/* The VIP has become local in the middle of a connection. */
static void connection_needs_no_entry(void **state)
{
	(void)state;
	EACH_FAMILY (a) {
		const int client = sockets_connect(IPPROTO_TCP, a->own, 40000, a->vip, 80);
		const int server = sockets_connect(IPPROTO_TCP, a->vip, 80, a->own, 40002);

		set_role(a, HF_ROLE_NONE);
		assert_int_equal(receive_packet(IPPROTO_TCP, a->vip, 80, a->own, 40000),
				 TC_ACT_REDIRECT);
		assert_int_equal(send_packet(IPPROTO_TCP, a->own, 40000, a->vip, 80, HF_TCP_ACK),
				 TC_ACT_REDIRECT);
		check_packet(IPPROTO_TCP, a->own, 40000, a->vip, 80, HF_TCP_ACK);
		assert_int_equal(send_packet(IPPROTO_TCP, a->own, 40002, a->vip, 80, HF_TCP_ACK),
				 TC_ACT_UNSPEC);
		close(client);
		close(server);
	}
}

static void two_clients_with_one_port_stay_apart(void **state)
{
	const struct addresses *a = families;
	uint16_t port;

	(void)state;
	set_role(a, HF_ROLE_NONE);
	send_packet(IPPROTO_TCP, a->own, 40000, a->vip, 80, HF_TCP_SYN);
	send_packet(IPPROTO_TCP, a->vip, 40000, a->vip, 80, HF_TCP_SYN);
	port = sent_port();
	assert_int_not_equal(port, 40000);
	check_packet(IPPROTO_TCP, a->own, port, a->vip, 80, HF_TCP_SYN);
	receive_packet(IPPROTO_TCP, a->vip, 80, a->own, port);
	check_packet(IPPROTO_TCP, a->vip, 80, a->vip, 40000, HF_TCP_ACK);
	receive_packet(IPPROTO_TCP, a->vip, 80, a->own, 40000);
	check_packet(IPPROTO_TCP, a->vip, 80, a->own, 40000, HF_TCP_ACK);
}

static void repeated_syn_gets_another_port(void **state)
{
	const struct addresses *a = families;
	uint16_t port;

	(void)state;
	set_role(a, HF_ROLE_NONE);
	send_packet(IPPROTO_TCP, a->vip, 40000, a->vip, 80, HF_TCP_SYN);
	send_packet(IPPROTO_TCP, a->vip, 40000, a->vip, 80, HF_TCP_SYN);
	port = sent_port();
	assert_int_equal(receive_packet(IPPROTO_TCP, a->vip, 80, a->own, 40000), TC_ACT_UNSPEC);
	receive_packet(IPPROTO_TCP, a->vip, 80, a->own, port);
	check_packet(IPPROTO_TCP, a->vip, 80, a->vip, 40000, HF_TCP_ACK);
}

static void only_own_flows_reach_the_loopback_device(void **state)
{
	(void)state;
	EACH_FAMILY (a) {
		set_role(a, HF_ROLE_NONE);
		send_packet(IPPROTO_UDP, a->own, 40000, a->vip, 80, 0);
		assert_int_equal(receive_packet(IPPROTO_UDP, a->own, 40000, a->vip, 80),
				 TC_ACT_REDIRECT);
		assert_int_equal(receive_packet(IPPROTO_UDP, a->own, 40001, a->vip, 80),
				 TC_ACT_SHOT);
		assert_int_equal(receive_packet(IPPROTO_UDP, a->vip, 80, a->own, 40001),
				 TC_ACT_UNSPEC);
		assert_int_equal(receive_packet(IPPROTO_UDP, a->router, 80, a->own, 40000),
				 TC_ACT_UNSPEC);
	}
}

static void write_error(struct frame *f, const struct addresses *a, const char *client)
{
	struct frame quoted;

	frame_flow(&quoted, IPPROTO_UDP, client, 40000, a->vip, 80, 0, 5);
	memset(quoted.bytes + quoted.l4 + offsetof(struct udphdr, check), 0, 2);
	frame_ethernet(f);
	(a == families ? frame_ipv4 : frame_ipv6)(f, a->router, client);
	frame_icmp(f, a->unreachable, 1, 0);
	frame_append(f, quoted.bytes + quoted.l3, quoted.length - quoted.l3);
	frame_finish(f);
}

static void error_reaches_the_client(void **state)
{
	struct frame error, expected;

	(void)state;
	EACH_FAMILY (a) {
		set_role(a, HF_ROLE_NONE);
		write_error(&error, a, a->own);
		write_error(&expected, a, a->vip);
		assert_int_equal(run(programs->progs.holdfast_reply, &error), TC_ACT_UNSPEC);
		send_packet(IPPROTO_UDP, a->vip, 40000, a->vip, 80, 0);
		assert_int_equal(run(programs->progs.holdfast_reply, &error), TC_ACT_REDIRECT);
		check_frame(&expected);
	}
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(flow_leaves_from_own_address_and_gets_replies),
		TEST(most_specific_service_counts),
		TEST(all_stays_without_nodes),
		TEST(connection_needs_no_entry),
		TEST(two_clients_with_one_port_stay_apart),
		TEST(repeated_syn_gets_another_port),
		TEST(only_own_flows_reach_the_loopback_device),
		TEST(error_reaches_the_client),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
