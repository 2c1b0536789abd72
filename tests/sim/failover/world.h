/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A VIP by ARP in front of a pool that resets connections. Each node runs the real cores of syncd,
 * of health and of VIPs together, because each one's evidence depends on the others: a node hears
 * clients only while it has the VIP. Hosts freeze, and their links fail in one direction or both.
 * Operators edit the pool, and choose its active server.
 *
 *   node.c    what lbnode does around its cores
 *   world.c   the segment with its router, and the passing of time
 *   faults.c  what happens, and what must hold meanwhile
 */
#ifndef HF_TESTS_SIM_FAILOVER_WORLD_H
#define HF_TESTS_SIM_FAILOVER_WORLD_H

#include "lbnode/announce/core/l2_election.h"
#include "lbnode/cluster/core/presence.h"
#include "lbnode/health/core/health.h"
#include "tests/sim/sim.h"

#define NODES_MOST 5
#define SERVERS	   2
#define TICK_MS	   10
#define IFINDEX	   1

/* One version of the configuration. */
struct file {
	struct hf_config config;
	struct hf_config_service service;
	struct hf_config_pool pool;
	struct hf_config_backend backends[SERVERS];
	struct hf_all_members *members;
};

/* A node, a server, or both. */
struct host {
	bool is_frozen, is_deaf, is_mute;
	bool is_on_island; /* it reaches only hosts that are, too, and has no clients */
	uint8_t mac[6];
};

struct node {
	struct host *host;
	struct sim_node *gossip;
	struct hf_health *health;
	struct hf_l2_election steady;
	struct hf_presences presences;
	struct hf_speakers speakers;
	const struct file *file;
	struct hf_backend_status plan[SERVERS]; /* by server, whatever the file's order */
	int64_t sends_probe_at[SERVERS]; /* by server: for the first time, or again; 0: none is
					    under way */
	bool has_news;			 /* on syncd's board */
	bool needs_plan;		 /* health has reported a change */
};

struct world {
	struct sim *sim;
	struct hf_config_pool pool;
	struct file files[2];			/* the one in force, and the next */
	struct host host[NODES_MOST + SERVERS]; /* the nodes come first */
	struct host *server;			/* SERVERS of them */
	struct node node[NODES_MOST];
	struct node *gets_clients; /* it has announced the VIP to the router last */
	bool is_router_dead;	   /* clients on the segment are left */
	uint32_t active;	   /* the server that should be */
	/* What the present fault allows: */
	const struct host *may_be_reset;
	bool may_switch, may_move_vip;
	bool is_healing; /* until nodes have found each other, either side may get new clients */
};

extern struct world world;
extern const struct hf_address vip, router;

/* NOLINTNEXTLINE(bugprone-macro-parentheses): n is a name that it declares */
#define EACH_NODE(n) for (struct node *n = world.node; n < world.node + world.sim->count; n++)

/* world.c */
void world_begin(uint64_t seed, uint32_t nodes);
void world_end(void);
uint32_t draw(uint32_t below);
/* Returns a file with the pool and its servers under drawn names, and in a drawn order. */
const struct file *draw_edit(void);
uint32_t server_of(const struct hf_pool_member *member);
struct hf_ms now_ms(void);
void run_for(uint32_t ms);
bool can_talk(const struct host *a, const struct host *b);
bool is_connected(const struct host *host);
/* To be called when a host has changed. */
void rewire(void);
void send_frame(void *node, enum hf_neighbour_kind kind, const struct hf_l2_addr *hop);
void ask_host(void *node, uint32_t ifindex, const struct hf_address *neighbour);
void call_all_hosts(void *node, uint32_t ifindex);

/* node.c */
void node_boot(struct node *n);
void node_reload(struct node *n, const struct file *file);
void node_tick(struct node *n);
void node_receive(struct node *n, const struct node *from, enum hf_neighbour_kind kind,
		  bool is_answer);

/* faults.c */
void draw_fault(void);
void judge_moment(void);

#endif
