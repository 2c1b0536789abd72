/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The kernel's state that this node needs and others can change. What Holdfast has set up is
 * restored within a second or so, and a strict rp_filter is reported. Only state whose changes the
 * kernel reports is checked here; interfaces.h looks after the rest. Missing addresses are found by
 * hf_forwarding_missing_addresses().
 */
#ifndef HF_LBNODE_NETWORK_KERNEL_RECONCILE_H
#define HF_LBNODE_NETWORK_KERNEL_RECONCILE_H

#include "lbnode/network/interfaces.h"
#include "lbnode/network/kernel/netlink.h"

struct hf_lbnode;

#define HF_SETUP_TEXT 240

struct hf_reconcile {
	struct hf_netlink_changes pending;	      /* since the last look */
	bool has_strict_rp_filter[HF_INTERFACES_MAX]; /* the interface's rp_filter is */
};

/* Notes what the kernel has reported. */
void hf_reconcile_add_changes(struct hf_reconcile *reconcile,
			      const struct hf_netlink_changes *changes);

/* To be called every second or so. Returns what the kernel has reported since the last call. */
struct hf_netlink_changes hf_reconcile_pop_changes(struct hf_reconcile *reconcile);
/* Then looks at the routes, links and settings that may have changed. */
void hf_reconcile_run(struct hf_reconcile *reconcile, const struct hf_netlink_changes *changes,
		      const struct hf_lbnode *lbnode, const struct hf_interfaces *interfaces);

/* Follows node.set_up, from the configuration of the former lbnode to `next`, which may be NULL. */
void hf_reconcile_set_addresses(const char *instance, const struct hf_config *next);

/* Says what a strict rp_filter does, and the command that loosens it. */
void hf_explain_strict_rp_filter(const char *interface, char text[HF_SETUP_TEXT],
				 char remedy[HF_SETUP_TEXT]);

#endif
