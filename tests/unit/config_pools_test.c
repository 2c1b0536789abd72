// SPDX-License-Identifier: BSD-2-Clause
/* What a pool says: its backends, checks, tunnels, and names in packets. */
#include <stdio.h>
#include <string.h>

#include "tests/unit/config_file.h"
#include "tests/unit/unit.h"

static void checks(void **state)
{
	const char good[] = CHECKED("check: {type: http, interval: 0.5, fall: 2}");
	const char tunnel[] = CHECKED("check: {type: tcp, through: tunnel, port: 81}");
	const struct {
		const char *text;
		enum hf_config_through through;
	} ways[] = {
		{ good, HF_CONFIG_THROUGH_TUNNEL },
		{ tunnel, HF_CONFIG_THROUGH_TUNNEL },
		{ CHECKED("check: {type: tcp, port: 80}"), HF_CONFIG_THROUGH_TUNNEL },
		{ CHECKED("check: {type: tcp, port: 81}"), HF_CONFIG_THROUGH_ADDRESS },
		{ CHECKED("check: {type: tcp, through: address}"), HF_CONFIG_THROUGH_ADDRESS },
		{ CHECKED("check: {type: command, command: [/x]}"), HF_CONFIG_THROUGH_ADDRESS },
	};
	const struct hf_config_check *check;

	(void)state;
	assert_int_equal(config_read(good, sizeof(good) - 1), 0);
	check = &config->pools[0].check;
	assert_int_equal(check->interval_ms, 500);
	assert_int_equal(check->timeout_ms, 250);
	assert_int_equal(check->fall, 2);
	assert_int_equal(check->rise, 2);
	assert_int_equal(check->port, 80);
	assert_int_equal(check->status_min, 200);
	assert_int_equal(check->status_max, 399);
	assert_int_equal(config->pools[0].panic_threshold, 100);
	hf_config_free(config);
	assert_int_equal(config_read(tunnel, sizeof(tunnel) - 1), 0);
	assert_int_equal(config->pools[0].check.port, 81);
	assert_true(
		hf_address_equal(&config->pools[0].check.vip, &config->services[0].vips.address));
	hf_config_free(config);

	for (size_t i = 0; i < sizeof(ways) / sizeof(ways[0]); i++) {
		assert_int_equal(config_read(ways[i].text, strlen(ways[i].text)), 0);
		assert_int_equal(config->pools[0].check.through, ways[i].through);
		hf_config_free(config);
	}
}

/* 60 characters of a host's name. */
#define LABEL "a23456789-b23456789-c23456789-d23456789-e23456789-f2345678."
static void clients_that_get_no_answer(void **state)
{
	static const struct {
		const char *text;
		enum hf_config_passive passive;
	} cases[] = {
		{ CHECKED("check: {type: tcp}"), HF_CONFIG_PASSIVE_HALF },
		{ CHECKED("check: {type: tcp}\n    affinity: client"), HF_CONFIG_PASSIVE_REPORT },
		{ CHECKED("no_backend: drop"), HF_CONFIG_PASSIVE_HALF },
		{ CHECKED("passive: down"), HF_CONFIG_PASSIVE_DOWN },
		{ CHECKED("check: {type: tcp}\n    passive: report"), HF_CONFIG_PASSIVE_REPORT },
		{ CHECKED("check: {type: tcp}\n    passive: down"), HF_CONFIG_PASSIVE_DOWN },
		{ CHECKED("check: {type: tcp}\n    passive: off"), HF_CONFIG_PASSIVE_OFF },
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		assert_int_equal(config_read(cases[i].text, strlen(cases[i].text)), 0);
		assert_int_equal(config->pools[0].passive, cases[i].passive);
		hf_config_free(config);
	}
}

static void wrong_checks(void **state)
{
	(void)state;
	config_refuse(CHECKED("check: {interval: 2}"), 9, "type", "missing");
	config_refuse(CHECKED("check: {type: icmp}"), 9, "type", "icmp");
	config_refuse(CHECKED("check: {type: icmp}"), 9, "type",
		      "use tcp, http, https, grpc, udp, dns or");
	config_refuse(CHECKED("discover: {dns: x, type: mx}"), 9, "type", "use address or srv");
	config_refuse(CHECKED("cookie: timestamp"), 9, "cookie", "use none or timestamps");
	config_refuse(CHECKED("check: {type: tcp, interval: 0.05}"), 9, "interval", "0.1 to 3600");
	config_refuse(CHECKED("check: {type: tcp, interval: 1s}"), 9, "interval", "has a unit");
	config_refuse(CHECKED("check: {type: tcp, timeout: 3601}"), 9, "timeout", "0.01 to 3600");
	config_refuse(CHECKED("check: {type: tcp, fall: 0}"), 9, "fall", "1 to 100");
	config_refuse(CHECKED("check: {type: tcp, path: /x}"), 9, "path", "no such key");
	config_refuse(CHECKED("check: {type: http, path: x}"), 9, "path", "begin with /");
	config_refuse(CHECKED("check: {type: http, path: '/a b'}"), 9, "path", "blanks");
	config_take(CHECKED("check: {type: http, host: '" LABEL LABEL LABEL LABEL "net:80'}"));
	config_refuse(CHECKED("check: {type: http, host: '" LABEL LABEL LABEL LABEL LABEL "net'}"),
		      9, "host", "not a host");
	config_refuse(CHECKED("check: {type: http, host: 'a b'}"), 9, "host", "not a host");
	config_refuse(CHECKED("check: {type: http, host: 'a:0'}"), 9, "host", "not a host");
	config_refuse(CHECKED("check: {type: http, host: '[a]:80'}"), 9, "host", "not a host");
	config_refuse(CHECKED("check: {type: http, status: 20}"), 9, "status", "not a status");
	config_refuse(CHECKED("check: {type: http, status: 300-200}"), 9, "status", "not a status");
	config_take(CHECKED("check: {type: tcp, expect: a}"));
	config_take(CHECKED("check: {type: tcp, send: a, tls: true, host: a, cert_file: /x}"));
	config_refuse(CHECKED("check: {type: tcp, host: a}"), 9, "host", "add tls: true");
	config_refuse(CHECKED("check: {type: tcp, cert_file: /x}"), 9, "cert_file",
		      "add tls: true");
	config_refuse(CHECKED("check: {type: http, tls: true}"), 9, "tls", "no such key");
	config_take(CHECKED("check: {type: grpc, service: a, host: a}"));
	config_refuse(CHECKED("check: {type: grpc, cert_file: /x}"), 9, "cert_file",
		      "add tls: true");
	config_refuse(CHECKED("check: {type: grpc, path: /x}"), 9, "path", "no such key");
	config_refuse(CHECKED("check: {type: tcp, service: a}"), 9, "service", "no such key");
	config_refuse(CHECKED("check: {type: udp}"), 9, "check", "needs the key send");
	config_refuse(CHECKED("check: {type: dns}"), 9, "check", "needs the key query");
	config_refuse(CHECKED("check: {type: command, command: [x]}"), 9, "command", "full path");
	config_refuse(CHECKED("check: {type: command, command: [/x], through: tunnel}"), 9,
		      "through", "tunnel");
	config_refuse(CHECKED("check: {type: dns, query: x, record: any}"), 9, "record", "aaaa");
	config_refuse(CHECKED("check: {type: tcp, record: A}"), 9, "record", "no such key");
	config_refuse(CHECKED("check: {type: http, cert_file: /x}"), 9, "cert_file", "no such key");
	config_refuse(CHECKED("check: {type: https, cert_file: x}"), 9, "cert_file", "full path");
	config_refuse(CHECKED("check: {type: https, key_file: /x}"), 9, "key_file",
		      "add cert_file");
	config_refuse(CHECKED("passive: never"), 9, "passive", "off, report or down");
	config_refuse(CHECKED("panic_threshold: 0"), 9, "panic_threshold", "1 to 100");
	config_refuse(CHECKED("slow_start: -1"), 9, "slow_start", "0 to 3600");
}

static void discovery(void **state)
{
	const char file[] = HEAD SERVICES "pools:\n"
					  "  - {name: web, discover: {file: /etc/members}}\n";

	(void)state;
	assert_int_equal(config_read(file, sizeof(file) - 1), 0);
	assert_int_equal(config->pools[0].backend_count, 0);
	hf_config_free(config);
	config_refuse(CHECKED("discover: {server: 192.0.2.53}"), 9, "discover",
		      "needs file or dns");
	config_refuse(CHECKED("discover: {file: /x, dns: y}"), 9, "discover", "contradicts");
	config_refuse(CHECKED("discover: {file: x}"), 9, "discover.file", "full path");
	config_refuse(CHECKED("discover: {file: /x, type: srv}"), 9, "discover", "need dns");
	config_refuse(CHECKED("discover: {dns: x, server: 'a:b'}"), 9, "discover.server",
		      "not the address");
}

#define ONE(port, protocol, more)                                                    \
	"services:\n  - {address: 203.0.113.10, port: " port ", protocol: " protocol \
	", pool: web" more "}\n"

/* Left out: as the encapsulation has it. */
static void last_chances(void **state)
{
	static const struct {
		const char *options;
		bool has;
	} cases[] = {
		{ "", false },
		{ ", encapsulation: gue", true },
		{ ", last_chance: true", true },
		{ ", encapsulation: gue, last_chance: false", false },
	};
	char text[512];

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
		snprintf(text, sizeof(text),
			 HEAD SERVICES "pools:\n  - {name: web%s, "
				       "backends: [{name: be1, address: 192.0.2.1}]}\n",
			 cases[i].options);
		assert_int_equal(config_read(text, strlen(text)), 0);
		assert_int_equal(config->pools[0].last_chance, cases[i].has);
		hf_config_free(config);
	}
	config_refuse(HEAD SERVICES "pools:\n  - {name: web, last_chance: no, "
				    "backends: [{name: be1, address: 192.0.2.1}]}\n",
		      8, "last_chance", "use true or false");
}

static void stateless_services(void **state)
{
	const char good[] = HEAD ONE("53", "udp", ", stateless: true") POOL;

	(void)state;
	assert_int_equal(config_read(good, strlen(good)), 0);
	assert_true(config->services[0].stateless);
	hf_config_free(config);
	config_refuse(HEAD ONE("53", "udp", ", stateless: yes") POOL, 6, "stateless",
		      "use true or false");
	config_refuse(HEAD ONE("53", "udp", ", mptcp: true") POOL, 6, "mptcp",
		      "needs protocol tcp");
	config_refuse(HEAD ONE("53", "tcp", ", mptcp: true, stateless: true") POOL, 6, "mptcp",
		      "contradicts stateless");
}

/* Of any pool: two may share backends. */
static void ports_of_tunnels(void **state)
{
	const char other_gue[] =
		"pools:\n  - {name: web, backends: [{name: a, address: 192.0.2.1}]}\n"
		"  - {name: gue, encapsulation: gue, gue_port: 7000,\n"
		"     backends: [{name: a, address: 192.0.2.1}]}\n";
	char text[1024];

	(void)state;
	config_refuse(HEAD ONE("6080", "udp", "") POOL, 6, "services[0].port",
		      "that of GUE tunnels");
	snprintf(text, sizeof(text), "%s%s", HEAD ONE("7000", "udp", ""), other_gue);
	config_refuse(text, 6, "services[0].port", "that of GUE tunnels");
	snprintf(text, sizeof(text), "%s%s", HEAD ONE("7000", "tcp", ""), other_gue);
	assert_int_equal(config_read(text, strlen(text)), 0);
	hf_config_free(config);
}

static void affinity(void **state)
{
#define POOL_WITH(text) HEAD SERVICES "pools:\n  - name: web\n" text BACKEND
#define BACKEND		"    backends: [{name: a, address: 192.0.2.1}]\n"
	(void)state;
	config_take(POOL_WITH("    affinity: client\n"));
	config_take(
		POOL_WITH("    affinity: client\n    affinity_ipv4: 24\n    affinity_ipv6: 56\n"));
	config_take(POOL_WITH("    affinity: client\n    affinity_timeout: 0\n"));
	config_refuse(POOL_WITH("    affinity_timeout: 60\n"), 9, "affinity_timeout",
		      "needs affinity: client");
	config_refuse(POOL_WITH("    affinity_ipv4: 24\n"), 8, "pools[0]", "need affinity: client");
	config_refuse(POOL_WITH("    affinity: client\n    affinity_ipv4: 33\n"), 10,
		      "affinity_ipv4", "use 8 to 32");
}

static void pools(void **state)
{
#define BACKENDS(text) HEAD SERVICES "pools:\n  - name: web\n    backends:\n" text
	(void)state;
	config_refuse(BACKENDS("      - {name: a, address: 192.0.2.1, port: 0}\n"), 10,
		      "pools[0].backends[0].port", "use 1 to 65535");
	config_refuse(BACKENDS("      - {name: a, address: 192.0.2.1, weight: 0}\n"), 10,
		      "pools[0].backends[0].weight", "use 1 to 65535");
	config_refuse(BACKENDS("      - {name: a, address: 192.0.2.1, weight: 65536}\n"), 10,
		      "weight", "use 1 to 65535");
	config_refuse(BACKENDS("      - {name: a, address: 192.0.2.1, weight: -1}\n"), 10, "weight",
		      "-1");
	config_refuse(BACKENDS("      - {name: a, address: 192.0.2.1, weight: 1.5}\n"), 10,
		      "weight", "1.5");
	config_refuse(BACKENDS("      - {name: a, address: 192.0.2.1, weight: 0100}\n"), 10,
		      "weight", "0100");
	config_refuse(BACKENDS("      - {name: a, address: 203.0.113.10}\n"), 6,
		      "services[0].address", "a backend's own address");
	config_refuse(BACKENDS("      - {name: a, address: 224.0.0.1}\n"), 10, "address",
		      "single host");
	config_refuse(BACKENDS("      - {name: a b, address: 192.0.2.1}\n"), 10, "name",
		      "use 1 to 63");
	config_refuse(BACKENDS("      - {name: a, address: 192.0.2.1}\n      - {name: a, address: "
			       "192.0.2.2}\n"),
		      11, "backends[1].name", "already");
	config_refuse(
		BACKENDS("      - {name: a, address: '2001:db8::1'}\n      - {name: b, address: "
			 "'2001:db8:0::1'}\n"),
		11, "backends[1].address", "already");
	config_refuse(HEAD SERVICES "pools:\n  - name: web\n    table_size: 65536\n    backends:\n"
				    "      - {name: a, address: 192.0.2.1}\n",
		      9, "table_size", "prime");
	config_refuse(HEAD SERVICES "pools:\n  - name: web\n    gue_port: 6080\n    backends:\n"
				    "      - {name: a, address: 192.0.2.1}\n",
		      9, "gue_port", "ipip");
	config_refuse(HEAD SERVICES POOL
		      "  - {name: web, backends: [{name: b, address: 192.0.2.2}]}\n",
		      9, "pools[1].name", "already a pool");
}

static void families(void **state)
{
	(void)state;
	config_refuse("cluster: {insecure: true}\n"
		      "node: {name: lb1, addresses: [198.51.100.1]}\n" SERVICES
		      "pools:\n  - name: web\n    backends:\n"
		      "      - {name: a, address: '2001:db8::1'}\n",
		      8, "pools[0].backends[0].address", "has no IPv6 address");
	config_refuse("cluster: {insecure: true}\n"
		      "node: {name: lb1, addresses: [198.51.100.1, 198.51.100.2]}\n" SERVICES POOL,
		      2, "node.addresses[1]", "one for each family");
}

#define QUIC(formats, backends)                                                                    \
	SERVICES "pools:\n  - name: web\n    quic_lb: [" formats "]\n    backends: [" backends "]" \
		 "\n"
#define BE1	 "{name: be1, address: 192.0.2.1}"
#define BE(more) "{name: be2, address: 192.0.2.2" more "}"

static void names_in_connection_ids(void **state)
{
	static const uint8_t of_name[] = { 0x5e, 0xc8, 0x9e }; /* printf %s be1 | sha256sum */
	const char good[] = HEAD QUIC("{}, {rotation: 6, server_id_length: 3, nonce_length: 4}",
				      BE1 ", " BE(", server_id: 0102030405060708"));
	const struct hf_config_pool *pool;

	(void)state;
	if (config_read(good, sizeof(good) - 1) < 0)
		fail_msg("%s", config_error.text);
	pool = config->pools;
	assert_int_equal(pool->quic_count, 2);
	assert_int_equal(pool->quic[0].server_id_length, 8);
	assert_int_equal(pool->quic[0].nonce_length, 8);
	assert_int_equal(pool->quic[1].rotation, 6);
	assert_memory_equal(pool->backends[0].server_id, of_name, sizeof(of_name));
	assert_memory_equal(pool->backends[1].server_id, "\1\2\3\4\5\6\7\10\0\0\0\0\0\0", 15);
	hf_config_free(config);
	config_refuse(HEAD QUIC("{rotation: 7}", BE1), 9, "rotation", "0 to 6");
	config_refuse(HEAD QUIC("{}, {}", BE1), 9, "rotation", "already used");
	config_refuse(HEAD QUIC("{server_id_length: 12, nonce_length: 8}", BE1), 9, "nonce_length",
		      "4 to 7");
	config_refuse(HEAD QUIC("{}", BE1 ", " BE(", server_id: 01020304")), 10, "server_id",
		      "4 bytes, but quic_lb reads 8");
	config_refuse(HEAD QUIC("{}", BE1 ", " BE(", server_id: 0x12")), 10, "server_id",
		      "hex digits");
	config_refuse(HEAD QUIC("{server_id_length: 1}", BE1 ", " BE(", server_id: 5eff")), 10,
		      "server_id", "begins with the same 1 byte");
	config_refuse(
		HEAD SERVICES
		"pools: [{name: web, backends: [{name: b, address: 192.0.2.1, server_id: 01}]}]\n",
		7, "server_id", "needs quic_lb");
}

#define TUNNELS "cluster: {insecure: true}\nnode: {name: lb1, addresses: [198.51.100.1]}\n\n\n"
#define COOKIE(keys, backends) \
	SERVICES "pools:\n  - name: web\n    " keys "\n    backends: [" backends "]\n"
#define COOKIE_ON "cookie: timestamps\n    cookie_key_file: x"

static void names_in_cookies(void **state)
{
	const char good[] = TUNNELS COOKIE(COOKIE_ON, BE1 ", " BE(", cookie_id: 7"));
	const struct hf_config_pool *pool;

	(void)state;
	if (config_read(good, sizeof(good) - 1) < 0)
		fail_msg("%s", config_error.text);
	pool = config->pools;
	assert_int_equal(pool->cookie_bits, 10);
	assert_true(pool->last_chance);				    /* lbhost runs there */
	assert_int_equal(pool->backends[0].cookie_id, 0x5ec8 >> 6); /* as above */
	assert_int_equal(pool->backends[1].cookie_id, 7);
	hf_config_free(config);
	config_refuse(HEAD COOKIE(COOKIE_ON, BE1), 9, "cookie", "need node.addresses");
	config_refuse(TUNNELS COOKIE("cookie: timestamps", BE1), 9, "cookie",
		      "add cookie_key_file");
	config_refuse(TUNNELS COOKIE("cookie_bits: 8", BE1), 8, "pools[0]", "add it");
	config_refuse(TUNNELS COOKIE(COOKIE_ON "\n    last_chance: false", BE1), 11, "last_chance",
		      "remove it");
	config_refuse(TUNNELS COOKIE(COOKIE_ON "\n    cookie_bits: 17", BE1), 11, "cookie_bits",
		      "1 to 16");
	config_refuse(TUNNELS COOKIE(COOKIE_ON, BE(", cookie_id: 1024")), 11, "cookie_id",
		      "0 to 1023");
	config_refuse(TUNNELS COOKIE(COOKIE_ON, BE1 ", " BE(", cookie_id: 379")), 11, "cookie_id",
		      "the ID 379, too");
	config_refuse(TUNNELS COOKIE("gue_port: 1\n    encapsulation: gue", BE(", cookie_id: 1")),
		      11, "cookie_id", "no cookies");
}

static uint64_t digest_of(const char *text)
{
	uint64_t digest;

	if (config_read(text, strlen(text)) < 0)
		fail_msg("%s", config_error.text);
	digest = hf_config_digest(config);
	hf_config_free(config);
	return digest;
}

static void keys_for_databases_count_unless_they_are_the_default(void **state)
{
	const uint64_t plain =
		digest_of(SERVICES HEAD "pools: [{name: web, backends: [" BE("") "]}]");

	(void)state;
	assert_true(plain == digest_of(HEAD COOKIE("fail_open: true\n    on_down: keep",
						   BE(", backup: false, check: true"))));
	assert_true(plain != digest_of(HEAD COOKIE("fail_open: false", BE(""))));
	assert_true(plain != digest_of(HEAD COOKIE("on_down: reset", BE(""))));
	assert_true(plain !=
		    digest_of(HEAD COOKIE("check: {type: http, reported_weight: true}", BE(""))));
	assert_true(plain != digest_of(HEAD COOKIE("", BE(", backup: true"))));
	assert_true(plain != digest_of(HEAD COOKIE("", BE(", check: false"))));
	config_refuse(CHECKED("failover_delay: 9"), 9, "failover_delay", "needs active: one");
	config_refuse(CHECKED("on_down: close"), 9, "on_down", "keep or reset");
	config_refuse(CHECKED("check: {type: tcp, reported_weight: true}"), 9, "reported_weight",
		      "no such key");
	config_refuse(CHECKED("panic_threshold: 50\n    fail_open: false"), 9, "panic_threshold",
		      "keep one of them");
}

#define PRIMARY(key) CHECKED(key "\n    role: primary\n    check: {type: http}")

static void one_active_server_preempts_only_if_asked_to(void **state)
{
	static const char plain[] = CHECKED("active: one"),
			  asked[] = CHECKED("active: one\n    preempt: true");

	(void)state;
	assert_int_equal(config_read(plain, strlen(plain)), 0);
	assert_false(config->pools[0].preempts);
	hf_config_free(config);
	assert_int_equal(config_read(asked, strlen(asked)), 0);
	assert_true(config->pools[0].preempts);
	hf_config_free(config);
}

static void a_primary_is_the_only_server_in_use(void **state)
{
	(void)state;
	assert_true(digest_of(PRIMARY("")) ==
		    digest_of(PRIMARY("active: one\n    preempt: false\n    fail_open: false\n    "
				      "on_down: reset")));
	assert_true(digest_of(PRIMARY("")) != digest_of(PRIMARY("on_down: keep")));
	config_refuse(PRIMARY("active: all"), 9, "active", "contradicts role");
	config_refuse(PRIMARY("preempt: true"), 9, "preempt", "contradicts role");
	config_refuse(PRIMARY("fail_open: true"), 9, "fail_open", "contradicts role");
	config_refuse(CHECKED("role: replica"), 9, "role", "needs a check");
}

static void checks_limit_their_lengths(void **state)
{
	static char word[16386], text[17000];

	(void)state;
	memset(word, 'x', sizeof(word) - 1);
	snprintf(text, sizeof(text), CHECKED("check: {type: tcp, send: %.16384s}"), word);
	config_take(text);
	snprintf(text, sizeof(text), CHECKED("check: {type: tcp, expect: %s}"), word);
	config_refuse(text, 9, "expect", "more than 16384 bytes");
	snprintf(text, sizeof(text), CHECKED("check: {type: grpc, service: %.1025s}"), word);
	config_refuse(text, 9, "service", "more than 1024 bytes");
}

static void balance_needs_a_pool_whose_clients_may_move(void **state)
{
	(void)state;
	config_take(CHECKED("balance: connections"));
	config_take(CHECKED("balance: off\n    affinity: client"));
	config_refuse(CHECKED("balance: leastconn"), 9, "balance", "use off, cpu or connections");
	config_refuse(CHECKED("balance: cpu\n    affinity: client"), 9, "balance", "affinity");
	config_refuse(CHECKED("balance: cpu\n    active: one"), 9, "balance", "active: one");
	config_refuse(CHECKED("balance: cpu\n    role: primary\n    check: {type: tcp}"), 9,
		      "balance", "role: primary");
	config_refuse(CHECKED("balance: cpu\n    check: {type: http, reported_weight: true}"), 9,
		      "balance", "reported_weight");
	config_refuse(CHECKED("balance: cpu\n    encapsulation: none"), 9, "balance", "lbhost");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(checks),
		cmocka_unit_test(clients_that_get_no_answer),
		cmocka_unit_test(wrong_checks),
		cmocka_unit_test(checks_limit_their_lengths),
		cmocka_unit_test(balance_needs_a_pool_whose_clients_may_move),
		cmocka_unit_test(discovery),
		cmocka_unit_test(last_chances),
		cmocka_unit_test(stateless_services),
		cmocka_unit_test(ports_of_tunnels),
		cmocka_unit_test(affinity),
		cmocka_unit_test(pools),
		cmocka_unit_test(one_active_server_preempts_only_if_asked_to),
		cmocka_unit_test(a_primary_is_the_only_server_in_use),
		cmocka_unit_test(families),
		cmocka_unit_test(names_in_connection_ids),
		cmocka_unit_test(names_in_cookies),
		cmocka_unit_test(keys_for_databases_count_unless_they_are_the_default),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
