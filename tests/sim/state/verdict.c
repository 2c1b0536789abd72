// SPDX-License-Identifier: BSD-2-Clause
/* The rule: all nodes agree, each binding decision is in force or was replaced by a later one,
 * neither an edit nor a node that returns deposes anybody, and a backend that dies is taken out. */
#include <stdlib.h>
#include <string.h>

#include "tests/health_node.h"
#include "tests/sim/state/world.h"

#define SHORT_S 60 /* an override of up to so long has ended when things have calmed */

void expect_text(const struct node *n, uint64_t text)
{
	if (n->text != text || n->file.text != text)
		sim_break(world.sim, "%s has text %lu instead of %lu", n->host->name,
			  (unsigned long)n->text, (unsigned long)text);
}

void expect_action(const struct node *n, uint32_t backend, enum hf_override_action action)
{
	const enum hf_override_action found =
		hf_health_find_override(n->health, n->layout->pools[0].name,
					&n->usable[backend].member)
			.action;

	if (found != action)
		sim_break(world.sim, "%s has \"%s\" for backend %u instead of \"%s\"",
			  n->host->name, hf_override_action_name(found), backend,
			  hf_override_action_name(action));
}

static bool replaces(const struct decision *later, const struct decision *d)
{
	return later->is_binding && later->subject == d->subject &&
	       later->replaces.has[d - world.decision] &&
	       (!later->undone || later->undone == d->text);
}

static bool is_undone(const struct decision *d)
{
	for (const struct decision *later = d; later < world.decision + world.decision_count;
	     later++)
		if (later->undone == d->text && d->subject == CONFIG)
			return true;
	return false;
}

/* Returns a binding decision whose authors knew this one, and that was not rolled back; or NULL. */
static const struct decision *find_replacement(const struct decision *d)
{
	for (const struct decision *later = d; later < world.decision + world.decision_count;
	     later++)
		if (replaces(later, d) && (later->undone || !is_undone(later)))
			return later;
	return NULL;
}

static const struct decision *find_vip_drain(const struct node *n)
{
	const struct hf_vip_drain found = hf_vip_drain_read(store_of(n->health), &vip);

	for (uint32_t i = world.decision_count; found.version && i-- > 0;)
		if (world.decision[i].vip_drain.version == found.version &&
		    world.decision[i].vip_drain.is_drained == found.is_drained)
			return &world.decision[i];
	return &world.decision[VIP_DRAIN];
}

/* Returns the decision that the node has, under the names of its own text. */
static const struct decision *find_decision(const struct node *n, uint32_t subject)
{
	struct hf_override_parts parts;
	struct hf_override o;

	if (subject == VIP_DRAIN)
		return find_vip_drain(n);
	o = override_of_subject(n, subject);
	hf_override_read_parts(store_of(n->health), &o, &parts);
	return &world.decision[parts.decision.version ? (uint32_t)atoi(parts.decision.reason)
						      : subject];
}

/* By the record, and not by what the node has made of it. */
static bool is_in_force(const struct node *n, uint32_t subject)
{
	const struct decision *d = find_decision(n, subject);

	return d->override.action && !d->is_end && (!d->seconds || d->seconds > SHORT_S);
}

/* Each override has its effect, whatever has become of the others. */
static void expect_effects(const struct node *n)
{
	const bool is_node_drained = is_in_force(n, NODE_HOLD) || is_in_force(n, NODE_DRAIN);

	if (is_node_drained == !hf_health_find_node_drain(n->health, HELD_NODE))
		sim_break(world.sim, "%s is wrong about the drain of a node", n->host->name);
	for (uint32_t b = 0; b < WEB_BACKENDS; b++) {
		const uint32_t weight = SUBJECT(b, HF_OVERRIDE_WEIGHT);

		if (is_in_force(n, SUBJECT(b, HF_OVERRIDE_DISABLE)))
			expect_action(n, b, HF_OVERRIDE_DISABLE);
		else if (is_in_force(n, SUBJECT(b, HF_OVERRIDE_DRAIN)) ||
			 (b == HELD_BACKEND && is_in_force(n, BACKEND_HOLD)) ||
			 (b == HELD_INDEX && is_node_drained))
			expect_action(n, b, HF_OVERRIDE_DRAIN);
		else if (n->usable[b].full_weight !=
				 (is_in_force(n, weight) ? find_decision(n, weight)->override.weight
							 : 100) ||
			 hf_backend_is_out_of_service(&n->usable[b]))
			sim_break(world.sim, "%s has a wrong weight for backend %u", n->host->name,
				  b);
	}
}

static void judge_subject(uint32_t subject)
{
	const struct decision *d = find_decision(&world.node[0], subject);
	const struct decision *later = find_replacement(d);

	if (later)
		sim_break(world.sim, "decision %td is in force, although %td has replaced it",
			  d - world.decision, later - world.decision);
	EACH_NODE (n) {
		if (find_decision(n, subject) != d)
			sim_break(world.sim, "nodes differ on subject %u", subject);
		expect_effects(n);
	}
}

static bool is_decided(uint64_t text)
{
	for (const struct decision *d = world.decision; d < world.decision + world.decision_count;
	     d++)
		if (d->subject == CONFIG && d->text == text && !find_replacement(d))
			return true;
	return false;
}

static void judge_config(void)
{
	EACH_NODE (n) {
		expect_text(n, world.may_nodes_differ ? n->text : world.node[0].text);
		if (n->file.own != n->own && !n->is_own_in_revision)
			sim_break(world.sim, "%s has lost an edit of its own sections",
				  n->host->name);
		if (!is_decided(n->text) && !(world.may_nodes_differ && was_reloaded(n->text)))
			sim_break(world.sim,
				  "text %lu is in force on %s, although it was replaced, or never "
				  "confirmed",
				  (unsigned long)n->text, n->host->name);
	}
}

static struct node *draw_node(void)
{
	return &world.node[draw(world.sim->count)];
}

static void expect_text_soon(uint64_t text)
{
	run_for(2000);
	EACH_NODE (n)
		expect_text(n, text);
}

/* A reload on one node changes no other, and a restart does not load what a canary has rejected. */
static void judge_single_node(uint64_t text)
{
	struct node *one = draw_node(), *restarted = draw_node();

	one->file.text = ++world.last_text;
	node_reload(one, (struct hf_reload_request){ .revision = 0 }, 0);
	run_for(4000);
	EACH_NODE (n)
		expect_text(n, n == one ? world.last_text : text);
	command_canary(draw_node(), true, true);
	text = world.last_text;
	command_canary(draw_node(), false, false);
	node_shut_down(restarted);
	node_boot(restarted);
	run_for(8000);
	EACH_NODE (n)
		n->file.text = text;
	expect_text_soon(text);
}

/* Whatever history the faults have left, routine work has its exact effect. */
static void judge_routine_work(void)
{
	const uint64_t applied = command_apply(draw_node(), 0);
	const struct change *first = &world.change[world.change_count - 1];

	expect_text_soon(applied);
	reload_one_by_one(draw(3) * 400);
	reload_comment(draw_node());
	for (int i = 0; i < 2; i++) {
		command_rollback(draw_node());
		expect_text_soon(applied);
	}
	expect_text_soon(command_apply(draw_node(), 0));
	for (int i = 0; i < 2; i++) {
		command_rollback_to(draw_node(), first);
		expect_text_soon(applied);
	}
	judge_single_node(applied);
}

static void judge_backends(void)
{
	const uint32_t active = node_active(&world.node[0]);

	EACH_NODE (n) {
		for (uint32_t b = 0; b < BACKENDS; b++)
			if (hf_verdict_is_up(&n->usable[b].verdict) != world.is_alive[b])
				sim_break(world.sim, "backend %u %s, and %s says otherwise: %s", b,
					  world.is_alive[b] ? "lives" : "is dead", n->host->name,
					  n->usable[b].verdict.cause.text);
		if (node_active(n) != active)
			sim_break(world.sim, "nodes differ on the active backend");
	}
}

static uint32_t active_before;
static const struct node *returning;

static void watch_active(void)
{
	EACH_NODE (n)
		if (is_up(n) && (n != returning || n->has_had_clients) &&
		    node_active(n) != active_before)
			sim_break(world.sim, "backend %u is deposed on %s", active_before,
				  n->host->name);
}

void expect_harmless_boot(struct node *booted)
{
	EACH_NODE (n)
		if (is_up(n))
			active_before = node_active(n);
	returning = booted;
	world.watch = watch_active;
	node_boot(booted);
	run_for(10000);
	world.watch = NULL;
}

/* A node stores that the active backend is down and the other one has taken over. While it is off,
 * that turns round, and the others forget it all. */
static void judge_return(void)
{
	struct node *away = &world.node[draw(world.sim->count)];
	const uint32_t first = node_active(away), second = WEB_BACKENDS + BACKENDS - 1 - first;

	world.is_alive[first] = false;
	run_for(6000);
	judge_backends();
	node_shut_down(away);
	world.is_alive[first] = true;
	world.is_alive[second] = false;
	run_for(8000);
	world.is_alive[second] = true;
	run_for(5000);
	expect_harmless_boot(away);
}

/* The file is edited twice, and one node misses that. */
static void judge_edits(void)
{
	struct node *away = &world.node[1 + draw(world.sim->count - 1)];

	if (draw(2))
		command_activate(away, WEB_BACKENDS + draw(BACKENDS - WEB_BACKENDS));
	run_for(1000);
	node_shut_down(away);
	active_before = node_active(&world.node[0]);
	returning = NULL;
	world.watch = watch_active;
	for (int i = 0; i < 2; i++) {
		command_apply(&world.node[0], 0);
		run_for(draw(3000));
	}
	if (draw(2))
		reinstall(away);
	expect_harmless_boot(away);
	for (uint32_t subject = 0; subject < CONFIG; subject++)
		judge_subject(subject);
}

void judge(void)
{
	judge_config();
	if (world.may_nodes_differ) {
		expect_text_soon(command_apply(draw_node(), 0));
		run_for(5000);
	}
	for (uint32_t subject = 0; subject < CONFIG; subject++)
		judge_subject(subject);
	judge_backends();
	for (uint32_t b = 0; b < BACKENDS; b++)
		world.is_alive[b] = true;
	run_for(5000);
	judge_backends();
	judge_return();
	if (world.edits && !world.sim->broken[0])
		judge_edits();
	if (!world.sim->broken[0])
		judge_routine_work();
}
