// SPDX-License-Identifier: BSD-2-Clause
/* Before a joining node becomes an owner, it fetches the records (replicated flow table entries) of
 * its future shards from their current owners, over TCP. */
#include "syncd/core/fetch.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "syncd/core/frames.h"
#include "syncd/core/join.h"
#include "syncd/core/records.h"
#include "syncd/core/request.h"
#include "syncd/core/snapshot.h"
#include "syncd/core/state.h"
#include "syncd/core/sync.h"
#include "syncd/core/view.h"

#define IDLE_TIMEOUT HF_SECONDS(3)
#define RETRY_DELAY  HF_MILLISECONDS(200)

struct hf_fetch {
	struct hf_shard_set wanted;
	struct hf_shard_set requested; /* the shards requested in the open stream */
	uint32_t failures;
	bool is_open; /* a stream is open */
	struct hf_us deadline, last_received, retry_at;
	struct hf_frame_reader reader;
};

static struct hf_member *source_for(struct hf_sync *s, uint32_t shard)
{
	const struct hf_owners *owners = &s->view.current;

	for (uint32_t i = 0; i < owners->replicas; i++) {
		uint64_t id = owners->owner[shard][(s->fetch->failures + i) % owners->replicas];
		struct hf_member *m = hf_find_live_peer(s, id);

		if (m)
			return m;
	}
	return NULL;
}

static void send_request(struct hf_sync *s, struct hf_member *source)
{
	struct hf_fetch *f = s->fetch;
	Holdfast__Fetch message = HOLDFAST__FETCH__INIT;
	size_t length;

	message.shards.data = (uint8_t *)&f->requested;
	message.shards.len = sizeof(f->requested);
	memset(&f->reader, 0, sizeof(f->reader));
	length = hf_request_seal(s, source, &message.base, &message.nonce, HF_FRAMES_SNAPSHOT,
				 f->reader.key);
	f->is_open = true;
	f->last_received = s->now;
	s->output.fetch(s->output.streams, &source->facts.endpoint, s->sealed, length);
}

static void end_fetch(struct hf_sync *s, enum hf_readiness readiness)
{
	hf_fetch_delete(s);
	hf_readiness_set(s, readiness);
}

/* Opens the next snapshot stream: picks an owner of the first missing shard, and requests all
 * missing shards that it owns. Ends the fetch if none is missing. */
static void fetch_next(struct hf_sync *s)
{
	struct hf_fetch *f = s->fetch;
	uint32_t first = hf_shard_set_next(&f->wanted, 0);
	struct hf_member *source;

	if (first == HF_SHARDS) {
		end_fetch(s, HF_READY_SNAPSHOT);
		return;
	}
	source = source_for(s, first);
	if (!source && !s->view.current.count) {
		end_fetch(s, HF_READY_FIRST); /* all nodes that held the records are gone */
		return;
	}
	if (!source) {
		f->retry_at = hf_time_after(s->now, RETRY_DELAY);
		return;
	}
	memset(&f->requested, 0, sizeof(f->requested));
	for (uint32_t shard = first; shard < HF_SHARDS; shard++)
		if (hf_shard_set_has(&f->wanted, shard) &&
		    hf_owners_owns(&s->view.current, shard, source->identity.id))
			hf_shard_set_add(&f->requested, shard);
	send_request(s, source);
}

int hf_fetch_start(struct hf_sync *s)
{
	/* Updates the table of owners first, so that it includes members that have just become
	 * ready. */
	s->view.update_at = s->now;
	hf_view_tick(s);
	if (!s->view.current.count)
		return -ENOENT;
	s->fetch = calloc(1, sizeof(*s->fetch));
	if (!s->fetch)
		return -ENOMEM;
	for (uint32_t shard = 0; shard < HF_SHARDS; shard++)
		if (hf_owners_would_own(&s->view.current, shard, s->self->identity.id))
			hf_shard_set_add(&s->fetch->wanted, shard);
	s->fetch->deadline = hf_time_after(s->now, s->settings.snapshot_timeout);
	s->fetch->retry_at = s->now;
	hf_wake_at(s, s->now);
	return 0;
}

void hf_fetch_delete(struct hf_sync *s)
{
	free(s->fetch);
	s->fetch = NULL;
}

static void fail_snapshot(struct hf_sync *s, const char *reason)
{
	struct hf_fetch *f = s->fetch;

	f->is_open = false;
	f->failures++;
	f->retry_at = hf_time_after(s->now, RETRY_DELAY);
	hf_wake_at(s, f->retry_at);
	hf_report_event(s, &(struct hf_event){ .kind = HF_EVENT_FETCH, .reason = reason });
}

void hf_fetch_extend_deadlines(struct hf_sync *s, struct hf_us due)
{
	struct hf_fetch *f = s->fetch;

	if (!f)
		return;
	f->deadline = hf_extend_if_late(s, f->deadline, due);
	f->last_received.us =
		hf_extend_if_late(s, hf_time_after(f->last_received, IDLE_TIMEOUT), due).us -
		IDLE_TIMEOUT.us;
}

void hf_fetch_tick(struct hf_sync *s)
{
	struct hf_fetch *f = s->fetch;

	if (!f)
		return;
	if (s->now.us >= f->deadline.us) {
		end_fetch(s, HF_READY_TIMEOUT);
		return;
	}
	if (f->is_open && s->now.us - f->last_received.us >= IDLE_TIMEOUT.us)
		fail_snapshot(s, "the stream was silent for 3 s");
	if (!f->is_open && s->now.us >= f->retry_at.us)
		fetch_next(s);
	f = s->fetch;
	if (!f)
		return;
	hf_wake_at(s, f->is_open ? hf_time_after(f->last_received, IDLE_TIMEOUT) : f->retry_at);
	hf_wake_at(s, f->deadline);
}

/* Stores the records of one frame. Returns false if the stream has ended, successfully or not. */
static bool handle_frame(void *sync, const uint8_t *plain, size_t length, bool last)
{
	struct hf_sync *s = sync;
	struct hf_fetch *f = s->fetch;
	struct hf_record records[HF_SNAPSHOT_RECORDS];
	int count = hf_records_unpack(plain, length, records, HF_SNAPSHOT_RECORDS);

	if (count < 0) {
		fail_snapshot(s, "a frame had no records");
		return false;
	}
	s->counters.snapshot_records += count;
	hf_records_apply(s, records, count);
	if (!last)
		return true;
	for (uint32_t i = 0; i < HF_SHARDS / 64; i++)
		f->wanted.word[i] &= ~f->requested.word[i];
	f->is_open = false;
	f->failures = 0;
	f->retry_at = s->now;
	hf_wake_at(s, s->now);
	return false;
}

bool hf_sync_receive_snapshot(struct hf_sync *s, const uint8_t *bytes, size_t length,
			      struct hf_us now)
{
	struct hf_fetch *f = s->fetch;
	const char *reason = "the stream broke off";

	s->now = now;
	if (!f || !f->is_open)
		return false;
	f->last_received = s->now;
	if (bytes)
		reason = hf_frames_read(&f->reader, bytes, length, handle_frame, s);
	if (reason)
		fail_snapshot(s, reason);
	return f->is_open;
}
