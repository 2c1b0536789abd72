// SPDX-License-Identifier: BSD-2-Clause
/* A model of the data plane (lbnode/bpf/decide.h, unknown.h), around the real order of tries and
 * the real rules for pins. */
#include <stdio.h>

#include "lbnode/bpf/flow_table.h"
#include "lbnode/bpf/tries.h"
#include "lib/packet/digest.h"
#include "tests/sim/homes/world.h"

static struct node *pinned_at; /* the last node whose pin a packet has followed for good */

static struct hf_flow_table table_of(struct node *n)
{
	return (struct hf_flow_table){ n->buckets, BUCKETS };
}

static const struct hf_slot *slot_of(const struct node *n, uint32_t flow)
{
	return &n->slots[hf_slot(hf_chooser(digest_of(flow)), SLOTS)];
}

static const struct hf_backend_host *host_of(const struct node *n, uint16_t b)
{
	return &n->settled->hosts.host[b];
}

static bool sees_sockets(const struct node *n, uint16_t b, uint32_t flow)
{
	return host_of(n, b)->visible & hf_service_bit(flow % SERVICES);
}

static bool asks_pinned(const struct node *n, uint16_t b, uint32_t flow)
{
	return host_of(n, b)->returns &&
	       (!host_of(n, b)->hides ||
		host_of(n, b)->was_visible & hf_service_bit(flow % SERVICES));
}

static bool is_absent(const struct node *n, uint16_t b, uint32_t flow)
{
	return !host_of(n, b)->returns && n->mode != HF_POOL_PINS &&
	       hf_hosts_was_visible(host_of(n, b)) & hf_service_bit(flow % SERVICES);
}

static bool takes_unpinned(const struct node *n, uint16_t b, uint32_t flow)
{
	return host_of(n, b)->lists && sees_sockets(n, b, flow);
}

uint64_t pin_of(struct node *n, uint32_t flow)
{
	return hf_sharing_pin_of(&n->sharing, digest_of(flow));
}

static void set_pin(struct node *n, uint32_t flow, uint64_t pin)
{
	__u64 old, *cell = hf_flow_find(table_of(n), digest_of(flow), &old);

	if (cell)
		*cell = pin ? pin | (old & HF_PIN_AWAY) : 0;
	else if (pin)
		hf_flow_put(table_of(n), digest_of(flow), pin);
}

static void make_pin(struct node *n, uint32_t flow, uint16_t b, enum hf_pin_state state)
{
	hf_expect_pin(n->may_have_pin, digest_of(flow));
	set_pin(n, flow, hf_pin(digest_of(flow), b, state));
}

struct hf_record record_of(uint32_t flow)
{
	const bool lives = w.turn - w.client[flow].record.stamp < HF_KEPT_MS / TURN_MS;

	return (struct hf_record){ .key = (digest_of(flow) & HF_DIGEST_MASK) | HF_PIN_ESTABLISHED,
				   .backend = lives ? w.client[flow].record.backend : 0 };
}

static void ask_owners(struct node *n, uint32_t flow)
{
	const struct hf_record record = record_of(flow);

	if (record.backend)
		hf_sharing_told(&n->sharing, &record, false);
}

void send_syn(struct node *n, uint32_t flow)
{
	const struct hf_slot *slot = slot_of(n, flow);
	const uint64_t pin = pin_of(n, flow);
	const bool is_marked = n->may_have_pin[hf_pin_range(digest_of(flow))];
	const bool needs_none = n->mode == HF_POOL_SETTLES && slot->home == slot->backend &&
				takes_unpinned(n, slot->home, flow) && below(20);
	const bool has_pin = pin && (is_marked || !needs_none) && !hf_pin_is_over(pin);
	const bool follows_pin = has_pin && !(slot->home && hf_pin_backend(pin) != slot->backend &&
					      asks_pinned(n, hf_pin_backend(pin), flow) &&
					      takes_unpinned(n, slot->backend, flow));
	struct client *c = &w.client[flow];

	c->at = follows_pin ? hf_pin_backend(pin) : slot->backend;
	c->connection++;
	c->began = w.turn;
	c->has_lost_pin = false;
	w.begun++;
	w.unpinned += needs_none && !follows_pin;
	if (follows_pin && n->mode != HF_POOL_PINS)
		hf_expect_pin(n->may_have_pin, digest_of(flow));
	if (follows_pin)
		set_pin(n, flow, hf_pin_after(pin, HF_TCP_SYN));
	else if (!has_pin && (!needs_none || (pin && is_marked)))
		make_pin(n, flow, c->at, HF_PIN_EMBRYONIC);
	open_socket(c->at, flow);
	send_packet(n, flow, HF_TCP_ACK);
}

static int next_try(struct node *n, uint32_t flow, uint16_t returned)
{
	const struct hf_suspects others = { .unlisted = n->unlisted };
	struct hf_tries t;

	hf_tries_order(&t, pin_of(n, flow), slot_of(n, flow), &others, false);
	for (int i = 0; i < HF_TRIES; i++)
		t.host[i] = host_of(n, t.backend[i])->returns ? t.backend[i] : 0;
	if (!returned && hf_tries_are_risky(&t, pin_of(n, flow), slot_of(n, flow)))
		return HF_NO_BACKEND;
	return hf_tries_next(&t, returned);
}

static uint16_t follow_pin(struct node *n, uint32_t flow, uint8_t tcp_flags)
{
	const uint64_t pin = pin_of(n, flow);

	set_pin(n, flow, hf_pin_after(pin, tcp_flags));
	pinned_at = n;
	return hf_pin_backend(pin);
}

/* Returns the backend that keeps the packet, or 0. `returned`: the one that the hot path tried. */
static uint16_t try_backends(struct node *n, uint32_t flow, uint8_t tcp_flags, uint16_t returned)
{
	for (;; w.detours++) {
		const int next = next_try(n, flow, returned);
		const uint64_t pin = pin_of(n, flow);

		if (pin && hf_pin_backend(pin) == returned)
			set_pin(n, flow, hf_pin_after_return(pin));
		else if (pin && returned)
			hf_expect_pin(n->may_have_pin, digest_of(flow));
		if (next <= 0)
			return 0;
		if (pin_of(n, flow) && next == hf_pin_backend(pin))
			follow_pin(n, flow, tcp_flags);
		else if (!pin_of(n, flow) && sees_sockets(n, next, flow) &&
			 !(host_of(n, next)->lists && n->mode != HF_POOL_PINS))
			make_pin(n, flow, next, HF_PIN_ADOPTED);
		if (keeps_packet(next, flow))
			return next;
		returned = next;
	}
}

/* Returns where the packet goes for good. */
static uint16_t give_second_chance(struct node *n, uint32_t flow, uint8_t tcp_flags, bool is_tried)
{
	struct node *last = n;
	const uint64_t pin = pin_of(n, flow);
	const struct hf_slot *slot = slot_of(n, flow);

	is_tried &= n->mode == HF_POOL_PINS || host_of(n, slot->home)->returns;
	pinned_at = NULL;
	if (pin && (w.node_count == 1 || !sees_sockets(n, hf_pin_backend(pin), flow)))
		return follow_pin(n, flow, tcp_flags);
	ask_owners(n, flow);
	for (int i = 0; i < 2; i++) {
		if (owner_of(flow, i) == n)
			continue;
		last = owner_of(flow, i);
		if (pin_of(last, flow))
			return follow_pin(last, flow, tcp_flags);
	}
	slot = slot_of(last, flow);
	return !slot->home || (is_tried && sees_sockets(last, slot->home, flow)) ? slot->backend
										 : slot->home;
}

static uint16_t find_backend(struct node *n, uint32_t flow, uint8_t tcp_flags)
{
	const struct hf_slot *slot = slot_of(n, flow);
	const bool is_at_home = slot->home == slot->backend && host_of(n, slot->home)->returns;
	const bool looks = !is_at_home || n->mode != HF_POOL_SETTLES ||
			   n->may_have_pin[hf_pin_range(digest_of(flow))];
	const uint64_t pin = looks ? pin_of(n, flow) : 0;
	uint16_t to = !pin && is_at_home ? slot->home : 0;

	if (pin && hf_pin_state(pin) != HF_PIN_ADOPTED &&
	    !is_absent(n, hf_pin_backend(pin), flow)) {
		to = follow_pin(n, flow, tcp_flags);
		if (!asks_pinned(n, to, flow))
			return to;
	}
	if (to && keeps_packet(to, flow))
		return to;
	return try_backends(n, flow, tcp_flags, to)
		       ?: give_second_chance(n, flow, tcp_flags, to || next_try(n, flow, 0));
}

static bool is_tried_for(struct node *n, uint32_t flow, uint16_t b)
{
	const struct hf_slot *slot = slot_of(n, flow);

	return b == slot->backend || b == slot->home ||
	       (b == slot->previous && (slot->doubt || next_try(n, flow, 0)));
}

static bool is_known_to_return(uint16_t b)
{
	for (uint32_t i = 0; i < w.node_count; i++)
		if (!host_of(&w.nodes[i], b)->returns)
			return false;
	return w.backend[b].version;
}

static bool owners_have_other_homes(uint32_t flow)
{
	return slot_of(owner_of(flow, 0), flow)->home != w.client[flow].at ||
	       slot_of(owner_of(flow, 1), flow)->home != w.client[flow].at;
}

/* The cases that docs/connections.md names, in which a packet goes `to` a wrong backend. */
static bool may_break(uint32_t flow, uint16_t to)
{
	const struct client *c = &w.client[flow];
	const struct backend *own = &w.backend[c->at], *other = &w.backend[to];
	const bool is_unseen = own->socket[AGO(0)][flow].is_hidden || !is_known_to_return(c->at);
	struct node *via = route_flow(flow);
	const bool is_tried = is_tried_for(via, flow, c->at);

	if (!other->version &&
	    (w.turn - other->started < 5000 / TURN_MS ||
	     (host_of(via, to)->returns && w.turn - via->agent_started < 5000 / TURN_MS)))
		return true; /* its lbhost has just been downgraded, and probes have not shown it
			      */
	if (!own->version && !c->record.backend && c->began - own->started < 6000 / TURN_MS)
		return true; /* the same, and it began before nodes knew */
	if ((is_unseen || !is_tried) &&
	    (c->has_lost_pin || w.turn - c->began < (is_unseen ? 3000 : 2000) / TURN_MS))
		return true; /* it is younger than its record, or was when its node died */
	if (is_unseen && !c->record.backend &&
	    (w.last_reboot > c->began || owners_have_other_homes(flow) || own->started > c->began ||
	     own->has_lied))
		return true; /* it is at risk: only homes lead to it, and a node lacks them */
	/* A pin from a false list, or of the former connection with these ports, that no return
	 * corrects. */
	return (c->is_reused || (w.last_lie >= c->began && (is_unseen || pinned_at))) &&
	       (is_unseen || !is_tried || !pinned_at || !asks_pinned(pinned_at, to, flow));
}

static void describe_packet(struct node *n, uint32_t flow, uint64_t pin, uint16_t to)
{
	const struct client *c = &w.client[flow];
	const struct hf_slot *slot = slot_of(n, flow);

	fprintf(stderr,
		"flow %u, %ld turns old, is at %u and went to %u; pin %u in state %d, record %u; "
		"choice %u, home %u, previous %u\n",
		flow, (long)(w.turn - c->began), c->at, to, hf_pin_backend(pin), hf_pin_state(pin),
		record_of(flow).backend, slot->backend, slot->home, slot->previous);
	for (uint16_t b = 1; b < BACKENDS; b++)
		fprintf(stderr,
			"backend %u: version %d, stopped %d, lists %d, hides %d; the node knows "
			"returns %d, lists %d, visible %x\n",
			b, w.backend[b].version, w.backend[b].is_stopped, w.backend[b].lists,
			w.backend[b].hides[1], host_of(n, b)->returns, host_of(n, b)->lists,
			host_of(n, b)->visible);
}

void send_packet(struct node *n, uint32_t flow, uint8_t tcp_flags)
{
	struct client *c = &w.client[flow];
	const uint64_t pin = pin_of(n, flow);
	const uint16_t to = find_backend(n, flow, tcp_flags);
	struct socket *socket = &w.backend[c->at].socket[AGO(0)][flow];

	w.packets++;
	socket->active = w.turn;
	if (to != c->at && !may_break(flow, to)) {
		describe_packet(n, flow, pin, to);
		must(false, "a packet reaches its connection's backend");
	}
	w.excused += to != c->at;
	if (to != c->at || tcp_flags & HF_TCP_FIN) {
		socket->connection = c->at = 0;
	}
}
