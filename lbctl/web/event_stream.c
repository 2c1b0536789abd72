// SPDX-License-Identifier: BSD-2-Clause
/* Streams events to a browser (server-sent events, text/event-stream). */
#include "lbctl/web/web.h"

#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lbctl/views/view.h"
#include "lbctl/memory.h"
#include "lbctl/views/trace.h"

#define INITIAL_EVENTS	100
#define POLL_S		1
#define READ_BLOCK_SIZE 16384 /* bytes that libmicrohttpd reads at once */
#define STREAMS_MAX	32    /* leaves the server's other connections for short requests */

static atomic_int streams;

struct stream {
	struct hf_context context;
	struct hf_event_feed events;
	/* The trace feed if this streams dropped packets; NULL: it streams log `events`. */
	void *drops;
	char *text; /* to be sent, from malloc(3); NULL: nothing */
	size_t size, sent;
	bool is_open; /* the first events have been read */
};

/* Formats each line as a server-sent event. If there are no lines, writes an SSE comment as a
 * keepalive, to detect clients that are gone. */
static void write_events(struct stream *s, char *lines)
{
	FILE *out = open_memstream(&s->text, &s->size);
	char *rest = lines;
	const char *line;

	if (!out)
		return;
	if (!lines[0])
		fputs(":\n\n", out);
	while ((line = strtok_r(rest, "\n", &rest)))
		fprintf(out, "data: %s\n\n", line);
	fclose(out);
}

static void fetch_events(struct stream *s)
{
	char *lines = NULL;
	size_t size;

	free(s->text);
	s->text = NULL;
	s->size = s->sent = 0;
	if (s->is_open)
		sleep(POLL_S);
	s->context.out = open_memstream(&lines, &size);
	if (!s->context.out)
		return;
	if (s->drops)
		hf_trace_feed_print(s->drops);
	else
		hf_event_feed_print(&s->events, &s->context,
				    s->is_open ? UINT32_MAX : INITIAL_EVENTS);
	s->is_open = true;
	fclose(s->context.out);
	write_events(s, lines);
	free(lines);
}

static ssize_t read_stream(void *context, uint64_t position, char *buffer, size_t capacity)
{
	struct stream *s = context;
	size_t part;

	(void)position;
	if (s->sent == s->size)
		fetch_events(s);
	part = s->size - s->sent < capacity ? s->size - s->sent : capacity;
	if (!part)
		return MHD_CONTENT_READER_END_WITH_ERROR;
	memcpy(buffer, s->text + s->sent, part);
	s->sent += part;
	return (ssize_t)part;
}

static void close_stream(void *context)
{
	struct stream *s = context;

	if (s->drops)
		hf_trace_feed_close(s->drops);
	hf_event_feed_free(&s->events);
	free(s->text);
	free(s);
	streams--;
}

bool hf_event_stream_supports(const struct hf_command *command)
{
	return command->run == hf_command_events || command->run == hf_drops_print;
}

struct MHD_Response *hf_event_stream_open(const char *instance, const struct hf_command *command)
{
	struct MHD_Response *response = NULL;
	struct stream *s;

	if (streams++ >= STREAMS_MAX) {
		streams--;
		return NULL;
	}
	s = hf_allocate(1, sizeof(*s));
	s->context = (struct hf_context){ .instance = instance, .json = true, .drops = true };
	if (command->run == hf_drops_print)
		s->drops = hf_trace_feed_open(&s->context);
	if (s->drops || command->run == hf_command_events)
		response = MHD_create_response_from_callback(MHD_SIZE_UNKNOWN, READ_BLOCK_SIZE,
							     read_stream, s, close_stream);
	if (!response)
		close_stream(s);
	return response;
}
