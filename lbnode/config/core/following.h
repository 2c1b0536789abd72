/* SPDX-License-Identifier: BSD-2-Clause */
/* The part of rollout.h that posts and follows the order of applied configurations. */
#ifndef HF_LBNODE_CONFIG_FOLLOWING_H
#define HF_LBNODE_CONFIG_FOLLOWING_H

#include "lbnode/config/core/rollout.h"

/* Tells all nodes that this change has put the text in force. */
void hf_following_announce(struct hf_rollout *r, uint64_t change);

/* Returns whether the caller is to fetch r->wanted now. */
bool hf_following_turn(struct hf_rollout *r, struct hf_ms staged_at, struct hf_ms now);

/* rollout.c */
void hf_rollout_save(struct hf_rollout *r);

#endif
