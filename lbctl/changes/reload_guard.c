// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/changes/reload_guard.h"

#include <string.h>

#include "lbctl/client/revisions.h"

static const char *find_author(const Holdfast__History *history, uint64_t revision)
{
	HF_EACH (e, history, entries)
		if (e->revision->id == revision)
			return e->revision->author;
	return NULL;
}

static const struct hf_node *find_unconfirmed(const struct hf_cluster *all)
{
	HF_EACH_NODE (n, all)
		if (hf_node_changes(n) && hf_node_changes(n)->trial &&
		    !hf_node_changes(n)->is_canary)
			return n;
	return NULL;
}

bool hf_reload_guard_check_unconfirmed(const struct hf_context *c, const struct hf_cluster *all)
{
	const struct hf_node *n = find_unconfirmed(all);
	HF_SCOPED_HISTORY *history = n ? hf_revisions_fetch(c->instance, all) : NULL;
	/* The history lacks a revision that has changed no value. */
	const char *author = n ? find_author(history, hf_node_changes(n)->trial) : NULL;

	if (!author || (c->confirm_s && strcmp(author, c->by) == 0))
		return true;
	hf_change_report(c, false, n->name,
			 "nothing was changed, because a change by %s waits for its confirmation; "
			 "try again later, or end that by `lbctl confirm` or `lbctl rollback`",
			 author);
	return false;
}

/* Returns the answer of an lbnode that can load its file, and has described it; or NULL. */
static const Holdfast__Done *find_file(const struct hf_daemon_query *q)
{
	const Holdfast__Done *done = hf_answer_body(q, "done");

	return done && done->shared && !done->error[0] && hf_node_changes(q->node) ? done : NULL;
}

static bool keeps_equal_nodes(const struct hf_context *c, const struct hf_daemon_query *dry_runs,
			      uint32_t count, const struct hf_daemon_query *q)
{
	HF_EACH_IN (other, dry_runs, count) {
		if (!find_file(other) || find_file(other)->shared == find_file(q)->shared ||
		    hf_node_changes(other->node)->shared != hf_node_changes(q->node)->shared)
			continue;
		hf_change_report(c, false, q->node->name,
				 "nothing was changed, because its file differs from that of %s; "
				 "`lbctl apply` on the node with the right file copies it to all",
				 other->node->name);
		return false;
	}
	return true;
}

static bool is_tested_again(const struct hf_context *c, const struct hf_daemon_query *dry_runs,
			    uint32_t count)
{
	HF_EACH_IN (q, dry_runs, count)
		if (c->canary && hf_node_matches(q->node, c->canary) && find_file(q))
			return find_file(q)->is_rejected;
	return false;
}

bool hf_reload_guard_check_files(const struct hf_context *c, const struct hf_daemon_query *dry_runs,
				 uint32_t count)
{
	const bool allows_rejected = c->allows_outage || is_tested_again(c, dry_runs, count);

	HF_EACH_IN (q, dry_runs, count) {
		if (!find_file(q) || !find_file(q)->is_rejected || allows_rejected)
			continue;
		hf_change_report(c, false, q->node->name,
				 "nothing was changed, because its file has a change that has "
				 "failed as a canary; correct it, or test it again with --canary");
		return false;
	}
	HF_EACH_IN (q, dry_runs, count)
		if (find_file(q) && !keeps_equal_nodes(c, dry_runs, count, q))
			return false;
	return true;
}
