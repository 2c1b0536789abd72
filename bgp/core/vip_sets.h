/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Chooses the nodes that announce each VIP if not all do (bgp.vip_nodes). This is shuffle sharding
 * (MacCarthaigh, "Workload isolation using shuffle-sharding"): a flood on a VIP only hits the few
 * nodes of its set, and every other VIP also has nodes outside that set.
 *
 * A VIP's set has the K speakers (lib/cluster/speakers.h) with the best scores for it. If a
 * previous VIP already has that set, the VIP gets the next best combination that is free, as long
 * as there is one. So a node that comes or goes moves few VIPs. All nodes choose the same sets,
 * because they know the same speakers and VIPs.
 *
 * When nodes may know different things, more of them announce a VIP, never fewer. A node that has
 * not known the others for a while announces all VIPs. If there are fewer than K speakers, all of
 * them announce the VIP. A node that has had another configuration for a while is left out, because
 * it may lack the VIP, or choose other sets.
 *
 * No I/O.
 */
#ifndef HF_BGP_VIP_SETS_H
#define HF_BGP_VIP_SETS_H

#include "bgp/core/announce.h"
#include "lib/cluster/speakers.h"
#include "lib/config/config.h"

/* Grace period for two transient states. While syncd is down, as in an upgrade, the current sets
 * are kept for this long. And a node with a different configuration stays eligible for this long,
 * because reloading all nodes takes a moment. */
#define HF_VIP_SETS_GRACE HF_MS(5000)

struct hf_vip_set {
	struct hf_prefix vip;
	uint32_t count; /* number of entries in `node`; 0: all nodes announce the VIP */
	uint64_t node[HF_CONFIG_VIP_NODES_MAX]; /* node IDs, the best first */
	bool is_mine;				/* this node should announce the VIP */
	struct hf_ms since;			/* when these nodes were chosen */
};

struct hf_vip_sets {
	struct hf_vip_set *set; /* `count` sets, in the order of the VIPs */
	uint32_t count;
	uint64_t inputs; /* digest of the inputs from which the sets were chosen */
	/* When the list of other nodes was last available, or else the start time. */
	struct hf_ms others_known_at;
	struct hf_ms same_config_at; /* when all speakers last had this node's configuration */
};

void hf_vip_sets_init(struct hf_vip_sets *sets, struct hf_ms now);
void hf_vip_sets_free(struct hf_vip_sets *sets);

/* Chooses the sets of all VIPs, unless nothing has changed, and sets vips[].elsewhere. `vips` are
 * in the order of their prefixes' bytes, as those of a lease. Returns 0, or -ENOMEM: then the
 * previous sets stay, and this node is to announce all VIPs. */
int hf_vip_sets_choose(struct hf_vip_sets *sets, const struct hf_speakers *speakers,
		       struct hf_lease_vip *vips, uint32_t count, struct hf_ms now);

/* Returns NULL if the VIP is not known. */
const struct hf_vip_set *hf_vip_sets_find(const struct hf_vip_sets *sets,
					  const struct hf_prefix *vip);

#endif
