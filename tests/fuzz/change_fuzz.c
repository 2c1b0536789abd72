// SPDX-License-Identifier: BSD-2-Clause
/*
 * Any bytes as the notices by which nodes agree on the configuration: an order, a ruling, a
 * revision and a member, each after its length. Whatever they say, a node comes to rest.
 */
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "lbnode/migration/core/entries.h"
#include "lbnode/migration/core/history.h"

#define SELF	  1
#define PEER	  2
#define TICKS	  12
#define OWN_TEXT  UINT64_C(0x4141414141414141)
#define LAST_TEXT UINT64_C(0x4242424242424242)

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length);

static struct hf_kv_store *board;
static struct hf_rollout rollout;

static void post(void *context, struct hf_kv_entry notice)
{
	const struct hf_kv_entry *old = hf_kv_find(board, notice.key, notice.key_length);

	(void)context;
	if (!notice.version) {
		notice.version = (old ? old->version : 0) + HF_KV_VERSION_STEP;
		notice.author = SELF;
	}
	hf_kv_put(board, &notice);
}

static void save_nothing(void *context, const struct hf_journal *journal)
{
	(void)context;
	(void)journal;
}

static void drop_nothing(void *context)
{
	(void)context;
}

static void notify_nobody(void *context, enum hf_rollout_event event)
{
	(void)context;
	(void)event;
}

static struct hf_text_digest digest_text(uint64_t text)
{
	return (struct hf_text_digest){ text, .shared = { text, text } };
}

/* Returns how many bytes it has taken. */
static size_t hear(const uint8_t *key, uint8_t key_length, const uint8_t *bytes, size_t length)
{
	const size_t taken = length ? MIN(bytes[0], length - 1) : 0;

	if (!length)
		return 0;
	post(NULL, (struct hf_kv_entry){ key, bytes + 1, key_length, taken,
					 .version = 100 * HF_KV_VERSION_STEP, .author = PEER });
	return 1 + taken;
}

/* A revision is valid only under the key of its id, which its first field has. */
static size_t hear_revision(const uint8_t *bytes, size_t length)
{
	uint8_t key[9] = { HF_KV_REVISION };

	if (length >= 10)
		memcpy(key + 1, bytes + 2, 8);
	return hear(key, sizeof(key), bytes, length);
}

static void tick(struct hf_ms now)
{
	struct hf_missing_peer missed;

	hf_node_membership_tick(&rollout.peers, "self", true, HF_STAMP(1000), now);
	if (hf_rollout_tick(&rollout, HF_MS(0), now) == HF_ROLLOUT_RESTORE) {
		const struct hf_text_digest text = rollout.goal.stored->text;

		hf_rollout_on_restored(&rollout, &text);
	}
	for (uint64_t cursor = 0;
	     hf_node_membership_next_missing(&rollout.peers, &cursor, &missed);)
		if (strchr(missed.name, '\n'))
			abort();
}

/* The node has last run release 0.4.0. Its change has the first place among the rulings. */
static void start_node(void)
{
	const struct hf_former_history former = { { .change = 32 << 16, .text = OWN_TEXT },
						  .last = digest_text(OWN_TEXT),
						  .previous = digest_text(LAST_TEXT) };
	const struct hf_rollout_calls calls = { save_nothing, drop_nothing, notify_nobody, NULL };
	struct hf_journal journal;

	if (hf_migration_build_history(&former, board, HF_STAMP(1000), &journal) < 0)
		abort();
	hf_rollout_init(&rollout, &calls, (struct hf_publisher){ board, post, NULL }, &journal,
			HF_STAMP(1000), HF_MS(1000));
	hf_rollout_start(&rollout, &former.last, "", HF_MARKER_NONE);
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
	const uint64_t peer = PEER;
	uint64_t at_rest = 0;
	size_t at = 0;

	board = hf_kv_store_new(1);
	at += hear((const uint8_t[]){ HF_KV_APPLY_LOG }, 1, bytes + at, length - at);
	at += hear((const uint8_t[]){ HF_KV_RULING, 0 }, 2, bytes + at, length - at);
	start_node();
	hf_node_membership_update(&rollout.peers, SELF, &peer, 1, HF_MS(30000));
	at += hear_revision(bytes + at, length - at);
	hear((const uint8_t[9]){ HF_KV_MEMBER, 3 }, 9, bytes + at, length - at);
	/* The longest timer ends between the first ticks. */
	tick(HF_MS(30000));
	for (int i = 1; i <= TICKS; i++) {
		at_rest = hf_kv_digest(board);
		tick(HF_MS((INT64_C(1) << 43) * i));
	}
	if (at_rest != hf_kv_digest(board))
		abort();
	hf_kv_store_free(board);
	return 0;
}
