/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The homes of all pools, with the services in force. No I/O.
 *
 * If a service gets another pool, table size or affinity, its flows get other slots, whose homes
 * say nothing about them. Then the former service table and its pools stay in force beside the new
 * one, until all their homes are cleared. Meanwhile all new flows get pins, so one former table is
 * enough for any number of changes.
 */
#ifndef HF_LBNODE_SETTLE_SETTLED_H
#define HF_LBNODE_SETTLE_SETTLED_H

#include "lbnode/bpf/maps/pin_ranges.h"
#include "lbnode/flows/core/sharing.h"
#include "lbnode/homes/core/askable.h"
#include "lbnode/homes/core/exceptions.h"
#include "lbnode/homes/core/homes.h"
#include "lbnode/plan/core/memberships.h"

/* All zero at first, but for what the caller sets. */
struct hf_settled {
	const struct hf_memberships *memberships;
	struct hf_key key; /* of flows */
	uint8_t *modes;	   /* the data plane's, as in bpf/maps/maps.h */
	struct hf_unlisted *unlisted;
	struct hf_askable *askable;
	struct hf_pin_ranges *pin_ranges;
	uint32_t pool_end, backend_end; /* all ids are lower */
	struct hf_homes pool[HF_MAX_POOLS];
	struct hf_service_table *former; /* usually NULL */

	struct hf_hosts hosts;
	struct hf_removed removed;
	const struct hf_service_table *services;
	uint16_t pool_of[HF_MAX_SERVICES]; /* by id of a TCP service that keeps flows, plus 1 */
	bool have_homes;
	uint32_t progress, period, next_to_move;
	uint32_t calm_progress; /* when the backends' `calm` was last set */
	struct hf_range_use range_use[HF_MAX_POOLS];
};

bool hf_keeps_tcp(const struct hf_service *service);

/* Whether flows without a pin get other slots by `next` than by `before`. Then the caller keeps
 * `before` as `former`, unless there is one. */
bool hf_settled_needs_former(struct hf_settled *settled, const struct hf_service_table *before,
			     const struct hf_service_table *next);
/* True: the caller can drop the former table, and must set `former` to NULL. */
bool hf_settled_ends_former(struct hf_settled *settled);

/* Takes the services in force, and by pool id whether its configuration allows homes. */
void hf_settled_configure(struct hf_settled *settled, const struct hf_service_table *services,
			  const bool *may_settle);

/* Call it when a pool has changed on this node, or its accord has. */
void hf_settled_change(struct hf_settled *settled, uint16_t pool, enum hf_accord accord,
		       struct hf_ms now);
/* Notes which pools are calm, and what that means for their backends. Call it after changes. */
void hf_settled_note_calm(struct hf_settled *settled, struct hf_ms now);

/* Moves homes in some of the pools. Call it often. Returns a digest of all slots that wait. */
uint64_t hf_settled_move(struct hf_settled *settled, struct hf_ms now);
/* After that, when each pool's `do_homes_agree` is set: tells the data plane. */
void hf_settled_write_modes(struct hf_settled *settled);

/* Whether flows of the pool can be at the backend. */
bool hf_settled_is_member(const struct hf_settled *settled, uint16_t pool, uint16_t backend);

/* The flow's slot in the service's pool; NULL: it has none, or the service keeps no flows. */
const struct hf_slot *hf_settled_slot(const struct hf_settled *settled, const struct hf_service *s,
				      const struct hf_packet *flow, uint64_t digest);

/* Whether the backend may have connections that only this node's homes lead to. A node that starts
 * without tables would not find them. */
bool hf_settled_is_at_risk(const struct hf_settled *settled, uint16_t backend);

#endif
