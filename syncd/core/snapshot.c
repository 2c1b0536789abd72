// SPDX-License-Identifier: BSD-2-Clause
/* Serves a snapshot: streams this node's records (replicated flow table entries) of the requested
 * shards to a joining node. */
#include "syncd/core/snapshot.h"

#include <stdlib.h>

#include "syncd/core/record_store.h"
#include "syncd/core/state.h"

#define SERVED_MAX 16

_Static_assert(HF_PACKED_SIZE(HF_SNAPSHOT_RECORDS) <= HF_FRAME_PLAIN, "they fit a frame");

struct hf_snapshot {
	struct hf_sync *sync;
	struct hf_frame_writer writer;
	struct hf_shard_set shards;
	uint32_t shard, cursor;
	bool ended;
};

struct hf_snapshot *hf_snapshot_new(struct hf_sync *s, const struct hf_request *request)
{
	struct hf_snapshot *snapshot = NULL;

	if (s->snapshots < SERVED_MAX && request->kind == HF_REQUEST_SNAPSHOT)
		snapshot = calloc(1, sizeof(*snapshot));
	if (!snapshot) {
		s->counters.snapshots_refused++;
		return NULL;
	}
	snapshot->sync = s;
	snapshot->shards = request->shards;
	hf_frames_init_writer(&snapshot->writer, request->key);
	snapshot->shard = hf_shard_set_next(&snapshot->shards, 0);
	s->snapshots++;
	s->counters.snapshots_served++;
	return snapshot;
}

void hf_snapshot_delete(struct hf_snapshot *snapshot)
{
	if (!snapshot)
		return;
	snapshot->sync->snapshots--;
	free(snapshot);
}

static uint32_t gather_records(struct hf_snapshot *snapshot, struct hf_record *records)
{
	const struct hf_record_store *store = snapshot->sync->store;
	uint32_t count = 0;

	while (snapshot->shard < HF_SHARDS) {
		count += hf_record_store_read(store, snapshot->shard, &snapshot->cursor,
					      records + count, HF_SNAPSHOT_RECORDS - count);
		if (count == HF_SNAPSHOT_RECORDS)
			break;
		snapshot->shard = hf_shard_set_next(&snapshot->shards, snapshot->shard + 1);
		snapshot->cursor = 0;
	}
	return count;
}

size_t hf_snapshot_next(struct hf_snapshot *snapshot, uint8_t *out)
{
	struct hf_record records[HF_SNAPSHOT_RECORDS];
	uint8_t plain[HF_FRAME_PLAIN];
	size_t length;

	if (snapshot->ended)
		return 0;
	length = hf_records_pack(records, gather_records(snapshot, records),
				 hf_stamp_now(snapshot->sync), plain);
	snapshot->ended = snapshot->shard == HF_SHARDS;
	return hf_frames_write(&snapshot->writer, plain, length, snapshot->ended, out);
}
