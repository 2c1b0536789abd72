/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * On a node that is also a backend, adds the VIPs of DNS and NTP services as addresses of the
 * interface HF_HOST_LINK. Such servers, like BIND, bind each address that an interface has, but the
 * node's own backend otherwise has its VIPs only as local routes, unless the node holds them by
 * ARP. Other VIPs are not added, since scripts would mistake them for VIPs that the node holds.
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

/* Adds, renews and removes the addresses. Call it each second. `options` is the command line of the
 * node's lbhost agent, which lists its VIPs. */
void hf_interface_vips_update(struct hf_interface_vips *vips, struct hf_netlink *netlink,
			      const struct hf_config *config, const char *options);

/* Adds the addresses again. Call it when the kernel reports that addresses were removed. */
void hf_interface_vips_restore(const struct hf_interface_vips *vips, struct hf_netlink *netlink);

#endif
