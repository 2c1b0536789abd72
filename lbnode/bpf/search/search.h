/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Decides the next step for a packet whose flow has no reliable pin (flow table entry). Facts go in
 * (search_facts.h), and a step comes out, which unknown.h executes. There are no maps and no I/O,
 * so XDP, `lbctl explain` and tests/sim/flows/ all run this source.
 *
 * Most TCP connections have no pin, and are found by their slot in the Maglev table. A slot names
 * two backends: its choice (slot.backend) gets new connections, and its home has the existing ones
 * (docs/internals/connections.md). Slots and pins can be out of date, and a wrong backend resets
 * the connection. So a backend gets a doubtful packet for good only after everyone who could know
 * better has been asked. If they can't be asked just now, the packet is dropped, and the client
 * retransmits. hf_search(), at the end, goes through these steps:
 *
 *  1. Try backends (TCP only). A backend's agent, lbhost, returns the packet unless it finds the
 *     connection. The likely backends come first (tries.h), then the rest of the pool.
 *  2. Use the pin, unless there is reason to distrust it.
 *  3. Pass the packet to the flow's owners, the nodes that store a copy (a record) of its pin.
 *  4. Send it to the most likely backend, for good. If the origin, the node that got the packet
 *     from the router, knows best which one that is, the packet first goes back there.
 *
 * A node remembers nothing between steps: the packet's sender shows how far the search has come.
 * For example, web3 has taken a slot from web1, and the router now sends that slot's flows to lb2,
 * which has not seen them before. lb1 and lb3 are their owners.
 *
 * - An ACK of a connection that has just begun at web3. The slot's home is still web1.
 *
 *	lb2 --TRY--> web1 --returns--> lb2 --TRY--> web3, which keeps it
 *
 * - An ACK of an old connection at web1, if the backends have no lbhost and so can't be tried.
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
	/* The hash of the backend's address, by which its returned packets are recognised. 0: it
	 * can't return this packet, and so can't be tried. */
	__u32 return_host;
	__u16 id;
	/* enum hf_pool_member_state; HF_IN_POOL_REMOVED also if there is no such backend. */
	__u8 member_state;
	bool has_next_hop;
	/* The backend's lbhost sees the service's sockets. Those that it can't see, as in a
	 * container, are hidden, and it returns their packets, too. */
	bool are_sockets_visible;
	bool is_unresponsive; /* dead or unreachable, so it can't return a packet */
	/* The backend's lbhost sends the nodes a list of its connections, from which they make
	 * pins. */
	bool has_conn_list;
	bool has_lbhost_exited;
	bool has_hidden_sockets; /* the backend has had sockets that its lbhost can't see */
};

/* The state of a scan of the pool's remaining backends, which are not in struct hf_tries. Any of
 * them may have had the slot on another node a moment ago. They are tried in ascending order of
 * their address hashes. */
struct hf_pool_scan {
	/* The address hash of the backend that was tried last, or 0; and that of the backend to try
	 * next. */
	__u32 last_host, next_host;
	__u16 last_backend, next_backend; /* the backends on those two hosts; HF_NO_BACKEND: none */
	bool is_incomplete; /* a backend that may have the connection can't be tried just now */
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
	/* The packet fits the tunnel to hf_newer_conn_backend(), where a newer connection with the
	 * pin's ports would be. */
	bool fits_newer_conn_tunnel;
	/* The origin wants the packet back if no node knows its flow. */
	bool origin_wants_back;
	/* This node is the origin, and other nodes have sent the packet back. */
	bool is_back_at_origin;
	__u16 cookie_backend; /* the backend whose ID is in the packet's TCP timestamps */
	/* Some backend has returned the packet, to this node or to an earlier one. */
	bool was_returned;
	/* This node does not try the backend in `returned_by` for the flow, so the packet may be
	 * forged. */
	bool is_return_unexpected;
	/* The address hash of the backend that has just returned the packet to this node; 0:
	 * none. */
	__u32 returned_by;

	/* Facts about the packet's service and flow. */
	bool is_stateless, has_sticky_clients;
	/* The pool's slots have homes. Otherwise all its flows have pins. */
	bool has_homes;
	bool refuses_unknown; /* the service drains, and an unknown flow would be a new one */
	/* On this node, all backends have just returned a packet of the flow. */
	bool has_search_just_failed;
	/* The pin's backend has returned an earlier packet of the flow. */
	bool pinned_returned_earlier;
	__u64 pin; /* the flow's pin; 0: none */
	struct hf_slot slot;
	__u16 new_flow_backend; /* the slot's choice, unless new flows must avoid it */

	/* Facts about backends, set only if continues_tcp. `pinned` is the pin's backend.
	 * `previous_home` was the flow's home before its service got another Maglev table.
	 * `next_try` is the next backend in `tries`. */
	struct hf_backend_facts pinned, home, choice, previous_home, next_try;
	/* The likely backends, in the order in which they are tried. */
	struct hf_tries tries;
	struct hf_pool_scan scan;

	/* Facts about this node. lbnode, its daemon, is stalled if it has missed its heartbeat; the
	 * tables may then be outdated. */
	bool is_lbnode_stalled;
	/* This machine is a backend, too. */
	bool is_also_backend;
	/* Some node may have no data plane, which would send a packet back to its origin. */
	bool may_peer_lack_lbnode;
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

/* Whether the backend has denied having the connection: it has returned the packet, and no hidden
 * socket can explain that. The search leaves step 1 only after all likely backends that are
 * reachable, so `was_returned` stands for each of them. */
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

/* Whether a return from the backend would prove that it lacks the connection. That is also assumed
 * for a new backend, whose lbhost has seen neither a visible nor a hidden socket yet. */
HF_INLINE bool hf_can_deny(const struct hf_backend_facts *backend)
{
	return backend->return_host &&
	       (backend->are_sockets_visible || !backend->has_hidden_sockets);
}

/* Whether the scan had to skip a backend that may have the connection, because it can't be tried
 * just now, or is not known here yet. */
HF_INLINE bool hf_has_skipped_backend(const struct hf_search_facts *f)
{
	return hf_risks_reset(f) && f->scan.is_incomplete;
}

/* Step 1: backends. */

/* Whether the pin may be left from an earlier connection with the same ports. A newer connection at
 * the slot's home has no record that would replace that pin, so backends must be tried. */
HF_INLINE bool hf_suspects_port_reuse(const struct hf_search_facts *f)
{
	const struct hf_backend_facts *likely =
		hf_newer_conn_backend(&f->slot, f->pinned.id) == f->home.id ? &f->home : &f->choice;

	/* If lbhost was removed from the pin's backend, it may just have been removed from the
	 * home, too. The home would then reset the packet instead of returning it. */
	if (!f->has_homes || (f->pinned.has_lbhost_exited && !f->pinned.return_host))
		return false;
	/* If the pin's backend sees its sockets, it returns a newer connection's packet, and the
	 * pin does no harm. Otherwise try the likely backend first, if that is possible. */
	return !(f->pinned.return_host && f->pinned.are_sockets_visible) &&
	       hf_pin_may_be_stale(f->pin) && likely->return_host &&
	       likely->member_state != HF_IN_POOL_DOWN && f->fits_newer_conn_tunnel;
}

/*
 * Whether this node tries backends for the packet. The origin has had its tries by the time other
 * nodes send the packet back.
 */
HF_INLINE bool hf_should_try_backends(const struct hf_search_facts *f)
{
	if (!f->continues_tcp || f->is_back_at_origin)
		return false;
	/* The hot path (hot/hot.h) sends whole packets to the pin's backend as a try. It never sees
	 * fragments, so their first try is made here. */
	if (!f->hops && f->kind == HF_KIND_FIRST_FRAGMENT && hf_can_deny(&f->pinned))
		return true;
	/* The packet comes from the router or a backend. Continue a search, or start one unless the
	 * pin is reliable. */
	if (!f->hops)
		return f->was_returned || !f->pin ||
		       hf_pin_needs_search(f->pin, f->pinned.is_unresponsive) ||
		       hf_suspects_port_reuse(f);
	/* From here on, the packet comes from another node. That node may have other tables, or no
	 * route to the slot's home, so the backends are worth trying again. */
	if (!hf_risks_reset(f) || f->has_search_just_failed)
		return false;
	/* The pin may be left from an earlier connection with the same ports. */
	if (f->pin)
		return hf_can_deny(&f->pinned) || f->pinned.is_unresponsive;
	return !f->was_returned && hf_can_deny(&f->choice);
}

/*
 * Decides whether a flow without a pin gets a tentative (guessed) pin for the tried backend, and
 * whether its owners are queried. The query matters if the tried backend is dead, and so never
 * returns the packet.
 */
HF_INLINE enum hf_try_effect hf_effect_of_try(const struct hf_search_facts *f,
					      const struct hf_backend_facts *tried)
{
	/* The backend's connection list will yield a pin if one is needed. Resets and ICMP errors
	 * need none. */
	if ((tried->has_conn_list && f->has_homes) || !hf_risks_reset(f))
		return HF_TRY_ONLY;
	/* A fragment creates no pin, since the connection's end may pass another node. */
	if (f->kind == HF_KIND_FIRST_FRAGMENT)
		return HF_TRY_AND_QUERY;
	if (tried->id == f->cookie_backend)
		return HF_TRY_AND_PIN;
	/* A wrong pin stays if the returned packet is lost or late. So create one only if the
	 * backend can deny the next packet, too. */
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
	/* Leave the action at HF_SEARCH_DROP. */
	if (f->is_return_unexpected)
		return true;
	if (!f->returned_by && hf_tries_are_risky(&f->tries, f->pin, &f->slot))
		return false;
	step->is_returned_by_pinned = hf_is_returned_by_pinned(f);
	/* The pin is doubtful now. In a pool without homes, no connection list will correct it, so
	 * query the owners. */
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
	/* A pin that was created after the packet had left has missed its place in the order. Try
	 * its backend now. */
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

/* Whether to consult other nodes because the pin is obsolete: its connection has ended or never got
 * past the SYN, and has been idle since. They may know a newer connection with the same ports,
 * which the pin's backend would reset. */
HF_INLINE bool hf_distrusts_obsolete_pin(const struct hf_search_facts *f)
{
	if (!hf_pin_is_obsolete(f->pin) || !f->continues_tcp || f->kind != HF_KIND_WHOLE ||
	    f->is_reset)
		return false;
	/* This node is an owner. Its obsolete pin is no better than the origin's guess, so pass the
	 * packet on if the origin wants it back. */
	if (f->hops)
		return f->origin_wants_back && (f->next_peer || f->origin_peer);
	/* This node is the origin. A backend that returns packets can be tried instead, and a node
	 * without lbnode might never send the packet back. */
	return !f->pinned.return_host && !f->may_peer_lack_lbnode &&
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
	/* The pin's backend has returned a packet, but its socket may only be hidden. Normally the
	 * pin is used, and a connection list corrects it if it is wrong. A stalled lbnode reads no
	 * lists, so ask the owners instead. That is safe if they can find a right pin's backend,
	 * too: by its record (the pin is assured or closed), or as the slot's home. */
	return f->is_lbnode_stalled &&
	       (hf_is_returned_by_pinned(f) || f->pinned_returned_earlier) &&
	       (hf_pin_is_assured(f->pin) || hf_pin_is_closed(f->pin) ||
		f->pinned.id == f->slot.home);
}

/* Whether the cluster is still adapting to a change of nodes that are also backends. If such a node
 * is cut off, its backend and its pins are both lost. Until health checks and gossip agree again,
 * doubtful packets are dropped, so that they cause no reset. */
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

	/* The pin's backend has denied the packet, and this node has no route to the slot's home or
	 * choice. hf_can_deny() covers an lbnode that has just started, and does not know yet whose
	 * sockets are visible. */
	if (was_returned && hf_is_slot_out_of_reach(f) &&
	    (f->pinned.are_sockets_visible || hf_can_deny(&f->pinned)))
		return true;
	/* The pin's backend has denied the packet or is dead, and the cluster may soon know a
	 * better one. */
	return hf_is_cluster_converging(f) &&
	       ((was_returned && f->pinned.are_sockets_visible) || f->pinned.is_unresponsive);
}

/* Steps 3 and 4: other nodes, and the most likely backend. */

/* Returns the most likely backend for a flow that nobody knows: the slot's home if that may still
 * have the connection, or else its choice. */
HF_INLINE __u16 hf_last_resort_backend(const struct hf_search_facts *f,
				       const struct hf_backend_facts *home)
{
	/* Skip a home that is down. If the home or the choice returns packets, the returns count
	 * more than health checks, and decide below. */
	if (home->member_state == HF_IN_POOL_DOWN && !f->choice.return_host && !home->return_host)
		return f->slot.backend;
	/* If the choice has denied the packet, use the home, even if that has denied it, too: the
	 * home's NAT may only have lost track of the connection. The second test is for a new
	 * choice, which has had no socket yet to prove its sockets visible. */
	if (hf_has_denied(f, &f->choice) ||
	    (f->choice.return_host && f->choice.has_conn_list && !f->choice.has_hidden_sockets))
		return home->id;
	/* The choice can't tell whether it has the connection, so it beats a home that has denied
	 * it. */
	return hf_has_denied(f, home) ? f->slot.backend : home->id;
}

/* Selects the next node to pass the packet to, and the backend of last resort. Other nodes are
 * asked even if the slot has not changed for hours: the flow may be older than its last change. */
HF_INLINE void hf_search_peers(const struct hf_search_facts *f, struct hf_search_step *step)
{
	const struct hf_backend_facts *home = f->previous_home.id ? &f->previous_home : &f->home;
	const bool has_home =
		f->continues_tcp && f->has_homes && home->member_state != HF_IN_POOL_REMOVED;

	step->action = f->origin_peer ? HF_SEARCH_SEND_BACK : HF_SEARCH_LAST_RESORT;
	if (f->next_peer && !f->is_stateless && !f->begins_flow)
		step->action = HF_SEARCH_TO_PEER;
	/* The backend is set for HF_SEARCH_TO_PEER, too, since a rate limit may prevent that
	 * hop. */
	step->backend = has_home ? hf_last_resort_backend(f, home) : f->slot.backend;
	if (step->pin && hf_distrusts_obsolete_pin(f))
		step->backend = hf_pin_backend(step->pin);
	if (f->refuses_unknown)
		step->backend = HF_NO_BACKEND;
	step->must_drop = hf_is_cluster_converging(f) || hf_is_cut_off_from_owners(f);
	/* The rest decides whether the backend of last resort gets a pin. It gets none if the home
	 * leads there anyway, if there is no flow to keep, or if the backend is known to be
	 * wrong. */
	if (has_home || !step->backend || f->is_stateless || f->is_reset ||
	    hf_has_denied(f, &f->choice))
		return;
	/* Pin the flow only if no better answer can come later: the flow is new, other nodes have
	 * sent its datagram back, or there is no other node. */
	step->creates_pin = f->begins_flow || (f->is_back_at_origin && !f->continues_tcp) ||
			    (!f->next_peer && !f->has_unreachable_peer && !f->hops &&
			     f->kind != HF_KIND_ICMP_ERROR);
	/* A datagram that gets a pin starts a new flow, and goes where new flows go. So does one
	 * that the rate limit keeps from other nodes, since most of those start a flow. */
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
	/* Only the origin decides, and only for whole packets. Other nodes pass its wish on. */
	if (f->hops || f->kind != HF_KIND_WHOLE)
		return f->origin_wants_back;
	/* A new UDP flow must go where the origin will pin it, although other nodes may have other
	 * tables. An obsolete pin is better than none. */
	if (!f->continues_tcp || hf_distrusts_obsolete_pin(f))
		return true;
	/* This node's tables may be outdated, so other nodes know better. */
	if (f->is_lbnode_stalled)
		return false;
	/* A skipped backend may have the connection. Back here, hf_prevent_wrong_reset() allows for
	 * that. */
	if (hf_has_skipped_backend(f) && f->was_returned)
		return true;
	/* Without a pin, the last resort is the slot's home. If that differs from the choice, a
	 * node that has joined since the slot changed does not know it. */
	if (!step->pin)
		return f->slot.home && f->slot.home != f->slot.backend && hf_has_slot_denied(f);
	/* A pin whose backend has denied the packet is still the best guess if it points to the
	 * slot's choice, if sticky clients make that choice mean little, or if the slot's backends
	 * have denied the packet, too. */
	return !hf_pin_is_closed(step->pin) &&
	       (f->pinned.id == f->slot.backend || f->has_sticky_clients ||
		(hf_can_deny(&f->choice) && (!f->slot.home || hf_can_deny(&f->home))));
}

/* Whether this node may report to the next one that the backends have been tried. The next node
 * then takes the packet as denied by all of them. Otherwise it tries them itself. */
HF_INLINE bool hf_has_tried_backends(const struct hf_search_facts *f)
{
	if (!f->was_returned || f->hops)
		return f->was_returned;
	/* The tries count only if the tables were current, and covered all backends, above all the
	 * slot's home. */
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

/* Keeps the step's backend from resetting a connection that a skipped backend may have. The packet
 * is dropped instead, and the client retransmits. */
HF_INLINE void hf_prevent_wrong_reset(const struct hf_search_facts *f, struct hf_search_step *step)
{
	const struct hf_backend_facts *to = hf_facts_of_target(f, step);

	if (!step->backend || !hf_has_skipped_backend(f))
		return;
	/* This backend has been tried, and would only send a reset. */
	step->must_drop |= hf_can_deny(to);
	/* This backend is not known to return packets, but may. Request that, and drop the packet
	 * if it comes back. */
	step->requests_return = !to->return_host && !to->has_hidden_sockets;
	/* With a pin, the next packet would go to that backend for good. */
	step->creates_pin &= !step->requests_return;
}

/* Decides the packet's next step. */
HF_INLINE void hf_search(const struct hf_search_facts *f, struct hf_search_step *step)
{
	*step = (struct hf_search_step){ HF_SEARCH_DROP, .pin = f->pin };
	/* Step 1. If this node tries no backends for the flow, a returned packet is unexpected, and
	 * is dropped. */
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
