// SPDX-License-Identifier: BSD-2-Clause
/* Queues the records (replicated flow table entries) that syncd must still send to its lbnode. */
#include "syncd/core/outbox.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "lib/base/array.h"

void hf_record_outbox_clear(struct hf_record_outbox *o)
{
	free(o->queue);
	*o = (struct hf_record_outbox){ .queue = NULL };
}

static uint32_t count_queued(const struct hf_record_outbox *o)
{
	return o->tail - o->head;
}

/* Makes space for at least one record at the tail. Returns false if the queue is full. */
static bool make_space(struct hf_record_outbox *o)
{
	const uint32_t capacity = o->capacity ? 2 * o->capacity : HF_OUTBOX_PACKET;

	if (o->tail < o->capacity)
		return true;
	/* Moving the records to the front is worth it only if that frees a good part. */
	if (o->head > o->capacity / 4) {
		memmove(o->queue, o->queue + o->head, count_queued(o) * sizeof(*o->queue));
		o->tail -= o->head;
		o->head = 0;
		return true;
	}
	if (capacity > HF_OUTBOX_MAX || !HF_ARRAY_RESERVE(o->queue, capacity))
		return false;
	o->capacity = capacity;
	return true;
}

void hf_record_outbox_add(struct hf_record_outbox *o, const struct hf_record *record)
{
	const uint32_t shard = hf_shard_of(record->key);

	/* Skips the record if its whole shard is already due to be sent, and sending it has not
	 * begun. */
	if (hf_shard_set_has(&o->due, shard) && !(shard == o->shard && o->cursor))
		return;
	if (make_space(o)) {
		o->queue[o->tail++] = *record;
		return;
	}
	hf_shard_set_add(&o->due, shard);
	if (shard == o->shard)
		o->cursor = 0;
}

/* Queues records of the shards that are due, until there are enough for a packet. */
static void queue_due_shards(struct hf_record_outbox *o, const struct hf_record_store *store)
{
	while (count_queued(o) < HF_OUTBOX_PACKET) {
		uint32_t next = hf_shard_set_next(&o->due, o->shard), got;

		if (next == HF_SHARDS)
			next = hf_shard_set_next(&o->due, 0);
		if (next == HF_SHARDS || !make_space(o))
			return;
		if (next != o->shard)
			o->cursor = 0;
		o->shard = next;
		got = hf_record_store_read(
			store, next, &o->cursor, o->queue + o->tail,
			MIN(HF_OUTBOX_PACKET - count_queued(o), o->capacity - o->tail));
		o->tail += got;
		if (!got) {
			hf_shard_set_remove(&o->due, next);
			o->cursor = 0;
		}
	}
}

uint32_t hf_record_outbox_peek(struct hf_record_outbox *o, const struct hf_record_store *store,
			       const struct hf_record **records)
{
	queue_due_shards(o, store);
	*records = o->queue ? o->queue + o->head : NULL;
	return MIN(count_queued(o), HF_OUTBOX_PACKET);
}

void hf_record_outbox_pop(struct hf_record_outbox *o, uint32_t count)
{
	o->head += count;
	if (o->head == o->tail)
		o->head = o->tail = 0;
}
