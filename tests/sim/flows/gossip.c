// SPDX-License-Identifier: BSD-2-Clause
/*
 * Replaces syncd, which has a simulator of its own, and lbnode's connection to it. All owners share
 * one store, and messages take a turn.
 */
#include <string.h>

#include "lib/base/mix.h"
#include "tests/sim/flows/world.h"

#define OWNERS	      2
#define MESSAGES_MOST 65536

static struct hf_record store[RECORDS];
static bool disputed[RECORDS];
static uint16_t owners[HF_SHARDS][OWNERS];
static struct hf_cluster_report news;
static int64_t owners_changed;

/* A record or, if that has no backend, a question. */
static struct message {
	struct node *from;
	struct node *to; /* of a record that waits for its receiver's routes; or NULL */
	struct hf_record record;
	struct hf_flow_query question;
} messages[MESSAGES_MOST];
static uint32_t message_count;

static bool owns(const struct node *n, uint64_t digest)
{
	const uint16_t *owner = owners[hf_shard_of(digest)];

	return owner[0] == n - w.nodes || owner[1] == n - w.nodes;
}

static bool is_alive(const struct hf_record *r)
{
	return r->backend && hf_stamp_age(r->stamp, STAMP_NOW).tenths < HF_RECORD_LIFETIME.tenths;
}

bool has_record(const struct client *c)
{
	const struct hf_address address = { .family = 4, .word = { ADDRESS_OF(c->at) } };
	const struct hf_record *r = &store[c->tuple];

	return is_alive(r) && !hf_record_is_closed(r) &&
	       r->stamp.tenths >= c->began * TURN_MS / 100 &&
	       r->backend ==
		       hf_backend_short_identity(hf_backend_identity(&address, HF_CONFIG_IPIP, 0));
}

static struct message *add_message(struct node *from)
{
	must(message_count < MESSAGES_MOST, "nodes send a bounded number of messages");
	messages[message_count] = (struct message){ .from = from };
	return &messages[message_count++];
}

static void deliver_record(struct node *n, const struct hf_record *r)
{
	if (n->alone_until)
		return;
	if (is_cut_off(n))
		*add_message(NULL) = (struct message){ .to = n, .record = *r };
	else if (has_agent(n))
		hf_sharing_import(&n->flows->sharing, r, hf_stamp_age(r->stamp, STAMP_NOW));
}

bool hf_sync_client_export(struct hf_sync_client *client, const struct hf_record *record,
			   struct hf_age age)
{
	add_message(client->callbacks.context)->record =
		(struct hf_record){ record->key, record->backend, hf_stamp_before(STAMP_NOW, age) };
	return true;
}

void hf_sync_client_query(struct hf_sync_client *client, const struct hf_flow_query *query)
{
	if (client->status.connected)
		add_message(client->callbacks.context)->question = *query;
}

bool hf_sync_client_flush(struct hf_sync_client *client)
{
	return client->status.connected;
}

static void take_record(struct node *from, const struct hf_record *r)
{
	struct hf_record *held = &store[tuple_of(r->key)];
	bool *is_disputed = &disputed[tuple_of(r->key)];
	bool tells_all = is_alive(held) && held->backend != r->backend;

	trace(tuple_of(r->key), "node %u exports state %u, %d s old", host_of_node(from),
	      (unsigned int)(r->key & HF_RECORD_STATE_MASK),
	      (int)(hf_stamp_age(r->stamp, STAMP_NOW).tenths / HF_STAMPS_PER_SECOND));
	*is_disputed = tells_all || (*is_disputed && is_alive(held));
	if (!hf_record_is_newer(r, held)) {
		if (hf_record_corrects(held, r))
			deliver_record(from, held);
		return;
	}
	*held = *r;
	if (*is_disputed && !hf_record_is_silent(r, hf_stamp_age(r->stamp, STAMP_NOW))) {
		*is_disputed = false;
		tells_all = true;
	}
	for (struct node *n = w.nodes; n < w.nodes + w.node_count; n++)
		if (tells_all || owns(n, r->key))
			deliver_record(n, r);
}

static bool is_sure(const struct node *from)
{
	for (const struct node *n = w.nodes;
	     w.has_node_without_lbnode && n < w.nodes + w.node_count; n++)
		if (n->state != NODE_OFF && n->tables[AGO(GOSSIP)] != from->tables[AGO(0)])
			return false;
	return w.turn - owners_changed > SECONDS(5);
}

static void answer_question(struct node *from, const struct hf_flow_query *q)
{
	const struct hf_record *held = &store[tuple_of(q->flow_hash)];

	if (is_cut_off(from))
		hf_flows_on_unknown(from->flows, q, false);
	else if (is_alive(held) && !q->is_client)
		hf_sharing_on_reply(&from->flows->sharing, held, hf_is_retry_after_guess(q));
	else if (!is_alive(held) ||
		 !hf_sharing_on_client_reply(&from->flows->sharing, held,
					     hf_stamp_age(held->stamp, STAMP_NOW)))
		hf_flows_on_unknown(from->flows, q, is_sure(from));
}

static void send_owners(struct node *n)
{
	static struct hf_cluster next;

	news.self = host_of_node(n);
	must(!hf_cluster_build(&next, &news, &n->maps.cluster), "the table of nodes is valid");
	next.hop_key_count = 1;
	for (uint32_t i = 1; i < HF_MAX_PEERS; i++)
		next.peer[i].nexthop = next.peer[i].identity;
	n->maps.cluster = next;
	n->maps.nodes_changed = NOW;
	hf_flows_set_cluster(n->flows, &news, &next);
	hf_pools_set_nodes(n->pools, &news, NOW);
}

/* By rendezvous hashing. Returns UINT16_MAX if no node is left. */
static uint16_t choose_owner(uint32_t shard, uint16_t except)
{
	uint16_t best = UINT16_MAX;

	for (uint32_t i = 0; i < w.node_count; i++)
		if (w.nodes[i].is_owner && i != except &&
		    (best == UINT16_MAX ||
		     hf_hash_mix64(shard << 16 | i) > hf_hash_mix64(shard << 16 | best)))
			best = i;
	return best;
}

static void hand_over(uint16_t before[HF_SHARDS][OWNERS])
{
	for (const struct hf_record *r = store; r < store + RECORDS; r++)
		for (int rank = 0; is_alive(r) && rank < OWNERS; rank++) {
			const uint32_t shard = hf_shard_of(r->key), owner = owners[shard][rank];

			if (owner != UINT16_MAX && owner != before[shard][0] &&
			    owner != before[shard][1])
				deliver_record(&w.nodes[owner], r);
		}
}

static void change_owners(void)
{
	uint16_t before[HF_SHARDS][OWNERS];
	struct hf_shard_set lost = { { 0 } };

	memcpy(before, owners, sizeof(before));
	news.epoch++;
	for (uint32_t shard = 0; shard < HF_SHARDS; shard++) {
		owners[shard][0] = choose_owner(shard, UINT16_MAX);
		owners[shard][1] = choose_owner(shard, owners[shard][0]);
		for (int rank = 0; rank < OWNERS; rank++)
			if (before[shard][rank] != UINT16_MAX &&
			    news.node[before[shard][rank]].gone)
				hf_shard_set_add(&lost, shard);
	}
	for (struct node *n = w.nodes; n < w.nodes + w.node_count; n++) {
		if (!has_agent(n) || !gossips(n))
			continue;
		send_owners(n);
		hf_sharing_reexport(&n->flows->sharing, &lost);
		hf_sharing_tables_changed(&n->flows->sharing);
	}
	hand_over(before);
	owners_changed = w.turn;
}

void start_gossip(void)
{
	memset(store, 0, sizeof(store));
	memset(owners, 0xff, sizeof(owners));
	message_count = 0;
	news = (struct hf_cluster_report){ .node_count = w.node_count,
					   .replicas = OWNERS,
					   .owners = owners[0] };
	for (uint32_t i = 0; i < w.node_count; i++)
		news.node[i] = (struct hf_reported_node){
			.id = BACKENDS + i,
			.config_digest = 1,
			.address = { .family = 4, .word = { ADDRESS_OF(BACKENDS + i) } },
		};
}

void connect_to_syncd(struct node *n)
{
	if (n->alone_until)
		return;
	n->sync.callbacks.context = n;
	n->sync.status.has_other_owners = w.node_count > 1;
	n->sync.status.connected = n->flows->sharing.can_export = true;
	n->flows->sharing.do_all_nodes_have_lbnode = true;
	send_owners(n);
	hf_sharing_reexport(&n->flows->sharing, &hf_all_shards);
	for (const struct hf_record *r = store; r < store + RECORDS; r++)
		if (is_alive(r) && owns(n, r->key))
			deliver_record(n, r);
}

/* All at once, so that all records are lost. */
void restart_syncds(void)
{
	memset(store, 0, sizeof(store));
	news.epoch++;
	owners_changed = w.turn;
	for (struct node *n = w.nodes; n < w.nodes + w.node_count; n++)
		if (has_agent(n))
			connect_to_syncd(n);
}

/* Records are repeated until they arrive, unless their sender dies. */
static void carry_message(const struct message *m)
{
	const struct hf_record *held = m->to ? &store[tuple_of(m->record.key)] : NULL;

	if (held)
		deliver_record(m->to, hf_record_is_newer(held, &m->record) ? held : &m->record);
	else if (m->record.backend && is_cut_off(m->from))
		*add_message(m->from) = *m;
	else if (m->record.backend)
		take_record(m->from, &m->record);
	else if (has_agent(m->from))
		answer_question(m->from, &m->question);
}

static void carry_messages(void)
{
	const uint32_t count = message_count;

	for (uint32_t i = 0; i < count; i++)
		carry_message(&messages[i]);
	message_count -= count;
	memmove(messages, messages + count, message_count * sizeof(*messages));
}

void run_gossip(void)
{
	bool has_changed = false;

	for (uint32_t i = 0; i < w.node_count; i++) {
		struct node *n = &w.nodes[i];

		if (w.turn - n->since != GOSSIP || n->alone_until)
			continue;
		n->is_owner = n->state == NODE_UP;
		news.node[i].gone = n->state == NODE_OFF;
		news.node[i].ready = n->state != NODE_OFF;
		has_changed = true;
	}
	if (has_changed)
		change_owners();
	carry_notices();
	carry_messages();
}
