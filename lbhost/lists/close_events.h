/* SPDX-License-Identifier: BSD-2-Clause */
/* Reads the close events (FINs and resets) that the BPF programs report
 * (lbhost/bpf/close_events.h). The events wait here while another thread makes a connection
 * list. */
#ifndef HF_LBHOST_LISTS_CLOSE_EVENTS_H
#define HF_LBHOST_LISTS_CLOSE_EVENTS_H

#include "lbhost/bpf/types.h"
#include "lbhost/lists/nat_connections.h"

/* The ring of closed connections from BPF, and the events read from it but not yet applied. The
 * ring points to this struct, so it must not be moved while it is open. */
struct hf_close_events {
	struct ring_buffer *ring;
	struct hf_host_close_event *pending;
	uint32_t count;
};

/* Opens the BPF ring buffer whose descriptor is `map`. Returns a descriptor that becomes readable
 * when the ring should be read, or a negative errno. */
int hf_close_events_open(struct hf_close_events *events, int map);
void hf_close_events_close(struct hf_close_events *events);

/* Moves the events from the ring to `pending`. */
void hf_close_events_read(struct hf_close_events *events);
/* Reads the ring, and then applies all pending events to `nat`, which no other thread may be
 * using. */
void hf_close_events_apply(struct hf_close_events *events, struct hf_nat_table *nat);

#endif
