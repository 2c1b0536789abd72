// SPDX-License-Identifier: BSD-2-Clause
#include "syncd/node_input.h"

#include <ctype.h>
#include <errno.h>
#include <stdio.h>

#include "proto/kv_message.h"

#define EXPORT_MAX 4096 /* records per packet */

void hf_node_read_program(const Holdfast__NodeHello *message, char program[HF_NODE_PROGRAM_TEXT])
{
	snprintf(program, HF_NODE_PROGRAM_TEXT, "%s", message->program);
	for (char *c = program; *c; c++)
		if (!isprint((unsigned char)*c))
			*c = '?';
}

int hf_node_apply_export(struct hf_sync *sync, const Holdfast__Export *message, struct hf_us now)
{
	struct hf_record records[EXPORT_MAX];
	/* lbnode does not know the cluster's clock, so its records have ages instead of stamps. */
	int count = hf_records_unpack_at(message->packed.data, message->packed.len,
					 hf_stamp_at(sync, now), records, EXPORT_MAX);

	if (count < 0)
		return -EBADMSG;
	hf_sync_export(sync, records, count, now);
	return count;
}

int hf_node_apply_publish(struct hf_sync *sync, const Holdfast__Post *message, struct hf_us now)
{
	struct hf_kv_entry entries[HF_SYNC_PUBLISH_MAX];

	if (message->n_notices > HF_SYNC_PUBLISH_MAX)
		return -EBADMSG;
	for (size_t i = 0; i < message->n_notices; i++)
		if (!hf_kv_entry_from_message(message->notices[i], &entries[i]))
			return -EBADMSG;
	hf_sync_publish(sync, entries, message->n_notices, now);
	return 0;
}

int hf_node_read_lookup(const Holdfast__Ask *message, uint64_t hashes[HF_SYNC_LOOKUP_MAX])
{
	int count = hf_flow_hashes_unpack(message->digests.data, message->digests.len, hashes,
					  HF_SYNC_LOOKUP_MAX);

	return count < 1 ? -EBADMSG : count;
}
