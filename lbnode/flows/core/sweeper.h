/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Ages the pins in passes over the whole flow table, a slice at a time, through lbnode's own
 * mapping of it. A pass raises idle counts, removes pins that have timed out or lost their backend,
 * confirms those that were seen again (bpf/maps/pin.h draws the states), and counts.
 *
 * Established pins that are still weak live as long as firm ones while the table has room: a client
 * may log in within a moment, and say nothing for an hour. In a crowded table they live for
 * minutes, since there a flood is more likely (docs/internals/connections.md, "Floods").
 *
 * A pass takes HF_SWEEP_PASS_MS even if lbnode runs late, since records are exported by passes
 * (sharing.h). Slices that are overdue are done at once, within a limit.
 *
 * The sweeper's own clock moves only while it sweeps, and in one pass by the time of two at most.
 * So if an lbnode was stopped, or a machine was suspended, no live flow's pin is removed.
 */
#ifndef HF_LBNODE_SWEEPER_H
#define HF_LBNODE_SWEEPER_H

#include <stdbool.h>
#include <stdint.h>

#include "lbnode/bpf/maps/pin.h"
#include "lbnode/bpf/maps/types.h"
#include "lib/base/time.h"

/* A kept pin ages in so many steps. It skips HF_PIN_IDLE_UNASSURED, which means that packets
 * arrive. */
#define HF_SWEEP_REPLICA_STEPS 11

#define HF_SWEEP_PASS_MS 1000 /* a pin's age is right within this */
#define HF_SWEEP_SLICES	 20 /* slices of 50 ms each: for 1 M flows, 18 MB, one costs some 0.2 ms */

/* Each state has its own timeout. So have pins that are kept for others, and weak pins of
 * established connections while the table is crowded. */
#define HF_SWEEP_REPLICA       HF_PIN_STATES
#define HF_SWEEP_PRESSURE      (HF_PIN_STATES + 1)
#define HF_SWEEP_TIMEOUT_KINDS (HF_PIN_STATES + 2)

/* How long a weak pin of an established connection lives at least in a crowded table. */
#define HF_PRESSURE_TIMEOUT_MS 300000

/* What the sweeper asks of its caller. */
struct hf_sweep_callbacks {
	/* Whether the backend's pins are to be removed. */
	bool (*is_backend_gone)(void *context, uint16_t backend);
	/* Whether a guessed flow may belong to another backend than its choice: it stays a guess.
	 * NULL: none may. */
	bool (*must_stay_tentative)(void *context, uint64_t flow_hash, uint16_t backend);
	/* Whether the pin is kept for other nodes. NULL: none is. */
	bool (*is_replica)(void *context, uint32_t bucket, uint32_t position, uint64_t pin);
	/* Called for each pin that stays. May be NULL. */
	void (*visit)(void *context, uint32_t bucket, uint32_t position);
	/* Returns what takes the place of a pin that has timed out; 0: nothing. May be NULL. */
	uint64_t (*expire)(void *context, uint32_t bucket, uint32_t position, uint64_t pin);
	/* Whether this node counts the pin's flow for the cluster. NULL: it counts none. */
	bool (*is_counted)(void *context, uint32_t bucket, uint32_t position, uint64_t pin);
	void *context;
};

struct hf_sweep_counts {
	struct hf_ms began; /* the pass */
	uint64_t state[HF_PIN_STATES];
	uint64_t unproven; /* of these: half-open, or established and weak */
	uint64_t expired;
	uint64_t added;	      /* by lists, which the pass may have missed */
	uint32_t backend_end; /* from this id on, no backend has a pin */
	uint32_t backend[HF_MAX_BACKENDS];
	/* Connections among these whose client has sent its SYN again, or nothing more for 5 s. If
	 * the backend had answered the client, the client would have gone on, and its packets come
	 * here. */
	uint32_t unanswered[HF_MAX_BACKENDS];
	uint32_t counted[HF_MAX_BACKENDS]; /* a backend's pins for which is_counted() holds */
};

struct hf_sweeper {
	struct hf_bucket *buckets;
	uint32_t count;
	uint32_t next; /* where the next slice starts */
	/* Set by the caller, by pin state, HF_SWEEP_REPLICA and HF_SWEEP_PRESSURE; 0: never. */
	struct hf_ms timeout[HF_SWEEP_TIMEOUT_KINDS];
	/* What this pass adds to each state's idle counts. */
	uint32_t steps[HF_SWEEP_TIMEOUT_KINDS];
	bool is_under_pressure; /* in this pass */
	struct hf_ms clock;	/* moves only in passes */
	struct hf_ms pass_began;
	struct hf_sweep_counts running; /* of the present pass */
	struct hf_sweep_counts last;	/* of the last complete pass */
};

/* Begins with a sweeper that is all zero. `buckets`: the flow table, `count` of them, the caller's,
 * which must outlive the sweeper. */
void hf_sweeper_init(struct hf_sweeper *sweeper, struct hf_bucket *buckets, uint32_t count,
		     struct hf_ms now);

/* Sweeps the slices that are due. True: a pass has ended, and `last` has its counts. */
bool hf_sweeper_tick(struct hf_sweeper *sweeper, struct hf_ms now,
		     const struct hf_sweep_callbacks *callbacks);

/* Sweeps the next slice, whether it is due or not. Returns as above. */
bool hf_sweeper_sweep_slice(struct hf_sweeper *sweeper, struct hf_ms now,
			    const struct hf_sweep_callbacks *callbacks);

/* Whether the pin is half-open, or established and weak. */
bool hf_sweeper_is_unproven(uint64_t pin);

/* How many pins the flow table has room for. */
uint64_t hf_sweeper_capacity(const struct hf_sweeper *sweeper);
/* Whether it has more pins than it was made for, which is two thirds of its room. */
bool hf_sweeper_is_under_pressure(const struct hf_sweeper *sweeper);
/* How many pins a backend's list may have: half of what the other backends leave of those two
 * thirds. hf_sweeper_count_added() counts the pins that a list has just added. */
uint32_t hf_sweeper_list_quota(const struct hf_sweeper *sweeper, uint16_t backend);
void hf_sweeper_count_added(struct hf_sweeper *sweeper, uint32_t pins);

#endif
