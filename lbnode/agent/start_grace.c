// SPDX-License-Identifier: BSD-2-Clause
/*
 * Keeps the former agent's next hops and VIPs while this one starts. The kernel may need longer
 * than bgp.lease_time to verify the programs, and the former data plane forwards meanwhile.
 *
 * Only the first start after a working agent does so. Otherwise an agent that fails again and again
 * would keep the addresses from other nodes.
 */
#include "lbnode/agent/steps.h"

#include <fcntl.h>
#include <sys/param.h>
#include <unistd.h>

#include "lbnode/agent/parts.h"
#include "lbnode/agent/steadying.h"
#include "lbnode/routes/netlink.h"
#include "lib/config/config.h"
#include "lib/daemon/preflight.h"
#include "lib/format.h"

/* It exists if the last agent has completed its start. */
#define STARTED_FILE(instance) HF_FORMAT(HF_RUN_DIRECTORY "/lbnode-%s.started", instance)

/* After an error the addresses expire as before, so it is ignored. */
static int hold_for_leases(const struct hf_parts *p, uint32_t leases)
{
	return hf_netlink_hold_all(p->netlink,
				   howmany(leases * p->config->bgp.lease_time_ms, 1000));
}

int hf_start_grace_begin(struct hf_parts *p)
{
	const bool had_started = unlink(STARTED_FILE(p->instance)) == 0;

	if (had_started && (p->config->bgp.steady.next_hops || p->config->by_arp))
		p->steadying->has_grace = hold_for_leases(p, HF_STEADY_GRACE_LIVES) > 0;
	return 0;
}

void hf_start_grace_end(struct hf_parts *p)
{
	if (p->steadying->has_grace)
		hold_for_leases(p, 1);
	p->steadying->has_grace = false;
}

void hf_start_grace_forget(const char *instance)
{
	unlink(STARTED_FILE(instance));
}

int hf_start_grace_succeed(struct hf_parts *p)
{
	const int fd = open(STARTED_FILE(p->instance), O_WRONLY | O_CREAT | O_CLOEXEC, 0600);

	if (fd >= 0)
		close(fd);
	hf_start_grace_end(p);
	return 0;
}
