/* SPDX-License-Identifier: BSD-2-Clause */
/* Writes the report for holdfast-feed (lib/discovery/node_report.h). */
#ifndef HF_LBNODE_FEED_REPORT_H
#define HF_LBNODE_FEED_REPORT_H

#include "lib/base/time.h"

struct hf_feed_inputs {
	const char *instance;
	const struct hf_plan *plan;
	struct hf_l2_election *election;
	const struct hf_speakers *speakers;
};

/* It starts zeroed. */
struct hf_feed_report {
	struct hf_ms next_write;
	int logged_error; /* as logged; 0: none */
};

/* To be called every second or so. */
void hf_feed_report_tick(struct hf_feed_report *report, const struct hf_feed_inputs *inputs);

#endif
