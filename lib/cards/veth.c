// SPDX-License-Identifier: BSD-2-Clause
#include "lib/cards/veth.h"

#include <fnmatch.h>
#include <linux/if_ether.h>
#include <linux/rtnetlink.h>

#include "lib/cards/ethtool.h"
#include "lib/cards/xdp_features.h"
#include "lib/kernel/netlink.h"

static int parse_max_mtu(const struct nlmsghdr *message, void *max_mtu)
{
	const struct nlattr *a[IFLA_MAX + 1] = { 0 };

	hf_netlink_parse_attrs(message, sizeof(struct ifinfomsg), a, IFLA_MAX);
	*(uint32_t *)max_mtu = hf_netlink_attr_u32(a[IFLA_MAX_MTU]);
	return MNL_CB_OK;
}

/* While a veth has a native program, veth_xdp_set() gives its peer another maximum MTU. GRO leaves
 * no such trace. */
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

void hf_veth_read(struct hf_card *card, uint64_t features)
{
	card->veth.is_confirmed = card->reports_xdp ? features & HF_XDP_SENDS_REDIRECTS
						    : has_program_at_peer(card->interface);
	if (card->veth.is_confirmed)
		return;
	card->veth.has_sent = hf_ethtool_sum_counters(card->interface, counts_sent_frames) > 0;
	card->veth.has_failed = hf_ethtool_xdp_errors(card->interface) > 0;
}
