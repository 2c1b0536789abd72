// SPDX-License-Identifier: BSD-2-Clause
#include "syncd/core/agenda.h"

#include "syncd/core/channel.h"
#include "syncd/core/exchange.h"
#include "syncd/core/state.h"

static void put_at(struct hf_agenda *a, uint32_t place, struct hf_member *m)
{
	a->heap[place] = m;
	m->heap_position = place + 1;
}

static void move_up(struct hf_agenda *a, uint32_t place, struct hf_member *m)
{
	for (; place && m->due.us < a->heap[(place - 1) / 2]->due.us; place = (place - 1) / 2)
		put_at(a, place, a->heap[(place - 1) / 2]);
	put_at(a, place, m);
}

static void move_down(struct hf_agenda *a, uint32_t place, struct hf_member *m)
{
	for (uint32_t child; (child = 2 * place + 1) < a->count; place = child) {
		if (child + 1 < a->count && a->heap[child + 1]->due.us < a->heap[child]->due.us)
			child++;
		if (a->heap[child]->due.us >= m->due.us)
			break;
		put_at(a, place, a->heap[child]);
	}
	put_at(a, place, m);
}

void hf_agenda_add(struct hf_sync *s, struct hf_member *m, struct hf_us at)
{
	struct hf_agenda *a = &s->agenda;

	if (at.us == HF_NEVER || (m->heap_position && m->due.us <= at.us))
		return;
	m->due = at;
	move_up(a, m->heap_position ? m->heap_position - 1 : a->count++, m);
	hf_wake(s, at);
}

void hf_agenda_remove(struct hf_sync *s, struct hf_member *m)
{
	struct hf_agenda *a = &s->agenda;
	uint32_t place = m->heap_position - 1;
	struct hf_member *last;

	if (!m->heap_position)
		return;
	m->heap_position = 0;
	last = a->heap[--a->count];
	if (last == m)
		return;
	move_up(a, place, last);
	move_down(a, last->heap_position - 1, last);
}

void hf_agenda_turn(struct hf_sync *s)
{
	struct hf_agenda *a = &s->agenda;
	struct hf_member *first = NULL, **end = &first;

	/* Collect them first, so that a member that is due again at once waits for the next
	 * turn. */
	while (a->count && a->heap[0]->due.us <= s->now.us) {
		*end = a->heap[0];
		end = &a->heap[0]->due_next;
		hf_agenda_remove(s, a->heap[0]);
	}
	*end = NULL;
	for (struct hf_member *m = first; m; m = m->due_next) {
		hf_exchange_tick(s, m);
		hf_channel_tick(s, m);
	}
	if (a->count)
		hf_wake(s, a->heap[0]->due);
}
