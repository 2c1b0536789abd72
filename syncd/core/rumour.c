// SPDX-License-Identifier: BSD-2-Clause
#include "syncd/core/rumour.h"

#include <math.h>

#include "syncd/core/message.h"
#include "syncd/core/state.h"

#define TELL_FACTOR 4
#define FANOUT	    3
#define COALESCE    HF_MILLISECONDS(1)

static struct hf_rumour_queue *queue_of(struct hf_sync *s, const struct hf_member *m)
{
	return m->rumour_urgent ? &s->rumours.urgent : &s->rumours.others;
}

void hf_rumour_stop(struct hf_sync *s, struct hf_member *about)
{
	if (about->rumour_left)
		TAILQ_REMOVE(queue_of(s, about), about, rumour);
	about->rumour_left = 0;
}

void hf_rumour_start(struct hf_sync *s, struct hf_member *about, bool urgent)
{
	hf_rumour_stop(s, about);
	about->rumour_urgent = urgent;
	about->rumour_left = TELL_FACTOR * (uint32_t)ceil(log10(s->members.live_count + 2));
	TAILQ_INSERT_TAIL(queue_of(s, about), about, rumour);
	if (!urgent || s->rumours.at_once.us != HF_NEVER)
		return;
	s->rumours.at_once = hf_after(s->now, COALESCE);
	hf_wake(s, s->rumours.at_once);
}

bool hf_rumour_add(struct hf_rumour_page *page, const struct hf_member *about, bool facts,
		   size_t *room)
{
	Holdfast__Member *m;
	size_t size;

	if (page->count == HF_RUMOURS_MOST)
		return false;
	m = &page->members[page->count];
	hf_claim_write(about, m, facts);
	size = holdfast__member__get_packed_size(m) + 3; /* with its tag and length */
	if (size > *room)
		return false;
	*room -= size;
	page->list[page->count++] = m;
	return true;
}

static void fill_from(struct hf_rumour_queue *queue, const struct hf_member *to,
		      struct hf_rumour_page *page, size_t *room)
{
	struct hf_member *end = TAILQ_LAST(queue, hf_rumour_queue), *next;

	for (struct hf_member *m = TAILQ_FIRST(queue); m; m = next) {
		next = m == end ? NULL : TAILQ_NEXT(m, rumour);
		if (m != to || m->state == HF_MEMBER_ALIVE) {
			if (!hf_rumour_add(page, m, m->state == HF_MEMBER_ALIVE, room))
				return;
			TAILQ_REMOVE(queue, m, rumour);
			if (--m->rumour_left)
				TAILQ_INSERT_TAIL(queue, m, rumour);
		}
	}
}

void hf_rumour_fill(struct hf_sync *s, const struct hf_member *to, struct hf_rumour_page *page,
		    size_t room)
{
	page->count = 0;
	/* If this node considers the recipient suspect or dead, it tells it so first, so that it
	 * can refute that (Lifeguard's buddy system). */
	if (to->state != HF_MEMBER_ALIVE)
		hf_rumour_add(page, to, false, &room);
	fill_from(&s->rumours.urgent, to, page, &room);
	fill_from(&s->rumours.others, to, page, &room);
}

void hf_rumours_turn(struct hf_sync *s)
{
	if (s->now.us >= s->rumours.at_once.us) {
		s->rumours.at_once.us = HF_NEVER;
		for (int i = 0; i < FANOUT && s->members.live_count; i++)
			hf_send(s,
				s->members.live[hf_random_below(&s->random, s->members.live_count)],
				NULL);
	}
	hf_wake(s, s->rumours.at_once);
}
