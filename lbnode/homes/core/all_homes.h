/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The homes of all pools, with the services in force. No I/O.
 *
 * If a service gets another pool, table size or affinity, its flows get other slots, whose homes
 * say nothing about them. Then the former service table and its pools stay in force beside the new
 * one, until all their homes are cleared. Meanwhile all new flows get pins, so one former table is
 * enough for any number of changes.
 */
#ifndef HF_LBNODE_HOMES_ALL_HOMES_H
#define HF_LBNODE_HOMES_ALL_HOMES_H

#include "lbnode/bpf/maps/pin_ranges.h"
#include "lbnode/flows/core/sharing.h"
#include "lbnode/homes/core/exceptions.h"
#include "lbnode/homes/core/homes.h"
#include "lbnode/homes/core/returning_backends.h"
#include "lbnode/plan/core/memberships.h"

/* All zero at first, but for what the caller sets. */
struct hf_all_homes {
	const struct hf_memberships *memberships;
	struct hf_sip_key flow_key; /* of flows */
	uint8_t *modes;		    /* the data plane's, as in bpf/maps/maps.h */
	struct hf_unlisted_backends *unlisted;
	struct hf_returning_backends *returning_backends;
	struct hf_pin_ranges *pin_ranges;
	uint32_t pool_end, backend_end; /* all ids are lower */
	struct hf_homes pool[HF_MAX_POOLS];
	struct hf_service_table *old_services; /* usually NULL */

	struct hf_hosts hosts;
	struct hf_removed_vips removed_vips;
	const struct hf_service_table *services;
	/* By id of a TCP service that keeps flows, plus 1. */
	uint16_t pool_by_service[HF_MAX_SERVICES];
	bool any_has_homes;
	uint32_t seen_progress, generation, next_to_move;
	uint32_t stability_progress; /* when the backends' `calm` was last set */
	struct hf_range_use range_use[HF_MAX_POOLS];
};

bool hf_is_stateful_tcp(const struct hf_service *service);

/* Whether flows without a pin get other slots by `next` than by `before`. Then the caller keeps
 * `before` as `former`, unless there is one. */
bool hf_all_homes_needs_old_services(struct hf_all_homes *homes, const struct hf_service_table *old,
				     const struct hf_service_table *next);
/* True: the caller can drop the former table, and must set `former` to NULL. */
bool hf_all_homes_release_old_services(struct hf_all_homes *homes);

/* Takes the services in force, and by pool id whether its configuration allows homes. */
void hf_all_homes_configure(struct hf_all_homes *homes, const struct hf_service_table *services,
			    const bool *may_settle);

/* Call it when a pool has changed on this node, or its accord has. */
void hf_all_homes_on_pool_change(struct hf_all_homes *homes, uint16_t pool,
				 enum hf_table_agreement agreement, struct hf_ms now);
/* Notes which pools are calm, and what that means for their backends. Call it after changes. */
void hf_all_homes_update_stability(struct hf_all_homes *homes, struct hf_ms now);

/* Moves homes in some of the pools. Call it often. Returns a digest of all slots that wait. */
uint64_t hf_all_homes_move(struct hf_all_homes *homes, struct hf_ms now);
/* After that, when each pool's `do_homes_agree` is set: tells the data plane. */
void hf_all_homes_write_modes(struct hf_all_homes *homes);

/* Whether flows of the pool can be at the backend. */
bool hf_all_homes_is_member(const struct hf_all_homes *homes, uint16_t pool, uint16_t backend);

/* The flow's slot in the service's pool; NULL: it has none, or the service keeps no flows. */
const struct hf_slot *hf_all_homes_slot(const struct hf_all_homes *homes,
					const struct hf_service *s, const struct hf_packet *flow,
					uint64_t flow_hash);

/* Whether the backend may have connections that only this node's homes lead to. A node that starts
 * without tables would not find them. */
bool hf_all_homes_is_at_risk(const struct hf_all_homes *homes, uint16_t backend);

#endif
