// SPDX-License-Identifier: BSD-2-Clause
/* Tells a service that is down from one that is only being scanned or flooded. If a service has
 * clients but has never answered one, this node opens TCP connections to its backends through their
 * tunnels, and stores the best result as the service's verdict. */
#include "lbnode/control/service_probes.h"

#include <netinet/in.h>
#include <sys/param.h>

#include "lbnode/flows/flows.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/health/setup.h"
#include "lbnode/plan/core/backends.h"
#include "lbnode/plan/core/plan.h"
#include "lbnode/plan/planner.h"
#include "lbnode/reach/vip_probes.h"
#include "lib/base/step.h"

#define IDLE_MS	   1000
#define POLL_MS	   100
#define TIMEOUT_MS 2500 /* long enough for one retransmission of a lost SYN */

/* Acquires or releases the probe tunnel. Its BPF programs see all packets of this machine, so they
 * are attached only while needed. */
static void set_tunnel(struct hf_service_probes *p, bool is_needed)
{
	if (is_needed && !p->holds_tunnel)
		hf_health_setup_acquire_tunnel(p->deps.checks);
	else if (!is_needed && p->holds_tunnel)
		hf_health_setup_release_tunnel(p->deps.checks);
	p->holds_tunnel = is_needed;
}

/* Connects to the pool's serving backends: to the one on this machine if `is_local` is set, and
 * otherwise to the others. */
static void open_probes(struct hf_service_probes *p, const struct hf_plan_pool *pool,
			const struct hf_probe_destination *target, bool is_local)
{
	const struct hf_forwarding *f = p->deps.forwarding;

	for (uint32_t i = 0; i < pool->backend_count && p->count < HF_AUTOMATIC_PROBES; i++) {
		const struct hf_usable *backend = &pool->backends[i];

		if (!backend->weight ||
		    hf_forwarding_is_own_backend(
			    f, hf_backends_id(f->backends, backend->member.identity)) != is_local)
			continue;
		p->probe[p->count] = hf_tunnel_probe_open(
			p->deps.checks, HF_MANUAL_PROBES + p->count, &backend->member, target);
		p->count++;
	}
}

static void probe_service(struct hf_service_probes *p, const struct hf_plan *plan,
			  const struct hf_config_service *service, uint32_t id)
{
	const struct hf_probe_destination target = { .address = service->vips.address,
						     .port = service->port,
						     .protocol = IPPROTO_TCP };

	set_tunnel(p, true);
	p->service_id = id;
	p->silent_since = p->deps.flows->arrivals[id].unanswered_since;
	p->deadline = HF_MS(hf_now().ms + TIMEOUT_MS);
	open_probes(p, &plan->pools[service->pool], &target, false);
	/* Probe this machine only if there is no other backend: a local connection passes other
	 * firewall rules than clients' connections do. */
	if (!p->count)
		open_probes(p, &plan->pools[service->pool], &target, true);
}

/* Starts the probes of the next service that is due. */
static void probe_next_service(struct hf_service_probes *p)
{
	const struct hf_plan *plan = hf_planner_plan(p->deps.planner);
	const uint32_t count = plan->config->service_count;
	bool has_suspect = false;

	for (uint32_t i = 0; i < count && !p->count; i++) {
		const struct hf_config_service *s =
			&plan->config->services[p->next_service++ % count];
		const struct hf_service *entry = hf_pools_service_of(p->deps.forwarding->pools, s);
		const struct hf_arrival_history *arrival =
			entry ? &p->deps.flows->arrivals[entry->id] : NULL;

		if (!arrival || !hf_service_is_suspect(s, arrival))
			continue;
		has_suspect = true;
		if (hf_service_verdict_is_due(&p->verdict[entry->id], arrival, hf_now()))
			probe_service(p, plan, s, entry->id);
	}
	set_tunnel(p, has_suspect);
}

static void close_probes(struct hf_service_probes *p)
{
	while (p->count)
		hf_tunnel_probe_close(&p->probe[--p->count]);
}

/* Stores the verdict once a backend has answered, all have failed, or the time is up. */
static void poll_probes(struct hf_service_probes *p)
{
	enum hf_connect_result best = HF_CONNECT_NOT_SENT;
	bool is_pending = false;

	for (uint32_t i = 0; i < p->count; i++) {
		const enum hf_connect_result result = hf_tunnel_probe_poll(&p->probe[i]);

		best = MAX(best, result);
		is_pending |= result == HF_CONNECT_NO_ANSWER;
	}
	if (best != HF_CONNECT_ANSWERED && is_pending && hf_now().ms < p->deadline.ms)
		return;
	p->verdict[p->service_id] = (struct hf_service_verdict){ best, hf_now(), p->silent_since };
	close_probes(p);
}

static void on_probe_timer(uv_timer_t *timer)
{
	HF_TIMED_STEP("probing services that answer no client");
	struct hf_service_probes *p = timer->data;

	if (p->count)
		poll_probes(p);
	if (!p->count)
		probe_next_service(p);
	uv_timer_start(timer, on_probe_timer, p->count ? POLL_MS : IDLE_MS, 0);
}

const char *hf_service_probes_result(const struct hf_service_probes *p, uint32_t id)
{
	const struct hf_service_verdict *verdict = &p->verdict[id];

	return hf_service_verdict_is_valid(verdict, &p->deps.flows->arrivals[id])
		       ? hf_connect_result_name(verdict->result)
		       : "";
}

void hf_service_probes_start(struct hf_service_probes *p, uv_loop_t *loop,
			     const struct hf_service_probes_deps *deps)
{
	p->deps = *deps;
	uv_timer_init(loop, &p->timer);
	p->timer.data = p;
	uv_timer_start(&p->timer, on_probe_timer, IDLE_MS, 0);
}

void hf_service_probes_stop(struct hf_service_probes *p)
{
	close_probes(p);
	uv_close((uv_handle_t *)&p->timer, NULL);
}
