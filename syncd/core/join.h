/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Joins and leaves the cluster:
 *
 *    JOINING ----> FETCHING ----> READY (snapshot, or timeout) ----> LEAVING ----> GONE
 *       |                           ^                                  all handed on, or 5 s
 *       +---------------------------+  first: there is nobody to fetch records from
 *
 * Seeds, and members that are dead, get a hello again and again (handshake.h), so that a partition
 * heals by itself. A member that the hello calls dead refutes that in its answer.
 */
#ifndef HF_SYNC_JOIN_H
#define HF_SYNC_JOIN_H

#include "syncd/core/output.h"

struct hf_sync;

void hf_join_tick(struct hf_sync *s);
/* Extends the timeouts of joining and leaving if the tick that was due at `due` runs late, since
 * answers may be waiting unread. */
void hf_join_extend_deadlines(struct hf_sync *s, struct hf_us due);

/* Sets this node's stage in joining or leaving the cluster. Tells other nodes if that changes
 * whether it can own flow records, which also requires a serving data plane. */
void hf_readiness_set(struct hf_sync *s, enum hf_readiness readiness);

#endif
