// SPDX-License-Identifier: BSD-2-Clause
/* lbctl explain: asks nodes what they would do with a packet, and follows it from node to node. */
#include "lbctl/views/explain.h"

#include <netinet/in.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "lbctl/client/gather.h"
#include "lbctl/memory.h"
#include "lbctl/message.h"
#include "lbctl/views/view.h"
#include "lib/base/log.h"
#include "lib/net/protocol.h"
#include "lib/packet/quic_lb.h"

/* long, because a node loads a copy of its XDP program to run the packet through. */
#define TIMEOUT_MS 18000

struct packet {
	struct hf_address source, destination;
	uint16_t source_port, destination_port;
	uint8_t protocol;
	bool syn;
	uint8_t id[HF_QUIC_ID_MAX];
	size_t id_length;
	uint32_t echo;
};

static bool parse_connection_id(const char *hex, struct packet *p)
{
	const char *end;

	p->protocol = IPPROTO_UDP;
	if (sodium_hex2bin(p->id, sizeof(p->id), hex, strlen(hex), NULL, &p->id_length, &end) ==
		    0 &&
	    !*end && p->id_length)
		return true;
	hf_error("\"%.50s\" is not a connection ID: it has 1 to %d bytes in hex digits", hex,
		 HF_QUIC_ID_MAX);
	return false;
}

static bool parse_echo(const char *text, struct packet *p)
{
	char *end;
	unsigned long echo = strtoul(text, &end, 10);

	p->echo = (uint32_t)echo;
	if (p->protocol == IPPROTO_TCP && text[0] >= '1' && text[0] <= '9' && !*end &&
	    echo <= UINT32_MAX)
		return true;
	hf_error("--echo needs the number that tcpdump prints as `ecr` of a TCP packet, not "
		 "\"%.50s\"",
		 text);
	return false;
}

static bool parse_packet(const struct hf_context *c, struct packet *p)
{
	const char *protocol = c->arg_count > 2 ? c->args[2] : "tcp";
	bool has_ports;

	*p = (struct packet){ .syn = c->syn };
	if (hf_protocol_parse(protocol, &p->protocol) < 0 || p->protocol == HF_PROTOCOL_ALL) {
		hf_error("unknown protocol \"%s\"; use a name such as tcp, or a number", protocol);
		return false;
	}
	has_ports = p->protocol == IPPROTO_TCP || p->protocol == IPPROTO_UDP;
	if (hf_endpoint_parse(c->args[0], &p->source, &p->source_port) < 0 ||
	    hf_endpoint_parse(c->args[1], &p->destination, &p->destination_port) < 0 ||
	    !p->source_port == has_ports || !p->destination_port == has_ports) {
		hf_error(
			has_ports
				? "write client and VIP as ADDRESS:PORT, or [ADDRESS]:PORT for IPv6"
				: "this protocol has no ports: write client and VIP as addresses");
		return false;
	}
	if (p->source.family != p->destination.family) {
		hf_error("client and VIP must both be IPv4, or both IPv6");
		return false;
	}
	return (!c->id || parse_connection_id(c->id, p)) && (!c->echo || parse_echo(c->echo, p));
}

/* `frame` is the packet as another node would send it; NULL: it comes from the client. */
static void set_explain_request(struct hf_daemon_query *q, const struct hf_node *n,
				struct packet *p, const ProtobufCBinaryData *frame)
{
	Holdfast__ExplainAsk body = HOLDFAST__EXPLAIN_ASK__INIT;

	body.source = hf_bytes_of_address(&p->source);
	body.destination = hf_bytes_of_address(&p->destination);
	body.source_port = p->source_port;
	body.destination_port = p->destination_port;
	body.protocol = p->protocol;
	body.syn = p->syn;
	body.connection_id.data = p->id;
	body.connection_id.len = p->id_length;
	body.echo = p->echo;
	if (frame)
		body.frame = *frame;
	hf_query_set_node(n, q);
	hf_query_set_lbnode_request(q, "explain", &body.base);
}

const struct hf_node *hf_node_by_address_bytes(const struct hf_cluster *c,
					       const ProtobufCBinaryData *bytes)
{
	const struct hf_address address = hf_address_of_bytes(bytes);

	for (uint32_t i = 0; i < c->count && address.family; i++)
		if (hf_address_equal(&c->nodes[i].address, &address))
			return &c->nodes[i];
	return NULL;
}

/* Whether the node sends the packet to a backend, and not to another node. The destination address
 * can't tell, since a node may be a backend, too; so this uses the counters that the packet would
 * increment. */
static bool goes_to_backend(const Holdfast__Explanation *e)
{
	HF_EACH (counter, e, counters)
		if (!strcmp(counter->name, "second_chances") ||
		    !strcmp(counter->name, "envelopes_sent_on"))
			return false;
	return e->to_backend[0];
}

/* Adds a step, and moves the query's answer into it. */
static void add_step(struct hf_packet_path *path, const struct hf_cluster *c,
		     struct hf_daemon_query *q)
{
	struct hf_step *step = &path->steps[path->count++];
	const Holdfast__Explanation *e = hf_answer_body(q, "explanation");
	const char *error =
		q->error[0] ? q->error
			    : "it does not know this request; does it have another version?";

	*step = (struct hf_step){ .node = q->node, .answer = (Holdfast__FromNode *)q->answer };
	q->answer = NULL;
	if (e && !e->error[0]) {
		step->explanation = e;
		step->next_node = goes_to_backend(e) ? NULL : hf_node_by_address_bytes(c, &e->to);
	} else {
		snprintf(step->error, sizeof(step->error), "%s", e ? e->error : error);
	}
}

/* Adds a step for each further node to which the packet would be sent. */
static void add_further_steps(const struct hf_context *context, const struct hf_cluster *c,
			      struct packet *p, struct hf_packet_path *path)
{
	static struct hf_daemon_query q;

	while (path->count < HF_STEPS_MAX) {
		const struct hf_step *last = &path->steps[path->count - 1];

		if (!last->next_node || last->explanation->frame.len > HF_QUERY_MAX_SIZE / 2)
			return;
		set_explain_request(&q, last->next_node, p, &last->explanation->frame);
		hf_query_run(context->instance, &q, 1, TIMEOUT_MS);
		add_step(path, c, &q);
	}
}

/* Queries every node, because routers may send the packet to any of them. */
static void find_paths(struct hf_packet_paths *paths, const struct hf_context *context,
		       struct packet *p)
{
	const struct hf_cluster *c = paths->cluster;
	HF_SCOPED struct hf_daemon_query *queries = hf_allocate(c->count, sizeof(*queries));

	HF_EACH_NODE (n, c)
		if (hf_node_matches(n, context->node) && hf_view_check_node(n))
			set_explain_request(&queries[paths->count++], n, p, NULL);
	hf_query_run(context->instance, queries, paths->count, TIMEOUT_MS);
	paths->list = hf_allocate(paths->count, sizeof(*paths->list));
	for (uint32_t i = 0; i < paths->count; i++) {
		add_step(&paths->list[i], c, &queries[i]);
		add_further_steps(context, c, p, &paths->list[i]);
	}
}

static void free_paths(struct hf_packet_paths *paths)
{
	for (uint32_t i = 0; i < paths->count; i++)
		for (uint32_t k = 0; k < paths->list[i].count; k++)
			holdfast__from_node__free_unpacked(paths->list[i].steps[k].answer, NULL);
	free(paths->list);
}

static int exit_status_of(const struct hf_packet_paths *paths)
{
	uint32_t known = 0;

	for (uint32_t i = 0; i < paths->count; i++)
		known += paths->list[i].steps[0].explanation != NULL;
	if (!known)
		return HF_EXIT_UNKNOWN;
	return known < paths->count || paths->cluster->members_error[0] ? HF_EXIT_DEGRADED
									: HF_EXIT_OK;
}

int hf_command_explain(const struct hf_context *context)
{
	HF_SCOPED_CLUSTER *c = NULL;
	char protocol[HF_PROTOCOL_TEXT];
	struct hf_packet_paths paths;
	struct packet p;
	int status;

	if (!parse_packet(context, &p))
		return HF_EXIT_USAGE;
	c = hf_gather(context->instance, 0, NULL);
	paths = (struct hf_packet_paths){ .cluster = c, .has_id = p.id_length };
	hf_view_check_members(c);
	find_paths(&paths, context, &p);
	if (context->node && !paths.count)
		hf_error("node %s is unknown or can't be asked", context->node);
	status = exit_status_of(&paths);
	if (context->json) {
		hf_print_json(context,
			      json_pack("{s:s, s:s, s:s, s:b, s:o}", "source", context->args[0],
					"destination", context->args[1], "protocol",
					hf_protocol_format(p.protocol, protocol), "syn", p.syn,
					"ways", hf_json_of_packet_paths(&paths)));
	} else {
		printf("%s -> %s, %s\n\n", context->args[0], context->args[1],
		       p.id_length		   ? "a packet of an open QUIC connection"
		       : p.protocol == IPPROTO_UDP ? "a datagram"
		       : p.protocol != IPPROTO_TCP ? "a packet"
		       : p.syn			   ? "a SYN"
						   : "a packet of an open TCP connection");
		hf_packet_paths_show(&paths);
	}
	free_paths(&paths);
	return status;
}
