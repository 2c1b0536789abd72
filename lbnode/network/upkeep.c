// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/network/upkeep.h"

#include <stdio.h>

#include "lbnode/dataplane/lro.h"
#include "lbnode/keep/history.h"
#include "lbnode/lbnode.h"
#include "lib/base/log.h"
#include "lib/config/config.h"
#include "lib/kernel/interface_up.h"
#include "lib/kernel/ipv4_setting.h"
#include "lib/kernel/own_addresses.h"
#include "lib/kernel/repairs.h"

#define STRICT 1 /* rp_filter */

void hf_upkeep_hear(struct hf_upkeep *u, const struct hf_netlink_news *news)
{
	u->news.links_or_neighbours |= news->links_or_neighbours;
	u->news.routes |= news->routes;
	u->news.filters |= news->filters;
	u->news.held |= news->held;
	u->news.settings |= news->settings;
}

/* Sets lbbgp's device up again, which lbbgp has no right to do. While it is down, BIRD announces no
 * VIP. */
static void keep_device_up(const struct hf_config_bgp *bgp)
{
	const char *device = bgp->device;
	char name[HF_REPAIR_NAME];

	if (!bgp->local_as || hf_interface_is_up(device) != 0 || hf_interface_set_up(device) < 0)
		return;
	snprintf(name, sizeof(name), "the device %s", device);
	if (hf_repair_note(name, HF_PUT_BACK, hf_now()))
		hf_warning("somebody had set the device %s down, by which BIRD announces VIPs: it "
			   "is up again",
			   device);
}

static void keep_links(const struct hf_lbnode *lbnode, const struct hf_interfaces *interfaces)
{
	keep_device_up(&lbnode->config->bgp);
	for (uint32_t i = 0; i < interfaces->own_count; i++)
		if (interfaces->mode[i] == HF_CONFIG_XDP_TC && interfaces->attached[i])
			hf_lro_disable_again(lbnode->instance, interfaces->names[i]);
}

/* rp_filter does not see packets that XDP forwards, but it sees gossip and the answers to
 * checks. */
void hf_upkeep_explain_strict(const char *interface, char text[HF_SETUP_TEXT],
			      char remedy[HF_SETUP_TEXT])
{
	snprintf(text, HF_SETUP_TEXT,
		 "%s has a strict rp_filter: gossip and answers to checks are dropped where paths "
		 "are not symmetric, as behind ECMP",
		 interface);
	snprintf(remedy, HF_SETUP_TEXT, "sysctl -w net/ipv4/conf/%s/rp_filter=2", interface);
}

static void look_at_filters(struct hf_upkeep *u, const struct hf_interfaces *interfaces)
{
	char text[HF_SETUP_TEXT], remedy[HF_SETUP_TEXT];

	for (uint32_t i = 0; i < interfaces->own_count; i++) {
		const char *interface = interfaces->names[i];
		const bool was_strict = u->is_strict[i];

		u->is_strict[i] = hf_ipv4_setting(interface, "rp_filter") == STRICT;
		if (!u->is_strict[i] || was_strict)
			continue;
		hf_upkeep_explain_strict(interface, text, remedy);
		hf_warning("%s; `%s`", text, remedy);
	}
}

struct hf_netlink_news hf_upkeep_take_news(struct hf_upkeep *u)
{
	const struct hf_netlink_news news = u->news;

	u->news = (struct hf_netlink_news){ false };
	return news;
}

void hf_upkeep_restore(struct hf_upkeep *u, const struct hf_netlink_news *news,
		       const struct hf_lbnode *lbnode, const struct hf_interfaces *interfaces)
{
	if (news->routes && hf_own_addresses_set(NULL, lbnode->config))
		hf_notice("local routes of node.set_up were missing, and are back");
	if (news->links_or_neighbours)
		keep_links(lbnode, interfaces);
	if (news->settings)
		look_at_filters(u, interfaces);
}

void hf_upkeep_set_addresses(const char *instance, const struct hf_config *next)
{
	const struct hf_config *former = hf_history_load(instance);

	hf_own_addresses_set(former, next);
	hf_config_free(former);
}
