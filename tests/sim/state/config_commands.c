// SPDX-License-Identifier: BSD-2-Clause
/* Operators' changes of the configuration, in the steps that lbctl takes (lbctl/changes). */
#include <sys/param.h>

#include "lib/cluster/change_id.h"
#include "tests/sim/state/world.h"

#define CANARY_CONFIRM_S 30
#define CANARY_WATCH_MS	 3000

static uint64_t find_latest(const struct node *at)
{
	uint64_t latest = 0;

	EACH_ASKED (n, at)
		latest = MAX(latest, hf_rollout_latest_id(&n->rollout));
	return latest;
}

static uint64_t make_id(const struct node *at)
{
	return hf_change_id_next(find_latest(at), HF_STAMP(true_time().tenths + at->clock_error),
				 draw(65536));
}

static const struct hf_revisions *find_history(const struct node *at)
{
	const struct hf_revisions *latest = &at->rollout.history;

	EACH_ASKED (n, at)
		if (hf_revisions_head(&n->rollout.history) > hf_revisions_head(latest))
			latest = &n->rollout.history;
	return latest;
}

/* A node that lbctl has not asked may have made the revision. Reloads are found by their text. */
static const struct change *find_change(const struct hf_revision *r)
{
	for (const struct change *c = world.change; c < world.change + world.change_count; c++)
		if (c->id ? c->id == r->id
			  : r->kind == HF_REVISION_RELOAD && c->after == r->digest.unordered)
			return c;
	return NULL;
}

/* Returns the text that the node has, or is about to have, without a change that is unconfirmed. */
static uint64_t settled_text(const struct node *n)
{
	if (n->rollback_file.text)
		return n->rollback_file.text;
	return n->rollout.is_behind ? n->rollout.goal.digest.unordered : n->text;
}

static struct change *record_change(const struct node *at, uint64_t id, uint64_t text)
{
	struct change *change = &world.change[world.change_count++];

	*change = (struct change){ id, settled_text(at), .after = text };
	return change;
}

static bool passes_trial(const struct node *at)
{
	EACH_ASKED (n, at)
		if (n->is_etc_full || n->is_full)
			return false;
	return true;
}

static void reload_after_trial(struct node *n, struct hf_reload_request request, uint64_t staged)
{
	n->staged_at = 0;
	if (!node_reload(n, request, staged))
		sim_break(world.sim, "%s refuses a file that has passed its trial", n->host->name);
	node_flush(n);
}

static void apply_to_staged(struct change *change, uint32_t confirm_s)
{
	struct hf_reload_request request = { change->id, confirm_s, .announces = true };
	uint32_t staged = 0;

	EACH_NODE (n)
		staged += n->staged_at != 0;
	request.reaches_others = staged > 1;
	change->is_apply = true;
	EACH_NODE (n) {
		if (!n->staged_at)
			continue;
		reload_after_trial(n, request, change->after);
		request.announces = confirm_s;
		run_for(world.apply_ms);
	}
}

uint64_t command_apply(struct node *at, uint32_t confirm_s)
{
	struct change *change;

	if (!passes_trial(at))
		return 0;
	change = record_change(at, make_id(at), ++world.last_text);
	sim_note(world.sim, "%s: apply %lu as change %lx, --confirm %u", at->host->name,
		 (unsigned long)change->after, (unsigned long)change->id, confirm_s);
	EACH_ASKED (n, at)
		n->staged_at = now_at(n).ms;
	if (!confirm_s)
		decide_text(at, change->after, "apply", false);
	apply_to_staged(change, confirm_s);
	return change->after;
}

void command_failing_apply(struct node *at)
{
	struct change *change;
	bool has_got[NODES_MOST] = { false };

	if (!passes_trial(at))
		return;
	change = record_change(at, make_id(at), ++world.last_text);
	sim_note(world.sim, "%s: apply %lu as change %lx, which fails", at->host->name,
		 (unsigned long)change->after, (unsigned long)change->id);
	EACH_ASKED (n, at) {
		n->staged_at = now_at(n).ms;
		has_got[n - world.node] = true;
	}
	apply_to_staged(change, 0);
	run_for(draw(1000));
	EACH_NODE (n) {
		if (!has_got[n - world.node])
			continue;
		hf_rollout_abort(&n->rollout, change->id);
		node_tick_rollout(n, true);
		node_flush(n);
	}
}

static void reload_asked(struct node *at, uint64_t id)
{
	EACH_ASKED (n, at) {
		node_reload(n, (struct hf_reload_request){ .revision = id }, 0);
		node_flush(n);
	}
}

static void pass_canary(struct node *at, struct change *change, bool is_apply)
{
	hf_rollout_confirm(&at->rollout, change->id);
	decide_text(at, change->after, "canary", false);
	if (is_apply)
		apply_to_staged(change, 0);
	else
		reload_asked(at, change->id);
}

uint64_t command_canary(struct node *at, bool is_apply, bool passes)
{
	struct hf_reload_request request = { make_id(at), CANARY_CONFIRM_S, .is_canary = true };
	struct change *change = record_change(at, request.revision, ++world.last_text);

	sim_note(world.sim, "%s: canary of %lu as change %lx, which %s", at->host->name,
		 (unsigned long)change->after, (unsigned long)change->id,
		 passes ? "passes" : "fails");
	EACH_ASKED (n, at) {
		if (is_apply)
			n->staged_at = now_at(n).ms;
		else
			n->file.text = change->after;
	}
	reload_after_trial(at, request, is_apply ? change->after : 0);
	run_for(CANARY_WATCH_MS);
	if (passes) {
		pass_canary(at, change, is_apply);
		return change->after;
	}
	hf_rollout_abort(&at->rollout, change->id);
	node_tick_rollout(at, true);
	node_flush(at);
	EACH_NODE (n)
		n->staged_at = 0;
	return change->after;
}

void command_reload(struct node *at)
{
	const struct change *change = record_change(at, make_id(at), at->file.text);

	reload_asked(at, change->id);
}

void command_confirm(struct node *at)
{
	const struct hf_revision *r;
	uint64_t id = 0;

	EACH_ASKED (n, at)
		id = MAX(id, n->rollout.journal.unconfirmed);
	if (!id)
		return;
	EACH_ASKED (n, at) {
		hf_rollout_confirm(&n->rollout, id);
		node_tick_rollout(n, false);
	}
	r = hf_revisions_find(find_history(at), id);
	if (r && find_change(r))
		decide_text(at, find_change(r)->after, "confirm", r->isolation && !r->is_accepted);
}

bool was_reloaded(uint64_t text)
{
	for (const struct change *c = world.change; c < world.change + world.change_count; c++)
		if (c->after == text && c->is_reload)
			return true;
	return false;
}

static bool is_overruled(const struct hf_revisions *history, uint64_t text)
{
	HF_EACH_REVISION (r, history)
		if (r->state == HF_REVISION_OVERRULED && r->digest.unordered == text)
			return true;
	return false;
}

/* Returns the text of the revision whose file lbctl asks for, or 0. */
static uint64_t find_text_at(const struct hf_revisions *history, uint64_t target)
{
	HF_EACH_REVISION (r, history) {
		if (r->id > target || (r->id < target && hf_revision_has_failed(r)))
			continue;
		if (r->kind != HF_REVISION_ROLLBACK)
			return r->digest.unordered;
		target = r->target;
	}
	return 0;
}

static bool has_source(const struct node *at, uint64_t text)
{
	EACH_ASKED (n, at)
		if (has_stored(&n->rollout.journal, text))
			return true;
	return false;
}

/* `undone` is as in struct decision. A rollback to a reload is only for the nodes that had it. */
static void roll_back(struct node *at, uint64_t target, uint64_t text, uint64_t undone)
{
	struct hf_rollback_request request = {
		make_id(at), find_latest(at), target, "", "", false
	};
	bool has_failed = is_overruled(find_history(at), text);

	if (!has_source(at, text) ||
	    !has_source(at, find_text_at(find_history(at), target) ?: text))
		return;
	sim_note(world.sim, "%s: rollback to %lx", at->host->name, (unsigned long)target);
	has_failed |= world.may_nodes_differ && was_reloaded(text);
	record_change(at, request.revision, text);
	EACH_ASKED (n, at)
		request.reaches_others |= n != at;
	EACH_ASKED (n, at) {
		hf_rollout_roll_back(&n->rollout, &request);
		has_failed |= !node_tick_rollout(n, true);
	}
	decide_text(at, text, "rollback", has_failed)->undone = undone;
}

/* Whether the record forbids a plain rollback to bring the text back: no command has put it in
 * force for good, or a rollback has undone it since. */
static bool is_withdrawn(uint64_t text)
{
	for (const struct decision *d = world.decision + world.decision_count;
	     d-- > world.decision;)
		if (d->subject == CONFIG &&
		    (d->text == text || (d->is_binding && d->undone == text)))
			return d->text != text;
	return true;
}

void command_rollback(struct node *at)
{
	const struct hf_revisions *history = find_history(at);
	const struct hf_undo undo = hf_revisions_plan_undo(history);
	const struct hf_revision *last = hf_revisions_find(history, undo.change);
	const struct change *change = last ? find_change(last) : NULL;
	const uint64_t text = hf_revisions_digest_at(history, undo.target).unordered;

	if (!change || undo.is_done)
		return;
	/* Nodes that miss others can't know all that the record has. */
	if (is_cluster_whole() && text != at->text && is_withdrawn(text))
		sim_break(world.sim, "a plain rollback brings back text %lu", (unsigned long)text);
	roll_back(at, undo.target, change->before, change->after);
}

void draw_rollback(struct node *at)
{
	const uint32_t kind = draw(6);

	if (kind == 0)
		command_failing_apply(at);
	if (kind == 1 && command_apply(at, 3))
		run_for(2000 + draw(8000));
	command_rollback(at);
	if (kind != 2)
		return;
	run_for(draw(2000));
	at = &world.node[draw(world.sim->count)];
	if (is_up(at))
		command_rollback(at);
}

void command_rollback_to(struct node *at, const struct change *change)
{
	const struct hf_revision *r = hf_revisions_find(find_history(at), change->id);

	if (find_history(at)->list[0].target == change->id)
		return; /* lbctl only repeats that revision */
	if (r && change->is_apply && r->state == HF_REVISION_FINAL)
		roll_back(at, r->id, change->after, 0);
}

uint64_t reload_one_by_one(uint32_t pause_ms)
{
	const bool is_whole = is_cluster_whole();
	struct node *first = world.node;
	struct change *change;

	while (first < world.node + world.sim->count - 1 && !is_up(first))
		first++;
	change = record_change(first, 0, ++world.last_text);
	change->is_reload = true;
	world.may_nodes_differ |= !is_whole;
	decide_text(first, change->after, "reload one by one", !is_whole);
	EACH_NODE (n) {
		if (n->is_etc_full)
			continue;
		n->file.text = change->after;
		if (!is_up(n))
			continue;
		node_reload(n, (struct hf_reload_request){ .revision = 0 }, 0);
		node_flush(n);
		run_for(pause_ms);
	}
	return change->after;
}

/* While a timer runs, the rollback file would replace the edit. */
static void reload_edit(struct node *n, struct file edited)
{
	if (n->is_etc_full || n->rollback_file.text || n->file.text != n->text)
		return;
	sim_note(world.sim, "%s: comment %u, own sections %u", n->host->name, edited.comment,
		 edited.own);
	n->file = edited;
	n->own = edited.own;
	node_reload(n, (struct hf_reload_request){ .revision = 0 }, 0);
}

void reload_comment(struct node *n)
{
	reload_edit(n, (struct file){ n->file.text, n->file.comment + 1, n->file.own });
}

void reload_own_edit(struct node *n)
{
	reload_edit(n, (struct file){ n->file.text, n->file.comment, n->file.own + 1 });
}
