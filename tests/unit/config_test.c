// SPDX-License-Identifier: BSD-2-Clause
#include <errno.h>
#include <string.h>

#include "lib/config/values.h"
#include "tests/unit/config_file.h"
#include "tests/unit/unit.h"

static void a_good_file(void **state)
{
	const char text[] = HEAD SERVICES POOL;

	(void)state;
	assert_int_equal(config_read(text, strlen(text)), 0);
	assert_string_equal(config->node.name, "lb1");
	assert_int_equal(config->timeouts.udp_ms, 30000);
	assert_int_equal(config->timeouts.tcp_embryonic_ms, 60000);
	assert_int_equal(config->flows, 2000000);
	assert_int_equal(config->services[0].port, 80);
	assert_int_equal(config->services[0].pool, 0);
	assert_int_equal(config->pools[0].table_size, 65537);
	assert_int_equal(config->pools[0].backends[0].weight, 100);
	assert_int_equal(config->pools[0].backends[0].port, 0);
	hf_config_free(config);
}

static void the_example(void **state)
{
	(void)state;
	if (hf_config_load(HF_SOURCE_DIR "/docs/holdfast.yaml", &config, &config_error) < 0)
		fail_msg("%s", config_error.text);
	assert_true(config->service_count >= 4);
	assert_int_equal(config->pools[0].backends[2].port, 8080);
	hf_config_free(config);
}

#define BGP(keys) HEAD SERVICES POOL "bgp: {local_as: 64512" keys "}\n"

static void announcements(void **state)
{
	const char plain[] = BGP("");
	const char full[] = BGP(", peers: [spine1, spine2], lease_time: 2.5, hold_down: 0, "
				"drain_time: 30, drain_prepend: 3, drain_med: 200, on_all_down: "
				"withdraw, ucmp: false, include: /etc/bird/holdfast/v.conf, "
				"device: vip0, bird_socket: /run/b.ctl, vip_nodes: 3");

	(void)state;
	assert_int_equal(config_read(HEAD SERVICES POOL, strlen(HEAD SERVICES POOL)), 0);
	assert_int_equal(config->bgp.local_as, 0);
	assert_int_equal(config->pools[0].min_backends, 1);
	hf_config_free(config);
	assert_int_equal(config_read(plain, sizeof(plain) - 1), 0);
	assert_int_equal(config->bgp.local_as, 64512);
	assert_int_equal(config->bgp.lease_time_ms, 10000);
	assert_int_equal(config->bgp.drain_med, -1);
	assert_int_equal(config->bgp.on_all_down, HF_CONFIG_ON_ALL_DOWN_ANNOUNCE);
	assert_int_equal(config->bgp.ucmp, true);
	assert_string_equal(config->bgp.include, HF_CONFIG_BIRD_INCLUDE);
	assert_int_equal(config->services[0].vip_nodes, 0);
	hf_config_free(config);
	assert_int_equal(config_read(full, sizeof(full) - 1), 0);
	assert_int_equal(config->bgp.lease_time_ms, 2500);
	assert_int_equal(config->bgp.drain_prepend, 3);
	assert_int_equal(config->bgp.drain_med, 200);
	assert_int_equal(config->bgp.peer_count, 2);
	assert_string_equal(config->bgp.device, "vip0");
	assert_int_equal(config->services[0].vip_nodes, 3);
	hf_config_free(config);
	config_refuse(HEAD SERVICES POOL "metrics: {port: 65534}\n", 9, "metrics.port",
		      "0 to 65533");
	config_refuse(HEAD SERVICES POOL "metrics: {address: here}\n", 9, "metrics.address",
		      "not an address");
	config_refuse(HEAD SERVICES POOL "bgp: {peers: [a]}\n", 9, "local_as", "required");
	config_refuse(BGP(", on_all_down: maybe"), 9, "on_all_down", "announce or withdraw");
	config_refuse(BGP(", lease_time: 0.1"), 9, "bgp.lease_time", "0.5 to");
	config_refuse(BGP(", aggregates: [203.0.113.1/24]"), 9, "bgp.aggregates", "not a prefix");
	config_refuse(BGP(", aggregates: [0.0.0.0/0]"), 9, "bgp.aggregates", "not a prefix");
	config_refuse(BGP(", drain_prepend: 11"), 9, "bgp.drain_prepend", "0 to 10");
	config_refuse(BGP(", vip_nodes: 1"), 9, "bgp.vip_nodes", "2 to 32, or all");
	config_refuse(BGP(", include: vips.conf"), 9, "bgp.include", "full path");
	config_refuse(BGP(", include: /x/vips"), 9, "bgp.include", "end with .conf");
	config_refuse(BGP(", device: holdfast-too-long"), 9, "bgp.device", "not a name");
	config_refuse(BGP(", peers: ['a b']"), 9, "bgp.peers[0]", "not the name of a session");
	config_refuse(HEAD SERVICES POOL "bgp: {local_as: 0}\n", 9, "bgp.local_as", "1 to");
	config_refuse(CHECKED("min_backends: 0"), 9, "min_backends", "1 to");
}

#define STEADY(keys) BGP(", steady: {" keys "}")

static void virtual_next_hops(void **state)
{
	const char full[] = STEADY("next_hops: 16, prefix: 192.0.2.64/28, "
				   "prefix_ipv6: '2001:db8::40/124'");
	char text[HF_ADDRESS_TEXT];
	struct hf_address last;

	(void)state;
	assert_int_equal(config_read(full, sizeof(full) - 1), 0);
	assert_int_equal(config->bgp.steady.next_hops, 16);
	last = hf_prefix_address(&config->bgp.steady.prefix_ipv4, 15);
	assert_string_equal(hf_address_format(&last, text), "192.0.2.79");
	last = hf_prefix_address(&config->bgp.steady.prefix_ipv6, 15);
	assert_string_equal(hf_address_format(&last, text), "2001:db8::4f");
	hf_config_free(config);
	config_refuse(STEADY("prefix: 192.0.2.64/28"), 9, "next_hops", "required");
	config_refuse(STEADY("next_hops: 16"), 9, "bgp.steady", "needs prefix");
	config_refuse(BGP(", vip_nodes: 3, steady: {next_hops: 4, prefix: 192.0.2.64/28}"), 9,
		      "bgp.steady", "vip_nodes is 3; remove one");
	config_refuse(STEADY("next_hops: 65, prefix: 192.0.2.0/25"), 9, "next_hops", "2 to 64");
	config_refuse(STEADY("next_hops: 17, prefix: 192.0.2.64/28"), 9, "prefix", "16 addresses");
	config_refuse(STEADY("next_hops: 4, prefix: 192.0.2.65/28"), 9, "prefix",
		      "beyond its length");
	config_refuse(STEADY("next_hops: 4, prefix: '2001:db8::/64'"), 9, "prefix",
		      "not an IPv4 prefix");
	config_refuse(STEADY("next_hops: 4, prefix: 203.0.113.0/28"), 9, "prefix", "a service");
}

#define CLUSTER(keys, node) \
	"cluster: {insecure: true, " keys "}\nnode: {name: lb1" node "}\n" SERVICES POOL

static void clusters(void **state)
{
	const char good[] = CLUSTER("name: prod, port: 7000, owners: 3, seeds: [lb1.example.net, "
				    "'lb2:7001', 192.0.2.1, '192.0.2.2:7002', '2001:db8::1', "
				    "'[2001:db8::2]', '[2001:db8::3]:7003']",
				    ", gossip_address: 192.0.2.11, weight: 7");
	static const struct {
		const char *host;
		uint16_t port;
	} seeds[] = {
		{ "lb1.example.net", 7000 }, { "lb2", 7001 },	      { "192.0.2.1", 7000 },
		{ "192.0.2.2", 7002 },	     { "2001:db8::1", 7000 }, { "2001:db8::2", 7000 },
		{ "2001:db8::3", 7003 },
	};

	(void)state;
	assert_int_equal(config_read(good, sizeof(good) - 1), 0);
	assert_string_equal(config->cluster.name, "prod");
	assert_int_equal(config->cluster.port, 7000);
	assert_int_equal(config->cluster.owners, 3);
	assert_int_equal(config->node.weight, 7);
	assert_int_equal(config->node.gossip_address.family, 4);
	assert_int_equal(config->cluster.seed_count, 7);
	for (int i = 0; i < 7; i++) {
		assert_string_equal(config->cluster.seeds[i].host, seeds[i].host);
		assert_int_equal(config->cluster.seeds[i].port, seeds[i].port);
	}
	hf_config_free(config);
	assert_int_equal(config_read(HEAD SERVICES POOL, strlen(HEAD SERVICES POOL)), 0);
	assert_string_equal(config->cluster.name, HF_CONFIG_CLUSTER_DEFAULT);
	assert_int_equal(config->cluster.owners, 2);
	assert_int_equal(config->cluster.seed_count, 0);
	hf_config_free(config);

	config_refuse(CLUSTER("name: 'a b'", ""), 1, "cluster.name", "not a name");
	config_refuse(CLUSTER("port: 0", ""), 1, "cluster.port", "1 to 65535");
	config_refuse(CLUSTER("owners: 4", ""), 1, "cluster.owners", "1 to 3");
	config_refuse(CLUSTER("seeds: ['lb1:']", ""), 1, "cluster.seeds[0]", "not a node");
	config_refuse(CLUSTER("seeds: [lb1, 'lb2:70000']", ""), 1, "cluster.seeds[1]",
		      "not a node");
	config_refuse(CLUSTER("seeds: ['[2001:db8::1']", ""), 1, "cluster.seeds[0]", "not a node");
	config_refuse(CLUSTER("seeds: ['[2001:db8::1]x']", ""), 1, "cluster.seeds[0]",
		      "not a node");
	config_refuse(CLUSTER("seeds: ['']", ""), 1, "seeds", "empty");
	config_refuse(CLUSTER("name: a", ", gossip_address: 127.0.0.1"), 2, "node.gossip_address",
		      "reach");
	config_refuse(CLUSTER("name: a", ", weight: 0"), 2, "node.weight", "1 to 65535");
}

static void structure(void **state)
{
	(void)state;
	config_refuse("", 1, "services", "empty");
	config_refuse(HEAD SERVICES "pools:\n  - name: web\n    backend: []\n", 9, "backend",
		      "unknown key; perhaps you mean backends");
	config_refuse(HEAD "nodes: {}\n" SERVICES POOL, 5, "nodes",
		      "unknown key; perhaps you mean node");
	config_refuse(HEAD "colour: {}\n" SERVICES POOL, 5, "colour",
		      "`man holdfast.yaml` lists all");
	config_refuse(HEAD POOL, 6, "services", "missing");
	config_refuse(HEAD SERVICES "pools:\n  - {name: web}\n", 8, "pools[0]", "has no backends");
	config_refuse(HEAD SERVICES "pools:\n  - {name: web, backends: []}\n", 8, "backends", "");
	config_refuse(HEAD SERVICES POOL "services: []\n", 9, "services", "given twice");
	config_refuse(HEAD "services: 5\n" POOL, 5, "services", "");
	config_refuse(HEAD "services:\n  - {address: 203.0.113.10, port: 80, protocol: icmp, pool: "
			   "web}\n" POOL,
		      6, "protocol", "use tcp, udp");
	config_refuse(HEAD SERVICES "pools:\n  - {name: web, encapsulation: vxlan, backends: []}\n",
		      8, "encapsulation", "use ipip, gue or none");
	config_refuse(HEAD "services: &x\n  - {address: *x}\n" POOL, 6, "", "an alias");
	config_refuse(HEAD SERVICES POOL "---\n" SERVICES, 9, "", "second document");
	config_refuse("a: [[[[[[[[[[[[[[[[]]]]]]]]]]]]]]]]\n", 1, "", "too deep");
}

#define UDP_CHECK(keys) CHECKED("check: {type: udp, port: 123, " keys "}")

static void payloads_have_any_bytes(void **state)
{
	const char *both = UDP_CHECK("send: \"\\x1b\\0\\0\", expect: !!binary \"gAA=\"");
	const struct hf_config_check *check;

	(void)state;
	assert_int_equal(config_read(both, strlen(both)), 0);
	check = &config->pools[0].check;
	assert_int_equal(check->send_length, 3);
	assert_memory_equal(check->send, "\x1b\0\0", 3);
	assert_int_equal(check->expect_length, 2);
	assert_memory_equal(check->expect, "\x80\0", 2);
	hf_config_free(config);
	config_take(UDP_CHECK("send: \"\\0\""));
	config_refuse(UDP_CHECK("send: \"\""), 9, "send", "empty");
	config_refuse(UDP_CHECK("send: !!binary \"?\""), 9, "send", "base64");
}

static void words_in_any_case(void **state)
{
	(void)state;
	config_take(CHECKED("encapsulation: GUE"));
	config_take(CHECKED("last_chance: TRUE"));
	config_take(CHECKED("last_chance: False"));
	config_take(HEAD "services:\n  - {address: 203.0.113.10, port: 80, protocol: TCP, pool: "
			 "web}\n" POOL);
	config_refuse(CHECKED("last_chance: flase"), 9, "last_chance", "use true or false");
}

static void unseen_characters(void **state)
{
	(void)state;
	config_take(HEAD "# r\xc3\xa9seau\n" SERVICES POOL);
	config_refuse(HEAD "# r\xe9seau\n" SERVICES POOL, 5, "WINDOWS-1252", "not UTF-8");
	config_refuse(HEAD SERVICES "pools:\n\t- {name: web}\n", 8, "tab", "sed -i");
	config_refuse(CHECKED("last_chance:\xc2\xa0true"), 9, "no-break space", "sed -i");
	config_refuse(CHECKED("\xc2\xa0last_chance: true"), 9, "no-break space", "sed -i");
	config_refuse("cluster:\n  name:\u00a0 prod\n  insecure: true\n", 2, "no-break space",
		      "sed -i 's/\\xc2\\xa0/ /g'");
	config_refuse("cluster:\n  name:\u3000prod\n  # \u00a0\n\n  insecure: true\n" SERVICES POOL,
		      2, "ideographic space", "sed -i");
	config_refuse(CHECKED("last_\u200bchance: true"), 9, "zero-width space", "//g'");
	config_refuse(CHECKED("encapsulation: \u201cgue\u201d"), 9, "curly quote", "sed -i");
	config_refuse(CHECKED("check: {type: http, body: ok\u00a0}"), 9, "body", "no-break space");
	config_take(CHECKED("check: {type: http, body: \"ok\u00a0\"}"));
	config_take("\ufeff" CHECKED("check: {type: http, body: all\u00a0well} # \u00a0"));
	config_refuse("```yaml\n" HEAD SERVICES POOL "```\n", 1, "code fence", "remove it");
	/* They are not blamed for other faults. */
	config_refuse(CHECKED("check: {type: http, body: all\u00a0well}") "colour: red\n", 11,
		      "colour", "unknown key");
	assert_null(strstr(config_error.text, "no-break"));
}

static void null_means_not_set(void **state)
{
	const char *plain = CHECKED("check: {type: http, body: null}");
	const char *quoted = CHECKED("check: {type: http, body: 'null', host: !!str null}");
	FILE *file = fmemopen((char *)plain, strlen(plain), "r");
	struct hf_config_values values;

	(void)state;
	config_take(CHECKED("check: {type: http, path: ~, rise: NULL}") "bgp: null\n");
	config_take(CHECKED("discover: !!null ''\n    settle: Null"));
	assert_int_equal(config_read(plain, strlen(plain)), 0);
	assert_null(config->pools[0].check.body);
	hf_config_free(config);
	assert_int_equal(config_read(quoted, strlen(quoted)), 0);
	assert_string_equal(config->pools[0].check.body, "null");
	assert_string_equal(config->pools[0].check.host, "null");
	hf_config_free(config);
	config_refuse(CHECKED("check: {type: null}"), 9, "type", "null means \"not set\"");
	config_refuse(CLUSTER("seeds: [lb1, ~]", ""), 1, "seeds", "null means");
	assert_int_equal(hf_config_values_read(file, &values), 0);
	for (uint32_t i = 0; i < values.count; i++)
		assert_null(strstr(values.list[i].path, "body"));
	hf_config_values_free(&values);
	fclose(file);
}

static void forms_of_numbers_are_named(void **state)
{
#define FLOWS(text)    "cluster: {insecure: true}\ntables: {flows: '" text "'}\n" SERVICES POOL, 2
#define UDP(text)      "cluster: {insecure: true}\ntimeouts: {udp: '" text "'}\n" SERVICES POOL, 2
#define INTERVAL(text) CHECKED("check: {type: tcp, interval: '" text "'}"), 9
	(void)state;
	config_refuse(FLOWS("2e+06"), "an exponent", "number: 2000000");
	config_refuse(FLOWS("2_000_000"), "separators", "number: 2000000");
	config_refuse(FLOWS("2,000,000"), "separators", "number: 2000000");
	config_refuse(FLOWS("2.000.000"), "separators", "number: 2000000");
	config_refuse(FLOWS("2000000.0"), "a decimal point", "number: 2000000");
	config_refuse(FLOWS("2M"), "a unit", "number: 2000000");
	config_refuse(FLOWS("0x100000"), "another base", "number: 1048576");
	config_refuse(FLOWS("+2000000"), "a sign", "number: 2000000");
	config_refuse(FLOWS("0200000"), "a leading zero", "use a plain whole number, ");
	config_refuse(FLOWS("1e30"), "an exponent", "use a plain whole number, ");
	config_refuse(FLOWS("many"), "is not a number", "use a plain whole number, ");
	config_refuse(UDP("5m"), "a unit", "seconds: 300");
	config_refuse(UDP("30.5"), "a decimal point", "whole number of seconds, ");
	config_refuse(INTERVAL("2s"), "a unit", "seconds: 2");
	config_refuse(INTERVAL("500 ms"), "a unit", "seconds: 0.5");
	config_refuse(INTERVAL("1m30s"), "a unit", "use a plain number of seconds, ");
	config_refuse(INTERVAL("0,5"), "a comma", "use a plain number of seconds, ");
}

static void truncated_files(void **state)
{
	const char text[] = HEAD SERVICES POOL;
	size_t good = 0;

	(void)state;
	/* No prefix of a good file is taken for a good file, but one that lost white space only, or
	 * the last digits of the last address. */
	for (size_t length = 0; length < strlen(text); length++) {
		if (config_read(text, length) == 0) {
			good++;
			hf_config_free(config);
		} else {
			assert_non_null(strstr(config_error.text, "/tmp/hf-config-"));
		}
	}
	assert_int_equal(good, 1); /* without the last newline */
	config_refuse(HEAD "services:\n  - {address: 203.0.113.1", 6, "", "not YAML");
}

static void unreadable_files(void **state)
{
	(void)state;
	assert_int_equal(hf_config_load("/nonexistent/file", &config, &config_error), -ENOENT);
	assert_non_null(
		strstr(config_error.text, "/nonexistent/file: can't read it: No such file"));
	assert_int_equal(hf_config_load("/tmp", &config, &config_error), -EISDIR);
	assert_int_not_equal(config_read("\xff\xfe\x00\x01garbage\x00", 12), 0);
	assert_int_not_equal(config_read("\0\0\0\0", 4), 0);
}

static void services(void **state)
{
#define SERVICE(text) HEAD "services:\n  - {" text "}\n" POOL
#define TWO(a, b)     HEAD "services:\n  - {" a "}\n  - {" b "}\n" POOL
#define S(address, port, protocol) \
	"address: '" address "', port: " port ", protocol: " protocol ", pool: web"
	(void)state;
	config_refuse(SERVICE(S("203.0.113.300", "80", "tcp")), 6, "services[0].address",
		      "neither");
	config_refuse(SERVICE(S("127.0.0.1", "80", "tcp")), 6, "services[0].address", "VIP");
	config_refuse(SERVICE("address: \"203\\n\\e[31m\", port: 80, protocol: tcp, pool: web"), 6,
		      "services[0].address", "\"203??[31m\"");
	config_refuse(SERVICE(S("203.0.113.10", "0", "tcp")), 6, "services[0].port", "1 to 65535");
	config_refuse(SERVICE(S("203.0.113.10", "65536", "tcp")), 6, "services[0].port", "");
	config_refuse(SERVICE(S("203.0.113.10", "http", "tcp")), 6, "services[0].port", "");
	config_refuse(SERVICE("address: 203.0.113.10, port: 80, protocol: tcp, pool: nil"), 6,
		      "services[0].pool", "no pool \"nil\"");
	config_refuse(TWO(S("203.0.113.10", "80", "tcp"), S("203.0.113.10", "80", "tcp")), 7,
		      "services[1]", "already the service in line 6");
	config_refuse(TWO(S("2001:db8::1", "80", "tcp"), S("2001:DB8:0::1", "80", "tcp")), 7,
		      "services[1]", "already");
	config_take(TWO(S("203.0.113.10", "all", "tcp"), S("203.0.113.10", "53", "udp")));
}

static void services_on_many_ports_and_addresses(void **state)
{
	(void)state;
	config_take(TWO(S("203.0.113.10", "all", "tcp"), S("203.0.113.10", "80", "tcp")));
	config_take(TWO(S("203.0.113.10", "80-90", "tcp"), S("203.0.113.10", "1-1023", "tcp")));
	config_take(TWO(S("203.0.113.0/28", "80", "tcp"), S("203.0.113.10", "80", "tcp")));
	config_take(SERVICE(S("2001:db8:cafe::/64", "5000-5999", "udp")));
	config_refuse(TWO(S("203.0.113.10", "80-90", "tcp"), S("203.0.113.10", "85-95", "tcp")), 7,
		      "services[1].port", "overlaps the service in line 6");
	config_refuse(SERVICE(S("203.0.113.10", "90-80", "tcp")), 6, "services[0].port",
		      "a range like");
	config_refuse(SERVICE(S("203.0.113.10", "80-", "tcp")), 6, "services[0].port", "");
	config_refuse(SERVICE("address: 203.0.113.10, protocol: tcp, pool: web"), 6, "services[0]",
		      "port is missing");
	config_refuse(SERVICE(S("203.0.113.10/28", "80", "tcp")), 6, "services[0].address",
		      "bits beyond its length");
	config_refuse(SERVICE(S("198.18.0.0/15", "80", "tcp")), 6, "services[0].address",
		      "/16 at most");
	config_refuse(SERVICE(S("192.0.2.0/24", "80", "tcp")), 6, "services[0].address",
		      "192.0.2.1 is a backend's own address");
}

static void services_of_other_protocols(void **state)
{
	(void)state;
	config_take(SERVICE("address: 203.0.113.10, protocol: esp, pool: web"));
	config_take(SERVICE("address: 203.0.113.10, protocol: 112, pool: web"));
	config_take(TWO("address: 203.0.113.10, protocol: all, pool: web",
			S("203.0.113.10", "443", "tcp")));
	config_refuse(SERVICE(S("203.0.113.10", "500", "esp")), 6, "services[0].port",
		      "remove port");
	config_refuse(SERVICE("address: 203.0.113.10, protocol: icmp, pool: web"), 6,
		      "services[0].protocol", "not a service's protocol");
	config_refuse(SERVICE("address: 203.0.113.10, protocol: 4, pool: web"), 6,
		      "services[0].protocol", "\"4\"");
	config_refuse(SERVICE("address: 203.0.113.10, protocol: esp, pool: web, mptcp: true"), 6,
		      "services[0].mptcp", "needs protocol tcp");
}

static void the_rest(void **state)
{
	(void)state;
	config_refuse("cluster: {}\n" SERVICES POOL, 1, "cluster", "key_file");
	config_refuse("cluster: {insecure: true, key_file: /x}\n" SERVICES POOL, 1, "insecure", "");
	config_refuse("cluster: {insecure: flase}\n" SERVICES POOL, 1, "insecure",
		      "use true or false");
	config_refuse(
		"cluster: {insecure: true}\nnode: {addresses: [192.0.2.1/24]}\n" SERVICES POOL, 2,
		"node.addresses[0]", "beyond its length");
	config_refuse(
		"cluster: {insecure: true}\nnode: {interfaces: [averyverylongname0]}\n" SERVICES
			POOL,
		2, "node.interfaces[0]", "can't be");
	config_refuse("cluster: {insecure: true}\ntimeouts:\n  udp: 3\n" SERVICES POOL, 3,
		      "timeouts.udp", "out of range");
	config_refuse("cluster: {insecure: true}\ntables:\n  flows: 10\n" SERVICES POOL, 3,
		      "tables.flows", "out of range");
	config_refuse("cluster: {insecure: true}\nnode:\n  name: 'no name'\n" SERVICES POOL, 3,
		      "node.name", "");
	config_refuse("cluster: {insecure: true}\nnode:\n  xdp_mode: fast\n" SERVICES POOL, 3,
		      "xdp_mode", "use auto, native, tc or generic");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_good_file),
		cmocka_unit_test(the_example),
		cmocka_unit_test(announcements),
		cmocka_unit_test(virtual_next_hops),
		cmocka_unit_test(clusters),
		cmocka_unit_test(structure),
		cmocka_unit_test(payloads_have_any_bytes),
		cmocka_unit_test(words_in_any_case),
		cmocka_unit_test(unseen_characters),
		cmocka_unit_test(null_means_not_set),
		cmocka_unit_test(forms_of_numbers_are_named),
		cmocka_unit_test(truncated_files),
		cmocka_unit_test(unreadable_files),
		cmocka_unit_test(services),
		cmocka_unit_test(services_on_many_ports_and_addresses),
		cmocka_unit_test(services_of_other_protocols),
		cmocka_unit_test(the_rest),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
