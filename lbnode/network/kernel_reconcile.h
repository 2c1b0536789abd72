/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Reconciles kernel state that this node needs, and that other programs can change. What Holdfast
 * has set up is restored within about a second, and a strict rp_filter is reported. Only state
 * whose changes netlink reports is checked here; interfaces.h checks the rest. Missing addresses
 * are found by hf_forwarding_missing_addresses().
 */
#ifndef HF_LBNODE_NETWORK_KERNEL_RECONCILE_H
#define HF_LBNODE_NETWORK_KERNEL_RECONCILE_H

#include "lbnode/network/interfaces.h"
#include "lbnode/network/kernel/netlink.h"

struct hf_lbnode;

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

/* Updates the local routes that node.set_up creates, from the previous lbnode's configuration to
 * `next`, which may be NULL. */
void hf_reconcile_set_addresses(const char *instance, const struct hf_config *next);

/* Writes a description of what a strict rp_filter breaks, and the command that loosens it. */
void hf_explain_strict_rp_filter(const char *interface, char text[HF_SETUP_TEXT],
				 char remedy[HF_SETUP_TEXT]);

#endif
