/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Services that were removed from the configuration. They drain like removed backends: for the
 * drain timeout their flows continue with the tables that the services had last, and new flows are
 * refused. No I/O.
 */
#ifndef HF_LBNODE_PLAN_SERVICE_DRAINS_H
#define HF_LBNODE_PLAN_SERVICE_DRAINS_H

#include <stdbool.h>
#include <stdint.h>

#include "lbnode/bpf/maps/types.h"
#include "lib/base/time.h"
#include "lib/net/address.h"

/* Starts as all 0; the owner frees it with hf_service_drains_free(). */
struct hf_service_drains {
	struct hf_draining_service {
		struct hf_service service;
		struct hf_ms until;
	} * all;
	uint32_t count;
};

/* Adds the services that are in the former table and not in `next`. They drain for `drain`,
 * which also shortens longer drains. `former` may be NULL. Writes all services that still drain to
 * `next`. Returns 0, or -ENOMEM with nothing changed. */
int hf_service_drains_update(struct hf_service_drains *drains,
			     const struct hf_service_table *old_table,
			     struct hf_service_table *next, struct hf_ms now,
			     struct hf_ms drain_timeout);
/* Adds a service that a former lbnode had. Returns 0 or -ENOMEM. */
int hf_service_drains_add(struct hf_service_drains *drains, const struct hf_service *service,
			  struct hf_ms until);
/* Ends the drain of the services with exactly these VIPs. The next update drops them. */
void hf_service_drains_end(struct hf_service_drains *drains, const struct hf_prefix *vips,
			   struct hf_ms now);
void hf_service_drains_free(struct hf_service_drains *drains);

/* Whether one service of the table receives everything that `service` received. */
bool hf_service_is_covered(const struct hf_service_table *table, const struct hf_service *service);
/* Whether one with the same addresses, protocol and ports drains. */
bool hf_service_drains_has(const struct hf_service_drains *drains,
			   const struct hf_service *service);
/* Whether one of the services needs the pool with this id. */
bool hf_service_drains_has_pool(const struct hf_service_drains *drains, uint16_t pool);
/* Whether one of them has drained, so that tables must be built again. */
bool hf_service_drains_any_expired(const struct hf_service_drains *drains, struct hf_ms now);
/* Returns the time until all have drained. */
struct hf_ms hf_service_drains_time_left(const struct hf_service_drains *drains, struct hf_ms now);

#endif
