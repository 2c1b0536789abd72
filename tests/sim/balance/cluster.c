// SPDX-License-Identifier: BSD-2-Clause
/* The nodes of sim_balance. Each gets an equal part of the clients, and shares it by its own
 * factors. Gossip takes a second. */
#include <math.h>
#include <stdio.h>
#include <stdlib.h>

#include "lbnode/balance/core/publisher.h"
#include "tests/sim/balance/world.h"

#define POOL_KEY      1
#define START_STAMP   300000000
#define FAULT_EVERY_S 100 /* on average */

struct node {
	struct cluster *cluster;
	uint64_t id;
	struct hf_kv_store *store;
	struct hf_balance_pool *pool;
	uint32_t cut_off_until, blind_until; /* from the other nodes, and from the backends */
};

struct cluster {
	struct world *world;
	struct hf_random random;
	bool is_balancing;
	long trace_level;
	struct node node[NODES_MAX];
	uint32_t node_count;
};

static struct hf_stamp stamp_of(const struct cluster *c)
{
	return HF_STAMP(START_STAMP + c->world->second * HF_STAMPS_PER_SECOND);
}

static void publish(void *context, struct hf_kv_entry entry, struct hf_ms now)
{
	struct node *n = context;
	const struct hf_kv_entry *old = hf_kv_find(n->store, entry.key, entry.key_length);

	(void)now;
	entry.author = n->id;
	entry.version =
		hf_kv_version_after(old ? old->version : 0, hf_stamp_to_ms(stamp_of(n->cluster)));
	hf_kv_put(n->store, &entry);
}

/* Gives the node the current weights. It keeps its history only with `is_reload`. */
static void configure_node(struct node *n, bool is_reload)
{
	const struct world *w = n->cluster->world;
	struct hf_balance_pool *pool = hf_balance_pool_new(w->scenario->server_count);

	pool->key = POOL_KEY;
	pool->metric = w->scenario->metric;
	pool->has_datagrams = w->scenario->is_udp;
	for (uint32_t i = 0; i < pool->count; i++) {
		pool->members[i].key = i + 1;
		pool->members[i].weight = server_weight(w, i);
	}
	if (is_reload)
		hf_balance_pool_inherit(pool, n->pool);
	hf_balance_pool_delete(n->pool);
	n->pool = pool;
}

static void draw_fault(struct cluster *c)
{
	const struct world *w = c->world;
	struct node *n = &c->node[hf_random_below(&c->random, c->node_count)];
	const uint32_t until = w->second + 1 + hf_random_below(&c->random, 60);
	const uint32_t kind = hf_random_below(&c->random, 4 * FAULT_EVERY_S);

	if (!w->scenario->has_node_faults || until >= 2 * event_second(w->scenario))
		return;
	if (kind == 0 || kind == 1)
		n->cut_off_until = until;
	if (kind == 1 || kind == 2)
		n->blind_until = until;
	if (kind == 3)
		configure_node(n, false);
}

static void gossip(struct cluster *c)
{
	const uint32_t second = c->world->second;
	const struct hf_kv_entry *entry;

	for (struct node *from = c->node; from < c->node + c->node_count; from++) {
		for (struct node *to = c->node; to < c->node + c->node_count; to++) {
			if (second < from->cut_off_until || second < to->cut_off_until ||
			    hf_kv_digest(from->store) == hf_kv_digest(to->store))
				continue;
			for (uint64_t cursor = 0; (entry = hf_kv_next(from->store, &cursor));)
				hf_kv_put(to->store, entry);
		}
	}
	for (struct node *n = c->node; n < c->node + c->node_count; n++)
		hf_kv_expire(n->store, stamp_of(c));
}

static void deliver_report(struct node *n, uint32_t i)
{
	struct cluster *c = n->cluster;
	const struct world *w = c->world;
	const uint32_t delay = 1 + w->scenario->report_delay_s;

	if (w->second < delay || w->second < n->blind_until || server_is_down(w, i) ||
	    suffers(w, i, STOPS_REPORTING) || has_happened(w, ALL_STOP_REPORTING) ||
	    draw_fraction(&c->random) < w->scenario->report_loss)
		return;
	hf_balance_add_sample(&n->pool->members[i],
			      &w->server[i].report[(w->second - delay) % (DELAY_MAX_S + 1)]);
}

static enum hf_balance_role role_of(const struct world *w, uint32_t i)
{
	if (server_is_down(w, i))
		return HF_BALANCE_IS_OUT;
	if (suffers(w, i, GETS_OVERRIDE))
		return HF_BALANCE_HAS_OVERRIDE;
	return has_penalty(w, i) ? HF_BALANCE_HAS_PENALTY : HF_BALANCE_SERVES;
}

static void run_node(struct node *n)
{
	struct world *w = n->cluster->world;
	const struct hf_kv_access kv = {
		n->store, n->id, stamp_of(n->cluster), HF_MS(w->second * 1000), publish, n
	};

	if (w->second == event_second(w->scenario))
		configure_node(n, true);
	for (uint32_t i = 0; i < n->pool->count; i++) {
		n->pool->members[i].role = role_of(w, i);
		deliver_report(n, i);
	}
	hf_balance_run(n->pool, &kv);
	HF_EACH_MEMBER (m, n->pool)
		if (m->next_factor < HF_FACTOR_MIN || m->next_factor > HF_FACTOR_MAX)
			w->outcome.broken_rule = "a factor is out of bounds";
}

static uint32_t factor_of(const struct node *n, uint32_t i)
{
	return hf_factor_in_force(n->store, POOL_KEY, i + 1);
}

static double table_weight(const struct world *w, uint32_t i)
{
	return server_is_down(w, i) || has_penalty(w, i) ? 0 : server_weight(w, i);
}

static double scaled_weight(const struct node *n, uint32_t i)
{
	const struct world *w = n->cluster->world;

	return table_weight(w, i) *
	       (suffers(w, i, GETS_OVERRIDE) ? HF_FACTOR_ONE : factor_of(n, i));
}

static void set_shares(struct cluster *c)
{
	struct world *w = c->world;
	const uint32_t count = w->scenario->server_count;
	double total = 0;

	for (uint32_t i = 0; i < count; i++)
		total += table_weight(w, i);
	for (uint32_t i = 0; i < count; i++) {
		w->server[i].configured_share = table_weight(w, i) / total;
		w->server[i].share = 0;
	}
	for (const struct node *n = c->node; n < c->node + c->node_count; n++) {
		total = 0;
		for (uint32_t i = 0; i < count; i++)
			total += scaled_weight(n, i);
		for (uint32_t i = 0; i < count; i++)
			w->server[i].share += scaled_weight(n, i) / total / c->node_count;
	}
}

static void trace(const struct cluster *c)
{
	const struct world *w = c->world;
	const struct hf_balance_pool *pool = c->node[0].pool;

	printf("%5u s, %6.0f failed:", w->second, w->outcome.failed);
	for (uint32_t i = 0; i < pool->count && i < 6; i++)
		printf("  %4u (cpu %3.0f, %4u open, reason %2d)", factor_of(&c->node[0], i),
		       100 * w->server[i].busy, w->server[i].connections, pool->members[i].reason);
	putchar('\n');
}

/* Counts the changes of the first node's table. */
static void count_changes(struct cluster *c)
{
	struct world *w = c->world;
	struct outcome *o = &w->outcome;
	bool has_changed = false;

	for (uint32_t i = 0; i < w->scenario->server_count; i++) {
		has_changed |= o->factor[i] != factor_of(&c->node[0], i);
		o->factor[i] = factor_of(&c->node[0], i);
	}
	o->changes += has_changed;
	if (c->trace_level + has_changed > 1)
		trace(c);
}

static void check_agreement(struct cluster *c)
{
	for (const struct node *n = c->node; is_late(c->world) && n < c->node + c->node_count; n++)
		if (hf_kv_digest(n->store) != hf_kv_digest(c->node[0].store))
			c->world->outcome.broken_rule = "nodes disagree";
}

void cluster_run_second(struct cluster *c)
{
	if (c->is_balancing) {
		draw_fault(c);
		gossip(c);
		check_agreement(c);
		count_changes(c);
		for (uint32_t i = 0; i < c->node_count; i++)
			run_node(&c->node[i]);
	}
	set_shares(c);
}

struct cluster *cluster_new(struct world *w, bool is_balancing)
{
	struct cluster *c = calloc(1, sizeof(*c));

	c->world = w;
	c->is_balancing = is_balancing;
	c->trace_level = strtol(getenv("HF_TRACE") ?: "0", NULL, 10);
	c->node_count = is_balancing ? w->scenario->node_count : 1;
	hf_random_seed(&c->random, ~w->scenario->seed);
	for (uint32_t i = 0; i < c->node_count; i++) {
		c->node[i] = (struct node){ c, 10 + i, .store = hf_kv_store_new(i) };
		configure_node(&c->node[i], false);
	}
	for (uint32_t i = 0; i < w->scenario->server_count; i++)
		w->outcome.factor[i] = HF_FACTOR_ONE;
	set_shares(c);
	return c;
}

void cluster_delete(struct cluster *c)
{
	for (uint32_t i = 0; i < c->node_count; i++) {
		hf_kv_store_free(c->node[i].store);
		hf_balance_pool_delete(c->node[i].pool);
	}
	free(c);
}
