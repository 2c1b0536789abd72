// SPDX-License-Identifier: BSD-2-Clause
/*
 * Connects the health check logic (core/health.h), which does no I/O, to the event loop and to the
 * prober, which does the I/O. A **target** is a checked backend, and a **probe** is a single check
 * of it. Running probes are in an array, indexed by probe ID; ID 0 means none.
 *
 * A check goes either to the backend's own address, or to the VIP through the backend's tunnel, as
 * clients' packets do. In the second case the probe's socket gets a mark, by which a BPF program
 * redirects its packets into the tunnel. lbhost is the agent on a backend that terminates the
 * tunnel.
 */
#include "lbnode/health/runner.h"

#include <errno.h>
#include <sodium.h>
#include <stdlib.h>

#include "lbnode/health/core/failure.h"
#include "lib/base/step.h"
#include "lib/base/time.h"

/* The minimum time between two ticks, so that many targets don't cause many ticks. */
#define MIN_TICK_INTERVAL_MS 5
#define MAX_PROBES	     32768

static void on_probe_result(void *context, bool passed, const struct hf_cause *cause,
			    struct hf_reported_weight weight)
{
	struct hf_running_probe *running = context;
	struct hf_check_runner *runner = running->runner;

	running->probe = NULL;
	if (passed)
		hf_health_on_reported_weight(runner->health, running->target, weight, hf_now());
	/* A failure without a cause is this node's own fault: the probe was lost, and does not
	 * count. */
	if (passed || cause)
		hf_health_on_probe_result(runner->health, running->target, passed, cause, hf_now());
	else
		hf_health_on_probe_lost(runner->health, running->target, hf_now());
	hf_check_runner_reschedule(runner);
}

/* Returns the address that a tunnelled probe's socket connects to. The packets are redirected into
 * the tunnel and never reach that address, but it needs a route. It is the backend's own address if
 * `backend` is set and has the VIP's family. Otherwise it is a reserved address that no host has
 * (RFC 7600, RFC 6666). */
static struct hf_address select_connect_address(const struct hf_address *backend,
						const struct hf_address *vip)
{
	struct hf_address unassigned = { .family = vip->family };

	if (backend && backend->family == vip->family)
		return *backend;
	hf_address_parse(vip->family == 4 ? "192.0.0.8" : "100::1", &unassigned);
	return unassigned;
}

/* If lbhost's state already shows that the check fails, sets the probe's known failure. An
 * unhealthy kube-proxy fails only a check of type lbhost, since other types test the service
 * itself. */
static void set_known_failure(struct hf_probe_target *to, enum hf_lbhost_state lbhost)
{
	if (lbhost == HF_LBHOST_SILENT)
		to->known_failure =
			hf_cause_make(HF_CAUSE_SILENT, " from lbhost through the tunnel");
	else if (lbhost == HF_LBHOST_PROXY_UNHEALTHY && to->check->type == HF_CONFIG_CHECK_LBHOST)
		to->known_failure = hf_cause_make(HF_CAUSE_NO_PROXY, "");
}

/*
 * Fills in where and how to probe the target. Returns false if it can't be probed now.
 *
 * The backend may be this machine, which can't send packets through a tunnel to itself. A tunnelled
 * check then goes straight to the VIP (HF_HOST_OWN). But while the local lbhost is not ready
 * (HF_HOST_OWN_UNREADY), the check must not pass, so it goes to an address that no host has.
 */
static bool fill_probe_target(const struct hf_check_runner *runner,
			      const struct hf_health_target *t, struct hf_probe_target *to)
{
	static const struct hf_config_check tcp_check = { .type = HF_CONFIG_CHECK_TCP };
	const struct hf_config_check *check = &t->pool->check;
	const enum hf_checked_host host =
		runner->callbacks.locate_backend(runner->callbacks.context, t->member);

	*to = (struct hf_probe_target){
		.check = check,
		.pool = t->pool->name,
		.backend = t->member->name,
		.address = t->member->address,
		.port = check->port,
		.certificate =
			runner->callbacks.find_certificate(runner->callbacks.context, t->pool),
	};
	/* Only the target's own machine can run its check. From here, just test that the machine is
	 * up. */
	if (hf_health_probes_host_only(t)) {
		to->check = &tcp_check;
		to->port = check->node_port;
		return true;
	}
	if (check->needs_lbhost) {
		const enum hf_lbhost_state lbhost =
			runner->callbacks.get_lbhost_state(runner->callbacks.context, t->member);

		if (lbhost == HF_LBHOST_UNKNOWN)
			return false;
		set_known_failure(to, lbhost);
	}
	if (check->through == HF_CONFIG_THROUGH_TUNNEL) {
		to->vip = &check->vip;
		to->address = check->vip;
	}
	if (check->through != HF_CONFIG_THROUGH_TUNNEL || host == HF_HOST_OWN) {
		if (t->member->port && !check->has_own_port)
			to->port = t->member->port;
		return true;
	}
	to->address = select_connect_address(host == HF_HOST_OTHER ? &t->member->address : NULL,
					     &check->vip);
	to->mark = runner->callbacks.get_tunnel_mark(runner->callbacks.context,
						     runner->last_probe_id, t->pool, t->member);
	/* A mark of 0 means that the tunnel is not available. */
	return to->mark;
}

/* Starts a probe of the target, and returns its ID, or 0 on failure. A probe's socket mark is
 * derived from its ID, and a closed socket may still send packets with that mark. So IDs are
 * assigned round-robin, to delay their reuse. */
static uint32_t start_probe(void *context, uint32_t target)
{
	struct hf_check_runner *runner = context;
	const struct hf_health_target *t = hf_health_target(runner->health, target);
	struct hf_running_probe *running;
	struct hf_probe_target to;
	uint32_t tries = 0;

	do {
		runner->last_probe_id = runner->last_probe_id % (MAX_PROBES - 1) + 1;
		running = &runner->probes[runner->last_probe_id];
	} while (running->probe && ++tries < MAX_PROBES);
	if (running->probe || !fill_probe_target(runner, t, &to))
		return 0;
	*running = (struct hf_running_probe){
		runner, target, hf_probe_start(runner->prober, &to, on_probe_result, running)
	};
	return running->probe ? runner->last_probe_id : 0;
}

static struct hf_probe_progress cancel_probe(void *context, uint32_t target)
{
	struct hf_check_runner *runner = context;
	struct hf_running_probe *running =
		&runner->probes[hf_health_target(runner->health, target)->probe_id];
	const struct hf_probe_progress progress = hf_probe_cancel(running->probe);

	running->probe = NULL;
	return progress;
}

static void forward_change(void *context)
{
	struct hf_check_runner *runner = context;

	runner->callbacks.on_change(runner->callbacks.context);
}

int hf_check_runner_init(struct hf_check_runner *runner, uv_loop_t *loop,
			 struct hf_shared_state *shared,
			 const struct hf_check_runner_callbacks *callbacks)
{
	static const struct hf_health_callbacks output = { start_probe, cancel_probe,
							   forward_change };
	uint64_t seed;

	randombytes_buf(&seed, sizeof(seed));
	runner->callbacks = *callbacks;
	runner->loop = loop;
	runner->prober = hf_prober_new(loop, "/proc/self/exe");
	runner->health = hf_health_new(shared, &output, runner, seed, hf_now());
	runner->probes = calloc(MAX_PROBES, sizeof(*runner->probes));
	return runner->prober && runner->health && runner->probes ? 0 : -ENOMEM;
}

void hf_check_runner_free(struct hf_check_runner *runner)
{
	hf_prober_delete(runner->prober);
	hf_health_delete(runner->health);
	free(runner->probes);
}

static void run_health_tick(void *context)
{
	struct hf_check_runner *runner = context;

	runner->is_flushing = false;
	hf_health_tick(runner->health, hf_now());
	hf_check_runner_reschedule(runner);
}

/* Collects the prober's outstanding results before it runs the tick, so that no answered probe
 * times out. The prober reads answers in a separate process. If that process gets no CPU time, the
 * tick is late, and the health logic then extends the probes' timeouts. */
static void on_tick_timer(uv_timer_t *timer)
{
	HF_TIMED_STEP("starting health checks");
	struct hf_check_runner *runner = timer->data;

	runner->is_flushing = true;
	hf_prober_flush(runner->prober, run_health_tick, runner);
}

void hf_check_runner_reschedule(struct hf_check_runner *runner)
{
	int64_t wait = hf_health_deadline(runner->health).ms - hf_now().ms;

	if (runner->running && !runner->is_flushing)
		uv_timer_start(&runner->timer, on_tick_timer,
			       wait < MIN_TICK_INTERVAL_MS ? MIN_TICK_INTERVAL_MS : wait, 0);
}

void hf_check_runner_start(struct hf_check_runner *runner)
{
	uv_timer_init(runner->loop, &runner->timer);
	runner->timer.data = runner;
	runner->running = true;
	hf_check_runner_reschedule(runner);
}

void hf_check_runner_stop(struct hf_check_runner *runner)
{
	if (!runner->running)
		return;
	runner->running = false;
	uv_close((uv_handle_t *)&runner->timer, NULL);
	for (uint32_t i = 0; i < MAX_PROBES; i++)
		if (runner->probes[i].probe)
			hf_probe_cancel(runner->probes[i].probe);
	hf_prober_delete(runner->prober);
	runner->prober = NULL;
}

int hf_check_runner_configure(struct hf_check_runner *runner, const struct hf_all_members *members)
{
	int err = hf_health_configure(runner->health, members, hf_now());

	/* The targets have new indexes, so update those in the running probes. A target without a
	 * probe has ID 0, and writes to that unused entry. */
	for (uint32_t i = 0; i < hf_health_target_count(runner->health); i++)
		runner->probes[hf_health_target(runner->health, i)->probe_id].target = i;
	hf_check_runner_reschedule(runner);
	return err;
}
