/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Resolves conflicts between a flow's pin (flow table entry) and an offer, which is new evidence of
 * the flow's backend. Offers come from records (copies of other nodes' pins), from backends'
 * connection lists and claims, and from this node's guesses. Everything that lbnode writes into the
 * flow table passes here, except for ageing (sweeper.h). No I/O.
 */
#ifndef HF_LBNODE_ARBITER_H
#define HF_LBNODE_ARBITER_H

#include <stdbool.h>

/* What kind of pin the flow has now. */
enum hf_existing_pin {
	HF_EXISTING_NONE,
	HF_EXISTING_TENTATIVE,
	HF_EXISTING_CLOSED, /* the client has closed or reset its connection */
	/* Only SYNs have arrived; the idle count shows whether they get an answer. */
	HF_EXISTING_OPENING,
	HF_EXISTING_NEW,    /* the handshake has just passed this node */
	HF_EXISTING_ACTIVE, /* packets arrive at this node */
	HF_EXISTING_SILENT, /* packets arrived at this node, but not lately */
	HF_EXISTING_RECORD, /* made from another node's record; no packet has arrived since */
	HF_EXISTING_LISTED, /* made from a backend's connection list; no packet has arrived since */
	HF_EXISTING_KINDS,
};

/* Where an offer comes from, and what it says. */
enum hf_offer_kind {
	HF_OFFER_TENTATIVE, /* this node's guess, since no node knows the flow */
	HF_OFFER_NEW_FLOW,  /* a record from a node at which the flow has just begun */
	/* A record from a node that has had packets lately, or from an older release. */
	HF_OFFER_RECORD,
	HF_OFFER_SILENT_RECORD, /* a record from a node that has had no packets lately */
	/* A record from a node at which the client has closed or reset the connection. */
	HF_OFFER_CLOSED,
	HF_OFFER_REPLY, /* the reply of an owner node to this node's query */
	/* An owner's reply that comes after this node has guessed a UDP flow's backend. */
	HF_OFFER_CORRECTION,
	HF_OFFER_CLAIM, /* the claim of a backend that was sent a packet (flows/old_host.c) */
	/* A backend's connection list has the connection. The kind depends on the flow's slot
	 * (Maglev table entry), which is settled once its unpinned and its new connections go to
	 * the same backend. */
	HF_OFFER_EXCEPTION, /* the slot is another backend's; each node creates the pin itself */
	/* Nodes can't rely on the backend's lists from now on, so the pin is exported. */
	HF_OFFER_TO_EXPORT,
	HF_OFFER_AT_HOME,   /* the slot is this backend's, and is settled */
	HF_OFFER_AT_CHOICE, /* the slot is this backend's, but has not settled */
	/* A backend's connection list had the connection earlier, and now lacks it. */
	HF_OFFER_MISSING, /* missing from one list, which can happen to a live connection */
	HF_OFFER_ENDED,	  /* missing from two lists */
	HF_OFFER_KINDS,
};

/* If a list puts the connection on another backend than the pin does: what the pinned backend's own
 * list shows. */
enum hf_pinned_list {
	/* That backend has no list, or its agent can't see the service's sockets. */
	HF_PINNED_LIST_UNKNOWN,
	HF_PINNED_LIST_LACKS,
	/* That backend has the flow, too, but the client was last active there earlier. */
	HF_PINNED_LIST_OLDER,
	HF_PINNED_LIST_NEWER,
};

enum hf_pin_action {
	HF_PIN_KEEP,
	HF_PIN_SWAP_IN, /* the offer becomes the pin */
	HF_PIN_RENEW,	/* restart the pin's timeout */
	HF_PIN_WATCH,	/* mark the pin as silent, so that packets will show whether it is in use */
	HF_PIN_REMOVE,
};

enum hf_pin_action hf_arbitrate(enum hf_existing_pin existing, enum hf_offer_kind offer,
				bool is_same_backend, enum hf_pinned_list pinned_list);

#endif
