// SPDX-License-Identifier: BSD-2-Clause
/* Two nodes with different configurations tell each other of their backends. */
#include <stdlib.h>
#include <string.h>

#include "lbnode/forwarding/pool_kv.h"
#include "lbnode/forwarding/pools_internal.h"
#include "tests/unit/config_file.h"
#include "tests/unit/unit.h"

#define SERVICE(port, pool) \
	"{address: 203.0.113.10, protocol: udp, port: " #port ", pool: " #pool "},"
#define POOL_OF(name, host)	"{name: " #name ", backends: [{name: be, address: 192.0.2." #host "}]},"
#define CONFIG(services, pools) HEAD "services: [" services "]\npools: [" pools "]\n"

enum { CANARY, OTHER, NODES };

static struct node {
	struct hf_dataplane dataplane;
	struct hf_deferral deferral;
	struct hf_backends *backends;
	struct hf_pools *pools;
} nodes[NODES];

static struct hf_kv_store *board;
static struct hf_ms now;
static uint64_t posts;

static void post(void *context, struct hf_kv_entry notice, struct hf_ms at)
{
	(void)at;
	notice.author = 1 + ((struct node *)context - nodes);
	notice.version = ++posts;
	hf_kv_put(board, &notice);
}

static struct hf_kv_access access_of(int node)
{
	now.ms += 100;
	return (struct hf_kv_access){ board, 1 + node, HF_STAMP(now.ms / 100),
				      now,   post,     &nodes[node] };
}

/* As hf_pools_apply(), without the kernel's tables. */
static void start_node(int node, const char *text)
{
	static const uint16_t ids[] = { 0, 1, 2 };
	static struct hf_slot slot;
	struct node *n = &nodes[node];
	struct hf_plan *plan;

	assert_int_equal(config_read(text, strlen(text)), 0);
	plan = hf_plan_of_config(config, NULL, now);
	n->backends = hf_backends_new();
	n->dataplane.deferral = &n->deferral;
	n->pools = hf_pools_new(&n->dataplane, n->backends, hf_all_homes_new());
	n->pools->services = calloc(1, sizeof(*n->pools->services));
	for (uint32_t i = 0; i < config->pool_count; i++) {
		hf_pools_init_pool(n->pools, i, &config->pools[i]);
		n->pools->pool[i].slots = &slot;
		n->pools->pool[i].disagreement.since = HF_MS(-HF_CHANGE_PROPAGATION_MS);
	}
	assert_int_equal(hf_backends_apply(n->backends, plan, now), 0);
	assert_int_equal(hf_service_table_build(n->pools->services, config, ids, ids), 0);
	assert_int_equal(
		hf_memberships_apply(&n->pools->memberships, plan, ids, n->backends, NULL, 0, now),
		0);
	hf_pools_collect_services(n->pools);
	hf_plan_delete(plan);
	hf_config_free(config);
}

static int set_up(void **state)
{
	(void)state;
	board = hf_kv_store_new(1);
	return !board;
}

static int tear_down(void **state)
{
	(void)state;
	for (struct node *n = nodes; n < nodes + NODES; n++) {
		struct hf_all_homes *homes = n->pools->homes;

		for (uint32_t i = 0; i < HF_MAX_POOLS; i++)
			n->pools->pool[i].slots = NULL;
		hf_pools_delete(n->pools);
		hf_all_homes_delete(homes);
		hf_backends_delete(n->backends);
	}
	hf_kv_store_free(board);
	return 0;
}

static void post_all(int node)
{
	const struct hf_kv_access access = access_of(node);

	hf_pools_publish_all_backends(nodes[node].pools, &access);
}

static uint32_t learn(int node)
{
	const struct hf_kv_access access = access_of(node);

	return hf_pools_learn_remote_backends(nodes[node].pools, nodes[node].backends, 60000,
					      &access);
}

/* HF_IN_POOL_REMOVED: it is not in that pool. */
static enum hf_pool_member_state member_state_of(int node, uint16_t pool, uint8_t host)
{
	const struct hf_memberships *m = &nodes[node].pools->memberships;

	for (const struct hf_membership *of = m->all + 1; of <= m->all + m->count; of++) {
		const struct hf_backend_info *b =
			hf_backends_get(nodes[node].backends, of->backend);

		if (of->pool == pool && (ntohl(b->address.word[0]) & 0xff) == host)
			return hf_membership_dataplane_state(of);
	}
	return HF_IN_POOL_REMOVED;
}

static void set_first_backend(int node, enum hf_pool_member_state member_state)
{
	nodes[node].pools->memberships.all[1].state = member_state;
}

static void a_backend_follows_its_services_into_other_pools(void **state)
{
	(void)state;
	start_node(CANARY, CONFIG(SERVICE(1, green) SERVICE(2, green), POOL_OF(green, 9)));
	start_node(OTHER, CONFIG(SERVICE(1, a) SERVICE(2, b) SERVICE(3, c),
				 POOL_OF(a, 1) POOL_OF(b, 2) POOL_OF(c, 3)));
	post_all(CANARY);
	assert_int_equal(learn(OTHER), 1);
	assert_int_equal(member_state_of(OTHER, 0, 9), HF_IN_POOL_DRAINING);
	assert_int_equal(member_state_of(OTHER, 1, 9), HF_IN_POOL_DRAINING);
	assert_int_equal(member_state_of(OTHER, 2, 9), HF_IN_POOL_REMOVED);
	assert_int_equal(learn(OTHER), 0);
}

static void nodes_that_swap_pools_both_get_heard(void **state)
{
	(void)state;
	start_node(CANARY, CONFIG(SERVICE(1, b) SERVICE(2, a), POOL_OF(a, 1) POOL_OF(b, 2)));
	start_node(OTHER, CONFIG(SERVICE(1, a) SERVICE(2, b), POOL_OF(a, 1) POOL_OF(b, 2)));
	post_all(OTHER);
	post_all(CANARY);
	for (int node = 0; node < NODES; node++) {
		assert_int_equal(learn(node), 2);
		assert_int_equal(member_state_of(node, 0, 2), HF_IN_POOL_DRAINING);
		assert_int_equal(member_state_of(node, 0, 1), HF_IN_POOL_ACTIVE);
	}
}

static void the_canary_reports_its_checks(void **state)
{
	(void)state;
	start_node(CANARY, CONFIG(SERVICE(1, a), POOL_OF(a, 9)));
	start_node(OTHER, CONFIG(SERVICE(1, a), POOL_OF(a, 1)));
	for (int turn = 0; turn < 4; turn++) {
		set_first_backend(CANARY, turn % 2 ? HF_IN_POOL_DOWN : HF_IN_POOL_ACTIVE);
		post_all(CANARY);
		assert_int_equal(learn(OTHER), 1);
		assert_int_equal(member_state_of(OTHER, 0, 9),
				 turn % 2 ? HF_IN_POOL_DOWN : HF_IN_POOL_DRAINING);
	}
	assert_int_equal(learn(OTHER), 0);
	nodes[OTHER].pools->homes->pool[0].agreement = HF_TABLES_AGREE; /* it was rolled back */
	assert_int_equal(learn(OTHER), 1);
	assert_int_equal(member_state_of(OTHER, 0, 9), HF_IN_POOL_DRAINING);
}

static void any_node_ends_a_report_of_a_backend_that_is_up(void **state)
{
	struct hf_kv_access access;
	struct hf_drain drain;
	uint64_t cursor = 0, before;

	(void)state;
	start_node(CANARY, CONFIG(SERVICE(1, a), POOL_OF(a, 1)));
	start_node(OTHER, CONFIG(SERVICE(1, a), POOL_OF(a, 1)));
	set_first_backend(CANARY, HF_IN_POOL_DOWN);
	post_all(CANARY);
	access = access_of(OTHER);
	hf_pools_withdraw_drains(nodes[OTHER].pools, &access);
	assert_null(hf_next_drain_entry(&access, &cursor, &drain));

	/* If they go on disagreeing, the board comes to rest. */
	post_all(CANARY);
	post_all(OTHER);
	before = posts;
	post_all(CANARY);
	post_all(OTHER);
	assert_int_equal(posts, before);
}

/* Ends a pass that has found a UDP exception in this slot, if that is not negative. Returns the
 * first eight slots that are published afterwards, a bit each. */
static uint8_t end_udp_pass(int slot, bool has_cycle_ended)
{
	const struct hf_kv_access access = access_of(CANARY);
	struct hf_pools *pools = nodes[CANARY].pools;
	const struct hf_kv_entry *entry;
	uint64_t cursor = 0;

	pools->pool[0].udp.has_udp_service = true;
	pools->pool[0].udp.found_here.byte[0] |= slot < 0 ? 0 : 1 << slot;
	hf_pools_on_udp_pass_done(pools, has_cycle_ended);
	hf_pools_publish_udp_slots(pools, &access);
	entry = hf_kv_next(board, &cursor);
	return entry ? entry->body[0] : 0;
}

static void udp_slots_are_published_at_once_and_stay_for_a_whole_cycle(void **state)
{
	(void)state;
	start_node(CANARY, CONFIG(SERVICE(1, a), POOL_OF(a, 1)));
	start_node(OTHER, CONFIG(SERVICE(1, a), POOL_OF(a, 1)));
	assert_int_equal(end_udp_pass(0, false), 0x01);
	assert_int_equal(end_udp_pass(1, true), 0x03);
	assert_int_equal(end_udp_pass(2, false), 0x07);
	end_udp_pass(-1, true);
	assert_int_equal(end_udp_pass(3, false), 0x0c);
}

static void only_a_long_cycle_publishes_changed_slots_without_a_flow(void **state)
{
	struct hf_slot slots[3] = { [1].flags = HF_SLOT_RECENTLY_CHANGED };
	struct installed_pool *pool;

	(void)state;
	start_node(CANARY, CONFIG(SERVICE(1, a), POOL_OF(a, 1)));
	start_node(OTHER, CONFIG(SERVICE(1, a), POOL_OF(a, 1)));
	pool = &nodes[CANARY].pools->pool[0];
	pool->slots = slots;
	pool->size = 3;
	pool->changed_at = HF_MS(1);
	assert_int_equal(end_udp_pass(-1, true), 0);
	assert_int_equal(end_udp_pass(-1, false), 0x02);
	slots[2].flags = HF_SLOT_RECENTLY_CHANGED;
	pool->changed_at = HF_MS(2);
	assert_int_equal(end_udp_pass(-1, true), 0x06);
}

int main(void)
{
#define T(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)
	const struct CMUnitTest tests[] = {
		T(a_backend_follows_its_services_into_other_pools),
		T(udp_slots_are_published_at_once_and_stay_for_a_whole_cycle),
		T(only_a_long_cycle_publishes_changed_slots_without_a_flow),
		T(nodes_that_swap_pools_both_get_heard),
		T(the_canary_reports_its_checks),
		T(any_node_ends_a_report_of_a_backend_that_is_up),
	};

	return cmocka_run_group_tests_name("spreading", tests, NULL, NULL);
}
