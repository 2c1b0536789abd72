// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/announce/lease_client.h"

#include <errno.h>
#include <stdlib.h>
#include <time.h>

#include "lib/base/log.h"
#include "lib/base/time.h"
#include "lib/socket/seqpacket.h"
#include "lib/version.h"
#include "proto/bgp.pb-c.h"

#define VIPS_A_PACKET 512
#define RENEW_MS      1000
#define RENEWALS      4	   /* in a lease's life: three may get lost */
#define GATHER_MS     5	   /* changes within this time are sent together */
#define END_MS	      2000 /* how long lbbgp has to withdraw all VIPs */

static void on_lease_timer(uv_timer_t *timer);

static void set_lease_timer(struct hf_lease_client *c, uint64_t ms)
{
	uv_timer_start(&c->timer, on_lease_timer, ms, 0);
}

static void fill_speakers(Holdfast__Lease *body, const struct hf_speakers *speakers)
{
	static Holdfast__LeaseNode node[HF_MAX_PEERS], *list[HF_MAX_PEERS];

	for (uint32_t i = 0; i < speakers->count; i++) {
		const struct hf_speaker *s = &speakers->speaker[i];

		holdfast__lease_node__init(&node[i]);
		node[i].id = s->id;
		node[i].weight = s->weight;
		node[i].config = s->config;
		node[i].lacks = s->lacks;
		list[i] = &node[i];
	}
	body->self = speakers->self;
	body->nodes = list;
	body->n_nodes = speakers->count;
}

static void fill_vip(Holdfast__LeaseVip *to, const struct hf_lease_vip *vip)
{
	holdfast__lease_vip__init(to);
	to->address.data = (uint8_t *)vip->vips.address.word;
	to->address.len = hf_address_length(vip->vips.address.family);
	to->length = vip->vips.length;
	to->usable = vip->usable;
	to->reachable = vip->reachable;
	to->needed = vip->needed;
	to->nodes = vip->nodes;
	to->leaving = vip->leaving;
	to->is_cut_off = vip->is_cut_off;
	to->open = vip->open;
	to->ways = vip->ways;
	to->decision = vip->drain.version;
	to->is_drained = vip->drain.is_drained;
	to->service = (char *)vip->service;
}

static bool send_vips(struct hf_lease_client *c, const struct hf_lease *lease, uint32_t from)
{
	static Holdfast__LeaseVip vips[VIPS_A_PACKET], *list[VIPS_A_PACKET];
	Holdfast__ToBgp message = HOLDFAST__TO_BGP__INIT;
	Holdfast__Lease body = HOLDFAST__LEASE__INIT;
	uint32_t count = 0;

	for (; count < VIPS_A_PACKET && from + count < lease->count; count++) {
		fill_vip(&vips[count], &lease->vips[from + count]);
		list[count] = &vips[count];
	}
	body.program = "lbnode " HF_VERSION;
	body.first = !from;
	if (body.first)
		fill_speakers(&body, &c->speakers);
	body.last = from + count == lease->count;
	body.ready = lease->ready;
	body.why_not = (char *)lease->why_not;
	body.draining = lease->draining;
	body.is_forced = lease->is_forced;
	body.has_decisions = true;
	body.interfaces = lease->interfaces;
	body.n_interfaces = lease->interface_count;
	body.sent_ms = hf_now().ms;
	body.vips = list;
	body.n_vips = count;
	message.body_case = HOLDFAST__TO_BGP__BODY_LEASE;
	message.lease = &body;
	return hf_client_send(c->client, &message.base) == 0;
}

static bool send_lease(struct hf_lease_client *c, const struct hf_lease *lease)
{
	uint32_t from = 0;

	do {
		if (!send_vips(c, lease, from))
			return false;
		from += VIPS_A_PACKET;
	} while (from < lease->count);
	return true;
}

static void on_lease_timer(uv_timer_t *timer)
{
	struct hf_lease_client *c = timer->data;
	int64_t renew = c->lease_time.ms / RENEWALS;
	struct hf_lease lease;

	set_lease_timer(c, renew < RENEW_MS ? renew : RENEW_MS);
	if (!c->ask(c->context, &lease))
		return;
	if (!c->client)
		c->hear(c->context,
			(struct hf_lease_answer){ .can_announce = lease.ready && !lease.draining });
	if (c->connected)
		c->holds_until.ms = hf_now().ms + c->lease_time.ms;
	/* If the lease can't be sent now, it is sent again on the next connection. */
	if (c->connected && !send_lease(c, &lease))
		hf_client_hang_up(c->client, -EAGAIN);
	free(lease.vips);
}

static void on_lbbgp_connected(void *context, const Holdfast__NodeHello *hello)
{
	struct hf_lease_client *c = context;

	(void)hello;
	c->connected = true;
	set_lease_timer(c, 0);
}

static void on_lbbgp_gone(void *context, int err)
{
	struct hf_lease_client *c = context;

	if (c->connected)
		hf_notice("lost the connection to lbbgp: %s", hf_seqpacket_why(err));
	c->connected = c->heard = false;
	c->hear(c->context, (struct hf_lease_answer){ .can_announce = false });
	/* No lbbgp has ever run: even after it has ended, its socket stays there. */
	if (err == -ENOENT)
		c->holds_until.ms = 0;
}

/* Of several answers the last one counts. */
static void take_from_lbbgp(void *context, const ProtobufCMessage *message)
{
	const Holdfast__FromBgp *m = (const Holdfast__FromBgp *)message;
	struct hf_lease_client *c = context;

	c->heard = m->body_case == HOLDFAST__FROM_BGP__BODY_TAKEN;
	if (!c->heard) {
		hf_client_hang_up(c->client, -EBADMSG);
		return;
	}
	c->withdrawn = m->taken->withdrawn;
	c->is_needed = m->taken->is_needed;
	c->hear(c->context,
		(struct hf_lease_answer){ m->taken->can_announce, m->taken->lacks,
					  m->taken->open_links, m->taken->n_open_links });
}

void hf_lease_client_start(struct hf_lease_client *c, uv_loop_t *loop, const char *instance,
			   hf_lease_ask ask, hf_lease_hear hear, void *context)
{
	c->instance = instance;
	c->ask = ask;
	c->hear = hear;
	c->context = context;
	uv_timer_init(loop, &c->timer);
	c->timer.data = c;
}

static void end_lease(struct hf_lease_client *c)
{
	hf_client_delete(c->client);
	c->client = NULL;
	c->connected = c->heard = false;
	c->lease_time.ms = 0;
}

void hf_lease_client_set_life(struct hf_lease_client *c, struct hf_ms life, bool has_lbbgp)
{
	static const struct hf_client_calls from_lbbgp = {
		.connected = on_lbbgp_connected,
		.take = take_from_lbbgp,
		.gone = on_lbbgp_gone,
	};

	if (!has_lbbgp)
		end_lease(c);
	if (!life.ms) {
		uv_timer_stop(&c->timer);
		return;
	}
	/* The former lbnode may have renewed it a moment ago. */
	if (has_lbbgp && !c->client) {
		c->holds_until.ms = hf_now().ms + life.ms;
		c->client = hf_client_new(c->timer.loop, HOLDFAST__PROGRAM__PROGRAM_LBBGP,
					  c->instance, &from_lbbgp, c);
	}
	c->lease_time = life;
	set_lease_timer(c, 0);
}

void hf_lease_client_set_speakers(struct hf_lease_client *c, const struct hf_cluster_news *news)
{
	if (hf_lease_take_speakers(&c->speakers, news) < 0)
		hf_error("no memory for the nodes that can announce VIPs; the former ones count");
	hf_lease_client_changed(c);
}

void hf_lease_client_changed(struct hf_lease_client *c)
{
	if ((c->connected || (!c->client && c->lease_time.ms)) &&
	    uv_timer_get_due_in(&c->timer) > GATHER_MS)
		set_lease_timer(c, GATHER_MS);
}

void hf_lease_client_stop(struct hf_lease_client *c)
{
	end_lease(c);
	hf_speakers_free(&c->speakers);
	uv_close((uv_handle_t *)&c->timer, NULL);
}

bool hf_lease_client_is_withdrawn(const struct hf_lease_client *c)
{
	return !c->client || (c->heard ? c->withdrawn : hf_now().ms >= c->holds_until.ms);
}

static bool serve_nothing(void *context, struct hf_lease *lease)
{
	(void)context;
	*lease = (struct hf_lease){ .why_not = "lbnode --detach has ended the data plane" };
	return true;
}

static void ignore(void *context, struct hf_lease_answer answer)
{
	(void)context;
	(void)answer;
}

void hf_lease_end(const char *instance)
{
	const struct timespec routers = { .tv_sec = 1 };
	struct hf_lease_client c = { .client = NULL };
	int64_t until = hf_now().ms + END_MS;
	bool announced = false;
	uv_loop_t loop;

	if (uv_loop_init(&loop) < 0)
		return;
	hf_lease_client_start(&c, &loop, instance, serve_nothing, ignore, NULL);
	hf_lease_client_set_life(&c, HF_MS(END_MS), true);
	while (!hf_lease_client_is_withdrawn(&c) && hf_now().ms < until) {
		uv_run(&loop, UV_RUN_ONCE);
		announced |= c.heard && !c.withdrawn;
		if (c.heard)
			hf_lease_client_changed(&c);
	}
	hf_lease_client_stop(&c);
	uv_run(&loop, UV_RUN_DEFAULT);
	uv_loop_close(&loop);
	/* BIRD has withdrawn the VIPs, but routers keep sending for a moment, and a kernel without
	 * the data plane would reset these connections. */
	if (announced)
		nanosleep(&routers, NULL);
}
