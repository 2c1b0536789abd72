/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The members of pools: the backends that the configuration lists, and those that a file or DNS
 * reports. Members are the second of three steps from the configuration file to the data plane's
 * tables:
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

/* What is known about a member that was removed from its pool's list (removed.h). It is retained
 * for a while, since it may still have flows. A **fallback** is a removed member that gets new
 * flows again, because no listed member is usable. */
struct hf_removal {
	struct hf_ms removed_at;
	/* The removed member is forgotten after this time. */
	struct hf_ms retain_until;
	/* The time limit for serving as a fallback, as known at first; health checking may extend
	 * its own copy. 0: this node knows none. */
	struct hf_ms initial_fallback_until;
	/* hf_config_check_digest() of the member's health check at its removal. */
	uint64_t check_digest;
	/* A node saw the pool's current discovery source drop the member, so the removal was no
	 * configuration edit. Matters only with `role: primary`, where another backend can then
	 * replace this one as the primary. */
	bool is_dropped_by_source;
	/* Apart from its health and the time limit, the member is fit to be a fallback: it came
	 * from the pool's current source, is not drained, and can still be checked. */
	bool is_fallback_allowed;
	/* Another node was using the member as a fallback when this node learned of it. */
	bool was_fallback_elsewhere;
	bool has_flows; /* the member has flows on this node */
	/* An edit has removed it while it served, and no listed member has been up since. */
	bool may_stand_in;
	uint32_t old_pool, old_index; /* where it was in the members before its removal */
};

struct hf_pool_member {
	char name[HF_CONFIG_NAME_MAX + 1];
	struct hf_address address;
	uint32_t port;	 /* the port of the backend's service; 0: the same as the VIP's */
	uint32_t weight; /* the configured or discovered weight, at least 1 */
	bool is_drained; /* marked as drained by its source or the configuration */
	/* `is_backup`: the member is a standby for the others. `is_unchecked`: it gets no health
	 * checks. */
	bool is_backup, is_unchecked;
	/* The backend is configured for direct routing, but gets a tunnel because its machine is
	 * also a load balancer node. That node would otherwise balance its packets a second
	 * time. */
	bool is_tunnel_forced;
	enum hf_config_encapsulation encapsulation;
	uint64_t identity; /* hash of its tunnel endpoint (lbnode/discovery/core/identity.h) */
	/* Identifies the backend in QUIC connection IDs. */
	uint8_t server_id[HF_CONFIG_SERVER_ID_MAX];
	uint32_t cookie_id; /* identifies the backend in TCP timestamp cookies */
	bool is_removed;
	/* The member was added by its source, or removed, since the previous set of members. */
	bool is_just_added_or_removed;
	/* Valid only if `is_removed`. */
	struct hf_removal removal;
};

/* How far the list from a pool's discovery source (a file or a DNS name) can be trusted. */
struct hf_source_state {
	bool is_empty;	     /* the source reports no members, so its last ones are used */
	bool is_unconfirmed; /* the source has not answered since this node started */
	bool is_truncated;   /* the pool's Maglev table has too few slots for all members */
	/* The source's latest changes may have happened long ago, as when it has not answered for a
	 * while. */
	bool is_change_time_unknown;
	bool is_operators; /* a member file that no feed has written */
};

struct hf_pool_members {
	const struct hf_config_pool *config;
	/* Configured backends first, then discovered ones, then removed ones. */
	struct hf_pool_member *member;
	/* Number of configured and discovered members. */
	uint32_t count;
	uint32_t removed_count; /* number of removed members, which follow the first `count` */
	struct hf_source_state source;
	bool may_differ; /* other nodes may have different members in this pool */
};

static inline uint32_t hf_members_total(const struct hf_pool_members *pool)
{
	return pool->count + pool->removed_count;
}

struct hf_all_members {
	const struct hf_config *config;
	/* One for each pool of the configuration, in the same order. */
	struct hf_pool_members *pools;
};

/*
 * Builds the members of all pools: pool i gets its configured backends and those in lists[i].
 * `lists` is NULL if nothing was discovered. `config` must outlive the result, but the lists need
 * not. The caller frees the result with hf_all_members_delete(). Returns NULL if out of memory.
 *
 * A configured backend takes precedence over a discovered one with the same address or name.
 * skipped[i] counts the discovered backends that can't be used: this node has no tunnel source
 * address of their family, their address is a VIP, or the pool's Maglev table has too few slots.
 * `skipped` may be NULL.
 */
struct hf_all_members *hf_all_members_new(const struct hf_config *config,
					  const struct hf_endpoint_list *lists, uint32_t *skipped);
void hf_all_members_delete(struct hf_all_members *members);

/* Whether the configuration lists a backend of the same address or name in this pool. */
bool hf_pool_has_configured_backend(const struct hf_config_pool *pool,
				    const struct hf_endpoint *endpoint);

/* Converts a discovered backend to a member of this pool. */
struct hf_pool_member hf_member_from_endpoint(const struct hf_config_pool *pool,
					      const struct hf_endpoint *endpoint);

/* Whether the node can send tunnels to addresses of that family, 4 or 6. */
bool hf_node_has_tunnel_source(const struct hf_config_node *node, uint32_t family);

#endif
