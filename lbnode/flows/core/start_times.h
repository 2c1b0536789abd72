/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Remembers when recent flows began, since flow table entries have no space for that. Backends
 * periodically report their open connections in lists. A list that is older than a flow can only be
 * about an earlier connection with the same ports, and must not change the flow's entry. No I/O.
 *
 * This is a direct-mapped cache, in which a flow replaces a colliding one. That is enough, since an
 * entry is needed only for the few seconds until the next lists arrive.
 */
#ifndef HF_LBNODE_FLOWS_START_TIMES_H
#define HF_LBNODE_FLOWS_START_TIMES_H

#include <stdbool.h>
#include <stdint.h>

#include "lib/base/time.h"

#define HF_START_TIMES 16384

/* Must be zeroed at first. */
struct hf_start_times {
	struct hf_start_time {
		/* The flow hash without its lowest 8 bits, which the flow table does not store. */
		uint64_t flow;
		struct hf_ms began;
	} cell[HF_START_TIMES];
};

static inline void hf_start_times_set(struct hf_start_times *times, uint64_t flow_hash,
				      struct hf_ms began)
{
	times->cell[(flow_hash >> 8) % HF_START_TIMES] =
		(struct hf_start_time){ flow_hash >> 8, began };
}

/* Whether the flow is known to have begun at `since` or later. */
static inline bool hf_has_begun_since(const struct hf_start_times *times, uint64_t flow_hash,
				      struct hf_ms since)
{
	const struct hf_start_time *cell = &times->cell[(flow_hash >> 8) % HF_START_TIMES];

	return cell->flow == flow_hash >> 8 && cell->began.ms >= since.ms;
}

#endif
