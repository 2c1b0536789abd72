/* SPDX-License-Identifier: BSD-2-Clause */
/* The state and the functions that the files behind pools.h and pool_kv.h share. Only this folder
 * includes this header. pools.h explains the terms. */
#ifndef HF_LBNODE_POOLS_INTERNAL_H
#define HF_LBNODE_POOLS_INTERNAL_H

#include "lbnode/forwarding/pool_kv.h"
#include "lbnode/homes/core/all_homes.h"
#include "lbnode/homes/core/comparison.h"
#include "lbnode/plan/core/closed_vips.h"
#include "lbnode/plan/core/disagreement.h"
#include "lbnode/plan/core/drain_kv.h"
#include "lbnode/plan/core/memberships.h"
#include "lbnode/plan/core/server_ids.h"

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
	bool has_udp_service; /* the pool has a stateful UDP service, or sticky clients */
	/* has_pins_of_unknown_slot: a UDP pin was found in a pool with client affinity, where a pin
	 * does not reveal its slot. is_flagged_valid: `flagged` has been written to the table. */
	bool has_pins_of_unknown_slot, is_flagged_valid;
	/* Slots found in the current scan of this node's flow table, and in the last whole one. */
	struct hf_slot_set found_here, found_before;
	struct hf_ms added_change_at; /* the pool's `changed_at` at the last add_changed_slots() */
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
	bool can_defer_pins;		  /* the pool has a service of hf_can_defer_pins() */
	struct hf_ms client_timeout;	  /* 0: the pool is not sticky (pools_clients.h) */
	struct hf_pool_services services; /* the pool's stateful services, for KV entries */
	uint64_t digest;		  /* the pool's digest in the plan; 0: not in the plan */
	/* The digests that table_comparison and home_comparison currently have for the pool. */
	uint32_t reported_table_digest, reported_home_digest;
	/* Since when nodes have had different tables for the pool. */
	struct hf_disagreement disagreement;
	/* The services, by hf_hint_index(), that change hints name, and until when at most. */
	uint32_t hint_bits;
	struct hf_ms hint_until;
};

struct hf_notified_peer {
	uint64_t id;
	struct hf_ms missing_since; /* 0: gossip hears the node */
	struct hf_ms lags_until;    /* until then it may lack backends of any service */
};

/* The state of change_hints.c. */
struct hf_change_hints {
	/* `peer` is an index into the data plane's table of peers, which may lack that entry. */
	void (*send)(void *context, uint32_t peer, uint32_t services);
	void *context;
	struct hf_notified_peer peer[HF_MAX_PEERS]; /* in the order of syncd's report */
	uint32_t peer_count;
	struct hf_ms changed_at; /* when a service last got a backend */
	struct hf_ms sent_at;
};

struct hf_pools {
	struct hf_ms first_applied_at; /* when the first tables were built */
	/* Tables were adopted from the previous lbnode, so the slots know their earlier
	 * backends. */
	bool has_adopted_tables;
	bool has_peers; /* there are other nodes that get this node's KV entries */
	/* Creating a pool's summary (summary.h) failed; the next plan retries. */
	bool has_summary_failed;
	bool has_many_udp_pins; /* enough to defer them (pools_deferral.h) */
	struct hf_dataplane *dataplane;
	const struct hf_backends *backends;
	struct hf_all_homes *homes;
	/* Choices and empty tables made in advance for the next plan; NULL: none. */
	const struct hf_choice_cache *precomputed_choices;
	struct hf_spare_tables *spare_tables;
	struct installed_pool pool[HF_MAX_POOLS];
	/* By name hash, modulo the size: the id of the last pool that had it. It may be wrong. */
	uint16_t likely_id[4 * HF_MAX_POOLS];
	struct hf_memberships memberships; /* which pools each backend is in */
	bool is_purging[HF_MAX_BACKENDS];  /* backends that are being removed from the slots */
	uint32_t sticky_pool_count;
	uint32_t pools_to_purge; /* number of pools that the purge has yet to visit */
	struct hf_service_ids service_ids;
	bool is_shadow_mode; /* the data plane gets no services (lib/system/shadow_mode.h) */
	struct hf_service_table *services; /* the installed service table; NULL: none yet */
	/* Removed services that drain; they are also in `services`. */
	struct hf_service_drains service_drains;
	struct hf_host_facts host;
	uint64_t closed_vips_digest; /* of the marks in `services` */
	struct hf_server_id_maps server_id_maps;
	/* The previous lbnode's service table; NULL once the first plan is installed. */
	struct hf_service_table *adopted_services;
	uint64_t filters_hash; /* hash of the installed client allow and deny lists */
	/* Digest of the KV store when its UDP slots were last read, with the lowest bit set. 0
	 * forces the next read. */
	uint64_t udp_store_digest;
	/* The scan for UDP slots has not seen all pins yet, and has more than one pass. */
	bool is_udp_scan_partial, is_udp_scan_long;
	uint64_t services_digest; /* the active plan's digest of all services */
	bool has_any_pool_agreed; /* some pool has been the same on all nodes at some time */
	struct hf_ms digests_published_at;
	/* These find the pools whose tables, and whose homes, differ between nodes. */
	struct hf_comparison table_comparison, home_comparison;
	struct hf_change_hints hints;
};

void hf_pools_init_pool(struct hf_pools *pools, uint16_t id, const struct hf_config_pool *pool);
/* Returns the id of the pool with this name hash, or -1. */
int hf_pools_find_by_hash(const struct hf_pools *pools, uint64_t name_hash);
/* Sends change hints for the services that get new backends by this plan, whose pools have the
 * ids in `ids`. Call it before the plan's tables and `next`, its service table, are installed. */
void hf_pools_announce_plan(struct hf_pools *pools, const struct hf_plan *plan, const uint16_t *ids,
			    const struct hf_service_table *next, struct hf_ms now);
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

/* For the files behind pool_kv.h. */

/* The most KV entries that one call publishes. */
#define HF_PUBLISH_BATCH_MAX 256

/* Returns a drain that identifies the backend and its pool, for hf_publish_drain(). */
struct hf_drain hf_pools_describe_member(const struct hf_pools *pools,
					 const struct hf_membership *member);
/* Publishes the drain, unless the KV store has it already or is full. Returns whether it did. */
bool hf_publish_drain(const struct hf_drain *drain, struct hf_ms until,
		      const struct hf_kv_access *kv);
/* Returns the next unexpired KV entry that holds a drain, decoded into *drain; NULL at the end. */
const struct hf_kv_entry *hf_next_drain_entry(const struct hf_kv_access *kv, uint64_t *cursor,
					      struct hf_drain *drain);

#endif
