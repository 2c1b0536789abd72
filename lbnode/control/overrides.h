/* SPDX-License-Identifier: BSD-2-Clause */
/* Overrides, as operators set and see them (proto/control.proto). Functions that answer send one
 * message. False: it can't be sent, and the connection must end. */
#ifndef HF_LBNODE_OVERRIDES_H
#define HF_LBNODE_OVERRIDES_H

#include "lbnode/health/core/override.h"
#include "lib/socket/server.h"
#include "proto/control.pb-c.h"

struct hf_check_runner;
struct hf_health;
struct hf_reply_queue;
struct hf_plan;

/* Sets one. The answer says why it was refused, or comes when it is on disk. */
bool hf_overrides_answer_set(const struct hf_plan *plan, struct hf_check_runner *check_runner,
			     struct hf_reply_queue *replies, const Holdfast__OverrideSet *request,
			     struct hf_connection *to);
/* A page of those in force, beginning with the one of this index. */
bool hf_overrides_answer_list(const struct hf_plan *plan, const struct hf_health *health,
			      uint32_t start, struct hf_connection *to);

/* Describes an override, whose texts must live as long as the message. */
void hf_overrides_fill(const struct hf_plan *plan, const struct hf_health *health,
		       const struct hf_override *override, Holdfast__OverrideState *to);

#endif
