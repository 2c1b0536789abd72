// SPDX-License-Identifier: BSD-2-Clause
/* What lbhost remembers of a flow (lbhost/bpf/fast_path.h) holds for no other packet than its
 * next. */
#include <arpa/inet.h>
#include <bpf/bpf.h>
#include <sched.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "lib/packet/returns.h"
#include "tests/packet/host.h"
#include "tests/unit/unit.h"

#define PAYLOAD 33
#define TRIES	20 /* a jiffy may end between two packets, but not each time */

struct packet {
	const char *node, *backend, *client, *vip;
	uint16_t port;
	uint32_t sequence;
	bool asks;
};

static const struct packet usual[] = { { NODE4, BACKEND4, CLIENT4, VIP4, 1234, 0, true },
				       { NODE6, BACKEND6, CLIENT6, VIP6, 1234, 0, true } };

/* Whether the packet is given to the kernel, without its tunnel. */
static bool is_unwrapped(const struct packet *p)
{
	const bool is_ipv6 = strchr(p->node, ':');
	const uint32_t sequence = htonl(p->sequence);
	struct frame inner, f;

	frame_flow(&inner, IPPROTO_TCP, p->client, p->port, p->vip, 80, HF_TCP_ACK, PAYLOAD);
	memcpy(inner.bytes + inner.l4 + 4, &sequence, sizeof(sequence));
	host_ipip(&f, &inner, p->node, p->backend);
	f.bytes[f.l3 + (is_ipv6 ? 7 : 8)] = p->asks ? HF_RETURN_TTL : 64;
	if (!is_ipv6)
		frame_finish_ip(&f);
	return host_inward(&f) == XDP_PASS && host_out_length == inner.length;
}

/* Sends the first packet to a connection, closes that, and sends the second one. Returns how often
 * that was unwrapped. */
static int count_followers(int family, const struct packet *first, const struct packet *second)
{
	int count = 0;

	for (int i = 0; i < TRIES; i++) {
		const int connection = host_connect(family);

		assert_true(is_unwrapped(first));
		close(connection);
		count += is_unwrapped(second);
	}
	return count;
}

static void only_the_next_packet_follows(void **state)
{
	(void)state;
	for (int v6 = 0; v6 <= 1; v6++) {
		struct packet next = usual[v6], other[7];

		next.sequence = PAYLOAD;
		assert_true(count_followers(4 + 2 * v6, &usual[v6], &next) > 0);
		for (int i = 0; i < 7; i++)
			other[i] = next;
		other[0].node = v6 ? "2001:db8:1b:2::99" : "198.51.100.33";
		other[1].backend = v6 ? "2001:db8:be:1::2" : "192.0.2.102";
		other[2].client = v6 ? "2001:db8:c1::2" : "203.0.113.131";
		other[3].vip = v6 ? "2001:db8:cafe::11" : "203.0.113.11";
		other[4].port++;
		other[5].sequence++;
		other[6].sequence = 0;
		for (int i = 0; i < 7; i++)
			assert_int_equal(count_followers(4 + 2 * v6, &usual[v6], &other[i]), 0);
	}
}

static void a_packet_that_was_not_looked_for_proves_nothing(void **state)
{
	struct packet kept = usual[0], next = usual[0];

	(void)state;
	kept.asks = false;
	assert_int_equal(count_followers(4, &kept, &next), 0);
	next.sequence = PAYLOAD;
	assert_int_equal(count_followers(4, &kept, &next), 0);
}

static void an_admitted_tunnel_admits_no_other(void **state)
{
	struct packet good = usual[0], bad;
	char address[INET_ADDRSTRLEN];

	(void)state;
	good.asks = false;
	for (int i = 0; i < 3 * 256; i++) { /* so that some have the same entry */
		const char **field[] = { &bad.node, &bad.backend, &bad.vip };

		bad = good;
		snprintf(address, sizeof(address), "198.18.0.%d", i / 3);
		*field[i % 3] = address;
		good.port++;
		assert_true(is_unwrapped(&good));
		assert_false(is_unwrapped(&bad));
		assert_false(is_unwrapped(&bad));
	}
}

static void a_train_ends_though_its_packets_go_on(void **state)
{
	const int connection = host_connect(4);
	struct packet p = usual[0];

	(void)state;
	assert_true(is_unwrapped(&p));
	close(connection);
	do
		p.sequence += PAYLOAD;
	while (is_unwrapped(&p) && p.sequence < 100000 * PAYLOAD);
	p.sequence += PAYLOAD;
	assert_false(is_unwrapped(&p));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(only_the_next_packet_follows),
		cmocka_unit_test(an_admitted_tunnel_admits_no_other),
		cmocka_unit_test(a_packet_that_was_not_looked_for_proves_nothing),
		cmocka_unit_test(a_train_ends_though_its_packets_go_on),
	};
	cpu_set_t one;

	CPU_ZERO(&one);
	CPU_SET(sched_getcpu(), &one);
	sched_setaffinity(0, sizeof(one), &one);
	return cmocka_run_group_tests(tests, host_begin, host_end);
}
