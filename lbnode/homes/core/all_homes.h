/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Manages the homes of all pools, and tells the data plane which connections need pins. No I/O.
 *
 * To save flow table look-ups, most TCP connections have no pin (flow table entry). Their packets
 * go to the **home** of their Maglev slot, normally the backend that also gets its new connections.
 * After a change, a home moves only when the pool is **stable** (unchanged for a moment, and equal
 * on all nodes) and the old home is **reconciled** (its agent has listed its connections, and they
 * have pins). homes.h does this for one pool. On each tick, call hf_all_homes_move(), and then
 * hf_all_homes_write_modes().
 *
 * A **remap** is the harder case: a service gets another pool, table size or affinity, so its
 * connections hash to other slots. The old service table then stays installed until the old slots'
 * homes are reconciled. Meanwhile all new connections get pins, so one old table is enough for any
 * number of changes.
 */
#ifndef HF_LBNODE_HOMES_ALL_HOMES_H
#define HF_LBNODE_HOMES_ALL_HOMES_H

#include "lbnode/bpf/maps/pin_ranges.h"
#include "lbnode/flows/core/sharing.h"
#include "lbnode/homes/core/homes.h"
#include "lbnode/homes/core/pin_marks.h"
#include "lbnode/homes/core/returning_backends.h"
#include "lbnode/plan/core/memberships.h"

/* The caller sets the fields up to `backend_end`. */
struct hf_all_homes {
	const struct hf_memberships *memberships;
	struct hf_sip_key flow_key; /* key of the flow hash */
	/* By pool id, in the data plane: which flows get pins (enum hf_pool_mode). */
	uint8_t *modes;
	/* These two are in the data plane, too. For each pool they have the backends to try for a
	 * packet of an unknown connection: first those that may have connections which no list has
	 * shown, and then all the rest. */
	struct hf_unreconciled_backends *unreconciled_backends;
	struct hf_returning_backends *returning_backends;
	/* The data plane's filter of the flow hashes that may have pins (pin_marks.h). */
	struct hf_pin_ranges *pin_ranges;
	uint32_t pool_end, backend_end; /* upper bounds of the pool ids and backend ids in use */
	struct hf_pool_homes pool[HF_MAX_POOLS];
	struct hf_service_table *old_services; /* the table from before a remap; usually NULL */

	/* The state of each backend's agent. */
	struct hf_agents agents;
	struct hf_removed_vips removed_vips;
	const struct hf_service_table *services;
	/* By id of a stateful TCP service: its pool's id plus 1. 0 for all other ids. */
	uint16_t pool_plus_1_by_service[HF_MAX_SERVICES];
	bool any_pool_has_homes;
	/* In order: agents.change_count at the last hf_all_homes_move(), the number of changes of
	 * pools so far, and a round-robin cursor over the pools. */
	uint32_t processed_change_count, generation, move_cursor;
	/* agents.change_count when the backends' `stability` was last set. */
	uint32_t stability_change_count;
	/* agents.skip_count when `returning_backends` was last written, and the ticks since. */
	uint32_t written_skip_count, ticks_since_written;
	struct hf_pool_pin_marks pin_marks[HF_MAX_POOLS];
};

/* Returns the state without any pools, or NULL if out of memory. */
struct hf_all_homes *hf_all_homes_new(void);
void hf_all_homes_delete(struct hf_all_homes *homes);

/* Returns whether the service is TCP and tracks its connections. Only those have homes. `service`
 * may be NULL. */
bool hf_is_stateful_tcp(const struct hf_service *service);

/* Starts a remap if `next` gives unpinned connections other slots than `old` does, and returns
 * whether it does. The caller then retains `old` as `old_services`, unless that is set already. */
bool hf_all_homes_start_remap(struct hf_all_homes *homes, const struct hf_service_table *old,
			      const struct hf_service_table *next);
/* Ends the remap, and returns true, once no connection needs `old_services`. The caller then drops
 * that table, and sets the field to NULL. */
bool hf_all_homes_try_end_remap(struct hf_all_homes *homes);

/* Sets the installed services. `config_allows_homes` is indexed by pool id. */
void hf_all_homes_configure(struct hf_all_homes *homes, const struct hf_service_table *services,
			    const bool *config_allows_homes);

/* Restarts the wait for the pool to become stable. Call it when the pool has changed on this node,
 * or its agreement with the other nodes has. */
void hf_all_homes_on_pool_change(struct hf_all_homes *homes, uint16_t pool,
				 enum hf_table_agreement agreement, struct hf_ms now);
/* Updates which pools are stable, and the stability of their backends. Call it after changes. */
void hf_all_homes_update_stability(struct hf_all_homes *homes, struct hf_ms now);

/* Moves the homes that can move, in as many pools as fit into one tick. Call it often. Returns a
 * digest (hash) of all slots whose home still waits to move, for comparison between nodes. */
uint64_t hf_all_homes_move(struct hf_all_homes *homes, struct hf_ms now);
/* Writes `modes`, which tells the data plane whether each pool's new connections need pins. Call it
 * after hf_all_homes_move(), once each pool's `do_pending_moves_agree` is set. */
void hf_all_homes_write_modes(struct hf_all_homes *homes);

/* Returns whether the backend may have flows of the pool: it is a member, or still drains there. */
bool hf_all_homes_may_serve_pool(const struct hf_all_homes *homes, uint16_t pool, uint16_t backend);

/* Returns the flow's slot in the service's pool; NULL if the pool has no table, or the service is
 * not stateful TCP. */
const struct hf_slot *hf_all_homes_slot(const struct hf_all_homes *homes,
					const struct hf_service *s, const struct hf_packet *flow,
					uint64_t flow_hash);

/* Returns whether the backend may have connections that only this node's homes lead to. A node that
 * starts without tables would not find them. */
bool hf_all_homes_is_at_risk(const struct hf_all_homes *homes, uint16_t backend);

#endif
