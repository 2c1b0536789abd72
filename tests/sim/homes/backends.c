// SPDX-License-Identifier: BSD-2-Clause
/* Backends as unfriendly as the world's, and their probes and lists. */
#include <errno.h>
#include <string.h>

#include "tests/sim/homes/world.h"

#define ENDLESS 40000 /* in place of HF_LIST_MOST */

void start_lbhost(uint16_t b, enum hf_returns version)
{
	struct backend *h = &w.backend[b];

	h->version = version;
	h->started = w.turn;
	h->is_stopped = false;
	h->ticket = 1 + below(1000000);
	h->changes = 0;
	memset(h->sockets_of, 0, sizeof(h->sockets_of));
}

static bool has_dead_sockets(uint16_t b)
{
	for (uint32_t flow = 0; flow < FLOWS; flow++)
		if (w.backend[b].socket[AGO(0)][flow].connection && w.client[flow].at != b)
			return true;
	return false;
}

/* A former lbhost takes a dead socket for a live one. */
static enum hf_returns choose_version(uint16_t b)
{
	if (has_dead_sockets(b) || below(2))
		return HF_RETURNS_ERRORS_TOO;
	return below(3) ? HF_RETURNS_TCP : HF_RETURNS_NOTHING;
}

/* For a while its clients get no answer. They give up, and it keeps their sockets. */
static void lose_clients(uint16_t b)
{
	for (uint32_t flow = 0; flow < FLOWS; flow++)
		if (w.client[flow].at == b && w.backend[b].socket[AGO(0)][flow].active < w.turn &&
		    below(2))
			w.client[flow].at = 0;
}

void run_backend(uint16_t b)
{
	struct backend *h = &w.backend[b];
	const bool is_well = h->version == HF_RETURNS_ERRORS_TOO && !h->is_stopped;

	memcpy(h->socket[AGO(0)], h->socket[AGO(1)], sizeof(h->socket[0]));
	if (is_well ? happens(6000) : !below(600))
		start_lbhost(b, is_well ? choose_version(b) : HF_RETURNS_ERRORS_TOO);
	if (happens(8000))
		h->is_stopped = true;
	if (h->lists ? !below(400) : happens(5000))
		h->lists = h->lists ? LISTS_TRUE : 1 + below(LISTS_ENDLESS);
	h->has_lied |= h->lists == LISTS_OTHERS_TOO;
	w.last_lie = h->lists == LISTS_OTHERS_TOO ? w.turn : w.last_lie;
	if (happens(h->hides[1] ? 3000 : 20000))
		h->hides[1] = !h->hides[1];
	if (h->version == HF_RETURNS_ERRORS_TOO && happens(4000))
		lose_clients(b);
	if (happens(2000))
		for (uint32_t flow = 0; flow < FLOWS; flow++)
			if (w.client[flow].at != b)
				h->socket[AGO(0)][flow].connection = 0;
}

void open_socket(uint16_t b, uint32_t flow)
{
	struct backend *h = &w.backend[b];
	const bool hides = h->hides[flow % SERVICES];
	const uint32_t before = h->sockets_of[flow % SERVICES];

	h->socket[AGO(0)][flow] =
		(struct socket){ w.client[flow].connection, w.client[flow].tuple, w.turn, hides };
	h->sockets_of[flow % SERVICES] |= hides ? HF_SOCKETS_HIDDEN : HF_SOCKETS_VISIBLE;
	h->changes += h->sockets_of[flow % SERVICES] != before;
}

/* Whether it keeps a packet that it is asked to return. */
bool keeps_packet(uint16_t b, uint32_t flow)
{
	const struct socket *s = &w.backend[b].socket[AGO(0)][flow];

	return w.backend[b].version == HF_RETURNS_NOTHING ||
	       (s->connection == w.client[flow].connection && !s->is_hidden);
}

static void answer_probe(struct node *n, uint16_t b)
{
	const struct backend *h = &w.backend[b];
	const uint32_t sockets = h->sockets_of[0] | h->sockets_of[1];
	struct hf_return_probe probe = {
		.backend = b,
		.list_port = !h->is_stopped,
		.sockets = sockets & HF_SOCKETS_HIDDEN ? HF_SOCKETS_HIDDEN : sockets,
	};

	if (h->version == HF_RETURNS_ERRORS_TOO) {
		probe.host_version = h->version;
		probe.changes = h->changes;
		probe.ticket = h->ticket;
	}
	if (h->version)
		hf_hosts_probed(&n->settled->hosts, &probe, NOW);
}

static bool give_entry(struct fetch *f, enum hf_entry_kind kind, uint32_t tuple, uint32_t value)
{
	const struct hf_list_entry entry = { kind, packet_of(tuple), value };

	return hf_listing_take(&f->listing, &entry);
}

/* Returns 0 or a negative errno. A list that lies is of version 1. */
static int give_list(struct fetch *f, const struct backend *h)
{
	const bool is_new = f->listing.request.version == 2 && h->lists == LISTS_TRUE;
	const bool fails = happens(20);

	if (h->is_stopped || !h->version)
		return -ECONNREFUSED;
	if (h->lists == LISTS_BLOCKED || (is_new && f->listing.request.ticket != h->ticket))
		return -ECONNRESET;
	if (is_new)
		give_entry(f, HF_ENTRY_AGE, 0, f->listing.request.age.ms / TURN_MS * TURN_MS);
	for (uint32_t i = 0; is_new && i < SERVICES; i++)
		give_entry(f, HF_ENTRY_SERVICE, i, h->sockets_of[i]);
	for (uint32_t flow = 0; flow < (fails ? FLOWS / 2 : FLOWS); flow++) {
		const struct socket *s = &h->socket[f->taken % HISTORY][flow];

		if (s->connection && !s->is_hidden)
			give_entry(f, is_new ? HF_ENTRY_CONNECTION : HF_ENTRY_OF_VERSION_1,
				   s->tuple, (f->taken - s->active) * TURN_MS);
		else if (h->lists && flow % SERVICES == 0)
			give_entry(f, HF_ENTRY_OF_VERSION_1, w.client[flow].tuple, 0);
	}
	for (uint32_t tuple = TUPLES; h->lists == LISTS_ENDLESS; tuple += SERVICES)
		if (!give_entry(f, HF_ENTRY_OF_VERSION_1, tuple, 0) || tuple > TUPLES + ENDLESS)
			return -EDQUOT;
	return fails ? -ETIMEDOUT : 0;
}

void ask_backend(struct node *n, uint16_t b)
{
	struct fetch *f = &n->fetch[b];

	if (hf_hosts_take_probe(&n->settled->hosts, b, NOW))
		answer_probe(n, b);
	if (f->ends == w.turn) {
		hf_listing_end(&f->listing, give_list(f, &w.backend[b]), NOW);
		f->ends = 0;
	}
	hf_listing_fall_back(&f->listing, b, NOW);
	if (f->ends || !hf_listing_begin(&f->listing, b, NOW))
		return;
	f->ends = w.turn + 1 + (happens(5) ? below(40) : 0);
	f->taken = w.turn - f->listing.request.age.ms / TURN_MS;
	if (f->taken < w.turn - HISTORY / 2)
		f->taken = w.turn - (f->listing.request.age.ms = HISTORY / 2 * TURN_MS) / TURN_MS;
}
