/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Applies claims (gossiped statements of a member's state) to the table of members.
 *
 * This module and probe.h use each other, as in SWIM: a failed probe leads to a claim, and a claim
 * starts or ends a probe.
 */
#ifndef HF_SYNC_MEMBERSHIP_H
#define HF_SYNC_MEMBERSHIP_H

#include "syncd/core/member.h"

struct hf_sync;

/* Applies a claim (a gossiped statement of a member's state) that was received from the node
 * `sender`. */
void hf_claim_apply(struct hf_sync *s, const struct hf_member_claim *claim, uint64_t sender);

/* Declares another member suspect or dead. `reason` is a constant string. */
void hf_accuse(struct hf_sync *s, struct hf_member *member, enum hf_member_state state,
	       const char *reason);

/* Call this after changing what this node reports about itself. Raises its incarnation and gossips
 * the new state. */
void hf_self_changed(struct hf_sync *s);

/* Gives this node a new boot id, so that others treat it as restarted. This is for a machine that
 * was stopped for a while or started from a snapshot, and for a clock that jumps. */
void hf_self_renew_boot_id(struct hf_sync *s);

/* The number of members that a leaving node tells directly, after hf_self_mark_left() has set its
 * state to LEFT. */
#define HF_FAREWELLS 16
void hf_self_mark_left(struct hf_sync *s);

/* Forgets members that have been gone for long. */
void hf_membership_tick(struct hf_sync *s);

#endif
