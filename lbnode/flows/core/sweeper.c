// SPDX-License-Identifier: BSD-2-Clause
/*
 * Ages the pins (flow table entries). A pass over the table takes a second, and is done in slices.
 * age_pin() has the rules.
 *
 * A pin has no timestamp, only a 4-bit idle count. Passes raise it in steps, so that it reaches its
 * end after the pin's timeout; the pin is then removed. A new pin starts at 1, and a packet resets
 * a count above 1 to 0.
 *
 * For established flows, the count also shows whether the pin is assured: whether its flow has had
 * packets both before and after a pass. Assured pins age from 2 to 7, and unassured ones from 8 to
 * 14 (bpf/maps/pin.h).
 */
#include "lbnode/flows/core/sweeper.h"

#include <stddef.h>
#include <string.h>
#include <sys/param.h>

/* The number of steps that make up a timeout. The whole range from HF_PIN_IDLE_SILENT has 13 steps,
 * and the assured part of a split range has 6. The first step may come at once, so it does not
 * count. */
#define STEPS_IN_TIMEOUT    12
#define STEPS_IN_HALF_RANGE 5

/* Even in a full table, a quota is at least 1/256 of the planned size. */
#define MIN_QUOTA_DIVISOR 256

/* The maximum number of slices in one tick. In the largest table they take 70 ms, after which
 * lbnode does its other work. An lbnode that runs every 250 ms still keeps up. */
#define SLICES_PER_TICK 5

void hf_sweeper_init(struct hf_sweeper *s, struct hf_bucket *buckets, uint32_t count,
		     struct hf_ms now)
{
	s->buckets = buckets;
	s->bucket_count = count;
	s->next_bucket = 0;
	s->pass_began = HF_MS(now.ms - HF_SWEEP_PASS_MS);
}

uint64_t hf_sweeper_capacity(const struct hf_sweeper *s)
{
	return (uint64_t)s->bucket_count * HF_BUCKET_PINS;
}

bool hf_sweeper_is_under_pressure(const struct hf_sweeper *s)
{
	uint64_t pins = 0;

	for (int state = HF_PIN_NONE + 1; state < HF_PIN_STATES; state++)
		pins += s->last.state[state];
	return pins > hf_sweeper_capacity(s) * 2 / 3;
}

void hf_sweeper_count_added(struct hf_sweeper *s, uint32_t pins)
{
	s->running.added += pins;
	s->last.added += pins;
}

/* Returns how many pins may be created from the backend's list of its connections: half of what
 * other backends leave of the planned size. Unproven pins, as from a flood, don't count as used
 * space, since they are evicted first. */
uint32_t hf_sweeper_list_quota(const struct hf_sweeper *s, uint16_t backend)
{
	const struct hf_sweep_counts *c = &s->last;
	const int64_t planned = (int64_t)hf_sweeper_capacity(s) * 2 / 3;
	const int64_t others = (int64_t)(c->state[HF_PIN_ESTABLISHED] + c->state[HF_PIN_UDP] +
					 c->state[HF_PIN_EMBRYONIC] - c->unproven + c->added) -
			       c->backend[backend];

	return MAX((planned - MAX(others, 0)) / 2, planned / MIN_QUOTA_DIVISOR);
}

/* Whether this kind of timeout splits the range of idle counts between assured and unassured
 * pins. */
static bool has_split_idle_counts(int kind)
{
	return kind == HF_SWEEP_PRESSURE || (kind < HF_PIN_STATES && HF_ASSURED_STATES >> kind & 1);
}

static int64_t steps_in_timeout(int kind)
{
	if (kind == HF_SWEEP_REPLICA)
		return HF_SWEEP_REPLICA_STEPS;
	return has_split_idle_counts(kind) ? STEPS_IN_HALF_RANGE : STEPS_IN_TIMEOUT;
}

/* Copies the statistics to `to`, and clears `from`. Touches only the used part of the per-backend
 * arrays: they have most of a megabyte, of which most nodes use a few bytes. */
static void move_counts(struct hf_sweep_counts *to, struct hf_sweep_counts *from)
{
	const size_t totals = offsetof(struct hf_sweep_counts, backend);
	const size_t used = MAX(to->backend_end, from->backend_end) * sizeof(*from->backend);

	memcpy(to, from, totals);
	memcpy(to->backend, from->backend, used);
	memcpy(to->unanswered, from->unanswered, used);
	memcpy(to->counted, from->counted, used);
	memset(from, 0, totals);
	memset(from->backend, 0, used);
	memset(from->unanswered, 0, used);
	memset(from->counted, 0, used);
}

/* Advances the sweeper's clock, but by two passes at most, so that a stall of lbnode expires no
 * pins. Then works out, for each kind of timeout, how many step boundaries the clock has
 * crossed. */
static void begin_pass(struct hf_sweeper *s, struct hf_ms now)
{
	const int64_t before = s->clock.ms;

	s->clock.ms += MIN(now.ms - s->pass_began.ms, 2 * HF_SWEEP_PASS_MS);
	s->pass_began = now;
	for (int kind = 0; kind < HF_SWEEP_TIMEOUT_KINDS; kind++) {
		int64_t timeout = s->timeout[kind].ms;
		int64_t steps = steps_in_timeout(kind);

		s->steps[kind] =
			timeout ? s->clock.ms * steps / timeout - before * steps / timeout : 0;
	}
	s->is_under_pressure = hf_sweeper_is_under_pressure(s);
	s->running.added = 0;
	s->running.began = now;
}

/* A pin's position in the table. */
struct pin_position {
	uint32_t bucket, cell;
};

static bool must_stay_tentative(const struct hf_sweeper *s,
				const struct hf_sweep_callbacks *callbacks, struct pin_position at,
				uint64_t pin)
{
	uint64_t flow_hash = hf_pin_flow_hash(pin, at.bucket, s->bucket_count);

	return hf_pin_state(pin) == HF_PIN_TENTATIVE && callbacks->must_stay_tentative &&
	       callbacks->must_stay_tentative(callbacks->context, flow_hash, hf_pin_backend(pin));
}

/* Whether the connection is half-open, or has been silent since its handshake, as in a flood. */
bool hf_sweeper_is_unproven(uint64_t pin)
{
	return hf_pin_state(pin) == HF_PIN_EMBRYONIC ||
	       (hf_pin_state(pin) == HF_PIN_ESTABLISHED && !hf_pin_is_assured(pin));
}

/* Returns which timeout applies to the pin. A replica, which is stored for another node's flow, has
 * its own. So has an unassured connection while the table is under pressure (overfull). Any other
 * pin has that of its state. */
static int timeout_kind_of(const struct hf_sweeper *s, const struct hf_sweep_callbacks *callbacks,
			   struct pin_position at, uint64_t pin)
{
	if (callbacks->is_replica &&
	    callbacks->is_replica(callbacks->context, at.bucket, at.cell, pin))
		return HF_SWEEP_REPLICA;
	if (s->is_under_pressure && hf_pin_state(pin) == HF_PIN_ESTABLISHED &&
	    !hf_pin_is_assured(pin))
		return HF_SWEEP_PRESSURE;
	return hf_pin_state(pin);
}

/* Returns the pin with this pass's steps added to its idle count, or 0 if it has timed out. */
static uint64_t raise_idle(const struct hf_sweeper *s, uint64_t pin, int kind)
{
	uint64_t idle = pin & HF_PIN_IDLE_MASK, end = HF_PIN_IDLE_EXPIRED;
	uint32_t steps = s->steps[kind];

	/* A replica at idle count 0 stays there, so that the visit() callback sees that a packet
	 * has arrived. */
	if (!steps || (kind == HF_SWEEP_REPLICA && idle == 0 && hf_pin_is_assured(pin)))
		return pin;
	if (hf_pin_is_assured(pin) && kind != HF_SWEEP_REPLICA)
		end = HF_PIN_IDLE_UNASSURED;
	/* A replica (a pin stored for another node's flow) ages through all idle counts up to
	 * HF_PIN_IDLE_EXPIRED, without the split into assured and unassured. But it skips the count
	 * HF_PIN_IDLE_UNASSURED. A new pin jumps to that count in its first pass, so
	 * hf_pin_is_silent() would take the replica for a pin with recent packets. */
	if (kind == HF_SWEEP_REPLICA && idle < HF_PIN_IDLE_UNASSURED &&
	    idle + steps >= HF_PIN_IDLE_UNASSURED)
		steps++;
	/* From 0, skip the count 1, which marks a new pin. */
	idle += steps + (idle == 0);
	return idle >= end ? 0 : (pin & ~HF_PIN_IDLE_MASK) | idle;
}

/* Returns the pin as it must be after this pass, or 0 to remove it. */
static uint64_t age_pin(const struct hf_sweeper *s, const struct hf_sweep_callbacks *callbacks,
			struct pin_position at, uint64_t pin)
{
	enum hf_pin_state state = hf_pin_state(pin);
	uint64_t idle = pin & HF_PIN_IDLE_MASK;
	bool is_unconfirmed = state == HF_PIN_TENTATIVE || state == HF_PIN_UDP_NEW;
	int kind = timeout_kind_of(s, callbacks, at, pin);
	uint64_t next;

	/* Packets don't reset the idle count of a new pin. So "arm" it now, however long its steps
	 * are: raise the count, so that the next packet resets it, and can be detected. */
	if (idle == HF_PIN_IDLE_NEW && (is_unconfirmed || has_split_idle_counts(state)))
		return hf_pin_armed(pin);
	/* A tentative pin is a guess, which further packets normally confirm. While it must stay
	 * tentative, arm it again, so that these packets can't confirm it later. */
	if (idle == 0 && must_stay_tentative(s, callbacks, at, pin))
		return hf_pin_armed(pin);
	/* A packet has arrived since the pin was armed, which confirms it. */
	if (idle == 0 && is_unconfirmed)
		pin = hf_pin_with_state(pin,
					state == HF_PIN_UDP_NEW ? HF_PIN_UDP : HF_PIN_ESTABLISHED);
	next = raise_idle(s, pin, kind);
	return !next && callbacks->expire
		       ? callbacks->expire(callbacks->context, at.bucket, at.cell, pin)
		       : next;
}

/* Whether a half-open connection seems to get no answer. The idle count 0 means that the client has
 * repeated its SYN. A count that has risen by two steps means that it has sent nothing more; one
 * step is not enough, since the first may come at once. */
static bool is_unanswered(uint64_t pin)
{
	uint64_t idle = pin & HF_PIN_IDLE_MASK;

	return hf_pin_state(pin) == HF_PIN_EMBRYONIC && (idle == 0 || idle > HF_PIN_IDLE_NEW + 1);
}

static void sweep_pin(struct hf_sweeper *s, struct pin_position at,
		      const struct hf_sweep_callbacks *callbacks)
{
	__u64 *cell = &s->buckets[at.bucket].pin[at.cell];
	uint64_t pin = hf_pin_read(cell), next;

	if (!pin)
		return;
	next = callbacks->is_backend_gone(callbacks->context, hf_pin_backend(pin))
		       ? 0
		       : age_pin(s, callbacks, at, pin);
	/* If a packet has changed the pin at this moment, leave it to the next pass. */
	if (next != pin && !hf_pin_swap(cell, pin, next))
		next = pin;
	if (!next) {
		s->running.expired++;
		return;
	}
	s->running.state[hf_pin_state(next)]++;
	s->running.unproven += hf_sweeper_is_unproven(next);
	s->running.backend_end = MAX(s->running.backend_end, hf_pin_backend(next) + 1U);
	s->running.backend[hf_pin_backend(next)]++;
	s->running.unanswered[hf_pin_backend(next)] += is_unanswered(next);
	if (callbacks->is_counted &&
	    callbacks->is_counted(callbacks->context, at.bucket, at.cell, next))
		s->running.counted[hf_pin_backend(next)]++;
	if (callbacks->visit)
		callbacks->visit(callbacks->context, at.bucket, at.cell);
}

/* Most buckets are empty, in most tables. */
static bool is_empty(const struct hf_bucket *bucket)
{
	const __u64 *pin = bucket->pin;

	return !(pin[0] | pin[1] | pin[2] | pin[3] | pin[4] | pin[5] | pin[6] | pin[7]);
}

static uint32_t slice_size(const struct hf_sweeper *s)
{
	return (s->bucket_count + HF_SWEEP_SLICES - 1) / HF_SWEEP_SLICES;
}

static bool is_slice_due(const struct hf_sweeper *s, struct hf_ms now)
{
	/* At bucket 0, the next slice starts a new pass, which is due a whole pass after the last
	 * one began. */
	uint32_t number = s->next_bucket ? s->next_bucket / slice_size(s) : HF_SWEEP_SLICES;

	return now.ms - s->pass_began.ms >= (int64_t)number * HF_SWEEP_PASS_MS / HF_SWEEP_SLICES;
}

/* Sweeps the slices that are due. Returns true if a pass has ended. */
bool hf_sweeper_tick(struct hf_sweeper *s, struct hf_ms now,
		     const struct hf_sweep_callbacks *callbacks)
{
	for (int i = 0; i < SLICES_PER_TICK && is_slice_due(s, now); i++)
		if (hf_sweeper_sweep_slice(s, now, callbacks))
			return true;
	return false;
}

/* Sweeps the next slice. Returns true if a pass has ended. */
bool hf_sweeper_sweep_slice(struct hf_sweeper *s, struct hf_ms now,
			    const struct hf_sweep_callbacks *callbacks)
{
	const uint32_t end = MIN(s->next_bucket + slice_size(s), s->bucket_count);

	if (s->next_bucket == 0)
		begin_pass(s, now);
	for (uint32_t i = s->next_bucket; i < end; i++) {
		if (is_empty(&s->buckets[i]))
			continue;
		for (uint32_t cell = 0; cell < HF_BUCKET_PINS; cell++)
			sweep_pin(s, (struct pin_position){ i, cell }, callbacks);
	}
	s->next_bucket = end == s->bucket_count ? 0 : end;
	if (s->next_bucket == 0)
		move_counts(&s->last, &s->running);
	return s->next_bucket == 0;
}
