/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Merges the log messages by which several nodes report one event. Messages are merged if they have
 * the same program, level and text, and are at most 5 s from the first one. A second such message
 * from the same node starts a new event. web/events.js has the same rule. No I/O.
 */
#ifndef HF_LBCTL_CLIENT_MERGED_EVENTS_H
#define HF_LBCTL_CLIENT_MERGED_EVENTS_H

#include "lbctl/client/logs.h"

struct hf_merged_event {
	int64_t at_ms; /* time of the first report, in ms since 1970 */
	Holdfast__Program program;
	uint32_t level;
	char *text;
	char (*nodes)[HF_NAME_SIZE]; /* in the order of their reports */
	uint32_t node_count;
	uint32_t waited; /* for the caller's use; begins as 0 */
};

/* Must be zeroed before use. Owns all that it points to. */
struct hf_merged_events {
	struct hf_merged_event *list; /* in the order of their first reports */
	uint32_t count;
};

/* Messages must be added roughly in the order of their times. */
void hf_merged_events_add(struct hf_merged_events *merged, const struct hf_event *message);
/* Removes all events but the last `count`. */
void hf_merged_events_trim(struct hf_merged_events *merged, uint32_t count);
void hf_merged_events_free(struct hf_merged_events *merged);

#endif
