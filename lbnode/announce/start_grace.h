/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Keeps the former lbnode's next hops and VIPs while this one starts. The kernel may need longer
 * than bgp.lease_time to verify the programs, and the former data plane forwards meanwhile.
 *
 * Only the first start after a working lbnode does so. Otherwise an lbnode that fails again and
 * again would keep the addresses from other nodes.
 */
#ifndef HF_LBNODE_START_GRACE_H
#define HF_LBNODE_START_GRACE_H

#include <stdbool.h>

struct hf_config;
struct hf_netlink;

/* Returns whether any address is kept. If so, end the grace when the start fails or succeeds. */
bool hf_start_grace_begin(const char *instance, const struct hf_config *config,
			  struct hf_netlink *netlink);
void hf_start_grace_end(const struct hf_config *config, struct hf_netlink *netlink);

/* Notes that this lbnode has started, so that the next one gets the grace. */
void hf_start_grace_mark_started(const char *instance);
/* For removing the data plane. */
void hf_start_grace_clear_mark(const char *instance);

#endif
