/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A pool whose members come from a registry. Each node runs the real cores of syncd, of members, of
 * health and of the plan. The registry's list changes, and each node gets it late, or not at all.
 * Servers shut down, stop and return, whether they are listed or not.
 *
 *   node.c     what lbnode does around its cores
 *   events.c   what happens
 *   verdict.c  what must hold
 */
#ifndef HF_TESTS_SIM_LISTS_WORLD_H
#define HF_TESTS_SIM_LISTS_WORLD_H

#include "lbnode/plan/core/plan.h"
#include "tests/sim/sim.h"

#define NODES_MAX 9
#define SERVERS	  8
#define TICK_MS	  50
#define LAG_MS	  4000 /* at most, from the registry to a node */

enum condition {
	HEALTHY,
	SHUTTING_DOWN, /* answers with status 503 */
	FINISHING,     /* refuses checks, but still has its UDP socket */
	REFUSING,
	SILENT,
};

struct server {
	enum condition condition;
	int64_t since;
	int64_t flows_until; /* on all nodes; it gets new ones while it has a weight */
	int64_t probed;	     /* last */
};

/* A bit for each server. */
struct list {
	uint32_t listed, drained;
};

struct node {
	struct sim_node *gossip;
	struct hf_health *health;
	struct hf_all_members *members;
	struct hf_plan *plan;
	struct list list;	  /* the last one that was not empty */
	bool is_empty;		  /* the last answer was */
	bool is_stale;		  /* it gets no answers */
	int64_t answer_at;	  /* when it gets the registry's list next; 0: it has it */
	int64_t dropped[SERVERS]; /* when its list lost a server that was not drained; 0: never */
	int64_t served[SERVERS];  /* when a server last had a weight */
	int64_t differs_since;	  /* 0: all nodes have the same tables */
	bool has_news, needs_plan;
};

struct world {
	struct sim *sim;
	struct hf_config config;
	struct hf_config_pool pool;
	struct list registry;
	struct server server[SERVERS];
	struct node node[NODES_MAX];
};

extern struct world world;

/* NOLINTNEXTLINE(bugprone-macro-parentheses): n is a name that it declares */
#define EACH_NODE(n) for (struct node *n = world.node; n < world.node + world.sim->count; n++)

static inline uint32_t server_of(const struct hf_pool_member *member)
{
	return member->address.word[0] / 256 - 1;
}

static inline struct hf_ms now_ms(void)
{
	return HF_MS(1000000 + hf_us_to_ms(world.sim->now).ms);
}

static inline uint32_t draw(uint32_t below)
{
	return hf_random_below(&world.sim->random, below);
}

/* node.c */
/* Starts its lbnode, again if one runs. Its syncd goes on. */
void node_start(struct node *n);
void node_stop(struct node *n);
void node_tick(struct node *n);
/* NULL: the node does not know the server. */
const struct hf_backend_status *node_backend(const struct node *n, uint32_t server);

/* events.c */
void world_begin(uint64_t seed, uint32_t nodes);
void world_end(void);
void run_for(uint32_t ms);
/* Lets one thing happen, and waits until all nodes must have followed. */
void draw_event(void);
/* Lets all nodes get the list, and all removed servers lose their flows. */
void calm_down(void);

/* verdict.c */
void check_always(void);
void check_settled(void);
void check_forgotten(void);

#endif
