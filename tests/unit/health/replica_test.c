// SPDX-License-Identifier: BSD-2-Clause
/* A pool with a primary and a replica, on three nodes whose notices arrive late and out of order.
 * A verdict may change only in the direction that the backend's checks point to. */
#include <string.h>

#include "lbnode/health/core/health.h"
#include "syncd/core/random.h"
#include "tests/health_node.h"
#include "tests/unit/unit.h"

#define NODES	 3
#define STEP_MS	 10
#define DELAY_MS 400
#define SEEDS	 100

enum { PRIMARY, REPLICA, SERVERS };

static const uint64_t ids[NODES] = { 11, 12, 13 };
static struct hf_pool_member servers[] = { { .name = "db1", .identity = 5, .weight = 1 },
					   { .name = "db2", .identity = 6, .weight = 1 } };
static struct hf_config_backend listed[] = { { .name = "db1" }, { .name = "db2" } };
static struct hf_config_pool pools[] = {
	{ .name = "db", .backends = listed, .backend_count = SERVERS },
	{ .name = "db",
	  .backends = listed,
	  .backend_count = SERVERS,
	  .fails_closed = true,
	  .check = { HF_CONFIG_CHECK_HTTP, .interval_ms = 500, .timeout_ms = 500, .fall = 3,
		     .rise = 1 } },
};
static const struct hf_config configs[] = { { .pools = &pools[0], .pool_count = 1 },
					    { .pools = &pools[1], .pool_count = 1 } };
static struct hf_pool_members members[] = { { &pools[0], servers, .count = SERVERS },
					    { &pools[1], servers, .count = SERVERS } };
static const struct hf_all_members unchecked = { &configs[0], &members[0] },
				   checked = { &configs[1], &members[1] };

static struct {
	struct hf_health *node[NODES];
	struct letter {
		struct hf_health_kv_buf copy;
		int to;
		int64_t due; /* 0: this place is free */
	} letters[64];
	struct hf_random random;
	struct hf_ms now;
	bool replica_passes;
} w;

static void send_notice(int to, const struct hf_kv_entry *notice)
{
	struct letter *l = w.letters;

	while (l->due)
		assert_true(++l < w.letters + sizeof(w.letters) / sizeof(*l));
	*l = (struct letter){ .copy.entry = *notice,
			      .to = to,
			      .due = w.now.ms + hf_random_below(&w.random, DELAY_MS) };
	l->copy.entry.key = memcpy(&l->copy.key, notice->key, notice->key_length);
	l->copy.entry.body = memcpy(l->copy.body, notice->body, notice->body_length);
}

static void post(void *node, const struct hf_kv_entry *notice)
{
	for (int to = 0; to < NODES; to++)
		if (&w.node[to] != node)
			send_notice(to, notice);
}

static uint32_t probe(void *node, uint32_t target)
{
	(void)node;
	return target + 1;
}

static void changed(void *node)
{
	(void)node;
}

static void step(void)
{
	w.now.ms += STEP_MS;
	for (struct letter *l = w.letters; l < w.letters + sizeof(w.letters) / sizeof(*l); l++)
		if (l->due && l->due <= w.now.ms) {
			hf_shared_merge(shared_of(w.node[l->to]), &l->copy.entry, 1, w.now);
			l->due = 0;
		}
	for (struct hf_health **h = w.node; h < w.node + NODES; h++) {
		hf_health_tick(*h, w.now);
		for (uint32_t t = 0; t < hf_health_target_count(*h); t++) {
			const bool is_primary =
				hf_health_target(*h, t)->member == &servers[PRIMARY];

			hf_health_on_probe_result(*h, t, is_primary || w.replica_passes,
						  cause_of("status 503"), w.now);
		}
	}
}

static void run_for(uint32_t ms)
{
	for (uint32_t i = 0; i < ms; i += STEP_MS)
		step();
}

/* It has no stored verdicts. The nodes' clocks are a tenth of a second apart. */
static void start_node(int n, const struct hf_all_members *all)
{
	static const struct node_callbacks output = { probe, NULL, post, changed };

	health_node_delete(w.node[n]);
	w.node[n] = health_node_new(&output, &w.node[n], hf_random_next(&w.random),
				    HF_STAMP(w.now.ms / 100 + n), w.now);
	assert_int_equal(hf_health_configure(w.node[n], all, w.now), 0);
	health_node_set_nodes(w.node[n], ids[n], ids, NODES, w.now);
}

static void reload_in_turn(const struct hf_all_members *all)
{
	for (int n = 0; n < NODES; n++) {
		run_for(hf_random_below(&w.random, 1000));
		assert_int_equal(hf_health_configure(w.node[n], all, w.now), 0);
	}
}

static bool serves_on(int n)
{
	struct hf_backend_status usable[SERVERS];

	hf_health_compute_weights(w.node[n], &checked, 0, usable, w.now);
	return usable[REPLICA].weight;
}

/* Returns whether all nodes come to follow the replica's checks, and none turns back. */
static bool follows_checks(bool passes)
{
	bool has_followed[NODES] = { false }, has_turned_back = false;

	w.replica_passes = passes;
	for (int ms = 0; ms < 5000; ms += STEP_MS, step())
		for (int n = 0; n < NODES; n++) {
			has_turned_back |= has_followed[n] && serves_on(n) != passes;
			has_followed[n] = serves_on(n) == passes;
		}
	return !has_turned_back && !memchr(has_followed, false, NODES);
}

static void holds_for_all_seeds(bool (*story)(void))
{
	int failed = 0;

	for (int seed = 1; seed <= SEEDS; seed++) {
		memset(&w, 0, sizeof(w));
		w.now.ms = 100000000;
		hf_random_seed(&w.random, seed);
		for (int n = 0; n < NODES; n++)
			start_node(n, &unchecked);
		reload_in_turn(&checked);
		run_for(3000);
		failed += !story();
		for (int n = 0; n < NODES; n++)
			health_node_delete(w.node[n]);
	}
	if (failed)
		fail_msg("with %d of %d seeds, a node does not follow the checks", failed, SEEDS);
}

/* Nodes then differ on whether the verdict from the first time still counts. */
static bool add_check_again(void)
{
	reload_in_turn(&unchecked);
	run_for(3000);
	reload_in_turn(&checked);
	return follows_checks(false);
}

static bool replace_node(void)
{
	const struct hf_kv_store *board = store_of(w.node[0]);
	const struct hf_kv_entry *notice;

	start_node(2, &checked);
	for (uint64_t at = 0; (notice = hf_kv_next(board, &at));)
		send_notice(2, notice);
	return follows_checks(false);
}

/* The opinions behind each verdict are still on the board when the next one arrives. */
static bool change_roles(void)
{
	return follows_checks(true) && follows_checks(false) && follows_checks(true) &&
	       follows_checks(false);
}

static void a_check_that_is_added_again_keeps_the_replica_out(void **state)
{
	(void)state;
	holds_for_all_seeds(add_check_again);
}

static void a_new_node_does_not_bring_the_replica_in(void **state)
{
	(void)state;
	holds_for_all_seeds(replace_node);
}

static void verdicts_do_not_bounce_when_roles_change(void **state)
{
	(void)state;
	holds_for_all_seeds(change_roles);
}

/* Opinions that stay would take the backend out as soon as it gets another check. */
static bool remove_check(void)
{
	const uint64_t key = hf_health_key("db", servers[REPLICA].identity);

	reload_in_turn(&unchecked);
	run_for(1000);
	for (int n = 0; n < NODES; n++) {
		const struct hf_vote opinion = hf_vote_read(store_of(w.node[0]), key, ids[n]);

		if (opinion.exists && !opinion.up)
			return false;
	}
	return true;
}

static void failures_are_taken_back_with_their_check(void **state)
{
	(void)state;
	holds_for_all_seeds(remove_check);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_check_that_is_added_again_keeps_the_replica_out),
		cmocka_unit_test(a_new_node_does_not_bring_the_replica_in),
		cmocka_unit_test(verdicts_do_not_bounce_when_roles_change),
		cmocka_unit_test(failures_are_taken_back_with_their_check),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
