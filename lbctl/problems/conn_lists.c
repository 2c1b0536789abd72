// SPDX-License-Identifier: BSD-2-Clause
/* Finds backends that fail to send the nodes their list of open connections, which their agent
 * lbhost provides. This breaks no connection yet, so it is reported as a doubt and not as a
 * fault. */
#include "lbctl/problems/find.h"

#include "lib/base/format.h"

/* Returns the systemd units to check for the backend's agent. On a backend that is also a node,
 * lbnode may run it. */
static const char *name_units(const struct hf_cluster *c, const Holdfast__BackendState *b)
{
	return hf_cluster_node_by_address(c, b->address) ? "lbhost lbnode" : "lbhost";
}

static void find_in_backend(struct hf_problems *problems, const struct hf_cluster *c,
			    const struct hf_node *node, const Holdfast__BackendState *b)
{
	if (b->lbhost_unsupported)
		hf_problem_set_backend(
			hf_problem_add(
				problems, HOLDFAST__PROBLEM__LBHOST_UNSUPPORTED, HF_DOUBT, node,
				HF_FORMAT("Upgrade lbhost on %.100s.", b->name),
				"the lbhost of backend %s is too old, so nodes use neither its "
				"returned packets, nor its lists and reports",
				b->name),
			b);
	else if (b->list_error[0])
		hf_problem_set_backend(
			hf_problem_add(
				problems, HOLDFAST__PROBLEM__BACKEND_LIST_FAILS, HF_DOUBT, node,
				b->reports ? "lbctl flows"
					   : HF_FORMAT("on %.100s: systemctl status %s", b->name,
						       name_units(c, b)),
				"no list of connections comes from backend %s (usually TCP port "
				"6091), so they get pins: %s",
				b->name, b->list_error),
			b);
	if (b->at_risk)
		hf_problem_set_backend(
			hf_problem_add(
				problems, HOLDFAST__PROBLEM__CONNECTIONS_AT_RISK, HF_DOUBT, node,
				"lbctl flows",
				"backend %s has lost slots, and can't list its connections: "
				"those that began without a pin may break when nodes reboot or "
				"join, until it lists them or has its slots again",
				b->name),
			b);
}

void hf_find_conn_list_problems(struct hf_problems *problems, const struct hf_cluster *c)
{
	HF_EACH_NODE (n, c)
		HF_EACH (b, n->backends, backends)
			find_in_backend(problems, c, n, b);
}
