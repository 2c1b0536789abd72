// SPDX-License-Identifier: BSD-2-Clause
/* Finds the pins (flow table entries) that need a visit by the sweeper. The loop over the cells has
 * no branch, since a processor could not predict which cells are empty or have work. */
#include "lbnode/flows/core/visit_filter.h"

/* An action has the pin's new idle count in HF_PIN_IDLE_MASK, this flag if that differs from the
 * old one, and the enum hf_visit_need in its top bits. */
#define ACTION_AGE	  0x10
#define ACTION_NEED_SHIFT 5

#define EACH_BYTE 0x0101010101010101ULL
/* One page ahead, since the processor's own prefetching stops at the end of a page. */
#define PREFETCH_BUCKETS HF_PAGE_BUCKETS

static void update_phases(struct hf_visit_filter *f, struct hf_ms now)
{
	/* Any pin will do, as long as the fingerprint is its own. */
	const uint64_t pin = 0;

	for (uint32_t when = 0; when <= UINT16_MAX; when++) {
		const struct hf_export_state packed = { hf_export_fingerprint(pin), when };

		f->phase[when] = hf_sharing_phase(hf_export_state_unpack(packed, pin, now));
	}
	for (uint32_t status = 0; status < HF_PIN_STATUSES; status++)
		f->fingerprint_of_status[status] =
			hf_export_fingerprint(status) ^ hf_export_fingerprint(0);
	f->phases_second = now.ms / 1000;
}

static uint8_t action_for(const struct hf_sharing *s, enum hf_export_phase phase, uint8_t status,
			  uint8_t aged)
{
	if (hf_pin_state(status) == HF_PIN_NONE)
		return 0;
	if (!aged)
		return HF_VISIT_NEEDED << ACTION_NEED_SHIFT;
	return hf_sharing_visit_need(s, phase, aged) << ACTION_NEED_SHIFT |
	       (aged == status ? 0 : ACTION_AGE | (aged & HF_PIN_IDLE_MASK));
}

void hf_visit_filter_update(struct hf_visit_filter *f, const struct hf_aged_statuses *aged,
			    struct hf_ms now)
{
	if (f->phases_second != now.ms / 1000)
		update_phases(f, now);
	for (enum hf_export_phase phase = 0; phase < HF_EXPORT_PHASES; phase++) {
		const uint8_t *next =
			phase >= HF_PHASE_REPLICA ? aged->of_replica : aged->of_other_pin;

		for (uint32_t status = 0; status < HF_PIN_STATUSES; status++)
			f->action[phase][status] =
				action_for(f->sharing, phase, status, next[status]);
	}
}

static uint8_t lookup_action(const struct hf_visit_filter *f, uint64_t pin,
			     struct hf_export_state packed)
{
	const uint16_t fingerprint = hf_export_fingerprint(pin - hf_pin_status(pin)) ^
				     f->fingerprint_of_status[hf_pin_status(pin)];
	const size_t is_seen_mask = -(size_t)(packed.fingerprint == fingerprint);

	_Static_assert(HF_PHASE_UNSEEN == 0, "the mask yields it");
	return f->action[f->phase[packed.when] & is_seen_mask][hf_pin_status(pin)];
}

/* Returns the actions of the bucket's cells, a byte each, the first cell's in the lowest. */
static uint64_t lookup_bucket_actions(const struct hf_visit_filter *f, uint32_t index)
{
	const struct hf_bucket *bucket = &f->sharing->buckets[index];
	const struct hf_export_state *states = f->sharing->export_states[index].cell;
	uint64_t actions = 0;

	__builtin_prefetch(bucket + PREFETCH_BUCKETS);
	if (hf_bucket_is_empty(bucket))
		return 0;
	__builtin_prefetch(&f->sharing->export_states[index + PREFETCH_BUCKETS]);
#pragma GCC unroll 8
	for (uint32_t i = 0; i < HF_BUCKET_PINS; i++)
		actions |= (uint64_t)lookup_action(f, hf_pin_read(&bucket->pin[i]), states[i])
			   << 8 * i;
	return actions;
}

/* Ages the cell's pin, unless it needs a visit. Returns whether it does. The action is looked up
 * again, since a packet may have changed the pin. */
static bool age_unless_visited(const struct hf_visit_filter *f, uint32_t bucket, uint32_t position,
			       uint8_t visit_flag)
{
	__u64 *cell = &f->sharing->buckets[bucket].pin[position];
	const uint64_t pin = hf_pin_read(cell);
	const uint8_t action =
		lookup_action(f, pin, f->sharing->export_states[bucket].cell[position]);

	if (action & visit_flag)
		return true;
	/* If the swap fails, a packet has just arrived, and the pin rightly stays. */
	if (action & ACTION_AGE)
		hf_pin_swap(cell, pin, hf_pin_with_idle(pin, action & HF_PIN_IDLE_MASK));
	return false;
}

uint32_t hf_visit_filter_run(const struct hf_visit_filter *f, uint32_t first, uint32_t end,
			     uint32_t cells[HF_PAGE_CELLS])
{
	const uint8_t visit_flag = 1 << f->sharing->credit << ACTION_NEED_SHIFT;
	uint32_t count = 0;

	for (uint32_t bucket = first; bucket < end; bucket++) {
		uint64_t work =
			lookup_bucket_actions(f, bucket) & (ACTION_AGE | visit_flag) * EACH_BYTE;

		while (work) {
			const uint32_t position = __builtin_ctzll(work) / 8;

			if (age_unless_visited(f, bucket, position, visit_flag))
				cells[count++] = bucket * HF_BUCKET_PINS + position;
			work &= ~(0xffULL << 8 * position);
		}
	}
	return count;
}
