/* SPDX-License-Identifier: BSD-2-Clause */
/* Computes the VIPs of the lease: lbnode's periodic message to lbbgp, the daemon that controls
 * BIRD, about which VIPs this node can serve (proto/bgp.proto). Each VIP comes with counts of its
 * backends, by which lbbgp decides whether to announce it. No I/O. */
#ifndef HF_LBNODE_LEASE_H
#define HF_LBNODE_LEASE_H

#include <stdbool.h>

#include "lbnode/announce/core/vip_drain.h"
#include "lbnode/cluster/core/report.h"
#include "lbnode/plan/core/plan.h"
#include "lbnode/plan/core/service_drains.h"
#include "lib/cluster/speakers.h"

/* A VIP in the lease. If several services share the VIP, the backend counts are those of the
 * service with the fewest spare backends. */
struct hf_lease_vip {
	struct hf_prefix prefix; /* a single address, or a prefix of VIPs */
	/* Backends that the cluster's health checks find up, without unused backups. */
	uint32_t usable;
	uint32_t reachable; /* usable backends that this node reaches */
	/* The minimum number of backends that the service needs. */
	uint32_t needed;
	uint32_t enabled;    /* backends that are not disabled */
	uint32_t resolved;   /* enabled backends whose next hop is known */
	int64_t spare;	     /* reachable backends beyond `needed`; negative if there are too few */
	uint32_t node_count; /* how many nodes should announce the VIP; 0: all */
	bool is_removed;     /* the VIP has no service any more, and only drains */
	/* No backend can be used from here, and the path to some is silent (struct
	 * hf_lease_path). */
	bool is_cut_off;
	bool lacks_contact; /* with a pool of the VIP (health/core/contact.h) */
	/* Id of the node that is itself the VIP's only active backend; 0: none. */
	uint64_t active_node;
	/* An operator's drain of the VIP on all nodes; set by the caller. */
	struct hf_vip_drain operator_drain;
	/* The service that the counts belong to, as "protocol/ports". */
	char service[24];
};

/* Sets the speakers (nodes that can announce VIPs) from the report of syncd, the gossip daemon.
 * `report` is NULL if syncd is down and nothing is known. Returns 0, or -ENOMEM with the speakers
 * unchanged. */
int hf_lease_update_speakers(struct hf_speakers *speakers, const struct hf_cluster_report *report);

/* What this node knows of its path to a backend. */
struct hf_lease_path {
	bool is_resolved;   /* the backend's next hop is known */
	bool passes_checks; /* this node's own health checks of the backend succeed */
	bool is_silent;	    /* no reply comes back, and the fault seems to be on this node's side */
	bool lacks_contact; /* with the backend's pool */
	/* If the backend is also a load balancer node, that node's id; otherwise 0. */
	uint64_t node_id;
};

typedef struct hf_lease_path (*hf_lease_path_fn)(void *context, const struct hf_config_pool *pool,
						 const struct hf_pool_member *member);

/* Fills `vips` with one element for each distinct VIP of the plan, sorted by address. The array
 * must have space for one element per service. Returns the number of VIPs, or -ENOMEM. */
int hf_lease_fill(const struct hf_plan *plan, hf_lease_path_fn get_path, void *context,
		  struct hf_lease_vip *vips);

/* Returns whether this node should leave all addresses to other nodes. It reaches too few of some
 * VIP's backends, although more are usable; or it lacks contact for all VIPs. With next hops, which
 * attract the packets of all VIPs, one is enough. */
bool hf_lease_lacks_backends(const struct hf_lease_vip *vips, uint32_t count, bool has_next_hops);
/* Returns the hf_vip_hash_bit() of each VIP for which this node lacks contact. */
uint64_t hf_lease_missing_vips(const struct hf_lease_vip *vips, uint32_t count);

/* Adds the VIPs that have no service any more, but whose flows still drain. `node_count`: how many
 * nodes announce each of them. Returns the new number of VIPs, at most count + draining->count. */
int hf_lease_add_draining(struct hf_lease_vip *vips, int count,
			  const struct hf_service_drains *draining, uint32_t node_count);

#endif
