// SPDX-License-Identifier: BSD-2-Clause
#include "lib/other_cards.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/rtnetlink.h>
#include <net/if_arp.h>
#include <string.h>
#include <unistd.h>

#include "lib/ask_kernel.h"
#include "lib/cleanup.h"
#include "lib/format.h"
#include "lib/interface_changes.h"
#include "lib/ipv4_setting.h"
#include "lib/log.h"
#include "lib/uppers.h"

#define CARDS_MAX 64

struct card_search {
	const char *const *own;
	uint32_t own_count;
	int outside; /* if this host is a container: the namespace to which its own veths lead */
	char name[CARDS_MAX][IF_NAMESIZE];
	uint32_t count;
};

static bool is_own(const struct card_search *s, const char *name)
{
	for (uint32_t i = 0; i < s->own_count; i++)
		if (strcmp(s->own[i], name) == 0)
			return true;
	return false;
}

/* Only virtual devices have a kind. */
static int take_card(const struct nlmsghdr *message, void *context)
{
	const struct nlattr *a[IFLA_MAX + 1] = { 0 }, *info[IFLA_INFO_MAX + 1] = { 0 };
	const struct ifinfomsg *link = mnl_nlmsg_get_payload(message);
	struct card_search *s = context;
	const char *name;
	int peer;

	hf_attributes(message, sizeof(*link), a, IFLA_MAX);
	if (link->ifi_type != ARPHRD_ETHER || !a[IFLA_IFNAME])
		return MNL_CB_OK;
	if (a[IFLA_LINKINFO])
		hf_attributes_in(a[IFLA_LINKINFO], info, IFLA_INFO_MAX);
	name = mnl_attr_get_str(a[IFLA_IFNAME]);
	peer = a[IFLA_LINK_NETNSID] ? (int)mnl_attr_get_u32(a[IFLA_LINK_NETNSID]) : -1;
	if (is_own(s, name))
		s->outside = peer;
	else if (s->count < CARDS_MAX &&
		 (!info[IFLA_INFO_KIND] || (peer >= 0 && peer == s->outside)))
		snprintf(s->name[s->count++], IF_NAMESIZE, "%s", name);
	return MNL_CB_OK;
}

static void find_cards(struct card_search *s)
{
	char room[256] __attribute__((aligned(8)));
	struct nlmsghdr *request = mnl_nlmsg_put_header(room);

	request->nlmsg_type = RTM_GETLINK;
	request->nlmsg_flags = NLM_F_REQUEST | NLM_F_DUMP;
	mnl_nlmsg_put_extra_header(request, sizeof(struct ifinfomsg));
	mnl_attr_put_u32(request, IFLA_EXT_MASK, RTEXT_FILTER_SKIP_STATS);
	s->count = 0;
	hf_ask_kernel(NETLINK_ROUTE, request, take_card, s);
}

static bool set_arp_ignore(const char *interface, const char *value)
{
	HF_CLOSED int fd = open(HF_FORMAT("/proc/sys/net/ipv4/conf/%s/arp_ignore", interface),
				O_WRONLY | O_CLOEXEC);

	return fd >= 0 && write(fd, value, strlen(value)) > 0;
}

static void silence(const char *instance, const char *interface, uint32_t ifindex)
{
	bool is_new;

	if (hf_ipv4_setting(interface, "arp_ignore"))
		return;
	is_new = hf_interface_change_note(instance, "arp_ignore", ifindex);
	if (set_arp_ignore(interface, "1"))
		hf_notice("net/ipv4/conf/%s/arp_ignore is 1 (was 0)", interface);
	else if (is_new)
		hf_warning("can't keep interface %s from answering ARP requests for VIPs: %s; "
			   "`sysctl -w net/ipv4/conf/%s/arp_ignore=1`",
			   interface, strerror(errno), interface);
}

/* A card below an own bond or bridge is not another one. */
static uint32_t silence_card(const char *instance, const struct card_search *s, const char *card)
{
	struct hf_uppers uppers;

	hf_uppers_find(&uppers, card);
	for (uint32_t i = 0; i < uppers.count; i++)
		if (is_own(s, uppers.name[i]))
			return 0;
	for (uint32_t i = 0; i < uppers.count; i++)
		silence(instance, uppers.name[i], uppers.index[i]);
	return uppers.count;
}

uint32_t hf_other_cards_silence(const char *instance, const char *const *interfaces, uint32_t count)
{
	struct card_search search = { interfaces, count, .outside = -1 };
	uint32_t found = 0;

	find_cards(&search);
	if (search.outside >= 0) /* some veths may have come before the own one */
		find_cards(&search);
	for (uint32_t i = 0; i < search.count; i++)
		found += silence_card(instance, &search, search.name[i]);
	return found;
}

static void let_answer(const char *interface)
{
	set_arp_ignore(interface, "0");
}

void hf_other_cards_restore(const char *instance)
{
	hf_interface_changes_undo(instance, "arp_ignore", let_answer);
}
