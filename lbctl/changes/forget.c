// SPDX-License-Identifier: BSD-2-Clause
/* lbctl forget: removes nodes that are gone for good from the list of members. */
#include <string.h>

#include "lbctl/changes/change.h"
#include "lib/format.h"
#include "lib/log.h"

/* All nodes must forget it: one that does not would report it to the others again. */
static bool forget_everywhere(const struct hf_context *c, const char *name)
{
	HF_SCOPED_CLUSTER *cluster = hf_gather(c->instance, 0, NULL);
	const struct hf_node *gone = hf_cluster_node(cluster, name);
	Holdfast__Forget body = HOLDFAST__FORGET__INIT;
	bool is_done = true;

	if (!hf_change_sees_all(c, cluster))
		return false;
	if (!gone || hf_node_can_ask(gone)) {
		hf_change_tell(c, false, name, "%s; `lbctl nodes` lists them",
			       gone ? "it is alive, and only a node that is gone can be forgotten"
				    : "there is no such node");
		return false;
	}
	body.name = (char *)name;
	body.author = (char *)c->by;
	HF_EACH_NODE (n, cluster)
		if (hf_node_can_ask(n))
			is_done &= hf_change_at(c, n, HOLDFAST__PROGRAM__PROGRAM_SYNCD, "forget",
						&body.base, HF_FORMAT("%s is forgotten", name));
	return is_done;
}

int hf_command_forget(const struct hf_context *c)
{
	if (strcmp(c->words[0], "node") != 0) {
		hf_error("can't forget a \"%s\"; use node", c->words[0]);
		return HF_EXIT_WRONG;
	}
	return forget_everywhere(c, c->words[1]) ? HF_EXIT_FINE : HF_EXIT_FAILED;
}
