/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Resolves conflicts between a flow's pin (flow table entry) and an offer, which is new evidence of
 * the flow's backend. An offer comes from one of four sources:
 *
 * - A record: a copy of another node's pin. The nodes that store a flow's record are its owners.
 * - A connection list: a backend's periodic report of all its open connections.
 * - A claim: a backend's report that it has one particular connection.
 * - This node's own guess, which makes a tentative pin.
 *
 * Each flow belongs to a slot, an entry of the Maglev table. A slot has two backends. Its choice
 * gets new connections. Its home has the existing connections that have no pin. The slot is settled
 * if its choice is also its home.
 *
 * Everything that lbnode writes into the flow table passes hf_arbitrate(), except for ageing
 * (sweeper.h). No I/O.
 */
#ifndef HF_LBNODE_ARBITER_H
#define HF_LBNODE_ARBITER_H

#include <stdbool.h>

/* What kind of pin the flow has now. The order matters: hf_arbitrate() tests for `>=
 * HF_EXISTING_SILENT`, which selects SILENT, RECORD and LISTED. For these three kinds, no packet
 * has arrived at this node lately. */
enum hf_existing_pin {
	HF_EXISTING_NONE,
	HF_EXISTING_TENTATIVE,
	HF_EXISTING_CLOSED, /* the client has closed or reset its connection */
	/* Only SYNs have arrived. */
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
	HF_OFFER_TENTATIVE,	/* this node's guess, since no node knows the flow */
	HF_OFFER_NEW_RECORD,	/* a record from a node at which the flow has just begun */
	HF_OFFER_RECORD,	/* a record from a node that has had packets lately */
	HF_OFFER_SILENT_RECORD, /* a record from a node that has had no packets lately */
	/* A record from a node at which the client has closed or reset the connection. */
	HF_OFFER_CLOSED_RECORD,
	HF_OFFER_REPLY, /* an owner's reply to this node's query */
	/* An owner's reply that comes after this node has guessed a UDP flow's backend. */
	HF_OFFER_CORRECTION,
	/* A claim. This node has guessed where to send a packet, and the backend that has the
	 * packet's connection has replied. flows/claims.c handles that reply. */
	HF_OFFER_CLAIM,
	/* A record of a sticky client that is active or has moved, and a client that no node knows
	 * (client_records.c). */
	HF_OFFER_CLIENT_RECORD,
	HF_OFFER_NEW_CLIENT,
	/* In the next four kinds, a backend's connection list has the connection. */

	/* The connection is an exception to the Maglev table: its slot leads to another backend. So
	 * it needs a pin. */
	HF_OFFER_EXCEPTION,
	/* The pin must be exported: sent to other nodes as a record. Those nodes can't rely on the
	 * backend's lists for it, for example because the backend has stopped sending lists, or its
	 * pool has no homes. Also used if a list lacks the connection only because the backend's
	 * agent may have lost sight of it in a restart. */
	HF_OFFER_TO_EXPORT,
	HF_OFFER_AT_HOME,   /* the slot is settled on this backend, so no pin is needed */
	HF_OFFER_AT_CHOICE, /* this backend is the slot's choice, but not yet its home */
	/* In the last two kinds, a backend's connection list had the connection earlier, and now
	 * lacks it. */
	HF_OFFER_MISSING_ONCE,	/* a list may miss a live connection */
	HF_OFFER_MISSING_TWICE, /* the connection has ended */
	HF_OFFER_KINDS,
};

/* Two backends may compete for a flow: the offered backend's connection list has the connection,
 * but the pin names another backend, the pinned one. This enum says what the pinned backend's list
 * shows. */
enum hf_pinned_list {
	/* The pinned backend has no list, or can't see the service's sockets. This value is also
	 * passed if no two backends compete in this way. */
	HF_PINNED_LIST_UNKNOWN,
	/* The pinned backend does not have the connection. */
	HF_PINNED_LIST_LACKS,
	/* Both backends have the connection, and the pinned backend's is older: the client was last
	 * active at the offered backend. */
	HF_PINNED_LIST_OLDER,
	/* Both backends have the connection, and the pinned backend's is newer: the client was last
	 * active at the pinned backend. */
	HF_PINNED_LIST_NEWER,
};

enum hf_pin_action {
	HF_PIN_KEEP,
	HF_PIN_REPLACE, /* the offer becomes the pin */
	HF_PIN_RENEW,	/* restart the pin's timeout */
	/* Mark the pin as silent (HF_EXISTING_SILENT), by raising its idle count. A packet resets
	 * that count, and so proves that the pin is in use. */
	HF_PIN_MARK_SILENT,
	HF_PIN_REMOVE,
};

/* Returns what to do with the flow's pin. `is_same_backend`: the pin and the offer have the same
 * backend. */
enum hf_pin_action hf_arbitrate(enum hf_existing_pin existing, enum hf_offer_kind offer,
				bool is_same_backend, enum hf_pinned_list pinned_list);

#endif
