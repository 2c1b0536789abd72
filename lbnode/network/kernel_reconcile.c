// SPDX-License-Identifier: BSD-2-Clause
/* Restores kernel state that other programs have changed, and warns of a strict rp_filter. That
 * state is: the local routes that make VIPs and tunnel sources local (node.set_up), the device from
 * which BIRD announces VIPs, and LRO, which must stay off in tc mode. Netlink notifications are
 * collected, and processed about once a second. */
#include "lbnode/network/kernel_reconcile.h"

#include <stdio.h>

#include "lbnode/dataplane/lro.h"
#include "lbnode/lbnode.h"
#include "lbnode/persist/saved_config.h"
#include "lib/base/log.h"
#include "lib/config/config.h"
#include "lib/kernel/interface_up.h"
#include "lib/kernel/ipv4_setting.h"
#include "lib/kernel/own_addresses.h"
#include "lib/kernel/repairs.h"

#define RP_FILTER_STRICT 1

void hf_reconcile_add_changes(struct hf_reconcile *reconcile,
			      const struct hf_netlink_changes *changes)
{
	reconcile->pending.links_or_neighbours |= changes->links_or_neighbours;
	reconcile->pending.routes |= changes->routes;
	reconcile->pending.filters |= changes->filters;
	reconcile->pending.expiring_address_gone |= changes->expiring_address_gone;
	reconcile->pending.settings |= changes->settings;
}

/* Brings the device that has the announced VIPs up again. While it is down, BIRD announces no VIP.
 * lbbgp, the daemon that manages the device, lacks the privilege to do this itself. */
static void restore_bgp_device(const struct hf_config_bgp *bgp)
{
	const char *device = bgp->device;
	char name[HF_REPAIR_NAME_SIZE];

	if (!bgp->local_as || hf_interface_is_up(device) != 0 || hf_interface_set_up(device) < 0)
		return;
	snprintf(name, sizeof(name), "the device %s", device);
	if (hf_repair_record(name, HF_REPAIR_RESTORED, hf_now()))
		hf_warning("somebody had set the device %s down, by which BIRD announces VIPs: it "
			   "is up again",
			   device);
}

static void restore_links(const struct hf_lbnode *lbnode, const struct hf_interfaces *interfaces)
{
	restore_bgp_device(&lbnode->config->bgp);
	for (uint32_t i = 0; i < interfaces->nic_count; i++)
		if (interfaces->mode[i] == HF_CONFIG_XDP_TC && interfaces->attached_ifindex[i])
			hf_lro_disable_again(lbnode->instance, interfaces->names[i]);
}

/* Writes what a strict rp_filter breaks, and the command that loosens it. It does not affect
 * packets that XDP forwards, but it does affect the gossip between nodes and the replies to health
 * checks. */
void hf_explain_strict_rp_filter(const char *interface, char text[HF_SETUP_TEXT],
				 char remedy[HF_SETUP_TEXT])
{
	snprintf(text, HF_SETUP_TEXT,
		 "%s has a strict rp_filter: gossip and answers to checks are dropped where paths "
		 "are not symmetric, as behind ECMP",
		 interface);
	snprintf(remedy, HF_SETUP_TEXT, "sysctl -w net/ipv4/conf/%s/rp_filter=2", interface);
}

static void check_rp_filters(struct hf_reconcile *reconcile, const struct hf_interfaces *interfaces)
{
	char text[HF_SETUP_TEXT], remedy[HF_SETUP_TEXT];

	for (uint32_t i = 0; i < interfaces->nic_count; i++) {
		const char *interface = interfaces->names[i];
		const bool was_strict = reconcile->has_strict_rp_filter[i];

		reconcile->has_strict_rp_filter[i] =
			hf_ipv4_sysctl_read(interface, "rp_filter") == RP_FILTER_STRICT;
		if (!reconcile->has_strict_rp_filter[i] || was_strict)
			continue;
		hf_explain_strict_rp_filter(interface, text, remedy);
		hf_warning("%s; `%s`", text, remedy);
	}
}

struct hf_netlink_changes hf_reconcile_pop_changes(struct hf_reconcile *reconcile)
{
	const struct hf_netlink_changes changes = reconcile->pending;

	reconcile->pending = (struct hf_netlink_changes){ false };
	return changes;
}

void hf_reconcile_run(struct hf_reconcile *reconcile, const struct hf_netlink_changes *changes,
		      const struct hf_lbnode *lbnode, const struct hf_interfaces *interfaces)
{
	/* Add any missing local routes. The result says whether there were any. */
	if (changes->routes && hf_own_addresses_set(NULL, lbnode->config))
		hf_notice("local routes of node.set_up were missing, and are back");
	if (changes->links_or_neighbours)
		restore_links(lbnode, interfaces);
	if (changes->settings)
		check_rp_filters(reconcile, interfaces);
}

/* Replaces the local routes of the previous lbnode's saved configuration by those of `next`, which
 * may be NULL. */
void hf_reconcile_set_local_routes(const char *instance, const struct hf_config *next)
{
	const struct hf_config *old_config = hf_saved_config_load(instance);

	hf_own_addresses_set(old_config, next);
	hf_config_free(old_config);
}
