// SPDX-License-Identifier: BSD-2-Clause
/* Queues IP fragments that arrived before the first fragment of their datagram, until that one's
 * backend is known or they time out. */
#include "lbnode/flows/core/fragment_queue.h"

#include <stddef.h>
#include <string.h>

static void copy_fragment(struct hf_held_packet *to, const struct hf_held_packet *from)
{
	memcpy(to, from, offsetof(struct hf_held_packet, frame) + from->length);
}

bool hf_fragment_queue_add(struct hf_fragment_queue *queue, const struct hf_held_packet *fragment,
			   struct hf_ms now)
{
	if (queue->count == HF_FRAGMENT_QUEUE_MAX || fragment->length > sizeof(fragment->frame))
		return false;
	copy_fragment(&queue->waiting[queue->count].fragment, fragment);
	queue->waiting[queue->count++].deadline = HF_MS(
		now.ms + (fragment->awaits_client ? HF_CLIENT_WAIT_MS : HF_FRAGMENT_TIMEOUT_MS));
	return true;
}

/* Releases the fragments whose datagram has a backend by now, or whose deadline has passed. The
 * others move up, and keep their order. */
void hf_fragment_queue_tick(struct hf_fragment_queue *queue, struct hf_ms now,
			    bool (*is_known)(void *context, uint64_t datagram_key),
			    void (*release)(void *context, const struct hf_held_packet *fragment),
			    void *context)
{
	uint32_t remaining = 0;

	for (uint32_t i = 0; i < queue->count; i++) {
		const struct hf_held_packet *fragment = &queue->waiting[i].fragment;

		if (now.ms >= queue->waiting[i].deadline.ms ||
		    is_known(context, fragment->datagram_key)) {
			release(context, fragment);
			continue;
		}
		if (remaining != i) {
			copy_fragment(&queue->waiting[remaining].fragment, fragment);
			queue->waiting[remaining].deadline = queue->waiting[i].deadline;
		}
		remaining++;
	}
	queue->count = remaining;
}
