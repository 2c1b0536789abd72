/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Detects floods that fill the flow table, and their source networks. No I/O.
 *
 * Connections of clients end, or carry more packets. Those of a flood only begin. So there is a
 * flood if many connections have begun lately, most of them are half-open or have been silent since
 * their handshake, and few have ended. A larger table would only hold more of them.
 */
#ifndef HF_LBNODE_FLOOD_H
#define HF_LBNODE_FLOOD_H

#include <stdbool.h>
#include <stdint.h>

#include "lbnode/bpf/maps/types.h"
#include "lbnode/flows/core/sweeper.h"
#include "lib/net/address.h"

#define HF_FLOOD_WINDOW_MS 300000 /* up to twice as long */
#define HF_FLOOD_SOURCES   3
#define HF_FLOOD_SAMPLE	   512

struct hf_flood {
	uint64_t begun[2]; /* all flows so far at the last look but one, and at the last one */
	struct hf_ms window_began;
	uint64_t connections; /* that a flood has left in the table; 0: there is no flood */
	/* The networks (/24 or /64) that nearly all of them come from. None: there are more
	 * networks, or they are not known. */
	struct hf_prefix source[HF_FLOOD_SOURCES];
	uint32_t source_count;
};

/* Evaluates a pass of the sweeper, in a table with room for `room` pins. `begun`: all flows that
 * have begun since lbnode started. */
void hf_flood_update(struct hf_flood *flood, const struct hf_sweep_counts *counts,
		     uint64_t capacity, uint64_t begun, struct hf_ms now);

/* Finds out where the flood comes from. `flows`: at most HF_FLOOD_SAMPLE connections that have just
 * begun. Most are the flood's, and some are clients'. */
void hf_flood_find_sources(struct hf_flood *flood, const struct hf_cached_flow *flows,
			   uint32_t count);

#endif
