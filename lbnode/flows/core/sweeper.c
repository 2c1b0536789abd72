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

#include <sys/param.h>

/* The number of steps that make up a timeout. The whole range from HF_PIN_IDLE_SILENT has 13 steps,
 * and the assured part of a split range has 6. The first step may come at once, so it does not
 * count. */
#define STEPS_IN_TIMEOUT    12
#define STEPS_IN_HALF_RANGE 5

/* Even in a full table, a quota is at least 1/256 of the planned size. */
#define MIN_QUOTA_DIVISOR 256

/* A slice of this size has some 350,000 pins, and takes 20 ms if all are visited. lbnode gets new
 * credit for exports only between slices. */
#define SLICE_BUCKETS_MAX 65536

/* A tick ends after this many slices, buckets or visits, so that lbnode does its other work. With a
 * table of the default size, an lbnode that runs every 250 ms still keeps up. */
#define SLICES_PER_TICK	 5
#define BUCKETS_PER_TICK (2 * SLICE_BUCKETS_MAX)
#define VISITS_PER_TICK	 250000

/* Counting costs half as much as the filter. So this many passes of a long cycle count. */
#define COUNTS_PER_CYCLE 5

void hf_sweeper_init(struct hf_sweeper *s, struct hf_bucket *buckets, uint32_t count,
		     struct hf_ms now)
{
	s->buckets = buckets;
	s->bucket_count = count;
	s->next_bucket = 0;
	s->visits_per_pass = HF_SWEEP_VISITS;
	s->pass_began = HF_MS(now.ms - HF_SWEEP_PASS_MS);
}

uint64_t hf_sweeper_capacity(const struct hf_sweeper *s)
{
	return (uint64_t)s->bucket_count * HF_BUCKET_PINS;
}

bool hf_sweeper_is_under_pressure(const struct hf_sweeper *s)
{
	return hf_sweep_counts_total(&s->last) > hf_sweeper_capacity(s) * 2 / 3;
}

uint32_t hf_sweeper_counted_pins(const struct hf_sweeper *s, uint16_t backend)
{
	const struct hf_cycle_count *cycle = &s->last_cycle.backend[backend];
	const uint64_t pins = s->last.backend[backend];

	return cycle->pins ? pins * cycle->counted / cycle->pins : pins;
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

static uint32_t choose_cycle_passes(const struct hf_sweeper *s)
{
	const uint64_t passes = howmany(hf_sweep_counts_total(&s->last), s->visits_per_pass);

	return s->filter.sharing ? MIN(MAX(passes, 1), HF_SWEEP_CYCLE_MAX) : 1;
}

/* Returns how many of the timeout's step boundaries the clock has crossed in this pass. */
static uint32_t count_steps(const struct hf_sweeper *s, struct hf_ms timeout, int64_t steps)
{
	return timeout.ms
		       ? s->clock.ms * steps / timeout.ms - s->clock_before.ms * steps / timeout.ms
		       : 0;
}

uint32_t hf_sweeper_client_steps(const struct hf_sweeper *s, struct hf_ms timeout)
{
	return count_steps(s, timeout, HF_CLIENT_STEPS);
}

/* Advances the sweeper's clock, but by two passes at most, so that a stall of lbnode expires no
 * pins. Then works out, for each kind of timeout, how many step boundaries the clock has
 * crossed. */
static void begin_pass(struct hf_sweeper *s, struct hf_ms now,
		       const struct hf_sweep_callbacks *callbacks)
{
	s->clock_before = s->clock;
	s->clock.ms += MIN(now.ms - s->pass_began.ms, 2 * HF_SWEEP_PASS_MS);
	s->pass_began = now;
	for (int kind = 0; kind < HF_SWEEP_TIMEOUT_KINDS; kind++)
		s->steps[kind] = count_steps(s, s->timeout[kind], steps_in_timeout(kind));
	s->has_client_step =
		callbacks->has_client_step && callbacks->has_client_step(callbacks->context);
	s->visits_all = callbacks->has_client_step &&
			(s->has_client_step || s->steps[HF_PIN_UDP] || s->steps[HF_SWEEP_REPLICA]);
	s->is_under_pressure = hf_sweeper_is_under_pressure(s);
	if (!s->pass_in_cycle)
		s->cycle_passes = choose_cycle_passes(s);
	s->does_pass_count = s->pass_in_cycle % MAX(s->cycle_passes / COUNTS_PER_CYCLE, 1) == 0;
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

/* Returns which timeout applies to the pin. A replica, which is stored for another node's flow, has
 * its own. So has an unassured connection while the table is under pressure (overfull). Any other
 * pin has that of its state. */
static int timeout_kind_of(const struct hf_sweeper *s, uint64_t pin, bool is_replica)
{
	if (is_replica)
		return HF_SWEEP_REPLICA;
	if (s->is_under_pressure && hf_pin_state(pin) == HF_PIN_ESTABLISHED &&
	    !hf_pin_is_assured(pin))
		return HF_SWEEP_PRESSURE;
	return hf_pin_state(pin);
}

/* Returns the pin with the steps added to its idle count, or 0 if it has timed out. */
static uint64_t raise_idle(uint64_t pin, int kind, uint32_t steps)
{
	uint64_t idle = pin & HF_PIN_IDLE_MASK, end = HF_PIN_IDLE_EXPIRED;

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

static bool is_unconfirmed(uint64_t pin)
{
	return hf_pin_state(pin) == HF_PIN_TENTATIVE || hf_pin_state(pin) == HF_PIN_UDP_NEW;
}

/* Whether the pin is unconfirmed, but a packet has arrived since it was armed. */
static bool is_to_confirm(uint64_t pin)
{
	return is_unconfirmed(pin) && (pin & HF_PIN_IDLE_MASK) == 0;
}

/* Whether the pin has entered a state that can be assured, and no pass has seen it since. */
static bool is_newly_established(uint64_t pin)
{
	return (pin & HF_PIN_IDLE_MASK) == HF_PIN_IDLE_NEW &&
	       has_split_idle_counts(hf_pin_state(pin));
}

/* Returns the pin with the idle count that it must have after this pass, or 0 if it has timed
 * out. */
static uint64_t advance_idle(const struct hf_sweeper *s, uint64_t pin, int kind)
{
	/* Packets don't reset the idle count of a new pin. So "arm" it now, however long its steps
	 * are: raise the count, so that the next packet resets it, and can be detected. */
	if (is_newly_established(pin) ||
	    ((pin & HF_PIN_IDLE_MASK) == HF_PIN_IDLE_NEW && is_unconfirmed(pin)))
		return hf_pin_armed(pin);
	return raise_idle(pin, kind, s->steps[kind]);
}

/* The same for the confirmed pin of a sticky client. A replica has twice the steps of another pin,
 * and lasts no longer than its record. */
static uint64_t age_client(const struct hf_sweeper *s, uint64_t pin, bool is_replica,
			   struct hf_client_ageing client)
{
	const uint32_t steps = hf_sweeper_client_steps(s, client.timeout);

	if (client.awaits_export)
		return pin;
	if (is_newly_established(pin))
		return hf_pin_armed(pin);
	if (!is_replica)
		return raise_idle(pin, HF_PIN_UDP, steps);
	return raise_idle(pin, HF_SWEEP_REPLICA,
			  client.timeout.ms < s->timeout[HF_SWEEP_REPLICA].ms
				  ? 2 * steps
				  : s->steps[HF_SWEEP_REPLICA]);
}

/* Returns the pin as it must be after this pass, or 0 to remove it. */
static uint64_t age_pin(const struct hf_sweeper *s, const struct hf_sweep_callbacks *callbacks,
			struct pin_position at, uint64_t pin)
{
	const bool is_replica = callbacks->is_replica &&
				callbacks->is_replica(callbacks->context, at.bucket, at.cell, pin);
	const int kind = timeout_kind_of(s, pin, is_replica);
	const struct hf_client_ageing client =
		callbacks->client_ageing
			? callbacks->client_ageing(callbacks->context, at.bucket, pin)
			: (struct hf_client_ageing){ 0 };
	uint64_t next;

	if (client.is_released)
		return 0;
	if (client.timeout.ms && hf_pin_state(pin) == HF_PIN_UDP)
		return age_client(s, pin, is_replica, client);
	if (is_to_confirm(pin)) {
		/* A tentative pin is a guess, which further packets normally confirm. While it must
		 * stay tentative, arm it again, so that these packets can't confirm it later. */
		if (must_stay_tentative(s, callbacks, at, pin))
			return hf_pin_armed(pin);
		pin = hf_pin_with_state(
			pin, hf_pin_state(pin) == HF_PIN_UDP_NEW ? HF_PIN_UDP : HF_PIN_ESTABLISHED);
	}
	next = advance_idle(s, pin, kind);
	return !next && callbacks->expire
		       ? callbacks->expire(callbacks->context, at.bucket, at.cell, pin)
		       : next;
}

/* Gives the filter the results of age_pin() that depend on no callback but is_replica(). A newly
 * established pin always gets a visit, since it may have an earlier connection's export state. */
static void update_filter(struct hf_sweeper *s, struct hf_ms now)
{
	struct hf_aged_statuses aged = { { 0 }, { 0 } };

	for (uint32_t status = 0; status < HF_PIN_STATUSES; status++) {
		if (is_to_confirm(status) || is_newly_established(status))
			continue;
		aged.of_replica[status] = advance_idle(s, status, timeout_kind_of(s, status, true));
		aged.of_other_pin[status] =
			advance_idle(s, status, timeout_kind_of(s, status, false));
	}
	hf_visit_filter_update(&s->filter, &aged, now);
}

/* Returns the pin after it has aged, or 0 if the cell is empty now. */
static uint64_t visit_pin(struct hf_sweeper *s, struct pin_position at,
			  const struct hf_sweep_callbacks *callbacks)
{
	__u64 *cell = &s->buckets[at.bucket].pin[at.cell];
	uint64_t pin = hf_pin_read(cell), next;

	if (!pin)
		return 0;
	s->visits++;
	next = callbacks->is_backend_gone(callbacks->context, hf_pin_backend(pin))
		       ? 0
		       : age_pin(s, callbacks, at, pin);
	/* If a packet has changed the pin at this moment, leave it to the next pass. */
	if (next != pin && !hf_pin_swap(cell, pin, next))
		next = pin;
	if (!next)
		s->running.expired++;
	else if (callbacks->visit)
		callbacks->visit(callbacks->context, at.bucket, at.cell);
	return next;
}

static struct pin_position position_of(uint32_t cell_index)
{
	return (struct pin_position){ cell_index / HF_BUCKET_PINS, cell_index % HF_BUCKET_PINS };
}

/* Stores the indexes of the cells that have a pin, and returns their number. */
static uint32_t find_used_cells(const struct hf_sweeper *s, uint32_t first, uint32_t end,
				uint32_t cells[HF_PAGE_CELLS])
{
	uint32_t count = 0;

	for (uint32_t bucket = first; bucket < end; bucket++) {
		if (hf_bucket_is_empty(&s->buckets[bucket]))
			continue;
		for (uint32_t i = 0; i < HF_BUCKET_PINS; i++) {
			cells[count] = bucket * HF_BUCKET_PINS + i;
			count += s->buckets[bucket].pin[i] != 0;
		}
	}
	return count;
}

static void visit_all_pins(struct hf_sweeper *s, uint32_t first, uint32_t end,
			   const struct hf_sweep_callbacks *callbacks)
{
	uint32_t cells[HF_PAGE_CELLS];
	const uint32_t count = find_used_cells(s, first, end, cells);

	for (uint32_t i = 0; i < count; i++) {
		const struct pin_position at = position_of(cells[i]);
		const uint64_t pin = visit_pin(s, at, callbacks);

		if (pin && callbacks->is_counted)
			hf_cycle_counts_add(
				&s->running_cycle, hf_pin_backend(pin),
				callbacks->is_counted(callbacks->context, at.bucket, at.cell, pin));
	}
}

static void visit_due_pins(struct hf_sweeper *s, uint32_t first, uint32_t end,
			   const struct hf_sweep_callbacks *callbacks)
{
	uint32_t cells[HF_PAGE_CELLS];
	const uint32_t count = s->visits_all ? find_used_cells(s, first, end, cells)
					     : hf_visit_filter_run(&s->filter, first, end, cells);

	for (uint32_t i = 0; i < count; i++)
		visit_pin(s, position_of(cells[i]), callbacks);
}

/* Sweeps the buckets from `first` to before `end`, which are in one page. */
static void sweep_page(struct hf_sweeper *s, uint32_t first, uint32_t end,
		       const struct hf_sweep_callbacks *callbacks)
{
	if (first / HF_PAGE_BUCKETS % s->cycle_passes == s->pass_in_cycle)
		visit_all_pins(s, first, end, callbacks);
	else
		visit_due_pins(s, first, end, callbacks);
	if (s->does_pass_count)
		hf_running_counts_add(&s->running, &s->buckets[first], end - first);
}

static void end_pass(struct hf_sweeper *s)
{
	if (s->does_pass_count)
		hf_running_counts_finish(&s->last, &s->running);
	s->pass_in_cycle = (s->pass_in_cycle + 1) % s->cycle_passes;
	if (!s->pass_in_cycle)
		hf_cycle_counts_finish(&s->last_cycle, &s->running_cycle);
}

static uint32_t slice_count(const struct hf_sweeper *s)
{
	return MAX(HF_SWEEP_SLICES, howmany(s->bucket_count, SLICE_BUCKETS_MAX));
}

static uint32_t slice_size(const struct hf_sweeper *s)
{
	return howmany(s->bucket_count, slice_count(s));
}

struct hf_ms hf_sweeper_slice_interval(const struct hf_sweeper *s)
{
	return HF_MS(HF_SWEEP_PASS_MS / slice_count(s));
}

static bool is_slice_due(const struct hf_sweeper *s, struct hf_ms now)
{
	/* At bucket 0, the next slice starts a new pass, which is due a whole pass after the last
	 * one began. */
	uint32_t number = s->next_bucket ? s->next_bucket / slice_size(s) : slice_count(s);

	return now.ms - s->pass_began.ms >= (int64_t)number * HF_SWEEP_PASS_MS / slice_count(s);
}

/* Sweeps the slices that are due. Returns true if a pass has ended. */
bool hf_sweeper_tick(struct hf_sweeper *s, struct hf_ms now,
		     const struct hf_sweep_callbacks *callbacks)
{
	const uint64_t visits_end = s->visits + VISITS_PER_TICK;
	const uint32_t slices = MIN(SLICES_PER_TICK, BUCKETS_PER_TICK / slice_size(s));

	for (uint32_t i = 0; i < slices && s->visits < visits_end && is_slice_due(s, now); i++)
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
		begin_pass(s, now, callbacks);
	if (s->cycle_passes > 1)
		update_filter(s, now);
	while (s->next_bucket < end) {
		const uint32_t page_end = MIN(roundup(s->next_bucket + 1, HF_PAGE_BUCKETS), end);

		sweep_page(s, s->next_bucket, page_end, callbacks);
		s->next_bucket = page_end;
	}
	if (end < s->bucket_count)
		return false;
	s->next_bucket = 0;
	end_pass(s);
	return true;
}
