// SPDX-License-Identifier: BSD-2-Clause
#include "syncd/node_socket.h"

#include <errno.h>
#include <stdlib.h>

#include "lib/base/format.h"
#include "lib/base/lateness.h"
#include "lib/base/log.h"
#include "lib/daemon/log_message.h"
#include "syncd/node_client.h"
#include "syncd/node_input.h"
#include "syncd/node_message.h"

/* How long this node remains an owner of flow records after lbnode disconnects. lbnode may only be
 * restarting, while its data plane keeps forwarding. */
#define GRACE_MS 10000

static void set_serving(struct hf_node_socket *n, const Holdfast__NodeHello *hello, bool serving)
{
	const struct hf_member_facts *f = &n->syncd->sync->self->facts;

	hf_sync_set_self(n->syncd->sync, hello ? hello->config : f->config,
			 hello ? hello->tables : f->tables, f->weight, serving, hf_now_us());
}

static void on_grace_timer(uv_timer_t *timer)
{
	struct hf_node_socket *n = timer->data;
	struct hf_ms now = hf_us_to_ms(hf_now_us());

	/* If the timer fired late because syncd was stalled, wait a little longer: lbnode's new
	 * connection may be waiting to be accepted. */
	n->grace_until = hf_deadline_extend_if_late(n->grace_until, n->grace_until, now);
	if (n->grace_until.ms > now.ms) {
		uv_timer_start(timer, on_grace_timer, n->grace_until.ms - now.ms, 0);
		return;
	}
	hf_warning("lbnode has not come back for %d s: this node owns no records until it does",
		   GRACE_MS / 1000);
	set_serving(n, NULL, false);
}

static void on_client_gone(void *context, struct hf_connection *connection, const char *reason)
{
	struct hf_node_socket *n = context;
	struct hf_node_client *c = connection->data;

	if (!c)
		return;
	hf_calls_cancel(&n->calls, connection);
	for (int i = 0; i < HF_LOOKUPS; i++)
		if (n->lookups[i].client == c)
			n->lookups[i].client = NULL;
	if (n->lbnode == c) {
		n->lbnode = NULL;
		hf_notice("lost the connection to lbnode: %s", reason);
		n->grace_until.ms = hf_us_to_ms(hf_now_us()).ms + GRACE_MS;
		uv_timer_start(&n->grace, on_grace_timer, GRACE_MS, 0);
	}
	hf_record_outbox_clear(&c->outbox);
	free(c);
	connection->data = NULL;
}

static bool on_client_connected(void *context, struct hf_connection *connection)
{
	struct hf_node_socket *n = context;
	struct hf_node_client *c = calloc(1, sizeof(*c));

	if (!c)
		return false;
	c->connection = connection;
	c->syncd = n->syncd;
	c->hello_due = true;
	connection->data = c;
	return true;
}

void hf_node_socket_flush(struct hf_node_socket *n)
{
	for (struct hf_connection *c = n->server->connections; c; c = c->next) {
		hf_node_client_flush(c->data);
		hf_connection_watch_writable(c, hf_node_client_is_due(c->data));
	}
}

static void apply_node_state(struct hf_node_socket *n, const Holdfast__NodeHello *hello)
{
	hf_sync_set_homes(n->syncd->sync, hello->homes, hf_now_us());
	set_serving(n, hello, hello->serving);
	hf_sync_set_can_announce(n->syncd->sync, hello->can_announce, hello->lacks, hf_now_us());
}

static bool handle_hello(struct hf_node_socket *n, struct hf_node_client *c,
			 const Holdfast__NodeHello *hello)
{
	char program[HF_NODE_PROGRAM_TEXT];

	hf_node_read_program(hello, program);
	if (hello->protocol != HF_NODE_PROTOCOL) {
		hf_error("%s speaks protocol %u, this syncd %d: upgrade the older of the two",
			 program, hello->protocol, HF_NODE_PROTOCOL);
		return false;
	}
	if (n->lbnode && n->lbnode != c)
		hf_connection_close(n->lbnode->connection, "replaced by a newer connection");
	uv_timer_stop(&n->grace);
	hf_info("%s is connected%s", program, hello->serving ? "" : ", and does not serve yet");
	n->lbnode = c;
	hf_node_client_set_lbnode(c);
	apply_node_state(n, hello);
	return true;
}

static bool handle_export(struct hf_node_client *c, const Holdfast__Export *message)
{
	int count = hf_node_apply_export(c->syncd->sync, message, hf_now_us());

	if (count < 0)
		return false;
	c->credit -= (uint32_t)count < c->credit ? (uint32_t)count : c->credit;
	return true;
}

static void send_lookup_result(struct hf_node_client *c, uint32_t ticket,
			       const struct hf_record *records, uint32_t count, bool is_complete)
{
	struct hf_stamp now = hf_stamp_at(c->syncd->sync, hf_now_us());
	Holdfast__Told body = HOLDFAST__TOLD__INIT;
	uint8_t packed[HF_PACKED_SIZE(HF_SYNC_LOOKUP_MAX)];

	body.ticket = ticket;
	body.all = is_complete;
	body.packed.data = packed;
	body.packed.len = hf_records_pack(records, count, now, packed);
	hf_connection_send_body(c->connection, &body.base);
}

/* Looks flows up for a client. If the core has too many look-ups open, answers at once without any
 * records. */
static bool handle_lookup(struct hf_node_socket *n, struct hf_node_client *c,
			  const Holdfast__Ask *message)
{
	struct hf_client_lookup *lookup = n->lookups;
	uint64_t hashes[HF_SYNC_LOOKUP_MAX];
	int count = hf_node_read_lookup(message, hashes);

	if (count < 0)
		return false;
	while (lookup < n->lookups + HF_LOOKUPS && lookup->client)
		lookup++;
	if (lookup < n->lookups + HF_LOOKUPS) {
		*lookup = (struct hf_client_lookup){ c, ++n->next_ticket, message->ticket };
		if (hf_sync_lookup(n->syncd->sync, hashes, count, lookup->core_ticket,
				   hf_now_us()) == 0)
			return true;
		lookup->client = NULL;
	}
	send_lookup_result(c, message->ticket, NULL, 0, false);
	return true;
}

static void send_done(struct hf_node_client *c, const char *error)
{
	Holdfast__Done body = HOLDFAST__DONE__INIT;

	body.error = (char *)error;
	hf_connection_send_body(c->connection, &body.base);
}

/* Removes a dead node from the member table, for an operator. Returns an error text, or "" on
 * success. */
static const char *forget_node(struct hf_sync *sync, const Holdfast__Forget *forget)
{
	int err = hf_sync_forget(sync, forget->name, hf_now_us());

	if (err == -EBUSY)
		return "it is alive: only a node that is gone can be forgotten";
	if (err == -EAGAIN)
		return "its flows are still being handed over: try again in half a minute";
	hf_log_change(HF_LOG_NOTICE, HF_FORMAT("forgot %s", forget->name), forget->author, "");
	return "";
}

static bool handle_message(void *context, struct hf_connection *from,
			   const ProtobufCMessage *message)
{
	const Holdfast__ToSync *m = (const Holdfast__ToSync *)message;
	struct hf_node_socket *n = context;
	struct hf_node_client *c = from->data;

	switch (m->body_case) {
	case HOLDFAST__TO_SYNC__BODY_HELLO:
		return handle_hello(n, c, m->hello);
	case HOLDFAST__TO_SYNC__BODY_STATE:
		if (c->is_lbnode)
			apply_node_state(n, m->state);
		return c->is_lbnode;
	case HOLDFAST__TO_SYNC__BODY_EXPORT:
		return c->is_lbnode && handle_export(c, m->export);
	case HOLDFAST__TO_SYNC__BODY_POST:
		return c->is_lbnode &&
		       hf_node_apply_publish(n->syncd->sync, m->post, hf_now_us()) == 0;
	case HOLDFAST__TO_SYNC__BODY_ASK:
		return handle_lookup(n, c, m->ask);
	case HOLDFAST__TO_SYNC__BODY_STATUS:
		hf_node_send_status(from, n->syncd, n->lbnode != NULL, hf_now_us());
		return true;
	case HOLDFAST__TO_SYNC__BODY_CALL:
		hf_calls_start(&n->calls, m->call, from);
		return true;
	case HOLDFAST__TO_SYNC__BODY_LOG:
		hf_log_send_lines(m->log->after, from);
		return true;
	case HOLDFAST__TO_SYNC__BODY_RELOAD:
	case HOLDFAST__TO_SYNC__BODY_TRIAL:
		send_done(c, n->syncd->reload(n->syncd,
					      m->body_case == HOLDFAST__TO_SYNC__BODY_TRIAL));
		return true;
	case HOLDFAST__TO_SYNC__BODY_FORGET:
		send_done(c, forget_node(n->syncd->sync, m->forget));
		return true;
	case HOLDFAST__TO_SYNC__BODY__NOT_SET:
	default: /* a message of a later version */
		return true;
	}
}

static void refuse_message(void *context, struct hf_connection *from,
			   const ProtobufCMessage *message)
{
	static const char reason[] =
		"permission denied: members of the group holdfast can't change anything; use sudo";
	const Holdfast__ToSync *m = (const Holdfast__ToSync *)message;

	(void)context;
	if (m->body_case == HOLDFAST__TO_SYNC__BODY_CALL)
		hf_calls_refuse(from, m->call->ticket, reason);
	else
		send_done(from->data, reason);
}

int hf_node_socket_open(struct hf_node_socket *n, struct hf_syncd *syncd)
{
	static const struct hf_server_callbacks server_calls = {
		.on_message = handle_message,
		.on_forbidden = refuse_message,
		.on_connect = on_client_connected,
		.on_disconnect = on_client_gone,
	};
	int err;

	n->syncd = n->calls.syncd = syncd;
	err = hf_server_open(&n->server, HOLDFAST__PROGRAM__PROGRAM_SYNCD, syncd->instance,
			     &server_calls, n);
	if (err)
		return err;
	uv_timer_init(&syncd->loop, &n->grace);
	n->grace.data = n;
	hf_server_start(n->server, &syncd->loop);
	return 0;
}

static void on_core_owners(void *nodes)
{
	struct hf_node_socket *n = nodes;

	if (n->lbnode)
		n->lbnode->owners_due = true;
}

/* The Owners message also has the state of all members, this node's readiness and the cluster's
 * clock, so it must be sent again when one of these changes. */
static void on_core_event(void *nodes, const struct hf_event *event)
{
	struct hf_node_socket *n = nodes;

	hf_log_event(n->syncd->sync, event);
	if (event->member || event->kind == HF_EVENT_READINESS || event->kind == HF_EVENT_CLOCK_SET)
		on_core_owners(n);
}

static void on_core_record(void *nodes, const struct hf_record *record)
{
	struct hf_node_socket *n = nodes;

	if (n->lbnode)
		hf_record_outbox_add(&n->lbnode->outbox, record);
}

static void on_core_kv_entry(void *nodes, const struct hf_kv_entry *entry)
{
	struct hf_node_socket *n = nodes;

	if (n->lbnode)
		hf_node_client_send_kv(n->lbnode, entry);
}

static void on_core_export_again(void *nodes, const struct hf_shard_set *shards)
{
	struct hf_node_socket *n = nodes;

	if (!n->lbnode)
		return;
	for (uint32_t i = 0; i < HF_SHARDS / 64; i++)
		n->lbnode->export_again.word[i] |= shards->word[i];
	n->lbnode->export_again_due = true;
}

static void on_core_lookup_done(void *nodes, uint32_t ticket, const struct hf_record *records,
				uint32_t count, bool is_complete)
{
	struct hf_node_socket *n = nodes;

	for (int i = 0; i < HF_LOOKUPS; i++) {
		struct hf_client_lookup *lookup = &n->lookups[i];

		if (!lookup->client || lookup->core_ticket != ticket)
			continue;
		send_lookup_result(lookup->client, lookup->ticket, records, count, is_complete);
		lookup->client = NULL;
	}
}

struct hf_sync_output hf_node_socket_output(struct hf_node_socket *n)
{
	return (struct hf_sync_output){
		.node = n,
		.event = on_core_event,
		.lookup_done = on_core_lookup_done,
		.record = on_core_record,
		.kv_entry = on_core_kv_entry,
		.owners_changed = on_core_owners,
		.export_again = on_core_export_again,
	};
}
