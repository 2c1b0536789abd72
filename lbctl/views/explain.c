// SPDX-License-Identifier: BSD-2-Clause
/* lbctl explain: asks nodes what they would do with a packet, and follows it from node to node. */
#include "lbctl/views/explain.h"

#include <netinet/in.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "lbctl/client/gather.h"
#include "lbctl/client/names.h"
#include "lbctl/memory.h"
#include "lbctl/message.h"
#include "lbctl/views/view.h"
#include "lib/base/format.h"
#include "lib/base/log.h"
#include "lib/net/protocol.h"
#include "lib/packet/quic_lb.h"

/* long, because a node loads a copy of its XDP program to run the packet through. */
#define TIMEOUT_MS 18000
/* For names without a port. */
#define DEFAULT_CLIENT_PORT 49152
#define DEFAULT_VIP_PORT    443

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

static bool parse_ends(const struct hf_context *c, struct hf_service_name *client,
		       struct hf_service_name *vip)
{
	if (!hf_service_name_parse(c->args[0], client))
		hf_error("\"%.60s\" is not a client: write ADDRESS, ADDRESS:PORT, or "
			 "[ADDRESS]:PORT for IPv6",
			 c->args[0]);
	else if (!hf_service_name_parse(c->args[1], vip))
		hf_error("\"%.60s\" is not a VIP: write " HF_SERVICE_NAME_FORMS, c->args[1]);
	else if (client->vips.address.family != vip->vips.address.family)
		hf_error("the client has an IPv%d address, but the VIP an IPv%d address",
			 client->vips.address.family, vip->vips.address.family);
	else
		return true;
	return false;
}

static bool parse_protocol(const char *text, struct hf_service_name *vip)
{
	uint8_t protocol;

	if (hf_protocol_parse(text, &protocol) < 0 || protocol == HF_PROTOCOL_ALL) {
		hf_error("unknown protocol \"%s\"; use a name such as tcp, or a number", text);
		return false;
	}
	if (vip->has_protocol && vip->protocol != protocol && vip->protocol != HF_PROTOCOL_ALL) {
		hf_error("the VIP names another protocol than %s; leave one of them out", text);
		return false;
	}
	vip->has_protocol = true;
	vip->protocol = protocol;
	return true;
}

/* Takes the port and the protocol from the first service that matches the name, if there is one. */
static void complete_name(const struct hf_context *context, struct hf_service_name *vip)
{
	HF_SCOPED_CLUSTER *c = hf_gather(context->instance, HF_PART_SERVICES, NULL);
	const struct hf_node *first = hf_cluster_first_with(c, HF_PART_SERVICES);

	HF_EACH (s, first ? first->services : NULL, services) {
		if (!hf_service_name_matches(vip, s))
			continue;
		vip->first_port = (uint16_t)s->port;
		vip->has_protocol = hf_protocol_parse(s->protocol, &vip->protocol) == 0;
		return;
	}
}

static bool parse_packet(const struct hf_context *c, struct packet *p)
{
	struct hf_service_name client, vip;

	if (!parse_ends(c, &client, &vip) ||
	    (c->arg_count > 2 && !parse_protocol(c->args[2], &vip)))
		return false;
	if (!vip.has_ports)
		complete_name(c, &vip);
	*p = (struct packet){ .source = client.vips.address,
			      .destination = vip.vips.address,
			      .syn = c->syn };
	p->protocol =
		vip.has_protocol && vip.protocol != HF_PROTOCOL_ALL ? vip.protocol : IPPROTO_TCP;
	if (p->protocol == IPPROTO_TCP || p->protocol == IPPROTO_UDP) {
		p->source_port = client.first_port ?: DEFAULT_CLIENT_PORT;
		p->destination_port = vip.first_port ?: DEFAULT_VIP_PORT;
	} else if (client.first_port || vip.first_port) {
		hf_error("this protocol has no ports: write client and VIP as addresses");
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

static void show_answer(const struct hf_context *context, const struct packet *p,
			const struct hf_packet_paths *paths)
{
	const char *source = p->source_port ? HF_ENDPOINT_STR(&p->source, p->source_port)
					    : HF_ADDRESS_STR(&p->source);
	const char *destination = p->destination_port
					  ? HF_ENDPOINT_STR(&p->destination, p->destination_port)
					  : HF_ADDRESS_STR(&p->destination);
	char protocol[HF_PROTOCOL_TEXT];

	if (context->json) {
		hf_print_json(context, json_pack("{s:s, s:s, s:s, s:b, s:o}", "source", source,
						 "destination", destination, "protocol",
						 hf_protocol_format(p->protocol, protocol), "syn",
						 p->syn, "ways", hf_json_of_packet_paths(paths)));
		return;
	}
	printf("%s -> %s, %s\n\n", source, destination,
	       p->id_length		    ? "a packet of an open QUIC connection"
	       : p->protocol == IPPROTO_UDP ? "a datagram"
	       : p->protocol != IPPROTO_TCP ? "a packet"
	       : p->syn			    ? "a SYN"
					    : "a packet of an open TCP connection");
	hf_packet_paths_show(paths);
}

int hf_command_explain(const struct hf_context *context)
{
	HF_SCOPED_CLUSTER *c = NULL;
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
	show_answer(context, &p, &paths);
	free_paths(&paths);
	return status;
}
