/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Prolongs the drains of backends and of removed services while a backend lists their TCP
 * connections. All other flows end with the drain's timer. No I/O.
 *
 * The evidence is each backend's last complete list. If no further list comes, it counts for as
 * long as an idle connection's pin would live. So no drain outlasts its connections for ever.
 */
#ifndef HF_LBNODE_HOMES_LISTED_DRAINS_H
#define HF_LBNODE_HOMES_LISTED_DRAINS_H

#include "lbnode/plan/core/memberships.h"
#include "lbnode/plan/core/service_drains.h"

struct hf_agents;

/* The drains that have connections in one list: pools in which the backend drains, and removed
 * services. Each has a hashed bit, so at worst a drain lasts as long as another one. */
struct hf_listed_drains {
	uint64_t pools, services;
};

/* Adds a listed connection to `service`. `member` is the backend's membership in that service's
 * pool, or NULL if it has none. */
void hf_listed_drains_add(struct hf_listed_drains *drains, const struct hf_service *service,
			  const struct hf_membership *member);

/* Makes each drain with listed connections last for HF_LISTED_DRAIN_MS at least. Call it just
 * before drains are ended, unless `timeouts.drain` is set. */
void hf_listed_drains_prolong(struct hf_agents *agents, struct hf_backends *backends,
			      struct hf_memberships *memberships,
			      struct hf_service_drains *services, struct hf_ms now);

#endif
