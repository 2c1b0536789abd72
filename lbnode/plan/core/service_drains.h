/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Tracks services that were removed from the configuration. Such a service drains until the drain
 * timeout: its existing flows continue with the Maglev table that it last had, and new flows are
 * refused. Listed connections prolong that (homes/core/listed_drains.h). No I/O.
 */
#ifndef HF_LBNODE_PLAN_SERVICE_DRAINS_H
#define HF_LBNODE_PLAN_SERVICE_DRAINS_H

#include <stdbool.h>
#include <stdint.h>

#include "lbnode/bpf/maps/types.h"
#include "lib/base/time.h"
#include "lib/config/config.h"

/* Zero-initialize it, and free it with hf_service_drains_free(). */
struct hf_service_drains {
	struct hf_draining_service {
		struct hf_service service;
		struct hf_ms until;
	} * all;
	uint32_t count;
};

/* Starts drains for the services that are in the old service table `old_table` (or NULL), but not
 * in the new one, `next`. They last for `drain_timeout`, and existing drains are shortened to that.
 * Then adds all services that still drain to `next`. Returns 0, or -ENOMEM with nothing changed. */
int hf_service_drains_update(struct hf_service_drains *drains,
			     const struct hf_service_table *old_table,
			     struct hf_service_table *next, struct hf_ms now,
			     struct hf_ms drain_timeout);
/* Adds a draining service, such as one that a previous lbnode had. Returns 0 or -ENOMEM. */
int hf_service_drains_add(struct hf_service_drains *drains, const struct hf_service *service,
			  struct hf_ms until);
/* Gives the table's draining services the lists of clients that the configuration has inherited. */
void hf_service_drains_keep_lists(struct hf_service_table *table, const struct hf_config *config,
				  const uint16_t *service_ids);
/* Ends the drain of the services with exactly these VIPs. The next update drops them. */
void hf_service_drains_end(struct hf_service_drains *drains, const struct hf_prefix *vips,
			   struct hf_ms now);
void hf_service_drains_free(struct hf_service_drains *drains);

/* Returns whether one service of the table, which is not draining, matches all addresses and ports
 * of `service`. */
bool hf_service_is_covered(const struct hf_service_table *table, const struct hf_service *service);
bool hf_service_is_draining(const struct hf_service_table *table,
			    const struct hf_config_service *removed);
/* Returns whether a service with the same addresses, protocol and ports drains. */
bool hf_service_drains_has(const struct hf_service_drains *drains,
			   const struct hf_service *service);
/* Returns whether a draining service uses the pool with this id. */
bool hf_service_drains_has_pool(const struct hf_service_drains *drains, uint16_t pool);
/* Returns whether any drain has ended, so that the tables must be rebuilt. */
bool hf_service_drains_any_expired(const struct hf_service_drains *drains, struct hf_ms now);
/* Returns the time until all drains have ended. */
struct hf_ms hf_service_drains_time_left(const struct hf_service_drains *drains, struct hf_ms now);

#endif
