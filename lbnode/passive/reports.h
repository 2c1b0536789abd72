/* SPDX-License-Identifier: BSD-2-Clause */
/* Fetches reports from lbhost, the agent on each backend, and caches the last report of each
 * backend. Each fetch must be requested. A report says, for each service, what became of clients'
 * new connections (lib/backend/service_report.h). */
#ifndef HF_LBNODE_REPORTS_H
#define HF_LBNODE_REPORTS_H

#include "lib/backend/service_report.h"

struct hf_reports;
struct hf_home_updater;

/* `home_updater` knows each backend's lbhost, and opens the connections to it. Returns NULL if out
 * of memory. */
struct hf_reports *hf_reports_new(const struct hf_home_updater *home_updater);
/* The event loop must run between hf_reports_stop() and hf_reports_delete(). */
void hf_reports_stop(struct hf_reports *reports);
void hf_reports_delete(struct hf_reports *reports);

/* Requests the next report of the backend with this ID. `key` names a service that the report is to
 * include, or is NULL. It is ignored if too many services are named already. */
void hf_reports_request(struct hf_reports *reports, uint16_t backend,
			const struct hf_report_key *key);

/* Starts as many requested fetches as may run at once. Call it 20 times a second. */
void hf_reports_tick(struct hf_reports *reports);

/* Returns the backend's recent report, which is valid until the event loop continues. If there is
 * none, returns NULL, and *error is the last fetch's error or 0. */
const struct hf_host_report *hf_reports_get(const struct hf_reports *reports, uint16_t backend,
					    int *error);

#endif
