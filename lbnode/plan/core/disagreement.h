/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Decides whether nodes have disagreed about a pool's Maglev table for so long that any UDP flow of
 * the pool may be on another backend than this node's table says. No I/O.
 *
 * Tables differ for a moment after each change. That does not count, since the nodes that have the
 * change know which slots (table entries) it affects, and distrust only those. That is not enough
 * for a lasting difference: a node that has just started has seen no change, and a node that tests
 * a new configuration (a canary) forgets the affected slots after a while.
 */
#ifndef HF_LBNODE_PLAN_DISAGREEMENT_H
#define HF_LBNODE_PLAN_DISAGREEMENT_H

#include <stdbool.h>

#include "lib/base/time.h"

/* A change normally reaches all nodes within this time. */
#define HF_CHANGE_PROPAGATION_MS 1500
/* A disagreement stays in effect for this long after the tables agree again. The last node to get
 * the change needs that time to scan its flow table, and to publish which slots have UDP flows on
 * other backends. */
#define HF_KV_PROPAGATION_MS 3000

/* The state for one pool. All zero when the node starts. */
struct hf_disagreement {
	struct hf_ms since; /* when the tables began to differ; 0: they agree */
	/* Until then, a lasting disagreement makes all slots suspect. */
	struct hf_ms in_effect_until;
	bool have_tables_ever_agreed;
};

static inline bool hf_disagreement_is_lasting(const struct hf_disagreement *d, struct hf_ms now)
{
	return d->since.ms && now.ms - d->since.ms >= HF_CHANGE_PROPAGATION_MS;
}

/* Call this in each tick. Returns true if a flow of any slot may be on another backend than the
 * table says. */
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
