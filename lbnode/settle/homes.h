/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The homes of a pool's slots (docs/settled.md). No I/O.
 *
 * Invariant: a TCP connection is at its slot's home, or it has a pin. So new connections need no
 * pin while the home is the slot's choice, and a home moves only when it is cleared (hosts.h).
 * Each node moves its own homes. One that lags behind could skip a home, and would miss its
 * connections. So all new ones get pins unless the same slots wait on all nodes.
 */
#ifndef HF_LBNODE_SETTLE_HOMES_H
#define HF_LBNODE_SETTLE_HOMES_H

#include "lbnode/flows/sharing.h"
#include "lbnode/settle/hosts.h"

/* Of one pool. */
struct hf_homes {
	bool are_wanted; /* by its configuration */
	bool exist;
	uint64_t waiting; /* digest of the slots that have not settled, unless their home is dead */

	/* The rest is homes.c's own. */
	bool is_looked, all_are_known, is_settled;
	uint32_t news, upsets;
};

/* Call it when the pool has other slots than before, or another configuration. */
void hf_homes_changed(struct hf_homes *homes, bool are_wanted);

/* Moves the homes that can move, and marks the backends that the others wait for. Returns false at
 * once if nothing has happened since the last time. */
bool hf_homes_move(struct hf_homes *homes, struct hf_slot *slots, uint32_t size,
		   struct hf_hosts *hosts);

enum hf_pool_mode hf_homes_mode(const struct hf_homes *homes, const struct hf_hosts *hosts);

/* Why new TCP flows of the pool to the backend get pins; "": in settled slots they don't. */
const char *hf_homes_why_pins(const struct hf_homes *homes, const struct hf_hosts *hosts,
			      uint16_t backend);

/* What follows if `backend` lists a connection of the slot. `former`: the connection's home in the
 * former service table, if there is one. */
enum hf_listed hf_homes_judge(const struct hf_homes *homes, const struct hf_hosts *hosts,
			      const struct hf_slot *slot, uint16_t former, uint16_t backend);

#endif
