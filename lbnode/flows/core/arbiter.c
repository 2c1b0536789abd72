// SPDX-License-Identifier: BSD-2-Clause
/*
 * The decision table for conflicts between a flow's existing pin (flow table entry) and an offer,
 * which is new evidence of the flow's backend. An offer is a record (a copy of another node's pin),
 * a backend's list of its open connections, a backend's claim to have one particular connection, or
 * this node's own guess.
 *
 * Each row is a kind of offer, and each column a kind of existing pin:
 *
 *	tentat.   a guess
 *	closed    the client has sent a FIN or RST
 *	opening   only SYNs have arrived
 *	new       the handshake has just passed this node
 *	active    packets arrive at this node
 *	silent    packets arrived at this node, but not lately
 *	record    made from a record, and no packet has arrived since
 *	listed    made from a list, and no packet has arrived since
 */
#include "lbnode/flows/core/arbiter.h"

/* The actions. SWAP makes the offer the pin. RENEW restarts the pin's timeout. WATCH marks the pin
 * as silent: a packet undoes that, so the next offer can see whether the pin is in use. */
#define KEEP   HF_PIN_KEEP
#define SWAP   HF_PIN_REPLACE
#define RENEW  HF_PIN_RENEW
#define WATCH  HF_PIN_MARK_SILENT
#define REMOVE HF_PIN_REMOVE

/* For each kind of offer and of existing pin: the action if the pin has another backend than the
 * offer, and if it has the same one. */
static const struct {
	enum hf_pin_action other[HF_EXISTING_KINDS], same[HF_EXISTING_KINDS];
} actions[HF_OFFER_KINDS] = {
	/* clang-format off */
	/* A tentative pin is only a guess, so it never replaces an existing pin. */
	[HF_OFFER_TENTATIVE] = {
		/* pin:    none    tentat. closed  opening new     active  silent  record  listed */
		.other = { SWAP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP   },
		.same  = { SWAP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP   },
	},
	/* A flow has just begun on another node. So a pin here is from an earlier flow with the
	 * same ports, or from an unanswered SYN. */
	[HF_OFFER_NEW_RECORD] = {
		/* pin:    none    tentat. closed  opening new     active  silent  record  listed */
		.other = { SWAP,   SWAP,   SWAP,   SWAP,   KEEP,   SWAP,   SWAP,   SWAP,   SWAP   },
		.same  = { SWAP,   SWAP,   SWAP,   KEEP,   KEEP,   KEEP,   KEEP,   SWAP,   KEEP   },
	},
	/* Another node has had packets lately. Packets that arrive here, and lists, count more. */
	[HF_OFFER_RECORD] = {
		/* pin:    none    tentat. closed  opening new     active  silent  record  listed */
		.other = { SWAP,   SWAP,   SWAP,   KEEP,   KEEP,   KEEP,   SWAP,   SWAP,   KEEP   },
		.same  = { SWAP,   SWAP,   SWAP,   KEEP,   KEEP,   KEEP,   KEEP,   SWAP,   KEEP   },
	},
	/* Another node has had no packets lately. That proves nothing against a pin that is silent
	 * here. */
	[HF_OFFER_SILENT_RECORD] = {
		/* pin:    none    tentat. closed  opening new     active  silent  record  listed */
		.other = { SWAP,   SWAP,   SWAP,   KEEP,   KEEP,   KEEP,   KEEP,   SWAP,   KEEP   },
		.same  = { SWAP,   SWAP,   SWAP,   KEEP,   KEEP,   KEEP,   KEEP,   SWAP,   KEEP   },
	},
	/* The connection has ended on another node. The pin is replaced by a closed one, unless a
	 * newer connection may be using it. */
	[HF_OFFER_CLOSED_RECORD] = {
		/* pin:    none    tentat. closed  opening new     active  silent  record  listed */
		.other = { KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   WATCH,  SWAP,   SWAP,   KEEP   },
		.same  = { KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   WATCH,  SWAP,   SWAP,   KEEP   },
	},
	/* The reply to a query, which this node sent because it had no pin, or distrusted its
	 * pin. */
	[HF_OFFER_REPLY] = {
		/* pin:    none    tentat. closed  opening new     active  silent  record  listed */
		.other = { SWAP,   SWAP,   SWAP,   KEEP,   KEEP,   KEEP,   SWAP,   SWAP,   SWAP   },
		.same  = { SWAP,   SWAP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   SWAP,   KEEP   },
	},
	/* A reply that comes after this node has guessed, so any existing pin stems from that
	 * guess. */
	[HF_OFFER_CORRECTION] = {
		/* pin:    none    tentat. closed  opening new     active  silent  record  listed */
		.other = { SWAP,   SWAP,   SWAP,   SWAP,   SWAP,   SWAP,   SWAP,   SWAP,   SWAP   },
		.same  = { SWAP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP   },
	},
	/* Any backend can claim a flow. So a claim moves only a pin that is a guess, or comes from
	 * a record. */
	[HF_OFFER_CLAIM] = {
		/* pin:    none    tentat. closed  opening new     active  silent  record  listed */
		.other = { SWAP,   SWAP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   SWAP,   KEEP   },
		.same  = { SWAP,   SWAP,   KEEP,   KEEP,   RENEW,  RENEW,  RENEW,  KEEP,   KEEP   },
	},
	/* A client uses several nodes at once, and they must agree on its backend. */
	[HF_OFFER_CLIENT_RECORD] = {
		/* pin:    none    tentat. closed  opening new     active  silent  record  listed */
		.other = { SWAP,   SWAP,   SWAP,   SWAP,   SWAP,   SWAP,   SWAP,   SWAP,   SWAP   },
		.same  = { SWAP,   SWAP,   KEEP,   KEEP,   KEEP,   KEEP,   RENEW,  SWAP,   KEEP   },
	},
	/* The data plane has reserved a cell for the client, by a tentative pin. */
	[HF_OFFER_NEW_CLIENT] = {
		/* pin:    none    tentat. closed  opening new     active  silent  record  listed */
		.other = { SWAP,   SWAP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP   },
		.same  = { SWAP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP   },
	},
	/* A list has the connection at another backend than the Maglev table. The listed socket may
	 * be dead, so it replaces a pin for another backend only if that pin is refuted (see
	 * hf_arbitrate()). */
	[HF_OFFER_EXCEPTION] = {
		/* pin:    none    tentat. closed  opening new     active  silent  record  listed */
		.other = { SWAP,   SWAP,   SWAP,   KEEP,   WATCH,  WATCH,  KEEP,   KEEP,   KEEP   },
		.same  = { SWAP,   SWAP,   RENEW,  SWAP,   SWAP,   KEEP,   RENEW,  SWAP,   RENEW  },
	},
	/* Like HF_OFFER_EXCEPTION, but a listed pin is rewritten, so that it gets sent to other
	 * nodes. */
	[HF_OFFER_TO_EXPORT] = {
		/* pin:    none    tentat. closed  opening new     active  silent  record  listed */
		.other = { SWAP,   SWAP,   SWAP,   KEEP,   WATCH,  WATCH,  KEEP,   KEEP,   KEEP   },
		.same  = { SWAP,   SWAP,   RENEW,  SWAP,   SWAP,   KEEP,   RENEW,  SWAP,   SWAP   },
	},
	/* A list has the connection where the Maglev table leads, so it needs no pin. A new pin
	 * stays, because passive health checks use it as a sample. */
	[HF_OFFER_AT_HOME] = {
		/* pin:    none    tentat. closed  opening new     active  silent  record  listed */
		.other = { KEEP,   REMOVE, REMOVE, KEEP,   WATCH,  WATCH,  KEEP,   KEEP,   KEEP   },
		.same  = { KEEP,   REMOVE, REMOVE, KEEP,   KEEP,   REMOVE, REMOVE, REMOVE, REMOVE },
	},
	/* A list has the connection at the backend that gets its Maglev slot's new flows. Packets
	 * without a pin still go to the slot's previous backend, so the pin is needed. */
	[HF_OFFER_AT_CHOICE] = {
		/* pin:    none    tentat. closed  opening new     active  silent  record  listed */
		.other = { KEEP,   REMOVE, REMOVE, KEEP,   WATCH,  WATCH,  KEEP,   KEEP,   KEEP   },
		.same  = { KEEP,   SWAP,   KEEP,   KEEP,   KEEP,   KEEP,   RENEW,  KEEP,   RENEW  },
	},
	/* One list lacks the connection. Until the next list, packets can show that it is still
	 * alive. */
	[HF_OFFER_MISSING_ONCE] = {
		/* pin:    none    tentat. closed  opening new     active  silent  record  listed */
		.other = { KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP   },
		.same  = { KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   WATCH,  KEEP,   KEEP,   KEEP   },
	},
	/* Two lists lack the connection. The pin is removed, unless packets have arrived. */
	[HF_OFFER_MISSING_TWICE] = {
		/* pin:    none    tentat. closed  opening new     active  silent  record  listed */
		.other = { KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP   },
		.same  = { KEEP,   REMOVE, KEEP,   KEEP,   KEEP,   KEEP,   REMOVE, REMOVE, REMOVE },
	},
	/* clang-format on */
};

/* Looks up the action. If the offer is from one backend's list and the pin has another backend,
 * `pinned_list` says what that other backend's list shows. */
enum hf_pin_action hf_arbitrate(enum hf_existing_pin existing, enum hf_offer_kind offer,
				bool is_same_backend, enum hf_pinned_list pinned_list)
{
	/* The pin is refuted, and counts only as a guess, if the client was last active at the
	 * offered backend. It is also refuted if its own backend lacks the connection, but only
	 * without recent packets: a connection may be younger than the list. */
	const bool is_refuted =
		pinned_list == HF_PINNED_LIST_OLDER ||
		(pinned_list == HF_PINNED_LIST_LACKS && existing >= HF_EXISTING_SILENT);

	/* Both backends have the connection, and the client was last active at the pin's. */
	if (pinned_list == HF_PINNED_LIST_NEWER)
		return HF_PIN_KEEP;
	if (is_refuted)
		existing = HF_EXISTING_TENTATIVE;
	return is_same_backend ? actions[offer].same[existing] : actions[offer].other[existing];
}
