// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/flows/core/lockout.h"

#include <stdlib.h>
#include <sys/param.h>

/* Longer than the gaps between a client's retransmissions in its first minute. */
#define PAUSE_MS 40000
/* Events that are this close count as simultaneous: counters are read every 5 s. */
#define SAME_TIME_MS 12000

void hf_lockout_update(struct hf_lockout *l, uint64_t denied, uint64_t lists_hash, struct hf_ms now)
{
	if (l->lists_hash && lists_hash != l->lists_hash)
		l->lists_changed_at = now;
	if (denied != l->denied) {
		if (!l->last_denial_at.ms || now.ms - l->last_denial_at.ms > PAUSE_MS)
			l->first_denial_at = now;
		l->last_denial_at = now;
	}
	l->denied = denied;
	l->lists_hash = lists_hash;
}

static bool is_at_last_packet(struct hf_ms time, const struct hf_arrival_history *arrivals)
{
	return time.ms && llabs(time.ms - arrivals->last_packet_at.ms) <= SAME_TIME_MS;
}

bool hf_lockout_was_sudden(const struct hf_lockout *l, const struct hf_arrival_history *arrivals)
{
	return is_at_last_packet(l->lists_changed_at, arrivals) ||
	       is_at_last_packet(l->first_denial_at, arrivals);
}

struct hf_ms hf_lockout_duration(const struct hf_lockout *l,
				 const struct hf_arrival_history *arrivals, struct hf_ms now)
{
	const int64_t since = MAX(l->first_denial_at.ms, arrivals->last_packet_at.ms);

	if (!arrivals->total.packets || l->last_denial_at.ms <= since ||
	    now.ms - l->last_denial_at.ms > PAUSE_MS)
		return HF_MS(0);
	if (l->lists_changed_at.ms < arrivals->last_packet_at.ms &&
	    !hf_lockout_was_sudden(l, arrivals))
		return HF_MS(0);
	return HF_MS(now.ms - since);
}
