/* SPDX-License-Identifier: BSD-2-Clause */
/* Fetches reports from lbhost, the agent on each backend, and caches the last report of each
 * backend. Each fetch must be requested. One struct hf_reports fetches one kind of them. */
#ifndef HF_LBNODE_REPORTS_H
#define HF_LBNODE_REPORTS_H

#include "lib/backend/load_report.h"
#include "lib/backend/service_report.h"
#include "lib/base/time.h"

struct hf_reports;
struct hf_home_updater;

enum hf_reports_kind {
	/* What became of each service's new connections (lib/backend/service_report.h). */
	HF_REPORTS_HEALTH,
	HF_REPORTS_LOAD, /* lib/backend/load_report.h */
};

/* The fetches go through `home_updater`, because it already talks to each backend's lbhost for the
 * lists of connections. It knows the lbhost's port and the cookie that a request must carry, and it
 * opens the TCP connections. Returns NULL if out of memory. */
struct hf_reports *hf_reports_new(const struct hf_home_updater *home_updater,
				  enum hf_reports_kind kind);
/* The event loop must run between hf_reports_stop() and hf_reports_delete(). */
void hf_reports_stop(struct hf_reports *reports);
void hf_reports_delete(struct hf_reports *reports);

/*
 * Requests the next report of the backend with this ID. By default, a health report has the
 * services that seem to lbhost to be failing. `key` adds one service, failing or not, or is NULL.
 *
 * A backend's keys are collected until its next fetch starts, and apply only to that fetch. If
 * HF_REPORT_REQUESTED_MAX keys are waiting already, `key` is ignored, but the report is still
 * requested.
 */
void hf_reports_request(struct hf_reports *reports, uint16_t backend,
			const struct hf_report_key *key);

/* Starts as many requested fetches as may run at once. Call it 20 times a second. */
void hf_reports_tick(struct hf_reports *reports);

/* Returns the backend's last health report if it arrived less than 5 s ago (REPORT_TTL_MS). The
 * pointer is valid until the event loop continues. If there is no such report, or the last fetch
 * has failed, returns NULL. *error is the last fetch's error, or 0. */
const struct hf_host_report *hf_reports_get(const struct hf_reports *reports, uint16_t backend,
					    int *error);

/* Like hf_reports_get(), for a load report that has arrived at the time `since` or later. */
const struct hf_load_report *hf_reports_get_load(const struct hf_reports *reports, uint16_t backend,
						 struct hf_ms since);
/* Returns when the last fetch ended; 0: never. */
struct hf_ms hf_reports_fetched_at(const struct hf_reports *reports, uint16_t backend);
/* Returns the last fetch's negative errno, or 0. */
int hf_reports_error(const struct hf_reports *reports, uint16_t backend);

#endif
