// SPDX-License-Identifier: BSD-2-Clause
/* Prints a traced packet as a line or JSON. */
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "lbctl/views/explain.h"
#include "lbctl/message.h"
#include "lbctl/views/trace.h"

static const char *write_end_of(const ProtobufCBinaryData *bytes, uint32_t port,
				char text[HF_ADDRESS_TEXT])
{
	const struct hf_address address = hf_address_of_bytes(bytes);

	if (!address.family)
		return "?";
	return port ? hf_endpoint_format(&address, (uint16_t)port, text)
		    : hf_address_format(&address, text);
}

/* Writes where the packet was sent: a backend, a node, or the address if it is not one of them any
 * more. */
static const char *write_way(const struct hf_cluster *c, const Holdfast__TracedPacket *p,
			     char text[256])
{
	const struct hf_node *node = hf_node_at(c, &p->to);
	char address[HF_ADDRESS_TEXT];

	write_end_of(&p->to, 0, address);
	if (p->to_backend[0])
		snprintf(text, 256, "%s (%s)", p->to_backend, address);
	else
		snprintf(text, 256, "%s", node ? node->name : address);
	return text;
}

static const char *write_time(uint64_t at_us, char text[32])
{
	time_t seconds = (time_t)(at_us / 1000000);
	struct tm tm;
	size_t used;

	localtime_r(&seconds, &tm);
	used = strftime(text, 32, "%H:%M:%S", &tm);
	snprintf(text + used, 32 - used, ".%06u", (unsigned int)(at_us % 1000000));
	return text;
}

/* Appends the packet's QUIC connection ID to the line, if it was read. */
static void write_id(const ProtobufCBinaryData *id, char *text, size_t size)
{
	size_t used = strlen(text);

	if (!id->len || used + 2 * id->len + 16 > size)
		return;
	used += snprintf(text + used, size - used, ", QUIC ID ");
	for (size_t i = 0; i < id->len; i++)
		used += snprintf(text + used, size - used, "%02x", id->data[i]);
}

const char *hf_trace_line(const struct hf_cluster *c, const struct hf_node *n,
			  const Holdfast__TracedPacket *p, char *text, size_t size)
{
	char from[HF_ADDRESS_TEXT], to[HF_ADDRESS_TEXT], when[32], target[256];
	int used = snprintf(text, size, "%s %s: %s > %s %s, %u bytes ", write_time(p->at_us, when),
			    n->name, write_end_of(&p->source, p->source_port, from),
			    write_end_of(&p->destination, p->destination_port, to), p->kind,
			    p->length);

	if (used < 0 || (size_t)used >= size)
		return text;
	if (hf_packet_is(p, HF_PACKET_FORWARDED))
		snprintf(text + used, size - used, "--> %s, %s", write_way(c, p, target),
			 p->reason);
	else if (hf_packet_is(p, HF_PACKET_DROPPED))
		snprintf(text + used, size - used, "DROPPED: %s", p->reason);
	else
		snprintf(text + used, size - used, "%s: %s", p->verdict, p->reason);
	write_id(&p->connection_id, text, size);
	return text;
}

json_t *hf_json_of_traced(const struct hf_cluster *c, const struct hf_node *n,
			  const Holdfast__TracedPacket *p)
{
	json_t *object = hf_json_of_message(&p->base);
	const struct hf_node *to = hf_node_at(c, &p->to);

	json_object_set_new(object, "node", json_string(n->name));
	json_object_set_new(object, "to_node", json_string(to ? to->name : ""));
	return object;
}
