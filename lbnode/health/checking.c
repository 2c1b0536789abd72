// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/health/checking.h"

#include <errno.h>
#include <sodium.h>
#include <stdlib.h>

#include "lbnode/health/core/failure.h"
#include "lib/base/step.h"
#include "lib/base/time.h"
#include "lib/cluster/stamp.h"

/* The least time between two turns, in ms, so that many targets don't cause many turns. */
#define TURN_EVERY 5
#define SLOTS	   32768

static void on_probe_answer(void *context, bool good, const char *cause,
			    struct hf_reported_weight weight)
{
	struct hf_checking_slot *slot = context;
	struct hf_checking *c = slot->checking;

	slot->probe = NULL;
	if (good)
		hf_health_take_weight(c->health, slot->target, weight, hf_now());
	if (good || cause)
		hf_health_ended(c->health, slot->target, good, cause, hf_now());
	else
		hf_health_lost(c->health, slot->target, hf_now());
	hf_checking_settle(c);
}

/* Returns the address that a probe's socket is connected to. Nothing is sent there, but it needs a
 * route. It is the backend's own address, unless that is NULL, or the VIP has another family; then
 * it is an address that nobody has (RFC 7600, RFC 6666). */
static struct hf_address stand_in(const struct hf_address *backend, const struct hf_address *vip)
{
	struct hf_address nobody = { .family = vip->family };

	if (backend && backend->family == vip->family)
		return *backend;
	hf_address_parse(vip->family == 4 ? "192.0.0.8" : "100::1", &nobody);
	return nobody;
}

/* A pool with a check of its own leaves kube-proxy to that. */
static const char *find_known_failure(const struct hf_config_check *check,
				      enum hf_lbhost_state lbhost)
{
	if (lbhost == HF_LBHOST_SILENT)
		return HF_CAUSE_SILENT " from lbhost through the tunnel";
	if (lbhost == HF_LBHOST_LACKS_PROXY && check->type == HF_CONFIG_CHECK_LBHOST)
		return HF_CAUSE_NO_PROXY;
	return NULL;
}

/* This machine's own packets can't take a tunnel to itself. So its probes go straight to the VIP,
 * but without lbhost they go nowhere.  */
static bool fill_target(const struct hf_checking *c, const struct hf_health_target *t,
			struct hf_probe_target *to)
{
	static const struct hf_config_check handshake = { .type = HF_CONFIG_CHECK_TCP };
	const struct hf_config_check *check = &t->pool->check;
	const enum hf_checked_host host = c->calls.locate(c->calls.context, t->member);

	*to = (struct hf_probe_target){
		.check = check,
		.pool = t->pool->name,
		.backend = t->member->name,
		.address = t->member->address,
		.port = check->port,
		.certificate = c->calls.find_certificate(c->calls.context, t->pool),
	};
	if (hf_health_checks_only_host(t)) {
		to->check = &handshake;
		to->port = check->node_port;
		return true;
	}
	if (check->needs_lbhost) {
		const enum hf_lbhost_state lbhost =
			c->calls.find_lbhost(c->calls.context, t->member);

		if (lbhost == HF_LBHOST_UNKNOWN)
			return false;
		to->known_failure = find_known_failure(check, lbhost);
	}
	if (check->through == HF_CONFIG_THROUGH_TUNNEL) {
		to->vip = &check->vip;
		to->address = check->vip;
	}
	if (check->through != HF_CONFIG_THROUGH_TUNNEL || host == HF_HOST_OWN) {
		if (t->member->port && !check->names_port)
			to->port = t->member->port;
		return true;
	}
	to->address = stand_in(host == HF_HOST_OTHER ? &t->member->address : NULL, &check->vip);
	to->mark = c->calls.mark(c->calls.context, c->last, t->pool, t->member);
	return to->mark;
}

/* Numbers are given in turn, since a closed socket may still send with the mark of its number. */
static uint32_t probe(void *context, uint32_t target)
{
	struct hf_checking *c = context;
	const struct hf_health_target *t = hf_health_target(c->health, target);
	struct hf_checking_slot *slot;
	struct hf_probe_target to;
	uint32_t tries = 0;

	do {
		c->last = c->last % (SLOTS - 1) + 1;
		slot = &c->slots[c->last];
	} while (slot->probe && ++tries < SLOTS);
	if (slot->probe || !fill_target(c, t, &to))
		return 0;
	*slot = (struct hf_checking_slot){ c, target,
					   hf_probe_start(c->prober, &to, on_probe_answer, slot) };
	return slot->probe ? c->last : 0;
}

static struct hf_unfinished cancel_probe(void *context, uint32_t target)
{
	struct hf_checking *c = context;
	struct hf_checking_slot *slot = &c->slots[hf_health_target(c->health, target)->probe];
	const struct hf_unfinished unfinished = hf_probe_cancel(slot->probe);

	slot->probe = NULL;
	return unfinished;
}

static void post(void *context, const struct hf_notice *notice)
{
	struct hf_checking *c = context;

	c->calls.post(c->calls.context, notice);
}

static void changed(void *context)
{
	struct hf_checking *c = context;

	c->calls.changed(c->calls.context);
}

int hf_checking_open(struct hf_checking *c, uv_loop_t *loop, const struct hf_checking_calls *calls)
{
	static const struct hf_health_output output = { probe, cancel_probe, post, changed };
	uint64_t seed;

	randombytes_buf(&seed, sizeof(seed));
	c->calls = *calls;
	c->loop = loop;
	c->prober = hf_prober_new(loop, "/proc/self/exe");
	c->health = hf_health_new(&output, c, seed, hf_stamp_of_wall(), hf_now());
	c->slots = calloc(SLOTS, sizeof(*c->slots));
	return c->prober && c->health && c->slots ? 0 : -ENOMEM;
}

void hf_checking_close(struct hf_checking *c)
{
	hf_prober_delete(c->prober);
	hf_health_delete(c->health);
	free(c->slots);
}

static void take_check_turn(void *context)
{
	struct hf_checking *c = context;

	c->is_settling = false;
	hf_health_turn(c->health, hf_now());
	hf_checking_settle(c);
}

/* If the prober's process was not run, the turn is late as well, and health gives answers more
 * time. */
static void on_check_turn(uv_timer_t *timer)
{
	HF_STEP("starting health checks");
	struct hf_checking *c = timer->data;

	c->is_settling = true;
	hf_prober_flush(c->prober, take_check_turn, c);
}

void hf_checking_settle(struct hf_checking *c)
{
	int64_t wait = hf_health_deadline(c->health).ms - hf_now().ms;

	if (c->running && !c->is_settling)
		uv_timer_start(&c->timer, on_check_turn, wait < TURN_EVERY ? TURN_EVERY : wait, 0);
}

void hf_checking_start(struct hf_checking *c)
{
	uv_timer_init(c->loop, &c->timer);
	c->timer.data = c;
	c->running = true;
	hf_checking_settle(c);
}

void hf_checking_stop(struct hf_checking *c)
{
	if (!c->running)
		return;
	c->running = false;
	uv_close((uv_handle_t *)&c->timer, NULL);
	for (uint32_t i = 0; i < SLOTS; i++)
		if (c->slots[i].probe)
			hf_probe_cancel(c->slots[i].probe);
	hf_prober_delete(c->prober);
	c->prober = NULL;
}

int hf_checking_configure(struct hf_checking *c, const struct hf_all_members *members)
{
	int err = hf_health_configure(c->health, members, hf_now());

	for (uint32_t i = 0; i < hf_health_target_count(c->health); i++)
		c->slots[hf_health_target(c->health, i)->probe].target = i; /* slot 0 is not used */
	hf_checking_settle(c);
	return err;
}
