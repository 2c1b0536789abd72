/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Decides when any UDP flow of a pool may be on another backend than this node's Maglev table says,
 * because nodes have different tables for that pool. No I/O.
 *
 * Tables differ for a moment after each change. That does not count, since the nodes that have the
 * change know which slots it affects. But a new node knows of no change, and a canary node forgets
 * it after a while.
 */
#ifndef HF_LBNODE_FLOWS_DISAGREEMENT_H
#define HF_LBNODE_FLOWS_DISAGREEMENT_H

#include <stdbool.h>

#include "lib/base/time.h"

#define HF_CHANGE_PROPAGATION_MS 1500
/* After the last node has got a change, it needs a sweep of its flow table to publish the slots
 * that have UDP flows on other backends. */
#define HF_KV_PROPAGATION_MS 3000

/* The state for one pool. All zero when the node starts. */
struct hf_disagreement {
	struct hf_ms since; /* when the tables began to differ; 0: they agree */
	struct hf_ms in_effect_until;
	bool have_tables_ever_agreed;
};

static inline bool hf_disagreement_is_lasting(const struct hf_disagreement *d, struct hf_ms now)
{
	return d->since.ms && now.ms - d->since.ms >= HF_CHANGE_PROPAGATION_MS;
}

/* Call this in each tick. Returns whether flows of all slots may be on other backends. */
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
