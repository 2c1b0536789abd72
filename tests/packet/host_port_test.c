// SPDX-License-Identifier: BSD-2-Clause
/* A service on another port than the VIP's, through lbhost's real programs: port 80 of the VIPs is
 * 8080 here. Checksums must be as frame_finish() makes them. */
#include <linux/pkt_cls.h>
#include <netinet/in.h>
#include <string.h>
#include <unistd.h>

#include "tests/packet/host.h"
#include "tests/unit/unit.h"

static int begin(void **state)
{
	host_maps_ports = true;
	return host_begin(state);
}

static const char *vip_of(int family)
{
	return family == 4 ? VIP4 : VIP6;
}

static const char *client_of(int family)
{
	return family == 4 ? CLIENT4 : CLIENT6;
}

/* The program makes `wanted` of `f`. */
static void becomes(const struct bpf_program *program, const struct frame *f,
		    const struct frame *wanted)
{
	assert_int_equal(host_run(bpf_program__fd(program), f), (uint32_t)TC_ACT_UNSPEC);
	assert_int_equal(host_out_length, wanted->length);
	assert_memory_equal(host_out, wanted->bytes, wanted->length);
}

static void ports_change_both_ways(void **state)
{
	static const uint8_t protocols[] = { IPPROTO_TCP, IPPROTO_UDP };
	struct frame f, wanted;

	(void)state;
	for (int i = 0; i < 4; i++) {
		int family = i & 1 ? 6 : 4;
		uint8_t protocol = protocols[i >> 1];

		frame_flow(&f, protocol, client_of(family), 8080, vip_of(family), 80, HF_TCP_ACK,
			   33);
		frame_flow(&wanted, protocol, client_of(family), 8080, vip_of(family), 8080,
			   HF_TCP_ACK, 33);
		becomes(host_programs->progs.holdfast_ports, &f, &wanted);
		frame_flow(&f, protocol, vip_of(family), 8080, client_of(family), 80, HF_TCP_ACK,
			   33);
		frame_flow(&wanted, protocol, vip_of(family), 80, client_of(family), 80, HF_TCP_ACK,
			   33);
		becomes(host_programs->progs.holdfast_out, &f, &wanted);
	}
}

static void others_stay(void **state)
{
	struct frame f;

	(void)state;
	frame_flow(&f, IPPROTO_TCP, CLIENT4, 1234, VIP4, 443, HF_TCP_ACK, 33);
	becomes(host_programs->progs.holdfast_ports, &f, &f);
	frame_flow(&f, IPPROTO_TCP, CLIENT4, 1234, BACKEND4, 80, HF_TCP_ACK, 33);
	becomes(host_programs->progs.holdfast_ports, &f, &f);
	frame_flow(&f, IPPROTO_TCP, BACKEND4, 8080, CLIENT4, 1234, HF_TCP_ACK, 33);
	becomes(host_programs->progs.holdfast_out, &f, &f);
	frame_flow(&f, IPPROTO_TCP, VIP4, 80, CLIENT4, 1234, HF_TCP_ACK, 33);
	becomes(host_programs->progs.holdfast_out, &f, &f);
	/* A fragment has ports only if it is the first. */
	frame_flow(&f, IPPROTO_UDP, CLIENT4, 1234, VIP4, 80, 0, 32);
	frame_fragment4(&f, 7, 5, false);
	becomes(host_programs->progs.holdfast_ports, &f, &f);
}

static void first_fragments_change(void **state)
{
	struct frame f;

	(void)state;
	frame_flow(&f, IPPROTO_UDP, CLIENT4, 1234, VIP4, 80, 0, 32);
	frame_fragment4(&f, 7, 0, true);
	assert_int_equal(host_run(bpf_program__fd(host_programs->progs.holdfast_ports), &f),
			 (uint32_t)TC_ACT_UNSPEC);
	assert_int_equal(host_out[f.l4 + 2] << 8 | host_out[f.l4 + 3], 8080);
	frame_ethernet(&f);
	frame_ipv6(&f, VIP6, CLIENT6);
	frame_fragment6(&f, 7, 0, true);
	frame_udp(&f, 8080, 1234);
	frame_payload(&f, 32);
	frame_finish(&f);
	assert_int_equal(host_run(bpf_program__fd(host_programs->progs.holdfast_out), &f),
			 (uint32_t)TC_ACT_UNSPEC);
	assert_int_equal(host_out[f.l4] << 8 | host_out[f.l4 + 1], 80);
}

/* "Port unreachable", or "too big", with the packet that it is about. */
static void error_frame(struct frame *f, int family, bool outward, uint16_t port)
{
	const char *vip = vip_of(family), *client = client_of(family);
	struct frame quoted;

	if (outward)
		frame_flow(&quoted, IPPROTO_UDP, client, 1234, vip, port, 0, 20);
	else
		frame_flow(&quoted, IPPROTO_UDP, vip, port, client, 1234, 0, 20);
	memset(quoted.bytes + quoted.l4 + 6, 0, 2); /* nobody looks at its checksum */
	frame_ethernet(f);
	if (family == 4)
		frame_ipv4(f, outward ? vip : client, outward ? client : vip);
	else
		frame_ipv6(f, outward ? vip : client, outward ? client : vip);
	frame_icmp(f, family == 4 ? 3 : outward ? 1 : 2, family == 4 ? 3 : 0, 1400);
	frame_append(f, quoted.bytes + quoted.l3, quoted.length - quoted.l3);
	frame_finish(f);
}

static void quoted_ports_change(void **state)
{
	struct frame f, wanted;

	(void)state;
	for (int family = 4; family <= 6; family += 2) {
		error_frame(&f, family, false, 80);
		error_frame(&wanted, family, false, 8080);
		becomes(host_programs->progs.holdfast_ports, &f, &wanted);
		error_frame(&f, family, true, 8080);
		error_frame(&wanted, family, true, 80);
		becomes(host_programs->progs.holdfast_out, &f, &wanted);
	}
}

/* The last chance finds the connection's socket, which has the service's port. */
static void connections_are_found(void **state)
{
	static const uint8_t name[] = { 1, 2, 27, 88, 198, 51, 100, 18, 192, 0, 2, 102 };
	struct frame inner, f;
	int fd;

	(void)state;
	for (int family = 4; family <= 6; family += 2) {
		host_client_packet(&inner, family, HF_TCP_ACK);
		host_gue(&f, &inner, NODE4, BACKEND4, 3);
		memcpy(f.bytes + f.l3 + 32, name, sizeof(name));
		assert_int_equal(host_inward(&f), XDP_TX); /* to the backend that is named */
		fd = host_connect(family);
		if (host_is_in_tc) { /* the same program goes on to change the port */
			assert_int_equal(host_inward(&f), XDP_PASS);
			assert_int_equal(host_out_length, inner.length);
		} else {
			host_unwraps(&f, &inner, HF_HOST_DECAPSULATED_GUE);
		}
		close(fd);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(ports_change_both_ways), cmocka_unit_test(others_stay),
		cmocka_unit_test(first_fragments_change), cmocka_unit_test(quoted_ports_change),
		cmocka_unit_test(connections_are_found),
	};

	return cmocka_run_group_tests(tests, begin, host_end);
}
