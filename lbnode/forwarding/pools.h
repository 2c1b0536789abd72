/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The pools' Maglev tables and the services that use them. hf_pools_apply() builds them from a plan
 * (the pools' backends with their current states and weights), and installs them in the data plane
 * together. The other functions mostly answer queries about the installed tables.
 *
 * A **slot** (Maglev bucket) names a **choice**, the backend that gets its new flows, and remembers
 * the choice before that. Most TCP connections have no **pin** (flow table entry), and go to the
 * slot's **home**, which follows the choice once the older connections have pins. Nodes compare
 * their tables by digests (hashes), and share facts through a gossiped key-value (KV) store.
 *
 * Functions return 0 or a negative errno, which is logged, unless their comments say otherwise.
 */
#ifndef HF_LBNODE_POOLS_H
#define HF_LBNODE_POOLS_H

#include <stdbool.h>
#include <stdint.h>

#include "lbnode/dataplane/dataplane.h"
#include "lbnode/plan/core/backends.h"
#include "lbnode/plan/core/choices.h"
#include "lbnode/plan/core/service_drains.h"
#include "lbnode/plan/core/tables.h"
#include "lib/base/time.h"
#include "lib/config/config.h"

struct hf_all_homes;
struct hf_pool_keys;
struct hf_pools;
struct hf_spare_tables;

/* The arguments are borrowed, and must outlive the pools. `backends` must have assigned ids to a
 * plan's backends before that plan is applied here. Returns NULL if out of memory. */
struct hf_pools *hf_pools_new(struct hf_dataplane *dataplane, const struct hf_backends *backends,
			      struct hf_all_homes *homes);
void hf_pools_delete(struct hf_pools *pools);

/* Sets the choices and the empty tables that were made in advance for the next plan, or NULL. They
 * are borrowed. */
void hf_pools_set_choices(struct hf_pools *pools, const struct hf_choice_cache *choices,
			  struct hf_spare_tables *spare_tables);
/* Sets the keys that encrypt server IDs, for plans of this configuration. Both arguments are
 * borrowed. */
void hf_pools_set_keys(struct hf_pools *pools, const struct hf_config *config,
		       const struct hf_pool_keys *keys);
/* In shadow mode, the data plane gets an empty service table, and so forwards nothing. Takes effect
 * with the next plan. */
void hf_pools_set_shadow_mode(struct hf_pools *pools, bool is_shadow_mode);
bool hf_pools_is_shadow_mode(const struct hf_pools *pools);
/* Sets whether there are other nodes that get this node's KV entries. */
void hf_pools_set_has_peers(struct hf_pools *pools, bool has_peers);
bool hf_pools_has_peers(const struct hf_pools *pools);

/* Sets is_outdated[i] for each of the plan's pools that needs new choices. Returns how many do. */
uint32_t hf_pools_find_outdated(const struct hf_pools *pools, const struct hf_plan *plan,
				bool *is_outdated);

/* Installs a plan. Builds all tables before it installs the first one. */
int hf_pools_apply(struct hf_pools *pools, const struct hf_plan *plan, struct hf_ms now);

/* Adopts the previous lbnode's tables, services and backend states, so that the next
 * hf_pools_apply() builds on them. Services and backends that `config` lacks drain from `now`
 * on. */
void hf_pools_take_over(struct hf_pools *pools, const char *instance,
			const struct hf_config *config, struct hf_ms now);

/* Starts to remove a deleted backend from all slots that refer to it, which must finish before its
 * id is reused. Each hf_pools_purge_step() does a part, and returns false when all is done. */
void hf_pools_purge_backend(struct hf_pools *pools, uint16_t id);
bool hf_pools_purge_step(struct hf_pools *pools);

/* Clears the "recently changed" flags of pools whose slots changed long enough ago. */
void hf_pools_expire_change_flags(struct hf_pools *pools, struct hf_ms now);

/* Returns whether a pin is an exception: its backend is not the choice of the flow's slot, in any
 * of the backend's pools. Where the client's address selects the slot, a pin does not reveal its
 * slot. Such a pin counts as an exception here, and as doubtful below. */
bool hf_pools_is_exception(const struct hf_pools *pools, uint64_t flow_hash, uint16_t backend);

/* Returns whether the flow may really belong to another backend than that of its pin: the pin is an
 * exception, or its slot once had another choice. */
bool hf_pools_is_pin_doubtful(const struct hf_pools *pools, uint64_t flow_hash, uint16_t backend);

/* Returns the choice of the slot that `slot_hash` selects; HF_NO_BACKEND if the pool no longer
 * exists. */
uint16_t hf_pools_choice(const struct hf_pools *pools, uint16_t pool, uint32_t slot_hash);

/* Returns the backend to which to pin a flow that no node knows. Returns HF_NO_BACKEND if the flow
 * should get no pin, for example because its likely backend has already been tried. */
uint16_t hf_pools_guess_backend(const struct hf_pools *pools, const struct hf_flow_query *query);

/* Returns whether hf_pools_guess_backend() can be trusted at once. False if the flow's slot has
 * just changed, or this node started too recently to know. */
bool hf_pools_is_slot_stable(const struct hf_pools *pools, const struct hf_flow_query *query,
			     struct hf_ms now);

/* Returns the name of the pool with this id; "" if there is none. */
const char *hf_pools_name_of(const struct hf_pools *pools, uint16_t pool);

/* Returns the installed service table; NULL before the first plan. */
const struct hf_service_table *hf_pools_services(const struct hf_pools *pools);
/* Returns whether a service has this id. */
bool hf_pools_has_service_id(const struct hf_pools *pools, uint32_t id);
bool hf_pools_is_service_draining(const struct hf_pools *pools,
				  const struct hf_config_service *removed);
/* Returns a hash of the lists of clients of the service with this id. */
uint64_t hf_pools_lists_hash(const struct hf_pools *pools, uint32_t id);
/* Returns the removed services that drain. They are in the service table, too. */
const struct hf_service_drains *hf_pools_service_drains(const struct hf_pools *pools);
/* Ends the drain of the services with exactly these VIPs. The next plan drops them. */
void hf_pools_end_service_drains(struct hf_pools *pools, const struct hf_prefix *vips,
				 struct hf_ms now);
/* Returns whether a service file may have defined the pool with this id. That is unknown for a pool
 * that was taken over from the previous lbnode or from another node. */
bool hf_pools_may_be_from_service_file(const struct hf_pools *pools, uint16_t pool);

/* Returns the service table's entry for a configured service; NULL if it is not installed. */
const struct hf_service *hf_pools_service_of(const struct hf_pools *pools,
					     const struct hf_config_service *service);
/* Returns the slot that `slot_hash` selects in the pool with this id; NULL if there is no such
 * pool. */
const struct hf_slot *hf_pools_slot(const struct hf_pools *pools, uint16_t pool,
				    uint32_t slot_hash);

/* Returns whether other nodes may have another table or other services for the pool with this
 * id. */
bool hf_pools_differ(const struct hf_pools *pools, uint16_t pool);

/* Sets differs[i] if the active configuration's i-th pool has differed between nodes for
 * `min_ms`. */
void hf_pools_find_differing(const struct hf_pools *pools, const struct hf_config *config,
			     uint32_t min_ms, struct hf_ms now, bool *differs);

/* Returns whether the backend gets no new flows of the pool, but keeps those that it has. */
bool hf_pools_is_draining(const struct hf_pools *pools, const struct hf_config_pool *pool,
			  uint16_t backend);

/* Returns a VIP that probes to the backend's agent can use: that of a TCP service in one of the
 * backend's pools. NULL if there is none. */
const struct hf_address *hf_pools_vip_to_probe(const struct hf_pools *pools, uint16_t backend);

/* Returns the flow's hash, as the data plane computes it. */
uint64_t hf_pools_flow_hash(const struct hf_pools *pools, const struct hf_packet *flow);
/* Returns the home of the flow's slot, or HF_NO_BACKEND. */
uint16_t hf_pools_home_of(const struct hf_pools *pools, const struct hf_packet *flow);

/* Returns a text for operators that says why new TCP flows to the backend get pins. Returns "" if
 * they need none in slots whose home is their choice. */
const char *hf_pools_pin_reason(const struct hf_pools *pools, const struct hf_config_pool *pool,
				uint16_t backend);

/* Returns the backend whose server ID is in a QUIC connection ID, as the data plane would;
 * HF_NO_BACKEND if it is none of the pool's. */
uint16_t hf_pools_lookup_server_id(const struct hf_pools *pools, uint16_t pool, const uint8_t *id,
				   size_t length);

/* Returns the pool's id, or a free id if it has none. One is always free, since there are twice as
 * many ids as pools in a configuration. */
uint16_t hf_pools_find_id(const struct hf_pools *pools, const struct hf_config_pool *pool);

/* Lists all installed tables, including those of removed services. The caller frees the list.
 * Returns NULL if out of memory. */
struct hf_held_tables *hf_pools_list_tables(const struct hf_pools *pools);
/* Returns a digest that changes when the result of hf_pools_list_tables() does. */
uint64_t hf_pools_tables_digest(const struct hf_pools *pools);

#endif
