/* SPDX-License-Identifier: BSD-2-Clause */
/* Decides which VIPs this node can serve, for lbbgp (proto/bgp.proto). No I/O. */
#ifndef HF_LBNODE_LEASE_H
#define HF_LBNODE_LEASE_H

#include <stdbool.h>

#include "lbnode/announce/core/vip_drain.h"
#include "lbnode/plan/core/cluster.h"
#include "lbnode/plan/core/plan.h"
#include "lbnode/plan/core/service_drains.h"
#include "lib/cluster/speakers.h"

/* A VIP, with the numbers of its service that has the fewest spare backends. */
struct hf_lease_vip {
	struct hf_prefix vips; /* a single address, or several at once */
	uint32_t usable;       /* backends that are up and may serve, as all nodes agree */
	uint32_t reachable;    /* those of them that this node reaches */
	uint32_t needed;
	uint32_t enabled;     /* backends that are not disabled */
	uint32_t resolved;    /* those of them whose next hop is known */
	int64_t spare;	      /* backends beyond those needed */
	uint32_t nodes;	      /* how many nodes announce it; 0: all */
	bool is_removed;      /* it has no service any more */
	bool is_cut_off;      /* its ways to the backends are silent */
	uint64_t active_node; /* the id of the node that is its one active server; 0: none is */
	struct hf_vip_drain drain; /* set by the caller */
	char service[24];
};

/* Takes the speakers from what syncd reports; NULL: syncd is away, and nothing is known. Returns 0,
 * or -ENOMEM: then the speakers stay. */
int hf_lease_update_speakers(struct hf_speakers *speakers, const struct hf_cluster_report *report);

/* What this node knows of its way to a backend. */
struct hf_lease_path {
	bool is_resolved;   /* its next hop is known */
	bool passes_checks; /* this node's own checks of it succeed */
	bool is_silent;	    /* nothing comes back, and this node seems to be at fault */
	uint64_t node;	    /* the id of the node that is this backend; 0: none has said so */
};

typedef struct hf_lease_path (*hf_lease_path_fn)(void *context, const struct hf_config_pool *pool,
						 const struct hf_pool_member *member);

/* Fills vips[0..service_count-1], in the order of their addresses. Returns how many there are, or
 * -ENOMEM. */
int hf_lease_fill(const struct hf_plan *plan, hf_lease_path_fn get_path, void *context,
		  struct hf_lease_vip *vips);

/* Whether a VIP has enough backends, but this node reaches too few of them. */
bool hf_lease_is_cut_off(const struct hf_lease_vip *vips, uint32_t count);

/* Adds VIPs that have no service any more, but flows that still drain. `nodes`: how many nodes
 * announce each of them. Returns how many VIPs there are then, at most count + leaving->count. */
int hf_lease_add_draining(struct hf_lease_vip *vips, int count,
			  const struct hf_service_drains *draining, uint32_t nodes);

#endif
