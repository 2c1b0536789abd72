// SPDX-License-Identifier: BSD-2-Clause
/* What doctors find out about the machine that they run on. */
#include <arpa/inet.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "lbhost/filters.h"
#include "lbhost/listeners.h"
#include "lbhost/published.h"
#include "lib/ethtool.h"
#include "lib/next_hop.h"
#include "lib/own_addresses.h"
#include "tests/unit/unit.h"

/* One a line. */
static char told[1000];

static void take_chain(void *context, const char *chain)
{
	(void)context;
	strcat(strcat(told, chain), "\n");
}

static void chains_that_drop_are_told_once(void **state)
{
	static char ruleset[] = "table inet filter {\n"
				"\tset droppers {\n"
				"\t\ttype ipv4_addr\n"
				"\t}\n"
				"\n"
				"\tchain input {\n"
				"\t\ttype filter hook input priority filter; policy drop;\n"
				"\t\ttcp dport 22 accept\n"
				"\t\tip saddr @droppers drop\n"
				"\t}\n"
				"\n"
				"\tchain dropless {\n"
				"\t\ttype filter hook output priority filter; policy accept;\n"
				"\t\taccept comment \"drops nothing\"\n"
				"\t}\n"
				"}\n"
				"table ip nat {\n"
				"\tchain INPUT {\n"
				"\t\tcounter packets 0 bytes 0 reject with tcp reset\n"
				"\t}\n"
				"}\n";
	FILE *file = fmemopen(ruleset, strlen(ruleset), "r");

	(void)state;
	told[0] = '\0';
	hf_filters_read(file, take_chain, NULL);
	fclose(file);
	assert_string_equal(told, "inet filter input\nip nat INPUT\n");
}

/* As Docker writes them by iptables, in two versions of nft, and Podman by nftables. */
static void published_ports_are_found(void **state)
{
	static char ruleset[] =
		"table ip nat {\n"
		"\tchain DOCKER {\n"
		"\t\tiifname != \"docker0\" meta l4proto tcp tcp dport 8080 counter "
		"packets 0 bytes 0 dnat to 172.17.0.2:80\n"
		"\t\tiifname != \"docker0\" udp dport 53 counter packets 0 bytes 0 "
		"xt target \"DNAT\"\n"
		"\t\tip daddr 127.0.0.1 tcp dport 81 counter dnat to 172.17.0.2:80\n"
		"\t\ttcp dport 22 accept\n"
		"\t}\n"
		"\tchain nv_dnat {\n"
		"\t\tip daddr 203.0.113.10 tcp dport 8080 dnat ip to 10.88.0.5:80\n"
		"\t}\n"
		"}\n";
	FILE *file = fmemopen(ruleset, strlen(ruleset), "r");
	struct hf_published published;
	char text[100];

	(void)state;
	hf_published_read(&published, file);
	fclose(file);
	hf_published_list(&published, text, sizeof(text));
	assert_string_equal(text, "8080, 53");
	assert_true(hf_published_has(&published, 53) && !hf_published_has(&published, 22));
}

static void ports_are_told_if_something_listens(void **state)
{
	struct sockaddr_in at = { .sin_family = AF_INET };
	socklen_t length = sizeof(at);
	int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
	struct hf_address only;
	struct hf_prefix vip;
	char text[200], port[24];

	(void)state;
	hf_prefix_parse("127.0.0.77", &vip);
	at.sin_addr.s_addr = vip.address.word[0];
	assert_int_equal(bind(fd, (struct sockaddr *)&at, length), 0);
	getsockname(fd, (struct sockaddr *)&at, &length);
	snprintf(port, sizeof(port), "%u", ntohs(at.sin_port));
	hf_listeners_list(&vip, text, sizeof(text));
	assert_null(strstr(text, port));
	assert_int_equal(listen(fd, 1), 0);
	hf_listeners_list(&vip, text, sizeof(text));
	assert_non_null(strstr(text, port));
	assert_memory_equal(text, "TCP ", 4);
	assert_true(hf_listeners_find(4, ntohs(at.sin_port), &only));
	assert_true(hf_address_equal(&only, &vip.address));
	close(fd);
	assert_false(hf_listeners_find(4, ntohs(at.sin_port), &only));
}

/* Of /proc/net/tcp: two services, and clients to whom an answer was repeated, or not yet. */
static void connections_that_wait_are_counted(void **state)
{
	static char sockets[] =
		"  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt\n"
		"   0: 0A7100CB:0050 00000000:0000 0A 00000000:00000004 00:00000000 00000000 0 0 "
		"1\n"
		"   1: 00000000:01BB 00000000:0000 0A 00000000:00000002 00:00000000 00000000 0 0 "
		"2\n"
		"   2: 0B7100CB:0050 00000000:0000 0A 00000000:00000009 00:00000000 00000000 0 0 "
		"3\n"
		"   3: 0A7100CB:0050 807100CB:C001 03 00000000:00000000 01:00000064 00000002 0 0 "
		"0\n"
		"   4: 0A7100CB:0050 807100CB:C002 03 00000000:00000000 01:00000064 00000000 0 0 "
		"0\n"
		"   5: 0A7100CB:0050 807100CB:C003 01 00000000:00000007 00:00000000 00000000 0 0 "
		"4\n";
	FILE *file = fmemopen(sockets, strlen(sockets), "r");
	struct hf_backlog backlog = { 0 };
	struct hf_prefix vip;

	(void)state;
	hf_prefix_parse("203.0.113.10", &vip);
	hf_backlog_read(&backlog, &vip, file);
	fclose(file);
	assert_int_equal(backlog.unaccepted, 4);
	assert_int_equal(backlog.port, 80);
	assert_int_equal(backlog.unconfirmed, 1);
}

static void addresses_that_a_node_lacks_are_found(void **state)
{
	struct hf_config_service services[3] = { 0 };
	struct hf_config config = { .services = services, .service_count = 3 };
	struct hf_lack lacks[HF_LACKS_MOST];

	(void)state;
	hf_prefix_parse("127.0.0.16/28", &config.node.source_ipv4);
	hf_prefix_parse("2001:db8:1b::/48", &config.node.source_ipv6);
	hf_prefix_parse("127.0.0.1", &services[0].vips);
	hf_prefix_parse("203.0.113.10", &services[1].vips);
	hf_prefix_parse("203.0.113.64/28", &services[2].vips);
	assert_int_equal(hf_own_addresses_look(&config, lacks), 2);
	assert_true(hf_prefix_equal(&lacks[0].address, &config.node.source_ipv6));
	assert_true(hf_prefix_equal(&lacks[1].address, &services[1].vips));
	assert_true(!lacks[0].is_vip && lacks[1].is_vip);
}

static void the_kernel_tells_its_next_hops(void **state)
{
	struct hf_next_hop hop;
	struct hf_address address;

	(void)state;
	hf_address_parse("127.0.0.1", &address);
	assert_int_equal(hf_next_hop_find(&address, NULL, &hop), 0);
	assert_true(hop.is_local);
	assert_string_equal(hop.interface, "lo");
	assert_int_equal(hop.mtu, hf_interface_mtu("lo"));
	assert_int_equal(hf_interface_mtu("nothing"), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(chains_that_drop_are_told_once),
		cmocka_unit_test(published_ports_are_found),
		cmocka_unit_test(ports_are_told_if_something_listens),
		cmocka_unit_test(connections_that_wait_are_counted),
		cmocka_unit_test(addresses_that_a_node_lacks_are_found),
		cmocka_unit_test(the_kernel_tells_its_next_hops),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
