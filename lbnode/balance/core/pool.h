/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The state of a pool with `balance`, as one node sees it. A **member** is a backend of the pool,
 * and its **factor** scales its configured weight. A **tick** is one call of hf_balance_tick(),
 * which comes once a second. No I/O.
 */
#ifndef HF_LBNODE_BALANCE_POOL_H
#define HF_LBNODE_BALANCE_POOL_H

#include "lbnode/balance/core/history.h"
#include "lbnode/health/core/factor_kv.h"
#include "lib/backend/load_report.h"
#include "lib/config/config.h"

/* A member has no fresh report if its last sample is this many ticks old. */
#define HF_BALANCE_FRESH_S 10

enum hf_balance_role {
	HF_BALANCE_SERVES,	 /* up, and with its whole configured weight */
	HF_BALANCE_HAS_PENALTY,	 /* the same, but passive health keeps clients from it */
	HF_BALANCE_HAS_OVERRIDE, /* an operator has set its weight */
	HF_BALANCE_IS_OUT,	 /* down, drained, spare, or in its slow start */
};

/* Why a member has its factor. */
enum hf_balance_reason {
	/* The member is compared with the others: */
	HF_BALANCE_EVEN,
	HF_BALANCE_HIGH, /* its load is above its target */
	HF_BALANCE_LOW,
	HF_BALANCE_POOL_IDLE,
	HF_BALANCE_ALONE, /* no other member can be compared with it */
	/* The member is left out: */
	HF_BALANCE_MEASURING,
	HF_BALANCE_NO_REPORT,
	HF_BALANCE_SUSPECT, /* it has so little load that it may be failing fast */
	HF_BALANCE_FAILING, /* it has little load, and fails more connections than the others */
	HF_BALANCE_PENALTY,
	HF_BALANCE_OVERRIDE,
	HF_BALANCE_NOT_SERVING,
	HF_BALANCE_REASONS,
};

/* Decaying sums over a member's last new connections (struct hf_service_load). */
struct hf_balance_results {
	double attempts, rejections, timeouts;
};

/* The cost of a member's clients: its load for each unit of weight that it has in the table. */
struct hf_balance_cost {
	double recent; /* over a few seconds */
	double mean;   /* over enough connections to be more than chance */
	double usual;  /* over minutes */
	uint32_t samples;
};

struct hf_balance_member {
	/* The caller updates these before each tick: */
	uint64_t key;	 /* hf_health_key() */
	uint32_t weight; /* the configured one */
	enum hf_balance_role role;
	uint32_t factor; /* the one in force, up to HF_FACTOR_MAX */

	struct hf_ms logged_at; /* for the caller: when it last logged the member's reason */

	/* The results of a tick: */
	uint32_t next_factor;
	enum hf_balance_reason reason;
	double load; /* smoothed; a fraction of the processors, or connections */

	/* Kept by measure.c: */
	struct hf_load_sample sample; /* the last one */
	double last_loads[3];	      /* the pool's metric in the last samples, the newest first */
	bool has_new_sample;
	uint32_t load_samples; /* since the member's reports began, or came back */
	double mean_load;      /* like `load`, over a longer time */
	uint32_t sample_age;   /* ticks since the last sample, or since the member was added */
	uint32_t penalty_s;    /* for how long it has had a penalty */
	struct hf_balance_results results;
	struct hf_balance_cost cost;
	/* The factor that explains the present load. It lags behind the factor in force for as long
	 * as older connections last. */
	double effective_factor;
	uint32_t last_factor; /* the factor at the previous tick; 0: there was none */
	/* The member's last step: the factor after it, its direction (1 up, -1 down, 0 none yet),
	 * and the ticks since. */
	uint32_t step_factor;
	int direction;
	uint32_t step_age;
	bool has_own_step; /* it needed that step, and did not just join another member's */
	int own_direction; /* of the last step that it needed itself */
	double damping;	   /* at least 1; grows with each reversal of the direction */

	/* Set by classify.c: */
	bool is_saturated;
	/* Both count down from the member's last saturation. It counts as recovering during the
	 * first, and a penalty is put down to overload during the second. */
	uint32_t recovery_s, overload_s;
	bool has_fallen;  /* its cost is far below its usual one */
	bool may_rise;	  /* the member may get more clients than now */
	bool must_return; /* the member must not keep a factor above 1 */

	/* Kept by imbalance.c: */
	struct hf_load_history history; /* how far the load was from the pool's */
	double wanted;			/* the factor that would bring the load to its target */
	bool needs_step;		/* the load is so far off that the table must change */

	double min, max; /* set by controller.c: the limits of the next factor */
};

struct hf_balance_pool {
	uint64_t key; /* hf_name_key() */
	enum hf_config_balance metric;
	bool has_datagrams; /* not all of its services are TCP */
	struct hf_balance_member *members;
	uint32_t count;

	uint32_t step_age;   /* ticks since any factor changed */
	double recent_steps; /* grows by 1 with each such change, and falls with time */
	/* Smoothed sums over the members that are not saturated; `summed` is their number. */
	struct {
		double connections, young, weight, summed;
	} sums;
	/* The smoothed median of the loads. It belongs to a member of the typical weight. */
	double load, typical_weight;
	/* From 0 to 1: how much the numbers of connections behave like queues. Set by imbalance.c.
	 */
	double queueing;
	bool is_idle;	 /* set by classify.c */
	double *scratch; /* space for a number for each member */
};

/* Returns a pool whose members are zeroed, or NULL if out of memory. */
struct hf_balance_pool *hf_balance_pool_new(uint32_t count);
void hf_balance_pool_delete(struct hf_balance_pool *pool);

/* Passes the history of `old` on to `pool`, for the members that have the same key and weight in
 * both. Returns false if out of memory. */
bool hf_balance_pool_inherit(struct hf_balance_pool *pool, const struct hf_balance_pool *old);

/* Hands over a member's newest load. The next tick uses it. */
void hf_balance_add_sample(struct hf_balance_member *member, const struct hf_load_sample *sample);

static inline bool hf_balance_has_report(const struct hf_balance_member *m)
{
	return m->load_samples && m->sample_age < HF_BALANCE_FRESH_S;
}

static inline bool hf_balance_is_compared(const struct hf_balance_member *m)
{
	return m->reason < HF_BALANCE_MEASURING;
}

/* Returns the member's part in the sum of weights that the factors preserve. */
static inline uint32_t hf_balance_weight(const struct hf_balance_member *m)
{
	return m->role == HF_BALANCE_SERVES || m->role == HF_BALANCE_HAS_PENALTY ? m->weight : 0;
}

/* Whether the member is saturated, or its queue may still be long. */
static inline bool hf_balance_was_saturated(const struct hf_balance_member *m)
{
	return m->recovery_s;
}

/* Returns the member's factor as a number, which is 1 for the configured weight. */
static inline double hf_balance_factor(const struct hf_balance_member *m)
{
	return (double)m->factor / HF_FACTOR_ONE;
}

/* The two middle values of a set. They are equal if its size is odd, and 0 if it is empty. */
struct hf_median {
	double lower, upper;
};

/* Returns the median of a value over the compared members, without those for which it is NAN. */
struct hf_median hf_balance_median(const struct hf_balance_pool *pool,
				   double (*value_of)(const struct hf_balance_member *m));

/* Moves an exponentially weighted moving average toward a new value. */
static inline void hf_smooth(double *average, double value, double time_constant)
{
	*average += (value - *average) / time_constant;
}

static inline double hf_clamp(double value, double min, double max)
{
	return value < min ? min : value > max ? max : value;
}

#define HF_EACH_MEMBER(m, pool)                                \
	for (struct hf_balance_member * (m) = (pool)->members; \
	     (m) < (pool)->members + (pool)->count; (m)++)

#endif
