// SPDX-License-Identifier: BSD-2-Clause
#include <string.h>

#include "lbctl/client/gather.h"
#include "lbctl/client/rates.h"
#include "lbctl/client/sums.h"
#include "lbctl/views/view.h"
#include "lbctl/memory.h"

/* Returns the rate between two readings of a counter. It is unknown if the counter has decreased,
 * which happens when a restart of lbnode resets it. */
static struct hf_cell make_rate_cell(uint64_t before, uint64_t later, double seconds,
				     bool is_complete)
{
	if (!seconds || later < before)
		return HF_CELL_UNKNOWN;
	return hf_cell_sum((double)(later - before) / seconds, is_complete);
}

static struct hf_cell make_probes_cell(const char *probes)
{
	return probes[0]
		       ? hf_cell_text(strcmp(probes, "lost") == 0 ? HF_COLOUR_BAD : HF_COLOUR_PLAIN,
				      "%s", probes)
		       : HF_CELL_UNKNOWN;
}

static const struct hf_column columns[] = {
	{ "service", 0 },
	{ "port", HF_COL_RIGHT },
	{ "protocol", 0 },
	{ "pool", 0 },
	{ "usable", HF_COL_RIGHT },
	{ "state", HF_COL_OPTIONAL },
	{ "new flows/s", HF_COL_RIGHT },
	{ "packets/s", HF_COL_RIGHT },
	{ "new flows", HF_COL_OPTIONAL | HF_COL_RIGHT },
	{ "packets", HF_COL_OPTIONAL | HF_COL_RIGHT },
	{ "bytes", HF_COL_OPTIONAL | HF_COL_RIGHT },
	{ "probes", HF_COL_OPTIONAL },
};

/* `seconds` is the time between the two answers; 0: unknown. */
static void add_service_row(struct hf_table *t, const struct hf_service_sum *sum, double seconds,
			    bool is_complete)
{
	const Holdfast__ServiceState *s = sum->first;

	hf_table_add(t, hf_cell_text(HF_COLOUR_BOLD, "%s", s->address));
	hf_table_add(t, s->port && !s->last_port ? hf_cell_count(s->port)
						 : hf_cell_plain(HF_PORTS(s)));
	hf_table_add(t, hf_cell_plain(s->protocol));
	hf_table_add(t, hf_cell_plain(s->pool));
	hf_table_add(t, hf_cell_fraction(s->usable, s->total));
	hf_table_add(t, hf_cell_state(s->pool_state));
	hf_table_add(t, make_rate_cell(sum->first_sample.flows, sum->second_sample.flows, seconds,
				       is_complete));
	hf_table_add(t, make_rate_cell(sum->first_sample.packets, sum->second_sample.packets,
				       seconds, is_complete));
	hf_table_add(t, hf_cell_sum((double)sum->second_sample.flows, is_complete));
	hf_table_add(t, hf_cell_sum((double)sum->second_sample.packets, is_complete));
	hf_table_add(t, hf_cell_sum((double)sum->second_sample.bytes, is_complete));
	hf_table_add(t, make_probes_cell(s->probes));
}

int hf_command_services(const struct hf_context *context)
{
	int status;
	HF_SCOPED_CLUSTER *c =
		hf_view_gather_or_print(context, HF_PART_FACTS | HF_PART_SERVICES, &status);
	double seconds = 0;
	HF_SCOPED struct hf_service_sum *sums = NULL;
	struct hf_table *t;
	uint32_t count;

	if (!c)
		return status;
	hf_gather_second_sample(context->instance, c, HF_PART_FACTS | HF_PART_SERVICES);
	for (uint32_t i = 0; i < c->count && !seconds; i++)
		seconds = hf_node_sample_seconds(&c->nodes[i]);
	sums = hf_sum_services(c, &count);
	t = HF_TABLE(columns);
	for (uint32_t i = 0; i < count; i++)
		add_service_row(t, &sums[i], seconds,
				hf_cluster_has_all_samples(c, HF_PART_SERVICES));
	hf_table_print(t, stdout);
	return status;
}
