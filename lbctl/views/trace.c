// SPDX-License-Identifier: BSD-2-Clause
/* lbctl trace: shows packets on all nodes. Nodes stop tracing when they are not polled any more. */
#include "lbctl/views/trace.h"

#include <errno.h>
#include <signal.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lbctl/client/gather.h"
#include "lbctl/client/names.h"
#include "lbctl/memory.h"
#include "lbctl/views/view.h"
#include "lbctl/message.h"
#include "lib/base/log.h"
#include "lib/base/time.h"

#define POLL_MS	   100
#define TIMEOUT_MS 5000 /* long, because a node loads a BPF program before its first answer */

enum step { TRACE_BEGIN, TRACE_CONTINUE, TRACE_END };

/* One end of the flows to watch. */
struct endpoint_filter {
	struct hf_address address; /* family 0: any */
	uint16_t port;		   /* 0: any */
};

/* A traced packet, and the node that saw it. `packet` points into that node's answer. */
struct seen_packet {
	const struct hf_node *node;
	const Holdfast__TracedPacket *packet;
};

struct trace_session {
	const struct hf_context *context;
	struct hf_cluster *cluster;
	struct endpoint_filter client, vip;
	uint64_t session;
	struct hf_daemon_query *queries; /* one for each node */
	bool *is_error_shown;		 /* nodes whose error has been printed */
	uint64_t *missed;
	uint32_t shown;
	FILE *file;		    /* for --write, or NULL */
	bool is_started, is_stream; /* is_stream: errors are printed among the packets */
};

static volatile sig_atomic_t is_interrupted;

static void on_interrupt(int signal)
{
	(void)signal;
	is_interrupted = true;
}

static bool parse_endpoint_filter(const char *text, struct endpoint_filter *end)
{
	struct hf_service_name name;

	*end = (struct endpoint_filter){ .port = 0 };
	if (!hf_service_name_parse(text, &name) || !hf_prefix_is_host(&name.vips))
		return strcmp(text, "any") == 0;
	end->address = name.vips.address;
	end->port = name.first_port == name.last_port ? name.first_port : 0;
	return true;
}

static bool parse_filters(struct trace_session *w)
{
	const struct hf_context *c = w->context;

	if (!c->arg_count && !c->drops) {
		hf_error("give a client: `lbctl trace CLIENT`, or `any`; or --drops");
		return false;
	}
	for (int i = 0; i < c->arg_count; i++)
		if (!parse_endpoint_filter(c->args[i], i ? &w->vip : &w->client)) {
			hf_error("\"%s\" is not ADDRESS, ADDRESS:PORT, [ADDRESS]:PORT or any",
				 c->args[i]);
			return false;
		}
	if (w->client.address.family && w->vip.address.family &&
	    w->client.address.family != w->vip.address.family) {
		hf_error("client and VIP must both be IPv4, or both IPv6");
		return false;
	}
	return true;
}

static void set_trace_request(const struct trace_session *w, uint32_t node, enum step step)
{
	Holdfast__TraceAsk body = HOLDFAST__TRACE_ASK__INIT;

	body.session = w->session;
	body.client = hf_bytes_of_address(&w->client.address);
	body.vip = hf_bytes_of_address(&w->vip.address);
	body.client_port = w->client.port;
	body.vip_port = w->vip.port;
	body.drops = w->context->drops;
	body.begin = step == TRACE_BEGIN;
	body.end = step == TRACE_END;
	hf_query_set_node(&w->cluster->nodes[node], &w->queries[node]);
	hf_query_set_lbnode_request(&w->queries[node], "trace", &body.base);
}

/* Reports once why a node can't trace. */
static void report_error_once(struct trace_session *w, uint32_t node, const char *error)
{
	const char *name = w->cluster->nodes[node].name;

	if (error[0] && !w->is_error_shown[node] && w->is_stream)
		hf_print_json_line(w->context,
				   json_pack("{s:s, s:s}", "node", name, "error", error));
	else if (error[0] && !w->is_error_shown[node])
		hf_warning("%s: %s", name, error);
	w->is_error_shown[node] = error[0];
}

/* Returns the node's trace. If there is none, reports the reason and returns NULL. */
static const Holdfast__Trace *get_trace(struct trace_session *w, uint32_t node)
{
	const struct hf_daemon_query *q = &w->queries[node];
	const Holdfast__Trace *trace = hf_answer_body(q, "trace");

	if (!trace) {
		report_error_once(w, node,
				  q->answer ? "it can't trace; does it have another version?"
					    : q->error);
		return NULL;
	}
	report_error_once(w, node, trace->error);
	if (trace->missed > w->missed[node])
		hf_warning("%s: %lu packets are not shown, because there were too many; trace "
			   "fewer flows",
			   q->node->name, (unsigned long)(trace->missed - w->missed[node]));
	w->missed[node] = trace->missed;
	return trace;
}

static int compare_by_time(const void *a, const void *b)
{
	const struct seen_packet *x = a, *y = b;

	return (x->packet->at_us > y->packet->at_us) - (x->packet->at_us < y->packet->at_us);
}

static void show_packet(struct trace_session *w, const struct seen_packet *s)
{
	HF_SCOPED char *line = hf_trace_line(w->cluster, s->node, s->packet);

	if (w->file)
		hf_pcapng_add_packet(w->file, (uint32_t)(s->node - w->cluster->nodes), s->packet,
				     line);
	if (w->context->json)
		hf_print_json_line(w->context, hf_json_of_traced(w->cluster, s->node, s->packet));
	else if (hf_packet_is(s->packet, HF_PACKET_DROPPED))
		printf("%s%s%s\n", hf_colour(HF_COLOUR_BAD), line, hf_colour(HF_COLOUR_PLAIN));
	else
		puts(line);
	w->shown++;
}

/* Polls all nodes once, and prints their packets, sorted by time. Returns whether any has more. */
static bool poll_nodes(struct trace_session *w, enum step step, uint32_t *answers)
{
	HF_SCOPED struct seen_packet *list = NULL;
	uint32_t count = 0, nodes = w->cluster->count;
	bool more = false;

	for (uint32_t i = 0; i < nodes; i++)
		set_trace_request(w, i, step);
	hf_query_run(w->context->instance, w->queries, nodes, TIMEOUT_MS);
	*answers = 0;
	for (uint32_t i = 0; i < nodes; i++) {
		const Holdfast__Trace *trace = get_trace(w, i);

		if (!trace)
			continue;
		*answers += !trace->error[0];
		more |= trace->more;
		list = hf_resize_array(list, count + trace->n_packets, sizeof(*list));
		HF_EACH (packet, trace, packets)
			list[count++] = (struct seen_packet){ &w->cluster->nodes[i], packet };
	}
	if (count)
		qsort(list, count, sizeof(*list), compare_by_time);
	for (uint32_t i = 0; i < count && (!w->context->count || w->shown < w->context->count); i++)
		show_packet(w, &list[i]);
	fflush(w->context->out);
	hf_query_free_answers(w->queries, nodes);
	return more;
}

static bool should_stop(const struct trace_session *w, struct hf_ms start)
{
	const struct hf_context *c = w->context;

	return is_interrupted || (c->count && w->shown >= c->count) ||
	       (c->for_s && hf_now().ms - start.ms >= (int64_t)c->for_s * 1000);
}

static int watch_packets(struct trace_session *w)
{
	struct hf_ms start = hf_now();
	uint32_t answers, ignored;
	bool more = poll_nodes(w, TRACE_BEGIN, &answers);

	if (!answers)
		return HF_EXIT_UNKNOWN;
	hf_notice("watching on %u of %u nodes; Ctrl-C ends it", answers, w->cluster->count);
	while (!should_stop(w, start)) {
		if (!more)
			usleep(POLL_MS * 1000);
		more = poll_nodes(w, TRACE_CONTINUE, &ignored);
	}
	poll_nodes(w, TRACE_END, &ignored);
	return answers < w->cluster->count ? HF_EXIT_DEGRADED : HF_EXIT_OK;
}

/* Removes nodes that are dead, with a warning. */
static void drop_dead_nodes(struct hf_cluster *c)
{
	uint32_t count = 0;

	for (uint32_t i = 0; i < c->count; i++)
		if (hf_view_check_node(&c->nodes[i]))
			c->nodes[count++] = c->nodes[i];
		else
			hf_node_free_parts(&c->nodes[i], ~0U);
	c->count = count;
}

static int open_file(struct trace_session *w)
{
	const char *path = w->context->file;

	if (!path)
		return 0;
	w->file = fopen(path, "we");
	if (!w->file) {
		hf_error("can't write %s: %s", path, strerror(errno));
		return -1;
	}
	hf_pcapng_write_header(w->file);
	HF_EACH_NODE (n, w->cluster)
		hf_pcapng_add_interface(w->file, n->name);
	return 0;
}

static int close_file(struct trace_session *w)
{
	if (!w->file || fclose(w->file) == 0)
		return 0;
	hf_error("%s is incomplete: %s", w->context->file, strerror(errno));
	return -1;
}

void *hf_trace_feed_open(const struct hf_context *context)
{
	struct trace_session *w = hf_allocate(1, sizeof(*w));

	*w = (struct trace_session){ .context = context, .is_stream = true };
	randombytes_buf(&w->session, sizeof(w->session));
	w->cluster = hf_gather(context->instance, 0, context->node);
	drop_dead_nodes(w->cluster);
	w->queries = hf_allocate(w->cluster->count, sizeof(*w->queries));
	w->is_error_shown = hf_allocate(w->cluster->count, sizeof(*w->is_error_shown));
	w->missed = hf_allocate(w->cluster->count, sizeof(*w->missed));
	return w;
}

/* Frees the feed. It need not tell the nodes, which stop tracing when they are no longer polled. */
void hf_trace_feed_close(void *feed)
{
	struct trace_session *w = feed;

	free(w->queries);
	free(w->is_error_shown);
	free(w->missed);
	hf_cluster_free(w->cluster);
	free(w);
}

int hf_command_trace(const struct hf_context *context)
{
	struct trace_session filters = { .context = context }, *w;
	int status = HF_EXIT_FAILED;

	if (!parse_filters(&filters))
		return HF_EXIT_USAGE;
	signal(SIGINT, on_interrupt);
	signal(SIGTERM, on_interrupt);
	w = hf_trace_feed_open(context);
	w->client = filters.client;
	w->vip = filters.vip;
	w->is_stream = false;
	if (open_file(w) == 0) {
		status = watch_packets(w);
		if (close_file(w) < 0)
			status = HF_EXIT_FAILED;
	}
	hf_trace_feed_close(w);
	return status;
}

void hf_trace_feed_print(void *feed)
{
	struct trace_session *w = feed;
	uint32_t answers;

	poll_nodes(w, w->is_started ? TRACE_CONTINUE : TRACE_BEGIN, &answers);
	w->is_started = true;
}

int hf_drops_print(const struct hf_context *context)
{
	struct hf_context drops = *context;
	void *feed;

	drops.drops = true;
	feed = hf_trace_feed_open(&drops);
	hf_trace_feed_print(feed);
	sleep(1);
	hf_trace_feed_print(feed);
	hf_trace_feed_close(feed);
	return HF_EXIT_OK;
}
