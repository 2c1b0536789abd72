/* SPDX-License-Identifier: BSD-2-Clause */
/* Builds the data plane's read-only tables from a plan (the pools' current backends and weights):
 * the service table, the pools' Maglev tables, and the backends' entries. No I/O. */
#ifndef HF_LBNODE_TABLES_H
#define HF_LBNODE_TABLES_H

#include <stdint.h>

#include "lbnode/bpf/maps/types.h"
#include "lbnode/plan/core/backends.h"
#include "lbnode/plan/core/plan.h"

/* The ids of services, by which their traffic is counted. */
struct hf_service_ids {
	struct {
		struct hf_config_service service; /* the service as it was when it got the id */
		uint64_t lists_hash;		  /* of its present lists of clients */
		bool used;
	} id[HF_MAX_SERVICES];
};

/*
 * Assigns ids to the configuration's services, removed ones included: assigned[i] is that of the
 * i-th. A service that has an id keeps it, even if its position in the file changes. is_new[i] is
 * set for those that had none.
 */
void hf_service_ids_assign(struct hf_service_ids *ids, const struct hf_config *config,
			   uint16_t *assigned, bool *is_new);

/*
 * Fills the service table, a hash table. service_ids[i] is the id of the configuration's i-th
 * service, pool_ids[i] that of its i-th pool. Returns 0, or -ENOSPC if no hash seed keeps the probe
 * chains short enough, which takes 4,096 services and very bad luck.
 */
int hf_service_table_build(struct hf_service_table *table, const struct hf_config *config,
			   const uint16_t *service_ids, const uint16_t *pool_ids);

/* Adds a draining service, which has left the configuration, and marks its address as a VIP.
 * Returns false if the table has no free cell for it. */
bool hf_service_table_add(struct hf_service_table *table, const struct hf_service *service);

/* Returns the key of the marker cell for these VIPs. */
struct hf_service hf_marker_key(const struct hf_prefix *vips);
/* Adds the marker cell, or replaces its bits of enum hf_marker_flag. Returns false if the table has
 * no free cell for it. */
bool hf_service_table_mark(struct hf_service_table *table, const struct hf_prefix *vips,
			   uint16_t flags);

/* Fills slots[0..table_size-1] with the backend id for each slot of the pool's Maglev table.
 * `positions` is the precomputed result of hf_choices_compute(); if NULL, it is computed here.
 * Returns 0 or -ENOMEM. */
int hf_pool_table_build(uint16_t *slots, const struct hf_plan_pool *pool,
			const struct hf_backends *backends, const uint16_t *positions);

/*
 * Fills the data plane's slots[0..size-1] from `choices`, the backend id for each slot. `old_slots`
 * is the previous table, if it had the same size, or NULL; the other fields are copied from it.
 * Where the backend has changed, the old one becomes the slot's `previous`.
 */
void hf_slots_fill(struct hf_slot *slots, const uint16_t *choices, const struct hf_slot *old_slots,
		   uint32_t size);

/*
 * Returns the data plane's entry for a backend. `nexthop` is the index of the next hop that leads
 * to it. The tunnel's outer source address is in the prefix `source`, with up to 32 host bits taken
 * from the flow hash.
 */
struct hf_backend hf_backend_entry(const struct hf_backend_info *info,
				   const struct hf_prefix *source, uint32_t nexthop);
/* Updates the entry's fields that can change without a new plan, mainly the capabilities of the
 * backend's agent. */
void hf_backend_entry_update(struct hf_backend *entry, const struct hf_backend_info *info);

/* Returns the tag in the keys of the pool's clients, the same on all nodes; 0: it is not sticky. */
uint32_t hf_client_tag_of_pool(const struct hf_config_pool *pool);

/* Returns the number of buckets of a flow table for `flows` flows. */
uint32_t hf_flow_buckets(uint32_t flows);

/* Whether deferred pins (bpf/maps/deferral.h) are faster, with so many UDP pins, and so many slots
 * in their pools. `is_deferring` is the last result. */
bool hf_should_defer_pins(uint64_t pins, uint64_t slots, bool is_deferring);

#endif
