// SPDX-License-Identifier: BSD-2-Clause
/*
 * lbnode's connection to syncd, the daemon that communicates with other nodes (proto/node.proto).
 * Sends this node's state, its records (copies of flow table entries), flow queries and key-value
 * (KV) entries. If the socket is full, a `_due` flag makes hf_sync_client_flush() send the message
 * later. handle_message() dispatches what syncd sends.
 *
 * The protocol has its own names:
 *
 *	Export, Keep   records, to and from syncd
 *	Ask, Told      queries about flows, and their reply
 *	Post, Board    KV entries (Notice), to and from syncd
 *	Owners         the nodes, and which of them store the records of each shard of flows
 */
#include "lbnode/sync/sync_client.h"

#include <errno.h>
#include <string.h>

#include "lbnode/flows/core/query_retries.h"
#include "lib/base/log.h"
#include "lib/base/time.h"
#include "lib/socket/seqpacket.h"
#include "lib/version.h"
#include "proto/kv_message.h"
#include "proto/node.pb-c.h"

/* Sends a message of the kind KIND, with `body` in this `field`. Returns false if it can't be sent
 * now. */
#define SEND(c, KIND, field, body)                                                               \
	(hf_client_send((c)->client,                                                             \
			&(Holdfast__ToSync){                                                     \
				.base = PROTOBUF_C_MESSAGE_INIT(&holdfast__to_sync__descriptor), \
				.body_case = HOLDFAST__TO_SYNC__BODY_##KIND,                     \
				.field = (body) }                                                \
				 .base) == 0)

/* Refreshes leave this much of syncd's credit to new flows. syncd grants up to 16,384 records. */
#define RESERVED_CREDIT 2048

static void set_credit(struct hf_sync_client *c, uint32_t credit)
{
	c->credit = credit;
	if (credit > RESERVED_CREDIT)
		c->sharing->credit = HF_CREDIT_AMPLE;
	else
		c->sharing->credit = credit ? HF_CREDIT_LOW : HF_CREDIT_NONE;
}

/* Sends this node's state: as a hello, which starts a session, if `is_first`, and otherwise as an
 * update. */
static bool send_hello(struct hf_sync_client *c, bool is_first)
{
	Holdfast__NodeHello hello = HOLDFAST__NODE_HELLO__INIT;

	hello.protocol = HF_NODE_PROTOCOL;
	hello.program = "lbnode " HF_VERSION;
	hello.config = c->config_digest;
	hello.tables = c->tables_digest;
	hello.serving = !c->draining;
	hello.can_announce = c->can_announce;
	hello.lacks = c->missing_vips;
	/* The digest of the backends that have each Maglev slot's existing connections. Never 0,
	 * which means that the nodes differ. */
	hello.homes = c->homes_digest ? c->homes_digest : 1;
	hello.shares_ends = true;
	hello.compares_pools = true;
	return is_first ? SEND(c, HELLO, hello, &hello) : SEND(c, STATE, state, &hello);
}

static void flush_records(struct hf_sync_client *c)
{
	Holdfast__Export body = HOLDFAST__EXPORT__INIT;
	uint8_t packed[HF_PACKED_SIZE(HF_CLIENT_BATCH)];

	if (!c->record_count)
		return;
	body.packed.data = packed;
	body.packed.len = hf_aged_records_pack(c->records, c->record_count, packed);
	if (SEND(c, EXPORT, export, &body))
		c->record_count = 0;
}

/* Queues a record, and returns false if there is no capacity. Each record uses up one unit of the
 * credit that syncd grants. Exceptions, whose backend differs from the Maglev table's, are urgent,
 * and go even without credit. */
bool hf_sync_client_export(struct hf_sync_client *c, const struct hf_record *record,
			   struct hf_age age)
{
	if (!c->status.connected || (!c->credit && !(record->key & HF_RECORD_EXCEPTION)))
		return false;
	if (c->record_count == HF_CLIENT_BATCH)
		flush_records(c);
	if (c->record_count == HF_CLIENT_BATCH || !c->status.connected)
		return false;
	c->records[c->record_count++] =
		(struct hf_aged_record){ record->key, record->backend, age };
	if (c->credit)
		set_credit(c, c->credit - 1);
	return true;
}

/* Queries that can't be sent now are dropped; the flow's next packet causes a new one. */
static void flush_queries(struct hf_sync_client *c)
{
	Holdfast__Ask body = HOLDFAST__ASK__INIT;
	uint64_t flow_hashes[HF_QUERIES_PER_BATCH];
	uint8_t packed[HF_QUERIES_PER_BATCH * HF_PACKED_FLOW_HASH];
	struct hf_query_batch *batch = hf_flow_queries_seal(&c->queries, hf_now());

	if (!batch)
		return;
	for (uint32_t i = 0; i < batch->count; i++)
		flow_hashes[i] = batch->query[i].flow_hash;
	body.ticket = batch->ticket;
	body.digests.data = packed;
	body.digests.len = hf_flow_hashes_pack(flow_hashes, batch->count, packed);
	if (SEND(c, ASK, ask, &body))
		c->sharing->counters[HF_SHARING_FLOWS_ASKED] += batch->count;
	else
		hf_query_batch_release(batch);
}

void hf_sync_client_query(struct hf_sync_client *c, const struct hf_flow_query *query)
{
	if (!c->status.connected || hf_flow_queries_add(&c->queries, query))
		return;
	flush_queries(c);
	hf_flow_queries_add(&c->queries, query);
}

static bool send_kv_entries(struct hf_sync_client *c, Holdfast__Notice **list, uint32_t count)
{
	Holdfast__Post body = HOLDFAST__POST__INIT;

	body.notices = list;
	body.n_notices = count;
	return !count || SEND(c, POST, post, &body);
}

void hf_sync_client_publish(struct hf_sync_client *c, const struct hf_kv_entry *entry)
{
	Holdfast__Notice message, *list = &message;

	hf_kv_entry_to_message(&message, entry);
	if (c->status.connected && !send_kv_entries(c, &list, 1))
		c->kv_groups_due |= 1ULL << hf_kv_group_of_key(entry->key, entry->key_length);
}

/* Sends a group of the local KV store, in batches. Returns false if the socket is full. */
static bool publish_group(struct hf_sync_client *c, uint32_t group)
{
	Holdfast__Notice messages[HF_CLIENT_KV_BATCH], *list[HF_CLIENT_KV_BATCH];
	const struct hf_kv_entry *entry;
	uint64_t cursor = 0;
	uint32_t count = 0;
	bool sent = true;

	while (sent && (entry = hf_kv_next_in_group(c->callbacks.kv_store, group, &cursor))) {
		hf_kv_entry_to_message(&messages[count], entry);
		list[count] = &messages[count];
		if (++count < HF_CLIENT_KV_BATCH)
			continue;
		sent = send_kv_entries(c, list, count);
		count = 0;
	}
	return sent && (!count || send_kv_entries(c, list, count));
}

static void publish_due_groups(struct hf_sync_client *c)
{
	while (c->kv_groups_due && publish_group(c, __builtin_ctzll(c->kv_groups_due)))
		c->kv_groups_due &= c->kv_groups_due - 1;
}

/* Sends everything that is queued or due. Returns false if some records must wait for the next
 * call. */
bool hf_sync_client_flush(struct hf_sync_client *c)
{
	/* syncd answers a hello with all its records and KV entries, and with new credit. */
	if (c->hello_due && c->status.connected && send_hello(c, true)) {
		c->hello_due = false;
		set_credit(c, 0);
	}
	if (c->state_due && c->status.connected && send_hello(c, false))
		c->state_due = false;
	if (c->status.connected)
		publish_due_groups(c);
	flush_records(c);
	flush_queries(c);
	return !c->record_count;
}

/* Requests all records again, if any has named a backend that was unknown here ("strange"). */
void hf_sync_client_fetch_again(struct hf_sync_client *c)
{
	c->hello_due = c->sharing->counters[HF_SHARING_RECORDS_STRANGE];
	hf_sync_client_flush(c);
}

void hf_sync_client_set_digests(struct hf_sync_client *c, uint64_t config, uint64_t tables)
{
	if (c->config_digest == config && c->tables_digest == tables)
		return;
	c->config_digest = config;
	c->tables_digest = tables;
	c->state_due = true;
	hf_sync_client_flush(c);
}

void hf_sync_client_set_homes(struct hf_sync_client *c, uint64_t homes)
{
	c->homes_digest = homes;
	c->state_due = true;
	hf_sync_client_flush(c);
}

void hf_sync_client_set_draining(struct hf_sync_client *c, bool draining)
{
	if (c->draining == draining)
		return;
	c->draining = draining;
	c->state_due = true;
	hf_sync_client_flush(c);
}

void hf_sync_client_set_can_announce(struct hf_sync_client *c, bool can_announce,
				     uint64_t missing_vips)
{
	if (c->can_announce == can_announce && c->missing_vips == missing_vips)
		return;
	c->can_announce = can_announce;
	c->missing_vips = missing_vips;
	c->state_due = true;
	hf_sync_client_flush(c);
}

static void handle_kv_entries(struct hf_sync_client *c, const Holdfast__Board *message)
{
	struct hf_kv_entry entries[HF_CLIENT_KV_BATCH];
	uint32_t count = 0;

	for (size_t i = 0; i < message->n_notices; i++) {
		if (!hf_kv_entry_from_message(message->notices[i], &entries[count]))
			continue;
		if (++count == HF_CLIENT_KV_BATCH) {
			c->callbacks.on_kv_entries(c->callbacks.context, HF_STAMP(message->clock),
						   entries, count);
			count = 0;
		}
	}
	c->callbacks.on_kv_entries(c->callbacks.context, HF_STAMP(message->clock), entries, count);
}

/* Messages have the records' ages, and only those are needed. So any base time will do for
 * unpacking. */
#define BASE_TIME HF_STAMP(HF_RECORD_AGE_MAX)

static void handle_records(struct hf_sync_client *c, const Holdfast__Keep *message)
{
	static struct hf_record records[HF_PACKET_MAX / HF_PACKED_RECORD];
	int count = hf_records_unpack_at(message->packed.data, message->packed.len, BASE_TIME,
					 records, sizeof(records) / sizeof(records[0]));

	for (int i = 0; i < count; i++)
		hf_sharing_import(c->sharing, &records[i],
				  hf_stamp_age(records[i].stamp, BASE_TIME));
}

static const struct hf_record *find_record(const struct hf_record *records, int count,
					   uint64_t flow_hash)
{
	for (int i = 0; i < count; i++)
		if (hf_record_flow_hash(&records[i]) == (flow_hash & HF_FLOW_HASH_MASK))
			return &records[i];
	return NULL;
}

static void handle_query_reply(struct hf_sync_client *c, const Holdfast__Told *reply)
{
	struct hf_record records[HF_QUERIES_PER_BATCH];
	struct hf_query_batch *batch = hf_flow_queries_find(&c->queries, reply->ticket, hf_now());
	int count = hf_records_unpack_at(reply->packed.data, reply->packed.len, BASE_TIME, records,
					 HF_QUERIES_PER_BATCH);

	if (!batch || count < 0)
		return;
	for (uint32_t i = 0; i < batch->count; i++) {
		const struct hf_flow_query *q = &batch->query[i];
		const struct hf_record *record = find_record(records, count, q->flow_hash);

		if (record && !q->is_client)
			hf_sharing_on_reply(c->sharing, record, hf_is_retry_after_guess(q));
		else if (!record ||
			 !hf_sharing_on_client_reply(c->sharing, record,
						     hf_stamp_age(record->stamp, BASE_TIME)))
			c->callbacks.on_unknown_flow(c->callbacks.context, q, reply->all);
	}
	hf_query_batch_release(batch);
}

/* syncd requests the records of some shards again, because their owners may lack them. */
static void handle_export_again(struct hf_sync_client *c, const Holdfast__ExportAgain *again)
{
	struct hf_shard_set shards;

	if (again->shards.len != sizeof(shards))
		return;
	memcpy(&shards, again->shards.data, sizeof(shards));
	hf_sharing_reexport(c->sharing, &shards);
	hf_sharing_nodes_changed(c->sharing, hf_now());
	/* Start a scan for entries that differ from the Maglev table, so that they are exported
	 * first. */
	hf_sharing_tables_changed(c->sharing);
}

static bool parse_member(const Holdfast__NodeMember *from, struct hf_reported_node *to)
{
	*to = (struct hf_reported_node){
		.id = from->id,
		.ready = from->ready,
		.gone = from->gone,
		.is_recently_lost = from->lost,
		.can_announce = from->can_announce,
		.weight = from->weight,
		.config_digest = from->config,
		.missing_vips = from->lacks,
	};
	to->address.family = from->address.len == 4 ? 4 : 6;
	if (from->address.len != hf_address_length(to->address.family))
		return false;
	memcpy(to->address.word, from->address.data, from->address.len);
	return true;
}

/* Fills *update, which then points into the message. Returns false if the message is invalid. */
static bool parse_owners(const Holdfast__Owners *owners, struct hf_cluster_report *update)
{
	size_t bytes = (size_t)HF_SHARDS * owners->replicas * sizeof(uint16_t);
	bool is_valid = owners->replicas && owners->now.len == bytes &&
			owners->n_members < HF_MAX_PEERS &&
			(!owners->previous.len || owners->previous.len == bytes);

	if (!is_valid)
		hf_error("syncd's table of owners is invalid: the previous one stays in force; do "
			 "both programs have the same version?");
	*update = (struct hf_cluster_report){
		.self = owners->self,
		.epoch = owners->epoch,
		.replicas = owners->replicas,
		.owners = (const void *)owners->now.data,
		.previous_owners =
			owners->previous.len ? (const void *)owners->previous.data : NULL,
	};
	for (size_t i = 0; i < owners->n_members && is_valid; i++)
		is_valid = parse_member(owners->members[i], &update->node[update->node_count++]);
	return is_valid;
}

static void update_live_peers(struct hf_sync_status *status, const struct hf_cluster_report *update)
{
	status->live_peer_count = 0;
	status->has_lost_node = false;
	for (const struct hf_reported_node *m = update->node; m < update->node + update->node_count;
	     m++) {
		status->has_lost_node |= m->gone;
		/* `config` is 0 until the node's lbnode has reported its configuration's digest. */
		if (m->id != update->self && !m->gone && m->config_digest)
			status->live_peers[status->live_peer_count++] = m->id;
	}
}

/* Handles syncd's report on the cluster: its members, the owners of each shard, and which digests
 * all nodes have in common. */
static void handle_owners(struct hf_sync_client *c, const Holdfast__Owners *owners)
{
	struct hf_cluster_report update;
	uint64_t nodes[HF_MAX_PEERS]; /* the nodes that run health checks */
	uint32_t count = 0;

	if (!parse_owners(owners, &update))
		return;
	c->callbacks.on_cluster(c->callbacks.context, &update);
	update_live_peers(&c->status, &update);
	c->status.is_owner = hf_cluster_owns_any_shard(&update);
	c->status.has_other_owners = hf_cluster_has_other_owners(&update);
	c->status.has_seeds = owners->has_seeds;
	c->status.has_met_peer |= update.node_count > 1;
	c->status.gave_up = owners->gave_up;
	c->status.ready = owners->ready;
	c->status.common_tables = owners->ready ? owners->tables : 0;
	c->status.common_homes = owners->homes;
	c->status.can_compare_pools = owners->ready && owners->compare_pools;
	c->sharing->do_all_nodes_have_lbnode = owners->compare_pools;
	for (size_t i = 0; i < owners->n_members; i++)
		if (owners->members[i]->serves)
			nodes[count++] = owners->members[i]->id;
	c->callbacks.on_checking_nodes(c->callbacks.context, HF_STAMP(owners->clock), owners->self,
				       nodes, count);
}

static void on_syncd_gone(void *context, int err)
{
	struct hf_sync_client *c = context;

	if (!c->status.connected)
		return;
	hf_warning("lost the connection to syncd: %s; flows are not shared with other nodes until "
		   "it is back",
		   hf_seqpacket_strerror(err));
	c->status.connected = false;
	c->status.common_tables = 0;
	c->status.can_compare_pools = false;
	c->status.live_peer_count = 0;
	c->sharing->can_export = false;
	hf_flow_queries_clear(&c->queries);
	set_credit(c, 0);
	c->record_count = 0;
	c->callbacks.on_connection(c->callbacks.context, false);
}

static void on_syncd_hello(void *context, const Holdfast__NodeHello *hello)
{
	struct hf_sync_client *c = context;
	bool is_understood = hello->protocol == HF_NODE_PROTOCOL;

	if (!is_understood && !c->has_logged_mismatch)
		hf_error("%s speaks protocol %u, this lbnode %d: upgrade the older of the two",
			 hello->program, hello->protocol, HF_NODE_PROTOCOL);
	c->has_logged_mismatch = !is_understood;
	if (!is_understood || !send_hello(c, true)) {
		hf_client_disconnect(c->client, -EPROTO);
		return;
	}
	hf_info("connected to syncd: flows are shared with other nodes");
	c->status.connected = true;
	c->kv_groups_due = UINT64_MAX;
	c->sharing->can_export = true;
	c->callbacks.on_connection(c->callbacks.context, true);
}

static void handle_message(void *context, const ProtobufCMessage *any)
{
	const Holdfast__FromSync *message = (const Holdfast__FromSync *)any;
	struct hf_sync_client *c = context;

	switch (message->body_case) {
	case HOLDFAST__FROM_SYNC__BODY_CREDIT:
		set_credit(c, c->credit + message->credit->records);
		break;
	case HOLDFAST__FROM_SYNC__BODY_EXPORT_AGAIN:
		handle_export_again(c, message->export_again);
		break;
	case HOLDFAST__FROM_SYNC__BODY_TOLD:
		handle_query_reply(c, message->told);
		break;
	case HOLDFAST__FROM_SYNC__BODY_OWNERS:
		handle_owners(c, message->owners);
		break;
	case HOLDFAST__FROM_SYNC__BODY_BOARD:
		handle_kv_entries(c, message->board);
		break;
	case HOLDFAST__FROM_SYNC__BODY_KEEP:
		handle_records(c, message->keep);
		break;
	default: /* a message of a later version, or not for lbnode */
		break;
	}
}

static void flush_after_messages(void *context)
{
	hf_sync_client_flush(context);
}

void hf_sync_client_start(struct hf_sync_client *c, uv_loop_t *loop, const char *instance,
			  struct hf_sharing *sharing,
			  const struct hf_sync_client_callbacks *callbacks)
{
	static const struct hf_client_callbacks from_syncd = {
		.on_connect = on_syncd_hello,
		.on_message = handle_message,
		.on_batch_end = flush_after_messages,
		.on_disconnect = on_syncd_gone,
	};

	c->sharing = sharing;
	c->callbacks = *callbacks;
	c->client = hf_client_new(loop, HOLDFAST__PROGRAM__PROGRAM_SYNCD, instance, &from_syncd, c);
	if (!c->client)
		hf_error("out of memory: flows are not shared with other nodes");
}

void hf_sync_client_stop(struct hf_sync_client *c)
{
	hf_client_free(c->client);
	c->client = NULL;
	c->status.connected = false;
}
