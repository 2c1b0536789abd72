/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Makes the VIPs of DNS and NTP services visible to such servers on a node that is also a backend.
 *
 * That backend normally has its VIPs only as local routes. But servers like BIND bind only the
 * addresses that an interface has. So these VIPs are also added as addresses of HF_HOST_LINK, the
 * backend's end of a veth pair. Other VIPs are not added, because operators' scripts would conclude
 * that this node is the one that answers ARP requests for them.
 */
#ifndef HF_LBNODE_OWN_BACKEND_INTERFACE_VIPS_H
#define HF_LBNODE_OWN_BACKEND_INTERFACE_VIPS_H

#include "lib/base/time.h"
#include "lib/config/config.h"

struct hf_netlink;

/* The addresses that were added to the interface. They have a limited lifetime, and are renewed
 * periodically. */
struct hf_interface_vips {
	struct hf_address addresses[HF_CONFIG_ARP_VIPS_MAX];
	uint32_t count;
	uint32_t ifindex;
	struct hf_ms last_renewal;
};

/* Adds, renews and removes the addresses. Call it each second. `options` is the command line of
 * lbhost, the agent for the node's own backend; only VIPs that appear there as --vip are added. */
void hf_interface_vips_update(struct hf_interface_vips *vips, struct hf_netlink *netlink,
			      const struct hf_config *config, const char *options);

/* Adds the addresses again. Call it when the kernel reports that addresses were removed. */
void hf_interface_vips_restore(const struct hf_interface_vips *vips, struct hf_netlink *netlink);

#endif
