/* SPDX-License-Identifier: BSD-2-Clause */
/* Reads the ends of connections that the BPF programs report (lbhost/bpf/close_events.h). They wait
 * here while another thread makes a list. */
#ifndef HF_LBHOST_LISTS_CLOSE_EVENTS_H
#define HF_LBHOST_LISTS_CLOSE_EVENTS_H

#include "lbhost/bpf/types.h"
#include "lbhost/lists/nat_connections.h"

/* It must stay in its place while it is open. */
struct hf_close_events {
	struct ring_buffer *ring;
	struct hf_host_close_event *pending;
	uint32_t count, capacity;
};

/* `map`: the ring's descriptor. Returns a descriptor that becomes readable when the ring should be
 * read, or a negative errno. */
int hf_close_events_open(struct hf_close_events *events, int map);
void hf_close_events_close(struct hf_close_events *events);

/* Empties the ring. */
void hf_close_events_read(struct hf_close_events *events);
/* Does the same, and then passes all ends on. No other thread may be using `translations`. */
void hf_close_events_apply(struct hf_close_events *events, struct hf_nat_table *nat);

#endif
