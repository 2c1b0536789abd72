// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/flows/arbiter.h"

/* The columns are none, guess, over, new, active, silent, record, listed. */
static const char rulings[HF_OFFER_KINDS][2][HF_HELD_KINDS + 1] = {
	/* clang-format off */
	/*			   another backend, the same */
	[HF_OFFER_GUESS] =	{ "T.......", "T......." },
	[HF_OFFER_RECORD] =	{ "TTT..TTT", "TTT...T." },
	[HF_OFFER_ANSWER] =	{ "TTT..TTT", "TT....T." },
	[HF_OFFER_CORRECTION] =	{ "TTTTTTTT", "T......." },
	[HF_OFFER_CLAIM] =	{ "TT....T.", "TT.rrr.." },
	[HF_OFFER_EXCEPTION] =	{ "TTTww...", "TTrT.rTr" },
	[HF_OFFER_FOR_RECORD] =	{ "TTTww...", "TTrT.rTT" },
	[HF_OFFER_AT_HOME] =	{ ".XXww...", ".XX.XXXX" },
	[HF_OFFER_AT_CHOICE] =	{ ".XXww...", ".T...r.r" },
	[HF_OFFER_MISSING] =	{ "........", "....w..." },
	[HF_OFFER_ENDED] =	{ "........", ".X...XXX" },
	/* clang-format on */
};

enum hf_ruling hf_arbitrate(enum hf_held_pin held, enum hf_offer_kind offer, bool is_same_backend,
			    enum hf_rival rival)
{
	/* A list may lack a connection only because that is younger than the list. */
	const bool is_refuted =
		rival == HF_RIVAL_OLDER || (rival == HF_RIVAL_LACKS && held >= HF_HELD_SILENT);

	if (rival == HF_RIVAL_NEWER)
		return HF_KEEP;
	return rulings[offer][is_same_backend][is_refuted ? HF_HELD_GUESS : held];
}
