/* SPDX-License-Identifier: BSD-2-Clause */
/* Shared by rollout.c, which handles requests, and rollout_tick.c, which handles time and
 * gossip. */
#ifndef HF_LBNODE_CONFIG_ROLLOUT_INTERNAL_H
#define HF_LBNODE_CONFIG_ROLLOUT_INTERNAL_H

#include "lbnode/config/core/rollout.h"

/* Posts the revision, and reads the history again. Pointers into that become invalid. */
void hf_rollout_publish(struct hf_rollout *r, struct hf_revision revision);
/* Does nothing if the history lacks the revision, or has it in a later state. */
void hf_rollout_advance(struct hf_rollout *r, uint64_t id, enum hf_revision_state state);
void hf_rollout_stop_timer(struct hf_rollout *r);
void hf_rollout_save(struct hf_rollout *r);

#endif
