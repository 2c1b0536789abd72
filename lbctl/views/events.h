/* SPDX-License-Identifier: BSD-2-Clause */
/* Follows the log messages of all nodes' daemons. */
#ifndef HF_LBCTL_EVENTS_H
#define HF_LBCTL_EVENTS_H

#include "lbctl/asking/logs.h"
#include "lbctl/command.h"

/* Remembers how far each daemon's log has been read. Starts as zeros; the owner frees
 * `sources.list`. */
struct hf_event_feed {
	struct hf_log_sources sources;
	uint32_t looks;
};

/* Prints the messages since the last call, sorted by time, but only the last `most`. */
void hf_event_feed_print(struct hf_event_feed *feed, const struct hf_context *context,
			 uint32_t most);

#endif
