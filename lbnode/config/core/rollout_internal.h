/* SPDX-License-Identifier: BSD-2-Clause */
/* Internal functions of the rollout, the state machine of configuration changes (rollout.h). They
 * are shared by rollout.c, which handles requests, and rollout_tick.c, which handles timers and
 * gossip. */
#ifndef HF_LBNODE_CONFIG_ROLLOUT_INTERNAL_H
#define HF_LBNODE_CONFIG_ROLLOUT_INTERNAL_H

#include "lbnode/config/core/rollout.h"

/* Publishes the revision, and rereads the history. This invalidates all pointers into
 * r->history. */
void hf_rollout_publish(struct hf_rollout *r, struct hf_revision revision);
/* Moves a revision to a later state, and publishes it. Does nothing if the history lacks the
 * revision, or if it has reached that state already. */
void hf_rollout_advance(struct hf_rollout *r, uint64_t id, enum hf_revision_state state);
/* Stops the timer that would undo an unconfirmed change on this node, and has the caller remove its
 * copy of the previous configuration file. */
void hf_rollout_stop_confirm_timer(struct hf_rollout *r);
/* Has the caller save the journal: the list of the configuration texts that this node has
 * loaded. */
void hf_rollout_save(struct hf_rollout *r);

#endif
