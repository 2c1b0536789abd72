/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * What has become of each recent change of the configuration, so that a node which was away learns
 * of its confirmation or rollback. No I/O.
 *
 * The board has 256 places for such notices, and a ruling keeps its place for at least 32 changes.
 * The key is 'e' and the place, in one byte. The body is a Ruling of proto/change.proto.
 */
#ifndef HF_LBNODE_CONFIG_RULING_H
#define HF_LBNODE_CONFIG_RULING_H

#include "lbnode/config/core/node_membership.h"

/* How long after the end of a trial other nodes than its own may end it. */
#define HF_LAPSE_MS 5000

/* They travel in notices. */
enum hf_ruling_state {
	HF_RULING_NONE, /* the board does not know the change */
	HF_RULING_ON_TRIAL,
	HF_RULING_DONE,
	HF_RULING_LAPSED, /* its trial has ended without a confirmation */
	HF_RULING_UNDONE,
};

struct hf_change_ruling {
	uint64_t change;
	enum hf_ruling_state state;
	uint32_t confirm_s;
	enum hf_isolation isolation;
	uint64_t digest,
		former; /* of an apply on trial: its shared sections, and those before it */
	uint64_t version, author; /* of the notice */
};

static inline bool hf_ruling_undoes(const struct hf_change_ruling *ruling)
{
	return ruling->state == HF_RULING_LAPSED || ruling->state == HF_RULING_UNDONE;
}

/* Its state is HF_RULING_NONE, and its version 0, if there is none. */
struct hf_change_ruling hf_ruling_read(const struct hf_board *board, uint64_t change);

/* Posts it as a new decision if its version is 0. */
void hf_ruling_post(const struct hf_poster *poster, const struct hf_change_ruling *ruling);

/* Posts what a node has concluded by itself. That outranks this ruling, but no later one. */
void hf_ruling_amend(const struct hf_poster *poster, struct hf_change_ruling *ruling,
		     enum hf_ruling_state state);

/* Returns that on the latest change that the board knows; all 0 if there is none. */
struct hf_change_ruling hf_ruling_find_latest(const struct hf_board *board);

#endif
