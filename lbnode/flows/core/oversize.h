/* SPDX-License-Identifier: BSD-2-Clause */
/* Detects a sender that keeps sending packets that are too big for their tunnels. A few such
 * packets from each sender are normal: that is how it learns the path's MTU. No I/O. */
#ifndef HF_LBNODE_FLOWS_OVERSIZE_H
#define HF_LBNODE_FLOWS_OVERSIZE_H

#include <stdint.h>

#include "lib/base/mix.h"
#include "lib/base/time.h"

/* A sender is persistent once it has sent oversized packets in this many different seconds. */
#define HF_OVERSIZE_THRESHOLD 4
/* A sender is forgotten after this long without oversized packets. */
#define HF_OVERSIZE_PAUSE_MS 60000
#define HF_OVERSIZE_SENDERS  64

/* `recent` is a hash table in which a new sender replaces a colliding one. `persistent` is a copy
 * of the last sender that was at the threshold or above. Must be zeroed at first. */
struct hf_oversize {
	struct hf_oversize_sender {
		/* `longest` is the length of the sender's longest packet, and `seconds` the number
		 * of seconds with oversized packets. */
		uint32_t address_hash, longest, seconds;
		struct hf_ms last_seen;
	} recent[HF_OVERSIZE_SENDERS], persistent;
};

/* Call this once for each second in which packets were too big. `sender` is the hash of one of
 * their source addresses, and `longest` their maximum length. */
static inline void hf_oversize_record(struct hf_oversize *o, uint32_t sender, uint32_t longest,
				      struct hf_ms now)
{
	struct hf_oversize_sender *s = &o->recent[hf_hash_mix64(sender) % HF_OVERSIZE_SENDERS];

	if (s->address_hash != sender || now.ms - s->last_seen.ms > HF_OVERSIZE_PAUSE_MS)
		*s = (struct hf_oversize_sender){ .address_hash = sender };
	if (longest > s->longest)
		s->longest = longest;
	s->last_seen = now;
	if (++s->seconds >= HF_OVERSIZE_THRESHOLD)
		o->persistent = *s;
}

/* Returns the length of the longest packet of a sender that keeps sending oversized ones, or 0 if
 * there is none. */
static inline uint32_t hf_oversize_persistent_length(const struct hf_oversize *o, struct hf_ms now)
{
	return now.ms - o->persistent.last_seen.ms <= HF_OVERSIZE_PAUSE_MS ? o->persistent.longest
									   : 0;
}

#endif
