// SPDX-License-Identifier: BSD-2-Clause
/* Checks the node's NICs, even if lbnode does not run: settings with which drivers refuse XDP
 * programs or drop packets that no counter of Holdfast shows, and limits of the cloud. */
#include "lbctl/doctor/nics.h"

#include <stdio.h>
#include <string.h>

#include "lib/base/format.h"
#include "lib/kernel/ipv4_setting.h"
#include "lib/nic/nic.h"

/* the value of chassis_asset_tag on Azure */
#define AZURE_ASSET_TAG "7783-7084-3265-9085-8269-3286-77"

static bool file_contains(const char *path, const char *text)
{
	FILE *file = fopen(path, "r");
	char line[256];
	bool found = false;

	while (file && !found && fgets(line, sizeof(line), file))
		found = strstr(line, text) != NULL;
	if (file)
		fclose(file);
	return found;
}

/* Reports a NIC with fewer queues than CPUs. Some drivers choose the XDP transmit queue by CPU
 * number, and drop packets that a CPU without a queue redirects to them. */
static void check_queues(struct hf_findings *findings, const struct hf_nic *nic)
{
	uint32_t dropping = hf_nic_cpus_dropping_redirects(nic);

	if (!dropping)
		return;
	hf_finding_add(
		findings, HF_HEALTH_BAD, nic->interface,
		nic->processors <= nic->queues_max
			? HF_FORMAT("ethtool -L %s combined %u", nic->interface, nic->processors)
			: HF_FORMAT("Use all %u queues, and let network cards interrupt only the "
				    "first %u processors (/proc/irq/*/smp_affinity_list).",
				    nic->queues_max, nic->queues_max),
		"the driver %s drops packets from other interfaces on %u of %u processors, "
		"which have no queue",
		nic->driver, dropping, nic->processors);
}

struct check {
	struct hf_findings *findings;
	bool is_only_interface;
	const char *mode; /* mode of the XDP program on the NIC, or "" */
};

/* Warns of a driver's drawbacks in native XDP. These are the ones for which `xdp_mode: auto`
 * chooses tc on a new node. */
static void check_driver(const struct check *check, const struct hf_nic *nic)
{
	const char *remedy = "Set node.xdp_mode to tc, and restart lbnode.";

	if (hf_nic_restarts_on_attach(nic) && hf_nic_may_restart_on_replace(nic))
		hf_finding_add(
			check->findings, HF_HEALTH_DOUBTFUL, nic->interface, remedy,
			"the driver %s takes the link down whenever lbnode starts in native XDP",
			nic->driver);
	if ((!check->is_only_interface || nic->shares_bond) && hf_nic_truncates_redirects(nic))
		hf_finding_add(check->findings, HF_HEALTH_DOUBTFUL, nic->interface, remedy,
			       "the driver %s truncates jumbo frames from other interfaces",
			       nic->driver);
}

static void check_nic(void *context, const char *name)
{
	const struct check *check = context;
	bool is_native = strcmp(check->mode, "native") == 0;
	bool is_generic = strcmp(check->mode, "generic") == 0;
	char command[HF_NIC_TEXT_SIZE];
	const char *problem;
	struct hf_nic nic;

	if (strcmp(check->mode, "tc") == 0)
		return;
	hf_nic_read(&nic, name);
	if (!is_generic && hf_nic_hides_packets(&nic, command))
		hf_finding_add(check->findings, HF_HEALTH_BAD, name, command,
			       "with an MTU of %u the driver %s puts packets where no XDP program "
			       "can read them: all are left to the kernel",
			       nic.mtu, nic.driver);
	else if (!is_native && hf_nic_xdp_remedy(&nic, false, command))
		hf_finding_add(check->findings, HF_HEALTH_DOUBTFUL, name, command,
			       "the driver %s refuses XDP programs with an MTU of %u and %u queues",
			       nic.driver, nic.mtu, nic.queues);
	problem = hf_nic_vlan_strip_problem(&nic, is_generic, command);
	if (problem)
		hf_finding_add(check->findings, is_generic ? HF_HEALTH_BAD : HF_HEALTH_DOUBTFUL,
			       name, command, "%s", problem);
	/* The queues matter only for XDP_REDIRECT, which is used if packets can arrive on another
	 * interface, or on another member of a bond. */
	if (!check->is_only_interface || nic.shares_bond)
		check_queues(check->findings, &nic);
	if (is_native)
		check_driver(check, &nic);
}

/* Checks an interface while lbnode does not run. */
static void check_unattached_interface(struct hf_findings *findings, const char *interface,
				       bool is_only_interface)
{
	struct check check = { findings, is_only_interface, "" };
	struct hf_nic nic;

	hf_nic_read(&nic, interface);
	if (nic.driver[0])
		hf_finding_add(findings, HF_HEALTH_GOOD, interface, "", "driver %s, MTU %u",
			       nic.driver, nic.mtu);
	hf_nic_for_each(interface, check_nic, &check);
}

/* Checks the interface of the IPv4 default route, which lbnode uses if none is configured. */
static void check_default_interface(struct hf_findings *findings)
{
	FILE *routes = fopen("/proc/net/route", "r");
	char line[256], interface[IF_NAMESIZE];
	unsigned int destination, mask;

	while (routes && fgets(line, sizeof(line), routes))
		if (sscanf(line, "%15s %x %*x %*x %*d %*d %*d %x", interface, &destination,
			   &mask) == 3 &&
		    !destination && !mask) {
			hf_nic_resolve_vlan_parent(interface);
			check_unattached_interface(findings, interface, true);
		}
	if (routes)
		fclose(routes);
}

static void check_neighbour_limit(struct hf_findings *findings, const struct hf_config *config)
{
	long limit = hf_sysctl_read("/proc/sys/net/ipv4/neigh/default/gc_thresh3", -1);
	uint32_t backends = 0;

	for (uint32_t i = 0; i < config->pool_count; i++)
		backends += config->pools[i].backend_count;
	if (limit < 0 || backends < limit)
		return;
	hf_finding_add(
		findings, HF_HEALTH_DOUBTFUL, "neighbours",
		"sysctl -w net.ipv4.neigh.default.gc_thresh3=16384 "
		"net.ipv6.neigh.default.gc_thresh3=16384",
		"the kernel stores the MAC addresses of %ld neighbours at most, but there are %u "
		"backends: if they share a segment with this node, some get no packets",
		limit, backends);
}

static void check_cloud(struct hf_findings *findings, const struct hf_config *config)
{
	if (!file_contains("/sys/class/dmi/id/chassis_asset_tag", AZURE_ASSET_TAG))
		return;
	for (uint32_t i = 0; i < config->pool_count; i++)
		if (config->pools[i].encapsulation == HF_CONFIG_IPIP)
			hf_finding_add(findings, HF_HEALTH_BAD, config->pools[i].name,
				       "Set the pool's encapsulation to gue.",
				       "this pool uses IPIP, which Azure drops");
}

void hf_doctor_nics(struct hf_findings *findings, const struct hf_config *config,
		    const Holdfast__NodeFacts *facts)
{
	HF_EACH (state, facts, interfaces) {
		struct check check = { findings, facts->n_interfaces == 1, state->mode };

		hf_nic_for_each(state->name, check_nic, &check);
	}
	for (uint32_t i = 0; !facts && config && i < config->node.interface_count; i++)
		check_unattached_interface(findings, config->node.interfaces[i],
					   config->node.interface_count == 1);
	if (!facts && (!config || !config->node.interface_count))
		check_default_interface(findings);
	if (config) {
		check_neighbour_limit(findings, config);
		check_cloud(findings, config);
	}
}
