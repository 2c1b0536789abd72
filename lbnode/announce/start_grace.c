// SPDX-License-Identifier: BSD-2-Clause
/* lbnode adds VIPs and virtual next hops (gateway addresses for routers) to its interfaces with a
 * lifetime of bgp.lease_time, and keeps renewing these "held" addresses. While a new lbnode starts,
 * this file extends their lifetime, so that they don't expire and move to other nodes. */
#include "lbnode/announce/start_grace.h"

#include <fcntl.h>
#include <sys/param.h>
#include <unistd.h>

#include "lbnode/announce/core/l2_election.h"
#include "lbnode/network/kernel/netlink.h"
#include "lib/base/format.h"
#include "lib/config/config.h"
#include "lib/daemon/preflight.h"

/* This file exists if the last lbnode completed its start. */
#define STARTED_FILE(instance) HF_FORMAT(HF_RUN_DIRECTORY "/lbnode-%s.started", instance)

/* Sets the lifetime of all held addresses to `lease_times` times bgp.lease_time. Callers ignore
 * errors: the addresses then just expire as they would have. */
static int extend_held_addresses(const struct hf_config *config, struct hf_netlink *netlink,
				 uint32_t lease_times)
{
	return hf_netlink_set_all_lifetimes(netlink,
					    howmany(lease_times * config->bgp.lease_time_ms, 1000));
}

/* Returns whether any address was extended. Only the first start after a completed one extends
 * them, so that an lbnode in a crash loop does not block a takeover. */
bool hf_start_grace_begin(const char *instance, const struct hf_config *config,
			  struct hf_netlink *netlink)
{
	const bool had_started = unlink(STARTED_FILE(instance)) == 0;

	/* Only a node with virtual next hops (`steady`) or VIPs announced by ARP holds
	 * addresses. */
	return had_started && (config->bgp.steady.next_hops || config->by_arp) &&
	       extend_held_addresses(config, netlink, HF_L2_GRACE_LIFETIMES) > 0;
}

void hf_start_grace_end(const struct hf_config *config, struct hf_netlink *netlink)
{
	extend_held_addresses(config, netlink, 1);
}

void hf_start_grace_mark_started(const char *instance)
{
	const int fd = open(STARTED_FILE(instance), O_WRONLY | O_CREAT | O_CLOEXEC, 0600);

	if (fd >= 0)
		close(fd);
}

void hf_start_grace_clear_mark(const char *instance)
{
	unlink(STARTED_FILE(instance));
}
