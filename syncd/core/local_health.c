// SPDX-License-Identifier: BSD-2-Clause
/* Lifeguard's local health: this node's estimates of its own reliability, of ping loss and of the
 * round-trip time, from which the failure detector gets its timeouts. */
#include "syncd/core/local_health.h"

#include <math.h>
#include <sys/param.h>

/* Bounds of the ping timeout. A shorter one would mistake scheduling delays for loss. Nodes that
 * need a longer one are too far apart for a cluster. */
#define TIMEOUT_MIN HF_MILLISECONDS(50)
#define TIMEOUT_MAX HF_MILLISECONDS(500)
/* Lower bound of the assumed loss rate. Losses come in bursts, so one unanswered ping must not
 * count as too strong evidence of a death. */
#define LOSS_MIN    0.03
#define LOSS_MAX    0.9
#define LOSS_SMOOTH (1.0 / 64)

void hf_local_health_init(struct hf_local_health *health)
{
	*health = (struct hf_local_health){ .loss = LOSS_MIN, .variation.us = TIMEOUT_MIN.us / 4 };
}

void hf_local_health_improve(struct hf_local_health *health)
{
	if (health->awareness)
		health->awareness--;
}

void hf_local_health_worsen(struct hf_local_health *health, uint32_t amount)
{
	health->awareness = MIN(health->awareness + amount, HF_AWARENESS_MAX);
}

void hf_local_health_count_ping(struct hf_local_health *health, bool answered)
{
	health->loss += ((answered ? 0 : 1) - health->loss) * LOSS_SMOOTH;
}

void hf_local_health_add_rtt(struct hf_local_health *health, struct hf_us elapsed)
{
	int64_t deviation = elapsed.us - health->round_trip.us;

	health->round_trip.us += deviation / 8;
	health->variation.us +=
		((deviation < 0 ? -deviation : deviation) - health->variation.us) / 4;
}

struct hf_us hf_local_health_timeout(const struct hf_local_health *health)
{
	int64_t wait = health->round_trip.us + 4 * health->variation.us;

	wait = MIN(MAX(wait, TIMEOUT_MIN.us), TIMEOUT_MAX.us);
	return HF_US(wait * (1 + health->awareness));
}

double hf_local_health_evidence(const struct hf_local_health *health)
{
	return -log10(MIN(MAX(health->loss, LOSS_MIN), LOSS_MAX));
}
