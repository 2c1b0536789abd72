// SPDX-License-Identifier: BSD-2-Clause
#include "lib/nic/veth.h"

#include <fnmatch.h>
#include <linux/if_ether.h>
#include <linux/rtnetlink.h>

#include "lib/kernel/netlink.h"
#include "lib/nic/ethtool.h"
#include "lib/nic/xdp_features.h"

static int parse_max_mtu(const struct nlmsghdr *message, void *max_mtu)
{
	const struct nlattr *a[IFLA_MAX + 1] = { 0 };

	hf_netlink_parse_attrs(message, sizeof(struct ifinfomsg), a, IFLA_MAX);
	*(uint32_t *)max_mtu = hf_netlink_attr_u32(a[IFLA_MAX_MTU]);
	return MNL_CB_OK;
}

/* Whether the veth's peer has a native XDP program. The kernel then lowers this end's maximum MTU
 * (veth_xdp_set()). GRO at the peer can't be detected in this way. */
static bool has_program_at_peer(const char *interface)
{
	uint32_t max_mtu = 0;

	hf_netlink_get_link(interface, parse_max_mtu, &max_mtu);
	return max_mtu && max_mtu != ETH_MAX_MTU;
}

static bool counts_sent_frames(const char *name)
{
	return fnmatch("rx_queue_*_xdp_tx", name, 0) == 0 ||
	       fnmatch("tx_queue_*_xdp_xmit", name, 0) == 0;
}

void hf_veth_read(struct hf_nic *nic, uint64_t features)
{
	nic->veth.is_confirmed = nic->reports_xdp ? features & HF_XDP_SENDS_REDIRECTS
						  : has_program_at_peer(nic->interface);
	if (nic->veth.is_confirmed)
		return;
	nic->veth.has_sent = hf_ethtool_sum_counters(nic->interface, counts_sent_frames) > 0;
	nic->veth.has_failed = hf_ethtool_xdp_errors(nic->interface) > 0;
}
