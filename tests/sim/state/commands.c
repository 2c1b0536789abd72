// SPDX-License-Identifier: BSD-2-Clause
/* Operators' commands, in the steps that lbctl takes (lbctl/changes), and the record of what they
 * have decided. */
#include <sys/param.h>

#include "lbnode/health/core/active.h"
#include "lib/cluster/change_id.h"
#include "tests/sim/state/world.h"

#define EACH_ASKED(n, at) \
	EACH_NODE (n)     \
		if (can_ask(at, n))

static void add_decisions(struct decisions *to, const struct decisions *more)
{
	for (uint32_t i = 0; i < world.decision_count; i++)
		to->has[i] |= more->has[i];
}

static struct decision *record_decision(uint32_t subject)
{
	struct decision *d = &world.decision[world.decision_count++];

	d->subject = subject;
	return d;
}

/* A node that has a decision also has what that has replaced. */
static void learn_decision(struct node *n, const struct decision *d)
{
	for (uint32_t i = 0; i < world.decision_count; i++)
		n->saved.known.has[i] |=
			d->replaces.has[i] && world.decision[i].subject == d->subject;
	n->saved.known.has[d - world.decision] = true;
}

/* Hands a notice that a node has just made to all that lbctl reaches. `d` may be NULL. Only a node
 * that knows a backend by the same name can carry a decision about it through an edit. */
static void spread(struct node *at, const struct hf_notice *made, struct decision *d)
{
	EACH_ASKED (n, at) {
		if (n != at)
			hf_health_take(n->health, made, 1, now_at(n));
		if (d)
			learn_decision(n, d);
		if (node_flush(n) && d && (n->text == at->text || !names_backend(d)))
			d->is_binding = true;
	}
}

/* The override's reason is the number of its decision. */
static void post_override(struct node *at, struct decision *d)
{
	struct hf_override *o = &d->override;

	snprintf(o->reason, sizeof(o->reason), "%td", d - world.decision);
	d->replaces = at->saved.known;
	hf_health_override(at->health, o, now_at(at));
	spread(at, hf_hold_notice_of(hf_health_board(at->health), o->target, o->hold), d);
	sim_note(world.sim, "%s: decision %s: %s %s %s for %u s", at->host->name, o->reason,
		 hf_override_action_name(o->action), o->target, o->hold, d->seconds);
}

void command_override(struct node *at, uint32_t backend, enum hf_override_action action,
		      uint32_t seconds)
{
	struct decision *d = record_decision(backend);
	struct hf_override *o = &d->override;

	*o = (struct hf_override){ action, .weight = 1 + draw(99) };
	write_target(at->layout, backend, o->target);
	if (seconds && action != HF_OVERRIDE_NONE)
		o->expires.tenths =
			hf_health_stamp(at->health, now_at(at)).tenths + seconds * SECOND;
	d->seconds = seconds;
	post_override(at, d);
}

void command_hold(struct node *at, enum subject subject, bool drains)
{
	struct decision *d = record_decision(subject);

	d->override = (struct hf_override){ drains ? HF_OVERRIDE_DRAIN : HF_OVERRIDE_NONE,
					    .hold = "deploy", .target = HF_HOLD_NODE HELD_NODE };
	if (subject == BACKEND_HOLD)
		write_target(at->layout, HELD_BACKEND, d->override.target);
	post_override(at, d);
}

void command_drain_vip(struct node *at, bool drains)
{
	const struct hf_board *board = hf_health_board(at->health);
	struct decision *d = record_decision(VIP_DRAIN);
	struct hf_vip_drain_notice written;

	d->replaces = at->saved.known;
	hf_vip_drain_write(&written, &vip, drains);
	hf_health_post(at->health, written.notice, now_at(at));
	d->vip_drain = hf_vip_drain_read(board, &vip);
	spread(at, hf_vip_drain_notice_of(board, &vip), d);
	sim_note(world.sim, "%s: decision %td: %s the VIP", at->host->name, d - world.decision,
		 drains ? "drain" : "undrain");
}

bool command_activate(struct node *at, uint32_t server)
{
	const char *pool = at->layout->pools[1].name;

	if (!hf_usable_is_up(&at->usable[server]))
		return false;
	hf_health_prefer(at->health, pool, &at->usable[server].member, now_at(at));
	spread(at, hf_active_notice_of(hf_health_board(at->health), pool), NULL);
	sim_note(world.sim, "%s: activate backend %u", at->host->name, server);
	return true;
}

/* A node that hears no other is told that its change may not stay. A command that has failed on a
 * node promises nothing, but may still take effect. */
static void decide_text(const struct node *at, uint64_t text, const char *command, bool has_failed)
{
	struct decision *d = record_decision(CONFIG);
	bool has_company = false;

	d->text = text;
	EACH_ASKED (n, at) {
		add_decisions(&d->replaces, &n->saved.known);
		has_company |= n != at;
	}
	EACH_ASKED (n, at) {
		learn_decision(n, d);
		d->is_binding |= node_flush(n) && has_company && !has_failed;
	}
	sim_note(world.sim, "%s: decision %td: %s to text %lu%s", at->host->name,
		 d - world.decision, command, (unsigned long)text,
		 d->is_binding ? "" : ", not binding");
}

static uint64_t find_latest(const struct node *at)
{
	uint64_t latest = 0;

	EACH_ASKED (n, at)
		latest = MAX(latest, hf_rollout_latest(&n->rollout));
	return latest;
}

static struct change *find_change(uint64_t id)
{
	for (uint32_t i = 0; i < world.change_count; i++)
		if (world.change[i].id == id)
			return &world.change[i];
	return NULL;
}

static uint64_t settled_text(const struct node *n)
{
	return n->rollout.ranked ?: n->way_back ?: n->text;
}

static bool passes_trial(const struct node *at)
{
	EACH_ASKED (n, at)
		if (n->is_etc_full || n->is_full)
			return false;
	return true;
}

uint64_t command_apply(struct node *at, uint32_t confirm_s)
{
	struct hf_reload_order order = { hf_change_after(find_latest(at), draw(65536)), confirm_s,
					 .announces = true };
	struct change *change = &world.change[world.change_count];

	if (!passes_trial(at))
		return 0;
	*change = (struct change){ order.change, .after = ++world.last_text };
	world.change_count++;
	sim_note(world.sim, "%s: apply %lu as change %lx, --confirm %u", at->host->name,
		 (unsigned long)change->after, (unsigned long)change->id, confirm_s);
	EACH_ASKED (n, at) {
		n->staged_at = now_at(n).ms;
		change->before = change->before ?: settled_text(n);
	}
	if (!confirm_s)
		decide_text(at, change->after, "apply", false);
	EACH_NODE (n) {
		if (!n->staged_at)
			continue;
		n->staged_at = 0;
		if (!node_reload(n, order, change->after))
			sim_break(world.sim, "%s refuses a file that has passed its trial",
				  n->host->name);
		node_flush(n);
		order.announces = confirm_s;
		run_for(world.apply_ms);
	}
	return change->after;
}

void command_reload(struct node *at)
{
	const struct hf_reload_order order = { .change = hf_change_after(find_latest(at),
									 draw(65536)) };

	EACH_ASKED (n, at) {
		node_reload(n, order, 0);
		node_flush(n);
	}
}

void command_confirm(struct node *at)
{
	uint64_t trial = 0;

	EACH_ASKED (n, at)
		trial = MAX(trial, n->rollout.trial);
	if (!trial)
		return;
	EACH_ASKED (n, at) {
		hf_rollout_confirm(&n->rollout, trial);
		node_turn_rollout(n);
	}
	if (find_change(trial))
		decide_text(at, find_change(trial)->after, "confirm", false);
}

/* Its `is_known` is false if lbctl refuses. */
static struct hf_rollback_target find_rollback_target(const struct node *at)
{
	struct hf_rollback_target target = { .is_known = false };
	bool misses_node = false;

	EACH_NODE (n) {
		const struct hf_change_record *own = &n->rollout.record;

		if (can_ask(at, n))
			hf_rollback_consider(&target, own->change, own->signature, own->is_undone,
					     hf_change_needs_source(own), n->rollout.trial);
		else
			misses_node = true;
	}
	target.is_known &= target.has_source && (!misses_node || find_latest(at) <= target.change);
	return target;
}

void command_rollback(struct node *at)
{
	const struct hf_rollback_target target = find_rollback_target(at);
	struct change *change = find_change(target.change);
	bool has_failed = false;

	if (!target.is_known)
		return;
	sim_note(world.sim, "%s: %s change %lx", at->host->name, target.undoes ? "undo" : "redo",
		 (unsigned long)target.change);
	EACH_ASKED (n, at)
		if (change && !target.undoes && n->rollout.record.change == change->id)
			change->before = settled_text(n);
	EACH_ASKED (n, at) {
		if (!hf_rollout_rule(&n->rollout, target.change, target.signature, target.undoes))
			continue;
		node_turn_rollout(n);
		has_failed |= n->rollout.go_back_again.ms != 0;
	}
	if (!change)
		return;
	decide_text(at, target.undoes ? change->before : change->after, "rollback", has_failed);
	if (target.undoes)
		world.decision[world.decision_count - 1].undone = change->after;
}
