/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Detects a backend's failure faster when the balancer node on the same host has gone. The node's
 * loss does not prove that the backend is down, since only its syncd may have exited. But for a
 * while, less evidence is enough. No I/O.
 *
 *     the node     its backend
 *     is suspect   is probed at once
 *     has left     is down after one TCP handshake that is refused, or gets no answer
 *     is dead      is down after one failed probe, whose TCP handshake has a short timeout
 *     is back      is checked as usual
 *
 * Resets, and a change of the active server, still wait for `failover_delay` (failover_delay.h).
 */
#ifndef HF_LBNODE_HEALTH_FAST_FAIL_H
#define HF_LBNODE_HEALTH_FAST_FAIL_H

#include "lbnode/health/core/health.h"

/* Handles a change in the presence of the node on the target's host. May shorten the timeout of the
 * running probe. */
void hf_fast_fail_on_node_presence(struct hf_health_target *target, enum hf_presence presence,
				   struct hf_ms now);

/* Returns the timeout of the target's next probe, in ms. */
uint32_t hf_fast_fail_probe_timeout(const struct hf_health_target *target, struct hf_ms now);

/* Returns the rules by which the last probe's result is counted; `fall` may be lowered to 1. */
struct hf_rise_fall_rules hf_fast_fail_rules(const struct hf_health_target *target,
					     struct hf_ms now);

/* Call it for a probe that timed out after its handshake. Returns whether its timeout was
 * shortened. If so, the probe does not count, and a normal probe is scheduled at once. */
bool hf_fast_fail_discard_short_probe(struct hf_health_target *target, struct hf_ms now);

#endif
