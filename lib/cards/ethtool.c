// SPDX-License-Identifier: BSD-2-Clause
#include "lib/cards/ethtool.h"

#include <ifaddrs.h>
#include <linux/ethtool.h>
#include <linux/if_link.h>
#include <linux/sockios.h>
#include <net/if.h>
#include <netpacket/packet.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include "lib/kernel/interface_up.h"

#define COUNTERS_MAX 65536

bool hf_ethtool(const char *interface, void *command)
{
	struct ifreq request = { .ifr_data = command };

	return hf_interface_call(interface, SIOCETHTOOL, &request) == 0;
}

uint32_t hf_interface_mtu(const char *interface)
{
	struct ifreq request = { .ifr_mtu = 0 };

	return hf_interface_call(interface, SIOCGIFMTU, &request) ? 0 : (uint32_t)request.ifr_mtu;
}

/* Such counters are, for veth: xdp_tx_errors, xdp_xmit_errors; virtio_net: xdp_tx_drops; mlx5:
 * xdp_tx_full, xdp_tx_err; ena: xdp_..._err; vmxnet3: xdp xmit err. Packets that a program drops
 * itself are counted as xdp_drop or xdp_drops. */
bool hf_ethtool_is_xdp_error(const char *name)
{
	const char *xdp = strstr(name, "xdp");

	return xdp && (strstr(xdp, "err") || strstr(xdp, "full") || strstr(xdp, "tx_drop"));
}

/* Returns the number of names in one of the driver's string sets. */
static uint32_t count_names(const char *interface, enum ethtool_stringset set)
{
	union {
		struct ethtool_sset_info info;
		uint32_t words[sizeof(struct ethtool_sset_info) / sizeof(uint32_t) + 1];
	} sets = { .info = { .cmd = ETHTOOL_GSSET_INFO, .sset_mask = 1ULL << set } };
	uint32_t *count = sets.info.data;

	return hf_ethtool(interface, &sets) && sets.info.sset_mask && *count <= COUNTERS_MAX
		       ? *count
		       : 0;
}

int64_t hf_ethtool_xdp_errors(const char *interface)
{
	uint32_t count = count_names(interface, ETH_SS_STATS);
	struct ethtool_gstrings *names =
		calloc(1, sizeof(*names) + (size_t)count * ETH_GSTRING_LEN + 1);
	struct ethtool_stats *values = calloc(1, sizeof(*values) + count * sizeof(uint64_t));
	int64_t sum = -1;

	if (count && names && values) {
		*names = (struct ethtool_gstrings){ ETHTOOL_GSTRINGS, ETH_SS_STATS, count };
		*values = (struct ethtool_stats){ ETHTOOL_GSTATS, count };
		if (hf_ethtool(interface, names) && hf_ethtool(interface, values))
			sum = 0;
	}
	for (uint32_t i = 0; i < count && sum >= 0; i++) {
		char name[ETH_GSTRING_LEN + 1] = "";

		memcpy(name, names->data + (size_t)i * ETH_GSTRING_LEN, ETH_GSTRING_LEN);
		if (hf_ethtool_is_xdp_error(name))
			sum += (int64_t)values->data[i];
	}
	free(names);
	free(values);
	return sum;
}

bool hf_ethtool_private_flag(const char *interface, const char *flag)
{
	uint32_t count = count_names(interface, ETH_SS_PRIV_FLAGS);
	struct ethtool_gstrings *names =
		calloc(1, sizeof(*names) + (size_t)count * ETH_GSTRING_LEN + 1);
	struct ethtool_value flags = { .cmd = ETHTOOL_GPFLAGS };
	bool is_set = false;

	if (names)
		*names = (struct ethtool_gstrings){ ETHTOOL_GSTRINGS, ETH_SS_PRIV_FLAGS, count };
	if (count && names && hf_ethtool(interface, names) && hf_ethtool(interface, &flags))
		for (uint32_t i = 0; i < count && i < 32; i++)
			is_set |= (flags.data >> i & 1) &&
				  strncmp((char *)names->data + (size_t)i * ETH_GSTRING_LEN, flag,
					  ETH_GSTRING_LEN) == 0;
	free(names);
	return is_set;
}

int64_t hf_ethtool_missed(const char *interface)
{
	struct ifaddrs *all = NULL;
	int64_t missed = -1;

	if (getifaddrs(&all) < 0)
		return -1;
	for (const struct ifaddrs *i = all; i; i = i->ifa_next)
		if (i->ifa_addr && i->ifa_addr->sa_family == AF_PACKET && i->ifa_data &&
		    strcmp(i->ifa_name, interface) == 0)
			missed = ((const struct rtnl_link_stats *)i->ifa_data)->rx_missed_errors;
	freeifaddrs(all);
	return missed;
}
