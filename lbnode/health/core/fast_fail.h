/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * How a backend is checked when the node on its host has gone. That is no proof against it, since
 * only its syncd may have ended. But for a while, less evidence is enough. No I/O.
 *
 *	the node	its backend
 *	is suspect	is probed at once
 *	has left	is down after one TCP handshake that is refused, or gets no answer
 *	is dead		is down after one failed probe, whose TCP handshake gets little time
 *	is back		is checked as usual
 *
 * Resets, and a change of the active server, still wait for proof (failover_delay.h).
 */
#ifndef HF_LBNODE_HEALTH_FAST_FAIL_H
#define HF_LBNODE_HEALTH_FAST_FAIL_H

#include "lbnode/health/core/health.h"

/* Takes news of the node on the target's host. It may shorten the probe that is under way. */
void hf_fast_fail_on_node_presence(struct hf_health_target *target, enum hf_presence presence,
				   struct hf_ms now);

/* The time-out of the target's next probe, in ms. */
uint32_t hf_fast_fail_probe_timeout(const struct hf_health_target *target, struct hf_ms now);

/* The rules by which the result of the last probe counts. */
struct hf_rise_fall_rules hf_fast_fail_rules(const struct hf_health_target *target,
					     struct hf_ms now);

/* To be called for a probe that timed out after its handshake. Returns whether it had less than the
 * usual time. Then it does not count, and an ordinary probe is due. */
bool hf_fast_fail_discard_short_probe(struct hf_health_target *target, struct hf_ms now);

#endif
