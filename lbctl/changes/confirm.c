// SPDX-License-Identifier: BSD-2-Clause
/* lbctl confirm: makes all nodes keep the latest configuration revision that awaits confirmation,
 * which they would otherwise roll back when its timer expires. */
#include <sys/param.h>

#include "lbctl/changes/change.h"

static bool confirm_nodes(const struct hf_context *c, const struct hf_cluster *all)
{
	Holdfast__Confirm body = HOLDFAST__CONFIRM__INIT;
	bool done = true;

	body.author = (char *)c->by;
	HF_EACH_NODE (n, all)
		if (hf_node_changes(n) && !c->node)
			body.change = MAX(body.change, hf_node_changes(n)->trial);
	HF_EACH_NODE (n, all)
		if (!hf_change_skip_absent(c, all, n))
			done &= hf_change_on_node(c, n, HOLDFAST__PROGRAM__PROGRAM_LBNODE,
						  "confirm", &body.base, "confirmed");
	if (done && !c->node)
		hf_change_warn_of_absent(
			all,
			"nodes that roll back meanwhile take the change again when they return");
	return done;
}

int hf_command_confirm(const struct hf_context *c)
{
	return hf_change_run(c, 0, confirm_nodes);
}
