/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Tracks how reliable this node's own conclusions about other nodes are: the local health of
 * Lifeguard (Dadgar et al. 2018, section IV), and the state of its network.
 *
 * Awareness counts signs that this node is at fault: relays that don't answer either, accusations
 * that it had to refute, timers that ran late. Time-outs grow with it. Loss is the measured share
 * of pings that healthy members left unanswered. It determines how much one more unanswered ping
 * proves.
 */
#ifndef HF_SYNCD_LOCAL_HEALTH_H
#define HF_SYNCD_LOCAL_HEALTH_H

#include <stdbool.h>

#include "syncd/core/clock.h"

#define HF_AWARENESS_MAX 8

struct hf_local_health {
	/* Lifeguard's local health multiplier, which stretches timeouts; 0: healthy. */
	uint32_t awareness;
	double loss;
	struct hf_us round_trip, variation; /* round-trip time of pings, smoothed (RFC 6298) */
};

void hf_local_health_init(struct hf_local_health *health);

void hf_local_health_improve(struct hf_local_health *health);
void hf_local_health_worsen(struct hf_local_health *health, uint32_t amount);

/* Updates the loss rate with the outcome of a ping: answered in time, or not. */
void hf_local_health_count_ping(struct hf_local_health *health, bool answered);
void hf_local_health_add_rtt(struct hf_local_health *health, struct hf_us elapsed);

/* Returns how long to wait for the answer to a ping. */
struct hf_us hf_local_health_timeout(const struct hf_local_health *health);

/* Returns how strongly one unanswered ping suggests that a member is dead: -log10 of the measured
 * loss rate, so 1 at 10 % loss. */
double hf_local_health_evidence(const struct hf_local_health *health);

#endif
