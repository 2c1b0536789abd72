// SPDX-License-Identifier: BSD-2-Clause
/* A removed VIP stops draining only on proof that it has no connections. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/homes/core/all_homes.h"
#include "lbnode/plan/core/tables.h"
#include "tests/unit/unit.h"

#define VIP	  0xcb00710a
#define FIRST_VIP 1 /* its bit */

enum { ONE = 1, TWO, OF_OTHER_POOL, BACKEND_END };

static struct node {
	struct hf_all_homes settled;
	struct hf_service_table services;
	struct hf_memberships memberships;
	struct hf_backends backends;
	uint32_t pins[BACKEND_END];
	struct hf_ms now;
} n;

static void add_service(uint8_t protocol, uint16_t port, uint16_t pool, bool is_leaving)
{
	const struct hf_service service = {
		{ htonl(VIP) },	      .port = htons(port), .last_port = htons(port),
		.protocol = protocol, .family = 4,	   .is_draining = is_leaving,
		.pool = pool,	      .vip_bits = 32
	};

	hf_service_table_add(&n.services, &service);
	hf_removed_vips_configure(&n.settled.removed_vips, &n.services);
}

/* A list with one entry. */
static void list(uint16_t backend, enum hf_conn_entry_kind kind, uint32_t vip,
		 struct hf_fetch_result result)
{
	const struct hf_conn_list_entry entry = { kind,
						  { .destination = { htonl(vip) }, .family = 4 },
						  HF_SOCKETS_VISIBLE };
	struct hf_conn_list_request request;

	n.now.ms += 60000;
	hf_all_homes_update_stability(&n.settled, n.now);
	assert_true(hf_agents_start_fetch(&n.settled.agents, backend, &request, n.now));
	result.removed_vips.generation = n.settled.removed_vips.generation;
	hf_removed_vips_add_entry(&n.settled.removed_vips, &entry, &result.removed_vips);
	hf_agents_on_fetch_done(&n.settled.agents, backend, &request, &result, n.now);
}

static const struct hf_fetch_result complete;

static void list_other_vip(uint16_t backend)
{
	list(backend, HF_CONN_ENTRY_CONNECTION, VIP + 1, complete);
}

static uint64_t find_unused(void)
{
	return hf_removed_vips_find_unused(&n.settled, &n.backends, n.pins);
}

static uint64_t find_unused_after_lists(void)
{
	list_other_vip(ONE);
	list_other_vip(TWO);
	return find_unused();
}

static int set_up(void **state)
{
	(void)state;
	memset(&n, 0, sizeof(n));
	n.now = HF_MS(100000);
	n.settled.memberships = &n.memberships;
	n.settled.pool_end = 2;
	n.settled.backend_end = n.backends.id_end = BACKEND_END;
	for (int id = ONE; id < BACKEND_END; id++) {
		const struct hf_return_probe probe = { .backend = id,
						       .list_port = HF_CONN_LIST_PORT,
						       .host_version = HF_LBHOST_VERSION };

		n.backends.info[id].state = HF_BACKEND_SERVING;
		hf_memberships_add(
			&n.memberships,
			&(struct hf_membership){ .pool = id == OF_OTHER_POOL, .backend = id });
		hf_agents_on_probe_returned(&n.settled.agents, &probe, n.now);
	}
	add_service(IPPROTO_TCP, 80, 0, true);
	for (uint32_t pool = 0; pool < n.settled.pool_end; pool++)
		hf_all_homes_on_pool_change(&n.settled, pool, HF_TABLES_AGREE, n.now);
	return 0;
}

static int tear_down(void **state)
{
	(void)state;
	hf_memberships_free(&n.memberships);
	return 0;
}

static void each_backend_must_list_no_connection(void **state)
{
	(void)state;
	list_other_vip(ONE);
	assert_int_equal(find_unused(), 0);
	list(TWO, HF_CONN_ENTRY_CONNECTION, VIP, complete);
	assert_int_equal(find_unused(), 0);
	list(TWO, HF_CONN_ENTRY_SERVICE, VIP, (struct hf_fetch_result){ .error = -EPROTO });
	assert_int_equal(find_unused(), 0);
	list_other_vip(TWO);
	assert_int_equal(find_unused(), FIRST_VIP);
}

static void changes_of_another_pool_leave_the_evidence(void **state)
{
	(void)state;
	assert_int_equal(find_unused_after_lists(), FIRST_VIP);
	hf_all_homes_on_pool_change(&n.settled, 1, HF_TABLES_DIFFER, n.now);
	hf_removed_vips_configure(&n.settled.removed_vips, &n.services);
	assert_int_equal(find_unused(), FIRST_VIP);
}

static void lists_count_only_when_all_nodes_have_removed_it(void **state)
{
	(void)state;
	hf_all_homes_on_pool_change(&n.settled, 0, HF_TABLES_DIFFER, n.now);
	assert_int_equal(find_unused_after_lists(), 0);
	hf_all_homes_on_pool_change(&n.settled, 0, HF_TABLES_AGREE, n.now);
	assert_int_equal(find_unused(), 0);
	assert_int_equal(find_unused_after_lists(), FIRST_VIP);
	add_service(IPPROTO_TCP, 81, 0, true);
	assert_int_equal(find_unused(), 0);
}

static void sockets_that_lbhost_may_not_see_keep_it(void **state)
{
	(void)state;
	n.pins[TWO] = 1;
	assert_int_equal(find_unused_after_lists(), 0);
	list(TWO, HF_CONN_ENTRY_SERVICE, VIP, complete);
	assert_int_equal(find_unused(), FIRST_VIP);
	list(TWO, HF_CONN_ENTRY_SERVICE, VIP, (struct hf_fetch_result){ .hidden_services = 1 });
	assert_int_equal(find_unused(), 0);
}

/* Its own node has ended the drain first, and has restarted lbhost without the VIP. */
static void a_backend_may_forget_the_vip_that_it_has_seen(void **state)
{
	(void)state;
	n.pins[TWO] = 1;
	list(TWO, HF_CONN_ENTRY_SERVICE, VIP, complete);
	assert_int_equal(find_unused_after_lists(), FIRST_VIP);
	add_service(IPPROTO_TCP, 81, 0, true);
	assert_int_equal(find_unused_after_lists(), 0);
}

static void all_of_its_pools_count(void **state)
{
	(void)state;
	add_service(IPPROTO_TCP, 443, 1, true);
	assert_int_equal(find_unused_after_lists(), 0);
	list_other_vip(OF_OTHER_POOL);
	assert_int_equal(find_unused(), FIRST_VIP);
}

static void a_udp_service_keeps_it(void **state)
{
	(void)state;
	add_service(IPPROTO_UDP, 53, 0, true);
	assert_int_equal(find_unused_after_lists(), 0);
}

static void a_service_in_force_keeps_it(void **state)
{
	(void)state;
	add_service(IPPROTO_TCP, 443, 0, false);
	assert_int_equal(find_unused_after_lists(), 0);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(each_backend_must_list_no_connection),
		TEST(changes_of_another_pool_leave_the_evidence),
		TEST(lists_count_only_when_all_nodes_have_removed_it),
		TEST(sockets_that_lbhost_may_not_see_keep_it),
		TEST(a_backend_may_forget_the_vip_that_it_has_seen),
		TEST(all_of_its_pools_count),
		TEST(a_udp_service_keeps_it),
		TEST(a_service_in_force_keeps_it),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
