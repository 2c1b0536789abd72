// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/lists/translations.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "lib/base/mix.h"

/* A server may vanish without a FIN. So untracked connections are limited to this many more than
 * were ever tracked at once. The oldest go first. */
#define UNTRACKED_SPARE 4096

struct translated_flow {
	uint32_t source[4], destination[4], ports, family;
};

enum { TO_VIP, TO_SERVER, FORMS };

struct hf_translation {
	struct translated_flow flow[FORMS];
	struct hf_ms tracked_at; /* for the last time */
	uint32_t idle_ms;	 /* then */
	bool is_in_dump, has_ended;
};

static struct translated_flow translated_flow_of(const struct hf_packet *p)
{
	struct translated_flow flow = { .ports = p->ports, .family = p->family };

	memcpy(flow.source, p->source, sizeof(flow.source));
	memcpy(flow.destination, p->destination, sizeof(flow.destination));
	return flow;
}

static bool has_flow(const struct hf_translation *one, const struct translated_flow *flow)
{
	return !memcmp(&one->flow[TO_VIP], flow, sizeof(*flow)) ||
	       !memcmp(&one->flow[TO_SERVER], flow, sizeof(*flow));
}

static uint32_t *find_place(const struct hf_translations *t, const struct translated_flow *flow)
{
	uint64_t at = hf_hash_mix64(t->seed ^ flow->ports);

	for (int i = 0; i < 4; i++)
		at = hf_hash_mix64(at ^ ((uint64_t)flow->source[i] << 32 | flow->destination[i]));
	for (;; at++) {
		uint32_t *place = &t->index[at % t->index_size];

		if (!*place || has_flow(&t->known.all[*place - 1], flow))
			return place;
	}
}

static struct hf_translation *find_known(const struct hf_translations *t,
					 const struct translated_flow *flow)
{
	const uint32_t number = t->index ? *find_place(t, flow) : 0;

	return number ? &t->known.all[number - 1] : NULL;
}

/* Replaces `known` by `next`. False: there is no memory. */
static bool remember_next(struct hf_translations *t)
{
	const uint32_t size = 2 * FORMS * t->next.count + 1;
	uint32_t *index = calloc(size, sizeof(*index));

	if (!index)
		return false;
	free(t->index);
	free(t->known.all);
	t->index = index;
	t->index_size = size;
	t->known = t->next;
	t->next = (struct hf_translation_array){ .count = 0 };
	for (uint32_t i = 0; i < t->known.count; i++) {
		struct hf_translation *one = &t->known.all[i];
		uint32_t *place = find_place(t, &one->flow[TO_VIP]);

		one->has_ended = *place; /* a dump may name an entry twice */
		if (one->has_ended)
			continue;
		*place = i + 1;
		place = find_place(t, &one->flow[TO_SERVER]);
		if (!*place)
			*place = i + 1;
	}
	return true;
}

static bool append_translation(struct hf_translation_array *to, const struct hf_translation *one)
{
	if (to->count == to->room) {
		const uint32_t room = MAX(64, 2 * to->room);
		struct hf_translation *all = reallocarray(to->all, room, sizeof(*all));

		if (!all)
			return false;
		to->all = all;
		to->room = room;
	}
	to->all[to->count++] = *one;
	return true;
}

void hf_translations_begin(struct hf_translations *t, struct hf_ms now)
{
	t->now = now;
	t->next.count = 0;
	for (uint32_t i = 0; i < t->known.count; i++)
		t->known.all[i].is_in_dump = false;
}

bool hf_translations_note(struct hf_translations *t, const struct hf_conn_list_entry *e,
			  const struct hf_translated *translated)
{
	struct hf_translation one = { .tracked_at = t->now, .idle_ms = e->value }, *known;
	struct hf_packet behind = e->flow;

	memcpy(behind.destination, translated->server.word, sizeof(behind.destination));
	behind.destination_port = htons(translated->server_port);
	one.flow[TO_VIP] = translated_flow_of(&e->flow);
	one.flow[TO_SERVER] = translated_flow_of(&behind);
	known = find_known(t, &one.flow[TO_VIP]);
	if (known)
		known->is_in_dump = true;
	if (translated->state == HF_TRANSLATION_OTHER ||
	    (translated->state == HF_TRANSLATION_UNACKNOWLEDGED && (!known || known->has_ended)))
		return true;
	return append_translation(&t->next, &one);
}

void hf_translations_note_end(struct hf_translations *t, const struct hf_packet *p)
{
	const struct translated_flow flow = translated_flow_of(p);
	struct hf_translation *known = find_known(t, &flow);

	if (known)
		known->has_ended = true;
}

static struct hf_conn_list_entry entry_of_untracked(const struct hf_translation *one,
						    struct hf_ms now)
{
	const struct translated_flow *flow = &one->flow[TO_VIP];
	struct hf_conn_list_entry e = {
		HF_CONN_ENTRY_CONNECTION,
		{ .ports = flow->ports, .protocol = IPPROTO_TCP, .family = flow->family },
		MIN(one->idle_ms + now.ms - one->tracked_at.ms, INT32_MAX)
	};

	memcpy(e.flow.source, flow->source, sizeof(e.flow.source));
	memcpy(e.flow.destination, flow->destination, sizeof(e.flow.destination));
	return e;
}

bool hf_translations_end(struct hf_translations *t,
			 bool (*take)(void *context, const struct hf_conn_list_entry *entry),
			 void *context)
{
	uint32_t most;

	t->most_tracked = MAX(t->most_tracked, t->next.count);
	most = t->next.count + t->most_tracked + UNTRACKED_SPARE;
	for (uint32_t i = 0; i < t->known.count && t->next.count < most; i++) {
		const struct hf_translation *one = &t->known.all[i];
		struct hf_conn_list_entry entry;

		if (one->is_in_dump || one->has_ended ||
		    t->now.ms - one->tracked_at.ms > HF_UNTRACKED_MS)
			continue;
		entry = entry_of_untracked(one, t->now);
		if (!append_translation(&t->next, one) || !take(context, &entry))
			return false;
	}
	return remember_next(t);
}

void hf_translations_clear(struct hf_translations *t)
{
	free(t->known.all);
	free(t->next.all);
	free(t->index);
	*t = (struct hf_translations){ .seed = t->seed };
}
