// SPDX-License-Identifier: BSD-2-Clause
#include "lib/nic/other_nics.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/rtnetlink.h>
#include <net/if_arp.h>
#include <netinet/in.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "lib/base/cleanup.h"
#include "lib/base/format.h"
#include "lib/base/log.h"
#include "lib/kernel/interface_changes.h"
#include "lib/kernel/ipv4_setting.h"
#include "lib/kernel/netlink.h"
#include "lib/kernel/subnet.h"
#include "lib/kernel/uppers.h"

#define NICS_MAX 64

/* Values of the sysctl arp_ignore. With 1, a NIC answers only for its own addresses. With 3 it
 * answers for those of all devices, but not for local routes, which is how a backend has its
 * VIPs. */
#define ONLY_OWN_ADDRESSES 1
#define ONLY_ADDRESSES	   3

#define SETTING(interface, name) HF_FORMAT("/proc/sys/net/ipv4/conf/%s/%s", interface, name)

struct nic_search {
	const char *const *own;
	uint32_t own_count;
	/* If this host is a container: the id of the network namespace to which its own veths lead.
	 * Other veths that lead there count as NICs. Otherwise -1. */
	int outer_netns;
	char name[NICS_MAX][IF_NAMESIZE];
	uint32_t count;
	const struct ifaddrs *addresses; /* all addresses of the host */
};

static bool is_own(const struct nic_search *s, const char *name)
{
	for (uint32_t i = 0; i < s->own_count; i++)
		if (strcmp(s->own[i], name) == 0)
			return true;
	return false;
}

/* Adds a link to the list if it is another NIC. Physical NICs are recognised by having no
 * IFLA_INFO_KIND, which only virtual devices have. */
static int parse_link(const struct nlmsghdr *message, void *context)
{
	const struct nlattr *a[IFLA_MAX + 1] = { 0 }, *info[IFLA_INFO_MAX + 1] = { 0 };
	const struct ifinfomsg *link = mnl_nlmsg_get_payload(message);
	struct nic_search *s = context;
	const char *name;
	int peer;

	hf_netlink_parse_attrs(message, sizeof(*link), a, IFLA_MAX);
	if (link->ifi_type != ARPHRD_ETHER || !a[IFLA_IFNAME])
		return MNL_CB_OK;
	if (a[IFLA_LINKINFO])
		hf_netlink_parse_nested(a[IFLA_LINKINFO], info, IFLA_INFO_MAX);
	name = mnl_attr_get_str(a[IFLA_IFNAME]);
	peer = a[IFLA_LINK_NETNSID] ? (int)mnl_attr_get_u32(a[IFLA_LINK_NETNSID]) : -1;
	if (is_own(s, name))
		s->outer_netns = peer;
	else if (s->count < NICS_MAX &&
		 (!info[IFLA_INFO_KIND] || (peer >= 0 && peer == s->outer_netns)))
		snprintf(s->name[s->count++], IF_NAMESIZE, "%s", name);
	return MNL_CB_OK;
}

static void find_nics(struct nic_search *s)
{
	char buffer[256] __attribute__((aligned(8)));
	struct nlmsghdr *request = mnl_nlmsg_put_header(buffer);

	request->nlmsg_type = RTM_GETLINK;
	request->nlmsg_flags = NLM_F_REQUEST | NLM_F_DUMP;
	mnl_nlmsg_put_extra_header(request, sizeof(struct ifinfomsg));
	mnl_attr_put_u32(request, IFLA_EXT_MASK, RTEXT_FILTER_SKIP_STATS);
	for (int i = 0, err = -EINTR; i < HF_NETLINK_DUMP_TRIES && err == -EINTR; i++) {
		s->count = 0;
		err = hf_netlink_request(NETLINK_ROUTE, request, parse_link, s);
	}
}

static bool write_setting(const char *interface, const char *name, int value)
{
	HF_AUTO_CLOSE int fd = open(SETTING(interface, name), O_WRONLY | O_CLOEXEC);

	return fd >= 0 && dprintf(fd, "%d", value) > 0;
}

/* Sets one of the interface's sysctls, and records the change so that it can be undone. A value
 * other than 0 that somebody else has set is left alone. */
static void ensure_setting(const char *instance, const char *interface, uint32_t ifindex,
			   const char *name, int value)
{
	const int old_value = hf_sysctl_read(SETTING(interface, name), 0);
	const bool is_ours = hf_interface_change_is_recorded(instance, name, ifindex);

	if (hf_sysctl_read(SETTING("all", name), 0))
		value = 0; /* `all` is set already, and a higher value here would override it */
	if (old_value == value || (old_value && !is_ours))
		return;
	if (value)
		hf_interface_change_record(instance, name, ifindex);
	else
		hf_interface_change_forget(instance, name, ifindex);
	if (write_setting(interface, name, value))
		hf_info("net/ipv4/conf/%s/%s is %d (was %d)", interface, name, value, old_value);
	else if (!is_ours)
		hf_warning("can't keep interface %s from answering ARP requests for VIPs: %s; "
			   "`sysctl -w net/ipv4/conf/%s/%s=%d`",
			   interface, strerror(errno), interface, name, value);
}

/* Whether the address is on this interface. getifaddrs() may give a label such as "eth1:0" in place
 * of the name. */
static bool is_address_of(const struct ifaddrs *entry, const char *interface)
{
	const size_t length = strcspn(entry->ifa_name, ":");

	return length == strlen(interface) && strncmp(entry->ifa_name, interface, length) == 0;
}

/* What the addresses of the host's other devices require of the ARP replies of a NIC, on one of its
 * subnets. If several values apply, the highest wins. */
enum neighbours {
	NEED_NOTHING,
	/* The NIC must also answer for another device's address: one on the loopback device, or a
	 * single address (/32) inside the NIC's subnet. */
	NEED_OTHER_ADDRESSES,
	REACH_OTHER_NIC, /* another NIC has that subnet, too */
};

static enum neighbours classify_subnet(const struct ifaddrs *all, const char *nic,
				       const struct hf_prefix *subnet)
{
	enum neighbours found = NEED_NOTHING;
	struct hf_address address;
	struct hf_prefix other;

	for (const struct ifaddrs *i = all; i; i = i->ifa_next) {
		if (!hf_subnet_read(i, &address, &other) || address.family != 4 ||
		    is_address_of(i, nic) ||
		    ntohl(address.word[0]) >> IN_CLASSA_NSHIFT == IN_LOOPBACKNET)
			continue;
		if (!(i->ifa_flags & IFF_LOOPBACK) && !hf_prefix_contains(subnet, &address))
			continue;
		if (!(i->ifa_flags & (IFF_LOOPBACK | IFF_NOARP)) && !hf_prefix_is_host(&other))
			return REACH_OTHER_NIC;
		found = NEED_OTHER_ADDRESSES;
	}
	return found;
}

static bool serves_other_addresses(const struct ifaddrs *all, const char *nic)
{
	enum neighbours strongest = NEED_NOTHING;
	struct hf_address address;
	struct hf_prefix subnet;

	for (const struct ifaddrs *i = all; i; i = i->ifa_next) {
		enum neighbours found;

		if (!is_address_of(i, nic) || !hf_subnet_read(i, &address, &subnet) ||
		    address.family != 4)
			continue;
		found = classify_subnet(all, nic, &subnet);
		strongest = MAX(strongest, found);
	}
	return strongest == NEED_OTHER_ADDRESSES;
}

static void suppress_arp(const char *instance, const struct nic_search *s, const char *interface,
			 uint32_t ifindex)
{
	ensure_setting(instance, interface, ifindex, "arp_ignore",
		       serves_other_addresses(s->addresses, interface) ? ONLY_ADDRESSES
								       : ONLY_OWN_ADDRESSES);
	ensure_setting(instance, interface, ifindex, "arp_filter",
		       hf_interface_change_is_recorded(instance, "arp_ignore", ifindex) &&
			       hf_ipv4_sysctl_read(interface, "arp_ignore") == ONLY_ADDRESSES);
}

/* Suppresses ARP replies on a NIC and on the devices above it, and returns their number. A NIC
 * below one of the instance's own bonds or bridges is left alone. */
static uint32_t suppress_arp_on_nic(const char *instance, const struct nic_search *s,
				    const char *nic)
{
	struct hf_upper_devices uppers;

	hf_upper_devices_find(&uppers, nic);
	for (uint32_t i = 0; i < uppers.count; i++)
		if (is_own(s, uppers.name[i]))
			return 0;
	for (uint32_t i = 0; i < uppers.count; i++)
		suppress_arp(instance, s, uppers.name[i], uppers.index[i]);
	return uppers.count;
}

uint32_t hf_other_nics_suppress_arp(const char *instance, const char *const *interfaces,
				    uint32_t count)
{
	struct nic_search search = { interfaces, count, .outer_netns = -1 };
	HF_AUTO_FREEIFADDRS struct ifaddrs *addresses = NULL;
	uint32_t found = 0;

	find_nics(&search);
	/* In a container, list again: veths that came before our own were skipped, since
	 * outer_netns was not known yet. */
	if (search.outer_netns >= 0)
		find_nics(&search);
	if (!search.count || getifaddrs(&addresses) < 0)
		return 0;
	search.addresses = addresses;
	for (uint32_t i = 0; i < search.count; i++)
		found += suppress_arp_on_nic(instance, &search, search.name[i]);
	return found;
}

static void undo_arp_ignore(const char *interface)
{
	write_setting(interface, "arp_ignore", 0);
}

static void undo_arp_filter(const char *interface)
{
	write_setting(interface, "arp_filter", 0);
}

void hf_other_nics_restore_arp(const char *instance)
{
	hf_interface_changes_undo(instance, "arp_ignore", undo_arp_ignore);
	hf_interface_changes_undo(instance, "arp_filter", undo_arp_filter);
}
