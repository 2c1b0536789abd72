// SPDX-License-Identifier: BSD-2-Clause
#include <arpa/inet.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/bpf/maps/service_key.h"
#include "lbnode/bpf/maps/pin.h"
#include "lbnode/plan/core/tables.h"
#include "tests/unit/unit.h"

static struct hf_service_table table;
static struct hf_config_pool pools[] = { { .table_size = 65537 }, { .table_size = 251 } };
static const uint16_t pool_ids[] = { 7, 9 };
static uint16_t in_order[HF_MAX_SERVICES];

static struct hf_config_service service_of(const char *vips, const char *ports,
					   const char *protocol, uint32_t pool)
{
	struct hf_config_service s = { .pool = pool };

	assert_int_equal(hf_prefix_parse(vips, &s.vips), 0);
	assert_int_equal(hf_ports_parse(ports, &s.port, &s.last_port), 0);
	assert_int_equal(hf_protocol_parse(protocol, &s.protocol), 0);
	return s;
}

static void build(struct hf_config_service *services, uint32_t count)
{
	const struct hf_config config = {
		.services = services, .service_count = count, .pools = pools, .pool_count = 2
	};

	assert_int_equal(hf_service_table_build(&table, &config, in_order, pool_ids), 0);
}

static const struct hf_service *find(const char *address, uint16_t port, uint8_t protocol)
{
	struct hf_packet p = {
		.family = strchr(address, ':') ? 6 : 4,
		.destination_port = htons(port),
		.protocol = protocol,
	};

	assert_int_equal(inet_pton(p.family == 4 ? AF_INET : AF_INET6, address, p.destination), 1);
	return hf_service_find(&table, &p);
}

static bool is_vip(const char *address)
{
	struct hf_packet p = { .family = strchr(address, ':') ? 6 : 4 };

	inet_pton(p.family == 4 ? AF_INET : AF_INET6, address, p.destination);
	return hf_is_vip(&table, p.destination, p.family);
}

static void a_packet_finds_its_service(void **state)
{
	struct hf_config_service services[] = {
		service_of("203.0.113.10", "80", "tcp", 0),
		service_of("203.0.113.10", "all", "udp", 1),
		service_of("2001:db8::10", "443", "tcp", 1),
	};

	(void)state;
	build(services, 3);
	assert_int_equal(find("203.0.113.10", 80, IPPROTO_TCP)->id, 0);
	assert_int_equal(find("203.0.113.10", 80, IPPROTO_TCP)->pool, 7);
	assert_int_equal(find("203.0.113.10", 53, IPPROTO_UDP)->id, 1);
	assert_int_equal(find("203.0.113.10", 65535, IPPROTO_UDP)->table_size, 251);
	assert_int_equal(find("2001:db8::10", 443, IPPROTO_TCP)->id, 2);
	assert_null(find("203.0.113.10", 81, IPPROTO_TCP));
	assert_null(find("203.0.113.11", 80, IPPROTO_TCP));
	assert_null(find("2001:db8::10", 443, IPPROTO_UDP));
	assert_null(find("2001:db8::11", 443, IPPROTO_TCP));
	assert_true(is_vip("203.0.113.10") && is_vip("2001:db8::10"));
	assert_false(is_vip("203.0.113.11") || is_vip("2001:db8::11"));
}

/* An IPv6 address that begins with a VIP's four bytes is another address. */
static void families_do_not_mix(void **state)
{
	struct hf_config_service services[] = { service_of("203.0.113.10", "80", "tcp", 0) };

	(void)state;
	build(services, 1);
	assert_null(find("cb00:710a::", 80, IPPROTO_TCP));
	assert_false(is_vip("cb00:710a::"));
}

/* The limit of 4,096 services, at neighbouring addresses and ports: the worst for a weak hash. */
static void many_services(void **state)
{
	struct hf_config_service *services = calloc(4096, sizeof(*services));
	char address[32], port[8];

	(void)state;
	for (int i = 0; i < 4096; i++) {
		snprintf(address, sizeof(address), "203.0.%d.%d", 112 + i / 1024, i / 4 % 256);
		snprintf(port, sizeof(port), "%d", 80 + i % 4);
		services[i] = service_of(address, port, "tcp", i % 2);
	}
	build(services, 4096);
	for (int i = 0; i < 4096; i++) {
		snprintf(address, sizeof(address), "203.0.%d.%d", 112 + i / 1024, i / 4 % 256);
		assert_int_equal(find(address, 80 + i % 4, IPPROTO_TCP)->id, i);
		assert_null(find(address, 90, IPPROTO_TCP));
	}
	free(services);
}

static const char *const vips[] = {
	"203.0.113.0/28",     "203.0.113.0/24",	    "203.0.113.5",
	"203.0.113.0",	      "203.0.112.0/23",	    "203.0.113.64/26",
	"2001:db8:cafe::/64", "2001:db8:cafe::/48", "2001:db8:cafe::1",
};
static const char *const ports[] = { "80", "443", "all", "1-1023", "80-90", "5000-5999" };
static const char *const protocols[] = { "tcp", "udp", "sctp", "all" };

/* By the words of service_table.h: the more specific, the greater. 0: it is not for this packet. */
static uint64_t rank(const struct hf_config_service *s, const struct hf_address *to, uint16_t port,
		     uint8_t protocol)
{
	bool is_of_all = s->protocol == HF_PROTOCOL_ALL;

	if (!hf_prefix_contains(&s->vips, to) || port < s->port || port > s->last_port ||
	    (s->protocol != protocol && !is_of_all))
		return 0;
	return (uint64_t)s->vips.length << 32 | (65536 - (s->last_port - s->port)) << 1 |
	       !is_of_all;
}

static const struct hf_config_service *find_slowly(const struct hf_config_service *services,
						   uint32_t count, const struct hf_address *to,
						   uint16_t port, uint8_t protocol)
{
	const struct hf_config_service *found = NULL;
	uint64_t best = 0;

	for (uint32_t i = 0; i < count; i++) {
		uint64_t now = rank(&services[i], to, port, protocol);

		if (now > best)
			found = &services[i];
		best = now > best ? now : best;
	}
	return found;
}

static uint32_t pick_services(struct hf_config_service *services, uint32_t most)
{
	uint32_t count = 0;

	for (uint32_t tries = 0; tries < most; tries++) {
		const char *protocol = protocols[rand() % 4];
		bool has_ports = protocol[0] != 's' && protocol[0] != 'a';
		struct hf_config_service s = service_of(
			vips[rand() % 9], has_ports ? ports[rand() % 6] : "all", protocol, 0);
		uint32_t i = 0;

		while (i < count && !hf_config_is_same_service(&services[i], &s))
			i++;
		if (i == count)
			services[count++] = s;
	}
	return count;
}

static void the_most_specific_service_counts(void **state)
{
	static const char *const clients_want[] = { "203.0.113.5",	"203.0.113.0",
						    "203.0.113.77",	"203.0.112.9",
						    "203.0.114.1",	"2001:db8:cafe::1",
						    "2001:db8:cafe::2", "2001:db8:cafe:1::" };
	static const uint16_t wanted_ports[] = { 80, 85, 443, 1023, 1024, 5500, 65535 };
	struct hf_config_service services[40];
	struct hf_address to;

	(void)state;
	srand(1);
	for (int round = 0; round < 300; round++) {
		uint32_t count = pick_services(services, 1 + rand() % 40);

		build(services, count);
		for (int i = 0; i < 8 * 7 * 4; i++) {
			const char *address = clients_want[i % 8];
			uint8_t protocol = (uint8_t[]){ 6, 17, 132, 50 }[i / 8 % 4];
			uint16_t port = protocol == 6 || protocol == 17 ? wanted_ports[i / 32] : 0;
			const struct hf_config_service *expected;
			const struct hf_service *found = find(address, port, protocol);

			hf_address_parse(address, &to);
			expected = find_slowly(services, count, &to, port, protocol);
			assert_int_equal(found ? found->id : -1,
					 expected ? expected - services : -1);
			if (expected)
				assert_true(is_vip(address));
		}
	}
}

/* Nodes answer pings, and tunnels must not come from clients. */
static void all_protocols_are_not_those_of_nodes(void **state)
{
	struct hf_config_service services[] = { service_of("203.0.113.10", "all", "all", 0) };

	(void)state;
	build(services, 1);
	assert_non_null(find("203.0.113.10", 0, IPPROTO_ESP));
	assert_null(find("203.0.113.10", 0, IPPROTO_ICMP));
	assert_null(find("203.0.113.10", 0, IPPROTO_IPIP));
}

/* What leaves the configuration takes nothing from what is still there, or has come. */
static void who_leaves_comes_last(void **state)
{
	struct hf_config_service services[] = { service_of("203.0.113.0/28", "80", "tcp", 0) };
	struct hf_config_service wide = service_of("203.0.113.5", "1-100", "tcp", 1);
	struct hf_service left = hf_service_key(&wide);

	(void)state;
	build(services, 1);
	left.is_draining = 1;
	assert_true(hf_service_table_add(&table, &left));
	assert_false(find("203.0.113.5", 80, IPPROTO_TCP)->is_draining);
	assert_true(find("203.0.113.5", 81, IPPROTO_TCP)->is_draining);
	assert_null(find("203.0.113.6", 81, IPPROTO_TCP));
}

static void the_flow_table_is_as_large_as_was_asked(void **state)
{
	(void)state;
	assert_int_equal(hf_flow_buckets(1), HF_BUCKETS_MIN);
	assert_int_equal(hf_flow_buckets(340000), HF_BUCKETS_MIN);
	assert_int_equal(hf_flow_buckets(1000000), 187520);
	assert_int_equal(hf_flow_buckets(64000000), 12000000);
}

static void ids_last_over_reloads(void **state)
{
	static struct hf_service_ids ids;
	struct hf_config_service services[] = {
		service_of("203.0.113.10", "80", "tcp", 0),
		service_of("203.0.113.10", "80", "udp", 0),
		service_of("203.0.113.11", "80", "tcp", 0),
	};
	struct hf_config config = { .services = services, .service_count = 3 };
	uint16_t first[3], second[3];
	bool is_new[3];

	(void)state;
	hf_service_ids_assign(&ids, &config, first, is_new);
	assert_true(is_new[0] && is_new[1] && is_new[2]);
	assert_true(first[0] != first[1] && first[1] != first[2] && first[0] != first[2]);
	/* The first goes, another comes before the rest. */
	services[0] = services[1];
	services[1] = service_of("2001:db8::1", "80", "tcp", 0);
	hf_service_ids_assign(&ids, &config, second, is_new);
	assert_int_equal(second[0], first[1]);
	assert_int_equal(second[2], first[2]);
	assert_true(!is_new[0] && is_new[1] && !is_new[2]);
	assert_int_equal(second[1], first[0]);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(ids_last_over_reloads),
		cmocka_unit_test(a_packet_finds_its_service),
		cmocka_unit_test(families_do_not_mix),
		cmocka_unit_test(many_services),
		cmocka_unit_test(the_most_specific_service_counts),
		cmocka_unit_test(all_protocols_are_not_those_of_nodes),
		cmocka_unit_test(who_leaves_comes_last),
		cmocka_unit_test(the_flow_table_is_as_large_as_was_asked),
	};

	for (int i = 0; i < HF_MAX_SERVICES; i++)
		in_order[i] = i;
	return cmocka_run_group_tests_name("service table", tests, NULL, NULL);
}
