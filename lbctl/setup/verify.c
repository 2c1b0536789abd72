// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/setup/verify.h"

#include <stdio.h>
#include <unistd.h>

#include "lbctl/asking/gather.h"
#include "lib/log.h"
#include "lib/time.h"

#define PATIENCE_MS 30000
#define LOOK_MS	    200

bool hf_vip_is_held(const struct hf_cluster *cluster, const char *vip)
{
	HF_EACH_NODE (n, cluster) {
		const Holdfast__NextHop *hop = hf_hop_at(n, vip);

		if (hop && hop->held)
			return true;
	}
	return false;
}

static const Holdfast__NextHop *find_unheld(const struct hf_cluster *cluster,
					    const Holdfast__NodeFacts *here)
{
	HF_EACH (vip, here, arp_vips)
		if (!hf_vip_is_held(cluster, vip->address))
			return vip;
	return NULL;
}

static bool look_at_vips(const char *instance, bool is_last)
{
	HF_SCOPED_CLUSTER *cluster = hf_gather_patiently(instance, HF_PART_FACTS, NULL);
	const struct hf_node *here = hf_cluster_local(cluster);
	const Holdfast__NodeFacts *facts = here ? here->lbnode : NULL;
	const Holdfast__NextHop *vip = find_unheld(cluster, facts);

	if (is_last && !facts)
		hf_error("lbnode does not answer; see `journalctl -n 30 -u lbnode`");
	else if (is_last && vip && vip->rival[0])
		hf_error("this node runs, but the host with MAC address %s has the VIP %s; "
			 "take it off that host, then see `lbctl status`",
			 vip->rival, vip->address);
	else if (is_last && vip)
		hf_error("this node runs, but no node holds the VIP %s; see `lbctl status`",
			 vip->address);
	return facts && !vip;
}

bool hf_verify_vips(const char *instance)
{
	const int64_t until = hf_now().ms + PATIENCE_MS;

	fflush(stdout);
	for (; hf_now().ms < until; usleep(LOOK_MS * 1000))
		if (look_at_vips(instance, false))
			return true;
	return look_at_vips(instance, true);
}
