// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/load/meter.h"

#include <stdlib.h>
#include <string.h>

#include "lbhost/dataplane/programs.h"
#include "lbhost/lists/conntrack.h"
#include "lbhost/load/census.h"
#include "lbhost/load/cpu.h"
#include "lib/base/log.h"
#include "lib/base/step.h"

#define TICK_MS 1000
#define IDLE_MS 30000 /* the meter stops if no node has asked for this long */
/* Scans of the connections take at most one part in SCAN_SHARE of a processor. */
#define SCAN_SHARE 20
/* About the memory that the kernel charges for a small datagram. */
#define DATAGRAM_BYTES 1024

_Static_assert(HF_RESULTS_SERVICES <= HF_LOAD_SERVICES_MAX, "a report can have all services");

struct hf_load_meter {
	const struct hf_host *host;
	struct hf_results *results;
	uv_timer_t timer;
	struct hf_ms requested_at;

	struct hf_cpu_reading reading; /* its time is 0 if there is none */
	double cpu;		       /* negative: unknown */
	int cpu_error;

	uv_work_t work;
	struct hf_ms scan_started_at, scan_due; /* `scan_due` is HF_NEVER during a scan */
	/* These two belong to the worker thread during a scan. */
	struct hf_census census;
	int scan_error;

	/* The result of the last scan. */
	bool has_counts;
	struct hf_report_key key[HF_RESULTS_SERVICES];
	struct hf_census_counts counts[HF_RESULTS_SERVICES];

	struct hf_load_report report; /* must be last: it ends with a flexible array of services */
};

static void measure_cpu(struct hf_load_meter *m)
{
	const struct hf_cpu_source source = { "", m->host->settings->cgroup };
	const struct hf_cpu_reading before = m->reading;
	const int err = hf_cpu_read(&source, hf_now(), &m->reading);

	if (err && err != m->cpu_error && source.cgroup)
		hf_warning("can't read the processor use of cgroup %s, so nodes use this backend's "
			   "configured weight: %s; `systemd-cgls` lists the cgroups",
			   source.cgroup, strerror(-err));
	else if (err && err != m->cpu_error)
		hf_warning(
			"can't read /proc/stat, so nodes use this backend's configured weight: %s",
			strerror(-err));
	m->cpu_error = err;
	if (err)
		m->reading.at.ms = 0;
	m->cpu = before.at.ms && !err ? hf_cpu_utilisation(&before, &m->reading) : -1;
}

/* Warns of a mistyped cgroup at the start, and not only when nodes ask. */
static void check_cgroup(struct hf_load_meter *m)
{
	measure_cpu(m);
	m->reading.at.ms = 0;
}

static bool count_socket(void *context, const struct hf_socket *s)
{
	struct hf_load_meter *m = context;
	const struct hf_report_key key = { s->local,
					   hf_host_vip_port(m->host->settings, &s->local, s->port),
					   IPPROTO_TCP };

	if (!s->is_half_open)
		hf_census_add(&m->census, &key, &s->peer, s->peer_port);
	return true;
}

static bool count_translated(void *context, const struct hf_socket *s)
{
	return s->nat.state == HF_NAT_OTHER || count_socket(context, s);
}

static void scan_connections(uv_work_t *work)
{
	struct hf_load_meter *m = work->data;

	hf_census_start(&m->census, m->scan_started_at);
	m->scan_error = hf_sockets_each_at_vips(m->host->settings, HF_STATES_OPEN, count_socket, m);
	if (!m->scan_error && m->host->bpf->rodata->has_conntrack)
		m->scan_error = hf_conntrack_list(IPPROTO_TCP, count_translated, m);
}

static void on_connections_scanned(uv_work_t *work, int status)
{
	struct hf_load_meter *m = work->data;

	(void)status;
	m->scan_due.ms = m->scan_started_at.ms + (hf_now().ms - m->scan_started_at.ms) * SCAN_SHARE;
	m->has_counts = !m->scan_error && hf_census_is_ready(&m->census) &&
			uv_is_active((uv_handle_t *)&m->timer);
	memcpy(m->key, m->census.key, sizeof(m->key));
	memcpy(m->counts, m->census.service, sizeof(m->counts));
}

static void start_scan(struct hf_load_meter *m)
{
	memcpy(m->census.key, m->results->key, sizeof(m->census.key));
	m->scan_started_at = hf_now();
	m->scan_due.ms = HF_NEVER;
	uv_queue_work(m->timer.loop, &m->work, scan_connections, on_connections_scanned);
}

static void on_meter_tick(uv_timer_t *timer)
{
	HF_TIMED_STEP("measuring the load");
	struct hf_load_meter *m = timer->data;

	if (hf_now().ms - m->requested_at.ms > IDLE_MS) {
		uv_timer_stop(timer);
		m->reading.at.ms = 0;
		m->cpu = -1;
		m->has_counts = false;
		return;
	}
	measure_cpu(m);
	if (hf_now().ms >= m->scan_due.ms)
		start_scan(m);
}

/* Adds up the results of the last complete seconds. A connection that is dropped shows only when
 * its handshake is overdue, so the newest second is left out. */
static void add_results(struct hf_service_load *load, const struct hf_service_report *s)
{
	for (int second = 1; second <= HF_LOAD_YOUNG_S; second++) {
		const uint16_t *count = s->second[second].count;
		const uint32_t rejections = count[HF_RESULT_REFUSED] + count[HF_RESULT_CUT];
		uint32_t timeouts = count[HF_RESULT_DROPPED];

		if (hf_service_wait_is_failure(s))
			timeouts += count[HF_RESULT_ABANDONED];
		load->rejections += rejections;
		load->timeouts += timeouts;
		load->attempts += rejections + timeouts + count[HF_RESULT_ANSWERED] +
				  count[HF_RESULT_OPENED] + count[HF_RESULT_PENDING];
	}
}

static void add_service_load(struct hf_load_meter *m, uint32_t i)
{
	const struct hf_service_history *service = &m->results->service[i];
	struct hf_service_load *load = &m->report.service[m->report.count++];

	*load = (struct hf_service_load){ .key = m->key[i],
					  .connections = m->counts[i].connections,
					  .young = m->counts[i].young };
	if (load->key.protocol == IPPROTO_TCP)
		add_results(load, &service->report);
	else
		load->connections = load->young = service->datagram_bytes / DATAGRAM_BYTES;
}

size_t hf_load_meter_write(struct hf_load_meter *m, const struct hf_report_key *requested,
			   uint32_t count, uint8_t out[HF_REPORT_SIZE_MAX])
{
	m->requested_at = hf_now();
	if (!uv_is_active((uv_handle_t *)&m->timer))
		uv_timer_start(&m->timer, on_meter_tick, 0, TICK_MS);
	for (uint32_t i = 0; i < count; i++)
		hf_results_get(m->results, &requested[i], m->requested_at);
	m->report.flags =
		(m->cpu >= 0 ? HF_LOAD_HAS_CPU : 0) | (m->has_counts ? HF_LOAD_HAS_CONNECTIONS : 0);
	m->report.cpu = m->cpu >= 0 ? (uint16_t)(m->cpu * HF_LOAD_CPU_FULL) : 0;
	m->report.count = 0;
	for (uint32_t i = 0; m->has_counts && i < HF_RESULTS_SERVICES; i++)
		if (m->key[i].vip.family && hf_report_key_equal(&m->key[i], &m->results->key[i]))
			add_service_load(m, i);
	return hf_load_report_write(out, &m->report);
}

struct hf_load_meter *hf_load_meter_new(uv_loop_t *loop, const struct hf_host *host,
					struct hf_results *results)
{
	struct hf_load_meter *m =
		calloc(1, sizeof(*m) + HF_RESULTS_SERVICES * sizeof(m->report.service[0]));

	if (!m)
		return NULL;
	m->host = host;
	m->results = results;
	m->cpu = -1;
	uv_timer_init(loop, &m->timer);
	m->timer.data = m->work.data = m;
	if (host->settings->cgroup)
		check_cgroup(m);
	return m;
}
