/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Passive health (docs/setup/passive-health.md): gathers the evidence about backends that may fail
 * their clients, and gives it to health/, which makes the decisions. Reports are fetched only from
 * such backends, and from a few of their peers.
 */
#ifndef HF_LBNODE_AGENT_PASSIVE_H
#define HF_LBNODE_AGENT_PASSIVE_H

#include "lbnode/health/penalty.h"

struct hf_parts;
struct hf_plan_pool;
struct hf_usable;

int hf_passive_open(struct hf_parts *parts);
int hf_passive_start(struct hf_parts *parts);
void hf_passive_stop(struct hf_parts *parts);
void hf_passive_close(struct hf_parts *parts);

/* Does what is due. To be called 20 times a second. */
void hf_passive_turn(struct hf_parts *parts);

/* Prepares hf_passive_evidence() for the members of a pool. Both results are valid until the next
 * call of this function, or until the event loop continues. */
void hf_passive_enter(const struct hf_parts *parts, const struct hf_plan_pool *pool);
struct hf_evidence hf_passive_evidence(const struct hf_parts *parts,
				       const struct hf_usable *member);

/* The member's penalties. It needs no hf_passive_enter(), but may call it for this pool. */
struct hf_penalty_summary hf_passive_penalties(const struct hf_parts *parts,
					       const struct hf_plan_pool *pool,
					       const struct hf_usable *member);

#endif
