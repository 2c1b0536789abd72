// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/flows/core/arbiter.h"

#define KEEP   HF_PIN_KEEP
#define SWAP   HF_PIN_SWAP_IN
#define RENEW  HF_PIN_RENEW
#define WATCH  HF_PIN_WATCH
#define REMOVE HF_PIN_REMOVE

/* For each offer: what becomes of a pin that names another backend, and of one that names the same.
 */
static const struct {
	enum hf_pin_action other[HF_EXISTING_KINDS], same[HF_EXISTING_KINDS];
} actions[HF_OFFER_KINDS] = {
	/* clang-format off */
	/* A guess is only better than nothing. */
	[HF_OFFER_TENTATIVE] = {
		/*         none    guess   over    opening new     active  silent  record  listed */
		.other = { SWAP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP   },
		.same  = { SWAP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP   },
	},
	/* Other pins are from an earlier flow with these ports, or from an unanswered SYN. */
	[HF_OFFER_NEW_FLOW] = {
		/*         none    guess   over    opening new     active  silent  record  listed */
		.other = { SWAP,   SWAP,   SWAP,   SWAP,   KEEP,   SWAP,   SWAP,   SWAP,   SWAP   },
		.same  = { SWAP,   SWAP,   SWAP,   KEEP,   KEEP,   KEEP,   KEEP,   SWAP,   KEEP   },
	},
	/* Packets that come here, and lists, count more than packets that came to another node. */
	[HF_OFFER_RECORD] = {
		/*         none    guess   over    opening new     active  silent  record  listed */
		.other = { SWAP,   SWAP,   SWAP,   KEEP,   KEEP,   KEEP,   SWAP,   SWAP,   KEEP   },
		.same  = { SWAP,   SWAP,   SWAP,   KEEP,   KEEP,   KEEP,   KEEP,   SWAP,   KEEP   },
	},
	/* One node's silence proves nothing against another's. */
	[HF_OFFER_SILENT_RECORD] = {
		/*         none    guess   over    opening new     active  silent  record  listed */
		.other = { SWAP,   SWAP,   SWAP,   KEEP,   KEEP,   KEEP,   KEEP,   SWAP,   KEEP   },
		.same  = { SWAP,   SWAP,   SWAP,   KEEP,   KEEP,   KEEP,   KEEP,   SWAP,   KEEP   },
	},
	/* The pin is marked as ended, unless a newer connection may be using it. */
	[HF_OFFER_CLOSED] = {
		/*         none    guess   over    opening new     active  silent  record  listed */
		.other = { KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   WATCH,  SWAP,   SWAP,   KEEP   },
		.same  = { KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   WATCH,  SWAP,   SWAP,   KEEP   },
	},
	/* This node has asked because it has no pin, or doubts it. */
	[HF_OFFER_REPLY] = {
		/*         none    guess   over    opening new     active  silent  record  listed */
		.other = { SWAP,   SWAP,   SWAP,   KEEP,   KEEP,   KEEP,   SWAP,   SWAP,   SWAP   },
		.same  = { SWAP,   SWAP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   SWAP,   KEEP   },
	},
	/* Whatever is there has grown from a guess. */
	[HF_OFFER_CORRECTION] = {
		/*         none    guess   over    opening new     active  silent  record  listed */
		.other = { SWAP,   SWAP,   SWAP,   SWAP,   SWAP,   SWAP,   SWAP,   SWAP,   SWAP   },
		.same  = { SWAP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP   },
	},
	/* Any backend can claim a flow, so it replaces only second-hand knowledge. */
	[HF_OFFER_CLAIM] = {
		/*         none    guess   over    opening new     active  silent  record  listed */
		.other = { SWAP,   SWAP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   SWAP,   KEEP   },
		.same  = { SWAP,   SWAP,   KEEP,   KEEP,   RENEW,  RENEW,  RENEW,  KEEP,   KEEP   },
	},
	/* A listed socket may be dead. To replace a pin, the rival's list must agree. */
	[HF_OFFER_EXCEPTION] = {
		/*         none    guess   over    opening new     active  silent  record  listed */
		.other = { SWAP,   SWAP,   SWAP,   KEEP,   WATCH,  WATCH,  KEEP,   KEEP,   KEEP   },
		.same  = { SWAP,   SWAP,   RENEW,  SWAP,   SWAP,   KEEP,   RENEW,  SWAP,   RENEW  },
	},
	/* The same, and a pin from a list is now exported. */
	[HF_OFFER_TO_EXPORT] = {
		/*         none    guess   over    opening new     active  silent  record  listed */
		.other = { SWAP,   SWAP,   SWAP,   KEEP,   WATCH,  WATCH,  KEEP,   KEEP,   KEEP   },
		.same  = { SWAP,   SWAP,   RENEW,  SWAP,   SWAP,   KEEP,   RENEW,  SWAP,   SWAP   },
	},
	/* The home leads to the connection. A new pin stays, because it is a sample. */
	[HF_OFFER_AT_HOME] = {
		/*         none    guess   over    opening new     active  silent  record  listed */
		.other = { KEEP,   REMOVE, REMOVE, KEEP,   WATCH,  WATCH,  KEEP,   KEEP,   KEEP   },
		.same  = { KEEP,   REMOVE, REMOVE, KEEP,   KEEP,   REMOVE, REMOVE, REMOVE, REMOVE },
	},
	/* Its pin is needed until the slot has settled. */
	[HF_OFFER_AT_CHOICE] = {
		/*         none    guess   over    opening new     active  silent  record  listed */
		.other = { KEEP,   REMOVE, REMOVE, KEEP,   WATCH,  WATCH,  KEEP,   KEEP,   KEEP   },
		.same  = { KEEP,   SWAP,   KEEP,   KEEP,   KEEP,   KEEP,   RENEW,  KEEP,   RENEW  },
	},
	/* Until the next list, packets can show that the connection lives. */
	[HF_OFFER_MISSING] = {
		/*         none    guess   over    opening new     active  silent  record  listed */
		.other = { KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP   },
		.same  = { KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   WATCH,  KEEP,   KEEP,   KEEP   },
	},
	/* The pin goes, unless packets have come. */
	[HF_OFFER_ENDED] = {
		/*         none    guess   over    opening new     active  silent  record  listed */
		.other = { KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP,   KEEP   },
		.same  = { KEEP,   REMOVE, KEEP,   KEEP,   KEEP,   KEEP,   REMOVE, REMOVE, REMOVE },
	},
	/* clang-format on */
};

enum hf_pin_action hf_arbitrate(enum hf_existing_pin existing, enum hf_offer_kind offer,
				bool is_same_backend, enum hf_pinned_list pinned_list)
{
	/* A list may lack a connection only because that is younger than the list. */
	const bool is_refuted =
		pinned_list == HF_PINNED_LIST_OLDER ||
		(pinned_list == HF_PINNED_LIST_LACKS && existing >= HF_EXISTING_SILENT);

	if (pinned_list == HF_PINNED_LIST_NEWER)
		return HF_PIN_KEEP;
	if (is_refuted)
		existing = HF_EXISTING_TENTATIVE;
	return is_same_backend ? actions[offer].same[existing] : actions[offer].other[existing];
}
