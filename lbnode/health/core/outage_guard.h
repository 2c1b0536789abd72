/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The guard of operators' drains and disables. No I/O. tests/sim/state checks the rule:
 *
 *     No command takes away a service's last working server, or its last node.
 *
 * It does not protect a pool that is down already. Nor does it stop the disable of a primary,
 * which fences that server before another one is promoted.
 */
#ifndef HF_LBNODE_HEALTH_OUTAGE_GUARD_H
#define HF_LBNODE_HEALTH_OUTAGE_GUARD_H

#include "lbnode/health/core/health.h"
#include "proto/control.pb-c.h"

struct hf_outage {
	const struct hf_config_pool *pool;   /* NULL: the override causes no outage */
	const struct hf_pool_member *server; /* NULL: the pool would lose its last node */
};

/* Returns what would stop working if the override were set. `evidence` may be NULL. */
struct hf_outage hf_outage_guard_check(const struct hf_health *health,
				       const struct hf_override *override,
				       const Holdfast__GuardEvidence *evidence, struct hf_ms now);

/* Whether the backend has just failed a probe, so that it must not be made the active one. */
bool hf_outage_guard_has_failed(const Holdfast__GuardEvidence *evidence, const char *pool,
				const char *backend);

/* Drains the backends of a node whose drain has just been set. That node would do so itself, but
 * the guard must count them out for the very next command. */
void hf_outage_guard_drain_backends(struct hf_health *health, const char *node,
				    const Holdfast__GuardEvidence *evidence, struct hf_ms now);

#endif
