/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Decides when a UDP flow of any slot of a pool may be on another backend, because nodes have
 * different tables for it. No I/O.
 *
 * Tables differ for a moment after each change. That does not count, since the nodes that have the
 * change know its slots. But a new node knows of no change, and a canary forgets it after a while.
 */
#ifndef HF_LBNODE_FLOWS_DISAGREEMENT_H
#define HF_LBNODE_FLOWS_DISAGREEMENT_H

#include <stdbool.h>

#include "lib/base/time.h"

#define HF_CHANGE_PROPAGATION_MS 1500
/* After the last node has got a change, it needs a sweep to post its slots with UDP exceptions. */
#define HF_KV_PROPAGATION_MS 3000

/* Of one pool. All zero when the node starts. */
struct hf_disagreement {
	struct hf_ms since; /* 0: tables agree */
	struct hf_ms in_effect_until;
	bool have_tables_ever_agreed;
};

static inline bool hf_disagreement_is_lasting(const struct hf_disagreement *d, struct hf_ms now)
{
	return d->since.ms && now.ms - d->since.ms >= HF_CHANGE_PROPAGATION_MS;
}

/* Call it in each turn. Returns whether all slots are in doubt. */
static inline bool hf_disagreement_update(struct hf_disagreement *d, bool do_tables_differ,
					  struct hf_ms now)
{
	if (!do_tables_differ) {
		d->since.ms = 0;
		d->have_tables_ever_agreed = true;
	} else if (!d->since.ms) {
		d->since = now;
	} else if (hf_disagreement_is_lasting(d, now)) {
		d->in_effect_until.ms = now.ms + HF_KV_PROPAGATION_MS;
	}
	return !d->have_tables_ever_agreed || now.ms < d->in_effect_until.ms;
}

#endif
