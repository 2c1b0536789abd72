/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Serves snapshots: a joining node fetches the shards that it will own over TCP before it is ready
 * (fetch.h). Its request (request.h) names a set of shards; the answer's frames (frames.h) are
 * packed records (record.h).
 */
#ifndef HF_SYNC_SNAPSHOT_H
#define HF_SYNC_SNAPSHOT_H

#include "syncd/core/request.h"

#define HF_SNAPSHOT_RECORDS 1024 /* maximum number of records in a frame */

struct hf_snapshot;

/* Starts to send the records of the requested shards to a joining node. Delete the result before
 * `sync`. Returns NULL if too many snapshots are being served or memory runs out; the caller must
 * then close the stream. */
struct hf_snapshot *hf_snapshot_new(struct hf_sync *sync, const struct hf_request *request);
void hf_snapshot_delete(struct hf_snapshot *snapshot);

/* Writes the next part of the answer to `out`, of HF_FRAMES_CHUNK bytes, and returns its length; 0:
 * the answer is complete. To be called when the stream has room, since only TCP's flow control
 * limits the rate. */
size_t hf_snapshot_next(struct hf_snapshot *snapshot, uint8_t *out);

#endif
