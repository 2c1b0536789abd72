// SPDX-License-Identifier: BSD-2-Clause
#include "lib/cluster/board.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#define CHAINS	64 /* of each group */
#define AUTHORS 8192

#define DAY	    (86400 * HF_STAMPS_PER_SECOND)
#define STAMP_MS    (1000 / HF_STAMPS_PER_SECOND)
#define COUNTS_EACH (HF_STAMPS_PER_SECOND / 2) /* tenths of a second between steps of a counter */

bool hf_notice_is_credible(const struct hf_notice *n, struct hf_stamp now)
{
	uint64_t latest = (uint64_t)now.tenths + DAY;

	if (hf_notice_class_of(n->key[0]) == HF_DECISION)
		latest += UINT32_MAX;
	if (n->key[0] == HF_NOTICE_VERDICT)
		return n->version >> 32 <= latest / COUNTS_EACH &&
		       (n->version & UINT32_MAX) <= latest;
	return n->version <= HF_STAMP_EPOCH_MS + latest * STAMP_MS;
}

bool hf_notice_is_current(const struct hf_notice *n, struct hf_stamp now)
{
	return (!n->expires.tenths || n->expires.tenths > now.tenths) &&
	       hf_notice_is_credible(n, now);
}

struct entry {
	struct entry *next;
	struct hf_notice notice;
	uint64_t digest;
	uint8_t bytes[]; /* key, then body */
};

struct hf_board {
	struct entry *chain[HF_BOARD_GROUPS][CHAINS];
	unsigned char chain_key[crypto_shorthash_KEYBYTES];
	uint64_t digest[HF_BOARD_GROUPS];
	uint64_t kind_digest[UINT8_MAX + 1];
	uint32_t count;
	/* The number of notices of each author, by open addressing. A cell whose count is 0 is
	 * free. */
	struct {
		uint64_t id;
		uint32_t count;
	} author[AUTHORS];
};

#define AUTHOR_PROBES 64

/* Returns the count of the author's notices, or NULL if there are too many authors. */
static uint32_t *count_of(struct hf_board *b, uint64_t author)
{
	uint32_t *vacant = NULL;

	for (uint32_t i = 0; i < AUTHOR_PROBES; i++) {
		uint32_t at = (author + i) % AUTHORS;

		if (b->author[at].count && b->author[at].id == author)
			return &b->author[at].count;
		if (!b->author[at].count && !vacant) {
			b->author[at].id = author;
			vacant = &b->author[at].count;
		}
	}
	return vacant;
}

/* An author may fill half of the board, so that none fills all of it. */
static bool can_hold(struct hf_board *b, const struct hf_notice *notice)
{
	const uint32_t *count = count_of(b, notice->author);

	return b->count < HF_BOARD_MAX && count && *count < HF_BOARD_MAX / 2;
}

struct hf_board *hf_board_new(uint64_t chance)
{
	struct hf_board *b = calloc(1, sizeof(*b));

	if (b)
		memcpy(b->chain_key, &chance, sizeof(chance));
	return b;
}

void hf_board_delete(struct hf_board *board)
{
	struct entry *next;

	if (!board)
		return;
	for (uint32_t i = 0; i < HF_BOARD_GROUPS * CHAINS; i++) {
		for (struct entry *e = board->chain[i / CHAINS][i % CHAINS]; e; e = next) {
			next = e->next;
			free(e);
		}
	}
	free(board);
}

/* Nodes must agree on both hashes: never change them. */
static uint64_t hash_key(const uint8_t *key, size_t length)
{
	static const unsigned char hash_key[crypto_shorthash_KEYBYTES] = "holdfast board.";
	uint64_t hash;

	crypto_shorthash((unsigned char *)&hash, key, length, hash_key);
	return hash;
}

static uint64_t digest_of(const struct hf_notice *n)
{
	static const unsigned char key[crypto_shorthash_KEYBYTES] = "holdfast notice";
	unsigned char text[24 + HF_NOTICE_KEY_MAX + HF_NOTICE_BODY_MAX] = { 0 };
	uint64_t digest;

	memcpy(text, &n->version, 8);
	memcpy(text + 8, &n->author, 8);
	memcpy(text + 16, &n->expires.tenths, 4);
	memcpy(text + 20, &n->key_length, 2);
	memcpy(text + 24, n->key, n->key_length);
	if (n->body_length)
		memcpy(text + 24 + n->key_length, n->body, n->body_length);
	crypto_shorthash((unsigned char *)&digest, text, 24 + n->key_length + n->body_length, key);
	return digest ? digest : 1;
}

static struct entry **find_entry(struct hf_board *b, const uint8_t *key, size_t length)
{
	uint64_t hash = hash_key(key, length), place;
	struct entry **at;

	crypto_shorthash((unsigned char *)&place, (unsigned char *)&hash, sizeof(hash),
			 b->chain_key);
	at = &b->chain[hash % HF_BOARD_GROUPS][place % CHAINS];
	while (*at &&
	       ((*at)->notice.key_length != length || memcmp((*at)->notice.key, key, length) != 0))
		at = &(*at)->next;
	return at;
}

static int compare_numbers(uint64_t a, uint64_t b)
{
	return a < b ? -1 : a > b;
}

static bool is_newer(const struct hf_notice *a, const struct hf_notice *b)
{
	uint16_t both = a->body_length < b->body_length ? a->body_length : b->body_length;
	int order = compare_numbers(a->version, b->version);

	if (!order)
		order = compare_numbers(a->author, b->author);
	if (!order)
		order = compare_numbers(a->expires.tenths, b->expires.tenths);
	if (!order && both)
		order = memcmp(a->body, b->body, both);
	if (!order)
		order = compare_numbers(a->body_length, b->body_length);
	return order > 0;
}

static struct entry *make_entry(const struct hf_notice *notice)
{
	struct entry *e = malloc(sizeof(*e) + notice->key_length + notice->body_length);

	if (!e)
		return NULL;
	memcpy(e->bytes, notice->key, notice->key_length);
	if (notice->body_length)
		memcpy(e->bytes + notice->key_length, notice->body, notice->body_length);
	e->notice = *notice;
	e->notice.key = e->bytes;
	e->notice.body = e->bytes + notice->key_length;
	e->digest = digest_of(&e->notice);
	return e;
}

static void take_out(struct hf_board *b, struct entry **at)
{
	struct entry *e = *at;

	uint32_t *by_author = count_of(b, e->notice.author);

	b->digest[hf_board_group(e->bytes, e->notice.key_length)] -= e->digest;
	b->kind_digest[e->bytes[0]] -= e->digest;
	b->count--;
	if (by_author && *by_author)
		--*by_author;
	*at = e->next;
	free(e);
}

enum hf_posted hf_board_post(struct hf_board *b, const struct hf_notice *notice)
{
	struct entry **at, *e;
	uint32_t *by_author;

	if (!notice->key_length || notice->key_length > HF_NOTICE_KEY_MAX ||
	    notice->body_length > HF_NOTICE_BODY_MAX)
		return HF_POSTED_FULL;
	at = find_entry(b, notice->key, notice->key_length);
	if (*at && !is_newer(notice, &(*at)->notice))
		return HF_POSTED_KNOWN;
	e = *at || can_hold(b, notice) ? make_entry(notice) : NULL;
	if (!e)
		return HF_POSTED_FULL;
	if (*at)
		take_out(b, at);
	e->next = *at;
	*at = e;
	b->count++;
	by_author = count_of(b, notice->author);
	if (by_author)
		++*by_author;
	b->digest[hf_board_group(e->bytes, e->notice.key_length)] += e->digest;
	b->kind_digest[e->bytes[0]] += e->digest;
	return HF_POSTED;
}

const struct hf_notice *hf_board_find(const struct hf_board *b, const uint8_t *key, size_t length)
{
	struct entry *const *at = find_entry((struct hf_board *)b, key, length);

	return *at ? &(*at)->notice : NULL;
}

/* A cursor is the chain's number, and how many of its notices have been given out. */
static const struct hf_notice *next_in(const struct hf_board *b, uint32_t end, uint64_t *cursor)
{
	for (uint32_t i = *cursor >> 32; i < end; i++) {
		const struct entry *e = b->chain[i / CHAINS][i % CHAINS];

		for (uint32_t given = *cursor & UINT32_MAX; e && given; given--)
			e = e->next;
		if (e) {
			++*cursor;
			return &e->notice;
		}
		*cursor = (uint64_t)(i + 1) << 32;
	}
	return NULL;
}

const struct hf_notice *hf_board_next(const struct hf_board *b, uint64_t *cursor)
{
	return next_in(b, HF_BOARD_GROUPS * CHAINS, cursor);
}

const struct hf_notice *hf_board_next_of(const struct hf_board *b, uint32_t group, uint64_t *cursor)
{
	if (!*cursor)
		*cursor = (uint64_t)group * CHAINS << 32;
	return next_in(b, (group + 1) * CHAINS, cursor);
}

uint32_t hf_board_expire(struct hf_board *b, struct hf_stamp now)
{
	uint32_t before = b->count;

	for (uint32_t i = 0; i < HF_BOARD_GROUPS * CHAINS; i++) {
		for (struct entry **at = &b->chain[i / CHAINS][i % CHAINS]; *at;) {
			if (!hf_notice_is_current(&(*at)->notice, now))
				take_out(b, at);
			else
				at = &(*at)->next;
		}
	}
	return before - b->count;
}

uint32_t hf_board_group(const uint8_t *key, size_t length)
{
	return hash_key(key, length) % HF_BOARD_GROUPS;
}

uint32_t hf_board_count(const struct hf_board *b)
{
	return b->count;
}

uint64_t hf_board_kind_digest(const struct hf_board *b, enum hf_notice_kind kind)
{
	return b->kind_digest[kind];
}

uint64_t hf_board_digest(const struct hf_board *b)
{
	uint64_t digest = 0;

	for (uint32_t i = 0; i < HF_BOARD_GROUPS; i++)
		digest += b->digest[i];
	return digest;
}

uint64_t hf_board_group_digest(const struct hf_board *b, uint32_t group)
{
	return b->digest[group];
}
