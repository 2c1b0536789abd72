/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * This folder finds the backend of a flow that the node does not know. Start here. search_facts.h
 * gathers the facts, unknown.h calls the search and executes its result, and target.h sends the
 * packet.
 *
 * This file is the search for a flow that has no reliable pin (flow table entry). Facts go in; the
 * packet's next step and a change of its pin come out. It uses no maps and no I/O. XDP, `lbctl
 * explain` and tests/sim/flows/ all run this source.
 *
 * TERMS
 *
 * - lbhost is the agent on a backend. It sends nodes a list of its connections. To try a backend is
 *   to send it a packet that lbhost is to return unless it has the connection. Sockets that lbhost
 *   can't see, as in a container, are hidden, and it returns their packets, too.
 * - A flow's owners are the two nodes that store copies of its pin. Its origin is the node that got
 *   the packet from the router. lbnode is the daemon on each node.
 * - A pin is tentative if its backend is only a guess, and silent if its flow is idle. It is
 *   obsolete if it is silent, and its connection has ended or never got past the SYN.
 * - A cookie is a backend's ID, encoded in its TCP timestamps.
 *
 * THE RULE
 *
 * A flow is at the home of its slot (Maglev table entry), or some node has a pin for it. The home
 * is the backend of the slot's unpinned connections, and the slot's choice (slot.backend) is the
 * backend for new ones. Backends' connection lists, and records (copies of pins on the flow's owner
 * nodes), only keep that true while pools and nodes change (docs/internals/connections.md). Both
 * homes and pins can be out of date, and a wrong backend resets the connection. So:
 *
 *	A backend gets a doubtful packet for good only after everyone who could know better has
 *	been asked. If they can't be asked just now, the packet is dropped, and its client sends
 *	it again.
 *
 * THE ORDER, which is hf_search() at the end of this file
 *
 *  1. Backends, for TCP. Each one's agent, lbhost, returns the packet unless it has the connection;
 *     the backend has then "denied" it. The pin's backend comes first, then the slot's home, its
 *     choice, and less likely ones (tries.h). A scan of the rest of the pool follows, since any of
 *     them may have had the slot on another node a moment ago.
 *  2. The pin, unless its backend has denied having the connection, or that connection has ended.
 *  3. Other nodes: one that owns the flow's record, and from there one more.
 *  4. The most likely backend, for good. If the first node, the packet's origin, knows better which
 *     one that is, the packet goes back there.
 *
 * A node remembers nothing between steps. The sender of the packet shows how far the search has
 * come. A first fragment takes the same steps, and the others follow it (other/fragment.h).
 *
 * THREE PACKETS
 *
 * web3 has been added, and has taken a slot from web1. The router now sends that slot's flows to
 * lb2, which has not seen them before. lb1 and lb3 own their records.
 *
 * - An ACK of a connection that has just begun at web3. The slot's home is still web1.
 *
 *	lb2 --TRY--> web1 --returns--> lb2 --TRY--> web3, which keeps it
 *
 * - An ACK of an old connection at web1, if the backends have no lbhost and so can't be tried.
 *   Meanwhile lb2 queries the record, and makes a pin of it for the next packets.
 *
 *	lb2 --TO_PEER--> lb1 --USE_PIN--> web1
 *
 * - The first datagram of a UDP flow, which looks like any other. lb2 pins it in the last step.
 *
 *	lb2 --TO_PEER--> lb1 --TO_PEER--> lb3 --SEND_BACK--> lb2 --LAST_RESORT--> web3
 */
#ifndef HF_LBNODE_BPF_SEARCH_H
#define HF_LBNODE_BPF_SEARCH_H

#include "lbnode/bpf/maps/packet_meta.h"
#include "lbnode/bpf/search/tries.h"

/* What the search knows about a backend, with respect to the packet's service. */
struct hf_backend_facts {
	/* hf_address_hash() of its address if it can return the packet, or else 0. */
	__u32 return_host;
	__u16 id;
	/* enum hf_pool_member_state; HF_IN_POOL_REMOVED also if there is no such backend. */
	__u8 member_state;
	bool has_next_hop;
	/* The backend's lbhost can see whether it has a connection of the service. */
	bool are_sockets_visible;
	bool is_unresponsive; /* dead or unreachable, so it can't return a packet */
	bool has_conn_list;
	bool has_lbhost_exited;	 /* the backend's lbhost has exited */
	bool has_hidden_sockets; /* the backend has had sockets that its lbhost can't see */
};

/* The state of a scan of the pool's remaining backends, which are not in struct hf_tries. They are
 * tried in ascending order of their host hashes. */
struct hf_pool_scan {
	/* The host hash of the backend that was tried last, or 0; and that of the backend to try
	 * next. */
	__u32 last_host, next_host;
	__u16 last_backend, next_backend; /* the backends on those two hosts; HF_NO_BACKEND: none */
	bool is_incomplete; /* a backend that should return packets can't be tried just now */
};

struct hf_search_facts {
	/* Facts about the packet. */
	__u8 kind; /* enum hf_packet_kind */
	__u8 hops; /* 0: the packet comes from a router or a backend, not from another node */
	bool is_reset;
	/* The packet belongs to a TCP flow of a stateful service, and is not a SYN. */
	bool continues_tcp;
	/* The packet is known to be the first of its flow, so no other node can know that flow. */
	bool begins_flow;
	/* The packet fits the tunnel to the backend that most likely has a newer connection with
	 * the same ports as the pin (hf_newer_conn_backend()). */
	bool fits_newer_conn_tunnel;
	/* The origin (the node that the router chose) wants the packet back if no node knows its
	 * flow. */
	bool origin_wants_back;
	/* This node is the origin, and other nodes have sent the packet back. */
	bool is_back_at_origin;
	__u16 cookie_backend; /* the backend that the packet's TCP cookie identifies */
	/* Some backend has returned the packet, to this node or to an earlier one. */
	bool was_returned;
	/* The host in `returned_by` is not one that this node tries for the flow, so the packet may
	 * be forged. */
	bool is_return_unexpected;
	__u32 returned_by; /* the host that has just returned the packet to this node; 0: none */

	/* Facts about the packet's service and flow. */
	bool is_stateless;
	/* The pool's slots have homes. Otherwise all its flows have pins. */
	bool has_homes;
	bool refuses_unknown; /* the service drains, and an unknown flow would be a new one */
	/* On this node, all backends have just returned a packet of the flow. */
	bool has_search_just_failed;
	bool pinned_returned_earlier; /* the pin's backend has returned an earlier packet */
	__u64 pin;		      /* the flow's pin; 0: none */
	struct hf_slot slot;
	__u16 new_flow_backend; /* the slot's choice, unless new flows must avoid it */

	/* Facts about backends, set only if continues_tcp. `pinned` is the pin's backend.
	 * `previous_home` is the flow's home before its service got another table. `next_try` is
	 * the next backend in `tries`. */
	struct hf_backend_facts pinned, home, choice, previous_home, next_try;
	/* The likely backends, in the order in which they are tried. */
	struct hf_tries tries;
	struct hf_pool_scan scan;

	/* Facts about this node. */
	bool is_lbnode_stalled;
	/* This machine is a backend, too. */
	bool is_also_backend;
	/* Some nodes run an older release, which sends no packet back to its origin. */
	bool has_older_peers;
	bool have_nodes_changed;   /* a node has just joined, left, or become unreachable */
	bool has_unreachable_peer; /* a node that may know the flow is unreachable */
	__u16 next_peer;	   /* index of the next node that may know the flow; 0: none */
	/* Index of the origin, if it wants the packet back and no other node is left. */
	__u16 origin_peer;
};

enum hf_search_action {
	HF_SEARCH_DROP, /* a backend has returned a packet although this node did not try it */
	/* Send to a backend, which returns the packet unless it has the connection. */
	HF_SEARCH_TRY,
	HF_SEARCH_SCAN_POOL, /* like HF_SEARCH_TRY, for one of the pool's remaining backends */
	HF_SEARCH_USE_PIN,
	HF_SEARCH_TO_PEER,     /* pass to another node; beyond a rate limit, use the last resort */
	HF_SEARCH_SEND_BACK,   /* send the packet back to its origin */
	HF_SEARCH_LAST_RESORT, /* the most likely backend gets the packet for good */
};

/* Whether a try also creates a tentative pin for the tried backend, and whether it queries the
 * flow's owners for their copy of the pin. */
enum hf_try_effect { HF_TRY_ONLY, HF_TRY_AND_PIN, HF_TRY_PIN_AND_QUERY, HF_TRY_AND_QUERY };

/* The result of hf_search(): where the packet goes next, and what else the caller must do. */
struct hf_search_step {
	enum hf_search_action action;
	enum hf_try_effect try_effect; /* only for HF_SEARCH_TRY */
	__u16 backend;
	bool must_drop; /* the backend must not get the packet yet, so it is dropped */
	/* The backend gets the packet, but must return it rather than reset the connection. */
	bool requests_return;
	bool creates_pin; /* pin the flow to the backend of the last resort */
	/* The slot's home and choice have both denied the packet. It may be part of a flood, so a
	 * rate limit applies. */
	bool is_stray;
	/* Query the owners for the flow's record, although the flow has a pin. */
	bool queries_owners;
	bool is_returned_by_pinned;
	/* Flags to send along if the packet goes to another node: hf_origin_wants_back() and
	 * hf_has_tried_backends(). */
	bool origin_wants_back, has_tried_backends;
	__u64 pin; /* the flow's pin after this step; 0: none */
};

/* Whether the packet is a TCP segment, whole or its first fragment, that a wrong backend would
 * answer with a reset. */
HF_INLINE bool hf_risks_reset(const struct hf_search_facts *f)
{
	return f->continues_tcp && f->kind != HF_KIND_ICMP_ERROR && !f->is_reset;
}

HF_INLINE bool hf_is_returned_by_pinned(const struct hf_search_facts *f)
{
	return f->returned_by && f->returned_by == f->pinned.return_host;
}

/* Whether the backend really lacks the connection. A packet that has been returned has passed all
 * likely backends that are reachable, and this one has no hidden socket that could explain the
 * return. */
HF_INLINE bool hf_has_denied(const struct hf_search_facts *f,
			     const struct hf_backend_facts *backend)
{
	return f->was_returned && backend->has_next_hop && backend->are_sockets_visible;
}

/* Whether the slot's choice, and its home if it has one, have both denied having the connection. */
HF_INLINE bool hf_has_slot_denied(const struct hf_search_facts *f)
{
	return hf_has_denied(f, &f->choice) && (!f->slot.home || hf_has_denied(f, &f->home));
}

/* Whether the backend is not down, but this node has no route to it. */
HF_INLINE bool hf_is_out_of_reach(const struct hf_backend_facts *backend)
{
	return backend->id && !backend->has_next_hop && backend->member_state < HF_IN_POOL_DOWN;
}

/* Whether the slot's home or choice may have the connection, but this node has no route to it. */
HF_INLINE bool hf_is_slot_out_of_reach(const struct hf_search_facts *f)
{
	return hf_is_out_of_reach(&f->home) || hf_is_out_of_reach(&f->choice);
}

/* Whether the backend can be tried, and would return the packet only if it lacks the connection.
 * That is also assumed for a new backend, whose lbhost has seen neither a visible nor a hidden
 * socket yet. */
HF_INLINE bool hf_can_deny(const struct hf_backend_facts *backend)
{
	return backend->return_host &&
	       (backend->are_sockets_visible || !backend->has_hidden_sockets);
}

/* Whether a backend that this node can't try just now may have the connection. That lasts some
 * seconds at most. */
HF_INLINE bool hf_has_skipped_backend(const struct hf_search_facts *f)
{
	return hf_risks_reset(f) && f->scan.is_incomplete;
}

/* Step 1: backends. */

/* Whether to try backends although the flow has a pin, because the client may have reused its ports
 * for a newer connection at the slot's home. Such a connection has no record that would replace the
 * old pin. That matters only if the pin's backend can't deny packets, since it would then reset the
 * new connection. */
HF_INLINE bool hf_suspects_port_reuse(const struct hf_search_facts *f)
{
	const struct hf_backend_facts *likely =
		hf_newer_conn_backend(&f->slot, f->pinned.id) == f->home.id ? &f->home : &f->choice;

	/* If lbhost was removed from the pin's backend, it may just have been removed from the
	 * home, too. The home would then reset the packet instead of returning it. */
	if (!f->has_homes || (f->pinned.has_lbhost_exited && !f->pinned.return_host))
		return false;
	return !(f->pinned.return_host && f->pinned.are_sockets_visible) &&
	       hf_pin_may_be_stale(f->pin) && likely->return_host &&
	       likely->member_state != HF_IN_POOL_DOWN && f->fits_newer_conn_tunnel;
}

/*
 * Whether this node tries backends for the packet.
 *
 * A packet from another node is tried here, too, even if this node has a pin for it. The pin may be
 * left from an earlier connection with the same ports, and the other node may have other tables, or
 * no route to the slot's home. After a backend returns the packet, this node continues as if it
 * were the origin. If it then passes the packet to other nodes, and they send it back, it does not
 * try again.
 */
HF_INLINE bool hf_should_try_backends(const struct hf_search_facts *f)
{
	if (!f->continues_tcp || f->is_back_at_origin)
		return false;
	/* The hot path (hot/hot.h) sends whole packets to the pin's backend as a try. It never sees
	 * fragments, so their first try is made here. */
	if (!f->hops && f->kind == HF_KIND_FIRST_FRAGMENT && hf_can_deny(&f->pinned))
		return true;
	if (!f->hops)
		return f->was_returned || !f->pin ||
		       hf_pin_needs_search(f->pin, f->pinned.is_unresponsive) ||
		       hf_suspects_port_reuse(f);
	/* From here on, the packet comes from another node. */
	if (!hf_risks_reset(f) || f->has_search_just_failed)
		return false;
	if (f->pin)
		return hf_can_deny(&f->pinned) || f->pinned.is_unresponsive;
	return !f->was_returned && hf_can_deny(&f->choice);
}

/*
 * Decides whether a flow without a pin gets a tentative pin for the tried backend, and whether its
 * owners are queried.
 *
 * - Neither is needed if the backend sends connection lists, from which lbnode makes pins.
 * - A fragment creates no pin, since the connection's end may pass another node.
 * - A tentative pin stays if the returned packet is lost or late. So it is created only for the
 *   cookie's backend, or for one that can deny the connection again.
 * - Except for the cookie's backend, the owners are queried as well, because the tried backend may
 *   be dead.
 */
HF_INLINE enum hf_try_effect hf_effect_of_try(const struct hf_search_facts *f,
					      const struct hf_backend_facts *tried)
{
	if ((tried->has_conn_list && f->has_homes) || !hf_risks_reset(f))
		return HF_TRY_ONLY;
	if (f->kind == HF_KIND_FIRST_FRAGMENT)
		return HF_TRY_AND_QUERY;
	if (tried->id == f->cookie_backend)
		return HF_TRY_AND_PIN;
	return tried->are_sockets_visible ? HF_TRY_PIN_AND_QUERY : HF_TRY_AND_QUERY;
}

/* Whether the flow has a pin whose backend has no lbhost. That backend will get the packet in the
 * end, whichever other backends deny it. */
HF_INLINE bool hf_is_pinned_without_returns(const struct hf_search_facts *f)
{
	return f->pin && !f->pinned.return_host && !f->pinned.is_unresponsive &&
	       !f->scan.is_incomplete;
}

/* Whether the most likely backend may have returned the packet only because its socket is hidden
 * from lbhost. */
HF_INLINE bool hf_is_explained_by_hidden_socket(const struct hf_search_facts *f)
{
	const struct hf_backend_facts *likely = f->pin ? &f->pinned : &f->home;

	/* Don't assume so for an unpinned flow in a slot that has just changed. A backend with
	 * hidden sockets may remain the home here long after other nodes have moved on, so the flow
	 * may be at an earlier choice that this node has forgotten. */
	if (!f->pin && f->slot.home != f->slot.backend && f->slot.flags & HF_SLOT_RECENTLY_CHANGED)
		return false;
	return likely->has_hidden_sockets && !likely->are_sockets_visible;
}

/* Whether to try the pool's remaining backends. Not if a hidden socket explains why the packet was
 * returned, since each packet of that connection would cause a scan. */
HF_INLINE bool hf_should_scan_pool(const struct hf_search_facts *f)
{
	return f->scan.next_backend && f->returned_by && hf_risks_reset(f) &&
	       !hf_is_explained_by_hidden_socket(f) && !hf_is_pinned_without_returns(f);
}

/* Selects the next backend to try. Returns true if that has decided the step, and false if the
 * search goes on with the pin and other nodes. */
HF_INLINE bool hf_search_backends(const struct hf_search_facts *f, struct hf_search_step *step)
{
	/* The step's action is still HF_SEARCH_DROP. */
	if (f->is_return_unexpected)
		return true;
	if (!f->returned_by && hf_tries_are_risky(&f->tries, f->pin, &f->slot))
		return false;
	step->is_returned_by_pinned = hf_is_returned_by_pinned(f);
	if (step->is_returned_by_pinned && f->kind != HF_KIND_ICMP_ERROR) {
		step->pin = hf_pin_after_return(f->pin);
		step->queries_owners = step->pin && !f->has_homes;
	}
	step->action = HF_SEARCH_TRY;
	if (f->next_try.id) {
		step->backend = f->next_try.id;
		step->try_effect = step->pin ? HF_TRY_ONLY : hf_effect_of_try(f, &f->next_try);
		return true;
	}
	/* The pin's backend has not been tried if the pin was created after the packet had left. */
	if (f->returned_by && f->pinned.return_host && !step->is_returned_by_pinned &&
	    !f->pinned_returned_earlier) {
		step->backend = f->pinned.id;
		return true;
	}
	/* All likely backends have been tried. The caller overwrites this action if there is no
	 * scan. */
	step->is_stray = !step->pin && hf_has_slot_denied(f);
	step->action = HF_SEARCH_SCAN_POOL;
	step->backend = f->scan.next_backend;
	return hf_should_scan_pool(f);
}

/* Step 2: the pin. */

/* Whether this node has just lost its routes to all nodes that may know the flow. */
HF_INLINE bool hf_is_cut_off_from_owners(const struct hf_search_facts *f)
{
	return f->have_nodes_changed && !f->next_peer && f->has_unreachable_peer && !f->hops &&
	       !f->begins_flow && !f->is_stateless;
}

/* Whether to consult other nodes because the pin is obsolete. They may know a newer connection with
 * the same ports, which the pin's backend would reset. */
HF_INLINE bool hf_distrusts_obsolete_pin(const struct hf_search_facts *f)
{
	if (!hf_pin_is_obsolete(f->pin) || !f->continues_tcp || f->kind != HF_KIND_WHOLE ||
	    f->is_reset)
		return false;
	/* An owner whose own pin is obsolete knows no better than an origin that wants the packet
	 * back. */
	if (f->hops)
		return f->origin_wants_back && (f->next_peer || f->origin_peer);
	return !f->pinned.return_host && !f->has_older_peers &&
	       (f->next_peer || hf_is_cut_off_from_owners(f));
}

/* Whether the packet goes to other nodes although the flow has a pin. */
HF_INLINE bool hf_distrusts_pin(const struct hf_search_facts *f)
{
	if (hf_distrusts_obsolete_pin(f))
		return true;
	/* A tentative pin that its backend has denied is weaker evidence than the slot's home. */
	if (hf_pin_state(f->pin) == HF_PIN_TENTATIVE && hf_can_deny(&f->pinned) &&
	    f->was_returned && hf_can_deny(&f->home))
		return true;
	if (!f->returned_by || !f->next_peer)
		return false;
	if (hf_has_denied(f, &f->pinned))
		return true;
	/* The pin's backend has returned a packet, but its socket may only be hidden. Normally a
	 * connection list would correct a wrong pin, but not while lbnode is stalled, and the
	 * tables may then be outdated, too. So ask the owners. If the pin is right, they find the
	 * same backend by their record, or as the slot's home. */
	return f->is_lbnode_stalled &&
	       (hf_is_returned_by_pinned(f) || f->pinned_returned_earlier) &&
	       (hf_pin_is_assured(f->pin) || hf_pin_is_closed(f->pin) ||
		f->pinned.id == f->slot.home);
}

/* Whether the cluster is still adapting to a change of nodes that are also backends. If such a node
 * is cut off, its backend and its pins are both lost. Until health checks and gossip agree again,
 * no backend may reset a connection that another one has. */
HF_INLINE bool hf_is_cluster_converging(const struct hf_search_facts *f)
{
	return f->is_also_backend && f->have_nodes_changed && f->kind != HF_KIND_ICMP_ERROR &&
	       f->continues_tcp && f->has_homes;
}

/* Whether to drop the packet, because the pin's backend might reset a connection that a later
 * search would find elsewhere. */
HF_INLINE bool hf_must_drop_despite_pin(const struct hf_search_facts *f)
{
	const bool was_returned = f->hops ? f->has_search_just_failed : f->was_returned;

	/* The pin's backend has denied the packet, and the slot's backend can't be tried.
	 * hf_can_deny() covers an lbnode that has just started, and does not know yet whose sockets
	 * are visible. */
	if (was_returned && hf_is_slot_out_of_reach(f) &&
	    (f->pinned.are_sockets_visible || hf_can_deny(&f->pinned)))
		return true;
	return hf_is_cluster_converging(f) &&
	       ((was_returned && f->pinned.are_sockets_visible) || f->pinned.is_unresponsive);
}

/* Steps 3 and 4: other nodes, and the most likely backend. */

/* Returns the most likely backend for a flow that nobody knows: the slot's home if that may still
 * have the connection, or else its choice. */
HF_INLINE __u16 hf_last_resort_backend(const struct hf_search_facts *f,
				       const struct hf_backend_facts *home)
{
	/* Skip a home that is down. But a home that still returns packets is alive, whatever its
	 * health checks say. */
	if (home->member_state == HF_IN_POOL_DOWN && !f->choice.return_host && !home->return_host)
		return f->slot.backend;
	/* If the choice has denied the packet, use the home, even if that has denied it, too: the
	 * home's NAT may only have lost track of the connection. A new choice counts as having
	 * denied it, although it has no socket yet that proves its sockets visible. */
	if (hf_has_denied(f, &f->choice) ||
	    (f->choice.return_host && f->choice.has_conn_list && !f->choice.has_hidden_sockets))
		return home->id;
	return hf_has_denied(f, home) ? f->slot.backend : home->id;
}

/* Selects the next node, and the backend of last resort. Other nodes are tried even if the slot has
 * not changed for hours: the flow may be older than its last change. */
HF_INLINE void hf_search_peers(const struct hf_search_facts *f, struct hf_search_step *step)
{
	const struct hf_backend_facts *home = f->previous_home.id ? &f->previous_home : &f->home;
	const bool has_home =
		f->continues_tcp && f->has_homes && home->member_state != HF_IN_POOL_REMOVED;

	step->action = f->origin_peer ? HF_SEARCH_SEND_BACK : HF_SEARCH_LAST_RESORT;
	if (f->next_peer && !f->is_stateless && !f->begins_flow)
		step->action = HF_SEARCH_TO_PEER;
	step->backend = has_home ? hf_last_resort_backend(f, home) : f->slot.backend;
	if (step->pin && hf_distrusts_obsolete_pin(f))
		step->backend = hf_pin_backend(step->pin);
	if (f->refuses_unknown)
		step->backend = HF_NO_BACKEND;
	step->must_drop = hf_is_cluster_converging(f) || hf_is_cut_off_from_owners(f);
	/* The rest decides whether the backend of last resort gets a pin. These cases need none. */
	if (has_home || !step->backend || f->is_stateless || f->is_reset ||
	    hf_has_denied(f, &f->choice))
		return;
	/* Pin the flow only if no better answer can come later: the flow is new, other nodes have
	 * sent its datagram back, or there is no other node. */
	step->creates_pin = f->begins_flow || (f->is_back_at_origin && !f->continues_tcp) ||
			    (!f->next_peer && !f->has_unreachable_peer && !f->hops &&
			     f->kind != HF_KIND_ICMP_ERROR);
	/* Treat such a datagram as a new flow. That also covers one that can't be passed to other
	 * nodes because of the rate limit, since most of those start a flow. */
	if (!f->continues_tcp && (step->creates_pin || (!f->hops && f->kind == HF_KIND_WHOLE)))
		step->backend = f->new_flow_backend;
}

/*
 * Whether the packet must come back to its origin if no other node knows the flow, because the
 * origin knows best where it should go then.
 */
HF_INLINE bool hf_origin_wants_back(const struct hf_search_facts *f,
				    const struct hf_search_step *step)
{
	if (f->hops || f->kind != HF_KIND_WHOLE)
		return f->origin_wants_back;
	/* A new UDP flow must go where the origin will pin it, although other nodes may have other
	 * tables. An obsolete pin is better than none. */
	if (!f->continues_tcp || hf_distrusts_obsolete_pin(f))
		return true;
	if (f->is_lbnode_stalled)
		return false;
	if (hf_has_skipped_backend(f) && f->was_returned)
		return true;
	/* Without a pin, the best guess is the home of a changing slot, which a new node does not
	 * know. */
	if (!step->pin)
		return f->slot.home && f->slot.home != f->slot.backend && hf_has_slot_denied(f);
	/* A pin whose backend has denied the packet is still the best guess if it points to the
	 * slot's choice, or if the slot's backends have denied the packet, too. */
	return !hf_pin_is_closed(step->pin) &&
	       (f->pinned.id == f->slot.backend ||
		(hf_can_deny(&f->choice) && (!f->slot.home || hf_can_deny(&f->home))));
}

/* Whether this node may report to the next one that backends have returned the packet. The next
 * node treats that as a denial by all backends. Otherwise it tries them itself. */
HF_INLINE bool hf_has_tried_backends(const struct hf_search_facts *f)
{
	if (!f->was_returned || f->hops)
		return f->was_returned;
	if (f->is_lbnode_stalled || hf_has_skipped_backend(f))
		return false;
	return !f->has_homes || (f->home.return_host && !hf_is_slot_out_of_reach(f));
}

/* Returns the facts about the backend to which the step may send the packet for good. */
HF_INLINE const struct hf_backend_facts *hf_facts_of_target(const struct hf_search_facts *f,
							    const struct hf_search_step *step)
{
	if (step->backend == f->pinned.id)
		return &f->pinned;
	if (step->backend == f->previous_home.id)
		return &f->previous_home;
	return step->backend == f->home.id ? &f->home : &f->choice;
}

/* A backend that can't be tried just now may have the connection, so no other backend must reset
 * it. If the target would deny the packet, it is dropped here. If the target is not known to return
 * packets, it is requested to do so anyway, and the packet is dropped when it comes back. The
 * client retransmits in both cases. */
HF_INLINE void hf_prevent_wrong_reset(const struct hf_search_facts *f, struct hf_search_step *step)
{
	const struct hf_backend_facts *to = hf_facts_of_target(f, step);

	if (!step->backend || !hf_has_skipped_backend(f))
		return;
	step->must_drop |= hf_can_deny(to);
	step->requests_return = !to->return_host && !to->has_hidden_sockets;
	/* With a pin, the next packet would go to that backend for good. */
	step->creates_pin &= !step->requests_return;
}

/* Decides the packet's next step. */
HF_INLINE void hf_search(const struct hf_search_facts *f, struct hf_search_step *step)
{
	*step = (struct hf_search_step){ HF_SEARCH_DROP, .pin = f->pin };
	/* Step 1. A returned packet for which this node tries no backends is dropped. */
	if (hf_should_try_backends(f) ? hf_search_backends(f, step) : f->returned_by)
		return;
	if (!step->pin || hf_distrusts_pin(f)) {
		hf_search_peers(f, step);
		step->origin_wants_back =
			step->action == HF_SEARCH_TO_PEER && hf_origin_wants_back(f, step);
		step->has_tried_backends = hf_has_tried_backends(f);
	} else {
		step->action = HF_SEARCH_USE_PIN;
		step->backend = hf_pin_backend(step->pin);
		step->must_drop = hf_must_drop_despite_pin(f);
	}
	hf_prevent_wrong_reset(f, step);
}

#endif
