// SPDX-License-Identifier: BSD-2-Clause
/* Finds the entry of "What can still break" in docs/concepts/promise.md that covers a broken flow.
 * Floods are not simulated. */
#include "tests/sim/flows/world.h"

static bool has_returns(const struct backend *h)
{
	return h->has_lbhost && h->kind != RETURNS_FILTERED;
}

/* Nodes need some seconds to trust a backend again. */
static bool is_recent(int64_t trouble, int64_t then)
{
	return trouble + SECONDS(10) > then;
}

/* Whether nodes could learn from it, all through the connection's life, what it has and lacks. */
static bool was_reliable(const struct backend *h, const struct client *c)
{
	return has_returns(h) && !h->has_hidden && !is_recent(h->last_trouble, c->began) &&
	       !is_recent(h->last_without_route, w.turn);
}

bool meets_guess(const struct client *c)
{
	const struct node *n = route_tuple(c->tuple);
	const enum hf_pin_state state =
		hf_pin_state(n->state == NODE_OFF ? 0 : pin_of(n, c->tuple));

	return state == HF_PIN_TENTATIVE || state == HF_PIN_UDP_NEW;
}

/* A flow that is not established yet is counted here, too. */
static bool is_not_shared_yet(uint32_t client)
{
	const struct client *c = &w.client[client];

	if (is_young(c))
		return c->has_moved || route_tuple(c->tuple) != c->via;
	/* Lists make up for a missing record. */
	if (!is_udp(client) && was_reliable(&w.backend[c->at], c) &&
	    !is_recent(c->shared_by, w.turn))
		return false;
	/* A node that it passed while young may keep its guess. */
	if (c->has_moved && (meets_guess(c) || c->has_closed_guess))
		return true;
	return (c->was_never_shared || c->may_be_guessed) && !c->was_shared;
}

/* Such a node does not know the slot's home yet. */
static bool is_choice_of_booted_node(const struct client *c, const struct backend *h)
{
	for (const struct node *n = w.nodes; n < w.nodes + w.node_count; n++) {
		const struct hf_slot *slot = n->state == NODE_OFF ? NULL : slot_of(n, c->tuple);

		if (slot && !slot->home && is_recent(n->since, w.turn) &&
		    &w.backend[backend_of_id(n, slot->backend)] == h)
			return true;
	}
	return false;
}

static bool is_not_listed(uint32_t client, const struct backend *other)
{
	const struct client *c = &w.client[client];
	const struct backend *own = &w.backend[c->at];
	const struct socket *s = &own->socket[client];

	if (s->is_hidden || is_recent(own->last_without_returns, c->began))
		return true;
	if (s->is_untracked && (!s->was_listed || c->is_reused || !has_returns(other)))
		return true;
	if (s->is_untracked && is_choice_of_booted_node(c, other))
		return true;
	if (w.last_lie >= c->began && client % SERVICES == 0)
		return true;
	if (other->kind != UNRELIABLE)
		return false;
	/* Nodes have not noticed yet that it returns no packets any more. */
	if (!other->has_lbhost && is_recent(other->started, w.turn))
		return true;
	/* Neither backend could be asked. */
	return other->last_trouble && own->last_without_route >= c->began;
}

static bool is_port_reused(uint32_t client, const struct backend *other)
{
	const struct client *c = &w.client[client];
	const struct backend *own = &w.backend[c->at];

	if (c->has_stray_syn && !has_returns(other) && is_recent(c->began, w.turn))
		return true;
	/* An agent that starts gets the earlier connection's record again. */
	if (c->is_reused && !has_returns(other) && c->via->agent_started >= c->began &&
	    (!c->shared_by || c->via->agent_started < c->shared_by))
		return true;
	if (c->follows_unshared && (is_udp(client) || !has_returns(other)))
		return true;
	return c->is_reused && !is_udp(client) && (has_returns(own) || has_returns(other)) &&
	       !(was_reliable(own, c) && was_reliable(other, c));
}

bool is_kept_by_lbhost(uint32_t client)
{
	if (is_udp(client))
		return false;
	for (const struct backend *h = w.backend + 1; h < w.backend + w.backend_end; h++)
		if (h->kind != WITH_LBHOST && h->kind != BEHIND_NAT)
			return false;
	return !w.backend[w.client[client].at].socket[client].is_untracked;
}

/* Whether the packet has met a node that has missed changes, or such a node has served the flow
 * without sharing it. */
static bool has_met_stopped_agent(const struct client *c)
{
	return c->last_without_agent == w.turn || (c->last_without_agent && !c->was_shared);
}

enum excuse find_excuse(uint32_t client, uint16_t to)
{
	if (is_kept_by_lbhost(client))
		return NO_EXCUSE;
	if (is_not_shared_yet(client))
		return NOT_SHARED_YET;
	if (!is_udp(client) && is_not_listed(client, &w.backend[to]))
		return NOT_LISTED;
	if (is_port_reused(client, &w.backend[to]))
		return PORT_REUSED;
	return has_met_stopped_agent(&w.client[client]) ? AGENT_STOPPED : NO_EXCUSE;
}
