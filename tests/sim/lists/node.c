// SPDX-License-Identifier: BSD-2-Clause
/* What lbnode does around its cores (lbnode/plan/planner.c and lbnode/discovery/source.c). */
#include <stdlib.h>
#include <sys/param.h>

#include "lbnode/discovery/core/removed.h"
#include "tests/health_node.h"
#include "tests/sim/lists/world.h"

#define DIFFER_MS 3000

static struct server *server_of_target(const struct node *n, uint32_t target)
{
	return &world.server[server_of(hf_health_target(n->health, target)->member)];
}

static uint32_t start_probe(void *node, uint32_t target)
{
	server_of_target(node, target)->probed = now_ms().ms;
	return 1;
}

static struct hf_probe_progress cancel_probe(void *node, uint32_t target)
{
	(void)node;
	(void)target;
	return (struct hf_probe_progress){ .is_accepted = false };
}

static void answer_probes(struct node *n)
{
	for (uint32_t t = 0; t < hf_health_target_count(n->health); t++) {
		const enum condition condition = server_of_target(n, t)->condition;

		if (condition != SILENT)
			hf_health_on_probe_result(n->health, t, condition == HEALTHY,
						  cause_of(condition == SHUTTING_DOWN
								   ? "status 503"
								   : "Connection refused"),
						  now_ms());
	}
}

static void post_to_syncd(void *node, const struct hf_kv_entry *notice)
{
	struct sim_node *gossip = ((struct node *)node)->gossip;

	hf_sync_publish(gossip->sync, notice, 1, sim_local(gossip, world.sim->now));
	sim_schedule(gossip);
}

static void note_change(void *node)
{
	((struct node *)node)->needs_plan = true;
}

const struct hf_backend_status *node_backend(const struct node *n, uint32_t server)
{
	const struct hf_plan_pool *pool = n->plan->pools;

	for (uint32_t i = 0; i < hf_plan_total_backends(pool); i++)
		if (server_of(&pool->backends[i].member) == server)
			return &pool->backends[i];
	return NULL;
}

static void make_plan(struct node *n)
{
	struct hf_plan *plan;

	n->needs_plan = false;
	plan = hf_plan_new(n->members, n->health, now_ms());
	if (!plan)
		abort();
	for (uint32_t i = 0; n->plan && i < hf_plan_total_backends(plan->pools); i++) {
		const struct hf_backend_status *u = &plan->pools->backends[i];
		const struct hf_backend_status *before = node_backend(n, server_of(&u->member));

		if (!before || before->state != u->state || before->weight != u->weight)
			sim_note(world.sim, "%s: %s is %s%s, weight %u", n->gossip->name,
				 u->member.name, hf_usable_state_name(u->state),
				 u->is_fallback ? " as a fallback" : "", u->weight);
	}
	hf_plan_delete(n->plan);
	n->plan = plan;
}

static void make_members(struct node *n, bool has_gap)
{
	struct hf_endpoint found[SERVERS];
	struct hf_endpoint_list list = { found, 0 };
	struct hf_all_members *members;

	for (uint32_t i = 0; i < SERVERS; i++) {
		found[list.count] = (struct hf_endpoint){ { 's', '0' + i },
							  { { 10 + 256 * (1 + i) }, 4 },
							  100,
							  n->list.drained >> i & 1 };
		list.count += n->list.listed >> i & 1;
	}
	members = hf_all_members_new(&world.config, &list, NULL);
	if (!members)
		abort();
	members->pools->source = (struct hf_source_state){ .is_empty = n->is_empty,
							   .is_change_time_unknown = has_gap };
	if ((n->members && hf_removed_inherit(members, n->members, now_ms()) < 0) ||
	    hf_health_add_removed(n->health, members, now_ms()) < 0 ||
	    hf_health_configure(n->health, members, now_ms()) < 0)
		abort();
	hf_all_members_delete(n->members);
	n->members = members;
	make_plan(n);
}

static void take_answer(struct node *n)
{
	const bool has_gap = now_ms().ms - n->answer_at > 60000;
	const uint32_t dropped = n->list.listed & ~world.registry.listed;

	n->answer_at = 0;
	n->is_empty = !world.registry.listed;
	for (uint32_t i = 0; i < SERVERS && !n->is_empty; i++)
		if (dropped >> i & 1)
			n->dropped[i] = has_gap || n->list.drained >> i & 1 ? 0 : now_ms().ms;
	if (!n->is_empty)
		n->list = world.registry;
	make_members(n, has_gap);
}

/* Health posts while it reads, so it gets a copy. */
static void follow_board(struct node *n)
{
	struct hf_kv_store *copy = hf_kv_store_new(1);
	const struct hf_kv_entry *notice;

	n->has_news = false;
	for (uint64_t at = 0; (notice = hf_kv_next(hf_sync_board(n->gossip->sync), &at));)
		hf_kv_put(copy, notice);
	for (uint64_t at = 0; (notice = hf_kv_next(copy, &at));)
		hf_shared_merge(shared_of(n->health), notice, 1, now_ms());
	hf_kv_store_free(copy);
}

static struct hf_stamp read_clock(const struct node *n)
{
	return hf_sync_clock(n->gossip->sync, sim_local(n->gossip, world.sim->now));
}

void node_stop(struct node *n)
{
	health_node_delete(n->health);
	hf_plan_delete(n->plan);
	hf_all_members_delete(n->members);
	n->plan = NULL;
	n->members = NULL;
}

/* What the servers' lbhost reports. */
static struct hf_server_view observe(void *node, const struct hf_health_target *t)
{
	const enum condition condition = world.server[server_of(t->member)].condition;

	(void)node;
	return (struct hf_server_view){ HF_SERVER_UNKNOWN, condition == SILENT	   ? HF_PORT_UNKNOWN
							   : condition == REFUSING ? HF_PORT_CLOSED
										   : HF_PORT_OPEN };
}

void node_start(struct node *n)
{
	static const struct node_callbacks output = { start_probe, cancel_probe, post_to_syncd,
						      note_change };
	uint64_t ids[NODES_MAX];

	node_stop(n);
	observe_server = observe;
	n->health = health_node_new(&output, n, draw(UINT32_MAX), read_clock(n), now_ms());
	if (!n->health)
		abort();
	for (uint32_t i = 0; i < world.sim->count; i++)
		ids[i] = world.sim->nodes[i].id;
	make_members(n, true);
	hf_health_set_syncd_connected(n->health, true, now_ms());
	health_node_set_nodes(n->health, n->gossip->id, ids, world.sim->count, now_ms());
	n->has_news = true;
}

static bool has_flows(void *context, const struct hf_config_pool *pool,
		      const struct hf_pool_member *member)
{
	(void)context;
	(void)pool;
	return now_ms().ms < world.server[server_of(member)].flows_until;
}

static void do_slow_work(struct node *n)
{
	bool differs = false;

	EACH_NODE (other)
		differs |= other->plan->digest != n->plan->digest;
	n->differs_since = differs ? n->differs_since ?: now_ms().ms : 0;
	n->members->pools->may_differ = differs && now_ms().ms - n->differs_since >= DIFFER_MS;
	hf_health_update_removed(n->health, n->members, has_flows, NULL, now_ms());
}

/* Each turn runs when it is due, since one that is late would give probes more time. */
static void run_turns(struct node *n)
{
	struct hf_ms at = HF_MS(now_ms().ms - TICK_MS);

	for (; hf_health_deadline(n->health).ms <= now_ms().ms && at.ms <= now_ms().ms; at.ms++) {
		at.ms = MAX(at.ms, hf_health_deadline(n->health).ms);
		hf_health_tick(n->health, at);
	}
}

void node_tick(struct node *n)
{
	run_turns(n);
	hf_shared_set_clock(shared_of(n->health), read_clock(n), now_ms());
	if (n->answer_at && !n->is_stale && now_ms().ms >= n->answer_at)
		take_answer(n);
	if (n->has_news)
		follow_board(n);
	answer_probes(n);
	if ((now_ms().ms / TICK_MS + n->gossip->index) % (1000 / TICK_MS) == 0)
		do_slow_work(n);
	if (n->needs_plan && hf_health_has_unknown_removed(n->health, n->members, now_ms()))
		make_members(n, false);
	if (n->needs_plan)
		make_plan(n);
}
