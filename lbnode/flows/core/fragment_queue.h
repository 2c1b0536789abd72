/* SPDX-License-Identifier: BSD-2-Clause */
/* Fragments that arrived before the first one of their datagram (bpf/other/fragment.h). They are
 * kept until that one has left a note of the backend, or for HF_FRAGMENT_TIMEOUT_MS. If there is no
 * room for a fragment, the caller gives it back to the data plane at once. No I/O. */
#ifndef HF_LBNODE_FLOWS_FRAGMENT_QUEUE_H
#define HF_LBNODE_FLOWS_FRAGMENT_QUEUE_H

#include <stdbool.h>
#include <stdint.h>

#include "lbnode/bpf/maps/types.h"
#include "lib/base/time.h"

#define HF_FRAGMENT_TIMEOUT_MS \
	500 /* far more than the delays of paths differ by, and far less than a sender waits */
#define HF_FRAGMENT_QUEUE_MAX 512 /* 1 MB */

struct hf_fragment_queue {
	struct {
		struct hf_held_packet fragment;
		struct hf_ms deadline;
	} waiting[HF_FRAGMENT_QUEUE_MAX];
	uint32_t count;
};

/* Copies the fragment. False: there is no room. */
bool hf_fragment_queue_add(struct hf_fragment_queue *queue, const struct hf_held_packet *fragment,
			   struct hf_ms now);

/* Calls run() for each fragment whose datagram is_known(), or whose time is up, and forgets it. */
void hf_fragment_queue_tick(struct hf_fragment_queue *queue, struct hf_ms now,
			    bool (*is_known)(void *context, uint64_t datagram_key),
			    void (*release)(void *context, const struct hf_held_packet *fragment),
			    void *context);

#endif
