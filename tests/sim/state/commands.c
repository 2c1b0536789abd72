// SPDX-License-Identifier: BSD-2-Clause
/* Operators' commands, in the steps that lbctl takes (lbctl/changes), and the record of what they
 * have decided. */
#include "lbnode/health/core/active.h"
#include "tests/health_node.h"
#include "tests/sim/state/world.h"

static void add_decisions(struct decisions *to, const struct decisions *more)
{
	for (uint32_t i = 0; i < world.decision_count; i++)
		to->has[i] |= more->has[i];
}

struct decision *record_decision(uint32_t subject)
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

/* Only a node that knows a backend by the same name can carry a decision about it through an
 * edit. */
void spread(struct node *at, const struct hf_kv_entry *made, struct decision *d)
{
	EACH_ASKED (n, at) {
		if (hf_kv_find(store_of(n->health), made->key, made->key_length) != made)
			hf_shared_merge(shared_of(n->health), made, 1, now_at(n));
		if (d)
			learn_decision(n, d);
		if (node_flush(n) && d && (n->text == at->text || !names_backend(d)))
			d->is_binding = true;
	}
}

void command_drain_vip(struct node *at, bool drains)
{
	const struct hf_kv_store *board = store_of(at->health);
	struct decision *d = record_decision(VIP_DRAIN);
	struct hf_vip_drain_entry written;

	d->replaces = at->saved.known;
	hf_vip_drain_encode(&written, &vip, drains);
	hf_shared_publish(shared_of(at->health), written.entry, now_at(at));
	d->vip_drain = hf_vip_drain_read(board, &vip);
	spread(at, hf_vip_drain_find_entry(board, &vip), d);
	sim_note(world.sim, "%s: decision %td: %s the VIP", at->host->name, d - world.decision,
		 drains ? "drain" : "undrain");
}

bool command_activate(struct node *at, uint32_t server)
{
	const char *pool = at->layout->pools[1].name;

	if (!hf_backend_is_up(&at->usable[server]))
		return false;
	hf_health_set_preferred(at->health, pool, &at->usable[server].member, now_at(at));
	spread(at, hf_active_find_entry(store_of(at->health), pool), NULL);
	sim_note(world.sim, "%s: activate backend %u", at->host->name, server);
	return true;
}

/* A node that hears no other is told that its change may not stay. A command that has failed on a
 * node promises nothing, but may still take effect. */
struct decision *decide_text(const struct node *at, uint64_t text, const char *command,
			     bool has_failed)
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
	return d;
}
