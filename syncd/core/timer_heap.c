// SPDX-License-Identifier: BSD-2-Clause
/* A binary min-heap of cluster members, ordered by the time of their next work. */
#include "syncd/core/timer_heap.h"

#include "syncd/core/channel.h"
#include "syncd/core/exchange.h"
#include "syncd/core/state.h"

static void put_at(struct hf_timer_heap *a, uint32_t index, struct hf_member *m)
{
	a->heap[index] = m;
	m->heap_position = index + 1;
}

static void sift_up(struct hf_timer_heap *a, uint32_t index, struct hf_member *m)
{
	for (; index && m->due.us < a->heap[(index - 1) / 2]->due.us; index = (index - 1) / 2)
		put_at(a, index, a->heap[(index - 1) / 2]);
	put_at(a, index, m);
}

static void sift_down(struct hf_timer_heap *a, uint32_t index, struct hf_member *m)
{
	for (uint32_t child; (child = 2 * index + 1) < a->count; index = child) {
		if (child + 1 < a->count && a->heap[child + 1]->due.us < a->heap[child]->due.us)
			child++;
		if (a->heap[child]->due.us >= m->due.us)
			break;
		put_at(a, index, a->heap[child]);
	}
	put_at(a, index, m);
}

void hf_timer_heap_schedule(struct hf_sync *s, struct hf_member *m, struct hf_us at)
{
	struct hf_timer_heap *a = &s->timers;

	if (at.us == HF_NEVER || (m->heap_position && m->due.us <= at.us))
		return;
	m->due = at;
	sift_up(a, m->heap_position ? m->heap_position - 1 : a->count++, m);
	hf_wake_at(s, at);
}

void hf_timer_heap_remove(struct hf_sync *s, struct hf_member *m)
{
	struct hf_timer_heap *a = &s->timers;
	uint32_t index = m->heap_position - 1;
	struct hf_member *last;

	if (!m->heap_position)
		return;
	m->heap_position = 0;
	last = a->heap[--a->count];
	if (last == m)
		return;
	sift_up(a, index, last);
	sift_down(a, last->heap_position - 1, last);
}

void hf_timer_heap_tick(struct hf_sync *s)
{
	struct hf_timer_heap *a = &s->timers;
	struct hf_member *first = NULL, **end = &first;

	/* Collect the due members first, so that a member that is due again at once waits for the
	 * next tick. */
	while (a->count && a->heap[0]->due.us <= s->now.us) {
		*end = a->heap[0];
		end = &a->heap[0]->due_next;
		hf_timer_heap_remove(s, a->heap[0]);
	}
	*end = NULL;
	for (struct hf_member *m = first; m; m = m->due_next) {
		hf_exchange_tick(s, m);
		hf_channel_tick(s, m);
	}
	if (a->count)
		hf_wake_at(s, a->heap[0]->due);
}
