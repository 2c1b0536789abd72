// SPDX-License-Identifier: BSD-2-Clause
/* Spreads rumours (updates about members) by adding them to other datagrams, as in SWIM, and pulls
 * the states of members when digests differ. */
#include "syncd/core/rumour.h"

#include <math.h>
#include <string.h>

#include "syncd/core/message.h"
#include "syncd/core/state.h"

#define RETRANSMIT_FACTOR 4
#define FANOUT		  3
#define COALESCE_DELAY	  HF_MILLISECONDS(1)
#define PULL_INTERVAL	  HF_MILLISECONDS(250)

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
	about->rumour_left = RETRANSMIT_FACTOR * (uint32_t)ceil(log10(s->members.live_count + 2));
	TAILQ_INSERT_TAIL(queue_of(s, about), about, rumour);
	if (!urgent || s->rumours.urgent_at.us != HF_NEVER)
		return;
	s->rumours.urgent_at = hf_time_after(s->now, COALESCE_DELAY);
	hf_wake_at(s, s->rumours.urgent_at);
}

/* Adds what is known about a member if it fits into *capacity bytes, and subtracts its size from
 * them. Returns false if it does not fit. */
static bool add_rumour(struct hf_rumour_page *page, const struct hf_member *about, bool with_facts,
		       size_t *capacity)
{
	Holdfast__Member *m;
	size_t size;

	if (page->count == HF_RUMOURS_MAX)
		return false;
	m = &page->members[page->count];
	hf_claim_write(about, m, with_facts);
	size = holdfast__member__get_packed_size(m) + 3; /* with its tag and length */
	if (size > *capacity)
		return false;
	*capacity -= size;
	page->list[page->count++] = m;
	return true;
}

static void fill_from(struct hf_rumour_queue *queue, const struct hf_member *to,
		      struct hf_rumour_page *page, size_t *capacity)
{
	struct hf_member *end = TAILQ_LAST(queue, hf_rumour_queue), *next;

	for (struct hf_member *m = TAILQ_FIRST(queue); m; m = next) {
		next = m == end ? NULL : TAILQ_NEXT(m, rumour);
		if (m != to || m->state == HF_MEMBER_ALIVE) {
			if (!add_rumour(page, m, m->state == HF_MEMBER_ALIVE, capacity))
				return;
			TAILQ_REMOVE(queue, m, rumour);
			if (--m->rumour_left)
				TAILQ_INSERT_TAIL(queue, m, rumour);
		}
	}
}

void hf_rumour_fill(struct hf_sync *s, const struct hf_member *to, struct hf_rumour_page *page,
		    size_t capacity)
{
	page->count = 0;
	/* If this node considers the recipient suspect or dead, that claim goes first, so that the
	 * recipient can refute it (Lifeguard's buddy system). */
	if (to->state != HF_MEMBER_ALIVE)
		add_rumour(page, to, false, &capacity);
	fill_from(&s->rumours.urgent, to, page, &capacity);
	fill_from(&s->rumours.others, to, page, &capacity);
}

void hf_rumours_tick(struct hf_sync *s)
{
	if (s->now.us >= s->rumours.urgent_at.us) {
		s->rumours.urgent_at.us = HF_NEVER;
		for (int i = 0; i < FANOUT && s->members.live_count; i++)
			hf_send_to_member(
				s,
				s->members.live[hf_random_below(&s->random, s->members.live_count)],
				NULL);
	}
	hf_wake_at(s, s->rumours.urgent_at);
}

void hf_state_pull_send(struct hf_sync *s, struct hf_member *from)
{
	Holdfast__StatePull pull = HOLDFAST__STATE_PULL__INIT;

	if (s->now.us < s->convergence.next_pull.us)
		return;
	s->convergence.next_pull = hf_time_after(s->now, PULL_INTERVAL);
	/* A node whose member table has never matched another's sends no digests, and so gets all
	 * members. It needs the dead ones too, which digests don't cover. */
	if (s->convergence.was_equal) {
		pull.groups.data = (uint8_t *)s->members.group;
		pull.groups.len = sizeof(s->members.group);
	}
	hf_send_to_member(s, from, &pull.base);
}

/* Whether the requester has the same digest of the member's group as this node. */
static bool knows_group(const struct hf_sync *s, const Holdfast__StatePull *pull,
			const struct hf_member *m)
{
	uint32_t group = hf_member_group(m);
	uint64_t theirs;

	if (pull->groups.len != sizeof(s->members.group))
		return false;
	memcpy(&theirs, pull->groups.data + group * sizeof(theirs), sizeof(theirs));
	return theirs == s->members.group[group];
}

bool hf_pull_is_too_soon(const struct hf_sync *s, struct hf_us *last, struct hf_us interval)
{
	if (last->us && s->now.us - last->us < interval.us / 2)
		return true;
	*last = s->now;
	return false;
}

void hf_state_pull_answer(struct hf_sync *s, struct hf_member *requester,
			  const Holdfast__StatePull *pull)
{
	uint32_t i = 0;

	if (hf_pull_is_too_soon(s, &requester->last_state_pull, PULL_INTERVAL))
		return;
	while (i < s->members.count) {
		struct hf_rumour_page page = { .count = 0 };
		size_t capacity = hf_body_capacity(s);

		while (i < s->members.count &&
		       (knows_group(s, pull, s->members.all[i]) ||
			add_rumour(&page, s->members.all[i], true, &capacity)))
			i++;
		if (page.count)
			hf_send_rumours(s, requester, &page);
	}
}
