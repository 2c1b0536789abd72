// SPDX-License-Identifier: BSD-2-Clause
#include "lib/nic/ethtool.h"

#include <ifaddrs.h>
#include <linux/ethtool.h>
#include <linux/if_link.h>
#include <linux/sockios.h>
#include <net/if.h>
#include <netpacket/packet.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>

#include "lib/kernel/interface_up.h"

/* Enough for 131,000 counter names, more than any NIC is known to have. */
#define ANSWER_SIZE ((size_t)4 << 20)

bool hf_ethtool_ioctl(const char *interface, void *command)
{
	struct ifreq request = { .ifr_data = command };

	return hf_interface_ioctl(interface, SIOCETHTOOL, &request) == 0;
}

uint32_t hf_interface_mtu(const char *interface)
{
	struct ifreq request = { .ifr_mtu = 0 };

	return hf_interface_ioctl(interface, SIOCGIFMTU, &request) ? 0 : (uint32_t)request.ifr_mtu;
}

/* The counters of XDP send errors are, for veth: xdp_tx_errors, xdp_xmit_errors; virtio_net:
 * xdp_tx_drops; mlx5: xdp_tx_full, xdp_tx_err; ena: xdp_..._err; vmxnet3: xdp xmit err. Packets
 * that a program drops itself are counted as xdp_drop or xdp_drops. */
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

	return hf_ethtool_ioctl(interface, &sets) && sets.info.sset_mask ? *count : 0;
}

/*
 * Allocates a buffer for an ethtool reply, or returns NULL. Older kernels ignore the size in the
 * request, and write as many names or values as the driver has at that moment. So the buffer is
 * very large, and followed by guard pages, at which an overflow fails with an error. Only pages
 * that are written use memory.
 */
static void *map_answer(void)
{
	void *answer = mmap(NULL, 2 * ANSWER_SIZE, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);

	if (answer == MAP_FAILED)
		return NULL;
	if (mprotect(answer, ANSWER_SIZE, PROT_READ | PROT_WRITE) == 0)
		return answer;
	munmap(answer, 2 * ANSWER_SIZE);
	return NULL;
}

static void unmap_answer(void *answer)
{
	if (answer)
		munmap(answer, 2 * ANSWER_SIZE);
}

/* Reads the names in one of the driver's string sets. Returns false if the set is empty, or if its
 * size has changed during the call. */
static bool read_names(const char *interface, enum ethtool_stringset set,
		       struct ethtool_gstrings *names)
{
	const uint32_t count = count_names(interface, set);

	*names = (struct ethtool_gstrings){ ETHTOOL_GSTRINGS, set, count };
	return count && hf_ethtool_ioctl(interface, names) && names->len == count;
}

static bool read_values(const char *interface, uint32_t count, struct ethtool_stats *values)
{
	*values = (struct ethtool_stats){ ETHTOOL_GSTATS, count };
	return hf_ethtool_ioctl(interface, values) && values->n_stats == count;
}

int64_t hf_ethtool_sum_counters(const char *interface, bool (*is_wanted)(const char *name))
{
	struct ethtool_gstrings *names = map_answer();
	struct ethtool_stats *values = map_answer();
	int64_t sum = -1;

	if (names && values && read_names(interface, ETH_SS_STATS, names) &&
	    read_values(interface, names->len, values))
		sum = 0;
	for (uint32_t i = 0; sum >= 0 && i < names->len; i++) {
		char name[ETH_GSTRING_LEN + 1] = "";

		memcpy(name, names->data + (size_t)i * ETH_GSTRING_LEN, ETH_GSTRING_LEN);
		if (is_wanted(name))
			sum += (int64_t)values->data[i];
	}
	unmap_answer(names);
	unmap_answer(values);
	return sum;
}

int64_t hf_ethtool_xdp_errors(const char *interface)
{
	return hf_ethtool_sum_counters(interface, hf_ethtool_is_xdp_error);
}

bool hf_ethtool_has_private_flag(const char *interface, const char *flag)
{
	struct ethtool_gstrings *names = map_answer();
	struct ethtool_value flags = { .cmd = ETHTOOL_GPFLAGS };
	bool is_set = false;

	if (names && read_names(interface, ETH_SS_PRIV_FLAGS, names) &&
	    hf_ethtool_ioctl(interface, &flags))
		for (uint32_t i = 0; i < names->len && i < 32; i++)
			is_set |= (flags.data >> i & 1) &&
				  strncmp((char *)names->data + (size_t)i * ETH_GSTRING_LEN, flag,
					  ETH_GSTRING_LEN) == 0;
	unmap_answer(names);
	return is_set;
}

int64_t hf_ethtool_rx_missed(const char *interface)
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
