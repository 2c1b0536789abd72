// SPDX-License-Identifier: BSD-2-Clause
/* How backends stand in the pools that they are, or were, in. */
#include "lbnode/plan/core/memberships.h"
#include <arpa/inet.h>
#include <stdlib.h>

#include "lbnode/discovery/core/removed.h"
#include "lbnode/plan/core/plan.h"
#include "tests/unit/unit.h"

enum { WEB, DNS, NEW };

static struct hf_config_backend be[3];
static struct hf_config_pool pools[3];
static struct hf_config config = { .pools = pools, .pool_count = 2, .timeouts.drain_ms = 10000 };
static const uint16_t ids[] = { WEB, DNS, NEW };
static const struct hf_pool_successor selves[] = { { WEB, WEB }, { DNS, DNS }, { NEW, NEW } };

static struct hf_backends *backends;
static struct hf_memberships *m;

static int begin(void **state)
{
	static const char *const names[] = { "a", "b", "c" };

	(void)state;
	for (int i = 0; i < 3; i++) {
		be[i] = (struct hf_config_backend){ .name = names[i], .weight = 100 };
		be[i].address = (struct hf_address){ .family = 4, .word = { i + 1 } };
		pools[i] = (struct hf_config_pool){ .name = names[i],
						    .backends = be,
						    .backend_count = 3 };
	}
	config.pool_count = 2;
	backends = hf_backends_new();
	m = calloc(1, sizeof(struct hf_memberships));
	return backends && m ? 0 : -1;
}

static int end(void **state)
{
	(void)state;
	hf_backends_delete(backends);
	hf_memberships_free(m);
	free(m);
	return 0;
}

static void apply_plan(struct hf_plan *plan, const struct hf_pool_successor *heirs, uint32_t count,
		       int64_t now)
{
	assert_int_equal(hf_backends_apply(backends, plan, HF_MS(now)), 0);
	assert_int_equal(hf_memberships_apply(m, plan, ids, backends, heirs, count, HF_MS(now)), 0);
	hf_plan_delete(plan);
}

static void apply(const struct hf_pool_successor *heirs, uint32_t count, int64_t now)
{
	apply_plan(hf_plan_of_config(&config, NULL, HF_MS(now)), heirs, count, now);
}

/* The only pool's members are those of a file, which says this. */
static void apply_file(const char *text, int64_t now)
{
	struct hf_endpoint_list list = { NULL, 0 };
	struct hf_all_members *members;
	char why[128];

	config.pool_count = 1;
	pools[WEB].backend_count = 0;
	pools[WEB].table_size = 3;
	assert_int_equal(hf_endpoint_list_parse(text, &list, why, sizeof(why)), 0);
	members = hf_all_members_new(&config, &list, NULL);
	apply_plan(hf_plan_new(members, NULL, HF_MS(now)), selves, 1, now);
	hf_all_members_delete(members);
	hf_endpoint_list_clear(&list);
}

static uint16_t id_of(int backend)
{
	return hf_backends_id(backends,
			      hf_backend_identity(&be[backend].address, HF_CONFIG_IPIP, 0));
}

/* -1: it is not, and was not, in the pool. */
static int member_state(uint16_t pool, int backend)
{
	const struct hf_membership *of = hf_memberships_first(m, id_of(backend));

	while (of && of->pool != pool)
		of = hf_memberships_next(m, of);
	return of ? (int)of->state : -1;
}

static void who_is_taken_out_leaves(void **state)
{
	(void)state;
	apply(selves, 2, 0);
	pools[DNS].backend_count = 2;
	apply(selves, 2, 1000);
	assert_int_equal(member_state(DNS, 2), HF_IN_POOL_DRAINING);
	assert_int_equal(member_state(WEB, 2), HF_IN_POOL_ACTIVE);
	/* Another change does not give it more time. */
	apply(selves, 2, 5000);
	assert_false(hf_memberships_end_drains(m, HF_MS(10999)));
	assert_true(hf_memberships_end_drains(m, HF_MS(11000)));
	assert_int_equal(member_state(DNS, 2), HF_IN_POOL_REMOVED);
	apply(selves, 2, 12000);
	assert_int_equal(member_state(DNS, 2), HF_IN_POOL_REMOVED);
	pools[DNS].backend_count = 3;
	apply(selves, 2, 13000);
	assert_int_equal(member_state(DNS, 2), HF_IN_POOL_ACTIVE);
}

static void a_pool_forgets_a_backend_an_hour_after_its_drain(void **state)
{
	(void)state;
	apply(selves, 2, 0);
	pools[DNS].backend_count = 2;
	apply(selves, 2, 1000);
	assert_true(hf_memberships_end_drains(m, HF_MS(11000)));
	apply(selves, 2, 3610999);
	assert_int_equal(member_state(DNS, 2), HF_IN_POOL_REMOVED);
	apply(selves, 2, 3611000);
	assert_int_equal(member_state(DNS, 2), -1);
	assert_int_equal(member_state(WEB, 2), HF_IN_POOL_ACTIVE);
}

/* One that a file drains keeps its flows as long as the file lists it, and the drain timeout
 * longer. */
static void who_is_drained_by_a_file_leaves_when_it_is_gone(void **state)
{
	(void)state;
	hf_address_parse("192.0.2.2", &be[1].address);
	apply_file("a 192.0.2.1\nb 192.0.2.2\n", 0);
	assert_int_equal(member_state(WEB, 1), HF_IN_POOL_ACTIVE);
	apply_file("a 192.0.2.1\nb 192.0.2.2 drained\n", 1000);
	assert_int_equal(member_state(WEB, 1), HF_IN_POOL_DRAINING);
	assert_false(hf_memberships_end_drains(m, HF_MS(3600000)));
	apply_file("a 192.0.2.1\n", 3600000);
	assert_int_equal(member_state(WEB, 1), HF_IN_POOL_DRAINING);
	assert_false(hf_memberships_end_drains(m, HF_MS(3609999)));
	assert_true(hf_memberships_end_drains(m, HF_MS(3610000)));
	assert_true(hf_backends_get(backends, id_of(1))->drain_until.ms == 3610000);
}

/* The flows of a service that is given another pool keep their backends for as long. */
static void what_a_service_had_leaves_its_next_pool(void **state)
{
	const struct hf_pool_successor heirs[] = { { WEB, WEB }, { DNS, NEW }, { NEW, NEW } };

	(void)state;
	apply(selves, 2, 0);
	config.pool_count = 3;
	pools[NEW].backend_count = 1;
	apply(heirs, 3, 0);
	assert_int_equal(member_state(NEW, 0), HF_IN_POOL_ACTIVE);
	assert_int_equal(member_state(NEW, 1), HF_IN_POOL_DRAINING);
	assert_int_equal(member_state(NEW, 2), HF_IN_POOL_DRAINING);
	assert_int_equal(member_state(WEB, 2), HF_IN_POOL_ACTIVE);
}

static void a_freed_id_is_nobodys(void **state)
{
	uint16_t id;

	(void)state;
	apply(selves, 2, 0);
	id = id_of(0);
	hf_memberships_remove_backend(m, id);
	assert_null(hf_memberships_first(m, id));
	config.pool_count = 0;
	apply(selves, 2, 0);
	assert_null(hf_memberships_first(m, id));
}

static void flows_stay_on_a_spare_backup_but_not_after_a_reset(void **state)
{
	struct hf_plan *plan;

	(void)state;
	be[2].is_backup = true;
	plan = hf_plan_of_config(&config, NULL, HF_MS(0));
	assert_int_equal(plan->pools[WEB].backends[2].weight, 0);
	for (int pool = WEB; pool <= DNS; pool++) {
		plan->pools[pool].backends[0].state = HF_USABLE_DOWN;
		plan->pools[pool].backends[0].weight = 0;
	}
	plan->pools[WEB].backends[0].resets_connections = true;
	apply_plan(plan, selves, 2, 0);
	assert_int_equal(member_state(WEB, 0), HF_IN_POOL_REMOVED);
	assert_int_equal(member_state(DNS, 0), HF_IN_POOL_DOWN);
	assert_int_equal(member_state(WEB, 2), HF_IN_POOL_ACTIVE);
	assert_int_equal(hf_backend_member_state(hf_backends_get(backends, id_of(2))),
			 HF_IN_POOL_ACTIVE);
	apply(selves, 2, 1000);
	assert_int_equal(member_state(WEB, 0), HF_IN_POOL_ACTIVE);
}

/* Otherwise a search would still find the server's connections, by its former tunnel. */
static void a_reset_also_ends_the_drain_of_a_former_tunnel(void **state)
{
	struct hf_plan *plan;

	(void)state;
	pools[DNS].encapsulation = HF_CONFIG_GUE;
	apply(selves, 2, 0);
	pools[WEB].encapsulation = HF_CONFIG_GUE;
	plan = hf_plan_of_config(&config, NULL, HF_MS(1000));
	plan->pools[WEB].backends[0].resets_connections = true;
	plan->pools[WEB].backends[1].state = HF_USABLE_DISABLED;
	apply_plan(plan, selves, 2, 1000);
	assert_int_equal(member_state(WEB, 0), HF_IN_POOL_REMOVED);
	assert_int_equal(member_state(WEB, 1), HF_IN_POOL_REMOVED);
	assert_int_equal(member_state(WEB, 2), HF_IN_POOL_DRAINING);
}

/* Removes the third backend from the first pool. Returns the plan, which is not applied yet. */
static struct hf_plan *plan_removal(void)
{
	struct hf_all_members *former = hf_all_members_new(&config, NULL, NULL), *next;
	struct hf_plan *plan;

	pools[WEB].backend_count = 2;
	next = hf_all_members_new(&config, NULL, NULL);
	assert_int_equal(hf_removed_inherit(next, former, HF_MS(0)), 0);
	plan = hf_plan_new(next, NULL, HF_MS(0));
	pools[WEB].backend_count = 3;
	hf_all_members_delete(former);
	hf_all_members_delete(next);
	return plan;
}

static void flows_leave_a_removed_backend_that_has_stopped_or_is_disabled(void **state)
{
	struct hf_plan *plan = plan_removal();

	(void)state;
	apply(selves, 2, 0);
	plan->pools[WEB].backends[2].has_stopped = true;
	apply_plan(plan, selves, 2, 0);
	assert_int_equal(hf_membership_dataplane_state(hf_memberships_find(m, WEB, id_of(2))),
			 HF_IN_POOL_DOWN);
	plan = plan_removal();
	plan->pools[WEB].backends[2].state = HF_USABLE_DISABLED;
	apply_plan(plan, selves, 2, 0);
	assert_int_equal(member_state(WEB, 2), HF_IN_POOL_REMOVED);
	assert_int_equal(member_state(DNS, 2), HF_IN_POOL_ACTIVE);
}

static void fail_if_gone(void *context, uint16_t id)
{
	(void)context;
	fail_msg("backend %u is gone", id);
}

static void a_fallback_keeps_its_id_without_flows(void **state)
{
	static const uint32_t pins[HF_MAX_BACKENDS];
	struct hf_plan *plan;

	(void)state;
	config.pool_count = 1;
	plan = plan_removal();
	plan->pools[WEB].backends[2].is_fallback_candidate = true;
	apply_plan(plan, selves, 1, 0);
	hf_backends_on_sweep_done(backends, pins, HF_MS(20000), HF_MS(21000), fail_if_gone, NULL);
	assert_int_not_equal(id_of(2), HF_NO_BACKEND);
}

static void each_of_many_memberships_is_found(void **state)
{
	(void)state;
	for (uint32_t i = 0; i < 60000; i++)
		hf_memberships_add(
			m, &(struct hf_membership){ .pool = i / 20 % 2000, .backend = 1 + i % 20 });
	assert_int_equal(m->count, 40000);
	hf_memberships_remove_backend(m, 20);
	for (uint32_t i = 0; i < 40000; i++)
		assert_ptr_equal(hf_memberships_find(m, i / 20, 1 + i % 20),
				 i % 20 == 19 ? NULL : &m->all[i + 1]);
	assert_null(hf_memberships_find(m, 2000, 1));
	assert_null(hf_memberships_find(m, 0, HF_NO_BACKEND));
}

static void a_plan_that_reuses_digests_has_the_same(void **state)
{
	struct hf_all_members *members = hf_all_members_new(&config, NULL, NULL);
	struct hf_plan *previous = hf_plan_new(members, NULL, HF_MS(0));
	struct hf_pool_member *changed = &members->pools[DNS].member[1];

	(void)state;
	for (int change = 0; change < 5; change++) {
		struct hf_plan *preview = hf_plan_preview(members, NULL, HF_MS(0)), *fresh, *next;

		changed->weight += change == 1;
		changed->name[0] += change == 2 ? 10 : 0;
		changed->address.word[0] += change == 3 ? 10 : 0;
		members->pools[DNS].count -= change == 4;
		fresh = hf_plan_new(members, NULL, HF_MS(0));
		next = hf_plan_next(previous, preview, members, NULL, HF_MS(0));
		assert_int_equal(next->digest == previous->digest, change == 0);
		assert_int_equal(next->digest, fresh->digest);
		assert_int_equal(next->config_digest, hf_config_digest(&config));
		assert_int_equal(next->pools[WEB].digest, fresh->pools[WEB].digest);
		assert_int_equal(next->pools[DNS].digest, fresh->pools[DNS].digest);
		hf_plan_delete(fresh);
		hf_plan_delete(previous);
		previous = next;
	}
	hf_plan_delete(previous);
	hf_all_members_delete(members);
}

/* The backend is named by the last byte of its address. */
static bool releases_clients(uint8_t host)
{
	uint16_t id = 1;

	while (hf_backends_get(backends, id)->address.word[0] != host &&
	       ntohl(hf_backends_get(backends, id)->address.word[0]) != (0xc0000200 | host))
		id++;
	return hf_membership_releases_clients(hf_memberships_find(m, WEB, id));
}

/* Applies a plan in which an operator or a shutdown has drained the first backend at time 0. */
static void apply_drain(bool is_shutdown, uint32_t incarnation, int64_t now)
{
	struct hf_plan *plan = hf_plan_of_config(&config, NULL, HF_MS(now));
	struct hf_backend_status *drained = &plan->pools[WEB].backends[0];

	drained->state = HF_USABLE_DRAINED;
	drained->reason = HF_REASON_OVERRIDE;
	drained->weight = 0;
	drained->drain_left = HF_MS(config.timeouts.drain_ms - now);
	drained->override = (struct hf_override){ .is_automatic = is_shutdown,
						  .expires = HF_STAMP(is_shutdown) };
	drained->verdict = (struct hf_verdict){ .incarnation = incarnation, .since = HF_STAMP(1) };
	apply_plan(plan, selves, 2, now);
}

static void a_drain_keeps_sticky_clients_for_one_timeout(void **state)
{
	(void)state;
	pools[WEB].client_ipv4_bits = 32;
	pools[WEB].affinity_timeout_ms = 5000;
	apply_drain(true, 0, 1000);
	assert_true(releases_clients(1));
	apply_drain(false, 1, 2000); /* its check fails */
	assert_true(releases_clients(1));
	apply_drain(false, 2, 3000);
	assert_false(hf_memberships_end_drains(m, HF_MS(4999)));
	assert_false(releases_clients(1));
	assert_true(hf_memberships_end_drains(m, HF_MS(5000)));
	assert_true(releases_clients(1));
	assert_false(releases_clients(3));
	pools[WEB].backend_count = 2;
	apply(selves, 2, 6000);
	assert_false(releases_clients(1));
	assert_true(releases_clients(3));
}

static void a_worker_whose_pods_terminate_releases_its_clients(void **state)
{
	(void)state;
	pools[WEB].client_ipv4_bits = 32;
	pools[WEB].affinity_timeout_ms = 5000;
	apply_file("a 192.0.2.1 drained\nb 192.0.2.2\n", 1000);
	assert_false(releases_clients(1));
	config.is_for_kubernetes = true;
	apply_file("a 192.0.2.1 drained\nb 192.0.2.2\n", 2000);
	config.is_for_kubernetes = false;
	assert_true(releases_clients(1));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(who_is_taken_out_leaves, begin, end),
		cmocka_unit_test_setup_teardown(a_pool_forgets_a_backend_an_hour_after_its_drain,
						begin, end),
		cmocka_unit_test_setup_teardown(who_is_drained_by_a_file_leaves_when_it_is_gone,
						begin, end),
		cmocka_unit_test_setup_teardown(what_a_service_had_leaves_its_next_pool, begin,
						end),
		cmocka_unit_test_setup_teardown(
			flows_leave_a_removed_backend_that_has_stopped_or_is_disabled, begin, end),
		cmocka_unit_test_setup_teardown(a_fallback_keeps_its_id_without_flows, begin, end),
		cmocka_unit_test_setup_teardown(a_drain_keeps_sticky_clients_for_one_timeout, begin,
						end),
		cmocka_unit_test_setup_teardown(a_worker_whose_pods_terminate_releases_its_clients,
						begin, end),
		cmocka_unit_test_setup_teardown(a_freed_id_is_nobodys, begin, end),
		cmocka_unit_test_setup_teardown(flows_stay_on_a_spare_backup_but_not_after_a_reset,
						begin, end),
		cmocka_unit_test_setup_teardown(a_reset_also_ends_the_drain_of_a_former_tunnel,
						begin, end),
		cmocka_unit_test_setup_teardown(each_of_many_memberships_is_found, begin, end),
		cmocka_unit_test_setup_teardown(a_plan_that_reuses_digests_has_the_same, begin,
						end),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
