// SPDX-License-Identifier: BSD-2-Clause
/* The doctor's checks of the interfaces that tunnels arrive on. */
#include <linux/ethtool.h>
#include <string.h>
#include <unistd.h>

#include "lbhost/setup/manual_setup.h"
#include "lbhost/doctor/examination.h"
#include "lbhost/dataplane/hooks.h"
#include "lib/kernel/uppers.h"
#include "lib/bpf/bpffs.h"
#include "lib/bpf/xdp_link.h"
#include "lib/nic/nic.h"
#include "lib/nic/ethtool.h"
#include "lib/kernel/ipv4_setting.h"

#define TUNNEL_MTU_MIN (1280 + 40 + 12) /* IPv6's minimum MTU, plus IPv6, UDP and GUE */

static void report_fault(struct examination *e, enum severity severity,
			 enum hf_host_fault_code code, const char *interface)
{
	struct hf_host_fault fault = { .code = code };
	char remedy[HF_HOST_FAULT_TEXT];

	snprintf(fault.interface, sizeof(fault.interface), "%.*s", IF_NAMESIZE - 1, interface);
	if (severity == BAD && !e->fault.code)
		e->fault = fault;
	add_finding(e, severity, interface, hf_host_fault_remedy(&fault, remedy), "%s",
		    hf_host_fault_text(&fault));
}

/* Reports large receive offload (LRO) on a physical NIC. A bond can't be asked instead, since it
 * reports LRO even if none of its members has it. */
static void check_lro(void *context, const char *nic)
{
	struct ethtool_value flags = { .cmd = ETHTOOL_GFLAGS };

	if (hf_ethtool_ioctl(nic, &flags) && flags.data & ETH_FLAG_LRO)
		report_fault(context, BAD, HF_HOST_HAS_LRO, nic);
}

/* Checks the interface's MTU only: nodes measure the path's MTU themselves. */
static void check_mtu(struct examination *e, const char *interface)
{
	const uint32_t mtu = hf_interface_mtu(interface);

	if (mtu && mtu < TUNNEL_MTU_MIN)
		report_fault(e, BAD, HF_HOST_MTU_TOO_SMALL, interface);
	else if (mtu)
		add_finding(e, GOOD, interface, "", "TCP's segments fit its MTU of %u", mtu);
}

static void check_tc(struct examination *e, const char *interface)
{
	const enum hf_tc_position position = hf_hooks_find_filters(e->instance, interface);

	e->lacks_tc_program |= position == HF_TC_MISSING;
	if (position == HF_TC_MISSING)
		report_fault(e, BAD, HF_HOST_FILTERS_GONE, interface);
	else if (position == HF_TC_NOT_FIRST)
		add_finding(
			e, DOUBTFUL, interface, "systemctl restart lbhost",
			"another tc program runs before lbhost's, and may keep packets from them");
}

/* Checks the NIC settings that matter only to a native XDP program. */
static void check_nic(void *context, const char *name)
{
	char command[HF_NIC_TEXT_SIZE];
	struct hf_nic nic;

	hf_nic_read(&nic, name);
	if (hf_nic_hides_packets(&nic, command))
		report_fault(context, BAD, HF_HOST_NIC_HIDES_PACKETS, name);
	if (hf_nic_vlan_strip_problem(&nic, false, command))
		report_fault(context, BAD, HF_HOST_NIC_STRIPS_TAGS, name);
	if (hf_nic_has_dropped_xdp_tx(&nic))
		report_fault(context, BAD, HF_HOST_VETH_CANNOT_SEND, name);
}

/* Reports a bridge with br_netfilter loaded. The bridge runs NAT on the outer packet, so the
 * decapsulated packet skips NAT and misses containers' published ports. */
static void check_bridge(struct examination *e, const char *interface)
{
	struct hf_nic nic;

	hf_nic_read(&nic, interface);
	if (strcmp(nic.driver, "bridge") != 0 || access("/proc/sys/net/bridge", F_OK) < 0)
		return;
	report_fault(e, e->rules.published.count ? BAD : DOUBTFUL, HF_HOST_BRIDGE_MISSES_NAT,
		     interface);
}

static void check_sysctls(struct examination *e, const char *interface)
{
	struct hf_upper_devices uppers;

	hf_upper_devices_find(&uppers, interface);
	for (uint32_t i = 0; i < uppers.count; i++) {
		/* With a strict rp_filter, the kernel drops a client's packets if the replies leave
		 * by another interface. */
		if (hf_ipv4_sysctl_read(uppers.name[i], "rp_filter") == 1)
			report_fault(e, BAD, HF_HOST_STRICT_RP_FILTER, uppers.name[i]);
		if (!hf_arp_is_quiet(uppers.name[i]))
			report_fault(e, BAD, HF_HOST_ANSWERS_ARP, uppers.name[i]);
	}
}

static void check_interface(void *context, const char *bpffs_pin)
{
	struct examination *e = context;
	char *name = e->interface[e->interface_count];
	bool is_in_tc;

	if (e->interface_count == HF_HOST_INTERFACES_MAX ||
	    !hf_hooks_parse_bpffs_pin(bpffs_pin, name, &is_in_tc))
		return;
	e->interface_count++;
	e->is_in_tc = is_in_tc;
	if (!if_nametoindex(name)) {
		report_fault(e, BAD, HF_HOST_INTERFACE_GONE, name);
		return;
	}
	if (!is_in_tc && !hf_xdp_has_program(if_nametoindex(name)))
		report_fault(e, BAD, HF_HOST_PROGRAM_GONE, name);
	else
		add_finding(e, GOOD, name, "", "packets in tunnels are taken out%s",
			    is_in_tc ? " by tc" : "");
	if (!is_in_tc && !hf_xdp_is_generic(if_nametoindex(name)))
		hf_nic_for_each(name, check_nic, e);
	check_bridge(e, name);
	check_tc(e, name);
	if (!is_in_tc) /* LRO harms only XDP; tc can handle merged segments */
		hf_nic_for_each(name, check_lro, e);
	check_sysctls(e, name);
	check_mtu(e, name);
}

void hf_examine_interfaces(struct examination *e)
{
	hf_bpffs_for_each(e->instance, check_interface, e);
}
