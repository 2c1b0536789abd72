/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A grace period that keeps the previous lbnode process's virtual next hops and VIPs on their
 * interfaces while this process starts. The kernel may need longer than bgp.lease_time to verify
 * the BPF programs, and the previous data plane forwards meanwhile.
 *
 * Only the first start after a working lbnode gets the grace period. Otherwise an lbnode in a crash
 * loop would keep other nodes from taking over the addresses.
 */
#ifndef HF_LBNODE_START_GRACE_H
#define HF_LBNODE_START_GRACE_H

#include <stdbool.h>

struct hf_config;
struct hf_netlink;

/* Extends the lifetime of the held addresses, and returns whether there were any. If so, call
 * hf_start_grace_end() when the start has failed or succeeded. */
bool hf_start_grace_begin(const char *instance, const struct hf_config *config,
			  struct hf_netlink *netlink);
void hf_start_grace_end(const struct hf_config *config, struct hf_netlink *netlink);

/* Records that this lbnode has completed its start, so that the next one gets the grace period. */
void hf_start_grace_mark_started(const char *instance);
/* Removes the mark of a completed start. Used when the data plane is removed. */
void hf_start_grace_clear_mark(const char *instance);

#endif
