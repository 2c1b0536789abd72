// SPDX-License-Identifier: BSD-2-Clause
/*
 * Any bytes as the notices by which nodes agree on the configuration: an order, a ruling and a
 * member, each after its length. Whatever they say, a node comes to rest.
 */
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "lbnode/config/core/rollout.h"

#define SELF	  1
#define PEER	  2
#define TURNS	  12
#define OWN_TEXT  UINT64_C(0x4141414141414141)
#define LAST_TEXT UINT64_C(0x4242424242424242)

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length);

static struct hf_board *board;
static struct hf_rollout rollout;

static void post(void *context, struct hf_notice notice)
{
	const struct hf_notice *old = hf_board_find(board, notice.key, notice.key_length);

	(void)context;
	if (!notice.version) {
		notice.version = (old ? old->version : 0) + HF_VERSION_STEP;
		notice.author = SELF;
	}
	hf_board_post(board, &notice);
}

static void save_nothing(void *context, const struct hf_change_record *record)
{
	(void)context;
	(void)record;
}

static void drop_nothing(void *context)
{
	(void)context;
}

static void tell_nothing(void *context, enum hf_rollout_news news)
{
	(void)context;
	(void)news;
}

static struct hf_text_digests digest_text(uint64_t text)
{
	return (struct hf_text_digests){ text, text, text };
}

/* Returns how many bytes it has taken. */
static size_t hear(const uint8_t *key, uint8_t key_length, const uint8_t *bytes, size_t length)
{
	const size_t taken = length ? MIN(bytes[0], length - 1) : 0;

	if (!length)
		return 0;
	post(NULL, (struct hf_notice){ key, bytes + 1, key_length, taken,
				       .version = 100 * HF_VERSION_STEP, .author = PEER });
	return 1 + taken;
}

static void turn(struct hf_ms now)
{
	struct hf_missed_peer missed;

	hf_node_membership_tick(&rollout.peers, "self", true, HF_STAMP(1000), now);
	if (hf_rollout_turn(&rollout, HF_MS(0), now) == HF_ROLLOUT_GO_BACK)
		hf_rollout_went_back(&rollout, digest_text(rollout.record.former_text));
	for (uint64_t cursor = 0; hf_node_membership_next_missed(&rollout.peers, &cursor, &missed);)
		if (strchr(missed.name, '\n'))
			abort();
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
	/* Its change has the first place among the rulings. */
	const struct hf_change_record record = { .change = 32 << 16,
						 .text = OWN_TEXT,
						 .shared = OWN_TEXT,
						 .former_text = LAST_TEXT,
						 .former_shared = LAST_TEXT };
	const struct hf_rollout_calls calls = { save_nothing, drop_nothing, tell_nothing, NULL };
	const uint64_t peer = PEER;
	uint64_t at_rest = 0;
	size_t at = 0;

	board = hf_board_new(1);
	hf_rollout_start(&rollout, &calls, (struct hf_poster){ board, post, NULL }, &record,
			 digest_text(OWN_TEXT), digest_text(OWN_TEXT), 1, HF_MS(1000));
	hf_node_membership_update(&rollout.peers, SELF, &peer, 1, HF_MS(30000));
	at += hear((const uint8_t[]){ HF_NOTICE_APPLIED }, 1, bytes + at, length - at);
	at += hear((const uint8_t[]){ HF_NOTICE_RULING, 0 }, 2, bytes + at, length - at);
	hear((const uint8_t[9]){ HF_NOTICE_MEMBER, 3 }, 9, bytes + at, length - at);
	/* The longest trial ends between the first turns. */
	turn(HF_MS(30000));
	for (int i = 1; i <= TURNS; i++) {
		at_rest = hf_board_digest(board);
		turn(HF_MS((INT64_C(1) << 43) + i * 2000));
	}
	if (at_rest != hf_board_digest(board))
		abort();
	hf_board_delete(board);
	return 0;
}
