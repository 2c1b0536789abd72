// SPDX-License-Identifier: BSD-2-Clause
/* What `lbctl replace` and `lbctl join` conclude from their hosts, and from both files. */
#include <stdlib.h>

#include "lbctl/setup/dependents.h"
#include "lbctl/setup/pair.h"
#include "tests/unit/lbctl/imported.h"

static struct hf_import_network make_network(const char *interface, const char *address)
{
	struct hf_import_network n = { interface, .forwards = true };

	assert_int_equal(hf_address_parse(address, &n.address), 0);
	n.subnet = hf_prefix_of(&n.address, 24);
	return n;
}

static void expect_of_line(const char *file, void (*judge)(struct hf_import *, const char *),
			   const char *line, const char *loss)
{
	struct hf_import import = { .diagnostics = NULL };

	import_text(&import, file);
	judge(&import, line);
	expect_loss(&import, loss, line);
}

static void routes_and_nat_with_the_vip_are_lost(void **state)
{
	static const struct verdict routes[] = {
		{ "10.0.0.0/8 via 192.0.2.1 dev eth0 src 192.0.2.100", "moves no routes" },
		{ "local 192.0.2.100 dev eth0 table local proto kernel", NULL },
		{ "192.0.2.100 dev lo scope link", NULL },
		{ "default via 192.0.2.10 dev eth0", NULL },
	};
	static const struct verdict rules[] = {
		{ "oifname eth0 snat to 192.0.2.100", "NAT" },
		{ "-A PREROUTING -d 192.0.2.100/32 -j DNAT --to-destination 10.0.0.1", "NAT" },
		{ "ip saddr 192.0.2.0/24 masquerade", "NAT" },
		{ "-A POSTROUTING -s 172.17.0.0/16 ! -o docker0 -j MASQUERADE", NULL },
		{ "ip daddr 192.0.2.100 accept", NULL },
	};

	(void)state;
	HF_EACH_IN (c, routes, COUNT(routes))
		expect_of_line(INSTANCE(""), hf_dependents_route, c->text, c->loss);
	HF_EACH_IN (c, rules, COUNT(rules))
		expect_of_line(INSTANCE(""), hf_dependents_nat, c->text, c->loss);
}

static void sockets_that_would_change_their_peer_are_lost(void **state)
{
	static const struct verdict of_standby[] = {
		{ "tcp ESTAB 0 0 192.0.2.21:4000 192.0.2.100:5432 users:((\"app\",pid=7,fd=3))",
		  "app on" },
		{ "tcp TIME-WAIT 0 0 [::ffff:192.0.2.21]:4000 [::ffff:192.0.2.100]:80",
		  "a program on" },
		{ "tcp LISTEN 0 9 192.0.2.100:80 0.0.0.0:*", NULL },
	};
	static const struct verdict of_director[] = {
		{ "tcp LISTEN 0 9 192.0.2.100:80 0.0.0.0:*", NULL },
		{ "tcp LISTEN 0 9 192.0.2.100:443 0.0.0.0:*", "would be closed" },
		{ "tcp LISTEN 0 9 0.0.0.0:22 0.0.0.0:*", NULL },
		{ "tcp ESTAB 0 0 [::ffff:192.0.2.100]:22 [::ffff:192.0.2.50]:4000",
		  "would be closed" },
	};

	(void)state;
	HF_EACH_IN (c, of_standby, COUNT(of_standby))
		expect_of_line(INSTANCE(""), hf_dependents_socket, c->text, c->loss);
	HF_EACH_IN (c, of_director, COUNT(of_director))
		expect_of_line(DIRECTOR(""), hf_dependents_socket, c->text, c->loss);
}

static void expect_other_ports(const char *file, bool are_kept)
{
	const struct hf_import_network own = make_network("eth0", "192.0.2.21");
	struct hf_import import = { .is_replacing = true, .networks = &own, .network_count = 1 };
	char *text = NULL;
	size_t size;
	FILE *out = open_memstream(&text, &size);

	import_text(&import, file);
	hf_import_write(&import, "test", out);
	fclose(out);
	assert_int_equal(strstr(text, "port: all, protocol: udp, pool: \"web\"") != NULL, are_kept);
	free(text);
	hf_dependents_socket(&import, "tcp LISTEN 0 9 192.0.2.100:443 0.0.0.0:*");
	expect_loss(&import, are_kept ? NULL : "would be closed", file);
}

static void a_directors_vip_keeps_the_ports_that_it_had(void **state)
{
	(void)state;
	expect_other_ports(DIRECTOR(""), true);
	expect_other_ports("global_defs {\nvrrp_strict\n}\n" DIRECTOR(""), false);
}

static void expect_of_forwarding(const char *second_interface, bool has_forwarded, const char *loss)
{
	const struct hf_import_network networks[] = {
		make_network("eth0", "192.0.2.21"),
		make_network(second_interface, "172.17.0.1"),
	};
	struct hf_import import = { .networks = networks,
				    .network_count = second_interface ? 2 : 1 };

	import_text(&import, INSTANCE(""));
	hf_dependents_forwarding(&import, 4, has_forwarded);
	expect_loss(&import, loss, second_interface ?: "one interface");
}

static void forwarding_alone_makes_no_gateway(void **state)
{
	(void)state;
	expect_of_forwarding(NULL, false, NULL);
	expect_of_forwarding(NULL, true, "gateway");
	expect_of_forwarding("docker0", true, NULL);
	expect_of_forwarding("br-0123456789ab", true, NULL);
	expect_of_forwarding("br-lan", false, "gateway");
}

/* The first server has the VIP. */
static void expect_of_pair(const char *first_file, const char *second_file, const char *loss)
{
	struct hf_import first = { .diagnostics = NULL }, second = { .diagnostics = NULL };
	json_auto_t *summary = NULL;

	import_text(&first, first_file);
	import_text(&second, second_file);
	summary = hf_pair_summarise(&first);
	hf_import_free(&first);
	hf_pair_compare(&second, "test", summary);
	expect_loss(&second, loss, first_file);
}

#define WEIGHTED(priority) \
	SCRIPT("a", "pidof a", "weight 2") INSTANCE(TRACK("a") "priority " priority)

static void both_files_must_agree_with_the_result(void **state)
{
	(void)state;
	expect_of_pair(WEIGHTED("101"), WEIGHTED("100"), NULL);
	expect_of_pair(WEIGHTED("102"), WEIGHTED("100"), "too small");
	expect_of_pair(INSTANCE("priority 101"), WEIGHTED("100"), "differ in `script`");
	expect_of_pair(INSTANCE("priority 101\nnopreempt"), INSTANCE(""), NULL);
	expect_of_pair(INSTANCE("priority 99"), INSTANCE("nopreempt"), "nopreempt counts");
	expect_of_pair(INSTANCE("priority 99"), INSTANCE(""), "the lower one has");
	expect_of_pair(INSTANCE(""), INSTANCE(""), "stays where it is");
	expect_of_pair(INSTANCE("nopreempt"), INSTANCE("virtual_ipaddress {\n192.0.2.101\n}"),
		       "192.0.2.101 is in only one");
	expect_of_pair(DIRECTOR(""), DIRECTOR(""), NULL);
	expect_of_pair(DIRECTOR(""), DIRECTOR("}\nreal_server 192.0.2.32 80 {"), "`real_server`");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(routes_and_nat_with_the_vip_are_lost),
		cmocka_unit_test(sockets_that_would_change_their_peer_are_lost),
		cmocka_unit_test(a_directors_vip_keeps_the_ports_that_it_had),
		cmocka_unit_test(forwarding_alone_makes_no_gateway),
		cmocka_unit_test(both_files_must_agree_with_the_result),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
