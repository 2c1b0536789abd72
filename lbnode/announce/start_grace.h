/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A grace period that keeps a restarting lbnode's addresses from moving to other nodes. lbnode adds
 * VIPs and virtual next hops (gateway addresses for routers) to its interfaces with a lifetime of
 * bgp.lease_time, and keeps renewing them. A start can take longer than that, while the kernel
 * verifies the BPF programs. The previous process's data plane forwards meanwhile, so the addresses
 * should stay.
 *
 * Only the first start after a working lbnode gets the grace period. Otherwise an lbnode in a crash
 * loop would keep other nodes from taking over the addresses.
 */
#ifndef HF_LBNODE_START_GRACE_H
#define HF_LBNODE_START_GRACE_H

#include <stdbool.h>

struct hf_config;
struct hf_netlink;

/* Extends the lifetime of the addresses that the previous process left on the interfaces. Returns
 * whether it has extended any. If so, call hf_start_grace_end(), which restores the normal
 * lifetime, when the start has failed or succeeded. */
bool hf_start_grace_begin(const char *instance, const struct hf_config *config,
			  struct hf_netlink *netlink);
void hf_start_grace_end(const struct hf_config *config, struct hf_netlink *netlink);

/* Records that this lbnode has completed its start, so that the next one gets the grace period. */
void hf_start_grace_mark_started(const char *instance);
/* Removes the mark of a completed start. Used when the data plane is removed. */
void hf_start_grace_clear_mark(const char *instance);

#endif
