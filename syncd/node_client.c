// SPDX-License-Identifier: BSD-2-Clause
#include "syncd/node_client.h"

#include <string.h>

#include "lib/base/log.h"
#include "lib/version.h"
#include "proto/kv_message.h"
#include "syncd/core/record_store.h"
#include "syncd/node_message.h"

/* Flow control of lbnode's exports. A client may send up to CREDIT_MAX records without a new grant,
 * and grants are at least CREDIT_STEP records. */
#define CREDIT_MAX  16384
#define CREDIT_STEP 2048
#define KV_PAGE_MAX 64 /* KV entries in a packet */

static bool send_hello(struct hf_node_client *c)
{
	Holdfast__NodeHello hello = HOLDFAST__NODE_HELLO__INIT;

	hello.protocol = HF_NODE_PROTOCOL;
	hello.program = "syncd " HF_VERSION;
	return !hf_connection_send_body(c->connection, &hello.base);
}

static bool send_export_again(struct hf_node_client *c)
{
	Holdfast__ExportAgain export_again = HOLDFAST__EXPORT_AGAIN__INIT;

	export_again.shards.data = (uint8_t *)&c->export_again;
	export_again.shards.len = sizeof(c->export_again);
	return !hf_connection_send_body(c->connection, &export_again.base);
}

static void send_credit(struct hf_node_client *c)
{
	Holdfast__Credit credit = HOLDFAST__CREDIT__INIT;
	uint32_t capacity;

	if (CREDIT_MAX < c->credit + CREDIT_STEP)
		return; /* skips hf_sync_export_capacity(), which visits all members */
	capacity = hf_sync_export_capacity(c->syncd->sync) / 2;
	if (capacity > CREDIT_MAX)
		capacity = CREDIT_MAX;
	if (capacity < c->credit + CREDIT_STEP)
		return;
	credit.records = capacity - c->credit;
	if (!hf_connection_send_body(c->connection, &credit.base))
		c->credit = capacity;
}

static void send_owners(struct hf_node_client *c)
{
	if (!hf_node_send_owners(c->connection, c->syncd->sync, hf_now_us()))
		c->owners_due = false;
}

#define MAX_PACKETS_PER_FLUSH 64

static void send_records(struct hf_node_client *c)
{
	const struct hf_sync *sync = c->syncd->sync;
	Holdfast__Keep body = HOLDFAST__KEEP__INIT;
	uint8_t packed[HF_PACKED_SIZE(HF_OUTBOX_PACKET)];
	const struct hf_record *records;
	uint32_t count = 0;

	body.packed.data = packed;
	for (int i = 0; i < MAX_PACKETS_PER_FLUSH; i++) {
		count = hf_record_outbox_peek(&c->outbox, sync->store, &records);
		if (!count)
			break;
		body.packed.len =
			hf_records_pack(records, count, hf_stamp_at(sync, hf_now_us()), packed);
		if (hf_connection_send_body(c->connection, &body.base) < 0)
			break;
		hf_record_outbox_pop(&c->outbox, count);
	}
	c->outbox_due = count > 0;
}

static bool send_kv_page(struct hf_node_client *c, const struct hf_kv_entry *const *entries,
			 uint32_t count)
{
	Holdfast__Board body = HOLDFAST__BOARD__INIT;
	Holdfast__Notice entry[KV_PAGE_MAX], *list[KV_PAGE_MAX];

	for (uint32_t i = 0; i < count; i++) {
		hf_kv_entry_to_message(&entry[i], entries[i]);
		list[i] = &entry[i];
	}
	body.clock = hf_sync_clock(c->syncd->sync, hf_now_us()).tenths;
	body.n_notices = count;
	body.notices = list;
	return !hf_connection_send_body(c->connection, &body.base);
}

/* Sends a group of KV entries. Returns false if the client's socket is full. */
static bool send_kv_group(struct hf_node_client *c, uint32_t group)
{
	const struct hf_kv_store *store = c->syncd->sync->kv.store;
	const struct hf_kv_entry *entries[KV_PAGE_MAX];
	uint64_t cursor = 0;
	uint32_t count;

	do {
		for (count = 0; count < KV_PAGE_MAX; count++)
			if (!(entries[count] = hf_kv_next_in_group(store, group, &cursor)))
				break;
		if (count && !send_kv_page(c, entries, count))
			return false;
	} while (count == KV_PAGE_MAX);
	return true;
}

static void send_kv_groups(struct hf_node_client *c)
{
	for (uint32_t group = 0; group < HF_KV_GROUPS && c->kv_groups_due; group++) {
		if (!(c->kv_groups_due >> group & 1))
			continue;
		if (!send_kv_group(c, group))
			return;
		c->kv_groups_due &= ~(1ULL << group);
	}
}

void hf_node_client_send_kv(struct hf_node_client *c, const struct hf_kv_entry *entry)
{
	if (c->hello_due || !send_kv_page(c, &entry, 1))
		c->kv_groups_due |= 1ULL << hf_kv_group_of_key(entry->key, entry->key_length);
}

void hf_node_client_set_lbnode(struct hf_node_client *c)
{
	c->is_lbnode = c->owners_due = c->export_again_due = true;
	c->export_again = hf_all_shards;
	c->credit = 0;
	c->kv_groups_due = UINT64_MAX;
	hf_record_outbox_clear(&c->outbox);
	c->outbox.due = hf_all_shards;
}

bool hf_node_client_is_due(const struct hf_node_client *c)
{
	bool waits = c->owners_due || c->export_again_due || c->outbox_due;

	return c->hello_due || (c->is_lbnode && ((waits && hf_sync_knows_owners(c->syncd->sync)) ||
						 c->kv_groups_due));
}

/* The list of owners is held back until syncd has joined the cluster, so that the data plane keeps
 * its previous list meanwhile. */
void hf_node_client_flush(struct hf_node_client *c)
{
	if (c->hello_due && send_hello(c))
		c->hello_due = false;
	if (!c->is_lbnode || c->hello_due)
		return;
	if (c->owners_due && hf_sync_knows_owners(c->syncd->sync))
		send_owners(c);
	if (c->export_again_due && !c->owners_due && send_export_again(c)) {
		c->export_again_due = false;
		memset(&c->export_again, 0, sizeof(c->export_again));
	}
	if (!c->export_again_due)
		send_credit(c);
	if (!c->owners_due || !hf_sync_knows_owners(c->syncd->sync))
		send_kv_groups(c);
	if (!c->owners_due)
		send_records(c);
}
