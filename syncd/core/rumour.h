/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Rumours: updates about members, which spread to all nodes together with pings and their answers.
 *
 * A node that receives a new rumour passes it on about 4 log10(n) times (SWIM, section 4.1), so it
 * has spread, and stops, after O(log n) rounds. There is at most one rumour about each member,
 * always the latest. Deaths, farewells and returns take precedence, and are also sent to three
 * members at once. So they reach a hundred nodes in about five steps, without waiting for pings.
 *
 * A node whose view of the members still differs pulls many members' states at once.
 */
#ifndef HF_SYNC_RUMOUR_H
#define HF_SYNC_RUMOUR_H

#include <stddef.h>

#include "proto/gossip.pb-c.h"
#include "syncd/core/member.h"

struct hf_sync;

void hf_rumour_start(struct hf_sync *s, struct hf_member *about, bool urgent);
void hf_rumour_stop(struct hf_sync *s, struct hf_member *about);

/* The rumours (membership updates) for one datagram, up to HF_RUMOURS_MAX. Their texts point into
 * the member table. */
#define HF_RUMOURS_MAX 64
struct hf_rumour_page {
	Holdfast__Member members[HF_RUMOURS_MAX];
	Holdfast__Member *list[HF_RUMOURS_MAX];
	uint32_t count;
};

/* Fills `page` with pending rumours (membership updates) to send to the member `to`, up to
 * `capacity` bytes. */
void hf_rumour_fill(struct hf_sync *s, const struct hf_member *to, struct hf_rumour_page *page,
		    size_t capacity);
void hf_rumours_tick(struct hf_sync *s);

/* Asks `from` for the states of the members on which the two nodes disagree. Rate-limited. */
void hf_state_pull_send(struct hf_sync *s, struct hf_member *from);

/* Answers a pull with the full state of every member in the hash groups whose digests differ from
 * the requester's, in as many datagrams as needed. */
void hf_state_pull_answer(struct hf_sync *s, struct hf_member *requester,
			  const Holdfast__StatePull *pull);

/* Rate-limits a member's pull requests. Returns true if less than half of `interval` has passed
 * since *last. Otherwise sets *last to the current time. */
bool hf_pull_is_too_soon(const struct hf_sync *s, struct hf_us *last, struct hf_us interval);

#endif
