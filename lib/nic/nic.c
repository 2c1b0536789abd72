// SPDX-License-Identifier: BSD-2-Clause
#include "lib/nic/nic.h"

#include <glob.h>
#include <linux/ethtool.h>
#include <stdio.h>
#include <string.h>
#include <sys/utsname.h>
#include <unistd.h>

#include "lib/base/cleanup.h"
#include "lib/base/format.h"
#include "lib/base/log.h"
#include "lib/kernel/netlink.h"
#include "lib/nic/ethtool.h"
#include "lib/nic/veth.h"
#include "lib/nic/xdp_features.h"

static bool is_driver(const struct hf_nic *nic, const char *name)
{
	return strcmp(nic->driver, name) == 0;
}

static uint32_t read_kernel_version(void)
{
	struct utsname name;
	unsigned int major = 0, minor = 0;

	uname(&name);
	sscanf(name.release, "%u.%u", &major, &minor);
	return major * 1000 + minor;
}

static void read_queues(struct hf_nic *nic)
{
	struct ethtool_channels channels = { .cmd = ETHTOOL_GCHANNELS };

	if (!hf_ethtool_ioctl(nic->interface, &channels))
		return;
	nic->queues = channels.combined_count + channels.rx_count;
	nic->queues_max = channels.max_combined ? channels.max_combined : channels.max_rx;
}

static void read_driver(const char *interface, char driver[HF_NIC_DRIVER_SIZE])
{
	struct ethtool_drvinfo info = { .cmd = ETHTOOL_GDRVINFO };

	snprintf(driver, HF_NIC_DRIVER_SIZE, "%s",
		 hf_ethtool_ioctl(interface, &info) ? info.driver : "");
}

/* Whether there are VLANs on the interface, or on the bond or bridge that it is in. */
static bool has_vlans(const char *interface)
{
	char driver[HF_NIC_DRIVER_SIZE];
	glob_t above;
	bool found = false;

	if (glob(HF_FORMAT("/sys/class/net/%s/{.,master}/upper_*", interface), GLOB_BRACE, NULL,
		 &above) == 0)
		for (size_t i = 0; i < above.gl_pathc; i++) {
			read_driver(strstr(above.gl_pathv[i], "upper_") + strlen("upper_"), driver);
			found |= strcmp(driver, HF_VLAN_DRIVER) == 0;
		}
	globfree(&above);
	return found;
}

static void read_mtu_interface(const char *interface, char name[IF_NAMESIZE])
{
	char bond[128];
	ssize_t length;

	length = readlink(HF_FORMAT("/sys/class/net/%s/bonding_slave/../master", interface), bond,
			  sizeof(bond) - 1);
	bond[length > 0 ? length : 0] = '\0';
	snprintf(name, IF_NAMESIZE, "%s", length > 0 ? basename(bond) : interface);
}

static bool strips_vlan_tags(const char *interface)
{
	struct ethtool_value flags = { .cmd = ETHTOOL_GFLAGS };

	return hf_ethtool_ioctl(interface, &flags) && (flags.data & ETH_FLAG_RXVLAN) &&
	       has_vlans(interface);
}

bool hf_nic_is_in_bond(const struct hf_nic *nic)
{
	return strcmp(nic->mtu_interface, nic->interface) != 0;
}

/* Whether the NIC is in a bond that may send its packets through another NIC. In the mode
 * active-backup it does not: packets leave by the NIC on which they have arrived. */
static bool shares_bond(const struct hf_nic *nic)
{
	HF_AUTO_FCLOSE FILE *file = NULL;
	char mode[32];

	if (!hf_nic_is_in_bond(nic))
		return false;
	file = fopen(HF_FORMAT("/sys/class/net/%s/bonding/mode", nic->mtu_interface), "re");
	return !file || fscanf(file, "%31s", mode) != 1 || strcmp(mode, "active-backup") != 0;
}

static void read_xdp_features(struct hf_nic *nic)
{
	uint64_t features = 0;

	nic->reports_xdp = hf_xdp_read_features(if_nametoindex(nic->interface), &features);
	nic->has_xdp = features & HF_XDP_BASIC;
	nic->has_jumbo_xdp = features & HF_XDP_RECEIVES_JUMBO;
	if (is_driver(nic, "veth"))
		hf_veth_read(nic, features);
}

/* Calls `visit` for each lower device whose link in sysfs ("lower_NAME") matches the glob pattern.
 * Returns false if none does. */
static bool visit_lower_devices(const char *pattern, void (*visit)(void *context, const char *nic),
				void *context)
{
	glob_t lowers;
	const bool found = glob(pattern, 0, NULL, &lowers) == 0;

	for (size_t i = 0; found && i < lowers.gl_pathc; i++)
		visit(context, strstr(lowers.gl_pathv[i], "lower_") + strlen("lower_"));
	globfree(&lowers);
	return found;
}

void hf_nic_for_each(const char *interface, void (*visit)(void *context, const char *nic),
		     void *context)
{
	char driver[HF_NIC_DRIVER_SIZE];

	if (visit_lower_devices(HF_FORMAT("/sys/class/net/%s/bonding/../lower_*", interface), visit,
				context))
		return;
	visit(context, interface);
	read_driver(interface, driver);
	if (strcmp(driver, "hv_netvsc") == 0)
		visit_lower_devices(HF_FORMAT("/sys/class/net/%s/lower_*", interface), visit,
				    context);
}

void hf_nic_read(struct hf_nic *nic, const char *interface)
{
	struct ethtool_coalesce coalesce = { .cmd = ETHTOOL_GCOALESCE };

	*nic = (struct hf_nic){ .kernel_version = read_kernel_version() };
	snprintf(nic->interface, sizeof(nic->interface), "%s", interface);
	read_driver(interface, nic->driver);
	nic->mtu = hf_interface_mtu(interface);
	read_mtu_interface(interface, nic->mtu_interface);
	nic->processors = (uint32_t)sysconf(_SC_NPROCESSORS_ONLN);
	read_queues(nic);
	nic->is_striding = is_driver(nic, "mlx5_core") &&
			   hf_ethtool_has_private_flag(interface, "rx_striding_rq");
	/* gve has no headroom in its GQI queue format, which is recognised by the driver refusing
	 * ETHTOOL_GCOALESCE. */
	nic->lacks_headroom = is_driver(nic, "gve") && !hf_ethtool_ioctl(interface, &coalesce);
	nic->strips_vlan_tags = strips_vlan_tags(interface);
	nic->shares_bond = shares_bond(nic);
	read_xdp_features(nic);
}

struct nic_search {
	bool (*test)(const struct hf_nic *nic);
	bool is_found;
};

static void test_nic(void *context, const char *name)
{
	struct nic_search *search = context;
	struct hf_nic nic;

	hf_nic_read(&nic, name);
	search->is_found |= search->test(&nic);
}

bool hf_nic_any_of(const char *interface, bool (*test)(const struct hf_nic *nic))
{
	struct nic_search search = { test, false };

	hf_nic_for_each(interface, test_nic, &search);
	return search.is_found;
}

bool hf_nic_xdp_tx_fails(const char *const *interfaces, uint32_t count)
{
	uint32_t present = 0, unable = 0;

	for (uint32_t i = 0; i < count; i++) {
		if (!hf_netlink_get_ifindex(interfaces[i]))
			continue;
		present++;
		if (!hf_nic_any_of(interfaces[i], hf_nic_drops_xdp_tx))
			continue;
		if (hf_nic_any_of(interfaces[i], hf_nic_has_dropped_xdp_tx))
			return true;
		unable++;
	}
	return present && unable == present;
}

struct drawback_search {
	bool redirects, is_found;
	char *text;
};

static void describe_drawback(void *context, const char *name)
{
	struct drawback_search *search = context;
	struct hf_nic nic;

	hf_nic_read(&nic, name);
	search->is_found |= hf_nic_xdp_drawback(&nic, search->redirects, search->text);
}

bool hf_nic_find_drawback(const char *interface, bool redirects, char text[HF_NIC_TEXT_SIZE])
{
	struct drawback_search search = { redirects, false, text };

	hf_nic_for_each(interface, describe_drawback, &search);
	return search.is_found;
}

static void warn_of_reset(void *context, const char *name)
{
	struct hf_nic nic;

	(void)context;
	hf_nic_read(&nic, name);
	if (hf_nic_restarts_on_attach(&nic))
		hf_warning("the driver of interface %s, %s, restarts the card for native XDP: its "
			   "link may go down for a few seconds",
			   name, nic.driver);
}

void hf_nic_warn_of_reset(const char *interface)
{
	hf_nic_for_each(interface, warn_of_reset, NULL);
}

void hf_nic_resolve_vlan_parent(char interface[IF_NAMESIZE])
{
	struct hf_nic nic;
	glob_t below;

	hf_nic_read(&nic, interface);
	if (strcmp(nic.driver, HF_VLAN_DRIVER) != 0 ||
	    glob(HF_FORMAT("/sys/class/net/%s/lower_*", interface), 0, NULL, &below) != 0)
		return;
	snprintf(interface, IF_NAMESIZE, "%s",
		 strstr(below.gl_pathv[0], "lower_") + strlen("lower_"));
	globfree(&below);
	hf_nic_resolve_vlan_parent(interface);
}
