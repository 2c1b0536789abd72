// SPDX-License-Identifier: BSD-2-Clause
/* Creates and removes the veth pair HF_NODE_LINK and HF_HOST_LINK (lib/packet/own_backend.h). The
 * data plane needs the pair to deliver packets to a backend on this machine, to get those of this
 * machine's own clients, and, in tc mode, to have the kernel segment packets that GRO has merged.
 */
#include "lbnode/network/kernel/netlink.h"

#include <linux/ethtool.h>
#include <linux/rtnetlink.h>
#include <linux/veth.h>

#include "lib/kernel/interface_up.h"
#include "lib/kernel/netlink.h"
#include "lib/nic/ethtool.h"
#include "lib/packet/own_backend.h"

#define MTU 9400 /* fits a jumbo frame with a tunnel header */

static void put_link(struct nlmsghdr *request, const char *name)
{
	mnl_nlmsg_put_extra_header(request, sizeof(struct ifinfomsg));
	mnl_attr_put_strz(request, IFLA_IFNAME, name);
	mnl_attr_put_u32(request, IFLA_MTU, MTU);
}

/* Creates or deletes the pair. For RTM_DELLINK the kernel ignores the attributes that it does not
 * need. */
static int change_veth_pair(uint16_t type, uint16_t flags)
{
	char buffer[512] __attribute__((aligned(8)));
	struct nlmsghdr *request = mnl_nlmsg_put_header(buffer);
	struct nlattr *nest[3];

	request->nlmsg_type = type;
	request->nlmsg_flags = NLM_F_REQUEST | NLM_F_ACK | flags;
	put_link(request, HF_NODE_LINK);
	mnl_attr_put(request, IFLA_ADDRESS, ETH_ALEN, HF_NODE_LINK_MAC);
	nest[0] = mnl_attr_nest_start(request, IFLA_LINKINFO);
	mnl_attr_put_strz(request, IFLA_INFO_KIND, "veth");
	nest[1] = mnl_attr_nest_start(request, IFLA_INFO_DATA);
	nest[2] = mnl_attr_nest_start(request, VETH_INFO_PEER);
	put_link(request, HF_HOST_LINK);
	for (int i = 2; i >= 0; i--)
		mnl_attr_nest_end(request, nest[i]);
	return hf_netlink_request(NETLINK_ROUTE, request, NULL, NULL);
}

/* Creates the pair if it is missing, and brings both ends up. hf_interface_is_up() is negative for
 * a missing interface. */
int hf_node_link_ensure(void)
{
	/* XDP needs packets as they are on a wire, so turn checksum offload off. That disables TSO,
	 * too. */
	struct ethtool_value no_checksums = { .cmd = ETHTOOL_STXCSUM };
	int err = 0;

	if (hf_interface_is_up(HF_NODE_LINK) > 0 && hf_interface_is_up(HF_HOST_LINK) > 0)
		return 0;
	if (hf_interface_is_up(HF_NODE_LINK) < 0)
		err = change_veth_pair(RTM_NEWLINK, NLM_F_CREATE | NLM_F_EXCL);
	hf_ethtool_ioctl(HF_HOST_LINK, &no_checksums);
	if (!err)
		err = hf_interface_set_up(HF_NODE_LINK);
	return err ? err : hf_interface_set_up(HF_HOST_LINK);
}

void hf_node_link_accept_xdp_tx(void)
{
	hf_ethtool_ioctl(HF_HOST_LINK, &(struct ethtool_value){ ETHTOOL_SGRO, true });
}

void hf_node_link_remove(void)
{
	change_veth_pair(RTM_DELLINK, 0);
}
