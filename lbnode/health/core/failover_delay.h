/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Decides when failed checks justify a step that can't be undone: resetting a backend's
 * connections, or making another server the active one. No I/O. tests/sim/failover checks the rule:
 *
 *     A backend that answers but fails its check is confirmed down. A silent one, which does
 *     not answer, is confirmed down when it has been silent for `failover_delay` while this
 *     node received packets from other hosts (self_isolation.h).
 *
 * Until then, a pool with one active server does not mark the backend down. Any other pool does, so
 * that new connections avoid it, but that verdict is tentative (verdict.h) and resets nothing.
 * pool_silence.c adds a condition for servers that fall silent together.
 */
#ifndef HF_LBNODE_HEALTH_FAILOVER_DELAY_H
#define HF_LBNODE_HEALTH_FAILOVER_DELAY_H

#include "lbnode/health/core/health.h"

/* Handles a failed probe. Its cause and duration must already be stored in the target. */
void hf_failover_delay_on_failure(struct hf_health_target *target,
				  struct hf_self_isolation *isolation, struct hf_ms now);

/* Whether the probe that has just failed shows that the target has been silent for `ms`. */
bool hf_failover_delay_is_silent_for(const struct hf_health_target *target,
				     const struct hf_self_isolation *isolation, uint32_t ms,
				     struct hf_ms now);

/* Whether the target's pool fails over, and this node has not confirmed the target as down. */
bool hf_failover_delay_is_unconfirmed(const struct hf_health_target *target);

/* Whether the target is silent and not yet confirmed down, so that the delay is still running. */
bool hf_failover_delay_is_running(const struct hf_health_target *target);

/* Whether this node may have been isolated without knowing it yet. Gossip detects the loss of other
 * nodes one by one, which can take longer than the delay. */
bool hf_failover_delay_may_be_isolated(const struct hf_health_target *target,
				       const struct hf_self_isolation *isolation);

/* Whether the target must stay up after this failure, even if `fall` is reached. */
bool hf_failover_delay_must_stay_up(const struct hf_health_target *target,
				    const struct hf_self_isolation *isolation, struct hf_ms now);

/* Moves the next probe to the time at which it could confirm the failure. Call it once `fall`
 * probes have failed. */
void hf_failover_delay_schedule_probe(struct hf_health_target *target,
				      const struct hf_self_isolation *isolation, struct hf_ms now);

#endif
