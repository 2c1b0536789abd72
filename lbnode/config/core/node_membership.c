// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/config/core/node_membership.h"

#include <stdio.h>
#include <string.h>

#include "lib/base/text.h"

#define KEY_LENGTH 9

/* A node that has been heard for so long has had the time to tell of its changes. */
#define ACQUAINTED_MS 10000
#define YOUNG_MS      20000		      /* a node has not served on its own by then */
#define MISSED_MS     (86400 * INT64_C(1000)) /* as long as syncd remembers a dead member */
#define LAPSED_LIFE   (30U * 86400 * HF_STAMPS_SECOND)
#define TIDY_MS	      1000

enum member_state { UNKNOWN, MEMBER, FORGOTTEN, LAPSED };

static void write_member_key(uint8_t key[KEY_LENGTH], uint64_t id)
{
	key[0] = HF_NOTICE_MEMBER;
	memcpy(key + 1, &id, sizeof(id));
}

static enum member_state read_member(const struct hf_notice *n, uint64_t *id)
{
	if (!n || n->key[0] != HF_NOTICE_MEMBER || n->key_length != KEY_LENGTH || !n->body_length)
		return UNKNOWN;
	memcpy(id, n->key + 1, sizeof(*id));
	return n->body[0];
}

static const struct hf_notice *find_member(const struct hf_node_membership *c, uint64_t id)
{
	uint8_t key[KEY_LENGTH];

	write_member_key(key, id);
	return hf_board_find(c->poster.board, key, sizeof(key));
}

static enum member_state state_of_member(const struct hf_node_membership *c, uint64_t id)
{
	return read_member(find_member(c, id), &id);
}

static void post_member(const struct hf_node_membership *c, uint64_t id, enum member_state state,
			const char *name, struct hf_stamp expires)
{
	uint8_t key[KEY_LENGTH], body[HF_PEER_NAME] = { state };
	const size_t length = strnlen(name, sizeof(body) - 1);

	write_member_key(key, id);
	memcpy(body + 1, name, length);
	c->poster.post(c->poster.context, (struct hf_notice){ key, body, sizeof(key), 1 + length,
							      .expires = expires });
}

static struct hf_known_peer *find_peer(const struct hf_node_membership *c, uint64_t id)
{
	for (uint32_t i = 0; i < c->count; i++)
		if (c->peer[i].id == id)
			return (struct hf_known_peer *)&c->peer[i];
	return NULL;
}

/* Returns NULL if there is no room. */
static struct hf_known_peer *track_peer(struct hf_node_membership *c, uint64_t id, struct hf_ms now)
{
	struct hf_known_peer *peer = find_peer(c, id);

	if (peer || c->count == HF_PEERS_TRACKED)
		return peer;
	c->peer[c->count] = (struct hf_known_peer){ id, .since = now };
	return &c->peer[c->count++];
}

void hf_node_membership_init(struct hf_node_membership *c, struct hf_poster poster,
			     struct hf_stamp stamp, struct hf_ms now)
{
	*c = (struct hf_node_membership){
		.poster = poster, .self = HF_UNNAMED_AUTHOR, .started = now, .stamp = stamp
	};
}

static bool is_among(const uint64_t *ids, uint32_t count, uint64_t id)
{
	for (uint32_t i = 0; i < count; i++)
		if (ids[i] == id)
			return true;
	return false;
}

void hf_node_membership_update(struct hf_node_membership *c, uint64_t self, const uint64_t *others,
			       uint32_t count, struct hf_ms now)
{
	if (count && !c->heard)
		c->has_just_begun =
			now.ms - c->started.ms < YOUNG_MS || (!c->has_met && !c->is_in_service);
	c->self = self;
	c->heard = count;
	c->has_met |= count > 0;
	for (uint32_t i = 0; i < count; i++)
		track_peer(c, others[i], now);
	for (struct hf_known_peer *p = c->peer; p < c->peer + c->count; p++) {
		if (p->is_heard == is_among(others, count, p->id))
			continue;
		*p = (struct hf_known_peer){ p->id, !p->is_heard, now };
		c->changes++;
	}
}

static bool hears_node_besides(const struct hf_node_membership *c, uint64_t id, struct hf_ms now)
{
	for (const struct hf_known_peer *p = c->peer; p < c->peer + c->count; p++)
		if (p->is_heard && p->id != id && now.ms - p->since.ms >= ACQUAINTED_MS)
			return true;
	return false;
}

/* Members that stay away are no longer missed, although no operator has forgotten them. */
static void let_members_lapse(struct hf_node_membership *c, struct hf_stamp stamp, struct hf_ms now)
{
	struct hf_missed_peer missed;

	for (uint64_t cursor = 0; hf_node_membership_next_missed(c, &cursor, &missed);)
		track_peer(c, missed.id, now);
	for (uint32_t i = c->count; i-- > 0;) {
		if (c->peer[i].is_heard || now.ms - c->peer[i].since.ms < MISSED_MS)
			continue;
		if (state_of_member(c, c->peer[i].id) == MEMBER)
			post_member(c, c->peer[i].id, LAPSED, "",
				    HF_STAMP(stamp.tenths + LAPSED_LIFE));
		c->peer[i] = c->peer[--c->count];
	}
}

void hf_node_membership_tick(struct hf_node_membership *c, const char *name, bool is_in_service,
			     struct hf_stamp stamp, struct hf_ms now)
{
	const enum member_state own = state_of_member(c, c->self);

	c->is_in_service = is_in_service;
	c->stamp = stamp;
	/* The others must judge the changes of a forgotten node before it is a member again. */
	if (c->heard && own != MEMBER && (own != FORGOTTEN || hears_node_besides(c, 0, now)))
		post_member(c, c->self, MEMBER, name, HF_STAMP(0));
	if (now.ms - c->tidied.ms < TIDY_MS)
		return;
	c->tidied = now;
	let_members_lapse(c, stamp, now);
}

enum hf_isolation hf_node_membership_isolation(const struct hf_node_membership *c)
{
	if (c->heard)
		return HF_ISOLATION_NONE;
	if (!c->has_met)
		return HF_ISOLATION_SINCE_START;
	return c->is_in_service ? HF_ISOLATION_IN_SERVICE : HF_ISOLATION_CUT_OFF;
}

bool hf_node_membership_accepts(const struct hf_node_membership *c, uint64_t author,
				enum hf_isolation isolation, struct hf_ms now)
{
	if (isolation == HF_ISOLATION_NONE || author == c->self)
		return true;
	if (state_of_member(c, author) == FORGOTTEN || hears_node_besides(c, author, now))
		return false;
	return c->has_just_begun || isolation == HF_ISOLATION_IN_SERVICE;
}

const struct hf_notice *hf_node_membership_forget(struct hf_node_membership *c, uint64_t id)
{
	post_member(c, id, FORGOTTEN, "", HF_STAMP(0));
	return find_member(c, id);
}

bool hf_node_membership_has_forgotten_any(const struct hf_node_membership *c)
{
	const struct hf_notice *n;
	uint64_t id;

	for (uint64_t cursor = 0; (n = hf_board_next(c->poster.board, &cursor));)
		if (read_member(n, &id) == FORGOTTEN && id != c->self)
			return true;
	return false;
}

bool hf_node_membership_next_missed(const struct hf_node_membership *c, uint64_t *cursor,
				    struct hf_missed_peer *missed)
{
	const struct hf_notice *n;

	while (c->self != HF_UNNAMED_AUTHOR && (n = hf_board_next(c->poster.board, cursor))) {
		const struct hf_known_peer *peer;

		if (read_member(n, &missed->id) != MEMBER || missed->id == c->self)
			continue;
		peer = find_peer(c, missed->id);
		if (peer && peer->is_heard)
			continue;
		snprintf(missed->name, sizeof(missed->name), "%.*s", n->body_length - 1,
			 n->body + 1);
		hf_text_calm(missed->name);
		return true;
	}
	return false;
}

bool hf_node_membership_may_miss(const struct hf_node_membership *c)
{
	struct hf_missed_peer missed;
	uint64_t cursor = 0;

	return c->self == HF_UNNAMED_AUTHOR || hf_node_membership_next_missed(c, &cursor, &missed);
}
