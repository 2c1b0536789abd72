// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/changes/decider.h"

#include <string.h>

#include "lbctl/changes/guard_evidence.h"
#include "lbctl/changes/propagation.h"
#include "lbctl/changes/targets.h"
#include "lbctl/client/override_text.h"
#include "lbctl/memory.h"
#include "lib/base/format.h"
#include "lib/base/log.h"

/* The first node that is ready, and has the operator's configuration. */
const struct hf_node *hf_find_decider(const struct hf_cluster *cluster)
{
	const struct hf_node *local = hf_cluster_local(cluster);
	const Holdfast__NodeFacts *own = local ? local->lbnode : NULL;

	HF_EACH_NODE (n, cluster)
		if (n->lbnode && n->lbnode->guards_overrides && n->lbnode->ready &&
		    (!own || n->lbnode->config == own->config))
			return n;
	return own ? local : NULL;
}

static void describe_result(char **text, const Holdfast__OverrideSet *set,
			    const Holdfast__Result *result)
{
	const char *action = set->ends[0] ? set->ends : set->action;

	if (set->hold[0])
		hf_append_text(text, "hold %s", set->hold);
	else if (set->weight)
		hf_append_text(text, "weight %u", set->weight);
	else
		hf_append_text(text, "%s", strcmp(action, "activate") == 0 ? "active" : action);
	if (set->ends[0])
		hf_append_text(text, result->n_displaced ? " ended" : " was not in force");
}

/* Hands the decision to all nodes, and reports on which ones it is in force. */
static void propagate_and_report(const struct hf_context *c, const struct hf_cluster *cluster,
				 const Holdfast__OverrideSet *set, const Holdfast__Result *result,
				 bool is_quiet)
{
	struct hf_propagation propagation = hf_propagate_decision(c, cluster, result);
	HF_SCOPED char *text = NULL;

	describe_result(&text, set, result);
	if (cluster->members_error[0])
		hf_append_text(&text,
			       ", on this node only, until its lbnode is connected to syncd again");
	else if (propagation.missed)
		hf_append_text(&text, ", on %s; not reached: %s", propagation.reached ?: "no node",
			       propagation.missed);
	else
		hf_append_text(&text, ", on all nodes%s",
			       strcmp(set->action, "activate") != 0 ? " (lbctl overrides)" : "");
	HF_EACH (o, result, displaced)
		hf_append_text(&text, "; it %s: %s", set->ends[0] ? "was" : "had",
			       HF_OVERRIDE_DESCRIBED(o));
	if (!is_quiet)
		hf_change_report(c, true, set->target, "%s", text);
	if (!propagation.is_on_disk)
		hf_warning(
			"it is on no disk until there is room in /var/lib/holdfast, so a restart "
			"of all nodes would undo it");
	if (propagation.missed && !cluster->members_error[0])
		hf_warning("nodes that were not reached take it when they return; if they are only "
			   "cut off, they go on without it until then");
	hf_propagation_free(&propagation);
}

/* Returns NULL, or an error that belongs to the query. */
static const char *send_request(const struct hf_context *c, const struct hf_node *decider,
				Holdfast__OverrideSet *set, struct hf_daemon_query *q)
{
	const char *error;

	hf_query_set_node(decider, q);
	hf_query_set_lbnode_request(q, "override", &set->base);
	error = hf_change_request(c, q);
	if (error && hf_answer_body(q, "result") &&
	    hf_target_is_only_elsewhere(c->instance, decider->name, set->target)) {
		set->is_known_elsewhere = true;
		hf_query_free_answers(q, 1);
		hf_query_set_lbnode_request(q, "override", &set->base);
		error = hf_change_request(c, q);
	}
	return error ?: hf_answer_body(q, "result") ? NULL : "unexpected answer from lbnode";
}

static Holdfast__OverrideSet make_request(const struct hf_context *c, const char *target,
					  const struct hf_override_command *command)
{
	Holdfast__OverrideSet set = HOLDFAST__OVERRIDE_SET__INIT;

	set.target = (char *)target;
	set.action = (char *)(command->is_end ? "none" : command->action);
	set.ends = (char *)(command->is_end ? command->action : "");
	set.weight = command->weight;
	set.author = (char *)c->by;
	set.reason = (char *)c->reason;
	set.seconds = c->for_s;
	set.hold = (char *)(c->hold ?: "");
	set.allows_outage = c->allows_outage;
	set.is_dry_run = command->is_dry_run;
	return set;
}

/* Nodes of 0.5.0 obey drains and disables, but don't read the entries of weights. */
static bool can_all_obey(const struct hf_context *c, const struct hf_cluster *cluster,
			 const struct hf_override_command *command)
{
	return hf_change_require_release(c, cluster,
					 command->weight ? HF_THIS_RELEASE : HF_PREVIOUS_RELEASE);
}

enum hf_decision hf_decide_override(const struct hf_context *c, const struct hf_cluster *cluster,
				    const char *target, const struct hf_override_command *command)
{
	static struct hf_daemon_query q;
	static struct hf_guard_evidence evidence;
	const struct hf_node *decider = hf_find_decider(cluster),
			     *local = hf_cluster_local(cluster);
	Holdfast__OverrideSet set = make_request(c, target, command);
	const Holdfast__Result *result;
	enum hf_decision decision;
	const char *error;

	if (!decider)
		hf_change_report(c, false, target, "lbnode: %s",
				 local ? local->error[HOLDFAST__PROGRAM__PROGRAM_LBNODE] : "?");
	if (!decider || !can_all_obey(c, cluster, command))
		return HF_DECISION_FAILED;
	if (!command->is_end && !command->weight) {
		hf_guard_evidence_collect(&evidence, c->instance, cluster,
					  c->allows_outage ? NULL : decider, target);
		set.evidence = &evidence.message;
	}
	error = send_request(c, decider, &set, &q);
	result = hf_answer_body(&q, "result");
	if (error)
		hf_change_report(c, false, target, "%s", error);
	else if (!command->is_dry_run)
		propagate_and_report(c, cluster, &set, result, command->is_quiet);
	decision = error				     ? HF_DECISION_FAILED
		   : command->is_end && !result->n_displaced ? HF_DECISION_NEEDLESS
							     : HF_DECISION_MADE;
	hf_query_free_answers(&q, 1);
	return decision;
}
