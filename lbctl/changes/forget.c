// SPDX-License-Identifier: BSD-2-Clause
/* lbctl forget: removes nodes that are gone for good from the list of members. */
#include <string.h>

#include "lbctl/changes/decider.h"
#include "lbctl/changes/propagation.h"
#include "lib/base/format.h"
#include "lib/base/log.h"
#include "lib/cluster/member_id.h"
#include "proto/hold.h"

/* Returns the ID of a member that the local node once knew but has lost contact with, or 0. If the
 * local node has no record of its earlier peers, any name is accepted, and the ID is derived from
 * it. */
static uint64_t find_missing_member(const struct hf_cluster *cluster, const char *name)
{
	const struct hf_node *local = hf_cluster_local(cluster);
	const Holdfast__ChangeState *changes = hf_node_changes(local);

	HF_EACH (peer, changes, missed)
		if (strcmp(peer->name, name) == 0)
			return peer->id;
	return hf_may_miss_unknown_nodes(cluster) ? hf_member_id(name) : 0;
}

/* Makes lbnode forget the member: unlike syncd, lbnode remembers members across restarts. Returns
 * whether that has been stored on disk. */
static bool forget_persistently(const struct hf_context *c, const struct hf_cluster *cluster,
				uint64_t id)
{
	static struct hf_daemon_query q = { .local = true };
	const struct hf_node *local = hf_cluster_local(cluster);
	Holdfast__ForgetPeer body = HOLDFAST__FORGET_PEER__INIT;
	struct hf_propagation reach = { .is_on_disk = false };
	const char *error;

	if (!local || !local->lbnode)
		return true;
	body.id = id;
	hf_query_set_lbnode_request(&q, "forget", &body.base);
	error = hf_change_request(c, &q);
	if (!error && !hf_answer_body(&q, "result"))
		error = "unexpected answer";
	if (!error)
		reach = hf_propagate_decision(c, cluster, hf_answer_body(&q, "result"));
	if (!reach.is_on_disk)
		hf_change_report(c, false, local->name, "lbnode: %s",
				 error ?: "it is on no disk; free some space in /var/lib/holdfast");
	hf_propagation_free(&reach);
	hf_query_free_answers(&q, 1);
	return reach.is_on_disk;
}

/* A machine that joins under this name later is another one. */
static void end_drains(const struct hf_context *context, const struct hf_cluster *cluster,
		       const char *name)
{
	const struct hf_override_command end = { "drain", .is_end = true };
	const struct hf_node *decider = hf_find_decider(cluster);
	const Holdfast__Overrides *known = decider ? decider->overrides : NULL;
	struct hf_context c = *context;

	HF_EACH (o, known, overrides) {
		c.hold = o->hold;
		if (strcmp(o->target, HF_FORMAT(HF_HOLD_NODE "%s", name)) == 0)
			hf_decide_override(&c, cluster, o->target, &end);
	}
}

/* Makes all nodes forget the member. A node that still knew the member would gossip it to the
 * others again. */
static bool forget_everywhere(const struct hf_context *c, const char *name)
{
	HF_SCOPED_CLUSTER *cluster =
		hf_gather(c->instance, HF_PART_FACTS | HF_PART_OVERRIDES, NULL);
	const struct hf_node *gone = hf_cluster_node(cluster, name);
	const uint64_t id = gone ? gone->id : find_missing_member(cluster, name);
	Holdfast__Forget body = HOLDFAST__FORGET__INIT;
	bool is_done;

	if (!hf_change_require_members(c, cluster))
		return false;
	if (!id || (gone && hf_node_can_query(gone))) {
		hf_change_report(c, false, name, "%s; `lbctl nodes` lists them",
				 gone ? "it is alive, and only a node that is gone can be forgotten"
				      : "there is no such node");
		return false;
	}
	end_drains(c, cluster, name);
	is_done = forget_persistently(c, cluster, id);
	body.name = (char *)name;
	body.author = (char *)c->by;
	HF_EACH_NODE (n, cluster)
		if (hf_node_can_query(n))
			is_done &=
				hf_change_on_node(c, n, HOLDFAST__PROGRAM__PROGRAM_SYNCD, "forget",
						  &body.base, HF_FORMAT("%s is forgotten", name));
	return is_done;
}

int hf_command_forget(const struct hf_context *c)
{
	if (strcmp(c->args[0], "node") != 0) {
		hf_error("can't forget a \"%s\"; use node", c->args[0]);
		return HF_EXIT_USAGE;
	}
	return forget_everywhere(c, c->args[1]) ? HF_EXIT_OK : HF_EXIT_FAILED;
}
