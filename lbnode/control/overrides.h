/* SPDX-License-Identifier: BSD-2-Clause */
/* Sets and lists overrides for lbctl (proto/control.proto). An override is a drain, weight or other
 * administrative state that an operator sets for a backend. Each answer function sends one reply.
 * It returns false if that is not possible, and the connection must then be closed. */
#ifndef HF_LBNODE_OVERRIDES_H
#define HF_LBNODE_OVERRIDES_H

#include "lbnode/health/core/override.h"
#include "lib/socket/server.h"
#include "proto/control.pb-c.h"

struct hf_check_runner;
struct hf_health;
struct hf_reply_queue;
struct hf_plan;
struct hf_shared_state;

/* Sets or ends an override. A refusal is sent at once; otherwise the reply is sent when the
 * override is on disk. */
bool hf_overrides_answer_set(const struct hf_plan *plan, struct hf_check_runner *check_runner,
			     struct hf_reply_queue *replies, const Holdfast__OverrideSet *request,
			     struct hf_connection *to);
/* Replies with one page of the active overrides, beginning at index `start`. */
bool hf_overrides_answer_list(const struct hf_plan *plan, const struct hf_health *health,
			      const struct hf_shared_state *shared, uint32_t start,
			      struct hf_connection *to);

/* Converts an override to protobuf. The message points to the override's strings, so the override
 * must outlive it. */
void hf_overrides_fill(const struct hf_plan *plan, const struct hf_health *health,
		       const struct hf_shared_state *shared, const struct hf_override *override,
		       Holdfast__OverrideState *to);

#endif
