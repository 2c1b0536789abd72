// SPDX-License-Identifier: BSD-2-Clause
#include <stdlib.h>

#include "lbnode/discovery/core/removed.h"
#include "tests/sim/lists/world.h"

#define ALL	 ((1U << SERVERS) - 1)
#define FLOWS_MS 120000 /* how long flows last */

struct world world;

static void note_weights(struct node *n)
{
	const struct hf_plan_pool *pool = n->plan->pools;

	for (uint32_t i = 0; i < pool->backend_count; i++) {
		const uint32_t server = server_of(&pool->backends[i].member);

		if (!pool->backends[i].weight)
			continue;
		n->served[server] = now_ms().ms;
		world.server[server].flows_until = now_ms().ms + FLOWS_MS;
	}
}

void run_for(uint32_t ms)
{
	for (uint32_t passed = 0; passed < ms && !world.sim->broken[0]; passed += TICK_MS) {
		sim_run_for(world.sim, HF_MILLISECONDS(TICK_MS));
		EACH_NODE (n) {
			node_tick(n);
			note_weights(n);
		}
		check_always();
	}
}

static void set_registry(uint32_t listed, uint32_t drained)
{
	world.registry = (struct list){ listed, drained & listed };
	sim_note(world.sim, "the registry lists %02x, drained %02x", listed, drained & listed);
	EACH_NODE (n)
		if (!n->answer_at)
			n->answer_at = now_ms().ms + 1 + draw(LAG_MS);
}

static void set_listed(uint32_t server, bool is_listed)
{
	const uint32_t others = world.registry.listed & ~(1U << server);

	set_registry(others | is_listed << server, world.registry.drained & others);
}

static void set_condition(uint32_t server, enum condition condition)
{
	static const char *const names[] = { "healthy", "shutting down", "finishing", "refusing",
					     "silent" };

	if (world.server[server].condition != condition)
		world.server[server].since = now_ms().ms;
	world.server[server].condition = condition;
	sim_note(world.sim, "s%u is %s", server, names[condition]);
}

/* A server leaves the registry and stops. It may come back. */
static void deploy(uint32_t server)
{
	set_listed(server, false);
	run_for(draw(6000));
	set_condition(server, draw(2) ? SHUTTING_DOWN : FINISHING);
	run_for(draw(15000));
	set_condition(server, draw(2) ? REFUSING : SILENT);
	if (draw(2))
		return;
	run_for(draw(15000));
	set_condition(server, HEALTHY);
	set_listed(server, true);
}

/* The registry loses its members one by one, although they are healthy. */
static void collapse(uint32_t first)
{
	for (uint32_t i = 0; i < SERVERS; i++) {
		set_listed((first + i) % SERVERS, false);
		run_for(draw(3000));
	}
}

static void restart_node(struct node *n)
{
	sim_note(world.sim, "%s restarts", n->gossip->name);
	node_start(n);
}

static void toggle_staleness(struct node *n)
{
	n->is_stale = !n->is_stale;
	sim_note(world.sim, "%s gets %s answers", n->gossip->name, n->is_stale ? "no" : "its");
}

/* For the lag, for finding checkers, for the checks, and for the proof of a silence. */
static void settle(void)
{
	const struct hf_config_check *check = &world.pool.check;

	run_for(LAG_MS + 8000 + (check->fall + check->rise + 1) * check->interval_ms + 20000);
	check_settled();
}

void draw_event(void)
{
	const uint32_t server = draw(SERVERS), kind = draw(100);
	struct node *node = &world.node[draw(world.sim->count)];

	if (kind < 20)
		deploy(server);
	else if (kind < 35)
		set_listed(server, !(world.registry.listed >> server & 1));
	else if (kind < 45)
		set_registry(draw(ALL + 1), 0);
	else if (kind < 50)
		set_registry(world.registry.listed, draw(2) ? ALL : draw(ALL + 1));
	else if (kind < 57)
		collapse(server);
	else if (kind < 80)
		set_condition(server, draw(3) ? HEALTHY : 1 + draw(3));
	else if (kind < 88)
		toggle_staleness(node);
	else if (kind < 96)
		restart_node(node);
	else
		run_for(draw(2 * HF_FALLBACK_MS));
	settle();
}

void calm_down(void)
{
	EACH_NODE (n)
		n->is_stale = false;
	set_condition(0, HEALTHY);
	set_registry(1, 0);
	run_for(HF_FALLBACK_MS + FLOWS_MS);
	settle();
}

static void note_notice(struct sim_node *gossip, const struct hf_kv_entry *notice)
{
	(void)notice;
	world.node[gossip->index].has_news = true;
}

static void draw_pool(void)
{
	world.pool = (struct hf_config_pool){
		.name = "web",
		.table_size = 251,
		.panic_threshold = 100,
		.failover_delay_ms = 3000,
		.discover.dns = "web.test",
		.check = { HF_CONFIG_CHECK_HTTP, .timeout_ms = 500 },
	};
	world.pool.fails_closed = draw(2);
	world.pool.on_down = draw(2) ? HF_CONFIG_ON_DOWN_RESET : HF_CONFIG_ON_DOWN_KEEP;
	world.pool.slow_start_ms = draw(2) ? 10000 : 0;
	world.pool.check.interval_ms = 1000 * (1 + draw(3));
	world.pool.check.fall = 1 + draw(3);
	world.pool.check.rise = 1 + draw(2);
	world.config = (struct hf_config){ .pools = &world.pool,
					   .pool_count = 1,
					   .timeouts.drain_ms = 3600000 };
	sim_note(world.sim, "fails %s, on_down %u, slow start %u, check each %u ms",
		 world.pool.fails_closed ? "closed" : "open", world.pool.on_down,
		 world.pool.slow_start_ms, world.pool.check.interval_ms);
}

void world_begin(uint64_t seed, uint32_t nodes)
{
	world = (struct world){ .sim = sim_new(seed, nodes) };
	world.sim->on_notice = note_notice;
	world.sim->trace = getenv("HF_TRACE") ? stdout : NULL;
	draw_pool();
	world.registry.listed = 1 + draw(ALL);
	for (uint32_t i = 0; i < nodes; i++)
		sim_start(world.sim, i);
	sim_run_for(world.sim, HF_SECONDS(20));
	EACH_NODE (n) {
		n->gossip = &world.sim->nodes[n - world.node];
		n->list = world.registry;
		node_start(n);
	}
	run_for(5000);
}

void world_end(void)
{
	EACH_NODE (n)
		node_stop(n);
	sim_delete(world.sim);
}
