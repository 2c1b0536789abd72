// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/report/reporter.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "lbhost/doctor/examine.h"
#include "lbhost/dataplane/programs.h"
#include "lbhost/leave.h"
#include "lbhost/report/queues.h"
#include "lib/daemon/preflight.h"
#include "lib/kernel/next_hop.h"
#include "lib/packet/returns.h"
#include "lib/base/step.h"

/* This file exists while kube-proxy is down; packaging/container/watch-kube-proxy maintains it. */
#define PROXY_DOWN_FILE HF_RUN_DIRECTORY "/kube-proxy.down"

#define TICK_MS	       500
#define LISTENERS_MS   100 /* the greatest age of what a report says of sockets */
#define FAULT_CHECK_MS 3000
#define OTHER_VIPS_MS  12000
/* The pause between scans of all connections: at least QUEUES_MS, and QUEUES_SHARE times as long as
 * the last scan took. */
#define QUEUES_MS    2000
#define QUEUES_SHARE 100

struct hf_reporter {
	struct hf_host *host;
	uv_timer_t tick_timer;
	uv_work_t work;
	struct hf_results results;
	struct hf_queues queues; /* owned by the worker thread while it runs */
	struct hf_ms queues_due; /* time of the next scan of connections; HF_NEVER during one */
	struct hf_ms queues_started_at, listed_at, examined_at, other_vips_until;
	uint64_t other_vips;
	struct hf_host_report report; /* must be last: it ends with a flexible array of services */
};

static void scan_queues(uv_work_t *work)
{
	struct hf_reporter *r = work->data;

	hf_queues_read(&r->queues);
}

static void on_queues_read(uv_work_t *work, int status)
{
	struct hf_reporter *r = work->data;
	const struct hf_ms now = hf_now();

	(void)status;
	hf_queues_apply(&r->queues, &r->results, now);
	r->queues_due.ms =
		now.ms + MAX(QUEUES_MS, (now.ms - r->queues_started_at.ms) * QUEUES_SHARE);
}

static void start_queue_scan(struct hf_reporter *r, struct hf_ms now)
{
	memcpy(r->queues.key, r->results.key, sizeof(r->queues.key));
	r->queues.lacks_udp_socket = false;
	for (uint32_t i = 0; i < HF_RESULTS_SERVICES; i++)
		r->queues.lacks_udp_socket |= r->results.key[i].protocol == IPPROTO_UDP &&
					      r->results.service[i].report.facts & HF_NO_LISTENER &&
					      !r->results.service[i].is_translated;
	r->queues_due.ms = HF_NEVER;
	r->queues_started_at = now;
	uv_queue_work(r->tick_timer.loop, &r->work, scan_queues, on_queues_read);
}

static void update_other_vips(struct hf_reporter *r, struct hf_ms now)
{
	const uint64_t count = hf_host_read_counter(r->host, HF_HOST_DROP_VIP) +
			       hf_host_read_counter(r->host, HF_HOST_OTHER_TUNNELS);

	if (count != r->other_vips)
		r->other_vips_until.ms = now.ms + OTHER_VIPS_MS;
	r->other_vips = count;
	r->report.gets_other_vips = now.ms < r->other_vips_until.ms;
}

static void on_report_tick(uv_timer_t *timer)
{
	HF_TIMED_STEP("preparing the report for nodes");
	struct hf_reporter *r = timer->data;
	const struct hf_ms now = hf_now();
	bool has_services = false, is_troubled;

	hf_results_update(&r->results, &r->host->bpf->bss->samples, now);
	update_other_vips(r, now);
	is_troubled = r->report.gets_other_vips;
	for (uint32_t i = 0; i < HF_RESULTS_SERVICES; i++) {
		has_services |= r->results.key[i].vip.family;
		is_troubled |= r->results.key[i].vip.family &&
			       (hf_service_seems_failing(&r->results.service[i].report) ||
				hf_results_has_just_closed(&r->results.service[i], now));
	}
	/* The data plane puts these bits into its replies to nodes' probes. They tell the nodes
	 * that this host offers reports, and whether something is wrong. */
	r->host->bpf->bss->report_bits =
		HF_HOST_REPORTS | (is_troubled ? HF_HOST_SEEMS_FAILING : 0) |
		(hf_host_is_leaving(r->host->settings->instance) ? HF_HOST_SHUTS_DOWN : 0) |
		(access(PROXY_DOWN_FILE, F_OK) == 0 ? HF_HOST_LACKS_PROXY : 0);
	if (!has_services)
		return;
	hf_listeners_update(&r->results, r->host->settings, now);
	if (now.ms >= r->queues_due.ms)
		start_queue_scan(r, now);
}

static uint16_t find_obstacles(const struct hf_host *host, const struct hf_service_report *s)
{
	const uint16_t found = hf_host_refuses_vip(host, &s->key.vip) ? HF_VIP_NOT_IN_OPTIONS : 0;
	struct hf_next_hop hop;

	if (host->settings->vips_are_translated)
		return found;
	if (!hf_next_hop_is_local(&s->key.vip))
		return found | HF_VIP_NOT_LOCAL;
	if (s->client.family && hf_next_hop_find(&s->client, &s->key.vip, &hop) != 0)
		return found | HF_NO_ROUTE;
	return found;
}

/* Adds a service to the report, unless it is full or has the service. The service's VIP and routes
 * are checked only here, when a node asks for a report. */
static void add_service(struct hf_reporter *r, struct hf_service_history *s)
{
	struct hf_service_report *added = &r->report.service[r->report.count];

	if (r->report.count == HF_REPORT_SERVICES_MAX || hf_report_find(&r->report, &s->report.key))
		return;
	hf_results_set_obstacles(s, HF_VIP_NOT_IN_OPTIONS | HF_VIP_NOT_LOCAL | HF_NO_ROUTE,
				 find_obstacles(r->host, &s->report), hf_now());
	*added = s->report;
	r->report.count++;
}

/* Adds the services that seem to fail: with `has_opened` those that have ever had a client, else
 * the others. Callers add the former first, since a port scan can fill the report with ports that
 * only look faulty. */
static void add_troubled(struct hf_reporter *r, bool has_opened)
{
	for (uint32_t i = 0; i < HF_RESULTS_SERVICES; i++) {
		const struct hf_service_report *s = &r->results.service[i].report;

		if (r->results.key[i].vip.family && !!(s->facts & HF_HAS_OPENED) == has_opened &&
		    (hf_service_seems_failing(s) ||
		     hf_results_has_just_closed(&r->results.service[i], hf_now())))
			add_service(r, &r->results.service[i]);
	}
}

size_t hf_reporter_write(struct hf_reporter *r, const struct hf_report_key *requested,
			 uint32_t count, uint8_t out[HF_REPORT_SIZE_MAX])
{
	const struct hf_ms now = hf_now();
	bool has_new = false;

	/* Bring the counts up to date first: nodes compare the reports of several backends, so all
	 * must describe the same moment. */
	hf_results_update(&r->results, &r->host->bpf->bss->samples, now);
	for (uint32_t i = 0; i < count; i++) {
		has_new |= hf_results_find(r->results.key, &requested[i]) < 0;
		hf_results_get(&r->results, &requested[i], now)->is_watched = true;
	}
	if (has_new || now.ms - r->listed_at.ms >= LISTENERS_MS) {
		r->listed_at = now;
		hf_listeners_update(&r->results, r->host->settings, now);
	}
	if (now.ms - r->examined_at.ms >= FAULT_CHECK_MS) {
		r->examined_at = now;
		r->report.fault = hf_host_find_fault(r->host->settings->instance);
	}
	r->report.count = 0;
	for (uint32_t i = 0; i < count; i++)
		add_service(r, hf_results_get(&r->results, &requested[i], now));
	add_troubled(r, true);
	add_troubled(r, false);
	return hf_report_write(out, &r->report);
}

struct hf_reporter *hf_reporter_start(uv_loop_t *loop, struct hf_host *host)
{
	struct hf_reporter *r =
		calloc(1, sizeof(*r) + HF_REPORT_SERVICES_MAX * sizeof(r->report.service[0]));

	if (!r)
		return NULL;
	r->host = host;
	r->queues.settings = host->settings;
	r->queues.refused_datagrams = UINT64_MAX;
	uv_timer_init(loop, &r->tick_timer);
	r->tick_timer.data = r->work.data = r;
	uv_timer_start(&r->tick_timer, on_report_tick, 0, TICK_MS);
	return r;
}

struct hf_results *hf_reporter_results(struct hf_reporter *r)
{
	return &r->results;
}
