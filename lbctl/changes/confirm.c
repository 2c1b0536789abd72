// SPDX-License-Identifier: BSD-2-Clause
/* lbctl confirm: makes all nodes keep the latest configuration revision that awaits confirmation,
 * which they would otherwise roll back when its timer expires. */
#include <sys/param.h>

#include "lbctl/changes/change.h"
#include "lbctl/changes/propagation.h"
#include "lbctl/memory.h"
#include "lib/base/log.h"

static bool confirm_nodes(const struct hf_context *c, const struct hf_cluster *all)
{
	Holdfast__Confirm body = HOLDFAST__CONFIRM__INIT;
	HF_SCOPED char *missed = c->node ? NULL : hf_name_unreached_nodes(all);
	bool done = true;

	body.author = (char *)c->by;
	HF_EACH_NODE (n, all)
		if (hf_node_changes(n) && !c->node)
			body.change = MAX(body.change, hf_node_changes(n)->trial);
	HF_EACH_NODE (n, all)
		done &= hf_change_on_node(c, n, HOLDFAST__PROGRAM__PROGRAM_LBNODE, "confirm",
					  &body.base, "confirmed");
	if (missed && body.change)
		hf_warning("not reached: %s; nodes that roll back meanwhile take the change again "
			   "when they return",
			   missed);
	return done;
}

int hf_command_confirm(const struct hf_context *c)
{
	return hf_change_run(c, 0, confirm_nodes);
}
