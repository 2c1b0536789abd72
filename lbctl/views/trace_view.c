// SPDX-License-Identifier: BSD-2-Clause
/* Prints a traced packet as a line or JSON. */
#include <stdio.h>
#include <time.h>

#include "lbctl/memory.h"
#include "lbctl/views/explain.h"
#include "lbctl/message.h"
#include "lbctl/views/trace.h"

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

char *hf_trace_line(const struct hf_cluster *c, const struct hf_node *n,
		    const Holdfast__TracedPacket *p)
{
	const struct hf_node *next = hf_node_by_address_bytes(c, &p->to);
	const char *to = HF_BYTES_TEXT(&p->to, 0, "?");
	char when[32], *line = NULL;

	hf_append_text(&line, "%s %s: %s > %s %s, %u bytes ", write_time(p->at_us, when), n->name,
		       HF_BYTES_TEXT(&p->source, p->source_port, "?"),
		       HF_BYTES_TEXT(&p->destination, p->destination_port, "?"), p->kind,
		       p->length);
	if (hf_packet_is(p, HF_PACKET_DROPPED))
		hf_append_text(&line, "DROPPED: %s", p->reason);
	else if (!hf_packet_is(p, HF_PACKET_FORWARDED))
		hf_append_text(&line, "%s: %s", p->verdict, p->reason);
	else if (p->to_backend[0])
		hf_append_text(&line, "--> %s (%s), %s", p->to_backend, to, p->reason);
	else /* sent to another node, or to an address that is no longer known */
		hf_append_text(&line, "--> %s, %s", next ? next->name : to, p->reason);
	for (size_t i = 0; i < p->connection_id.len; i++)
		hf_append_text(&line, "%s%02x", i ? "" : ", QUIC ID ", p->connection_id.data[i]);
	return line;
}

json_t *hf_json_of_traced(const struct hf_cluster *c, const struct hf_node *n,
			  const Holdfast__TracedPacket *p)
{
	json_t *object = hf_json_of_message(&p->base);
	const struct hf_node *to = hf_node_by_address_bytes(c, &p->to);

	json_object_set_new(object, "node", json_string(n->name));
	json_object_set_new(object, "to_node", json_string(to ? to->name : ""));
	return object;
}
