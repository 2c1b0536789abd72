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
#include "lbnode/homes/core/all_homes.h"
#include "lbnode/homes/core/comparison.h"
#include "lbnode/plan/core/backends.h"
#include "lbnode/plan/core/choices.h"
#include "lbnode/plan/core/disagreement.h"
#include "lbnode/plan/core/drain_kv.h"
#include "lbnode/plan/core/memberships.h"
#include "lbnode/plan/core/server_ids.h"
#include "lbnode/plan/core/service_drains.h"
#include "lbnode/plan/core/tables.h"
#include "lib/base/time.h"
#include "lib/config/config.h"

/* The installed maps by which the data plane finds a backend from the server ID in a QUIC
 * connection ID or TCP cookie (plan/core/server_ids.h). */
struct hf_server_id_maps {
	const struct hf_config *config;	 /* the configuration of `keys`; NULL: no keys yet */
	const struct hf_pool_keys *keys; /* one for each pool; must outlive the plans of `config` */
	struct hf_server_ids installed;
	struct hf_quic_formats formats[HF_MAX_POOLS];  /* by pool id; all 0: the pool has none */
	struct hf_cookie_format cookies[HF_MAX_POOLS]; /* by pool id; all 0: the pool has none */
};

/* A bitmap of slots, indexed by slot number modulo 4,096. */
struct hf_slot_set {
	uint8_t byte[512];
};

/* The slots that have UDP flows on another backend than their choice (pools_udp.c). */
struct hf_udp_slots {
	bool has_udp_service; /* the pool has a stateful service that is not TCP */
	/* has_pins_of_unknown_slot: a UDP pin was found in a pool with client affinity, where a pin
	 * does not reveal its slot. is_flagged_valid: `flagged` has been written to the table. */
	bool has_pins_of_unknown_slot, is_flagged_valid;
	/* Slots found in the current scan of this node's flow table. */
	struct hf_slot_set found_here;
	/* The slots that any node has published, and those that are flagged in the table. */
	struct hf_slot_set found_anywhere, flagged;
};

/* A pool whose table is in the data plane. Its index in hf_pools.pool is its id. */
struct installed_pool {
	char name[HF_CONFIG_NAME_MAX + 1]; /* "": this id is free */
	uint32_t size;
	uint32_t service_file; /* the configuration file that defines it, as in hf_config_pool */
	uint64_t inputs_hash;  /* hash of the inputs of the installed choices (choices.h) */
	/* False while `slots` is still a table that lbnode created before its restart. */
	bool is_own_table;
	bool has_quic_lb; /* QUIC connection IDs may carry the server IDs of the pool's backends */
	struct hf_slot *slots;	 /* the memory-mapped table; NULL: none is installed yet */
	struct hf_ms changed_at; /* when slots last changed; 0: never, or long ago */
	struct hf_address vip;	 /* VIP of one of the pool's TCP services, if it has any */
	uint64_t name_hash;	 /* identifies the pool in KV entries; 0: its name is not known */
	struct hf_udp_slots udp;
	struct hf_pool_services services; /* the pool's stateful services, for KV entries */
	uint64_t digest;		  /* the pool's digest in the plan; 0: not in the plan */
	/* The digests that table_comparison and home_comparison currently have for the pool. */
	uint32_t reported_table_digest, reported_home_digest;
	/* Since when nodes have had different tables for the pool. */
	struct hf_disagreement disagreement;
};

/* Other folders may read these fields, but only forwarding/ writes them. */
struct hf_pools {
	struct hf_ms first_applied_at; /* when the first tables were built */
	/* Tables were adopted from the previous lbnode, so the slots know their earlier
	 * backends. */
	bool has_adopted_tables;
	bool has_peers; /* there are other nodes that get this node's KV entries */
	/* Creating a pool's summary (summary.h) failed; the next plan retries. */
	bool has_summary_failed;
	struct hf_dataplane *dataplane;
	const struct hf_backends *backends;
	struct hf_all_homes *homes;
	/* Choices computed in advance for the next plan; NULL: none. */
	const struct hf_choice_cache *precomputed_choices;
	struct installed_pool pool[HF_MAX_POOLS];
	struct hf_memberships memberships; /* which pools each backend is in */
	bool is_purging[HF_MAX_BACKENDS];  /* backends that are being removed from the slots */
	uint32_t pools_to_purge;	   /* number of pools that the purge has yet to visit */
	struct hf_service_ids service_ids;
	bool is_shadow_mode; /* the data plane gets no services (lib/system/shadow_mode.h) */
	struct hf_service_table *services; /* the installed service table; NULL: none yet */
	/* Removed services that drain; they are also in `services`. */
	struct hf_service_drains service_drains;
	struct hf_server_id_maps server_id_maps;
	/* The previous lbnode's service table; NULL once the first plan is installed. */
	struct hf_service_table *adopted_services;
	uint64_t filters_hash; /* hash of the installed client allow and deny lists */
	/* Digest of the KV store when its UDP slots were last read, with the lowest bit set. 0
	 * forces the next read. */
	uint64_t udp_store_digest;
	uint64_t services_digest; /* the active plan's digest of all services */
	bool has_any_pool_agreed; /* some pool has been the same on all nodes at some time */
	struct hf_ms digests_published_at;
	/* These find the pools whose tables, and whose homes, differ between nodes. */
	struct hf_comparison table_comparison, home_comparison;
};

/* The arguments are borrowed, and must outlive the pools. `backends` must have assigned ids to a
 * plan's backends before that plan is applied here. Returns NULL if out of memory. */
struct hf_pools *hf_pools_new(struct hf_dataplane *dataplane, const struct hf_backends *backends,
			      struct hf_all_homes *homes);
void hf_pools_delete(struct hf_pools *pools);

/* Sets the choices that were computed in advance for the next plan, or NULL. They are borrowed. */
void hf_pools_set_choices(struct hf_pools *pools, const struct hf_choice_cache *choices);
/* Sets the keys that encrypt server IDs, for plans of this configuration. Both arguments are
 * borrowed. */
void hf_pools_set_keys(struct hf_pools *pools, const struct hf_config *config,
		       const struct hf_pool_keys *keys);
/* In shadow mode, the data plane gets an empty service table, and so forwards nothing. Takes effect
 * with the next plan. */
void hf_pools_set_shadow_mode(struct hf_pools *pools, bool is_shadow_mode);
/* Sets whether there are other nodes that get this node's KV entries. */
void hf_pools_set_has_peers(struct hf_pools *pools, bool has_peers);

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
uint16_t hf_server_id_maps_lookup(const struct hf_server_id_maps *server_id_maps, uint16_t pool,
				  const uint8_t *id, size_t length);

/* Returns the pool's id, or a free id if it has none. One is always free, since there are twice as
 * many ids as pools in a configuration. */
uint16_t hf_pools_find_id(const struct hf_pools *pools, const struct hf_config_pool *pool);

/* Lists all installed tables, including those of removed services. The caller frees the list.
 * Returns NULL if out of memory. */
struct hf_held_tables *hf_pools_list_tables(const struct hf_pools *pools);
/* Returns a digest that changes when the result of hf_pools_list_tables() does. */
uint64_t hf_pools_tables_digest(const struct hf_pools *pools);

/* Internal to this folder. */

void hf_pools_init_pool(struct hf_pools *pools, uint16_t id, const struct hf_config_pool *pool);
/* Returns the id of the pool with this name hash, or -1. */
int hf_pools_find_by_hash(const struct hf_pools *pools, uint64_t name_hash);
/* Sets or clears HF_SLOT_NEW_BACKEND in each of `slots`, the pool's current or next table. */
void hf_pools_mark_new_backends(const struct hf_pools *pools, uint16_t pool, struct hf_slot *slots);
/* Fills each pool's `services`. Call it after the service table is installed. */
void hf_pools_collect_services(struct hf_pools *pools);
/* Records which pools have UDP services. If `next` gives such a service another pool or affinity,
 * flags all slots of its new pool as recently changed. Call it before `next` is installed. */
void hf_pools_configure_udp(struct hf_pools *pools, const struct hf_service_table *next,
			    struct hf_ms now);

/* Sets the pool's digest from the plan; 0: the pool is not in the plan. */
void hf_pools_set_digest(struct hf_pools *pools, uint16_t id, uint64_t digest, struct hf_ms now);
/* Moves the homes that can move to their slots' choices, and removes the table of
 * hf_pools_retain_old_services() once no flow needs it. Returns a digest of the slots that still
 * wait. */
uint64_t hf_pools_move_homes(struct hf_pools *pools, struct hf_ms now);

/* Replaces the services' client allow and deny lists, if they have changed. Call it before the
 * service table is installed. */
int hf_pools_apply_filters(struct hf_pools *pools, const struct hf_config *config,
			   const uint16_t *service_ids);

/* If `next` maps existing connections to other slots, keeps the current service table installed
 * beside it, so that their homes can still be found. Call it before `next` is installed. */
int hf_pools_retain_old_services(struct hf_pools *pools, const struct hf_service_table *next);
/* Records which pools may have homes. ids[i] is the id of the configuration's i-th pool. Call it
 * after the service table is installed. */
void hf_pools_configure_homes(struct hf_pools *pools, const struct hf_config *config,
			      const uint16_t *ids);
/* Installs the plan's server IDs, unless the keys belong to another configuration. Call it after
 * the service table is installed. */
int hf_server_id_maps_apply(struct hf_pools *pools, const struct hf_plan *plan,
			    const uint16_t *pool_ids);

#endif
