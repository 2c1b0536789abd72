/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Detects floods that fill the flow table, and their source networks. No I/O.
 *
 * Real connections end, or carry more packets, while those of a flood only begin. So there is a
 * flood if many connections have begun lately, most of them are half-open or have been silent since
 * their handshake, and few have ended. A larger table would not help then; it would only hold more
 * of the flood.
 */
#ifndef HF_LBNODE_FLOOD_H
#define HF_LBNODE_FLOOD_H

#include <stdbool.h>
#include <stdint.h>

#include "lbnode/bpf/maps/types.h"
#include "lbnode/flows/core/sweeper.h"
#include "lib/net/address.h"

/* Flows count as recent for this long, or up to twice as long. */
#define HF_FLOOD_WINDOW_MS 300000
/* The maximum number of source networks to report. */
#define HF_FLOOD_SOURCES 3
/* The maximum number of flows in which to look for them. */
#define HF_FLOOD_SAMPLE 512

struct hf_flood {
	/* The total number of flows begun, as it was at the start of the previous window and of the
	 * current one. */
	uint64_t begun[2];
	struct hf_ms window_began;
	/* Number of connections that a flood has left in the table; 0: there is no flood. */
	uint64_t connections;
	/* The networks (/24 or /64) that nearly all of the flood comes from. Empty if there are
	 * more networks, or if they are not known. */
	struct hf_prefix source[HF_FLOOD_SOURCES];
	uint32_t source_count;
};

/* Call this after each pass over the flow table, with that pass's `counts`. The table has space for
 * `capacity` entries. `begun` is the number of flows that have begun since lbnode started. */
void hf_flood_update(struct hf_flood *flood, const struct hf_sweep_counts *counts,
		     uint64_t capacity, uint64_t begun, struct hf_ms now);

/* Finds out where the flood comes from. `flows` has at most HF_FLOOD_SAMPLE connections that have
 * just begun. Most belong to the flood, and some to real clients. */
void hf_flood_find_sources(struct hf_flood *flood, const struct hf_cached_flow *flows,
			   uint32_t count);

#endif
