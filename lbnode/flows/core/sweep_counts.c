// SPDX-License-Identifier: BSD-2-Clause
/* Counts pins (flow table entries) by state and by backend. Only the used part of the per-backend
 * arrays is ever touched: they have over a megabyte, of which most nodes use a few bytes. */
#include "lbnode/flows/core/sweep_counts.h"

#include <stddef.h>
#include <string.h>

/* Whether the connection is half-open, or has been silent since its handshake, as in a flood. */
bool hf_sweeper_is_unproven(uint64_t pin)
{
	return hf_pin_state(pin) == HF_PIN_EMBRYONIC ||
	       (hf_pin_state(pin) == HF_PIN_ESTABLISHED && !hf_pin_is_assured(pin));
}

/* Whether a half-open connection seems to get no answer. The idle count 0 means that the client has
 * repeated its SYN. A count that has risen by two steps means that it has sent nothing more; one
 * step is not enough, since the first may come at once. */
static bool is_unanswered(uint64_t pin)
{
	uint64_t idle = pin & HF_PIN_IDLE_MASK;

	return hf_pin_state(pin) == HF_PIN_EMBRYONIC && (idle == 0 || idle > HF_PIN_IDLE_NEW + 1);
}

/* An empty cell is counted, too, as state HF_PIN_NONE and backend HF_NO_BACKEND. A branch to skip
 * it would be unpredictable, and cost more. */
void hf_running_counts_add(struct hf_running_counts *c, const struct hf_bucket *buckets,
			   uint32_t count)
{
	uint64_t all_pins = 0;

	for (const struct hf_bucket *bucket = buckets; bucket < buckets + count; bucket++) {
		const struct hf_bucket copy = *bucket;

		if (hf_bucket_is_empty(&copy))
			continue;
#pragma GCC unroll 8
		for (uint32_t i = 0; i < HF_BUCKET_PINS; i++) {
			const uint64_t pin = copy.pin[i];

			all_pins |= pin;
			c->status[hf_pin_status(pin)][i % HF_COUNT_LANES]++;
			c->backend[hf_pin_backend(pin)][i % HF_COUNT_LANES]++;
			if (is_unanswered(pin))
				c->unanswered[hf_pin_backend(pin)]++;
		}
	}
	c->backend_bits |= hf_pin_backend(all_pins);
}

void hf_cycle_counts_add(struct hf_cycle_counts *c, uint16_t backend, bool is_counted)
{
	c->backend_bits |= backend;
	c->backend[backend].pins++;
	c->backend[backend].counted += is_counted;
}

static uint32_t sum_of_lanes(const uint32_t lanes[HF_COUNT_LANES])
{
	uint32_t sum = 0;

	for (uint32_t i = 0; i < HF_COUNT_LANES; i++)
		sum += lanes[i];
	return sum;
}

void hf_running_counts_finish(struct hf_sweep_counts *to, struct hf_running_counts *from)
{
	const uint32_t backend_end = (to->backend_bits | from->backend_bits) + 1;

	memset(to, 0, offsetof(struct hf_sweep_counts, backend));
	to->began = from->began;
	to->expired = from->expired;
	to->added = from->added;
	to->backend_bits = from->backend_bits;
	for (uint32_t status = 0; status < HF_PIN_STATUSES; status++) {
		const uint32_t pins = sum_of_lanes(from->status[status]);

		to->state[hf_pin_state(status)] += hf_pin_state(status) == HF_PIN_NONE ? 0 : pins;
		to->unproven += hf_sweeper_is_unproven(status) ? pins : 0;
	}
	for (uint32_t id = HF_NO_BACKEND + 1; id < backend_end; id++) {
		to->backend[id] = sum_of_lanes(from->backend[id]);
		to->unanswered[id] = from->unanswered[id];
	}
	memset(from, 0, offsetof(struct hf_running_counts, backend));
	memset(from->backend, 0, backend_end * sizeof(from->backend[0]));
	memset(from->unanswered, 0, backend_end * sizeof(from->unanswered[0]));
}

void hf_cycle_counts_finish(struct hf_cycle_counts *to, struct hf_cycle_counts *from)
{
	const uint32_t backend_end = (to->backend_bits | from->backend_bits) + 1;
	const size_t used =
		offsetof(struct hf_cycle_counts, backend) + backend_end * sizeof(from->backend[0]);

	memcpy(to, from, used);
	memset(from, 0, used);
}

uint64_t hf_sweep_counts_total(const struct hf_sweep_counts *c)
{
	uint64_t pins = 0;

	for (int state = HF_PIN_NONE + 1; state < HF_PIN_STATES; state++)
		pins += c->state[state];
	return pins;
}
