// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/lists/ends.h"

#include <bpf/libbpf.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

/* A flood of resets must neither use up memory, nor keep the agent reading. An end that is lost
 * only lets its connection stay in the list. */
#define WAITING_MAX (1 << 20)

static bool make_room(struct hf_ends *e)
{
	const uint32_t room = MAX(1024, 2 * e->room);
	struct hf_host_end *all =
		room <= WAITING_MAX ? reallocarray(e->waiting, room, sizeof(*all)) : NULL;

	if (!all)
		return false;
	e->waiting = all;
	e->room = room;
	return true;
}

static int on_end(void *context, void *data, size_t size)
{
	struct hf_ends *e = context;

	if (e->count == e->room && !make_room(e))
		return -ENOMEM; /* only ends the call */
	memcpy(&e->waiting[e->count++], data, size);
	return 0;
}

int hf_ends_open(struct hf_ends *e, int map)
{
	*e = (struct hf_ends){ .ring = ring_buffer__new(map, on_end, e, NULL) };
	return e->ring ? ring_buffer__epoll_fd(e->ring) : -errno;
}

void hf_ends_close(struct hf_ends *e)
{
	ring_buffer__free(e->ring);
	free(e->waiting);
	*e = (struct hf_ends){ .ring = NULL };
}

void hf_ends_read(struct hf_ends *e)
{
	if (e->ring)
		ring_buffer__consume(e->ring);
}

void hf_ends_apply(struct hf_ends *e, struct hf_translations *translations)
{
	hf_ends_read(e);
	for (const struct hf_host_end *end = e->waiting; e->count; end++, e->count--) {
		struct hf_packet flow = { .source_port = end->client_port,
					  .destination_port = end->server_port,
					  .family = end->family };

		memcpy(flow.source, end->client, sizeof(flow.source));
		memcpy(flow.destination, end->server, sizeof(flow.destination));
		hf_translations_note_end(translations, &flow);
	}
	free(e->waiting);
	e->waiting = NULL;
	e->room = 0;
}
