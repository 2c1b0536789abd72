// SPDX-License-Identifier: BSD-2-Clause
/* What doctors find out about the machine that they run on. */
#include <arpa/inet.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "lbhost/doctor/listeners.h"
#include "lbhost/doctor/ruleset.h"
#include "lib/kernel/next_hop.h"
#include "lib/kernel/own_addresses.h"
#include "lib/nic/ethtool.h"
#include "tests/unit/unit.h"

static struct hf_ruleset ruleset;

/* As nft 1.0.6 prints them: rules as Docker writes them by iptables, and Podman by nftables. */
static void read_sample_rules(void)
{
	FILE *json = fopen(HF_SOURCE_DIR "/tests/fuzz/nft.ruleset", "r");

	assert_true(hf_ruleset_read(&ruleset, json));
	fclose(json);
}

static void chains_that_drop_are_told_once(void **state)
{
	(void)state;
	read_sample_rules();
	assert_int_equal(ruleset.dropping_count, 3);
	assert_string_equal(ruleset.dropping_chains[0], "ip filter FORWARD");
	assert_string_equal(ruleset.dropping_chains[1], "ip filter INPUT");
	assert_string_equal(ruleset.dropping_chains[2], "inet t states");
}

static void published_ports_are_found(void **state)
{
	char text[100];

	(void)state;
	read_sample_rules();
	hf_published_format(&ruleset.published, text, sizeof(text));
	assert_string_equal(text, "8080, 53, 443");
}

static void other_output_is_not_taken_for_an_empty_ruleset(void **state)
{
	static char text[] = "table ip filter {\n}\n";
	FILE *json = fmemopen(text, strlen(text), "r");

	(void)state;
	assert_false(hf_ruleset_read(&ruleset, json));
	fclose(json);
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
	hf_listeners_format(&vip, text, sizeof(text));
	assert_null(strstr(text, port));
	assert_int_equal(listen(fd, 1), 0);
	hf_listeners_format(&vip, text, sizeof(text));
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
	struct hf_missing_address lacks[HF_MISSING_ADDRESSES_MAX];

	(void)state;
	hf_prefix_parse("127.0.0.16/28", &config.node.source_ipv4);
	hf_prefix_parse("2001:db8:1b::/48", &config.node.source_ipv6);
	hf_prefix_parse("127.0.0.1", &services[0].vips);
	hf_prefix_parse("203.0.113.10", &services[1].vips);
	hf_prefix_parse("203.0.113.64/28", &services[2].vips);
	assert_int_equal(hf_own_addresses_find_missing(&config, lacks), 2);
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
		cmocka_unit_test(other_output_is_not_taken_for_an_empty_ruleset),
		cmocka_unit_test(ports_are_told_if_something_listens),
		cmocka_unit_test(connections_that_wait_are_counted),
		cmocka_unit_test(addresses_that_a_node_lacks_are_found),
		cmocka_unit_test(the_kernel_tells_its_next_hops),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
