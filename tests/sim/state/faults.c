// SPDX-License-Identifier: BSD-2-Clause
/* Draws what happens: commands, reboots, power cuts, full and emptied disks, partitions, absences,
 * wrong clocks. */
#include "tests/sim/state/world.h"

#define LONG_S	     (300 * 86400) /* an override that outlasts all absences and wrong clocks */
#define SPARE	     16		   /* decisions, for judge() */
#define ABSENCE	     (40 * DAY)
#define SKIPPED_MOST (600U * DAY)

void unplug(struct node *n)
{
	sim_note(world.sim, "%s: unplugged", n->host->name);
	n->is_unplugged = true;
	n->host->group = 2 + n->host->index;
}

void heal_network(void)
{
	sim_heal(world.sim);
	EACH_NODE (n)
		n->is_unplugged = false;
}

static void set_clock(struct node *n, int32_t error)
{
	sim_note(world.sim, "%s: its clock is off by %d s", n->host->name, error / SECOND);
	n->clock_error = error;
}

static void draw_routine_work(struct node *n)
{
	const uint32_t kind = draw(7);

	if (kind == 0)
		reload_comment(n);
	else if (kind == 1)
		reload_own_edit(n);
	else if (kind == 2 && world.change_count)
		command_rollback_to(n, &world.change[draw(world.change_count)]);
	else if (kind == 3 && is_cluster_whole())
		command_canary(n, true, draw(2));
	else if (kind > 3 && world.reloads &&
		 (world.reloads == RELOADS_AT_ANY_TIME || is_cluster_whole()))
		reload_one_by_one(draw(3) * 400);
}

static void draw_override(struct node *n, uint32_t subject, uint32_t seconds)
{
	if (draw(3))
		command_override(n, subject, seconds, !draw(8));
	else
		command_end_override(n, subject);
}

static void draw_command(struct node *n)
{
	static const uint32_t seconds[] = { 0, 0, 5, 20, LONG_S };

	switch (draw(18)) {
	case 0:
		command_apply_copy(n);
		return;
	case 1:
		command_apply(n, 0);
		return;
	case 2:
		command_apply(n, 3 + draw(15));
		return;
	case 3:
		command_confirm(n);
		return;
	case 4:
		draw_rollback(n);
		return;
	case 5:
		command_activate(n, WEB_BACKENDS + draw(BACKENDS - WEB_BACKENDS));
		return;
	case 6:
	case 7:
		draw_override(n, BACKEND_HOLD + draw(3), 0);
		return;
	case 8:
		command_drain_vip(n, draw(2));
		return;
	case 9 ... 12:
		draw_routine_work(n);
		return;
	default:
		draw_override(n, draw(BACKEND_HOLD), seconds[draw(5)]);
	}
}

static bool is_on_other_disk(const struct node *n, uint32_t decision)
{
	EACH_NODE (other)
		if (other != n && other->disk.known.has[decision] &&
		    (other->disk.in_force.text == n->disk.in_force.text ||
		     !names_backend(&world.decision[decision])))
			return true;
	return false;
}

/* Whether the node has the only copy of the last applied text, which others may have to fetch. */
static bool has_only_copy(const struct node *n)
{
	uint64_t text = 0;

	for (const struct decision *d = world.decision; d < world.decision + world.decision_count;
	     d++)
		if (d->subject == CONFIG && !was_reloaded(d->text))
			text = d->text;
	EACH_NODE (other)
		if (other != n && has_stored(&other->disk.journal, text))
			return false;
	return has_stored(&n->disk.journal, text);
}

void reinstall(struct node *n)
{
	if (has_only_copy(n) || n->disk.unrecorded == HF_MARKER_ROLLBACK)
		return;
	for (uint32_t i = 0; i < world.decision_count; i++)
		if (n->disk.known.has[i] && !is_on_other_disk(n, i))
			return;
	sim_note(world.sim, "%s: its disk is emptied", n->host->name);
	hf_kv_store_free(n->disk.board);
	n->disk = (struct kept){ .board = NULL };
	for (uint32_t subject = 0; subject <= CONFIG; subject++)
		n->disk.known.has[subject] = true;
}

static void draw_boot(struct node *n)
{
	if (!is_up(n) && !draw(6))
		reinstall(n);
	if (!is_up(n) && !draw(4))
		set_clock(n, ((int32_t)draw(2 * 5 * 24) - 5 * 24) * 3600 * SECOND);
	node_boot(n);
}

static void cut_all_power(void)
{
	EACH_NODE (n)
		node_cut_power(n);
	run_for(draw(2000));
	if (draw(2))
		EACH_NODE (n)
			unplug(n); /* the switch boots last */
	EACH_NODE (n) {
		draw_boot(n);
		run_for(draw(1500));
	}
}

static void draw_partition(void)
{
	EACH_NODE (n) {
		n->is_unplugged = false;
		n->host->group = draw(2);
		sim_note(world.sim, "%s: on side %u", n->host->name, n->host->group);
	}
}

static void draw_disk(struct node *n)
{
	n->is_full = !draw(3);
	n->is_etc_full = n->is_full && draw(2);
	sim_note(world.sim, "%s: full disks: %d", n->host->name, n->is_full + n->is_etc_full);
}

static void draw_backend(void)
{
	const uint32_t b = draw(BACKENDS);

	world.is_alive[b] = b == 0 || !world.is_alive[b];
	sim_note(world.sim, "backend %u %s", b, world.is_alive[b] ? "lives" : "is dead");
}

/* One line for each kind. Those that end faults come more often, so that the cluster gets work
 * done. */
static void draw_fault(struct node *n)
{
	const uint32_t kind = draw(18);

	if (kind < 5)
		draw_boot(n);
	else if (kind < 8)
		heal_network();
	else if (kind == 8)
		node_cut_power(n);
	else if (kind == 9)
		node_shut_down(n);
	else if (kind == 10)
		cut_all_power();
	else if (kind == 11)
		draw_partition();
	else if (kind == 12)
		unplug(n);
	else if (kind == 13)
		draw_disk(n);
	else if (kind == 14)
		set_clock(n, 0);
	else if (kind == 15 && world.skipped < SKIPPED_MOST)
		skip_time(draw(2) ? ABSENCE : 900 * SECOND);
	else if (kind == 16)
		draw_backend();
	else
		world.sim->network.loss = draw(2) * 0.05;
}

void draw_event(void)
{
	struct node *n = &world.node[draw(world.sim->count)];

	if (draw(5) >= 2)
		draw_fault(n);
	else if (is_up(n) && world.decision_count < DECISIONS_MOST - SPARE &&
		 world.change_count < DECISIONS_MOST - SPARE)
		draw_command(n);
	run_for(draw(4) ? draw(6000) : draw(200));
}

void calm_down(void)
{
	sim_note(world.sim, "all faults end");
	world.sim->network.loss = 0;
	heal_network();
	EACH_NODE (n) {
		n->is_full = n->is_etc_full = false;
		n->clock_error = 0;
		node_boot(n);
	}
	run_for(15000);
	skip_time(HF_CLOCK_TRUST_MS / 1000 * SECOND);
	run_for(45000);
}
