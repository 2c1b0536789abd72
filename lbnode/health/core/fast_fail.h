/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * One machine can be both a balancer node and a backend. If the cluster loses such a node, this
 * module detects the failure of its backend faster. The loss does not prove that the backend is
 * down, since perhaps only syncd, the node's cluster daemon, has exited. But for a few check
 * intervals, less evidence is enough. No I/O. A target is a backend with a health check, and a
 * probe is a single check of it.
 *
 *     the node     its backend
 *     is suspect   is probed at once
 *     has left     is down after one TCP handshake that is refused, or gets no answer
 *     is dead      is down after one failed probe, whose TCP handshake has a short timeout
 *     is back      is checked as usual
 *
 * Resets of the backend's connections, and a change of the active backend, still wait for
 * `failover_delay` (failover_delay.h).
 */
#ifndef HF_LBNODE_HEALTH_FAST_FAIL_H
#define HF_LBNODE_HEALTH_FAST_FAIL_H

#include "lbnode/cluster/core/node_presence.h"
#include "lbnode/health/core/target.h"

/* Call it when the node on the machine of the target is suspect, has left, is dead or is back. May
 * shorten the timeout of the running probe. */
void hf_fast_fail_on_node_presence(struct hf_health_target *target, enum hf_presence presence,
				   struct hf_ms now);

/* Returns the timeout of the target's next probe, in ms. */
uint32_t hf_fast_fail_probe_timeout(const struct hf_health_target *target, struct hf_ms now);

/* Returns the target's rise/fall rules for counting the probe that has just failed. `fall` is
 * lowered to 1 if that one failure is enough. */
struct hf_rise_fall_rules hf_fast_fail_rules(const struct hf_health_target *target,
					     struct hf_ms now);

/* Call it for a probe that timed out although its TCP handshake succeeded. If its timeout was
 * shortened, the service may just be slow: discards the probe, schedules a normal one at once, and
 * returns true. */
bool hf_fast_fail_discard_short_probe(struct hf_health_target *target, struct hf_ms now);

#endif
