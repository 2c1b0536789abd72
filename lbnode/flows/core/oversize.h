/* SPDX-License-Identifier: BSD-2-Clause */
/* Decides whether packets keep being too big for their tunnels. A few from each sender are normal:
 * that is how a sender learns the path's MTU. No I/O. */
#ifndef HF_LBNODE_FLOWS_OVERSIZE_H
#define HF_LBNODE_FLOWS_OVERSIZE_H

#include <stdint.h>

#include "lib/base/mix.h"
#include "lib/base/time.h"

#define HF_OVERSIZE_THRESHOLD 4
#define HF_OVERSIZE_PAUSE_MS  60000
#define HF_OVERSIZE_SENDERS   64

/* Must be zeroed at first. */
struct hf_oversize {
	struct hf_oversize_sender {
		/* `longest` and `seconds` count from the sender's last pause. */
		uint32_t address_hash, longest, seconds;
		struct hf_ms last_seen;
	} recent[HF_OVERSIZE_SENDERS], persistent;
};

/* Call this once for each second in which packets were too big, with one of their senders. */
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
