// SPDX-License-Identifier: BSD-2-Clause
/* Fetches reports from lbhost, the agent on each backend (a "host" here). Requested hosts wait in a
 * round-robin queue for one of FETCHES_MAX TCP connections. The last report of each host is cached.
 * The `home_updater` knows each lbhost's port, and opens the connections. */
#include "lbnode/homes/reports.h"

#include <stdlib.h>
#include <string.h>
#include <sys/queue.h>

#include "lbnode/homes/agent_client.h"
#include "lbnode/homes/home_updater.h"

#define FETCHES_MAX	 16
#define FETCH_TIMEOUT_MS 4000
/* A cached report is stale after this time. */
#define REPORT_TTL_MS 5000
/* A host is forgotten if no report was requested from it for this long. */
#define HOST_IDLE_MS 10000
#define RETRY_MS     2000 /* wait after a failed fetch */
#define PAUSE_MS     200  /* wait after any other, however often reports are requested */
/* The first FETCHES_RESERVED fetches are reserved for hosts whose last fetch did not fail, so that
 * dead hosts can't block the others. */
#define FETCHES_RESERVED (FETCHES_MAX / 2)

/* The last report; which member is in use depends on the kind of reports. */
union any_report {
	struct hf_host_report *health;
	struct hf_load_report *load;
	void *memory;
};

struct reporting_host {
	TAILQ_ENTRY(reporting_host) link; /* the queue, in round-robin order */
	uint16_t backend;
	bool is_requested, is_fetching;
	/* The services that the next report is to include. */
	uint32_t key_count;
	struct hf_report_key keys[HF_REPORT_REQUESTED_MAX];
	union any_report report;
	/* The last fetch's negative errno, or 0. */
	int error;
	struct hf_ms requested_at, fetched_at;
};

struct report_fetch {
	struct hf_agent_client client;
	enum hf_reports_kind kind;
	struct reporting_host *host; /* NULL: this fetch is not in use */
	union any_report report;
	uint8_t request[HF_CONN_LIST_REQUEST_SIZE + HF_REPORT_REQUESTED_MAX * HF_REPORT_KEY_SIZE];
	/* Number of bytes received so far. */
	size_t used;
	uint8_t bytes[HF_REPORT_SIZE_MAX];
};

struct hf_reports {
	const struct hf_home_updater *home_updater;
	TAILQ_HEAD(, reporting_host) queue;
	uint32_t queue_length;
	struct reporting_host *host_by_id[HF_MAX_BACKENDS];
	struct report_fetch fetch[FETCHES_MAX];
};

/* Appends received bytes. Returns 0 once the report is complete, -EAGAIN if more must follow, or
 * another negative errno. */
static int on_report_data(void *context, const uint8_t *bytes, size_t length)
{
	struct report_fetch *f = context;

	if (length > sizeof(f->bytes) - f->used)
		return -EPROTO;
	memcpy(f->bytes + f->used, bytes, length);
	f->used += length;
	if (f->kind == HF_REPORTS_LOAD)
		return hf_load_report_read(f->bytes, f->used, &f->report.load);
	return hf_report_read(f->bytes, f->used, &f->report.health);
}

static void on_report_ended(void *context, int err)
{
	struct report_fetch *f = context;
	struct reporting_host *h = f->host;

	free(h->report.memory);
	h->report = f->report;
	h->error = err;
	h->fetched_at = hf_now();
	h->is_fetching = false;
	f->host = NULL;
	f->report.memory = NULL;
}

struct hf_reports *hf_reports_new(const struct hf_home_updater *home_updater,
				  enum hf_reports_kind kind)
{
	struct hf_reports *r = calloc(1, sizeof(*r));

	if (!r)
		return NULL;
	r->home_updater = home_updater;
	TAILQ_INIT(&r->queue);
	for (struct report_fetch *f = r->fetch; f < r->fetch + FETCHES_MAX; f++) {
		f->kind = kind;
		f->client = (struct hf_agent_client){ .request = f->request,
						      .on_data = on_report_data,
						      .on_done = on_report_ended,
						      .context = f };
	}
	return r;
}

void hf_reports_stop(struct hf_reports *r)
{
	for (int i = 0; r && i < FETCHES_MAX; i++)
		if (r->fetch[i].host)
			hf_agent_client_close(&r->fetch[i].client, -ECANCELED);
}

static void free_reporting_host(struct reporting_host *h)
{
	if (h)
		free(h->report.memory);
	free(h);
}

void hf_reports_delete(struct hf_reports *r)
{
	for (uint32_t id = 0; r && id < HF_MAX_BACKENDS; id++)
		free_reporting_host(r->host_by_id[id]);
	free(r);
}

void hf_reports_request(struct hf_reports *r, uint16_t backend, const struct hf_report_key *key)
{
	struct reporting_host *h = r->host_by_id[backend];

	if (!h) {
		h = r->host_by_id[backend] = calloc(1, sizeof(*h));
		if (!h)
			return;
		h->backend = backend;
		TAILQ_INSERT_HEAD(&r->queue, h, link);
		r->queue_length++;
	}
	h->is_requested = true;
	h->requested_at = hf_now();
	for (uint32_t i = 0; key && i < h->key_count; i++)
		if (hf_report_key_equal(&h->keys[i], key))
			return;
	if (key && h->key_count < HF_REPORT_REQUESTED_MAX)
		h->keys[h->key_count++] = *key;
}

/* Sends the request for a report. It has the format of a request for lbhost's list of connections,
 * followed by the services' keys. The `ticket` is a cookie from lbhost, which each request must
 * carry. */
static void start_fetch(struct hf_reports *r, struct report_fetch *f, struct reporting_host *h)
{
	const struct hf_agent_state *backend_host =
		hf_home_updater_agent(r->home_updater, h->backend);
	const struct hf_conn_list_request request = { .wants_report = true,
						      .wants_load = f->kind == HF_REPORTS_LOAD,
						      .service_count = h->key_count,
						      .ticket = backend_host->ticket };
	uint8_t *key = f->request + HF_CONN_LIST_REQUEST_SIZE;

	hf_conn_list_write_request(f->request, &request);
	for (uint32_t i = 0; i < h->key_count; i++, key += HF_REPORT_KEY_SIZE)
		hf_report_key_write(key, &h->keys[i]);
	f->client.request_size = key - f->request;
	f->host = h;
	f->used = 0;
	h->is_fetching = true;
	h->is_requested = false;
	h->key_count = 0;
	hf_home_updater_connect(r->home_updater, &f->client, h->backend, backend_host->report_port);
}

/* Returns an unused fetch that this host may use, or NULL. */
static struct report_fetch *find_free_fetch(struct hf_reports *r, const struct reporting_host *h)
{
	for (int i = h->error ? FETCHES_RESERVED : 0; i < FETCHES_MAX; i++)
		if (!r->fetch[i].host)
			return &r->fetch[i];
	return NULL;
}

/* Times out slow fetches, forgets idle hosts, and starts requested fetches. */
void hf_reports_tick(struct hf_reports *r)
{
	const struct hf_ms now = hf_now();
	struct reporting_host *h = TAILQ_FIRST(&r->queue), *next;
	struct report_fetch *f;

	for (int i = 0; i < FETCHES_MAX; i++)
		if (r->fetch[i].host)
			hf_agent_client_check_timeout(&r->fetch[i].client, HF_MS(FETCH_TIMEOUT_MS));
	/* A host whose fetch starts moves to the tail, so a count ends the loop. */
	for (uint32_t remaining = r->queue_length; remaining; remaining--, h = next) {
		next = TAILQ_NEXT(h, link);
		if (h->is_fetching)
			continue;
		if (now.ms - h->requested_at.ms > HOST_IDLE_MS) {
			TAILQ_REMOVE(&r->queue, h, link);
			r->queue_length--;
			r->host_by_id[h->backend] = NULL;
			free_reporting_host(h);
		} else if (h->is_requested &&
			   now.ms - h->fetched_at.ms >= (h->error ? RETRY_MS : PAUSE_MS) &&
			   (f = find_free_fetch(r, h))) {
			TAILQ_REMOVE(&r->queue, h, link);
			TAILQ_INSERT_TAIL(&r->queue, h, link);
			start_fetch(r, f, h);
		}
	}
}

struct hf_ms hf_reports_fetched_at(const struct hf_reports *r, uint16_t backend)
{
	return r->host_by_id[backend] ? r->host_by_id[backend]->fetched_at : HF_MS(0);
}

int hf_reports_error(const struct hf_reports *r, uint16_t backend)
{
	return r->host_by_id[backend] ? r->host_by_id[backend]->error : 0;
}

const struct hf_host_report *hf_reports_get(const struct hf_reports *r, uint16_t backend,
					    int *error)
{
	const struct reporting_host *h = r->host_by_id[backend];

	*error = hf_reports_error(r, backend);
	return h && hf_now().ms - h->fetched_at.ms < REPORT_TTL_MS ? h->report.health : NULL;
}

const struct hf_load_report *hf_reports_get_load(const struct hf_reports *r, uint16_t backend,
						 struct hf_ms since)
{
	const struct reporting_host *h = r->host_by_id[backend];

	return h && h->fetched_at.ms >= since.ms ? h->report.load : NULL;
}
