/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The pools' tables and the services that use them. They are built from a plan, put in force
 * together, and remembered, so that a slot knows its previous backend. Functions return 0 or a
 * negative errno, logged, unless their comments say otherwise.
 */
#ifndef HF_LBNODE_POOLS_H
#define HF_LBNODE_POOLS_H

#include <stdbool.h>
#include <stdint.h>

#include "lbnode/dataplane/dataplane.h"
#include "lbnode/flows/core/disagreement.h"
#include "lbnode/homes/core/all_homes.h"
#include "lbnode/homes/core/comparison.h"
#include "lbnode/plan/core/backends.h"
#include "lbnode/plan/core/choices.h"
#include "lbnode/plan/core/drain_kv.h"
#include "lbnode/plan/core/memberships.h"
#include "lbnode/plan/core/server_ids.h"
#include "lbnode/plan/core/service_drains.h"
#include "lbnode/plan/core/tables.h"
#include "lib/base/time.h"
#include "lib/config/config.h"

/* How the data plane reads connection IDs and cookies that name backends (plan/core/server_ids.h).
 */
struct hf_server_id_maps {
	const struct hf_config *config;	 /* to which the keys belong; NULL: there are none yet */
	const struct hf_pool_keys *keys; /* one for each pool; they must outlive its plans */
	struct hf_server_ids installed;
	struct hf_quic_formats formats[HF_MAX_POOLS];  /* in force; all 0: the pool has none */
	struct hf_cookie_format cookies[HF_MAX_POOLS]; /* the same */
};

/* A bit for each slot, by its number modulo 4,096. */
struct hf_slot_set {
	uint8_t byte[512];
};

/* Slots with UDP flows on another backend than their choice (pools_udp.c). */
struct hf_udp_slots {
	bool has_udp_service; /* the pool has a service that keeps flows, and is not TCP */
	bool has_pins_by_client, is_marked;
	struct hf_slot_set local;	      /* in this pass of the sweeper */
	struct hf_slot_set published, marked; /* by all nodes; in the table */
};

struct installed_pool {
	char name[HF_CONFIG_NAME_MAX + 1]; /* "": free */
	uint32_t size;
	uint32_t file;	      /* as in struct hf_config_pool */
	uint64_t choices_key; /* hash of what the choices in force depend on (choices.h) */
	/* The slots are in this lbnode's data plane, not a former one's. */
	bool is_in_own_dataplane;
	bool has_quic_lb;	 /* connection IDs may name its backends */
	struct hf_slot *slots;	 /* mapped; NULL: none is in force yet */
	struct hf_ms changed_at; /* 0: not, or long ago */
	struct hf_address vip;	 /* of one of its TCP services, if it has any */
	uint64_t name_hash;	 /* names it in notices; 0: its name is not known */
	struct hf_udp_slots udp;
	struct hf_pool_services services;	  /* for notices; only those that keep flows */
	uint64_t digest;			  /* as in the plan; 0: it is not there */
	uint32_t reported_tables, reported_homes; /* its digests in the comparisons */
	struct hf_disagreement disagreement;
};

/* Only forwarding/ changes its fields. `settled` is the state of a core with functions of its own.
 */
struct hf_pools {
	struct hf_ms first_applied; /* when the first tables were made */
	bool has_history;
	bool has_peers;	   /* that get its notices */
	bool lacks_memory; /* for a summary; the next plan tries again */
	struct hf_dataplane *dataplane;
	const struct hf_backends *backends;
	const struct hf_choices *precomputed; /* made in advance for the next plan; NULL: none */
	struct installed_pool pool[HF_MAX_POOLS];
	struct hf_memberships memberships; /* which pools each backend is in */
	bool is_purging[HF_MAX_BACKENDS];  /* to be removed from the slots */
	uint32_t pools_to_purge;	   /* of how many pools they still must be removed */
	struct hf_service_ids service_ids;
	bool is_shadow_mode; /* the data plane gets no services (lib/system/shadow_mode.h) */
	struct hf_service_table *services; /* in force; NULL: none are yet */
	/* Removed services that drain; in `services`, too. */
	struct hf_service_drains service_drains;
	struct hf_server_id_maps server_id_maps;
	struct hf_service_table *adopted_services; /* a former lbnode's, until the first plan */
	struct hf_all_homes homes;
	uint64_t filters_key;	   /* of the lists of clients in force */
	uint64_t udp_store_digest; /* the digest of the board by which slots are marked, | 1 */
	uint64_t services_digest;  /* as in the plan */
	bool has_any_pool_agreed;  /* with the other nodes' */
	struct hf_ms digests_published;
	struct hf_comparison table_comparison, home_comparison;
};

/* Both stay the caller's, and must outlive the pools. Backends must have their ids before they are
 * applied here. NULL: out of memory. */
struct hf_pools *hf_pools_new(struct hf_dataplane *dataplane, const struct hf_backends *backends);
void hf_pools_delete(struct hf_pools *pools);

/* Sets the choices that were made in advance for the next plan, or NULL. They stay the caller's. */
void hf_pools_set_choices(struct hf_pools *pools, const struct hf_choices *choices);
/* Sets the keys by which plans of this configuration name backends. Both stay the caller's. */
void hf_pools_set_keys(struct hf_pools *pools, const struct hf_config *config,
		       const struct hf_pool_keys *keys);
/* Sets whether the next plan leaves all services out of the data plane. */
void hf_pools_set_shadow_mode(struct hf_pools *pools, bool is_shadow_mode);
/* Sets whether other nodes get this one's notices. */
void hf_pools_set_has_peers(struct hf_pools *pools, bool has_peers);

/* How many of the plan's pools need new choices, and which: missing[0..pool_count-1]. */
uint32_t hf_pools_find_outdated(const struct hf_pools *pools, const struct hf_plan *plan,
				bool *is_outdated);

/* Makes all tables before it puts the first one in force. */
int hf_pools_apply(struct hf_pools *pools, const struct hf_plan *plan, struct hf_ms now);

/* Takes a former lbnode's tables, services and backends' states, so that the next hf_pools_apply()
 * remembers them. Those that the configuration does not have drain from `now` on. */
void hf_pools_take_over(struct hf_pools *pools, const char *instance,
			const struct hf_config *config, struct hf_ms now);

/* Begins to remove a backend that is gone from all slots that remember it, which must be done
 * before its id is given again. Each hf_pools_purge_step() does a part; false: all is done. */
void hf_pools_purge_backend(struct hf_pools *pools, uint16_t id);
bool hf_pools_purge_step(struct hf_pools *pools);

/* Slots that changed long enough ago no longer count as fresh. */
void hf_pools_expire_fresh_flags(struct hf_pools *pools, struct hf_ms now);

/* Whether the backend is the choice of the digest's slot in none of its pools. If clients'
 * addresses select the slots, a pin does not tell its slot: it counts as an exception, and as
 * doubtful. */
bool hf_pools_is_exception(const struct hf_pools *pools, uint64_t flow_hash, uint16_t backend);

/* Whether a flow that is pinned to this backend, its slot's choice, may belong to another one,
 * because the slot has changed. */
bool hf_pools_is_pin_doubtful(const struct hf_pools *pools, uint64_t flow_hash, uint16_t backend);

/* The choice of the chooser's slot; HF_NO_BACKEND: there is no such pool any more. */
uint16_t hf_pools_choice(const struct hf_pools *pools, uint16_t pool, uint32_t slot_hash);

/* Where to pin a flow that no node knows. HF_NO_BACKEND: nowhere, because the backends have denied
 * having it. */
uint16_t hf_pools_guess_backend(const struct hf_pools *pools, const struct hf_flow_query *query);

/* False if the flow's slot has just changed, or this node is too new to know. */
bool hf_pools_is_slot_stable(const struct hf_pools *pools, const struct hf_flow_query *query,
			     struct hf_ms now);

/* The name of the pool with this id; "": there is none. */
const char *hf_pools_name_of(const struct hf_pools *pools, uint16_t pool);

/* A service of the configuration, as the table has it; NULL: it is not in force. */
const struct hf_service *hf_pools_service_of(const struct hf_pools *pools,
					     const struct hf_config_service *service);
/* The chooser's slot in the pool with this id; NULL: there is none. */
const struct hf_slot *hf_pools_slot(const struct hf_pools *pools, uint16_t pool,
				    uint32_t slot_hash);

/* Whether other nodes may have another table or other services for the pool with this id. */
bool hf_pools_differ(const struct hf_pools *pools, uint16_t pool);

/* Sets differs[i] if the i-th pool of the configuration in force has differed for `ms`. */
void hf_pools_find_differing(const struct hf_pools *pools, const struct hf_config *config,
			     uint32_t min_ms, struct hf_ms now, bool *differs);

/* Whether the backend gets no new flows of the pool, but keeps those that it has. */
bool hf_pools_is_draining(const struct hf_pools *pools, const struct hf_config_pool *pool,
			  uint16_t backend);

/* A VIP of one of the backend's pools with TCP services; NULL: there is none. */
const struct hf_address *hf_pools_vip_to_probe(const struct hf_pools *pools, uint16_t backend);

/* The home of the flow's slot; HF_NO_BACKEND: it has none. */
uint16_t hf_pools_home_of(const struct hf_pools *pools, const struct hf_packet *flow);

/* Why new TCP flows to the backend get pins; "": in settled slots they don't. */
const char *hf_pools_pin_reason(const struct hf_pools *pools, const struct hf_config_pool *pool,
				uint16_t backend);

/* Reads a connection ID as the data plane does. HF_NO_BACKEND: it names none of the pool's. */
uint16_t hf_server_id_maps_lookup(const struct hf_server_id_maps *server_id_maps, uint16_t pool,
				  const uint8_t *id, size_t length);

/* Returns the pool's place, or a free one: there are twice as many places as pools. */
uint16_t hf_pools_find_id(const struct hf_pools *pools, const struct hf_config_pool *pool);

/* All tables, with those of removed services. The caller frees the list; NULL: out of memory. */
struct hf_held_tables *hf_pools_list_tables(const struct hf_pools *pools);
/* It changes when that list does. */
uint64_t hf_pools_tables_digest(const struct hf_pools *pools);

/* For this folder only. */

void hf_pools_init_pool(struct hf_pools *pools, uint16_t id, const struct hf_config_pool *pool);
/* Returns the id of the pool with this label, or -1. */
int hf_pools_find_by_hash(const struct hf_pools *pools, uint64_t name_hash);
/* Sets HF_SLOT_NEW_BACKEND in the pool's present or next table, or clears it. */
void hf_pools_mark_new_backends(const struct hf_pools *pools, uint16_t pool, struct hf_slot *slots);
/* After the services were put in force: fills each pool's `served`. */
void hf_pools_collect_services(struct hf_pools *pools);
/* Before `next` is put in force: notes which pools have UDP services. If one gets other slots, all
 * of them count as changed. */
void hf_pools_configure_udp(struct hf_pools *pools, const struct hf_service_table *next,
			    struct hf_ms now);

/* Takes the pool's digest in the plan; 0: it is not there. */
void hf_pools_set_digest(struct hf_pools *pools, uint16_t id, uint64_t digest, struct hf_ms now);
/* As hf_all_homes_move(), and removes the former service table when it can go. */
uint64_t hf_pools_move_homes(struct hf_pools *pools, struct hf_ms now);

/* Before the services are put in force: replaces their lists of clients, if these have changed. */
int hf_pools_apply_filters(struct hf_pools *pools, const struct hf_config *config,
			   const uint16_t *service_ids);

/* Before `next` is put in force: keeps the service table until now, if flows need it. */
int hf_pools_retain_old_services(struct hf_pools *pools, const struct hf_service_table *next);
/* After that: notes which pools want homes. ids[i] is that of the configuration's i-th pool. */
void hf_pools_configure_homes(struct hf_pools *pools, const struct hf_config *config,
			      const uint16_t *ids);
/* After that, too: puts the plan's names in force, or none if the keys belong to another
 * configuration. */
int hf_server_id_maps_apply(struct hf_pools *pools, const struct hf_plan *plan,
			    const uint16_t *pool_ids);

#endif
