/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Decides when failed health checks justify a **failover**, a step that can't be undone: resetting
 * a backend's connections (`on_down: reset`), or making another backend the active one (`active:
 * one`). No I/O. A target is a backend with a health check, and a probe is a single check of it.
 * tests/sim/failover tests the rule:
 *
 *     A backend that answers but fails its check is **confirmed** down. A **silent** one, which
 *     does not answer, is confirmed down when it has been silent for `failover_delay` while
 *     this node received packets from other hosts (self_isolation.h).
 *
 * Until then, an active/standby pool does not mark the backend down. Any other pool does, so that
 * new connections avoid the backend, but resets none of its connections yet. pool_silence.c adds a
 * condition for backends that all fall silent together.
 */
#ifndef HF_LBNODE_HEALTH_FAILOVER_DELAY_H
#define HF_LBNODE_HEALTH_FAILOVER_DELAY_H

#include "lbnode/health/core/self_isolation.h"
#include "lbnode/health/core/target.h"

/* Call this after a failed probe. Records whether the target is silent and since when, and whether
 * it is now confirmed down. The probe's cause of failure and its duration must already be stored in
 * the target. */
void hf_failover_delay_on_failure(struct hf_health_target *target,
				  struct hf_self_isolation *isolation, struct hf_ms now);

/* Whether the probe that has just failed shows that the target has been silent for `ms`
 * milliseconds. */
bool hf_failover_delay_is_silent_for(const struct hf_health_target *target,
				     const struct hf_self_isolation *isolation, uint32_t ms,
				     struct hf_ms now);

/* Whether the target's pool has failovers, and this node has not confirmed the target as down. */
bool hf_failover_delay_is_unconfirmed(const struct hf_health_target *target);

/* Whether the target is silent and not yet confirmed down, so that the delay is still running. */
bool hf_failover_delay_is_running(const struct hf_health_target *target);

/* Whether the target's silence may be due to this node being isolated, although this node still
 * counts other nodes as present. The cluster's membership protocol detects lost nodes one by one,
 * which can take longer than `failover_delay`. */
bool hf_failover_delay_may_be_isolated(const struct hf_health_target *target,
				       const struct hf_self_isolation *isolation);

/* Whether the target must stay up although `fall` probes in a row have failed, because its pool is
 * active/standby and `failover_delay` has not passed. */
bool hf_failover_delay_must_stay_up(const struct hf_health_target *target,
				    const struct hf_self_isolation *isolation, struct hf_ms now);

/* Moves the next probe of a silent target to the earliest time at which its failure would confirm
 * the target as down. Call it once `fall` probes have failed. */
void hf_failover_delay_schedule_probe(struct hf_health_target *target,
				      const struct hf_self_isolation *isolation, struct hf_ms now);

#endif
