/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Decides when failed checks are enough for what can't be undone: resetting a backend's
 * connections, or making another server the active one. No I/O. tests/sim/failover checks the rule:
 *
 *	A backend that answers, and fails its check, is proven down. A silent one is proven down
 *	when it has been silent for `failover_delay` while this node heard others
 *(self_isolation.h).
 *
 * Until then, a pool with one active server does not find it down. Any other pool does, so that new
 * connections avoid it, but that verdict is tentative (verdict.h) and resets nothing.
 * pool_silence.c adds a condition for servers that fall silent together.
 */
#ifndef HF_LBNODE_HEALTH_FAILOVER_DELAY_H
#define HF_LBNODE_HEALTH_FAILOVER_DELAY_H

#include "lbnode/health/core/health.h"

/* Takes a failed probe, whose cause and duration are in the target. */
void hf_failover_delay_on_failure(struct hf_health_target *target,
				  struct hf_self_isolation *isolation, struct hf_ms now);

/* Whether the probe that has just failed shows that the target has been silent for `ms`. */
bool hf_failover_delay_is_silent_for(const struct hf_health_target *target,
				     const struct hf_self_isolation *isolation, uint32_t ms,
				     struct hf_ms now);

/* Whether the target's pool needs proof, and this node has none. */
bool hf_failover_delay_is_unconfirmed(const struct hf_health_target *target);

/* Whether the target is silent, and only time can tell whether it is down. */
bool hf_failover_delay_is_running(const struct hf_health_target *target);

/* Whether this node may have been deaf without knowing it yet. Gossip loses other nodes one by one,
 * which can take longer than the proof. */
bool hf_failover_delay_may_be_isolated(const struct hf_health_target *target,
				       const struct hf_self_isolation *isolation);

/* Whether the target must stay up after this failure, whatever `fall` says. */
bool hf_failover_delay_must_stay_up(const struct hf_health_target *target,
				    const struct hf_self_isolation *isolation, struct hf_ms now);

/* To be called once `fall` probes have failed. Moves the next one to when it could bring proof. */
void hf_failover_delay_schedule_probe(struct hf_health_target *target,
				      const struct hf_self_isolation *isolation, struct hf_ms now);

#endif
