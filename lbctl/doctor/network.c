// SPDX-License-Identifier: BSD-2-Clause
/* Checks the node's interfaces and addresses, and the MTU of the paths to backends. */
#include "lbctl/doctor/network.h"

#include <linux/ethtool.h>
#include <net/if.h>
#include <stdio.h>
#include <string.h>

#include "lbctl/problems/find.h"
#include "lib/base/format.h"
#include "lib/kernel/ipv4_setting.h"
#include "lib/kernel/next_hop.h"
#include "lib/kernel/own_addresses.h"
#include "lib/nic/ethtool.h"
#include "lib/nic/nic.h"

#define CLIENT_MTU    1500 /* the largest packets that clients send */
#define OVERHEAD_IPV4 20
#define OVERHEAD_IPV6 40
#define OVERHEAD_GUE  12 /* UDP and GUE */
#define PATHS_MAX     64 /* only the paths to this many backends are checked */

/* Reports large receive offload (LRO) on a physical NIC. A bond can't be asked instead, since it
 * reports LRO even if its members don't support it. */
static void check_lro(void *findings, const char *nic)
{
	struct ethtool_value flags = { .cmd = ETHTOOL_GFLAGS };

	if (!hf_ethtool_ioctl(nic, &flags) || !(flags.data & ETH_FLAG_LRO))
		return;
	hf_finding_add(
		findings, HF_HEALTH_BAD, nic, HF_FORMAT("ethtool -K %s lro off", nic),
		"large receive offload (LRO) is on, and makes packets that XDP can't forward");
}

/* Checks that there is a route to the backend, and that its MTU fits a client's largest packet plus
 * the tunnel's headers. */
static void check_path(struct hf_findings *findings, const struct hf_config_pool *pool,
		       const struct hf_config_backend *backend, bool has_lbhost)
{
	const bool is_direct = hf_config_backend_encapsulation(pool, backend) == HF_CONFIG_DIRECT;
	struct hf_next_hop hop;
	bool is_reached = hf_next_hop_find(&backend->address, NULL, &hop) == 0;
	uint32_t needed =
		CLIENT_MTU + (backend->address.family == 4 ? OVERHEAD_IPV4 : OVERHEAD_IPV6) +
		(hf_config_backend_encapsulation(pool, backend) == HF_CONFIG_GUE ? OVERHEAD_GUE
										 : 0);
	const char *subject = HF_FORMAT("%.30s/%.40s", pool->name, backend->name);

	if (!is_reached)
		hf_finding_add(findings, HF_HEALTH_BAD, subject,
			       HF_FORMAT("ip route get %s", HF_ADDRESS_STR(&backend->address)),
			       "there is no route to it");
	else if (is_direct && !hf_next_hop_is_local(&backend->address) &&
		 !hf_next_hop_is_neighbour(&backend->address))
		hf_finding_add(findings, HF_HEALTH_BAD, subject, HF_OFF_LINK_REMEDY,
			       "it " HF_OFF_LINK);
	else if (is_direct)
		return;
	else if (hop.mtu < needed && (pool->last_chance || has_lbhost))
		hf_finding_add(findings, HF_HEALTH_GOOD, subject, "",
			       "lbhost fits TCP to the tunnel, whose MTU by %s is %u",
			       hop.interface, hop.mtu);
	else if (hop.mtu < needed)
		hf_finding_add(
			findings, HF_HEALTH_DOUBTFUL, subject,
			HF_FORMAT("Raise the MTU of the whole path to %u; or run lbhost on the "
				  "backends, and set the pool's last_chance to true.",
				  needed),
			"MTU %u by %s is less than %u, a client's largest packet in a tunnel: "
			"clients that send such packets are told to send smaller ones",
			hop.mtu, hop.interface, needed);
}

/* Warns of a strict rp_filter. On asymmetric paths it drops gossip and replies to health checks,
 * although XDP still forwards clients' packets. */
static void check_rp_filter(struct hf_findings *findings, const char *interface)
{
	const bool is_for_all = hf_ipv4_sysctl_read("all", "rp_filter") == 1;

	if (hf_ipv4_sysctl_read(interface, "rp_filter") != 1)
		return;
	hf_finding_add(
		findings, HF_HEALTH_DOUBTFUL, "rp_filter",
		HF_FORMAT("sysctl -w net/ipv4/conf/%s/rp_filter=2", is_for_all ? "all" : interface),
		"is strict on %s: gossip and answers to checks are dropped where paths are "
		"not symmetric, as behind ECMP",
		is_for_all ? "all interfaces" : interface);
}

static void check_interface(struct hf_findings *findings, const Holdfast__InterfaceState *state)
{
	struct ethtool_drvinfo driver = { .cmd = ETHTOOL_GDRVINFO };
	struct ethtool_value link = { .cmd = ETHTOOL_GLINK };
	const char *interface = state->name, *mode = state->mode;
	bool generic = strcmp(mode, "generic") == 0;

	if (!if_nametoindex(interface)) {
		hf_finding_add(findings, HF_HEALTH_BAD, interface,
			       "Name one that `ip link` lists in node.interfaces.",
			       "there is no such interface");
		return;
	}
	if (!hf_ethtool_ioctl(interface, &driver))
		snprintf(driver.driver, sizeof(driver.driver), "unknown");
	if (hf_ethtool_ioctl(interface, &link) && !link.data)
		hf_finding_add(findings, HF_HEALTH_BAD, interface,
			       "Look at its cable, and at the switch.", "it has no link");
	if (!mode[0])
		hf_finding_add(findings, HF_HEALTH_BAD, interface, "journalctl -u lbnode",
			       "no XDP program is on it (driver %s)", driver.driver);
	else if (strcmp(mode, "tc") == 0)
		hf_finding_add(findings, HF_HEALTH_GOOD, interface, "", "driver %s, tc%s%s",
			       driver.driver, state->why_tc[0] ? ", because " : "", state->why_tc);
	else if (state->cannot_send)
		hf_finding_add(
			findings, HF_HEALTH_BAD, interface,
			"Set node.xdp_mode to tc, and restart lbnode.",
			"driver veth, XDP native, but its other end takes no packets from XDP");
	else
		hf_finding_add(findings, generic ? HF_HEALTH_DOUBTFUL : HF_HEALTH_GOOD, interface,
			       generic ? "Remove node.xdp_mode, and restart lbnode." : "",
			       "driver %s, XDP %s", driver.driver,
			       generic ? "generic, which is several times slower" : "native");
	hf_nic_for_each(interface, check_lro, findings);
	check_rp_filter(findings, interface);
}

static void check_addresses(struct hf_findings *findings, const struct hf_config *config,
			    const struct hf_cluster *cluster)
{
	struct hf_missing_address missing[HF_MISSING_ADDRESSES_MAX];
	uint32_t count = hf_own_addresses_find_missing(config, missing);

	for (uint32_t i = 0; i < count; i++) {
		char address[HF_ADDRESS_TEXT], command[80];
		const char *consequence = hf_describe_missing_address(
			hf_prefix_format(&missing[i].address, address), missing[i].is_vip, command);
		const struct hf_node *rival =
			missing[i].is_vip ? NULL
					  : hf_find_node_sharing_address(
						    cluster, hf_cluster_local(cluster), address);

		if (rival)
			hf_finding_add(findings, HF_HEALTH_BAD, address,
				       "Give each node its own node.addresses, and reload.",
				       "it is in node.addresses of %s, too", rival->name);
		else
			hf_finding_add(findings, HF_HEALTH_DOUBTFUL, address, command, "%s",
				       consequence);
	}
}

static bool can_return_packets(const struct hf_node *n, const struct hf_config_backend *backend)
{
	for (size_t i = 0; n && n->backends && i < n->backends->n_backends; i++)
		if (strcmp(n->backends->backends[i]->name, backend->name) == 0)
			return n->backends->backends[i]->returns;
	return false;
}

void hf_doctor_network(struct hf_findings *findings, const struct hf_config *config,
		       const Holdfast__NodeFacts *facts, const struct hf_cluster *cluster)
{
	uint32_t paths = 0;

	/* Check the interfaces that lbnode reports, since it may have chosen them itself. */
	HF_EACH (interface, facts, interfaces)
		check_interface(findings, interface);
	if (config)
		check_addresses(findings, config, cluster);
	for (uint32_t p = 0; config && p < config->pool_count; p++)
		for (uint32_t b = 0; b < config->pools[p].backend_count && paths < PATHS_MAX;
		     b++, paths++)
			check_path(findings, &config->pools[p], &config->pools[p].backends[b],
				   can_return_packets(hf_cluster_local(cluster),
						      &config->pools[p].backends[b]));
}
