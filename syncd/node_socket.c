// SPDX-License-Identifier: BSD-2-Clause
#include "syncd/node_socket.h"

#include <errno.h>
#include <stdlib.h>

#include "lib/base/lateness.h"
#include "lib/base/log.h"
#include "lib/daemon/log_message.h"
#include "syncd/node_client.h"
#include "syncd/node_message.h"
#include "syncd/node_take.h"

/* How long this node stays an owner without lbnode, which may be restarting while its data plane
 * keeps forwarding. */
#define GRACE_MS 10000

static void set_serving(struct hf_node_socket *n, const Holdfast__NodeHello *hello, bool serving)
{
	const struct hf_member_facts *f = &n->host->sync->self->facts;

	hf_sync_set_self(n->host->sync, hello ? hello->config : f->config,
			 hello ? hello->tables : f->tables, f->weight, serving, hf_now_us());
}

static void on_grace_over(uv_timer_t *timer)
{
	struct hf_node_socket *n = timer->data;
	struct hf_ms now = hf_us_to_ms(hf_now_us());

	/* If syncd itself was not running, lbnode may have come back in the meantime. */
	n->grace_until = hf_deadline_extend_if_late(n->grace_until, n->grace_until, now);
	if (n->grace_until.ms > now.ms) {
		uv_timer_start(timer, on_grace_over, n->grace_until.ms - now.ms, 0);
		return;
	}
	hf_warning("lbnode has not come back for %d s: this node owns no records until it does",
		   GRACE_MS / 1000);
	set_serving(n, NULL, false);
}

static void on_client_gone(void *context, struct hf_connection *who, const char *why)
{
	struct hf_node_socket *n = context;
	struct hf_node_client *c = who->data;

	if (!c)
		return;
	hf_calls_cancel(&n->calls, who);
	for (int i = 0; i < HF_LOOKUPS; i++)
		if (n->asked[i].client == c)
			n->asked[i].client = NULL;
	if (n->lbnode == c) {
		n->lbnode = NULL;
		hf_notice("lost the connection to lbnode: %s", why);
		n->grace_until.ms = hf_us_to_ms(hf_now_us()).ms + GRACE_MS;
		uv_timer_start(&n->grace, on_grace_over, GRACE_MS, 0);
	}
	free(c);
	who->data = NULL;
}

static bool on_client_came(void *context, struct hf_connection *who)
{
	struct hf_node_socket *n = context;
	struct hf_node_client *c = calloc(1, sizeof(*c));

	if (!c)
		return false;
	c->connection = who;
	c->host = n->host;
	c->hello_due = true;
	who->data = c;
	return true;
}

void hf_node_socket_settle(struct hf_node_socket *n)
{
	for (struct hf_connection *c = n->server->connections; c; c = c->next) {
		hf_node_client_serve(c->data);
		hf_connection_watch_writable(c, hf_node_client_is_due(c->data));
	}
}

static uint32_t find_highest_protocol(const Holdfast__NodeHello *hello)
{
	if (hello->compares_pools)
		return HF_PROTOCOL_COMPARES_POOLS;
	if (hello->shares_ends)
		return HF_PROTOCOL_SHARES_ENDS;
	return hello->homes ? HF_PROTOCOL_SETTLES : HF_SYNC_PROTOCOL;
}

static void take_state(struct hf_node_socket *n, const Holdfast__NodeHello *hello)
{
	hf_sync_set_homes(n->host->sync, hello->homes, find_highest_protocol(hello), hf_now_us());
	set_serving(n, hello, hello->serving);
	hf_sync_set_can_announce(n->host->sync, hello->can_announce, hello->lacks, hf_now_us());
}

static bool greet_lbnode(struct hf_node_socket *n, struct hf_node_client *c,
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
	hf_notice("%s is connected%s", program, hello->serving ? "" : ", and does not serve yet");
	n->lbnode = c;
	hf_node_client_greeted(c);
	take_state(n, hello);
	return true;
}

static bool take_export(struct hf_node_client *c, const Holdfast__Export *message)
{
	int count = hf_node_take_export(c->host->sync, message, hf_now_us());

	if (count < 0)
		return false;
	c->credit -= (uint32_t)count < c->credit ? (uint32_t)count : c->credit;
	return true;
}

static void send_told(struct hf_node_client *c, uint32_t ticket, const struct hf_record *records,
		      uint32_t count, bool all)
{
	struct hf_stamp now = hf_stamp_at(c->host->sync, hf_now_us());
	Holdfast__Told body = HOLDFAST__TOLD__INIT;
	uint8_t packed[HF_PACKED_SIZE(HF_SYNC_LOOKUP_MAX)];

	body.ticket = ticket;
	body.all = all;
	body.packed.data = packed;
	body.packed.len = hf_records_pack(records, count, now, packed);
	hf_connection_send_body(c->connection, &body.base);
}

/* Looks flows up for a client. If the core has too many look-ups open, answers at once without any
 * records. */
static bool look_up_for(struct hf_node_socket *n, struct hf_node_client *c,
			const Holdfast__Ask *message)
{
	struct hf_asked *asked = n->asked;
	uint64_t digests[HF_SYNC_LOOKUP_MAX];
	int count = hf_node_read_ask(message, digests);

	if (count < 0)
		return false;
	while (asked < n->asked + HF_LOOKUPS && asked->client)
		asked++;
	if (asked < n->asked + HF_LOOKUPS) {
		*asked = (struct hf_asked){ c, ++n->next_ticket, message->ticket };
		if (hf_sync_lookup(n->host->sync, digests, count, asked->core_ticket,
				   hf_now_us()) == 0)
			return true;
		asked->client = NULL;
	}
	send_told(c, message->ticket, NULL, 0, false);
	return true;
}

static void tell_done(struct hf_node_client *c, const char *error)
{
	Holdfast__Done body = HOLDFAST__DONE__INIT;

	body.error = (char *)error;
	hf_connection_send_body(c->connection, &body.base);
}

/* Returns why the node can't be forgotten, or "". */
static const char *forget_node(struct hf_sync *sync, const Holdfast__Forget *forget)
{
	int err = hf_sync_forget(sync, forget->name, hf_now_us());

	if (err == -EBUSY)
		return "it is alive: only a node that is gone can be forgotten";
	if (err == -EAGAIN)
		return "its flows are still being handed over: try again in half a minute";
	hf_notice("forgot %s, by %s", forget->name, forget->author);
	return "";
}

static bool take_from_program(void *context, struct hf_connection *from,
			      const ProtobufCMessage *message)
{
	const Holdfast__ToSync *m = (const Holdfast__ToSync *)message;
	struct hf_node_socket *n = context;
	struct hf_node_client *c = from->data;

	switch (m->body_case) {
	case HOLDFAST__TO_SYNC__BODY_HELLO:
		return greet_lbnode(n, c, m->hello);
	case HOLDFAST__TO_SYNC__BODY_STATE:
		if (c->is_lbnode)
			take_state(n, m->state);
		return c->is_lbnode;
	case HOLDFAST__TO_SYNC__BODY_EXPORT:
		return c->is_lbnode && take_export(c, m->export);
	case HOLDFAST__TO_SYNC__BODY_POST:
		return c->is_lbnode && hf_node_take_post(n->host->sync, m->post, hf_now_us()) == 0;
	case HOLDFAST__TO_SYNC__BODY_ASK:
		return look_up_for(n, c, m->ask);
	case HOLDFAST__TO_SYNC__BODY_STATUS:
		hf_node_send_status(from, n->host, n->lbnode != NULL, hf_now_us());
		return true;
	case HOLDFAST__TO_SYNC__BODY_CALL:
		hf_calls_make(&n->calls, m->call, from);
		return true;
	case HOLDFAST__TO_SYNC__BODY_LOG:
		hf_log_send_lines(m->log->after, from);
		return true;
	case HOLDFAST__TO_SYNC__BODY_RELOAD:
	case HOLDFAST__TO_SYNC__BODY_TRIAL:
		tell_done(c,
			  n->host->reload(n->host, m->body_case == HOLDFAST__TO_SYNC__BODY_TRIAL));
		return true;
	case HOLDFAST__TO_SYNC__BODY_FORGET:
		tell_done(c, forget_node(n->host->sync, m->forget));
		return true;
	case HOLDFAST__TO_SYNC__BODY__NOT_SET:
	default: /* of a later version */
		return true;
	}
}

static void refuse_program(void *context, struct hf_connection *from,
			   const ProtobufCMessage *message)
{
	static const char why[] =
		"permission denied: members of the group holdfast can't change anything; use sudo";
	const Holdfast__ToSync *m = (const Holdfast__ToSync *)message;

	(void)context;
	if (m->body_case == HOLDFAST__TO_SYNC__BODY_CALL)
		hf_calls_refuse(from, m->call->ticket, why);
	else
		tell_done(from->data, why);
}

int hf_node_socket_open(struct hf_node_socket *n, struct hf_host *host)
{
	static const struct hf_server_callbacks server_calls = {
		.on_message = take_from_program,
		.on_forbidden = refuse_program,
		.on_connect = on_client_came,
		.on_disconnect = on_client_gone,
	};
	int err;

	n->host = n->calls.host = host;
	err = hf_server_open(&n->server, HOLDFAST__PROGRAM__PROGRAM_SYNCD, host->instance,
			     &server_calls, n);
	if (err)
		return err;
	uv_timer_init(&host->loop, &n->grace);
	n->grace.data = n;
	hf_server_start(n->server, &host->loop);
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

	hf_log_event(n->host->sync, event);
	if (event->member || event->kind == HF_EVENT_READINESS || event->kind == HF_EVENT_CLOCK_SET)
		on_core_owners(n);
}

static void on_core_record(void *nodes, const struct hf_record *record)
{
	struct hf_node_socket *n = nodes;

	if (n->lbnode)
		hf_node_keep_add(&n->lbnode->keep, record);
}

static void on_core_notice(void *nodes, const struct hf_notice *notice)
{
	struct hf_node_socket *n = nodes;

	if (n->lbnode)
		hf_node_client_notice(n->lbnode, notice);
}

static void on_core_export_again(void *nodes, const struct hf_shard_set *shards)
{
	struct hf_node_socket *n = nodes;

	if (!n->lbnode)
		return;
	for (uint32_t i = 0; i < HF_SHARDS / 64; i++)
		n->lbnode->again.word[i] |= shards->word[i];
	n->lbnode->again_due = true;
}

static void on_core_told(void *nodes, uint32_t ticket, const struct hf_record *records,
			 uint32_t count, bool all)
{
	struct hf_node_socket *n = nodes;

	for (int i = 0; i < HF_LOOKUPS; i++) {
		struct hf_asked *asked = &n->asked[i];

		if (!asked->client || asked->core_ticket != ticket)
			continue;
		send_told(asked->client, asked->ticket, records, count, all);
		asked->client = NULL;
	}
}

struct hf_sync_output hf_node_socket_output(struct hf_node_socket *n)
{
	return (struct hf_sync_output){
		.node = n,
		.event = on_core_event,
		.lookup_done = on_core_told,
		.record = on_core_record,
		.notice = on_core_notice,
		.owners_changed = on_core_owners,
		.export_again = on_core_export_again,
	};
}
