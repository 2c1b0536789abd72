// SPDX-License-Identifier: BSD-2-Clause
/* The doctor's checks of the interfaces that tunnels arrive on. */
#include <linux/ethtool.h>
#include <string.h>
#include <unistd.h>

#include "lbhost/setup/by_hand.h"
#include "lbhost/doctor/examination.h"
#include "lbhost/dataplane/hooks.h"
#include "lib/kernel/uppers.h"
#include "lib/bpf/bpffs.h"
#include "lib/bpf/xdp_link.h"
#include "lib/cards/nic.h"
#include "lib/cards/ethtool.h"
#include "lib/kernel/ipv4_setting.h"

#define TUNNEL_MTU_LEAST (1280 + 40 + 12) /* IPv6's minimum MTU, plus IPv6, UDP and GUE */

static void tell_fault(struct examination *e, enum health health, enum hf_host_fault_code code,
		       const char *interface)
{
	struct hf_host_fault fault = { .code = code };
	char remedy[HF_HOST_FAULT_TEXT];

	snprintf(fault.interface, sizeof(fault.interface), "%.*s", IF_NAMESIZE - 1, interface);
	if (health == BAD && !e->fault.code)
		e->fault = fault;
	say(e, health, interface, hf_host_fault_remedy(&fault, remedy), "%s",
	    hf_host_fault_text(&fault));
}

/* Checks a card. A bond reports LRO even if none of its members has it. */
static void look_at_receive_offload(void *context, const char *card)
{
	struct ethtool_value flags = { .cmd = ETHTOOL_GFLAGS };

	if (hf_ethtool_ioctl(card, &flags) && flags.data & ETH_FLAG_LRO)
		tell_fault(context, BAD, HF_HOST_HAS_LRO, card);
}

/* Checks the interface's MTU only: nodes measure that of the path themselves. */
static void look_at_mtu(struct examination *e, const char *interface)
{
	const uint32_t mtu = hf_interface_mtu(interface);

	if (mtu && mtu < TUNNEL_MTU_LEAST)
		tell_fault(e, BAD, HF_HOST_MTU_TOO_SMALL, interface);
	else if (mtu)
		say(e, GOOD, interface, "", "TCP's segments fit its MTU of %u", mtu);
}

static void look_at_tc(struct examination *e, const char *interface)
{
	const enum hf_tc_position place = hf_hooks_find_filters(e->instance, interface);

	e->lacks_program |= place == HF_TC_MISSING;
	if (place == HF_TC_MISSING)
		tell_fault(e, BAD, HF_HOST_FILTERS_GONE, interface);
	else if (place == HF_TC_NOT_FIRST)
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
		tell_fault(context, BAD, HF_HOST_CARD_HIDES_PACKETS, name);
	if (hf_card_tag_trouble(&card, false, command))
		tell_fault(context, BAD, HF_HOST_CARD_STRIPS_TAGS, name);
	if (hf_card_has_lost_frames(&card))
		tell_fault(context, BAD, HF_HOST_VETH_CANNOT_SEND, name);
}

/* With br_netfilter, a bridge applies NAT to the outer packet, and then no more to the inner one.
 */
static void look_at_bridge(struct examination *e, const char *interface)
{
	struct hf_card card;

	hf_card_read(&card, interface);
	if (strcmp(card.driver, "bridge") != 0 || access("/proc/sys/net/bridge", F_OK) < 0)
		return;
	tell_fault(e, e->rules.published.count ? BAD : DOUBTFUL, HF_HOST_BRIDGE_MISSES_NAT,
		   interface);
}

static void look_at_settings(struct examination *e, const char *interface)
{
	struct hf_upper_devices uppers;

	hf_upper_devices_find(&uppers, interface);
	for (uint32_t i = 0; i < uppers.count; i++) {
		/* The kernel would drop packets whose answers leave by another interface. */
		if (hf_ipv4_sysctl_read(uppers.name[i], "rp_filter") == 1)
			tell_fault(e, BAD, HF_HOST_STRICT_RP_FILTER, uppers.name[i]);
		if (!hf_arp_is_quiet(uppers.name[i]))
			tell_fault(e, BAD, HF_HOST_ANSWERS_ARP, uppers.name[i]);
	}
}

static void look_at_interface(void *context, const char *pin)
{
	struct examination *e = context;
	char *name = e->interface[e->interfaces];
	bool is_in_tc;

	if (e->interfaces == HF_HOST_INTERFACES_MAX ||
	    !hf_hooks_parse_bpffs_pin(pin, name, &is_in_tc))
		return;
	e->interfaces++;
	e->is_in_tc = is_in_tc;
	if (!if_nametoindex(name)) {
		tell_fault(e, BAD, HF_HOST_INTERFACE_GONE, name);
		return;
	}
	if (!is_in_tc && !hf_xdp_has_program(if_nametoindex(name)))
		tell_fault(e, BAD, HF_HOST_PROGRAM_GONE, name);
	else
		say(e, GOOD, name, "", "packets in tunnels are taken out%s",
		    is_in_tc ? " by tc" : "");
	if (!is_in_tc && !hf_xdp_is_generic(if_nametoindex(name)))
		hf_card_each(name, look_at_card, e);
	look_at_bridge(e, name);
	look_at_tc(e, name);
	if (!is_in_tc) /* tc takes joined segments */
		hf_card_each(name, look_at_receive_offload, e);
	look_at_settings(e, name);
	look_at_mtu(e, name);
}

void hf_examine_interfaces(struct examination *e)
{
	hf_bpffs_for_each(e->instance, look_at_interface, e);
}
