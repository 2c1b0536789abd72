// SPDX-License-Identifier: BSD-2-Clause
/* The doctor's checks of the interfaces that tunnels arrive on. */
#include <linux/ethtool.h>
#include <string.h>
#include <unistd.h>

#include "lbhost/by_hand.h"
#include "lbhost/doctor/examination.h"
#include "lbhost/hooks.h"
#include "lbhost/uppers.h"
#include "lib/bpf/bpffs.h"
#include "lib/bpf/xdp_link.h"
#include "lib/card.h"
#include "lib/ethtool.h"
#include "lib/format.h"
#include "lib/ipv4_setting.h"

#define TUNNEL_MTU_LEAST (1280 + 40 + 12) /* IPv6's minimum MTU, plus IPv6, UDP and GUE */

/* With a strict rp_filter the kernel drops packets whose answers would leave by another
 * interface. */
static void look_at_filter(struct examination *e, const char *interface)
{
	if (hf_ipv4_setting(interface, "rp_filter") != 1)
		return;
	say(e, BAD, interface,
	    HF_FORMAT("sysctl -w net/ipv4/conf/all/rp_filter=0 net/ipv4/conf/%s/rp_filter=0",
		      interface),
	    "rp_filter is strict: clients whose answers leave by another interface get none");
}

static void look_at_receive_offload(struct examination *e, const char *interface)
{
	struct ethtool_value flags = { .cmd = ETHTOOL_GFLAGS };

	if (!hf_ethtool(interface, &flags) || !(flags.data & ETH_FLAG_LRO))
		return;
	say(e, BAD, interface, HF_FORMAT("ethtool -K %s lro off", interface),
	    "large receive offload (LRO) joins packets before lbhost sees them");
}

/* Checks the interface's MTU only: nodes measure that of the path themselves. */
static void look_at_mtu(struct examination *e, const char *interface)
{
	const uint32_t mtu = hf_interface_mtu(interface);

	if (mtu && mtu < TUNNEL_MTU_LEAST)
		say(e, BAD, interface, HF_FORMAT("ip link set %s mtu 1500", interface),
		    "MTU %u is less than %d: the smallest packets that clients may be asked for "
		    "don't fit in a tunnel",
		    mtu, TUNNEL_MTU_LEAST);
	else if (mtu)
		say(e, GOOD, interface, "", "TCP's segments fit its MTU of %u", mtu);
}

static void look_at_tc(struct examination *e, const char *interface)
{
	const enum hf_tc_place place = hf_hooks_find_filters(e->instance, interface);

	e->lacks_program |= place == HF_TC_MISSING;
	if (place == HF_TC_MISSING)
		say(e, BAD, interface, "systemctl restart lbhost",
		    "lbhost's tc filters are gone: clients' large packets don't fit in tunnels, "
		    "and --port has no effect");
	else if (place == HF_TC_BEHIND)
		say(e, DOUBTFUL, interface, "systemctl restart lbhost",
		    "another tc program runs before lbhost's, and may keep packets from them");
}

/* What matters only to a native XDP program. */
static void look_at_card(void *context, const char *name)
{
	char command[HF_CARD_TEXT];
	struct hf_card card;

	hf_card_read(&card, name);
	if (hf_card_hides_packets(&card, command))
		say(context, BAD, name, command,
		    "with its MTU of %u the driver, %s, puts packets where lbhost can't read them",
		    card.mtu, card.driver);
	if (hf_card_tag_trouble(&card, false, command))
		say(context, BAD, name, command,
		    "the driver takes VLAN tags off packets, so those that lbhost returns to nodes "
		    "leave without one");
}

/* With br_netfilter, a bridge applies NAT to the outer packet, and then no more to the inner one.
 */
static void look_at_bridge(struct examination *e, const char *interface)
{
	struct hf_card card;

	hf_card_read(&card, interface);
	if (strcmp(card.driver, "bridge") != 0 || access("/proc/sys/net/bridge", F_OK) < 0)
		return;
	say(e, e->published.count ? BAD : DOUBTFUL, interface,
	    HF_FORMAT("Give --interface the bridge's uplink instead; `ip link show master %s` "
		      "lists its ports.",
		      interface),
	    "it is a bridge, where packets from tunnels may miss this host's NAT");
}

static void look_at_settings(struct examination *e, const char *interface)
{
	struct hf_uppers uppers;

	hf_uppers_find(&uppers, interface);
	for (uint32_t i = 0; i < uppers.count; i++) {
		look_at_filter(e, uppers.name[i]);
		if (!hf_arp_is_quiet(uppers.name[i]))
			say(e, BAD, uppers.name[i],
			    "sysctl -w net.ipv4.conf.all.arp_ignore=1 "
			    "net.ipv4.conf.all.arp_announce=2",
			    "it answers ARP requests for VIPs: neighbours send to this host, past "
			    "the nodes");
	}
}

static void look_at_interface(void *context, const char *pin)
{
	struct examination *e = context;
	char *name = e->interface[e->interfaces];
	bool is_in_tc;

	if (e->interfaces == HF_HOST_INTERFACES_MAX || !hf_hooks_read_pin(pin, name, &is_in_tc))
		return;
	e->interfaces++;
	e->is_in_tc = is_in_tc;
	if (!if_nametoindex(name)) {
		say(e, BAD, name,
		    "Name another --interface in /etc/default/lbhost, and restart lbhost.",
		    "there is no such interface any more");
		return;
	}
	if (!is_in_tc && !hf_xdp_is_on(if_nametoindex(name)))
		say(e, BAD, name, "systemctl restart lbhost",
		    "the program is gone: packets in tunnels are lost");
	else
		say(e, GOOD, name, "", "packets in tunnels are taken out%s",
		    is_in_tc ? " by tc, since the XDP hook is left to other programs" : "");
	if (!is_in_tc && !hf_xdp_is_generic(if_nametoindex(name)))
		hf_card_each(name, look_at_card, e);
	look_at_bridge(e, name);
	look_at_tc(e, name);
	look_at_receive_offload(e, name);
	look_at_settings(e, name);
	look_at_mtu(e, name);
}

void hf_examine_interfaces(struct examination *e)
{
	hf_bpffs_each(e->instance, look_at_interface, e);
}
