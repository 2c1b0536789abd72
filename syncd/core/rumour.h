/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Rumours: news about members, which spread to all nodes together with pings and their answers.
 *
 * A node that receives a new rumour passes it on about 4 log10(n) times (SWIM, section 4.1), so it
 * has spread, and stops, after O(log n) rounds. There is at most one rumour about each member,
 * always the latest. Deaths, farewells and returns take precedence, and are also sent to three
 * members at once. So they reach a hundred nodes in about five steps, without waiting for pings.
 */
#ifndef HF_SYNC_RUMOUR_H
#define HF_SYNC_RUMOUR_H

#include <stddef.h>

#include "proto/gossip.pb-c.h"
#include "syncd/core/member.h"

struct hf_sync;

void hf_rumour_start(struct hf_sync *s, struct hf_member *about, bool urgent);
void hf_rumour_stop(struct hf_sync *s, struct hf_member *about);

/* Storage for a datagram's rumours, which point into members. */
#define HF_RUMOURS_MOST 64
struct hf_rumour_page {
	Holdfast__Member members[HF_RUMOURS_MOST];
	Holdfast__Member *list[HF_RUMOURS_MOST];
	uint32_t count;
};

/* Adds what is known about a member if it fits into *room bytes, and subtracts its size from them.
 * False: it does not fit. */
bool hf_rumour_add(struct hf_rumour_page *page, const struct hf_member *about, bool facts,
		   size_t *room);

/* Fills a page with rumours for a member, up to `room` bytes. */
void hf_rumour_fill(struct hf_sync *s, const struct hf_member *to, struct hf_rumour_page *page,
		    size_t room);
void hf_rumours_turn(struct hf_sync *s);

#endif
