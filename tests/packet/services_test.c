// SPDX-License-Identifier: BSD-2-Clause
/* What services are for, beside TCP and UDP to one port of one address; and clients whose
 * connections stay together. */
#include <arpa/inet.h>
#include <bpf/bpf.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lib/packet/icmp.h"
#include "tests/packet/verdict.h"
#include "tests/unit/unit.h"

#define HEAD                                                                            \
	"cluster: {insecure: true}\n"                                                   \
	"node: {name: test, addresses: [198.51.100.16/28, '2001:db8:1b::/64']}\n"       \
	"services:\n"                                                                   \
	"  - {address: 203.0.113.0/28, port: 80, protocol: tcp, pool: flows}\n"         \
	"  - {address: 203.0.113.32, port: 5000-5999, protocol: udp, pool: flows}\n"    \
	"  - {address: 203.0.113.33, protocol: esp, pool: clients}\n"                   \
	"  - {address: 203.0.113.33, port: 500, protocol: udp, pool: clients}\n"        \
	"  - {address: 203.0.113.33, port: all, protocol: tcp, pool: clients}\n"        \
	"  - {address: 203.0.113.34, protocol: all, pool: flows}\n"                     \
	"  - {address: '2001:db8:cafe::/64', port: 80, protocol: tcp, pool: clients}\n" \
	"  - {address: '2001:db8:cafe::/64', protocol: sctp, pool: clients}\n"          \
	"pools:\n"                                                                      \
	"  - {name: flows, backends: [" BACKENDS "]}\n"                                 \
	"  - {name: clients, affinity: client, affinity_ipv4: 24, affinity_ipv6: 64,\n" \
	"     affinity_timeout: 0, backends: [" BACKENDS MORE "]}\n"
#define BE(n)	 "{name: be" #n ", address: 192.0.2." #n "}"
#define BACKENDS BE(1) ", " BE(2) ", " BE(3) ", " BE(4)

#define MORE
static const char few[] = HEAD;
#undef MORE
#define MORE ", " BE(5) ", " BE(6) ", " BE(7) ", " BE(8)
static const char many[] = HEAD;

static struct harness h;

static int begin(void **state)
{
	(void)state;
	harness_open(&h, few, HF_BUCKETS_MIN);
	return 0;
}

static int end(void **state)
{
	(void)state;
	harness_close(&h);
	return 0;
}

/* The last byte of the backend's address that the frame goes to. */
static int destination_of(const struct frame *f)
{
	struct outer o;

	expect_forwarded(&h, f, &o);
	return o.destination[3];
}

static int send_flow(uint8_t protocol, const char *from, uint16_t port, const char *to,
		     uint16_t to_port)
{
	struct frame f;

	frame_flow(&f, protocol, from, port, to, to_port, protocol == IPPROTO_TCP ? HF_TCP_SYN : 0,
		   10);
	return destination_of(&f);
}

/* A packet of a protocol without ports, as far as a node can tell. */
static void make_portless(struct frame *f, uint8_t protocol, const char *from, const char *to)
{
	static const uint8_t payload[64] = { 1, 2, 3 };

	frame_ethernet(f);
	if (strchr(to, ':')) {
		frame_ipv6(f, from, to);
		f->bytes[f->l3 + 6] = protocol;
	} else {
		frame_ipv4(f, from, to);
		f->bytes[f->l3 + 9] = protocol;
	}
	frame_append(f, payload, sizeof(payload));
	frame_finish_ip(f);
}

static int send_portless(uint8_t protocol, const char *from, const char *to)
{
	struct frame f;

	make_portless(&f, protocol, from, to);
	return destination_of(&f);
}

static void expect_no_service(uint8_t protocol, const char *to, uint16_t port, bool is_vip)
{
	struct frame f;

	if (port)
		frame_flow(&f, protocol, "192.0.2.99", 1234, to, port, HF_TCP_SYN, 0);
	else
		make_portless(&f, protocol, "192.0.2.99", to);
	if (is_vip)
		expect_dropped(&h, &f, HF_COUNT_DROP_NO_SERVICE);
	else
		expect_passed(&h, &f);
}

static void every_address_of_a_prefix_is_a_vip(void **state)
{
	char vip[16];
	int seen = 0;

	(void)state;
	for (int i = 0; i < 16; i++) {
		snprintf(vip, sizeof(vip), "203.0.113.%d", i);
		seen |= 1 << send_flow(IPPROTO_TCP, "192.0.2.99", 1000, vip, 80);
		assert_int_equal(send_flow(IPPROTO_TCP, "192.0.2.99", 1000, vip, 80),
				 send_flow(IPPROTO_TCP, "192.0.2.99", 1000, vip, 80));
	}
	assert_true(seen & (seen - 1)); /* not all on one backend */
	expect_no_service(IPPROTO_TCP, "203.0.113.16", 80, false);
	expect_no_service(IPPROTO_TCP, "203.0.113.3", 81, true);
}

static void services_have_ranges_of_ports(void **state)
{
	(void)state;
	assert_int_not_equal(send_flow(IPPROTO_UDP, "192.0.2.99", 1, "203.0.113.32", 5000), 0);
	assert_int_not_equal(send_flow(IPPROTO_UDP, "192.0.2.99", 1, "203.0.113.32", 5999), 0);
	expect_no_service(IPPROTO_UDP, "203.0.113.32", 4999, true);
	expect_no_service(IPPROTO_UDP, "203.0.113.32", 6000, true);
	expect_no_service(IPPROTO_TCP, "203.0.113.32", 5000, true);
}

static void other_protocols_go_by_addresses(void **state)
{
	int backend = send_portless(IPPROTO_GRE, "192.0.2.99", "203.0.113.34"), seen = 0;
	char client[16];

	(void)state;
	for (int i = 1; i < 30; i++) {
		snprintf(client, sizeof(client), "192.0.2.%d", i);
		seen |= 1 << send_portless(IPPROTO_GRE, client, "203.0.113.34");
	}
	assert_true(seen & (seen - 1));
	/* It has a pin, as a UDP flow has. */
	harness_apply(&h, many);
	assert_int_equal(send_portless(IPPROTO_GRE, "192.0.2.99", "203.0.113.34"), backend);
	expect_no_service(IPPROTO_GRE, "203.0.113.33", 0, true);
	assert_int_not_equal(send_flow(IPPROTO_TCP, "192.0.2.99", 1, "203.0.113.34", 81), 0);
}

/* All of IPsec, and all connections of a neighbourhood. */
static void a_clients_flows_stay_together(void **state)
{
	char client[16];
	int seen = 0;

	(void)state;
	for (int i = 0; i < 40; i++) {
		int backend;

		snprintf(client, sizeof(client), "198.18.%d.7", i);
		backend = send_portless(IPPROTO_ESP, client, "203.0.113.33");
		seen |= 1 << backend;
		assert_int_equal(send_flow(IPPROTO_UDP, client, 500, "203.0.113.33", 500), backend);
		for (int port = 1; port < 20; port++)
			assert_int_equal(
				send_flow(IPPROTO_TCP, client, 1000 + port, "203.0.113.33", port),
				backend);
		snprintf(client, sizeof(client), "198.18.%d.200", i);
		assert_int_equal(send_flow(IPPROTO_TCP, client, 1, "203.0.113.33", 1), backend);
	}
	assert_true(seen & (seen - 1));
	assert_int_equal(send_flow(IPPROTO_TCP, "2001:db8:c1::1", 1, "2001:db8:cafe::1", 80),
			 send_portless(IPPROTO_SCTP, "2001:db8:c1::2", "2001:db8:cafe:0:7::"));
}

/* What is established stays when the pool changes, and what is new goes together again. */
static void clients_move_as_flows_do(void **state)
{
	int before[40], moved = 0;
	char client[16];

	(void)state;
	harness_apply(&h, few);
	for (int i = 0; i < 40; i++) {
		snprintf(client, sizeof(client), "198.19.%d.7", i);
		before[i] = send_flow(IPPROTO_TCP, client, 1, "203.0.113.33", 21);
	}
	harness_apply(&h, many);
	for (int i = 0; i < 40; i++) {
		struct frame f;
		int now;

		snprintf(client, sizeof(client), "198.19.%d.7", i);
		frame_flow(&f, IPPROTO_TCP, client, 1, "203.0.113.33", 21, HF_TCP_ACK, 0);
		assert_int_equal(destination_of(&f), before[i]);
		now = send_flow(IPPROTO_TCP, client, 2, "203.0.113.33", 21);
		assert_int_equal(send_flow(IPPROTO_TCP, client, 3, "203.0.113.33", 4242), now);
		moved += now != before[i];
	}
	assert_in_range(moved, 5, 35); /* half of them, as the pool has doubled */
}

static void fragments_and_errors_follow(void **state)
{
	static const uint8_t rest[64];
	struct frame f, quoted;
	int backend = send_portless(IPPROTO_ESP, "192.0.2.50", "203.0.113.33");

	(void)state;
	make_portless(&f, IPPROTO_ESP, "192.0.2.50", "203.0.113.33");
	frame_fragment4(&f, 7, 0, true);
	assert_int_equal(destination_of(&f), backend);
	make_portless(&f, IPPROTO_ESP, "192.0.2.50", "203.0.113.33");
	frame_fragment4(&f, 7, 8, false);
	assert_int_equal(destination_of(&f), backend);

	make_portless(&quoted, IPPROTO_ESP, "203.0.113.33", "192.0.2.50");
	frame_ethernet(&f);
	frame_ipv4(&f, "192.0.2.1", "203.0.113.33");
	frame_icmp(&f, HF_ICMP4_UNREACHABLE, HF_ICMP4_TOO_BIG_CODE, 1400);
	frame_append(&f, quoted.bytes + quoted.l3, 28);
	frame_append(&f, rest, sizeof(rest));
	frame_finish(&f);
	assert_int_equal(destination_of(&f), backend);
}

/* Has all services leave the configuration. */
static void leave(void)
{
	struct hf_service_table *table = malloc(sizeof(*table));
	uint32_t zero = 0, id;
	int fd;

	assert_non_null(table);
	assert_int_equal(bpf_map_lookup_elem(bpf_map__fd(h.bpf->maps.services), &zero, &id), 0);
	fd = bpf_map_get_fd_by_id(id);
	assert_int_equal(bpf_map_lookup_elem(fd, &zero, table), 0);
	for (uint32_t i = 0; i < HF_SERVICE_CELLS; i++)
		table->cell[i].is_draining = 1;
	assert_int_equal(bpf_map_update_elem(fd, &zero, table, 0), 0);
	close(fd);
	free(table);
}

static void expect_reset(uint16_t port)
{
	struct frame f, answer;

	frame_flow(&f, IPPROTO_TCP, "192.0.2.77", port, "203.0.113.1", 80, HF_TCP_SYN, 0);
	expect_answered(&h, &f, HF_COUNT_REJECTED, &answer);
}

/* Nor one whose port was another one's, of which this node still has the pin. */
static void a_service_that_leaves_takes_no_connection(void **state)
{
	struct frame f;
	int backend;

	(void)state;
	harness_apply(&h, few);
	backend = send_flow(IPPROTO_TCP, "192.0.2.77", 1, "203.0.113.1", 80);
	frame_flow(&f, IPPROTO_TCP, "192.0.2.77", 1, "203.0.113.1", 80, HF_TCP_ACK, 10);
	assert_int_equal(destination_of(&f), backend);
	send_flow(IPPROTO_TCP, "192.0.2.77", 2, "203.0.113.1", 80);
	leave();
	expect_reset(1);
	expect_reset(3);
	/* What was there goes on, be it a SYN that is sent again. */
	assert_int_equal(destination_of(&f), backend);
	send_flow(IPPROTO_TCP, "192.0.2.77", 2, "203.0.113.1", 80);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(every_address_of_a_prefix_is_a_vip),
		cmocka_unit_test(services_have_ranges_of_ports),
		cmocka_unit_test(other_protocols_go_by_addresses),
		cmocka_unit_test(a_clients_flows_stay_together),
		cmocka_unit_test(clients_move_as_flows_do),
		cmocka_unit_test(fragments_and_errors_follow),
		cmocka_unit_test(a_service_that_leaves_takes_no_connection),
	};

	return cmocka_run_group_tests_name("services", tests, begin, end);
}
