// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/client/merged_events.h"

#include <string.h>

#include "lbctl/memory.h"

#define SAME_EVENT_MS 5000 /* nodes log a change within this time of each other */

static bool is_reported_by(const struct hf_merged_event *event, const char *node)
{
	for (uint32_t i = 0; i < event->node_count; i++)
		if (strcmp(event->nodes[i], node) == 0)
			return true;
	return false;
}

static bool is_same_event(const struct hf_merged_event *event, const struct hf_event *message)
{
	return event->at_ms <= (int64_t)message->entry->at_ms + SAME_EVENT_MS &&
	       event->program == message->program && event->level == message->entry->level &&
	       strcmp(event->text, message->entry->text) == 0 &&
	       !is_reported_by(event, message->node);
}

/* Returns the oldest matching event, so that the repeats of several nodes are merged in order. */
static struct hf_merged_event *find_event(const struct hf_merged_events *merged,
					  const struct hf_event *message)
{
	const int64_t oldest = (int64_t)message->entry->at_ms - SAME_EVENT_MS;
	struct hf_merged_event *found = NULL;

	for (uint32_t i = merged->count; i-- && merged->list[i].at_ms >= oldest;)
		if (is_same_event(&merged->list[i], message))
			found = &merged->list[i];
	return found;
}

static struct hf_merged_event *append_event(struct hf_merged_events *merged,
					    const struct hf_event *message)
{
	struct hf_merged_event *event;

	merged->list = hf_resize_array(merged->list, merged->count + 1, sizeof(*merged->list));
	event = &merged->list[merged->count++];
	*event = (struct hf_merged_event){ .at_ms = (int64_t)message->entry->at_ms,
					   .program = message->program,
					   .level = message->entry->level };
	hf_append_text(&event->text, "%s", message->entry->text);
	return event;
}

void hf_merged_events_add(struct hf_merged_events *merged, const struct hf_event *message)
{
	struct hf_merged_event *event =
		find_event(merged, message) ?: append_event(merged, message);

	event->nodes = hf_resize_array(event->nodes, event->node_count + 1, sizeof(*event->nodes));
	memcpy(event->nodes[event->node_count++], message->node, sizeof(*event->nodes));
}

void hf_merged_events_trim(struct hf_merged_events *merged, uint32_t count)
{
	if (count >= merged->count)
		return;
	HF_EACH_IN (event, merged->list, merged->count - count) {
		free(event->text);
		free(event->nodes);
	}
	memmove(merged->list, merged->list + merged->count - count, count * sizeof(*merged->list));
	merged->count = count;
}

void hf_merged_events_free(struct hf_merged_events *merged)
{
	hf_merged_events_trim(merged, 0);
	free(merged->list);
	merged->list = NULL;
}
