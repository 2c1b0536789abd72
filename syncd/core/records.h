/* SPDX-License-Identifier: BSD-2-Clause */
/* Sends the records (replicated flow table entries) that this node's data plane exports to the
 * nodes that own them, and stores the records that other nodes send. */
#ifndef HF_SYNC_RECORDS_H
#define HF_SYNC_RECORDS_H

#include "lib/cluster/record.h"
#include "proto/gossip.pb-c.h"

struct hf_member;
struct hf_sync;

void hf_records_handle_batch(struct hf_sync *s, struct hf_member *from,
			     const Holdfast__Records *records);
/* Merges records that another member sent. */
void hf_records_apply(struct hf_sync *s, const struct hf_record *records, uint32_t count);
void hf_records_tick(struct hf_sync *s);

#endif
