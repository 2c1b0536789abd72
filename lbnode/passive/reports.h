/* SPDX-License-Identifier: BSD-2-Clause */
/* Fetches reports from lbhost, the agent on each backend, and caches the last report of each
 * backend. Each fetch must be requested. A report says, for each service, what became of clients'
 * new connections (lib/backend/service_report.h). */
#ifndef HF_LBNODE_REPORTS_H
#define HF_LBNODE_REPORTS_H

#include "lib/backend/service_report.h"

struct hf_reports;
struct hf_home_updater;

/* The fetches go through `home_updater`, because it already talks to each backend's lbhost for the
 * lists of connections. It knows the lbhost's port and the cookie that a request must carry, and it
 * opens the TCP connections. Returns NULL if out of memory. */
struct hf_reports *hf_reports_new(const struct hf_home_updater *home_updater);
/* The event loop must run between hf_reports_stop() and hf_reports_delete(). */
void hf_reports_stop(struct hf_reports *reports);
void hf_reports_delete(struct hf_reports *reports);

/*
 * Requests the next report of the backend with this ID. By default, a report has the services that
 * seem to lbhost to be failing. `key` adds one service, failing or not, or is NULL.
 *
 * A backend's keys are collected until its next fetch starts, and apply only to that fetch. If
 * HF_REPORT_REQUESTED_MAX keys are waiting already, `key` is ignored, but the report is still
 * requested.
 */
void hf_reports_request(struct hf_reports *reports, uint16_t backend,
			const struct hf_report_key *key);

/* Starts as many requested fetches as may run at once. Call it 20 times a second. */
void hf_reports_tick(struct hf_reports *reports);

/* Returns the backend's last report if it arrived less than 5 s ago (REPORT_TTL_MS). The pointer is
 * valid until the event loop continues. If there is no such report, or the last fetch has failed,
 * returns NULL. *error is the last fetch's error, or 0. */
const struct hf_host_report *hf_reports_get(const struct hf_reports *reports, uint16_t backend,
					    int *error);

#endif
