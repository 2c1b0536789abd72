// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/lists/close_events.h"

#include <bpf/libbpf.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lib/base/array.h"

/* Limit of queued close events, so that a flood of resets neither uses up memory nor keeps lbhost
 * reading. If an event is lost, its connection merely stays listed for longer. */
#define PENDING_MAX (1 << 20)

static int on_close_event(void *context, void *data, size_t size)
{
	struct hf_close_events *e = context;

	if (e->count == PENDING_MAX || !HF_ARRAY_RESERVE(e->pending, e->count + 1))
		return -ENOMEM; /* ends this pass over the ring; later ones go on */
	memcpy(&e->pending[e->count++], data, size);
	return 0;
}

int hf_close_events_open(struct hf_close_events *e, int map)
{
	*e = (struct hf_close_events){ .ring = ring_buffer__new(map, on_close_event, e, NULL) };
	return e->ring ? ring_buffer__epoll_fd(e->ring) : -errno;
}

void hf_close_events_close(struct hf_close_events *e)
{
	ring_buffer__free(e->ring);
	free(e->pending);
	*e = (struct hf_close_events){ .ring = NULL };
}

void hf_close_events_read(struct hf_close_events *e)
{
	if (e->ring)
		ring_buffer__consume(e->ring);
}

void hf_close_events_apply(struct hf_close_events *e, struct hf_nat_table *nat)
{
	hf_close_events_read(e);
	for (const struct hf_host_close_event *event = e->pending; e->count; event++, e->count--) {
		struct hf_packet flow = { .source_port = event->client_port,
					  .destination_port = event->server_port,
					  .family = event->family };

		memcpy(flow.source, event->client, sizeof(flow.source));
		memcpy(flow.destination, event->server, sizeof(flow.destination));
		hf_nat_table_mark_closed(nat, &flow);
	}
	free(e->pending);
	e->pending = NULL;
}
