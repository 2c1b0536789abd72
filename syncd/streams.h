/* SPDX-License-Identifier: BSD-2-Clause */
/* Streams over TCP: both ends of snapshots (core/snapshot.c), and the answering end of calls
 * (core/call.c). */
#ifndef HF_SYNCD_STREAMS_H
#define HF_SYNCD_STREAMS_H

#include <sys/queue.h>

#include "syncd/daemon_state.h"

struct hf_streams {
	uv_tcp_t listener, moved_listener;
	struct hf_syncd *syncd;
	LIST_HEAD(, inbound) inbound;
	uint32_t inbound_count;
	struct outbound *outbound; /* the stream of the snapshot being fetched; NULL: none */
};

/* Listens on the node's endpoint. Returns 0 or a negative errno, which is logged. */
int hf_streams_open(struct hf_streams *streams, struct hf_syncd *syncd,
		    const struct hf_gossip_address *endpoint);
/* Listens on another endpoint instead. May be called once at most. Returns 0 or a negative errno,
 * which is logged. */
int hf_streams_move(struct hf_streams *streams, const struct hf_gossip_address *endpoint);

/* Opens a TCP stream to `from` and sends the request for a snapshot of records. Implements
 * hf_sync_output.fetch; `streams` is a struct hf_streams. */
void hf_streams_fetch(void *streams, const struct hf_gossip_address *from, const uint8_t *request,
		      size_t length);

#endif
