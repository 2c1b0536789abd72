/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A min-heap of cluster members, ordered by when their channel (channel.h) or exchange (exchange.h)
 * next has work to do. A tick thus visits only the members that are due, however many there are.
 */
#ifndef HF_SYNCD_TIMER_HEAP_H
#define HF_SYNCD_TIMER_HEAP_H

#include "syncd/core/member.h"

struct hf_sync;

struct hf_timer_heap {
	struct hf_member *heap[HF_MEMBERS_MAX]; /* ordered by hf_member.due */
	uint32_t count;
};

/* Schedules the member for `at`, unless it is already due earlier. */
void hf_timer_heap_schedule(struct hf_sync *s, struct hf_member *member, struct hf_us at);
void hf_timer_heap_remove(struct hf_sync *s, struct hf_member *member);

/* Runs the exchanges and channels of all members that are due. */
void hf_timer_heap_tick(struct hf_sync *s);

#endif
