/* SPDX-License-Identifier: BSD-2-Clause */
/* The world of sim_balance: a pool of servers, and the nodes that balance it. The nodes run
 * lbnode/balance/core/ and real KV stores. Clients, servers, reports and gossip are models. */
#ifndef HF_TESTS_SIM_BALANCE_WORLD_H
#define HF_TESTS_SIM_BALANCE_WORLD_H

#include "lbnode/balance/core/pool.h"
#include "syncd/core/random.h"

#define SERVERS_MAX  200
#define NODES_MAX    4
#define DELAY_MAX_S  3 /* of a report */
#define REQUESTS_MAX 2048

enum hardware { EQUAL, WEIGHTED, FEW_SLOW, FEW_SMALL, FEW_LARGE, MIXED, HARDWARES };

/* What a server does with more clients than it can serve. */
enum overflow {
	QUEUES,	     /* and skips the requests whose clients have left */
	WASTES_WORK, /* it queues them, and serves those too */
	REFUSES,     /* beyond a limit */
	ANSWERS_503, /* beyond a limit; lbhost takes that for an answer */
	OVERFLOWS,
};

/* What happens to the scenario's victims after a third of its time. */
enum event {
	NO_EVENT,
	FAILS_FAST, /* answers each request with an error, which lbhost can't see */
	REFUSES_HALF,
	STOPS_REPORTING,
	ALL_STOP_REPORTING,
	RESTARTS,
	GETS_OVERRIDE,
	GETS_EDITED,	/* its weight is halved */
	ALL_GET_EDITED, /* all weights are set to the servers' capacities */
	SLOWS_DOWN,
	ALL_BECOME_EQUAL,
	GETS_IDLE_JOB, /* which takes all idle time, and looks like load */
	GETS_BUSY_JOB, /* which takes all idle time, and up to half of the processors */
	EVENTS,
};

/* What all clients do some time after the event. */
enum traffic { STEADY, PEAK, LULL, RECONNECT, TRAFFICS };

struct machine {
	double speed, size; /* of its processors, and their number; 1 is normal */
	uint32_t weight;
	bool is_victim;
};

struct scenario {
	uint64_t seed;
	enum hf_config_balance metric;
	bool is_udp;
	uint32_t seconds, server_count, victim_count, node_count;
	struct machine machine[SERVERS_MAX];
	enum hardware hardware;
	enum overflow overflow;
	enum event event;
	enum traffic traffic;
	uint32_t traffic_second;
	double peak;	    /* the factor by which a peak raises the traffic */
	double utilisation; /* the clients' highest demand, as a part of the pool's capacity */
	/* 0: each connection is one request. Otherwise the mean time for which a connection stays,
	 * and keeps its server busy. */
	double lifetime_s;
	/* What a normal server's processors can do: requests a second, or open connections. */
	double unit;
	/* What its workers or its limit of connections allow, as a multiple of `unit`. That limit
	 * is the same on all servers of the same weight. */
	double limit;
	double service_s, patience_s; /* of a request on a normal server, and of its client */
	uint32_t idle_connections;    /* that each server has besides, and that cost nothing */
	double report_loss;
	uint32_t report_delay_s;
	/* Nodes are partitioned, restart, and lose the backends, but not in the last third. */
	bool has_node_faults;
	bool has_penalties; /* passive health ejects a server that fails most clients */
};

/* The connections of one server that began in one second. */
struct second {
	uint32_t arrived, timeouts, refused, errors, served;
};

struct server {
	struct hf_random random;
	double share, configured_share; /* of the new connections */
	uint32_t connections;		/* that are established */
	double busy;			/* in the last second, from 0 to 1 */
	/* The arrival times of requests, by their number, modulo. The server has those from `first`
	 * to `end`, and the clients of those before `waiting` have left. */
	double arrival[REQUESTS_MAX];
	uint32_t first, waiting, end;
	uint32_t failing_s, penalty_until;
	struct second second[HF_LOAD_YOUNG_S];	       /* by second, modulo */
	struct hf_load_sample report[DELAY_MAX_S + 1]; /* the same */
};

/* What a run has measured, in requests or connections. "Late" is its last third. */
struct outcome {
	double offered, failed, late_failed;
	/* The error answers to clients that a factor has moved, and the clients that were served by
	 * the servers which they were moved from. */
	double moved_errors, served_by_lowered;
	double refill; /* the victims' mean connections in the middle third */
	uint32_t changes;
	uint32_t factor[SERVERS_MAX]; /* at the end */
	const char *broken_rule;      /* one that is checked each second */
};

struct cluster;

struct world {
	const struct scenario *scenario;
	uint32_t second, no_penalty_until;
	double rate;	     /* of new connections, without a peak or a lull */
	double reconnecting; /* clients that have lost their connections */
	struct server server[SERVERS_MAX];
	struct outcome outcome;
};

static inline double draw_fraction(struct hf_random *random)
{
	return (double)(hf_random_next(random) >> 11) / (double)(1ULL << 53);
}

static inline uint32_t event_second(const struct scenario *s)
{
	return s->seconds / 3;
}

static inline bool is_late(const struct world *w)
{
	return w->second >= 2 * event_second(w->scenario);
}

static inline bool has_happened(const struct world *w, enum event event)
{
	return w->scenario->event == event && w->second >= event_second(w->scenario);
}

static inline bool suffers(const struct world *w, uint32_t server, enum event event)
{
	return w->scenario->machine[server].is_victim && has_happened(w, event);
}

static inline bool has_penalty(const struct world *w, uint32_t server)
{
	return w->second < w->server[server].penalty_until;
}

/* scenario.c */
void draw_scenario(struct scenario *scenario, uint64_t seed);
void print_scenario(const struct scenario *scenario);

/* servers.c. Each value of `clients` gives other arrival times. */
void servers_start(struct world *w, uint64_t clients);
void servers_run_second(struct world *w);
bool server_is_down(const struct world *w, uint32_t server);
uint32_t server_weight(const struct world *w, uint32_t server);

/* cluster.c. With `is_balancing` false, the weights stay fixed. */
struct cluster *cluster_new(struct world *w, bool is_balancing);
void cluster_delete(struct cluster *cluster);
/* Delivers reports and gossip, runs each node's controller, and sets the servers' shares. */
void cluster_run_second(struct cluster *cluster);

/* main.c */
struct outcome simulate(const struct scenario *scenario, bool is_balancing, uint64_t clients);

/* rules.c. Returns the rule that the balanced run breaks, or NULL. */
const char *find_broken_rule(const struct scenario *scenario, const struct outcome *balanced,
			     const struct outcome *fixed, bool *needs_exception);

#endif
