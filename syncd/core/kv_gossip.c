// SPDX-License-Identifier: BSD-2-Clause
/* Replicates the key-value (KV) store: pushes new entries to all members, and pulls missing ones
 * when digests differ. */
#include "syncd/core/kv_gossip.h"

#include <string.h>

#include "proto/kv_message.h"
#include "syncd/core/message.h"
#include "syncd/core/probe.h"
#include "syncd/core/rumour.h"
#include "syncd/core/state.h"
#include "syncd/core/sync.h"

#define PULL_INTERVAL HF_MILLISECONDS(40)
/* After a change, while the entry may still be on its way to others. */
#define QUIET_TIME   HF_MILLISECONDS(20)
#define ANSWER_BYTES (96 * 1024)
/* Missing entries are normally pulled only after the KV store has been quiet for QUIET_TIME. If it
 * keeps changing for longer than this, they are pulled anyway, because a missing entry may be why
 * nodes keep publishing. */
#define CHANGING_MAX HF_MILLISECONDS(100)

struct entry_page {
	Holdfast__Notice entry[64];
	Holdfast__Notice *list[64];
	uint32_t count;
	size_t bytes;
};

static void send_entries(struct hf_sync *s, struct hf_member *to, struct entry_page *page)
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

/* Adds an entry to the page. Sends the page first if the entry does not fit. */
static void add_entry(struct hf_sync *s, struct hf_member *to, struct entry_page *page,
		      const struct hf_kv_entry *entry)
{
	size_t bytes = HF_KV_ENTRY_OVERHEAD + entry->key_length + entry->body_length;

	if (page->count == 64 || page->bytes + bytes > hf_body_capacity(s))
		send_entries(s, to, page);
	hf_kv_entry_to_message(&page->entry[page->count], entry);
	page->list[page->count] = &page->entry[page->count];
	page->count++;
	page->bytes += bytes;
}

static bool is_store_quiet(const struct hf_sync *s)
{
	return s->now.us - s->kv.changed_at.us >= QUIET_TIME.us;
}

static void record_store_change(struct hf_sync *s)
{
	if (is_store_quiet(s))
		s->kv.changing_since = s->now;
	s->kv.changed_at = s->now;
}

/* Schedules an early ping. The ping and its answer carry both nodes' digests of the KV store, which
 * reveal a lost entry. */
static void compare_stores_soon(struct hf_sync *s)
{
	hf_prober_ping_soon(s, hf_time_after(s->now, QUIET_TIME));
}

/* Puts an entry into the local store. Returns true if it is new. */
static bool merge_entry(struct hf_sync *s, const struct hf_kv_entry *entry)
{
	enum hf_kv_put_result result = HF_KV_PUT_FULL;

	if (hf_kv_entry_is_current(entry, hf_stamp_now(s)))
		result = hf_kv_put(s->kv.store, entry);

	if (result == HF_KV_PUT_FULL)
		s->counters.notices_refused++;
	if (result == HF_KV_PUT_STORED)
		record_store_change(s);
	return result == HF_KV_PUT_STORED;
}

void hf_sync_publish(struct hf_sync *s, const struct hf_kv_entry *entries, uint32_t count,
		     struct hf_us now)
{
	bool is_new[HF_SYNC_PUBLISH_MAX];

	s->now = now;
	for (uint32_t i = 0; i < count; i++)
		is_new[i] = merge_entry(s, &entries[i]);
	for (uint32_t i = 0; i < s->members.live_count; i++) {
		struct entry_page page = { .count = 0 };

		for (uint32_t j = 0; j < count; j++)
			if (is_new[j])
				add_entry(s, s->members.live[i], &page, &entries[j]);
		send_entries(s, s->members.live[i], &page);
	}
	compare_stores_soon(s);
}

void hf_kv_gossip_handle_entries(struct hf_sync *s, const Holdfast__Notices *message)
{
	struct hf_kv_entry entry;

	for (size_t i = 0; i < message->n_notices; i++) {
		if (!hf_kv_entry_from_message(message->notices[i], &entry)) {
			s->counters.drop_undecodable++;
			continue;
		}
		s->counters.notices_received++;
		if (merge_entry(s, &entry) && s->output.kv_entry)
			s->output.kv_entry(s->output.node, &entry);
	}
}

/* Answers a pull with the KV entries of each hash group whose digest differs from the requester's,
 * up to ANSWER_BYTES. Starts at a random group, so that repeated pulls reach all groups. */
void hf_kv_gossip_handle_pull(struct hf_sync *s, struct hf_member *from,
			      const Holdfast__NoticesPull *pull)
{
	uint32_t first = hf_random_below(&s->random, HF_KV_GROUPS);
	struct entry_page page = { .count = 0 };
	size_t bytes = 0;

	if (pull->groups.len != HF_KV_GROUPS * sizeof(uint64_t)) {
		s->counters.drop_undecodable++;
		return;
	}
	if (hf_pull_is_too_soon(s, &from->last_kv_pull, PULL_INTERVAL))
		return;
	for (uint32_t i = 0; i < HF_KV_GROUPS; i++) {
		uint32_t group = (first + i) % HF_KV_GROUPS;
		const struct hf_kv_entry *entry;
		uint64_t theirs, cursor = 0;

		memcpy(&theirs, pull->groups.data + group * sizeof(theirs), sizeof(theirs));
		if (theirs == hf_kv_group_digest(s->kv.store, group))
			continue;
		while (bytes < ANSWER_BYTES &&
		       (entry = hf_kv_next_in_group(s->kv.store, group, &cursor))) {
			bytes += HF_KV_ENTRY_OVERHEAD + entry->key_length + entry->body_length;
			add_entry(s, from, &page, entry);
		}
	}
	send_entries(s, from, &page);
}

void hf_kv_gossip_check_digest(struct hf_sync *s, struct hf_member *from, uint64_t digest)
{
	Holdfast__NoticesPull body = HOLDFAST__NOTICES_PULL__INIT;
	uint64_t groups[HF_KV_GROUPS];

	if (digest == hf_kv_digest(s->kv.store))
		return;
	compare_stores_soon(s);
	/* A digest of 0 means that the member has no entries, or that its version has no KV
	 * store. */
	if (!digest || s->now.us < s->kv.next_pull.us)
		return;
	if (!is_store_quiet(s) && s->now.us - s->kv.changing_since.us < CHANGING_MAX.us)
		return;
	s->kv.next_pull = hf_time_after(s->now, PULL_INTERVAL);
	s->counters.notices_pulls++;
	for (uint32_t i = 0; i < HF_KV_GROUPS; i++)
		groups[i] = hf_kv_group_digest(s->kv.store, i);
	body.groups.data = (uint8_t *)groups;
	body.groups.len = sizeof(groups);
	hf_send_to_member(s, from, &body.base);
}

void hf_kv_gossip_tick(struct hf_sync *s)
{
	if (s->now.us >= s->kv.next_expiry.us) {
		s->kv.next_expiry = hf_time_after(s->now, HF_SECONDS(1));
		hf_kv_expire(s->kv.store, hf_stamp_now(s));
	}
	if (hf_kv_count(s->kv.store))
		hf_wake_at(s, s->kv.next_expiry);
}
