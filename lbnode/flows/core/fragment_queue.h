/* SPDX-License-Identifier: BSD-2-Clause */
/* Queues fragments that arrived before the first one of their datagram (bpf/other/fragment.h). Only
 * the first fragment has the ports that select a backend. So the others wait until the data plane
 * has forwarded it, or for HF_FRAGMENT_TIMEOUT_MS. If the queue is full, the caller gives a
 * fragment back to the data plane at once. No I/O. */
#ifndef HF_LBNODE_FLOWS_FRAGMENT_QUEUE_H
#define HF_LBNODE_FLOWS_FRAGMENT_QUEUE_H

#include <stdbool.h>
#include <stdint.h>

#include "lbnode/bpf/maps/types.h"
#include "lib/base/time.h"

/* Far above the delay between paths, far below a sender's timeout. */
#define HF_FRAGMENT_TIMEOUT_MS 500
/* A sticky client's packet waits long enough for one more query (query_retries.h). */
#define HF_CLIENT_WAIT_MS     950
#define HF_FRAGMENT_QUEUE_MAX 512 /* fragments; 1 MB in all */

struct hf_fragment_queue {
	struct {
		struct hf_held_packet fragment;
		struct hf_ms deadline;
	} waiting[HF_FRAGMENT_QUEUE_MAX];
	uint32_t count;
};

/* Copies the fragment into the queue. Returns false if it does not fit. */
bool hf_fragment_queue_add(struct hf_fragment_queue *queue, const struct hf_held_packet *fragment,
			   struct hf_ms now);

/* Calls release() for each fragment that can leave the queue, and removes it. A fragment can leave
 * if is_known() says that its datagram has a backend, or if its deadline has passed. */
void hf_fragment_queue_tick(struct hf_fragment_queue *queue, struct hf_ms now,
			    bool (*is_known)(void *context, uint64_t datagram_key),
			    void (*release)(void *context, const struct hf_held_packet *fragment),
			    void *context);

#endif
