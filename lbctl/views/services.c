// SPDX-License-Identifier: BSD-2-Clause
#include <stdlib.h>
#include <string.h>

#include "lbctl/asking/gather.h"
#include "lbctl/asking/rates.h"
#include "lbctl/asking/sums.h"
#include "lbctl/views/view.h"
#include "lib/protocol.h"

static struct hf_cell get_service_vip(const struct hf_row *r)
{
	return hf_cell_text(HF_BOLD, "%s", r->service->first->address);
}

static struct hf_cell get_service_port(const struct hf_row *r)
{
	const Holdfast__ServiceState *s = r->service->first;
	char text[HF_PORTS_TEXT];

	return s->port && !s->last_port ? hf_cell_count(s->port)
					: hf_cell_text(HF_PLAIN, "%s", hf_service_ports(s, text));
}

static struct hf_cell get_service_protocol(const struct hf_row *r)
{
	return hf_cell_text(HF_PLAIN, "%s", r->service->first->protocol);
}

static struct hf_cell get_service_pool(const struct hf_row *r)
{
	return hf_cell_text(HF_PLAIN, "%s", r->service->first->pool);
}

static struct hf_cell get_service_usable(const struct hf_row *r)
{
	return hf_cell_part(r->service->first->usable, r->service->first->total);
}

static struct hf_cell get_service_state(const struct hf_row *r)
{
	return hf_cell_state(r->service->first->pool_state);
}

/* The number decreases if lbnode was restarted on a node, because its counters begin at 0 again. */
static struct hf_cell make_rate(const struct hf_row *r, uint64_t before, uint64_t later)
{
	if (!r->seconds || later < before)
		return HF_NOT_KNOWN;
	return hf_cell_sum((double)(later - before) / r->seconds, r->whole);
}

static struct hf_cell get_service_flow_rate(const struct hf_row *r)
{
	return make_rate(r, r->service->before.flows, r->service->later.flows);
}

static struct hf_cell get_service_packet_rate(const struct hf_row *r)
{
	return make_rate(r, r->service->before.packets, r->service->later.packets);
}

static struct hf_cell get_service_flows(const struct hf_row *r)
{
	return hf_cell_sum((double)r->service->later.flows, r->whole);
}

static struct hf_cell get_service_packets(const struct hf_row *r)
{
	return hf_cell_sum((double)r->service->later.packets, r->whole);
}

static struct hf_cell get_service_bytes(const struct hf_row *r)
{
	return hf_cell_sum((double)r->service->later.bytes, r->whole);
}

static struct hf_cell get_service_probes(const struct hf_row *r)
{
	const char *probes = r->service->first->probes;

	return probes[0]
		       ? hf_cell_text(strcmp(probes, "lost") == 0 ? HF_BAD : HF_PLAIN, "%s", probes)
		       : HF_NOT_KNOWN;
}

static const struct hf_column columns[] = {
	{ "service", 0, get_service_vip },
	{ "port", HF_RIGHT, get_service_port },
	{ "protocol", 0, get_service_protocol },
	{ "pool", 0, get_service_pool },
	{ "usable", HF_RIGHT, get_service_usable },
	{ "state", HF_OPTIONAL, get_service_state },
	{ "new flows/s", HF_RIGHT, get_service_flow_rate },
	{ "packets/s", HF_RIGHT, get_service_packet_rate },
	{ "new flows", HF_OPTIONAL | HF_RIGHT, get_service_flows },
	{ "packets", HF_OPTIONAL | HF_RIGHT, get_service_packets },
	{ "bytes", HF_OPTIONAL | HF_RIGHT, get_service_bytes },
	{ "probes", HF_OPTIONAL, get_service_probes },
};

int hf_command_services(const struct hf_context *context)
{
	int status;
	struct hf_cluster *c =
		hf_view_gather_or_print(context, HF_PART_FACTS | HF_PART_SERVICES, &status);
	struct hf_row row = { .seconds = 0 };
	struct hf_service_sum *sums;
	struct hf_table *t;
	uint32_t count;

	if (!c)
		return status;
	hf_gather_later(context->instance, c, HF_PART_FACTS | HF_PART_SERVICES);
	for (uint32_t i = 0; i < c->count && !row.seconds; i++)
		row.seconds = hf_node_seconds(&c->nodes[i]);
	row.whole = hf_cluster_is_whole(c, HF_PART_SERVICES);
	sums = hf_sum_services(c, &count);
	t = HF_TABLE(columns);
	for (uint32_t i = 0; i < count; i++) {
		row.service = &sums[i];
		hf_table_add(t, &row);
	}
	hf_table_print(t, stdout);
	free(sums);
	hf_cluster_free(c);
	return status;
}
