/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Helpers for loops over the whole flow table. The status of a pin (flow table entry) is its lowest
 * byte, which has its state and its idle count (bpf/maps/pin.h). Most rules for pins depend on
 * nothing else, so their results fit a small table. A status can stand in for its pin in all
 * functions that read only these fields.
 */
#ifndef HF_LBNODE_FLOWS_PIN_STATUS_H
#define HF_LBNODE_FLOWS_PIN_STATUS_H

#include <stdbool.h>
#include <stdint.h>

#include "lbnode/bpf/maps/pin.h"

#define HF_PIN_STATUSES 256

static inline uint8_t hf_pin_status(uint64_t pin)
{
	return pin;
}

static inline uint64_t hf_pin_with_idle(uint64_t pin, uint64_t idle)
{
	return (pin & ~HF_PIN_IDLE_MASK) | idle;
}

/* Most buckets are empty, in most tables. */
static inline bool hf_bucket_is_empty(const struct hf_bucket *bucket)
{
	const __u64 *pin = bucket->pin;

	return !(pin[0] | pin[1] | pin[2] | pin[3] | pin[4] | pin[5] | pin[6] | pin[7]);
}

#endif
