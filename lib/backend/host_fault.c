// SPDX-License-Identifier: BSD-2-Clause
#include "lib/backend/host_fault.h"

#include <string.h>

#include "lib/base/text.h"

/* Each fault's description and remedy. If the remedy has two strings, the interface's name is
 * printed between them. */
static const struct {
	const char *text, *remedy[2];
} host_faults[HF_HOST_FAULT_CODES] = {
	[HF_HOST_INTERFACE_GONE] = {
		"there is no such interface any more",
		{ "Name another --interface in /etc/default/lbhost, and restart lbhost." },
	},
	[HF_HOST_PROGRAM_GONE] = {
		"the program is gone: packets in tunnels are lost",
		{ "systemctl restart lbhost" },
	},
	[HF_HOST_FILTERS_GONE] = {
		"lbhost's tc filters are gone: clients' large packets don't fit in tunnels, and "
		"--port has no effect",
		{ "systemctl restart lbhost" },
	},
	[HF_HOST_NIC_HIDES_PACKETS] = {
		"with this MTU, the driver puts packets where lbhost can't read them",
		{ "ethtool --set-priv-flags ", " rx_striding_rq off" },
	},
	[HF_HOST_NIC_STRIPS_TAGS] = {
		"the driver takes VLAN tags off packets, so those that lbhost returns to nodes "
		"leave without one",
		{ "ethtool -K ", " rxvlan off" },
	},
	[HF_HOST_BRIDGE_MISSES_NAT] = {
		"it is a bridge, where packets from tunnels may miss this host's NAT",
		{ "Give --interface the bridge's uplink instead; `ip link show master ",
		  "` lists its ports." },
	},
	[HF_HOST_HAS_LRO] = {
		"large receive offload (LRO) joins packets before lbhost sees them",
		{ "ethtool -K ", " lro off" },
	},
	[HF_HOST_STRICT_RP_FILTER] = {
		"rp_filter is strict: clients whose answers leave by another interface get none",
		{ "sysctl -w net/ipv4/conf/all/rp_filter=0 net/ipv4/conf/", "/rp_filter=0" },
	},
	[HF_HOST_ANSWERS_ARP] = {
		"it answers ARP requests for VIPs: neighbours send to this host, past the nodes",
		{ "sysctl -w net.ipv4.conf.all.arp_ignore=1 net.ipv4.conf.all.arp_announce=2" },
	},
	[HF_HOST_MTU_TOO_SMALL] = {
		"its MTU is too small: the smallest packets that clients may be asked for don't fit "
		"in a tunnel",
		{ "ip link set ", " mtu 1500" },
	},
	[HF_HOST_VETH_CANNOT_SEND] = {
		"its other end takes no packets from XDP, so those that lbhost returns to nodes are "
		"lost",
		{ "systemctl restart lbhost" },
	},
};

bool hf_host_fault_is_known(const struct hf_host_fault *fault)
{
	return fault->code && fault->code < HF_HOST_FAULT_CODES && fault->interface[0] != '-' &&
	       fault->interface[0] != '.' &&
	       hf_text_is_name(fault->interface, strlen(fault->interface));
}

const char *hf_host_fault_text(const struct hf_host_fault *fault)
{
	return host_faults[fault->code].text;
}

const char *hf_host_fault_remedy(const struct hf_host_fault *fault, char out[HF_HOST_FAULT_TEXT])
{
	const char *const *remedy = host_faults[fault->code].remedy;

	snprintf(out, HF_HOST_FAULT_TEXT, "%s%s%s", remedy[0], remedy[1] ? fault->interface : "",
		 remedy[1] ? remedy[1] : "");
	return out;
}
