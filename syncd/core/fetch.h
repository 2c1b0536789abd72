/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Fetches snapshots: a joining node gets the records (replicated flow table entries) of the shards
 * that it will own.
 *
 * The node asks one member after the other for all its records of the shards. If a stream fails, or
 * is silent for 3 s, the shard's next owner is asked. Records that reach the owners in the meantime
 * arrive through exchanges once this node is ready (exchange.h).
 */
#ifndef HF_SYNC_FETCH_H
#define HF_SYNC_FETCH_H

#include "syncd/core/clock.h"

struct hf_sync;

/* Starts to fetch the records that this node will own. Returns 0, -ENOENT if there is no node to
 * fetch from, or -ENOMEM. */
int hf_fetch_start(struct hf_sync *s);
/* Cancels the fetch, if one is in progress. */
void hf_fetch_delete(struct hf_sync *s);

void hf_fetch_tick(struct hf_sync *s);
/* Extends the fetch's timeouts if the tick that was due at `due` runs late, since data may be
 * waiting unread. */
void hf_fetch_extend_deadlines(struct hf_sync *s, struct hf_us due);

#endif
