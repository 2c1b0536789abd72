/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The cluster's clock, which the stamps (timestamps) of records use. All members agree on it to
 * within seconds, whatever their own clocks say.
 *
 * - A new member adopts the cluster's clock. Before it has joined it reports no time, because its
 *   own clock may be hours off.
 * - Members whose clocks are close catch up with the one that is ahead (Lamport), by a few seconds
 *   per minute at most. Clocks drift less than that, so one that is further ahead is wrong or
 *   forged.
 * - Clocks are further apart after a partition in which one side was restarted. If the wall clocks
 *   of all members agree, they are right. Otherwise the majority is, whether it is ahead or behind.
 *   If the sides are equal, the one that is ahead is right. So the sides always come to one clock.
 * - A cluster may have begun with a wrong time. If the wall clocks of all members agree, and are
 *   minutes away from the cluster's clock, it is set to them.
 * - A datagram that was reordered, or that waited while this node was stalled, reports an old time.
 *   That time is ignored.
 *
 * When a node's clock jumps, its records keep their ages, and it gets a new boot ID. So it exports
 * all flows again, and so do the others for its shards.
 *
 * Records from a member with another clock keep their ages, too. They must not be refused as too
 * old or too young, because the sender may drop its copies once they are acknowledged.
 */
#ifndef HF_SYNC_CLUSTER_CLOCK_H
#define HF_SYNC_CLUSTER_CLOCK_H

#include "lib/cluster/stamp.h"
#include "syncd/core/clock.h"

/* By how much members' clocks may differ, in tenths of a second. */
#define HF_CLOCK_SKEW_MAX (5 * HF_STAMPS_PER_SECOND)

struct hf_member;
struct hf_sync;

/* Processes the cluster time that a member reports, and adjusts this node's clock if needed.
 * `clock` is 0 if the member does not know the time yet. */
void hf_clock_update(struct hf_sync *s, struct hf_member *from, struct hf_stamp clock);
/* Call this before a tick that was due at `due` but runs late. If the process stalled for a second
 * or more, the clock readings in datagrams that were queued meanwhile are ignored as stale. */
void hf_clock_on_late_tick(struct hf_sync *s, struct hf_us due);

/* Returns how far the member's clock is ahead of this node's, in tenths of a second; negative if it
 * is behind. Returns 0 if they are within HF_CLOCK_SKEW_MAX, or the member has not reported its
 * time. */
int64_t hf_clock_offset(const struct hf_member *member);

#endif
