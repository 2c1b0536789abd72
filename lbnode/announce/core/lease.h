/* SPDX-License-Identifier: BSD-2-Clause */
/* Computes the VIPs of the lease: the message that tells lbbgp which VIPs this node can serve
 * (proto/bgp.proto). Each VIP comes with counts of its backends, by which lbbgp decides whether to
 * announce it. No I/O. */
#ifndef HF_LBNODE_LEASE_H
#define HF_LBNODE_LEASE_H

#include <stdbool.h>

#include "lbnode/announce/core/vip_drain.h"
#include "lbnode/plan/core/cluster.h"
#include "lbnode/plan/core/plan.h"
#include "lbnode/plan/core/service_drains.h"
#include "lib/cluster/speakers.h"

/* A VIP, with the backend counts of whichever of its services has the fewest spare backends. */
struct hf_lease_vip {
	struct hf_prefix vips; /* a single address, or a prefix of VIPs */
	uint32_t usable;       /* backends that are up and may serve, by the cluster's verdict */
	uint32_t reachable;    /* usable backends that this node reaches */
	/* The minimum number of backends that the service needs. */
	uint32_t needed;
	uint32_t enabled;     /* backends that are not disabled */
	uint32_t resolved;    /* enabled backends whose next hop is known */
	int64_t spare;	      /* backends beyond `needed` */
	uint32_t node_count;  /* how many nodes announce the VIP; 0: all */
	bool is_removed;      /* the VIP has no service any more, and only drains */
	bool is_cut_off;      /* nothing comes back on this node's paths to the backends */
	uint64_t active_node; /* id of the node that is the VIP's only active backend; 0: none */
	struct hf_vip_drain drain; /* set by the caller */
	char service[24];
};

/* Sets the speakers (nodes that can announce VIPs) from syncd's report. `report` is NULL if syncd
 * is down and nothing is known. Returns 0, or -ENOMEM with the speakers unchanged. */
int hf_lease_update_speakers(struct hf_speakers *speakers, const struct hf_cluster_report *report);

/* What this node knows of its path to a backend. */
struct hf_lease_path {
	bool is_resolved;   /* the backend's next hop is known */
	bool passes_checks; /* this node's own health checks of the backend succeed */
	bool is_silent;	    /* nothing comes back, and this node seems to be at fault */
	uint64_t node_id;   /* id of the node that is also this backend; 0: none has said so */
};

typedef struct hf_lease_path (*hf_lease_path_fn)(void *context, const struct hf_config_pool *pool,
						 const struct hf_pool_member *member);

/* Fills `vips`, which needs one element for each service, sorted by address. Returns the number of
 * distinct VIPs, or -ENOMEM. */
int hf_lease_fill(const struct hf_plan *plan, hf_lease_path_fn get_path, void *context,
		  struct hf_lease_vip *vips);

/* Returns whether any VIP has enough usable backends, of which this node reaches too few. */
bool hf_lease_is_cut_off(const struct hf_lease_vip *vips, uint32_t count);

/* Adds the VIPs that have no service any more, but whose flows still drain. `nodes`: how many nodes
 * announce each of them. Returns the new number of VIPs, at most count + draining->count. */
int hf_lease_add_draining(struct hf_lease_vip *vips, int count,
			  const struct hf_service_drains *draining, uint32_t node_count);

#endif
