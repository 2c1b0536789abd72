// SPDX-License-Identifier: BSD-2-Clause
/* The controller's decisions: address pools, which address a Service gets, and what the file has.
 */
#include <time.h>

#include "tests/unit/feed/feed_objects.h"

#define SOURCES(ranges) HAS("192.0.2.255") ", 'spec': {'loadBalancerSourceRanges': [" ranges "]}"

static void source_ranges_fill_the_list_of_their_family(void **state)
{
	(void)state;
	put(HF_WORKERS, "w", WORKER("10.0.0.1"));
	put(HF_SERVICES, "a", SOURCES("' 10.1.0.9/16 ', '2001:db8::/32', '10.2.0.1/32'"));
	assert_true(file_has("192.0.2.255") && !file_has("allow"));
	c->settings.filters_sources = true;
	assert_true(file_has("\"allow\": [\"10.1.0.0/16\", \"10.2.0.1"));
	put(HF_SERVICES, "a", SOURCES("'2001:db8::/32'"));
	assert_true(file_has("192.0.2.255") && !file_has("allow"));
	put(HF_SERVICES, "a", SOURCES("'10.1.0.0/16', '010.2.0.0/16'"));
	assert_true(file_has("192.0.2.255") && !file_has("allow"));
}

static void wrong_pools_are_refused(void **state)
{
	static const char *const wrong[] = { "",
					     "192.0.2.1,",
					     "192.0.2.9-192.0.2.1",
					     "192.0.2.1/24",
					     "192.0.2.1-2001:db8::1",
					     "127.0.0.1",
					     "0.0.0.0/0",
					     "a=" };
	struct hf_address last;

	(void)state;
	for (size_t i = 0; i < sizeof(wrong) / sizeof(wrong[0]); i++)
		assert_false(hf_ranges_add(&c->settings.ranges, wrong[i], false));
	assert_true(hf_ranges_add(&c->settings.ranges, "six=2001:db8::/119", false));
	hf_address_parse("2001:db8::1ff", &last);
	assert_true(hf_ranges_contain(&c->settings.ranges, "six", &last));
	assert_false(hf_ranges_contain(&c->settings.ranges, "default", &last));
}

static void addresses_are_given_in_order_until_none_is_left(void **state)
{
	(void)state;
	put(HF_WORKERS, "w", WORKER("192.0.3.0"));
	assert_string_equal(outcome("a", ""), "192.0.2.255");
	assert_string_equal(outcome("b", ""), "192.0.3.1");
	assert_non_null(strstr(outcome("c", ""), "no address pool has a free IPv4 address"));
	assert_string_equal(outcome("c", NOTE("address-pool", "dear")), "198.51.100.1");
}

static void an_address_changes_only_by_a_request_that_can_be_met(void **state)
{
	(void)state;
	put(HF_WORKERS, "w", WORKER("10.0.0.1"));
	assert_string_equal(outcome("a", HAS("203.0.113.1")), "");
	assert_false(file_has("203.0.113.1"));
	assert_string_equal(outcome("b", HAS("192.0.3.1")), "");
	assert_non_null(
		strstr(outcome("a", HAS("192.0.3.0") "," NOTE("loadBalancerIPs", "192.0.3.1")),
		       "in use by n/b"));
	assert_true(file_has("192.0.3.0"));
	assert_string_equal(outcome("a", HAS("192.0.3.0") "," NOTE("address-pool", "dear")),
			    "198.51.100.1");
}

static void only_a_preference_takes_one_of_two_families(void **state)
{
	(void)state;
	assert_non_null(strstr(outcome("a", DUAL("RequireDualStack")), "has an IPv6 address"));
	assert_string_equal(outcome("b", DUAL("PreferDualStack")), "192.0.2.255");
}

static void sharing_needs_one_key_and_other_ports(void **state)
{
	(void)state;
	assert_string_equal(outcome("a", NOTE("allow-shared-ip", "k")), "192.0.2.255");
	assert_string_equal(outcome("b", NOTE("allow-shared-ip", "k") "," PORT("UDP", 80)),
			    "192.0.2.255");
	assert_string_equal(outcome("c", NOTE("allow-shared-ip", "k")), "192.0.3.0");
	assert_string_equal(outcome("d", NOTE("allow-shared-ip", "x") "," PORT("TCP", 81)),
			    "192.0.3.1");
}

static void the_file_leaves_out_what_lbnode_would_refuse(void **state)
{
	(void)state;
	put(HF_WORKERS, "w", WORKER("192.0.3.0"));
	put(HF_SERVICES, "a", HAS("192.0.3.1"));
	put(HF_SERVICES, "b", HAS("192.0.3.1"));
	put(HF_SERVICES, "c", HAS("192.0.3.0"));
	put(HF_SERVICES, "d", HAS("192.0.2.255") "," PORT("UDP", 6080));
	assert_true(file_has("\"services\": [\n{\"address\": \"192.0.3.1\", \"port\": 80, "
			     "\"protocol\": \"tcp\", \"pool\": \"workers\"}\n]"));
	assert_int_equal(c->view.pending, 3);
}

static void the_file_keeps_to_the_limit_of_services(void **state)
{
	(void)state;
	put(HF_WORKERS, "w", WORKER("10.0.0.1"));
	hf_ranges_add(&c->settings.ranges, "198.18.0.0/16", false);
	for (int i = 0; i <= HF_CONFIG_SERVICES_MAX; i++)
		put(HF_SERVICES, HF_FORMAT("s%04d", i),
		    HF_FORMAT(HAS("198.18.%d.%d"), i / 256, i % 256));
	assert_false(file_has("198.18.16.0"));
	assert_int_equal(c->view.served, HF_CONFIG_SERVICES_MAX);
}

static void a_worker_that_the_autoscaler_removes_is_drained(void **state)
{
	(void)state;
	put(HF_SERVICES, "a", HAS("192.0.3.1"));
	put(HF_WORKERS, "v", WORKER("10.0.0.1"));
	put(HF_WORKERS, "w",
	    WORKER("10.0.0.2") ", 'spec': {'taints': [{'key': 'ToBeDeletedByClusterAutoscaler'}]}");
	assert_true(file_has(
		"\"10.0.0.1\"}, {\"name\": \"w\", \"address\": \"10.0.0.2\", \"drained\": true}"));
}

static void a_service_without_pods_does_not_withdraw_a_shared_address(void **state)
{
	(void)state;
	put(HF_SERVICES, "a", HAS("192.0.3.1") "," LOCAL);
	assert_true(file_has("\"backends\": []"));
	put(HF_SERVICES, "a", HAS("192.0.3.1") "," LOCAL "," NOTE("allow-shared-ip", "k"));
	assert_false(file_has("n.a"));
}

static void a_new_leader_lists_again_before_it_allocates(void **state)
{
	static const char lease[] = "{\"metadata\": {\"resourceVersion\": \"9\"}}";
	struct hf_feed_source *s = &c->writer.source;
	struct hf_feed_request q;

	(void)state;
	put(HF_SERVICES, "a", "");
	s->ops->next_request(s, &q, HF_MS(1));
	s->ops->on_data(s, 201, lease, strlen(lease));
	s->ops->on_end(s, &(struct hf_feed_response){ .status = 201 }, HF_MS(2), 0);
	s->ops->next_request(s, &q, HF_MS(3));
	assert_true(c->writer.is_leader);
	assert_null(q.path);
	assert_null(c->view.table[HF_SERVICES].watch.version);
}

static bool is_released(const char *name, const char *more)
{
	const struct hf_k8s_service *s;

	outcome(name, more);
	s = hf_objects_find(&c->view.table[HF_SERVICES], HF_FORMAT("/n/%s", name));
	return s->has_promise && !s->promised[0].address.family;
}

static void services_swap_addresses(void **state)
{
	(void)state;
	put(HF_SERVICES, "b", HAS("192.0.3.0") "," NOTE("loadBalancerIPs", "192.0.2.255"));
	assert_true(is_released("a", HAS("192.0.2.255") "," NOTE("loadBalancerIPs", "192.0.3.0")));
	put(HF_SERVICES, "a", NOTE("loadBalancerIPs", "192.0.3.0"));
	assert_string_equal(outcome("c", ""), "192.0.3.1");
	assert_string_equal(
		outcome("b", HAS("192.0.3.0") "," NOTE("loadBalancerIPs", "192.0.2.255")),
		"192.0.2.255");
}

static void an_edit_does_not_take_a_port_from_another_service(void **state)
{
	const char *shared = HAS("192.0.3.0") "," NOTE("allow-shared-ip", "k");

	(void)state;
	put(HF_SERVICES, "older", HF_FORMAT("%s," PORT("TCP", 81), shared));
	put(HF_SERVICES, "younger", shared);
	put(HF_SERVICES, "older", shared);
	assert_false(is_released("younger", shared));
	assert_true(is_released("older", shared));
}

static void pools_have_namespaces_and_skip_edges(void **state)
{
	struct hf_ranges *ranges = &c->settings.ranges;

	(void)state;
	assert_false(hf_ranges_set_namespaces(ranges, "dea=n"));
	hf_ranges_add(ranges, "own=198.51.100.9", false);
	hf_ranges_set_namespaces(ranges, "own=m,n");
	hf_ranges_set_namespaces(ranges, "dear=nn,on");
	hf_ranges_skip_edges(ranges, "default");
	assert_string_equal(outcome("a", ""), "198.51.100.9");
	assert_string_equal(outcome("b", ""), "192.0.3.1");
	assert_non_null(strstr(outcome("c", NOTE("address-pool", "dear")), "for this namespace"));
	assert_non_null(
		strstr(outcome("c", NOTE("loadBalancerIPs", "198.51.100.1")), "other namespaces"));
}

static void the_api_server_keeps_its_address(void **state)
{
	(void)state;
	put(HF_ENDPOINT_SLICES, "kubernetes",
	    "'metadata': {'namespace': 'default'}, 'endpoints': [{'addresses': ['192.0.2.255']}]");
	assert_string_equal(outcome("a", ""), "192.0.3.0");
}

static void cordoned_workers_are_backups_while_enough_are_left(void **state)
{
	(void)state;
	put(HF_SERVICES, "a", HAS("192.0.3.1"));
	put(HF_WORKERS, "w1", WORKER("10.0.0.1"));
	for (int i = 2; i <= 4; i++) {
		put(HF_WORKERS, HF_FORMAT("w%d", i),
		    HF_FORMAT(WORKER("10.0.0.%d") ", 'spec': {'unschedulable': true}", i));
		assert_int_equal(file_has("\"10.0.0.2\", \"backup\": true"), i < 4);
	}
	put(HF_WORKERS, "w1",
	    "'status': {'addresses': [{'type': 'InternalIP', 'address': '10.0.0.1'}], "
	    "'conditions': [{'type': 'NetworkUnavailable', 'status': 'True'}]}");
	assert_true(file_has("\"10.0.0.1\", \"drained\": true"));
}

static void the_service_with_most_ports_goes_without_and_is_named(void **state)
{
	(void)state;
	put(HF_WORKERS, "w", WORKER("10.0.0.1"));
	put(HF_SERVICES, "a",
	    HAS("192.0.3.1") ", 'spec': {'ports': [{'protocol': 'TCP', 'port': 1}, {'protocol': "
			     "'TCP', 'port': 2}]}");
	hf_ranges_add(&c->settings.ranges, "198.18.0.0/16", false);
	for (int i = 1; i < HF_CONFIG_SERVICES_MAX; i++)
		put(HF_SERVICES, HF_FORMAT("s%04d", i),
		    HF_FORMAT(HAS("198.18.%d.%d"), i / 256, i % 256));
	assert_false(file_has("192.0.3.1"));
	assert_int_equal(read_status()->unserved, 1);
	assert_string_equal(read_status()->listed[0].name, "a");
	c->settings.is_by_arp = true;
	assert_false(file_has("198.18.1.1"));
	assert_int_equal(c->view.served, HF_CONFIG_ARP_VIPS_MAX);
}

static void many_small_services_do_not_displace_another_namespace(void **state)
{
	(void)state;
	put(HF_WORKERS, "w", WORKER("10.0.0.1"));
	hf_ranges_add(&c->settings.ranges, "198.18.0.0/16", false);
	put_ports("media", HAS("192.0.3.1") ", 'metadata': {'namespace': 'other'}", 1, 200);
	for (int i = 10; i < 60; i++)
		put_ports(HF_FORMAT("s%d", i), HF_FORMAT(HAS("198.18.0.%d"), i), 1, 100);
	assert_true(file_has("192.0.3.1"));
	assert_int_equal(c->view.served, 1 + (HF_CONFIG_SERVICES_MAX - 200) / 100);
}

/* The leader reviews all Services every 2 s, and must renew its Lease in between. */
static void many_ports_at_one_address_do_not_stall_the_leader(void **state)
{
	const struct hf_objects *services = &c->view.table[HF_SERVICES];
	const char *shared = HAS("192.0.3.0") "," NOTE("allow-shared-ip", "k");
	clock_t began;

	(void)state;
	for (int i = 0; i < 32; i++)
		put_ports(HF_FORMAT("s%d", i), shared, 2000 * i + 1, 2000 * i + 2000);
	began = clock();
	hf_allocation_init(&allocation, &c->view);
	for (uint32_t i = 0; i < services->count; i++) {
		hf_allocate(&allocation, services->record[i]);
		assert_string_equal(allocation.reason, "");
	}
	assert_in_range(clock() - began, 0, CLOCKS_PER_SEC);
	assert_true(is_released("t", HF_FORMAT("%s," PORT("TCP", 33333), shared)));
}

/* Nodes compare digests of their services with those of older releases. */
static void ports_keep_their_order(void **state)
{
	(void)state;
	put(HF_WORKERS, "w", WORKER("10.0.0.1"));
	put_ports("a", HAS("192.0.3.1"), 80, 81);
	assert_true(file_has("[\n{\"address\": \"192.0.3.1\", \"port\": 81"));
}

static void one_namespace_does_not_take_all_addresses_by_arp(void **state)
{
	(void)state;
	c->settings.is_by_arp = true;
	put(HF_WORKERS, "w", WORKER("10.0.0.1"));
	hf_ranges_add(&c->settings.ranges, "198.18.0.0/16", false);
	for (int i = 0; i < HF_CONFIG_ARP_VIPS_MAX; i++)
		put(HF_SERVICES, HF_FORMAT("s%03d", i), HF_FORMAT(HAS("198.18.0.%d"), i));
	put(HF_SERVICES, "young", HAS("192.0.3.1") ", 'metadata': {'namespace': 'other'}");
	assert_true(file_has("192.0.3.1"));
	assert_false(file_has("198.18.0.255"));
}

static void a_worker_keeps_its_external_address(void **state)
{
	(void)state;
	put(HF_WORKERS, "w",
	    "'status': {'addresses': [{'type': 'InternalIP', 'address': '10.0.0.1'}, {'type': "
	    "'ExternalIP', 'address': '192.0.2.255'}]}");
	assert_string_equal(outcome("a", ""), "192.0.3.0");
}

static void a_local_service_avoids_a_worker_without_network(void **state)
{
	(void)state;
	put(HF_SERVICES, "a", HAS("192.0.3.1") "," LOCAL);
	put(HF_ENDPOINT_SLICES, "a-1",
	    "'metadata': {'labels': {'kubernetes.io/service-name': 'a'}}, 'addressType': 'IPv4', "
	    "'endpoints': [{'nodeName': 'w1'}, {'nodeName': 'w2'}]");
	put(HF_WORKERS, "w1",
	    "'status': {'addresses': [{'type': 'InternalIP', 'address': '10.0.0.1'}], "
	    "'conditions': [{'type': 'NetworkUnavailable', 'status': 'True'}]}");
	assert_true(file_has("\"10.0.0.1\"}"));
	put(HF_WORKERS, "w2", WORKER("10.0.0.2") ", 'spec': {'unschedulable': true}");
	assert_true(file_has("\"10.0.0.1\", \"drained\": true") && file_has("\"10.0.0.2\"}"));
}

static void an_invalid_request_does_not_protect_an_edit(void **state)
{
	(void)state;
	put(HF_SERVICES, "older", HAS("192.0.3.0") "," PORT("TCP", 81));
	put(HF_SERVICES, "younger", HAS("192.0.3.0"));
	assert_true(is_released("older", HAS("192.0.3.0") "," NOTE("loadBalancerIPs", "nonsense")));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(wrong_pools_are_refused, begin, end),
		cmocka_unit_test_setup_teardown(addresses_are_given_in_order_until_none_is_left,
						begin, end),
		cmocka_unit_test_setup_teardown(
			an_address_changes_only_by_a_request_that_can_be_met, begin, end),
		cmocka_unit_test_setup_teardown(only_a_preference_takes_one_of_two_families, begin,
						end),
		cmocka_unit_test_setup_teardown(sharing_needs_one_key_and_other_ports, begin, end),
		cmocka_unit_test_setup_teardown(the_file_leaves_out_what_lbnode_would_refuse, begin,
						end),
		cmocka_unit_test_setup_teardown(the_file_keeps_to_the_limit_of_services, begin,
						end),
		cmocka_unit_test_setup_teardown(a_worker_that_the_autoscaler_removes_is_drained,
						begin, end),
		cmocka_unit_test_setup_teardown(
			a_service_without_pods_does_not_withdraw_a_shared_address, begin, end),
		cmocka_unit_test_setup_teardown(a_new_leader_lists_again_before_it_allocates, begin,
						end),
		cmocka_unit_test_setup_teardown(source_ranges_fill_the_list_of_their_family, begin,
						end),
		cmocka_unit_test_setup_teardown(services_swap_addresses, begin, end),
		cmocka_unit_test_setup_teardown(an_edit_does_not_take_a_port_from_another_service,
						begin, end),
		cmocka_unit_test_setup_teardown(pools_have_namespaces_and_skip_edges, begin, end),
		cmocka_unit_test_setup_teardown(the_api_server_keeps_its_address, begin, end),
		cmocka_unit_test_setup_teardown(cordoned_workers_are_backups_while_enough_are_left,
						begin, end),
		cmocka_unit_test_setup_teardown(
			the_service_with_most_ports_goes_without_and_is_named, begin, end),
		cmocka_unit_test_setup_teardown(
			many_small_services_do_not_displace_another_namespace, begin, end),
		cmocka_unit_test_setup_teardown(many_ports_at_one_address_do_not_stall_the_leader,
						begin, end),
		cmocka_unit_test_setup_teardown(ports_keep_their_order, begin, end),
		cmocka_unit_test_setup_teardown(one_namespace_does_not_take_all_addresses_by_arp,
						begin, end),
		cmocka_unit_test_setup_teardown(a_worker_keeps_its_external_address, begin, end),
		cmocka_unit_test_setup_teardown(a_local_service_avoids_a_worker_without_network,
						begin, end),
		cmocka_unit_test_setup_teardown(an_invalid_request_does_not_protect_an_edit, begin,
						end),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
