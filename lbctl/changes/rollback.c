// SPDX-License-Identifier: BSD-2-Clause
/* lbctl rollback: finds the revision to return to, and gives all nodes the same request. Each node
 * knows what that means for its file (lbnode/config/core/merge.h). */
#include "lbctl/changes/rollback.h"

#include <sys/param.h>
#include <unistd.h>

#include "lbctl/changes/propagation.h"
#include "lbctl/client/revisions.h"
#include "lbctl/memory.h"
#include "lib/base/format.h"
#include "lib/base/log.h"
#include "lib/base/time.h"
#include "lib/cluster/revision_kinds.h"

/* How long nodes may take to fetch a text that they have never had. */
#define FETCH_TIMEOUT_MS 8000
#define POLL_MS		 200

bool hf_rollback_send(const struct hf_context *c, const struct hf_node *n,
		      Holdfast__Rollback request, const char *reason)
{
	request.author = (char *)c->by;
	request.reason = (char *)reason;
	return hf_change_on_node(c, n, HOLDFAST__PROGRAM__PROGRAM_LBNODE, "rollback", &request.base,
				 c->revision ? HF_FORMAT("rolled back to revision %s", c->revision)
					     : "rolled back to the previous configuration");
}

static void warn_of_missed(const struct hf_cluster *all)
{
	if (hf_change_warn_of_absent(all, "nodes that have the change undo it when they return"))
		hf_warn_if_alone(all);
}

static const struct hf_node *find_lagging(const struct hf_cluster *all)
{
	HF_EACH_NODE (n, all)
		if (hf_node_changes(n) && hf_node_changes(n)->is_behind)
			return n;
	return NULL;
}

static bool has_own_edit(const struct hf_node *n)
{
	return hf_node_changes(n) && hf_node_changes(n)->has_own_edit &&
	       !hf_node_changes(n)->has_undone_edit;
}

/* Returns a node whose node-specific configuration sections were edited, or NULL. Returns the local
 * node only if there is no other. */
static const struct hf_node *find_own_edit(const struct hf_cluster *all)
{
	const struct hf_node *found = NULL;

	HF_EACH_NODE (n, all)
		if (has_own_edit(n) && (!found || found->local))
			found = n;
	return found;
}

static bool has_undone_edit(const struct hf_cluster *all)
{
	HF_EACH_NODE (n, all)
		if (hf_node_changes(n) && hf_node_changes(n)->has_undone_edit)
			return true;
	return false;
}

/* Makes each node undo its own last configuration edit. If some nodes have edited their
 * node-specific sections, only those roll back. */
static bool roll_back_each_node(const struct hf_context *c, const struct hf_cluster *all)
{
	const bool is_own_edit = !c->node && find_own_edit(all);
	Holdfast__Rollback request = HOLDFAST__ROLLBACK__INIT;
	bool done = true;

	request.change = hf_change_make_id(c, all);
	HF_EACH_NODE (n, all) {
		if (hf_change_skip_absent(c, all, n))
			continue;
		if (!is_own_edit || has_own_edit(n))
			done &= hf_rollback_send(c, n, request, c->reason);
		else
			hf_change_report(c, true, n->name,
					 "left as it is: the last change did not change it");
	}
	if (!c->node)
		hf_change_warn_of_absent(all, "they keep their files");
	return done;
}

static bool do_nodes_differ(const struct hf_cluster *all)
{
	const Holdfast__NodeFacts *first = NULL;

	HF_EACH_NODE (n, all) {
		if (!n->lbnode)
			continue;
		first = first ?: n->lbnode;
		if (n->lbnode->config != first->config || n->lbnode->shared != first->shared)
			return true;
	}
	return false;
}

/* Polls until no node is still fetching a configuration, or until the timeout. Returns the
 * cluster's state, which the caller frees. */
static struct hf_cluster *wait_for_fetches(const struct hf_context *c)
{
	const int64_t deadline = hf_now().ms + FETCH_TIMEOUT_MS;
	struct hf_cluster *all = hf_gather_for_change(c->instance, HF_PART_FACTS, NULL);

	while (find_lagging(all) && hf_now().ms < deadline) {
		hf_cluster_free(all);
		usleep(POLL_MS * 1000);
		all = hf_gather_for_change(c->instance, HF_PART_FACTS, NULL);
	}
	return all;
}

/* Checks after a rollback that the nodes have the same configuration. Returns false, and prints an
 * error, if the rollback has failed. Nodes can differ if they were reloaded one by one with
 * different edits: each edit made a revision, and a plain rollback undoes only the last. */
static bool check_result(const struct hf_context *c, const struct hf_cluster *before,
			 const Holdfast__History *h)
{
	HF_SCOPED_CLUSTER *now = wait_for_fetches(c);
	const struct hf_node *lagging = find_lagging(now);
	const char *split = "the nodes now have different configurations; `lbctl history` lists "
			    "the revisions for `lbctl rollback --to REVISION`";

	if (lagging) {
		hf_change_report(
			c, false, lagging->name,
			"it has not found that configuration on any node, and keeps trying; "
			"`lbctl apply FILE` puts it back");
		return false;
	}
	if (do_nodes_differ(before) || !do_nodes_differ(now))
		return true;
	if (!c->revision && h->entries[0]->revision->is_local) {
		hf_change_report(c, false, "all nodes", "%s", split);
		return false;
	}
	hf_warning("%s", split);
	return true;
}

/* Returns false, and prints an error, if no node that can be queried has the revision's text. */
static bool require_stored_text(const struct hf_context *c, const Holdfast__History *h,
				uint64_t target)
{
	const Holdfast__HistoryEntry *e = hf_revision_in_force_at(h, target);

	if (!e || e->is_stored)
		return true;
	hf_change_report(c, false, HF_FORMAT("revision %s", HF_REVISION(h, e)),
			 "nothing was changed, because no node that can be asked has its file; "
			 "`lbctl apply FILE` puts it back");
	return false;
}

static bool ends_with_rollback(const Holdfast__History *h)
{
	const Holdfast__Revision *last = h->entries[0]->revision;

	return last->kind == HF_REVISION_ROLLBACK && last->id == h->head &&
	       !h->entries[0]->has_failed;
}

/* Rolls all nodes back to revision `target`. If the latest revision is already this rollback, the
 * request reuses its ID, so that nodes on which it has failed try again. */
static bool roll_back_to(const struct hf_context *c, const struct hf_cluster *all,
			 const Holdfast__History *h, uint64_t target)
{
	const Holdfast__Revision *last = h->entries[0]->revision;
	const bool is_repeated = ends_with_rollback(h) && last->target == target;
	Holdfast__Rollback request = HOLDFAST__ROLLBACK__INIT;
	bool done = true;

	if (!require_stored_text(c, h, target))
		return false;
	request.way = HOLDFAST__ROLLBACK_WAY__ROLLBACK_TO;
	request.target = target;
	request.reaches_others = hf_has_several_lbnodes(all);
	request.parent = is_repeated ? last->parent : MAX(h->head, hf_change_find_latest(all));
	request.change = is_repeated ? last->id : hf_change_id_after(request.parent);
	HF_EACH_NODE (n, all)
		if (!hf_change_skip_absent(c, all, n))
			done &= hf_rollback_send(c, n, request, c->reason);
	warn_of_missed(all);
	return done && check_result(c, all, h);
}

static bool roll_back_to_named(const struct hf_context *c, const struct hf_cluster *all,
			       const Holdfast__History *h)
{
	const Holdfast__HistoryEntry *wanted = hf_revision_by_name(h, c->revision);
	const char *subject = HF_FORMAT("revision %.40s", c->revision);

	if (!wanted) {
		hf_change_report(c, false, subject,
				 "there is no such revision; `lbctl history` lists them");
		return false;
	}
	if (hf_revision_is_rejected(wanted->revision) && !c->allows_outage) {
		hf_change_report(
			c, false, subject,
			"nothing was changed, because that revision has failed when it was tried; "
			"`lbctl rollback --to %s --allow-outage` puts it in force all the same",
			HF_REVISION(h, wanted));
		return false;
	}
	if (wanted == h->entries[0] && !wanted->has_failed) {
		hf_change_report(c, true, subject, "it is in force already");
		return true;
	}
	return roll_back_to(c, all, h, wanted->target);
}

/* The latest change is undone already. Nodes that have not followed a rollback are asked again. */
static bool finish_undo(const struct hf_context *c, const struct hf_cluster *all,
			const Holdfast__History *h)
{
	const Holdfast__HistoryEntry *current = hf_revision_in_force_at(h, UINT64_MAX);
	const Holdfast__HistoryEntry *earlier =
		current && current->revision->id
			? hf_revision_in_force_at(h, current->revision->id - 1)
			: NULL;

	if (ends_with_rollback(h) && find_lagging(all))
		return roll_back_to(c, all, h, h->entries[0]->target);
	if (!check_result(c, all, h))
		return false;
	hf_change_report(
		c, true, "all nodes",
		"nothing was changed, because the last change is rolled back already; %s",
		earlier ? HF_FORMAT("`lbctl rollback --to %s` goes further back",
				    HF_REVISION(h, earlier))
			: "`lbctl history` lists the revisions for `lbctl rollback --to REVISION`");
	warn_of_missed(all);
	return true;
}

static void refuse_to_guess(const struct hf_context *c, const Holdfast__History *h,
			    const struct hf_node *edited)
{
	const Holdfast__HistoryEntry *target =
		h->is_undo_done ? NULL : hf_revision_for_rollback(h, h->undo_target);

	hf_change_report(c, false, edited->name,
			 "nothing was changed, because its own sections were edited after the "
			 "cluster's last change; `lbctl rollback --node %s` undoes the edit%s",
			 edited->name,
			 target ? HF_FORMAT(", and `lbctl rollback --to %s` that change",
					    HF_REVISION(h, target))
				: "");
}

static bool undo_last_change(const struct hf_context *c, const struct hf_cluster *all,
			     const Holdfast__History *h)
{
	const struct hf_node *edited = find_own_edit(all);

	if (!edited && (h->is_undo_done || has_undone_edit(all)))
		return finish_undo(c, all, h);
	if (!h->undo_change)
		return roll_back_each_node(c, all);
	if (edited && edited->local) {
		hf_warning(
			"this undoes the edit of %s's own sections, and keeps the cluster's last "
			"change; `lbctl history` lists the revisions for `lbctl rollback --to "
			"REVISION`",
			edited->name);
		return roll_back_each_node(c, all);
	}
	if (edited) {
		refuse_to_guess(c, h, edited);
		return false;
	}
	return roll_back_to(c, all, h, h->undo_target);
}

static bool roll_back_cluster(const struct hf_context *c, const struct hf_cluster *all)
{
	HF_SCOPED_HISTORY *history = hf_revisions_fetch(c->instance, all);

	if (history)
		return c->revision ? roll_back_to_named(c, all, history)
				   : undo_last_change(c, all, history);
	hf_change_report(c, false, "all nodes",
			 "nothing was changed, because no lbnode answers; see `lbctl status`");
	return false;
}

int hf_command_rollback(const struct hf_context *c)
{
	if (c->node && c->revision) {
		hf_error("--to is for all nodes, and can't be combined with --node or --here");
		return HF_EXIT_USAGE;
	}
	return hf_change_run(c, 0, c->node ? roll_back_each_node : roll_back_cluster);
}
