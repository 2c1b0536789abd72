/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * What operators decide, in a simulated cluster. Each node runs syncd's core, health's, and the
 * state machine of the configuration, as they are. Its disks and its wall clock are models, and so
 * are the backends and lbctl. The shared values of a configuration file are a number, its text,
 * from which its pools follow (layout.c).
 *
 * The rule is that of lib/cluster/kv_kinds.h. verdict.c checks it against a record of all
 * decisions, which knows nothing of versions or clocks: only who had heard of which.
 */
#ifndef HF_TESTS_SIM_STATE_WORLD_H
#define HF_TESTS_SIM_STATE_WORLD_H

#include "lbnode/announce/core/vip_drain.h"
#include "lbnode/config/core/rollout.h"
#include "lbnode/health/core/health.h"
#include "tests/sim/sim.h"

#define NODES_MOST     5
#define DECISIONS_MOST 256
#define FIRST_TEXT     1000

/* Two pools: web, and db with `active: one` and `preempt: false`. */
#define WEB_BACKENDS 3
#define BACKENDS     (WEB_BACKENDS + 2)

/* What decisions are about, after the drain, the disable and the weight of each of web's backends.
 */
#define SUBJECT(backend, action) (3 * (backend) + (action)-HF_OVERRIDE_DRAIN)
enum subject { BACKEND_HOLD = 3 * WEB_BACKENDS, NODE_HOLD, NODE_DRAIN, VIP_DRAIN, CONFIG };
#define HELD_BACKEND 2
#define HELD_NODE    "n1"
#define HELD_INDEX   1 /* of that node, and of the backend that it is */

#define SECOND HF_STAMPS_PER_SECOND
#define DAY    (86400 * SECOND)

struct decisions {
	bool has[DECISIONS_MOST];
};

struct decision {
	uint32_t subject;
	uint64_t text;	 /* of the configuration */
	uint64_t undone; /* of a rollback: the text that it takes back, and all that it replaces */
	struct hf_override override;
	bool is_end; /* of that override */
	struct hf_vip_drain vip_drain;
	uint32_t seconds;	   /* that this lasts; 0: for ever */
	bool is_binding;	   /* its command has promised that it stays */
	struct decisions replaces; /* what its authors knew */
};

static inline bool names_backend(const struct decision *d)
{
	return d->subject <= BACKEND_HOLD;
}

/* A configuration file. */
struct file {
	uint32_t text; /* 0: there is no file */
	uint16_t comment, own;
};

/* When files are edited, and reloaded node by node. Only during a fault may that leave nodes with
 * different texts. */
enum reloads { NO_RELOADS, RELOADS_WITHOUT_FAULTS, RELOADS_AT_ANY_TIME };

/* A change of the configuration, as its operator sees it. */
struct change {
	uint64_t id, before, after; /* `id` is 0 if each node has chosen its own */
	bool is_apply, is_reload;
};

/* What the texts of one run differ in, besides the pools' names, their tunnels and their order. Any
 * two texts must agree on each server's name or on its address. */
enum edits { NO_EDITS, NEW_NAMES, NEW_ADDRESSES };

/* The pools of a text. */
struct layout {
	struct hf_config config;
	struct hf_config_service services[2];
	struct hf_config_pool pools[2];
	struct hf_config_backend backends[BACKENDS];
	char names[BACKENDS][16];
	struct hf_all_members *members;
};

/* What lbnode keeps in /var/lib/holdfast. */
struct kept {
	struct file in_force;
	struct hf_journal journal;
	enum hf_file_marker unrecorded;
	uint64_t rejected; /* an edit that a start does not load */
	struct hf_kv_store *board;
	struct decisions known;
};

struct node {
	struct sim_node *host;
	/* The machine: */
	int32_t clock_error;
	bool is_unplugged;		 /* from nodes, backends and clients */
	bool is_full;			 /* /var/lib/holdfast */
	bool is_etc_full;		 /* where its configuration file is */
	struct file file, rollback_file; /* the second is beside the first while a timer runs */
	uint16_t own;			 /* what an operator has last put into its own sections */
	bool is_own_in_revision;	 /* a start has found that together with another text */
	struct kept disk;
	/* lbnode, while it runs: */
	struct hf_health *health;
	struct layout *layout; /* of `text` */
	struct hf_rollout rollout;
	struct kept saved; /* without its board, which is health's */
	bool is_dirty, has_news, has_changed, has_had_clients, is_leaving;
	uint64_t text; /* saved.in_force.text */
	struct hf_shared_digest fetched;
	int64_t answer_at[BACKENDS], fetched_at, ready_at, staged_at; /* ms; 0: none */
	uint64_t checkers[NODES_MOST];
	uint32_t checker_count;
	struct hf_backend_status planned[BACKENDS]; /* in the order of the text */
	struct hf_backend_status usable[BACKENDS];  /* the same, by server */
	struct hf_us met[NODES_MOST]; /* since when it has reached each other one; HF_NEVER: it does
					 not */
};

extern struct world {
	struct sim *sim;
	struct node node[NODES_MOST];
	uint32_t skipped; /* stamps that have passed without being simulated */
	bool is_alive[BACKENDS];
	bool has_clients;
	enum edits edits;
	enum reloads reloads;
	bool may_nodes_differ; /* files were edited during a fault */
	struct decision decision[DECISIONS_MOST];
	uint32_t decision_count;
	struct change change[DECISIONS_MOST];
	uint32_t change_count;
	uint64_t last_text;
	uint32_t apply_ms;   /* that `lbctl apply` takes for each node, while gossip goes on */
	void (*watch)(void); /* called after each tick; may be NULL */
} world;

#define EACH_NODE(n) \
	for (struct node * (n) = world.node; (n) < world.node + world.sim->count; (n)++)

#define EACH_ASKED(n, at) \
	EACH_NODE (n)     \
		if (can_ask(at, n))

/* world.c */
extern const struct hf_prefix vip;
void world_begin(uint64_t seed, uint32_t nodes);
void world_end(void);
uint32_t draw(uint32_t below);
void run_for(uint32_t ms);
/* Lets time pass for all machines at once. */
void skip_time(uint32_t stamps);
struct hf_stamp true_time(void);
bool is_up(const struct node *n);
/* Whether lbctl on one node can ask the other. */
bool can_ask(const struct node *from, const struct node *to);

/* Whether all nodes are up, have room on their disks, and have heard each other for a while. */
bool is_cluster_whole(void);

/* layout.c */
struct layout *layout_new(uint64_t text);
void layout_delete(struct layout *layout);
uint32_t server_of(const struct hf_pool_member *member);
void write_target(const struct layout *layout, uint32_t server,
		  char target[HF_OVERRIDE_TARGET_MAX + 1]);

/* node.c */
struct hf_ms now_at(const struct node *n);
void node_boot(struct node *n);
void node_cut_power(struct node *n);
void node_shut_down(struct node *n);
void node_tick(struct node *n);
/* Computes the states and weights of its backends. */
void node_weigh(struct node *n);
/* Waits for the disk. Returns whether all is on it. */
bool node_flush(struct node *n);
/* Returns false if it refuses. `staged`: the text that the request brings, or 0. */
bool node_reload(struct node *n, struct hf_reload_request request, uint64_t staged);
/* Returns false if the node could not write its file. */
bool node_tick_rollout(struct node *n, bool is_asked_to_roll_back);
bool has_stored(const struct hf_journal *journal, uint64_t text);
/* Returns the index of db's active backend on this node, or BACKENDS. */
uint32_t node_active(const struct node *n);

/* override_commands.c: as lbctl does them on that node. */
/* Returns the override that a subject stands for, under the names of the node's text. */
struct hf_override override_of_subject(const struct node *n, uint32_t subject);
/* Sets the subject's override, unless the guard refuses. `seconds` may be 0. */
void command_override(struct node *at, uint32_t subject, uint32_t seconds, bool allows_outage);
void command_end_override(struct node *at, uint32_t subject);

/* commands.c: the same for other commands. */
void command_drain_vip(struct node *at, bool drains);
/* Returns false if it refuses. */
bool command_activate(struct node *at, uint32_t server);

/* commands.c, for the other commands. */
struct decision *record_decision(uint32_t subject);
/* Hands an entry that a node has just made to all that lbctl reaches from `at`. `d` may be NULL. */
void spread(struct node *at, const struct hf_kv_entry *made, struct decision *d);

/* commands.c, for config_commands.c: records that all nodes which `at` can ask have got a text. */
struct decision *decide_text(const struct node *at, uint64_t text, const char *command,
			     bool has_failed);

/* config_commands.c. Those that return a text return 0 if the command was refused. */
uint64_t command_apply(struct node *at, uint32_t confirm_s); /* with --force */
/* Tries a new text on `at` alone, by an apply or by a reload of all nodes' edited files. */
uint64_t command_canary(struct node *at, bool is_apply, bool passes);
/* Reloads all nodes' files as they are. */
void command_reload(struct node *at);
void command_confirm(struct node *at);
/* An apply that its own command aborts. */
void command_failing_apply(struct node *at);
void command_rollback(struct node *at);
/* A plain rollback, which may be repeated, come late, or follow a failed apply. */
void draw_rollback(struct node *at);
/* Does nothing if the history lacks that change, or it has failed. */
void command_rollback_to(struct node *at, const struct change *change);
/* These are what configuration management does. The first edits all files, even of nodes that are
 * off, and reloads the nodes one by one. */
uint64_t reload_one_by_one(uint32_t pause_ms);
bool was_reloaded(uint64_t text); /* in that way */
void reload_comment(struct node *n);
void reload_own_edit(struct node *n);

/* copies.c */
void command_apply_copy(struct node *at);

/* faults.c */
void unplug(struct node *n);
void heal_network(void);
/* Empties /var/lib/holdfast of a node that is off, unless no other disk has one of its decisions.
 */
void reinstall(struct node *n);
void draw_event(void);
/* Ends all faults, and waits until nothing changes any more. */
void calm_down(void);

/* verdict.c: each breaks the simulation if the rule does not hold. */
void expect_text(const struct node *n, uint64_t text);
void expect_action(const struct node *n, uint32_t backend, enum hf_override_action action);
/* Boots a node, which must change nothing for those that have been serving. */
void expect_harmless_boot(struct node *n);
/* After calm_down(). */
void judge(void);

/* cases.c. Returns whether all have held. */
bool run_cases(void);

#endif
