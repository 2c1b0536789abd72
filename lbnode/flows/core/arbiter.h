/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Decides what becomes of a flow's pin when lbnode hears where the flow is. Whatever lbnode writes
 * into the flow table passes here, except for ageing (sweeper.h). No I/O.
 */
#ifndef HF_LBNODE_ARBITER_H
#define HF_LBNODE_ARBITER_H

#include <stdbool.h>

/* What is there. */
enum hf_existing_pin {
	HF_EXISTING_NONE,
	HF_EXISTING_TENTATIVE,
	HF_EXISTING_CLOSED, /* the client has closed or reset its connection */
	/* Only SYNs have come. Its idle count tells whether they get an answer. */
	HF_EXISTING_OPENING,
	HF_EXISTING_NEW,    /* its handshake has just passed here */
	HF_EXISTING_ACTIVE, /* packets come here */
	HF_EXISTING_SILENT, /* they did */
	HF_EXISTING_RECORD, /* from another node's record; no packet has come since */
	HF_EXISTING_LISTED, /* the same from a backend's list */
	HF_EXISTING_KINDS,
};

/* What is offered, and by whom. */
enum hf_offer_kind {
	HF_OFFER_TENTATIVE,	/* by this node, since nobody knows the flow */
	HF_OFFER_NEW_FLOW,	/* by another node, at which the flow has just begun */
	HF_OFFER_RECORD,	/* by one that has had its packets lately, or by an older release */
	HF_OFFER_SILENT_RECORD, /* by one that has had none */
	HF_OFFER_CLOSED,	/* by one at which the client has closed or reset it */
	HF_OFFER_REPLY,		/* by an owner that was asked */
	HF_OFFER_CORRECTION,	/* the same, after this node has guessed a UDP flow's backend */
	HF_OFFER_CLAIM,		/* by a backend that was sent a packet (flows/old_host.c) */
	/* By a backend's list, which names the connection: */
	HF_OFFER_EXCEPTION, /* in another backend's slot; all nodes make the pin themselves */
	HF_OFFER_TO_EXPORT, /* and nodes can't rely on the backend's lists from now on */
	HF_OFFER_AT_HOME,   /* in a settled slot */
	HF_OFFER_AT_CHOICE, /* in a slot that has not settled */
	/* By the lists of an lbhost that has named the connection, and now lacks it: */
	HF_OFFER_MISSING, /* once, which can happen to a live one */
	HF_OFFER_ENDED,	  /* twice */
	HF_OFFER_KINDS,
};

/* If the pin names another backend than a list does: what that backend's own list says. */
enum hf_pinned_list {
	HF_PINNED_LIST_UNKNOWN, /* nothing: there is none, or it can't see the service's sockets */
	HF_PINNED_LIST_LACKS,
	HF_PINNED_LIST_OLDER, /* it has the flow, too, whose client was active there earlier */
	HF_PINNED_LIST_NEWER,
};

enum hf_pin_action {
	HF_PIN_KEEP,
	HF_PIN_SWAP_IN, /* the offer becomes the pin */
	HF_PIN_RENEW,	/* the pin's time-out begins again */
	HF_PIN_WATCH,	/* it is made silent: packets will show whether it is in use */
	HF_PIN_REMOVE,
};

enum hf_pin_action hf_arbitrate(enum hf_existing_pin existing, enum hf_offer_kind offer,
				bool is_same_backend, enum hf_pinned_list pinned_list);

#endif
