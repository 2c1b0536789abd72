/* SPDX-License-Identifier: BSD-2-Clause */
/* Keeps the output of `lbctl export-status` for the metrics. lbctl runs every few seconds, but only
 * while metrics are scraped. No scrape waits for it. */
#ifndef HF_LBNODE_STATUS_EXPORT_H
#define HF_LBNODE_STATUS_EXPORT_H

#include <stdbool.h>
#include <stdio.h>
#include <uv.h>

#include "lib/base/time.h"

#define HF_STATUS_EXPORT_MAX 65536

struct hf_lbnode;

/* All zero at first. Its fields are private. */
struct hf_status_export {
	const struct hf_lbnode *lbnode;
	uv_timer_t timer;
	uv_process_t *lbctl; /* NULL: it does not run */
	int output_fd;	     /* a file in memory, while it runs */
	struct hf_ms scraped_at, started_at;
	bool is_known;	 /* the last run has succeeded */
	bool has_warned; /* of a failure, since then */
	size_t length;	 /* 0: other nodes export the status, or it is unknown */
	char text[HF_STATUS_EXPORT_MAX];
};

void hf_status_export_start(struct hf_status_export *export, const struct hf_lbnode *lbnode);
void hf_status_export_stop(struct hf_status_export *export);

/* Writes the metrics of the last run, and keeps lbctl running for the next scrape. */
void hf_status_export_write(struct hf_status_export *export, FILE *out);

/* Whether this node's metrics have the cluster's status. */
static inline bool hf_status_export_is_active(const struct hf_status_export *export)
{
	return export->length;
}

#endif
