// SPDX-License-Identifier: BSD-2-Clause
/*
 * lbnode's connection to lbbgp, the daemon that controls BIRD. Sends lbbgp the lease: the VIPs that
 * this node can serve, valid for a limited time. Renews the lease on a timer, and passes lbbgp's
 * replies to a callback. The messages are in proto/bgp.proto.
 *
 * A node that announces only by ARP has no lbbgp, and `connection` is NULL. It still builds leases,
 * because the callback that builds them also updates the ARP announcements.
 */
#include "lbnode/announce/lease_client.h"

#include <errno.h>
#include <stdlib.h>
#include <time.h>

#include "lib/base/log.h"
#include "lib/base/time.h"
#include "lib/socket/seqpacket.h"
#include "lib/version.h"
#include "proto/bgp.pb-c.h"

#define VIPS_PER_MESSAGE      512
#define MAX_RENEW_INTERVAL_MS 1000
#define RENEWALS_PER_LEASE    4	   /* the lease survives the loss of three renewals in a row */
#define COALESCE_MS	      5	   /* changes within this time are sent together */
#define WITHDRAW_TIMEOUT_MS   2000 /* how long lbbgp has to withdraw all VIPs */

static void on_lease_timer(uv_timer_t *timer);

static void set_lease_timer(struct hf_lease_client *c, uint64_t ms)
{
	uv_timer_start(&c->timer, on_lease_timer, ms, 0);
}

/* Adds the speakers (the nodes that can announce VIPs) to the message. */
static void fill_speakers(Holdfast__Lease *body, const struct hf_speakers *speakers)
{
	static Holdfast__LeaseNode node[HF_MAX_PEERS], *list[HF_MAX_PEERS];

	for (uint32_t i = 0; i < speakers->count; i++) {
		const struct hf_speaker *s = &speakers->speaker[i];

		holdfast__lease_node__init(&node[i]);
		node[i].id = s->id;
		node[i].weight = s->weight;
		node[i].config = s->config;
		node[i].lacks = s->missing_vips;
		list[i] = &node[i];
	}
	body->self = speakers->self;
	body->nodes = list;
	body->n_nodes = speakers->count;
}

static void fill_vip(Holdfast__LeaseVip *to, const struct hf_lease_vip *vip)
{
	holdfast__lease_vip__init(to);
	to->address.data = (uint8_t *)vip->prefix.address.word;
	to->address.len = hf_address_length(vip->prefix.address.family);
	to->length = vip->prefix.length;
	to->usable = vip->usable;
	to->reachable = vip->reachable;
	to->needed = vip->needed;
	to->nodes = vip->node_count;
	to->leaving = vip->is_removed;
	to->is_cut_off = vip->is_cut_off || vip->lacks_contact;
	/* The message has other names for some fields: `open` and `ways` count backends, and
	 * `decision` is the version of an operator's drain. */
	to->open = vip->enabled;
	to->ways = vip->resolved;
	to->decision = vip->operator_drain.version;
	to->is_drained = vip->operator_drain.is_drained;
	to->service = (char *)vip->service;
}

/* Sends one message of the lease, with the VIPs from index `first` on. Returns false on failure. */
static bool send_vips(struct hf_lease_client *c, const struct hf_lease *lease, uint32_t first)
{
	static Holdfast__LeaseVip vips[VIPS_PER_MESSAGE], *list[VIPS_PER_MESSAGE];
	Holdfast__ToBgp message = HOLDFAST__TO_BGP__INIT;
	Holdfast__Lease body = HOLDFAST__LEASE__INIT;
	uint32_t count = 0;

	for (; count < VIPS_PER_MESSAGE && first + count < lease->count; count++) {
		fill_vip(&vips[count], &lease->vips[first + count]);
		list[count] = &vips[count];
	}
	body.program = "lbnode " HF_VERSION;
	body.first = !first;
	if (body.first)
		fill_speakers(&body, &c->speakers);
	body.last = first + count == lease->count;
	body.ready = lease->ready;
	body.why_not = (char *)lease->not_ready_reason;
	body.draining = lease->draining;
	body.is_forced = lease->is_forced;
	body.is_alone = lease->is_alone;
	body.has_decisions = true;
	body.interfaces = lease->interfaces;
	body.n_interfaces = lease->interface_count;
	body.sent_ms = hf_now().ms;
	body.vips = list;
	body.n_vips = count;
	message.body_case = HOLDFAST__TO_BGP__BODY_LEASE;
	message.lease = &body;
	return hf_client_send(c->connection, &message.base) == 0;
}

static bool send_lease(struct hf_lease_client *c, const struct hf_lease *lease)
{
	uint32_t from = 0;

	do {
		if (!send_vips(c, lease, from))
			return false;
		from += VIPS_PER_MESSAGE;
	} while (from < lease->count);
	return true;
}

static void on_lease_timer(uv_timer_t *timer)
{
	struct hf_lease_client *c = timer->data;
	int64_t interval = c->lease_time.ms / RENEWALS_PER_LEASE;
	struct hf_lease lease;

	set_lease_timer(c, interval < MAX_RENEW_INTERVAL_MS ? interval : MAX_RENEW_INTERVAL_MS);
	if (!c->build_lease(c->context, &lease))
		return;
	/* Without lbbgp, make up its reply. */
	if (!c->connection)
		c->on_reply(c->context,
			    (struct hf_lease_reply){
				    .can_announce = lease.ready && !lease.draining,
				    .missing_vips = hf_lease_missing_vips(lease.vips, lease.count),
			    });
	if (c->connected)
		c->lease_expires.ms = hf_now().ms + c->lease_time.ms;
	/* If the lease can't be sent now, reconnect: each new connection starts with a complete
	 * lease. */
	if (c->connected && !send_lease(c, &lease))
		hf_client_disconnect(c->connection, -EAGAIN);
	free(lease.vips);
}

static void on_lbbgp_connected(void *context, const Holdfast__NodeHello *hello)
{
	struct hf_lease_client *c = context;

	(void)hello;
	c->connected = true;
	set_lease_timer(c, 0);
}

static void on_lbbgp_disconnected(void *context, int err)
{
	struct hf_lease_client *c = context;

	if (c->connected)
		hf_notice("lost the connection to lbbgp: %s", hf_seqpacket_strerror(err));
	c->connected = c->has_reply = false;
	c->on_reply(c->context, (struct hf_lease_reply){ .can_announce = false });
	/* lbbgp's socket file stays after lbbgp exits. So if the file is missing, lbbgp has never
	 * run, and no lease is in effect. */
	if (err == -ENOENT)
		c->lease_expires.ms = 0;
}

/* Handles lbbgp's reply to a lease, the message LeaseTaken. Any other message is a protocol
 * error. */
static void on_lbbgp_message(void *context, const ProtobufCMessage *message)
{
	const Holdfast__FromBgp *m = (const Holdfast__FromBgp *)message;
	struct hf_lease_client *c = context;

	c->has_reply = m->body_case == HOLDFAST__FROM_BGP__BODY_TAKEN;
	if (!c->has_reply) {
		hf_client_disconnect(c->connection, -EBADMSG);
		return;
	}
	c->withdrawn = m->taken->withdrawn;
	c->is_last_announcer = m->taken->is_needed;
	c->on_reply(c->context,
		    (struct hf_lease_reply){ m->taken->can_announce, m->taken->lacks,
					     m->taken->open_links, m->taken->n_open_links });
}

void hf_lease_client_init(struct hf_lease_client *c, uv_loop_t *loop, const char *instance,
			  hf_lease_build_fn build_lease, hf_lease_reply_fn on_reply, void *context)
{
	c->instance = instance;
	c->build_lease = build_lease;
	c->on_reply = on_reply;
	c->context = context;
	uv_timer_init(loop, &c->timer);
	c->timer.data = c;
}

static void disconnect_lbbgp(struct hf_lease_client *c)
{
	hf_client_free(c->connection);
	c->connection = NULL;
	c->connected = c->has_reply = false;
	c->lease_time.ms = 0;
}

void hf_lease_client_configure(struct hf_lease_client *c, struct hf_ms lease_time, bool has_lbbgp)
{
	static const struct hf_client_callbacks callbacks = {
		.on_connect = on_lbbgp_connected,
		.on_message = on_lbbgp_message,
		.on_disconnect = on_lbbgp_disconnected,
	};

	if (!has_lbbgp)
		disconnect_lbbgp(c);
	if (!lease_time.ms) {
		uv_timer_stop(&c->timer);
		return;
	}
	/* Assume that a lease is in effect: the previous lbnode process may have renewed it a
	 * moment ago. */
	if (has_lbbgp && !c->connection) {
		c->lease_expires.ms = hf_now().ms + lease_time.ms;
		c->connection = hf_client_new(c->timer.loop, HOLDFAST__PROGRAM__PROGRAM_LBBGP,
					      c->instance, &callbacks, c);
	}
	c->lease_time = lease_time;
	set_lease_timer(c, 0);
}

void hf_lease_client_set_speakers(struct hf_lease_client *c, const struct hf_cluster_report *report)
{
	if (hf_lease_update_speakers(&c->speakers, report) < 0)
		hf_error("no memory for the nodes that can announce VIPs; the former ones count");
	hf_lease_client_renew_soon(c);
}

void hf_lease_client_renew_soon(struct hf_lease_client *c)
{
	if ((c->connected || (!c->connection && c->lease_time.ms)) &&
	    uv_timer_get_due_in(&c->timer) > COALESCE_MS)
		set_lease_timer(c, COALESCE_MS);
}

void hf_lease_client_stop(struct hf_lease_client *c)
{
	disconnect_lbbgp(c);
	hf_speakers_free(&c->speakers);
	uv_close((uv_handle_t *)&c->timer, NULL);
}

/* Returns whether BIRD announces no VIP of this node. Without a reply from lbbgp, that is certain
 * only once the last lease has expired. */
bool hf_lease_client_is_withdrawn(const struct hf_lease_client *c)
{
	return !c->connection || (c->has_reply ? c->withdrawn : hf_now().ms >= c->lease_expires.ms);
}

static bool build_empty_lease(void *context, struct hf_lease *lease)
{
	(void)context;
	*lease =
		(struct hf_lease){ .not_ready_reason = "lbnode --detach has ended the data plane" };
	return true;
}

static void ignore_reply(void *context, struct hf_lease_reply reply)
{
	(void)context;
	(void)reply;
}

/* Sends empty leases, in an event loop of its own, until lbbgp reports that all VIPs are withdrawn.
 * Runs before the data plane is removed. */
void hf_lease_withdraw_all(const char *instance)
{
	const struct timespec convergence_time = { .tv_sec = 1 };
	struct hf_lease_client c = { .connection = NULL };
	int64_t deadline = hf_now().ms + WITHDRAW_TIMEOUT_MS;
	bool was_announced = false;
	uv_loop_t loop;

	if (uv_loop_init(&loop) < 0)
		return;
	hf_lease_client_init(&c, &loop, instance, build_empty_lease, ignore_reply, NULL);
	hf_lease_client_configure(&c, HF_MS(WITHDRAW_TIMEOUT_MS), true);
	while (!hf_lease_client_is_withdrawn(&c) && hf_now().ms < deadline) {
		uv_run(&loop, UV_RUN_ONCE);
		was_announced |= c.has_reply && !c.withdrawn;
		if (c.has_reply)
			hf_lease_client_renew_soon(&c);
	}
	hf_lease_client_stop(&c);
	uv_run(&loop, UV_RUN_DEFAULT);
	uv_loop_close(&loop);
	/* BIRD has withdrawn the VIPs, but routers keep sending their packets here for a moment.
	 * Keep the data plane for that long, since the kernel would answer the packets with
	 * resets. */
	if (was_announced)
		nanosleep(&convergence_time, NULL);
}
