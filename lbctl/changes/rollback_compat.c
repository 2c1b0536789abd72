// SPDX-License-Identifier: BSD-2-Clause
/*
 * lbctl rollback in a cluster that has a node of release 0.4.0 or older. Such nodes have no history
 * of revisions. They know only their own last change, and are told to undo or redo it. Nodes of
 * newer releases translate these requests (lbnode/config/core/compat.h).
 */
#include "lbctl/changes/rollback.h"
#include "lbctl/changes/propagation.h"
#include "lbctl/memory.h"
#include "lib/base/log.h"
#include "lib/config/digest.h"

struct last_change {
	/* ID of the change; 0: no node has recorded one, so each undoes its own last change. */
	uint64_t id;
	uint64_t signature;
	bool undoes;	 /* true: undo the change; false: redo it, since all nodes have undone it */
	bool has_source; /* a node that had the change still has the configuration to return to */
};

/* Returns NULL if the node's lbnode does not answer, or is of release 0.3.0 or older. */
static const Holdfast__ChangeState *changes_of(const struct hf_node *n)
{
	return n->lbnode ? n->lbnode->changes : NULL;
}

static struct last_change find_last_change(const struct hf_cluster *all)
{
	struct last_change last = { .id = 0 };

	HF_EACH_NODE (n, all) {
		const Holdfast__ChangeState *s = changes_of(n);
		Holdfast__ChangeState own = s ? *s : (Holdfast__ChangeState){ .change = 0 };

		if (own.trial > own.change)
			own = (Holdfast__ChangeState){ .change = own.trial };
		if (own.change > last.id)
			last = (struct last_change){ own.change, .signature = own.signature };
		last.undoes |= own.change == last.id && !own.is_undone;
		last.has_source |= own.change == last.id && !own.needs_source;
	}
	return last;
}

/* Whether `old`, a node of release 0.3.0, already has the shared sections that the other nodes
 * return to by undoing `change`. Such a node must not roll back. Its text is compared because that
 * release does not record its changes. */
static bool has_target_config(const struct hf_cluster *all, const struct hf_node *old,
			      uint64_t change)
{
	const uint64_t own =
		old->written ? hf_config_shared_digest((const char *)old->written->text.data,
						       old->written->text.len)
			     : 0;

	HF_EACH_NODE (n, all)
		if (own && changes_of(n) && changes_of(n)->change == change &&
		    changes_of(n)->former == own && changes_of(n)->shared != own)
			return true;
	return false;
}

static bool has_no_record(const struct hf_node *n)
{
	return n->lbnode && !changes_of(n);
}

/* Sends the rollback first to nodes of release 0.3.0, which keep no record of changes. If another
 * node rolled back first, they would copy its configuration, and their own rollback would then undo
 * that. */
static bool send_to_nodes(const struct hf_context *c, const struct hf_cluster *all,
			  const Holdfast__Rollback *request)
{
	bool done = true;

	HF_EACH_NODE (n, all)
		if (has_no_record(n) && has_target_config(all, n, request->change))
			hf_change_report(c, true, n->name,
					 "left as it is: it has the previous configuration");
		else if (has_no_record(n))
			done &= hf_rollback_send(c, n, *request, c->reason);
	HF_EACH_NODE (n, all)
		if (!has_no_record(n))
			done &= hf_rollback_send(c, n, *request, c->reason);
	return done;
}

/* Whether the reachable nodes can undo or redo the last change. If not, prints the reason. */
static bool can_roll_back(const struct hf_context *c, const struct hf_cluster *all,
			  const struct last_change *last, const char *missed)
{
	bool has_source = !last->id || last->has_source;

	if (missed && hf_change_find_latest(all) > last->id) {
		hf_change_report(
			c, false, missed,
			"the last change was made there, and changed no node that can be asked; "
			"`lbctl rollback --node NAME` undoes an earlier one");
		return false;
	}
	HF_EACH_NODE (n, all)
		has_source |= has_no_record(n);
	if (!has_source)
		hf_change_report(
			c, false, all->nodes[0].name,
			"nothing was changed, because all nodes that can be asked were away "
			"while the previous configuration was in force; `lbctl apply FILE` "
			"puts it back");
	return has_source;
}

bool hf_rollback_mixed_cluster(const struct hf_context *c, const struct hf_cluster *all)
{
	const struct last_change last = find_last_change(all);
	HF_SCOPED char *missed = hf_name_unreached_nodes(all);
	Holdfast__Rollback request = HOLDFAST__ROLLBACK__INIT;
	bool done;

	if (!can_roll_back(c, all, &last, missed))
		return false;
	request.change = last.id ?: hf_change_make_id(c, all);
	request.signature = last.signature;
	if (last.id)
		request.way = last.undoes ? HOLDFAST__ROLLBACK_WAY__ROLLBACK_UNDO
					  : HOLDFAST__ROLLBACK_WAY__ROLLBACK_REDO;
	if (last.id && !last.undoes)
		hf_warning(HF_ROLLBACK_REDO_WARNING);
	done = send_to_nodes(c, all, &request);
	if (last.id)
		hf_rollback_warn_of_missed(all);
	return done;
}
