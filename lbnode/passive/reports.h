/* SPDX-License-Identifier: BSD-2-Clause */
/* Fetches backends' reports (lib/backend/service_report.h) while somebody wants them, and keeps the
 * last one of each. */
#ifndef HF_LBNODE_REPORTS_H
#define HF_LBNODE_REPORTS_H

#include "lib/backend/service_report.h"

struct hf_reports;
struct hf_home_updater;

/* Returns NULL without memory. */
struct hf_reports *hf_reports_new(const struct hf_home_updater *home_updater);
/* The loop must run between these two. */
void hf_reports_stop(struct hf_reports *reports);
void hf_reports_delete(struct hf_reports *reports);

/* Has the backend's next report fetched, and include this service if there is room. `key` may be
 * NULL. */
void hf_reports_request(struct hf_reports *reports, uint16_t backend,
			const struct hf_report_key *key);

/* Begins the fetches that there is room for. To be called 20 times a second. */
void hf_reports_tick(struct hf_reports *reports);

/* Returns a recent report, valid until the event loop continues; or NULL, and then *error tells
 * why the last fetch has failed, if it has. */
const struct hf_host_report *hf_reports_get(const struct hf_reports *reports, uint16_t backend,
					    int *error);

#endif
