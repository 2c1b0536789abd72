/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Reconciles kernel state that this node needs, and that other programs can change: local routes
 * for VIPs, the device from which BGP announces them, and disabled LRO. These are restored within
 * about a second. A strict rp_filter is only reported.
 *
 * Only state whose changes netlink reports is checked here; interfaces.h checks the rest.
 * hf_forwarding_missing_addresses() finds missing addresses.
 */
#ifndef HF_LBNODE_NETWORK_KERNEL_RECONCILE_H
#define HF_LBNODE_NETWORK_KERNEL_RECONCILE_H

#include "lbnode/network/interfaces.h"
#include "lbnode/network/kernel/netlink.h"

struct hf_lbnode;

/* Size of a buffer for a problem's description or remedy. */
#define HF_SETUP_TEXT 240

struct hf_reconcile {
	struct hf_netlink_changes pending;	      /* changes reported since the last run */
	bool has_strict_rp_filter[HF_INTERFACES_MAX]; /* for each interface */
};

/* Adds the changes that netlink has reported to the pending ones. */
void hf_reconcile_add_changes(struct hf_reconcile *reconcile,
			      const struct hf_netlink_changes *changes);

/* Returns and clears the pending changes. Call this about once a second. */
struct hf_netlink_changes hf_reconcile_pop_changes(struct hf_reconcile *reconcile);
/* Checks and restores the routes, links and settings that `changes` may have affected. */
void hf_reconcile_run(struct hf_reconcile *reconcile, const struct hf_netlink_changes *changes,
		      const struct hf_lbnode *lbnode, const struct hf_interfaces *interfaces);

/* With node.set_up, lbnode makes VIPs and tunnel sources local, by local routes. This function adds
 * the routes that `next` needs, and removes those that only the previous lbnode's saved
 * configuration needed. If `next` is NULL, it removes them all. */
void hf_reconcile_set_local_routes(const char *instance, const struct hf_config *next);

/* Writes a description of what a strict rp_filter breaks, and the command that loosens it. */
void hf_explain_strict_rp_filter(const char *interface, char text[HF_SETUP_TEXT],
				 char remedy[HF_SETUP_TEXT]);

#endif
