// SPDX-License-Identifier: BSD-2-Clause
/* Running probes are in an array, indexed by probe ID; ID 0 means none. */
#include "lbnode/health/runner.h"

#include <errno.h>
#include <sodium.h>
#include <stdlib.h>
#include <sys/param.h>

#include "lbnode/dataplane/probe_tunnel.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/lbnode.h"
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
	if (running->probe || !hf_probe_paths_find(&runner->paths, runner->last_probe_id, t, &to))
		return 0;
	to.key = t->key;
	to.pool_index = t->pool_health->index;
	to.timeout_ms = t->probe.timeout_ms;
	to.is_urgent = t->check.state == HF_RISE_FALL_FAILING ||
		       t->check.state == HF_RISE_FALL_RISING || t->pending.reason;
	to.certificate = runner->deps.find_certificate(runner->deps.context, t->pool);
	*running = (struct hf_running_probe){
		runner, target, hf_probe_start(runner->prober, &to, on_probe_result, running)
	};
	return running->probe ? runner->last_probe_id : 0;
}

static struct hf_probe_progress cancel_probe(void *context, uint32_t target)
{
	struct hf_check_runner *runner = context;
	struct hf_running_probe *running =
		&runner->probes[hf_health_target(runner->health, target)->probe.id];
	const struct hf_probe_progress progress = hf_probe_read_progress(running->probe);

	hf_probe_cancel(running->probe);
	running->probe = NULL;
	return progress;
}

static bool is_probe_delayed(void *context, uint32_t target)
{
	const struct hf_check_runner *runner = context;

	return hf_probe_read_progress(
		       runner->probes[hf_health_target(runner->health, target)->probe.id].probe)
		.is_delayed;
}

int hf_check_runner_init(struct hf_check_runner *runner, const struct hf_check_runner_deps *deps)
{
	const struct hf_health_callbacks output = { start_probe,	  cancel_probe,
						    is_probe_delayed,	  runner,
						    deps->observe_server, deps->on_change };
	uint64_t seed;

	randombytes_buf(&seed, sizeof(seed));
	runner->deps = *deps;
	runner->paths.lbnode = deps->lbnode;
	runner->prober = hf_prober_new(deps->lbnode->loop);
	runner->health = hf_health_new(deps->shared, &output, deps->context, seed, hf_now());
	runner->probes = calloc(MAX_PROBES, sizeof(*runner->probes));
	return runner->prober && runner->health && runner->probes ? 0 : -ENOMEM;
}

void hf_check_runner_free(struct hf_check_runner *runner)
{
	hf_prober_delete(runner->prober);
	hf_health_delete(runner->health);
	free(runner->probes);
}

static void on_tick_timer(uv_timer_t *timer)
{
	HF_TIMED_STEP("starting health checks");
	struct hf_check_runner *runner = timer->data;

	hf_health_tick(runner->health, hf_now());
	runner->last_tick = hf_now();
	hf_check_runner_reschedule(runner);
}

void hf_check_runner_reschedule(struct hf_check_runner *runner)
{
	const int64_t due = MAX(hf_health_deadline(runner->health).ms,
				runner->last_tick.ms + MIN_TICK_INTERVAL_MS);

	if (!runner->running)
		return;
	uv_update_time(runner->timer.loop);
	uv_timer_start(&runner->timer, on_tick_timer, MAX(due - hf_now().ms, 1), 0);
}

void hf_check_runner_mark_own_backends(struct hf_check_runner *runner,
				       const struct hf_forwarding *f)
{
	struct hf_health *health = runner->health;

	for (uint32_t i = 0; i < hf_health_target_count(health); i++) {
		const uint64_t identity = hf_health_target(health, i)->member->identity;
		const bool is_own_host =
			hf_forwarding_has_own_backend(f) &&
			hf_forwarding_is_own_backend(f, hf_forwarding_backend_id(f, identity));

		hf_health_set_own_host(health, i, is_own_host, hf_now());
	}
	hf_check_runner_reschedule(runner);
}

void hf_check_runner_on_client_traffic(struct hf_check_runner *runner)
{
	hf_health_on_client_traffic(
		runner->health, hf_forwarding_has_own_backend(runner->paths.forwarding), hf_now());
	hf_check_runner_reschedule(runner);
}

void hf_check_runner_on_backend_answer(struct hf_check_runner *runner)
{
	const struct hf_ms deadline = hf_health_deadline(runner->health);

	hf_health_on_backend_answer(runner->health, hf_now());
	if (hf_health_deadline(runner->health).ms < deadline.ms)
		hf_check_runner_reschedule(runner);
}

void hf_check_runner_start(struct hf_check_runner *runner, const struct hf_forwarding *forwarding,
			   struct hf_dataplane *dataplane)
{
	runner->paths.forwarding = forwarding;
	runner->paths.dataplane = dataplane;
	hf_probe_paths_update_tunnel(&runner->paths);
	uv_timer_init(runner->deps.lbnode->loop, &runner->timer);
	runner->timer.data = runner;
	runner->running = true;
	hf_check_runner_reschedule(runner);
}

void hf_check_runner_stop(struct hf_check_runner *runner)
{
	hf_probe_tunnel_close(runner->paths.tunnel);
	runner->paths.tunnel = NULL;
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
		runner->probes[hf_health_target(runner->health, i)->probe.id].target = i;
	hf_check_runner_reschedule(runner);
	return err;
}
