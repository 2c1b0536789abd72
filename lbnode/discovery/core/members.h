/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The members of pools: the backends that the configuration lists, and those that a file or DNS
 * reports. They are the second of three steps from the file to the data plane's tables:
 *
 *	configuration      as it stands in the file       struct hf_config       lib/config/
 *	members of pools   and what discovery found       struct hf_all_members  here
 *	plan               with their states and weights  struct hf_plan         lbnode/plan/
 *
 * Each step points to the one before, and changes nothing in it. No I/O.
 */
#ifndef HF_LBNODE_DISCOVERY_MEMBERS_H
#define HF_LBNODE_DISCOVERY_MEMBERS_H

#include "lib/base/time.h"
#include "lib/config/config.h"
#include "lib/discovery/endpoint_list.h"

/* What is known about a member that has left its pool's list (removed.h). */
struct hf_removal {
	struct hf_ms removed_at;
	struct hf_ms retain_until;
	struct hf_ms fallback_until; /* 0: its removal was not seen when it happened */
	uint64_t check_digest;	     /* hf_config_check_digest() of the check that it had */
	bool is_dropped_by_source;   /* the pool's present source was seen to drop it */
	bool can_be_fallback;	     /* it was that source's, and could still serve */
	bool is_in_use_elsewhere;    /* as a fallback, when this node learned of it */
	bool has_flows;		     /* on this node */
};

struct hf_pool_member {
	char name[HF_CONFIG_NAME_MAX + 1];
	struct hf_address address;
	uint32_t port;		      /* of its service; 0: the VIP's */
	uint32_t weight;	      /* as configured, or discovered: 1 or more */
	bool is_drained;	      /* by the source that reported it */
	bool is_backup, is_unchecked; /* as in struct hf_config_backend */
	bool is_tunnelled_as_node;    /* although it is configured for direct routing */
	enum hf_config_encapsulation encapsulation;
	uint64_t identity; /* of its tunnel endpoint (lbnode/discovery/core/identity.h) */
	uint8_t server_id[HF_CONFIG_SERVER_ID_MAX]; /* its name in QUIC connection IDs, */
	uint32_t cookie_id;			    /* and in cookies */
	bool is_removed;
	bool has_just_changed; /* its source has just added it, or it has just been removed */
	struct hf_removal removal;
};

/* How far a pool's discovered members can be trusted. */
struct hf_source_state {
	bool is_empty;	     /* the source reports none, so these are its last ones */
	bool is_unconfirmed; /* the source has not answered since this node's start */
	bool is_truncated;   /* the pool's table has too few slots for all of them */
	bool has_gap;	     /* changes since the former members may have happened long ago */
};

struct hf_pool_members {
	const struct hf_config_pool *config;
	struct hf_pool_member *member; /* those that the configuration lists come first */
	uint32_t count;
	uint32_t removed_count; /* further members, behind those `count` */
	struct hf_source_state source;
	bool may_differ; /* other nodes may have other members */
};

static inline uint32_t hf_members_total(const struct hf_pool_members *pool)
{
	return pool->count + pool->removed_count;
}

struct hf_all_members {
	const struct hf_config *config;
	struct hf_pool_members *pools; /* as many as the configuration has, in its order */
};

/*
 * Makes the members of all pools: those of the configuration, and lists[i] in addition in the i-th
 * pool. `lists` NULL: nothing was found. `config` must outlive the result, which the caller frees
 * with hf_all_members_delete(); the lists need not. Returns NULL without memory.
 *
 * If the configuration lists a backend of the same address or name, that one counts. left_out[i]
 * counts those that can't be backends here: this node has no tunnel source of their family, their
 * address is a VIP, or the pool's table has too few slots. `left_out` may be NULL.
 */
struct hf_all_members *hf_all_members_new(const struct hf_config *config,
					  const struct hf_endpoint_list *lists, uint32_t *skipped);
void hf_all_members_delete(struct hf_all_members *members);

/* Whether the configuration lists a backend of the same address or name in this pool. */
bool hf_pool_has_configured_backend(const struct hf_config_pool *pool,
				    const struct hf_endpoint *endpoint);

/* Returns the member that a discovered backend is in this pool. */
struct hf_pool_member hf_member_from_endpoint(const struct hf_config_pool *pool,
					      const struct hf_endpoint *endpoint);

/* Whether the node can send tunnels to addresses of that family, 4 or 6. */
bool hf_node_has_tunnel_source(const struct hf_config_node *node, uint32_t family);

#endif
