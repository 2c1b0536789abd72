/* SPDX-License-Identifier: BSD-2-Clause */
/* Look-ups: queries the nodes that own a flow's shard for the flow's record (its replicated flow
 * table entry), and answers such queries. */
#ifndef HF_SYNC_LOOKUP_H
#define HF_SYNC_LOOKUP_H

#include "proto/gossip.pb-c.h"
#include "syncd/core/clock.h"

struct hf_member;
struct hf_sync;

void hf_lookup_handle_request(struct hf_sync *s, struct hf_member *from,
			      const Holdfast__Lookup *lookup);
void hf_lookup_handle_answer(struct hf_sync *s, const Holdfast__Answer *answer);
void hf_lookups_tick(struct hf_sync *s);
/* Extends the look-ups' timeouts if the tick that was due at `due` runs late, since answers may be
 * waiting unread. */
void hf_lookups_extend_deadlines(struct hf_sync *s, struct hf_us due);

#endif
