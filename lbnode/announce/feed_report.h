/* SPDX-License-Identifier: BSD-2-Clause */
/* Writes the report file from which holdfast-feed, the Kubernetes controller, learns whether each
 * service is being served. lib/discovery/node_report.h has the format. */
#ifndef HF_LBNODE_FEED_REPORT_H
#define HF_LBNODE_FEED_REPORT_H

#include "lib/base/time.h"

/* What the report is computed from. */
struct hf_feed_inputs {
	/* Name of this lbnode instance, which also names the file. */
	const char *instance;
	/* The services, and the states of their backends. */
	const struct hf_plan *plan;
	/* The ARP state of the VIPs, which shows whether a foreign host uses one. */
	struct hf_l2_election *election;
	/* The nodes that can announce VIPs by BGP. */
	const struct hf_speakers *speakers;
};

/* The state of the report writer. Zero-initialize it. */
struct hf_feed_report {
	struct hf_ms next_write;
	/* Result of the last write, so that an error is logged once; 0: success. */
	int logged_error;
};

/* Rewrites the report if it is due. Call it about once a second. */
void hf_feed_report_tick(struct hf_feed_report *report, const struct hf_feed_inputs *inputs);

#endif
