// SPDX-License-Identifier: BSD-2-Clause
/* Warns if routers have a route to a drained node that lbbgp can't withdraw. */
#include <unistd.h>

#include "lbctl/changes/change.h"
#include "lbctl/client/exported_vips.h"
#include "lib/base/log.h"

#define POLL_MS		   100
#define EXPORTS_TIMEOUT_MS 2000 /* lbbgp polls BIRD every second */

void hf_warn_of_other_route(const struct hf_context *c, const char *node)
{
	for (int waited_ms = 0;; waited_ms += POLL_MS) {
		HF_SCOPED_CLUSTER *cluster = hf_gather(c->instance, HF_PART_BGP, node);
		const Holdfast__BgpState *lbbgp = cluster->count ? cluster->nodes[0].lbbgp : NULL;
		const Holdfast__VipState *v = hf_vips_find_other_route(lbbgp);

		if (v)
			hf_warning("on %s, %s; unless routers prefer the other nodes, stopping it "
				   "breaks connections",
				   node, HF_OTHER_ROUTE_TEXT(v));
		if (v || !lbbgp || !lbbgp->is_looking || waited_ms >= EXPORTS_TIMEOUT_MS)
			return;
		usleep(POLL_MS * 1000);
	}
}
