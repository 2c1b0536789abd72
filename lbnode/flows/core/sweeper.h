/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Ages the pins (flow table entries) in passes over the whole flow table, a slice at a time. Each
 * pin has an idle count, which packets reset. A pass raises the counts, and removes pins that have
 * timed out or lost their backend. It confirms tentative (guessed) pins that have had further
 * packets, and gathers statistics. The caller drives it with hf_sweeper_tick(). bpf/maps/pin.h
 * draws the states.
 *
 * To visit a pin is to run the callbacks for it, which is costly. So with many pins, a pass visits
 * only those that a filter finds work for (visit_filter.h), such as new, ended and expiring ones.
 * It also visits all pins of some pages, so that each pin is visited once in a cycle of up to
 * HF_SWEEP_CYCLE_MAX passes. What depends on more than the pin itself, such as whether its backend
 * is gone, may wait for that. With few pins, each pass is a whole cycle. With millions, only
 * every second to fourth pass counts them.
 *
 * A pin is assured once its flow has had packets both before and after a pass. Established pins
 * that are still unassured live as long as assured ones while the table has space: a client may log
 * in within a moment, and send nothing for an hour. In a table under pressure (overfull) they live
 * only for minutes, since they more likely come from a flood.
 */
#ifndef HF_LBNODE_SWEEPER_H
#define HF_LBNODE_SWEEPER_H

#include <stdbool.h>
#include <stdint.h>

#include "lbnode/flows/core/sweep_counts.h"
#include "lbnode/flows/core/visit_filter.h"
#include "lib/base/time.h"

/* The timeout of a replica (a pin stored for another node's flow) is divided into this many steps
 * of its idle count. */
#define HF_SWEEP_REPLICA_STEPS 11

#define HF_SWEEP_PASS_MS 1000 /* the duration of a pass, and the accuracy of a pin's age */
/* The minimum number of slices in a pass, so one every 50 ms. Large tables have more. */
#define HF_SWEEP_SLICES 20
/* A cycle has as many passes as it takes to visit all pins at HF_SWEEP_VISITS in each, but at most
 * HF_SWEEP_CYCLE_MAX. It must be shorter than the 30 s for which a slot counts as recently changed
 * (forwarding/pools.c). */
#define HF_SWEEP_VISITS	   500000
#define HF_SWEEP_CYCLE_MAX 20

/* Kinds of timeouts. Each pin state is one kind. HF_SWEEP_REPLICA is for replicas, and
 * HF_SWEEP_PRESSURE for unassured pins of established connections in a table under pressure. */
#define HF_SWEEP_REPLICA       HF_PIN_STATES
#define HF_SWEEP_PRESSURE      (HF_PIN_STATES + 1)
#define HF_SWEEP_TIMEOUT_KINDS (HF_PIN_STATES + 2)

/* The timeout for HF_SWEEP_PRESSURE, unless that of established connections is shorter. */
#define HF_PRESSURE_TIMEOUT_MS 300000

/* A sticky client's timeout is divided into this many steps. Its pin lasts for five to seven. */
#define HF_CLIENT_STEPS 5

/* How the pin of a sticky client ages. */
struct hf_client_ageing {
	struct hf_ms timeout; /* 0: the pin is not a client's */
	bool is_released;     /* its backend no longer keeps it */
	bool awaits_export;   /* it does not age before other nodes know that it is active */
};

/* The callbacks that the sweeper needs from its caller. */
struct hf_sweep_callbacks {
	/* Whether the backend's pins are to be removed. */
	bool (*is_backend_gone)(void *context, uint16_t backend);
	/* Whether a tentative pin must stay tentative, because its flow may belong to another
	 * backend. If NULL, none must. */
	bool (*must_stay_tentative)(void *context, uint64_t flow_hash, uint16_t backend);
	/* Whether the pin is a replica of another node's pin. If NULL, none is. */
	bool (*is_replica)(void *context, uint32_t bucket, uint32_t position, uint64_t pin);
	/* Called for each visited pin that stays. May be NULL. */
	void (*visit)(void *context, uint32_t bucket, uint32_t position);
	/* Returns the replacement for a pin that has timed out, or 0 to remove it. May be NULL. */
	uint64_t (*expire)(void *context, uint32_t bucket, uint32_t position, uint64_t pin);
	/* Whether this node includes the pin's flow in the cluster's flow counts. Of the nodes that
	 * have a pin for a flow, only one does. If NULL, none is included. */
	bool (*is_counted)(void *context, uint32_t bucket, uint32_t position, uint64_t pin);
	void *context;
	/* Both are NULL unless there are sticky clients. The second returns whether this pass has a
	 * step for any of their timeouts. */
	struct hf_client_ageing (*client_ageing)(void *context, uint32_t bucket, uint64_t pin);
	bool (*has_client_step)(void *context);
};

struct hf_sweeper {
	struct hf_bucket *buckets;
	uint32_t bucket_count;
	uint32_t next_bucket; /* the bucket at which the next slice starts */
	/* Set by the caller. Indexed by pin state, HF_SWEEP_REPLICA and HF_SWEEP_PRESSURE; 0: no
	 * timeout. */
	struct hf_ms timeout[HF_SWEEP_TIMEOUT_KINDS];
	/* What this pass adds to the idle counts, for each kind of timeout. */
	uint32_t steps[HF_SWEEP_TIMEOUT_KINDS];
	bool is_under_pressure; /* the table was overfull at the start of this pass */
	/* This pass has a step for some sticky clients. The filter can't tell their pins from those
	 * of UDP flows, so all pins are visited when either age. */
	bool has_client_step, visits_all;
	/* The time by which pins age. It leaves out long stalls of lbnode, so that they expire no
	 * pins. */
	struct hf_ms clock, clock_before; /* in this pass, and in the last */
	struct hf_ms pass_began;
	/* The caller sets `filter.sharing`. While that is NULL, each pass visits all pins. */
	struct hf_visit_filter filter;
	uint32_t visits_per_pass; /* HF_SWEEP_VISITS, unless the caller changes it */
	uint32_t cycle_passes;	  /* number of passes in the current cycle */
	uint32_t pass_in_cycle;	  /* counts from 0; 0 after a pass means that the cycle has ended */
	bool does_pass_count;	  /* the current or last pass counts the pins */
	uint64_t visits;	  /* number of visits so far */
	/* The counts of the current pass and cycle, and of the last complete ones. */
	struct hf_running_counts running;
	struct hf_sweep_counts last;
	struct hf_cycle_counts running_cycle, last_cycle;
};

/* The sweeper must be zeroed before this call. `buckets` is the flow table, with `count` buckets.
 * It stays the caller's, and must outlive the sweeper. */
void hf_sweeper_init(struct hf_sweeper *sweeper, struct hf_bucket *buckets, uint32_t count,
		     struct hf_ms now);

/* Sweeps the slices that are due, including overdue ones: passes also export pins to other nodes,
 * so they must keep their pace if lbnode runs late. Returns true if a pass has ended; `last` then
 * has its counts, if `does_pass_count` is set. */
bool hf_sweeper_tick(struct hf_sweeper *sweeper, struct hf_ms now,
		     const struct hf_sweep_callbacks *callbacks);

/* Sweeps the next slice, whether it is due or not. Returns true if a pass has ended. */
bool hf_sweeper_sweep_slice(struct hf_sweeper *sweeper, struct hf_ms now,
			    const struct hf_sweep_callbacks *callbacks);

/* Returns what this pass adds to the idle count of a sticky client with this timeout. */
uint32_t hf_sweeper_client_steps(const struct hf_sweeper *sweeper, struct hf_ms timeout);

/* Returns the time between two slices. */
struct hf_ms hf_sweeper_slice_interval(const struct hf_sweeper *sweeper);

/* Returns for how many of the backend's pins is_counted() is true. If a cycle has several passes,
 * that is an estimate: the pins of the last pass, times the share that the last cycle found. */
uint32_t hf_sweeper_counted_pins(const struct hf_sweeper *sweeper, uint16_t backend);

/* Returns the number of pins that the flow table can hold. */
uint64_t hf_sweeper_capacity(const struct hf_sweeper *sweeper);
/* Whether the table has more pins than it was sized for, which is two thirds of its capacity. */
bool hf_sweeper_is_under_pressure(const struct hf_sweeper *sweeper);
/* Returns how many pins may be created from the backend's list of its connections. That is half of
 * the space that other backends leave free, out of two thirds of the table's capacity. */
uint32_t hf_sweeper_list_quota(const struct hf_sweeper *sweeper, uint16_t backend);
/* Call this when a list has created pins, so that later quotas allow for them. */
void hf_sweeper_count_added(struct hf_sweeper *sweeper, uint32_t pins);

#endif
