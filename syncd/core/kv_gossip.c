// SPDX-License-Identifier: BSD-2-Clause
#include "syncd/core/kv_gossip.h"

#include <string.h>

#include "proto/kv_message.h"
#include "syncd/core/message.h"
#include "syncd/core/probe.h"
#include "syncd/core/rumour.h"
#include "syncd/core/state.h"
#include "syncd/core/sync.h"

#define PULL_INTERVAL HF_MILLISECONDS(40)
#define QUIET_TIME \
	HF_MILLISECONDS(20) /* after a change: the notice may still be on its way to others */
#define ANSWER_BYTES (96 * 1024)
/* A board that changes for longer than this is repaired all the same. A missing notice may be the
 * very reason why nodes keep posting. */
#define CHANGING_MAX HF_MILLISECONDS(100)

struct notice_page {
	Holdfast__Notice notice[64];
	Holdfast__Notice *list[64];
	uint32_t count;
	size_t bytes;
};

static void send_notices(struct hf_sync *s, struct hf_member *to, struct notice_page *page)
{
	Holdfast__Notices body = HOLDFAST__NOTICES__INIT;

	if (!page->count)
		return;
	body.n_notices = page->count;
	body.notices = page->list;
	s->counters.notices_sent += page->count;
	hf_send_to_member(s, to, &body.base);
	page->count = 0;
	page->bytes = 0;
}

/* Sends the page first if the notice does not fit. */
static void add_notice(struct hf_sync *s, struct hf_member *to, struct notice_page *page,
		       const struct hf_notice *notice)
{
	size_t bytes = HF_NOTICE_OVERHEAD + notice->key_length + notice->body_length;

	if (page->count == 64 || page->bytes + bytes > hf_body_capacity(s))
		send_notices(s, to, page);
	hf_notice_write(&page->notice[page->count], notice);
	page->list[page->count] = &page->notice[page->count];
	page->count++;
	page->bytes += bytes;
}

static bool is_board_steady(const struct hf_sync *s)
{
	return s->now.us - s->notices.changed_at.us >= QUIET_TIME.us;
}

static void note_board_change(struct hf_sync *s)
{
	if (is_board_steady(s))
		s->notices.changing_since = s->now;
	s->notices.changed_at = s->now;
}

/* A ping and its answer carry both digests, and so show whether a notice was lost. */
static void compare_boards_soon(struct hf_sync *s)
{
	hf_prober_ping_soon(s, hf_time_after(s->now, QUIET_TIME));
}

/* Puts a notice on the board. True: it is new. */
static bool merge_notice(struct hf_sync *s, const struct hf_notice *notice)
{
	enum hf_kv_put_result result = HF_KV_PUT_FULL;

	if (hf_notice_is_current(notice, hf_stamp_now(s)))
		result = hf_board_post(s->notices.board, notice);

	if (result == HF_KV_PUT_FULL)
		s->counters.notices_refused++;
	if (result == HF_KV_PUT_STORED)
		note_board_change(s);
	return result == HF_KV_PUT_STORED;
}

void hf_sync_publish(struct hf_sync *s, const struct hf_notice *notices, uint32_t count,
		     struct hf_us now)
{
	bool is_new[HF_SYNC_PUBLISH_MAX];

	s->now = now;
	for (uint32_t i = 0; i < count; i++)
		is_new[i] = merge_notice(s, &notices[i]);
	for (uint32_t i = 0; i < s->members.live_count; i++) {
		struct notice_page page = { .count = 0 };

		for (uint32_t j = 0; j < count; j++)
			if (is_new[j])
				add_notice(s, s->members.live[i], &page, &notices[j]);
		send_notices(s, s->members.live[i], &page);
	}
	compare_boards_soon(s);
}

void hf_notices_take(struct hf_sync *s, const Holdfast__Notices *message)
{
	struct hf_notice notice;

	for (size_t i = 0; i < message->n_notices; i++) {
		if (!hf_notice_read(message->notices[i], &notice)) {
			s->counters.drop_undecodable++;
			continue;
		}
		s->counters.notices_received++;
		if (merge_notice(s, &notice) && s->output.notice)
			s->output.notice(s->output.node, &notice);
	}
}

/* Sends the notices of groups that differ, beginning with a random group: those that do not fit are
 * sent another time. */
void hf_notices_take_pull(struct hf_sync *s, struct hf_member *from,
			  const Holdfast__NoticesPull *pull)
{
	uint32_t first = hf_random_below(&s->random, HF_BOARD_GROUPS);
	struct notice_page page = { .count = 0 };
	size_t bytes = 0;

	if (pull->groups.len != HF_BOARD_GROUPS * sizeof(uint64_t)) {
		s->counters.drop_undecodable++;
		return;
	}
	if (hf_pull_is_too_soon(s, &from->pulled_notices, PULL_INTERVAL))
		return;
	for (uint32_t i = 0; i < HF_BOARD_GROUPS; i++) {
		uint32_t group = (first + i) % HF_BOARD_GROUPS;
		const struct hf_notice *notice;
		uint64_t theirs, cursor = 0;

		memcpy(&theirs, pull->groups.data + group * sizeof(theirs), sizeof(theirs));
		if (theirs == hf_board_group_digest(s->notices.board, group))
			continue;
		while (bytes < ANSWER_BYTES &&
		       (notice = hf_board_next_of(s->notices.board, group, &cursor))) {
			bytes += HF_NOTICE_OVERHEAD + notice->key_length + notice->body_length;
			add_notice(s, from, &page, notice);
		}
	}
	send_notices(s, from, &page);
}

void hf_notices_follow(struct hf_sync *s, struct hf_member *from, uint64_t digest)
{
	Holdfast__NoticesPull body = HOLDFAST__NOTICES_PULL__INIT;
	uint64_t groups[HF_BOARD_GROUPS];

	if (digest == hf_board_digest(s->notices.board))
		return;
	compare_boards_soon(s);
	/* 0: the member has no notices, or its version does not support them. */
	if (!digest || s->now.us < s->notices.next_pull.us)
		return;
	if (!is_board_steady(s) && s->now.us - s->notices.changing_since.us < CHANGING_MAX.us)
		return;
	s->notices.next_pull = hf_time_after(s->now, PULL_INTERVAL);
	s->counters.notices_pulls++;
	for (uint32_t i = 0; i < HF_BOARD_GROUPS; i++)
		groups[i] = hf_board_group_digest(s->notices.board, i);
	body.groups.data = (uint8_t *)groups;
	body.groups.len = sizeof(groups);
	hf_send_to_member(s, from, &body.base);
}

void hf_kv_gossip_tick(struct hf_sync *s)
{
	if (s->now.us >= s->notices.next_expiry.us) {
		s->notices.next_expiry = hf_time_after(s->now, HF_SECONDS(1));
		hf_board_expire(s->notices.board, hf_stamp_now(s));
	}
	if (hf_board_count(s->notices.board))
		hf_wake_at(s, s->notices.next_expiry);
}
