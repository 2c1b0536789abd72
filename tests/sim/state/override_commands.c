// SPDX-License-Identifier: BSD-2-Clause
/* Drains, disables and weights, in the steps that lbctl takes (lbctl/changes/decider.c). Each
 * guarded command is judged by the weights that the decider computes before and after it. */
#include "lbnode/health/core/outage_guard.h"
#include "tests/health_node.h"
#include "tests/sim/state/world.h"

struct evidence {
	Holdfast__GuardEvidence message;
	Holdfast__ProbeFailure failed[WEB_BACKENDS], *failures[WEB_BACKENDS];
	char text[HF_ADDRESS_TEXT], *address, *successors[NODES_MOST];
};

struct hf_override override_of_subject(const struct node *n, uint32_t subject)
{
	struct hf_override o = { HF_OVERRIDE_DRAIN, .target = HF_HOLD_NODE HELD_NODE };

	if (subject < BACKEND_HOLD)
		o.action += subject % 3;
	if (subject <= BACKEND_HOLD)
		write_target(n->layout, subject == BACKEND_HOLD ? HELD_BACKEND : subject / 3,
			     o.target);
	if (subject == BACKEND_HOLD || subject == NODE_HOLD)
		snprintf(o.hold, sizeof(o.hold), "deploy");
	o.kv_kind = hf_override_kv_kind(&o);
	return o;
}

static struct node *find_decider(struct node *at)
{
	EACH_ASKED (n, at)
		if (n->ready_at && n->text == at->text)
			return n;
	return at;
}

static void probe_backends(struct evidence *e, const struct node *decider)
{
	for (uint32_t b = 0; b < WEB_BACKENDS && !decider->is_unplugged; b++) {
		if (world.is_alive[b])
			continue;
		e->failed[b] =
			(Holdfast__ProbeFailure){ .pool = (char *)decider->layout->pools[0].name,
						  .name = decider->layout->names[b],
						  .is_total = true };
		e->failures[e->message.n_failures++] = &e->failed[b];
	}
	e->message.failures = e->failures;
}

static bool serves(const struct node *n)
{
	return !n->is_leaving && !hf_health_find_node_drain(n->health, n->host->name);
}

static void describe_node(struct evidence *e, const struct node *at, const struct node *decider)
{
	e->address =
		(char *)hf_address_format(&decider->usable[HELD_INDEX].member.address, e->text);
	e->message.addresses = &e->address;
	e->message.n_addresses = 1;
	e->message.needs_successor = serves(&world.node[HELD_INDEX]);
	e->message.successors = e->successors;
	EACH_ASKED (n, at)
		if (n != &world.node[HELD_INDEX] && serves(n))
			e->successors[e->message.n_successors++] = n->host->name;
}

/* Counts the live backends of web that get clients. `is_strict` leaves out those that are only
 * assumed to be up. */
static uint32_t count_working(struct node *n, bool is_strict)
{
	uint32_t count = 0;

	node_weigh(n);
	for (const struct hf_backend_status *s = n->usable; s < n->usable + WEB_BACKENDS; s++)
		count += world.is_alive[s - n->usable] && s->weight &&
			 (!is_strict || (hf_backend_is_up(s) && !s->has_returned_from_drain));
	return count;
}

/* The override's reason is the number of its decision. */
static void decide(struct node *at, uint32_t subject, struct hf_override o, uint32_t seconds,
		   bool is_end)
{
	struct node *decider = find_decider(at);
	struct decision *d = record_decision(subject);

	snprintf(o.reason, sizeof(o.reason), "%td", d - world.decision);
	if (seconds)
		o.expires.tenths =
			hf_shared_stamp(shared_of(decider->health), now_at(decider)).tenths +
			seconds * SECOND;
	d->override = o;
	d->seconds = seconds;
	d->is_end = is_end;
	d->replaces = decider->saved.known;
	if ((is_end ? hf_health_end_override : hf_health_set_override)(decider->health, &o,
								       now_at(decider)))
		sim_break(world.sim, "%s refuses decision %s", decider->host->name, o.reason);
	spread(at, hf_override_find_entry(store_of(decider->health), &o), d);
	sim_note(world.sim, "%s: decision %s: %s%s %s %s for %u s", decider->host->name, o.reason,
		 is_end ? "end of " : "", hf_override_action_name(o.action), o.target, o.hold,
		 seconds);
}

void command_override(struct node *at, uint32_t subject, uint32_t seconds, bool allows_outage)
{
	struct node *decider = find_decider(at);
	struct hf_override o = override_of_subject(decider, subject);
	const uint32_t working = count_working(decider, true);
	const bool names_node = subject > BACKEND_HOLD && can_ask(at, &world.node[HELD_INDEX]);
	struct evidence e = { .message = HOLDFAST__GUARD_EVIDENCE__INIT };
	struct hf_outage outage;

	o.weight = 1 + draw(99);
	probe_backends(&e, decider);
	if (names_node)
		describe_node(&e, at, decider);
	outage = hf_outage_guard_check(decider->health, &o, &e.message, now_at(decider));
	if (outage.server && working > 1 && !decider->is_unplugged)
		sim_break(world.sim, "%s is protected, although another backend works", o.target);
	if (outage.pool && !allows_outage)
		return;
	decide(at, subject, o, seconds, false);
	if (names_node)
		hf_outage_guard_drain_backends(decider->health, HELD_NODE, &e.message,
					       now_at(decider));
	if (allows_outage || !working || decider->is_unplugged)
		return;
	if (!count_working(decider, false) ||
	    (e.message.needs_successor && !e.message.n_successors))
		sim_break(world.sim, "a plain command for %s has caused an outage", o.target);
}

void command_end_override(struct node *at, uint32_t subject)
{
	decide(at, subject, override_of_subject(find_decider(at), subject), 0, true);
}
