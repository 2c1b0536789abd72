/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The state of a pool with `balance`, as one node sees it. A **member** is a backend of the pool,
 * and its **factor** scales its configured weight. Its **share** is the part of the pool's new
 * connections that it gets. A **tick** is one call of hf_balance_tick(), which comes once a second.
 * No I/O.
 */
#ifndef HF_LBNODE_BALANCE_POOL_H
#define HF_LBNODE_BALANCE_POOL_H

#include "lbnode/health/core/factor_kv.h"
#include "lib/backend/load_report.h"
#include "lib/config/config.h"

/* A member has no fresh report if its last sample is this many ticks old. */
#define HF_BALANCE_FRESH_S 10
/* A sample shows the load of about this many ticks ago. */
#define HF_BALANCE_SAMPLE_AGE_S 2
/* A member keeps its new connections if this part of them stays open. */
#define HF_BALANCE_KEPT_MIN 0.75

enum hf_balance_role {
	HF_BALANCE_SERVES,	 /* up, and with its whole configured weight */
	HF_BALANCE_HAS_PENALTY,	 /* the same, but passive health keeps clients from it */
	HF_BALANCE_HAS_OVERRIDE, /* an operator has set its weight */
	HF_BALANCE_IS_OUT,	 /* down, drained, spare, or in its slow start */
};

/* Why a member has its factor. */
enum hf_balance_reason {
	HF_BALANCE_MEASURING,
	HF_BALANCE_EVEN,
	HF_BALANCE_HIGH, /* it can't serve its configured share */
	HF_BALANCE_LOW,	 /* it takes clients of such a member, or is refilled */
	HF_BALANCE_NO_REPORT,
	HF_BALANCE_SUSPECT, /* it has so little load that it may be failing fast */
	HF_BALANCE_FAILING,
	HF_BALANCE_PENALTY,
	HF_BALANCE_OVERRIDE,
	HF_BALANCE_NOT_SERVING,
	HF_BALANCE_REASONS,
};

/* A moving average of a member's samples. */
struct hf_balance_average {
	double cpu, connections, young, attempts, failures;
	double clients; /* its attempts; or its connections, if they last; or its share of UDP */
	double share;	/* the one that it had meanwhile */
	double loaded_share; /* the part of that share which has become load already */
};

struct hf_balance_member {
	/* The caller updates these before each tick: */
	uint64_t key;	 /* hf_health_key() */
	uint32_t weight; /* the configured one, or an operator's */
	enum hf_balance_role role;
	uint32_t factor; /* the one in force, up to HF_FACTOR_MAX */

	struct hf_ms logged_at; /* for the caller: when it last logged the member's reason */

	/* The results of a tick: */
	uint32_t next_factor;
	enum hf_balance_reason reason;
	double load; /* smoothed; a fraction of the processors, or connections */

	/* Kept by measure.c: */
	struct hf_load_sample sample; /* the last one */
	bool has_new_sample;
	uint32_t sample_age; /* ticks since the last sample, or since the member was added */
	uint32_t samples;    /* since its reports began, or came back */
	uint32_t penalty_s;  /* for how long it has had a penalty */
	double share, configured_share;
	double earlier_share[HF_BALANCE_SAMPLE_AGE_S]; /* at the last ticks, the newest first */
	double slow_share; /* follows `share` as fast as UDP flows are taken to be replaced */
	struct hf_balance_average recent, mean;
	struct hf_balance_average usual; /* the mean, when it last had no raised factor */

	/* Kept by ceiling.c: */
	double ceiling;
	double capacity;     /* the `clients` that it served when it last failed some; 0: unknown */
	double usual_cpu;    /* for each of its `clients`, when it last had idle time */
	bool was_overloaded; /* it had a queue or no idle time, when it last had clients */
};

/* What is known of a pool as a whole. */
struct hf_balance_history {
	bool is_edited; /* a weight has changed since the last tick */

	/* Kept by measure.c: */
	bool has_lasting; /* its connections stay for many seconds, on average */
	bool is_lasting;  /* and it has few short ones besides */
	double kept;	  /* the highest part of its new connections that any member keeps open */
	double max_held;  /* the highest median of the connections for each unit of weight */

	uint32_t hold_s; /* kept by receivers.c: for so long, no member is raised further */

	/* Kept by controller.c: */
	uint64_t factor_digest;
	uint32_t step_age;   /* ticks since any factor changed */
	double recent_steps; /* grows by 1 with each such change, and falls with time */
};

struct hf_balance_pool {
	uint64_t key; /* hf_name_key() */
	enum hf_config_balance metric;
	bool has_datagrams; /* not all of its services are TCP */
	struct hf_balance_member *members;
	uint32_t count;
	struct hf_balance_history history;
	double *scratch; /* space for a number for each member */
};

/* Returns a pool whose members are zeroed, or NULL if out of memory. */
struct hf_balance_pool *hf_balance_pool_new(uint32_t count);
void hf_balance_pool_delete(struct hf_balance_pool *pool);

/* Passes on what `old` knows of the pool and of each member. Returns false if out of memory. */
bool hf_balance_pool_inherit(struct hf_balance_pool *pool, const struct hf_balance_pool *old);

/* Hands over a member's newest load. The next tick uses it. */
void hf_balance_add_sample(struct hf_balance_member *member, const struct hf_load_sample *sample);

static inline bool hf_balance_has_report(const struct hf_balance_member *m)
{
	return m->samples && m->sample_age < HF_BALANCE_FRESH_S;
}

/* Whether the member's load says something about its share. */
static inline bool hf_balance_is_measured(const struct hf_balance_member *m)
{
	return m->role == HF_BALANCE_SERVES && hf_balance_has_report(m) &&
	       m->recent.loaded_share > 0;
}

/* Returns the member's factor as a number, which is 1 for the configured weight. */
static inline double hf_balance_factor(const struct hf_balance_member *m)
{
	return (double)m->factor / HF_FACTOR_ONE;
}

/* Returns the median of a value over the measured members, or the higher of the two middle values.
 * Leaves out those for which it is NAN. Returns 0 if there is none. */
double hf_balance_median(const struct hf_balance_pool *pool,
			 double (*value_of)(const struct hf_balance_member *m));

#define HF_EACH_MEMBER(m, pool)                                \
	for (struct hf_balance_member * (m) = (pool)->members; \
	     (m) < (pool)->members + (pool)->count; (m)++)

#endif
