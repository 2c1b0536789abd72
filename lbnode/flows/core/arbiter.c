// SPDX-License-Identifier: BSD-2-Clause
/* The decision table for conflicts between a flow's existing pin (flow table entry) and an offer,
 * which is new evidence of the flow's backend. Records are copies of other nodes' pins, and lists
 * are backends' reports of their connections. arbiter.h defines the rows and columns. */
#include "lbnode/flows/core/arbiter.h"

#define KEEP   HF_PIN_KEEP
#define SWAP   HF_PIN_SWAP_IN
#define RENEW  HF_PIN_RENEW
#define WATCH  HF_PIN_WATCH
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
	/* Existing pins are from an earlier flow with these ports, or from an unanswered SYN. */
	[HF_OFFER_NEW_FLOW] = {
		/* pin:    none    tentat. closed  opening new     active  silent  record  listed */
		.other = { SWAP,   SWAP,   SWAP,   SWAP,   KEEP,   SWAP,   SWAP,   SWAP,   SWAP   },
		.same  = { SWAP,   SWAP,   SWAP,   KEEP,   KEEP,   KEEP,   KEEP,   SWAP,   KEEP   },
	},
	/* Packets that arrive here, and lists, count more than packets that arrived at another
	 * node. */
	[HF_OFFER_RECORD] = {
		/* pin:    none    tentat. closed  opening new     active  silent  record  listed */
		.other = { SWAP,   SWAP,   SWAP,   KEEP,   KEEP,   KEEP,   SWAP,   SWAP,   KEEP   },
		.same  = { SWAP,   SWAP,   SWAP,   KEEP,   KEEP,   KEEP,   KEEP,   SWAP,   KEEP   },
	},
	/* A record of a silent flow proves nothing against a pin that is silent here. */
	[HF_OFFER_SILENT_RECORD] = {
		/* pin:    none    tentat. closed  opening new     active  silent  record  listed */
		.other = { SWAP,   SWAP,   SWAP,   KEEP,   KEEP,   KEEP,   KEEP,   SWAP,   KEEP   },
		.same  = { SWAP,   SWAP,   SWAP,   KEEP,   KEEP,   KEEP,   KEEP,   SWAP,   KEEP   },
	},
	/* The pin is marked as ended, unless a newer connection may be using it. */
	[HF_OFFER_CLOSED] = {
		/* pin:    none    tentat. closed  opening new     active  silent  record  listed */
		.other = { KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   WATCH,  SWAP,   SWAP,   KEEP   },
		.same  = { KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   WATCH,  SWAP,   SWAP,   KEEP   },
	},
	/* This node sent the query because it has no pin, or distrusts its pin. */
	[HF_OFFER_REPLY] = {
		/* pin:    none    tentat. closed  opening new     active  silent  record  listed */
		.other = { SWAP,   SWAP,   SWAP,   KEEP,   KEEP,   KEEP,   SWAP,   SWAP,   SWAP   },
		.same  = { SWAP,   SWAP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   SWAP,   KEEP   },
	},
	/* Any existing pin has developed from a guess. */
	[HF_OFFER_CORRECTION] = {
		/* pin:    none    tentat. closed  opening new     active  silent  record  listed */
		.other = { SWAP,   SWAP,   SWAP,   SWAP,   SWAP,   SWAP,   SWAP,   SWAP,   SWAP   },
		.same  = { SWAP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP   },
	},
	/* Any backend can claim a flow, so it replaces only second-hand knowledge. */
	[HF_OFFER_CLAIM] = {
		/* pin:    none    tentat. closed  opening new     active  silent  record  listed */
		.other = { SWAP,   SWAP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   SWAP,   KEEP   },
		.same  = { SWAP,   SWAP,   KEEP,   KEEP,   RENEW,  RENEW,  RENEW,  KEEP,   KEEP   },
	},
	/* A listed socket may be dead. To replace a pin, the pinned backend's own list must
	 * agree. */
	[HF_OFFER_EXCEPTION] = {
		/* pin:    none    tentat. closed  opening new     active  silent  record  listed */
		.other = { SWAP,   SWAP,   SWAP,   KEEP,   WATCH,  WATCH,  KEEP,   KEEP,   KEEP   },
		.same  = { SWAP,   SWAP,   RENEW,  SWAP,   SWAP,   KEEP,   RENEW,  SWAP,   RENEW  },
	},
	/* Like HF_OFFER_EXCEPTION, but a pin from a list is rewritten, so that it gets exported. */
	[HF_OFFER_TO_EXPORT] = {
		/* pin:    none    tentat. closed  opening new     active  silent  record  listed */
		.other = { SWAP,   SWAP,   SWAP,   KEEP,   WATCH,  WATCH,  KEEP,   KEEP,   KEEP   },
		.same  = { SWAP,   SWAP,   RENEW,  SWAP,   SWAP,   KEEP,   RENEW,  SWAP,   SWAP   },
	},
	/* The Maglev table leads to the connection without a pin. A new pin stays, because it is a
	 * sample for passive health checks. */
	[HF_OFFER_AT_HOME] = {
		/* pin:    none    tentat. closed  opening new     active  silent  record  listed */
		.other = { KEEP,   REMOVE, REMOVE, KEEP,   WATCH,  WATCH,  KEEP,   KEEP,   KEEP   },
		.same  = { KEEP,   REMOVE, REMOVE, KEEP,   KEEP,   REMOVE, REMOVE, REMOVE, REMOVE },
	},
	/* The connection needs its pin until its Maglev slot has settled. */
	[HF_OFFER_AT_CHOICE] = {
		/* pin:    none    tentat. closed  opening new     active  silent  record  listed */
		.other = { KEEP,   REMOVE, REMOVE, KEEP,   WATCH,  WATCH,  KEEP,   KEEP,   KEEP   },
		.same  = { KEEP,   SWAP,   KEEP,   KEEP,   KEEP,   KEEP,   RENEW,  KEEP,   RENEW  },
	},
	/* Until the next list, packets can show that the connection lives. */
	[HF_OFFER_MISSING] = {
		/* pin:    none    tentat. closed  opening new     active  silent  record  listed */
		.other = { KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP   },
		.same  = { KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   WATCH,  KEEP,   KEEP,   KEEP   },
	},
	/* The pin is removed, unless packets have arrived. */
	[HF_OFFER_ENDED] = {
		/* pin:    none    tentat. closed  opening new     active  silent  record  listed */
		.other = { KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP   },
		.same  = { KEEP,   REMOVE, KEEP,   KEEP,   KEEP,   KEEP,   REMOVE, REMOVE, REMOVE },
	},
	/* clang-format on */
};

enum hf_pin_action hf_arbitrate(enum hf_existing_pin existing, enum hf_offer_kind offer,
				bool is_same_backend, enum hf_pinned_list pinned_list)
{
	/* A list may lack a connection only because the connection is younger than the list, so
	 * that refutes only silent pins. */
	const bool is_refuted =
		pinned_list == HF_PINNED_LIST_OLDER ||
		(pinned_list == HF_PINNED_LIST_LACKS && existing >= HF_EXISTING_SILENT);

	if (pinned_list == HF_PINNED_LIST_NEWER)
		return HF_PIN_KEEP;
	if (is_refuted)
		existing = HF_EXISTING_TENTATIVE;
	return is_same_backend ? actions[offer].same[existing] : actions[offer].other[existing];
}
