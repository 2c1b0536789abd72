/* SPDX-License-Identifier: BSD-2-Clause */
/* Finds this node's routers: the gateways by which its kernel would send to the Internet. */
#ifndef HF_LBNODE_ROUTERS_H
#define HF_LBNODE_ROUTERS_H

#include "lbnode/bpf/vip_probe_types.h"
#include "lbnode/routes/netlink.h"

/* Fills in the routes to routers of this family that are behind one of the `interfaces`. Returns
 * their number. */
uint32_t hf_routers_find(struct hf_netlink *netlink, const struct hf_network *network,
			 char *const *interfaces, uint32_t interface_count, uint32_t family,
			 struct hf_route routers[HF_ROUTERS_MAX]);

#endif
