/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The view: which members own records (replicated flow table entries) now, and which did before.
 *
 * When members come or go, the table of owners is updated at once. The previous table is retained,
 * for look-ups and second chances, until every live member reports that it has handed over what it
 * held (it is *settled* in this view), or 30 s have passed. Records of shards that this node does
 * not own are retained as long, and then until their owners have answered a ping.
 */
#ifndef HF_SYNC_VIEW_H
#define HF_SYNC_VIEW_H

#include <stdbool.h>

struct hf_member;
struct hf_sync;

/* Schedules a recomputation of the shards' owners, after a short delay. Call it when a member has
 * joined, died, or become ready. */
void hf_view_schedule_update(struct hf_sync *s);
/* Call this when a member has died, left or restarted. Marks the shards that it owned, so that
 * their flows are exported again, and schedules a recomputation of the owners. */
void hf_view_on_member_lost(struct hf_sync *s, const struct hf_member *owner);
void hf_view_tick(struct hf_sync *s);

/* Returns whether a negative look-up can be trusted: if no owner has a flow's record, no node knows
 * the flow. */
bool hf_view_is_authoritative(const struct hf_sync *s);

#endif
