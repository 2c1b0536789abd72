/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Servers for DNS and NTP, such as BIND, bind each address that an interface has. A node's own
 * backend has its VIPs only as local routes, unless it holds them. So VIPs with those ports are
 * also addresses of HF_HOST_LINK. Others are not, since scripts take a listed VIP for a held one.
 */
#ifndef HF_LBNODE_OWN_BACKEND_INTERFACE_VIPS_H
#define HF_LBNODE_OWN_BACKEND_INTERFACE_VIPS_H

#include "lib/base/time.h"
#include "lib/config/config.h"

struct hf_netlink;

struct hf_interface_vips {
	struct hf_address addresses[HF_CONFIG_ARP_VIPS_MAX];
	uint32_t count;
	uint32_t ifindex;
	struct hf_ms last_renewal;
};

/* To be called each second. `options` are those of the node's lbhost, which name its VIPs. */
void hf_interface_vips_update(struct hf_interface_vips *vips, struct hf_netlink *netlink,
			      const struct hf_config *config, const char *options);

/* Call this when addresses were removed. */
void hf_interface_vips_restore(const struct hf_interface_vips *vips, struct hf_netlink *netlink);

#endif
