/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The records (replicated flow table entries) that syncd must still send to its lbnode. No I/O.
 *
 * New records are queued one by one. If the queue is full, their shards are marked as due and sent
 * whole later, which bounds the memory for a slow lbnode. A shard may have 32,768 records, so that
 * must be rare: the queue holds half a second's refreshes of the largest flow table.
 */
#ifndef HF_SYNC_OUTBOX_H
#define HF_SYNC_OUTBOX_H

#include "syncd/core/record_store.h"

#define HF_OUTBOX_PACKET 2048	    /* records in a packet */
#define HF_OUTBOX_MAX	 (1U << 19) /* records in the queue (8 MB) */

/* Starts as 0. */
struct hf_record_outbox {
	struct hf_record *queue; /* grows as needed */
	uint32_t head, tail, capacity;
	struct hf_shard_set due;
	uint32_t shard, cursor; /* where to continue with the shards that are due */
};

/* Frees the queue, and leaves the outbox empty. */
void hf_record_outbox_clear(struct hf_record_outbox *outbox);

/* Adds a new record. */
void hf_record_outbox_add(struct hf_record_outbox *outbox, const struct hf_record *record);

/* Points *records to the next packet's records, and returns their number. They stay in the outbox
 * until hf_record_outbox_pop() is called. */
uint32_t hf_record_outbox_peek(struct hf_record_outbox *outbox, const struct hf_record_store *store,
			       const struct hf_record **records);
void hf_record_outbox_pop(struct hf_record_outbox *outbox, uint32_t count);

#endif
