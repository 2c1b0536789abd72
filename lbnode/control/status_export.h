/* SPDX-License-Identifier: BSD-2-Clause */
/* Caches the output of `lbctl export-status`, which is the status of the whole cluster as
 * Prometheus metrics, for lbnode's metrics endpoint. lbnode runs that command every few seconds,
 * but only while its metrics are being scraped. A scrape never waits for the command. */
#ifndef HF_LBNODE_STATUS_EXPORT_H
#define HF_LBNODE_STATUS_EXPORT_H

#include <stdbool.h>
#include <stdio.h>
#include <uv.h>

#include "lib/base/time.h"

#define HF_STATUS_EXPORT_MAX 65536

struct hf_lbnode;

/* Zero-initialize before use. The fields are private. */
struct hf_status_export {
	const struct hf_lbnode *lbnode;
	uv_timer_t timer;
	uv_process_t *lbctl; /* the child process; NULL: not running */
	int output_fd;	     /* memfd with lbctl's output, while it runs */
	/* The time of the last scrape, and the start of the last run. */
	struct hf_ms scraped_at, started_at;
	bool is_known;	 /* the last run has succeeded */
	bool has_warned; /* a failure has been logged since the last success */
	size_t length;	 /* length of `text`; 0: the status is unknown, or other nodes export it */
	char text[HF_STATUS_EXPORT_MAX];
};

void hf_status_export_start(struct hf_status_export *export, const struct hf_lbnode *lbnode);
void hf_status_export_stop(struct hf_status_export *export);

/* Writes the metrics of the last run to `out`, and makes sure that lbctl runs again for the next
 * scrape. */
void hf_status_export_write(struct hf_status_export *export, FILE *out);

/* Whether this node's metrics include the cluster's status. */
static inline bool hf_status_export_is_active(const struct hf_status_export *export)
{
	return export->length;
}

#endif
