/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder finds out whether this host's services answer their clients. Start with results.h,
 * which classifies single connections.
 *
 * Collects the reports on this host's services that nodes fetch (lib/backend/service_report.h).
 */
#ifndef HF_LBHOST_REPORT_REPORTER_H
#define HF_LBHOST_REPORT_REPORTER_H

#include <uv.h>

#include "lbhost/dataplane/dataplane.h"
#include "lib/backend/connection_list.h"
#include "lib/backend/service_report.h"

struct hf_reporter;

/* Starts to collect the health reports of this host's services. Returns NULL without memory. The
 * caller frees the result when all handles of the loop are closed. */
struct hf_reporter *hf_reporter_start(uv_loop_t *loop, struct hf_host *host);

/* Returns the table of services, and of the results of their new connections. */
struct hf_results *hf_reporter_results(struct hf_reporter *reporter);

/* Writes a report on the requested services, and on all that have problems. Returns its length. */
size_t hf_reporter_write(struct hf_reporter *reporter, const struct hf_report_key *requested,
			 uint32_t count, uint8_t out[HF_REPORT_SIZE_MAX]);

#endif
