// SPDX-License-Identifier: BSD-2-Clause
/* lbctl flows: numbers of flows by state and by backend, from each node's last sweep. */
#include <stdlib.h>
#include <string.h>

#include "lbctl/asking/sums.h"
#include "lbctl/views/view.h"
#include "lib/log.h"

static struct hf_cell get_flow_state(const struct hf_row *r)
{
	return hf_cell_text(HF_PLAIN, "%s", r->counter->name);
}

static struct hf_cell get_flow_count(const struct hf_row *r)
{
	return hf_cell_count(r->counter->count);
}

static const struct hf_column state_columns[] = {
	{ "node", 0, hf_get_node },
	{ "state", 0, get_flow_state },
	{ "flows", HF_RIGHT, get_flow_count },
};

static struct hf_cell get_flow_pool(const struct hf_row *r)
{
	return hf_cell_text(HF_PLAIN, "%s", r->backend->first->pool);
}

static struct hf_cell get_flow_backend(const struct hf_row *r)
{
	return hf_cell_text(HF_BOLD, "%s", r->backend->first->name);
}

static struct hf_cell get_flow_sum(const struct hf_row *r)
{
	return hf_cell_text(r->whole ? HF_PLAIN : HF_DOUBTFUL, "%s%lu",
			    r->whole ? "" : ">=", (unsigned long)r->backend->pins);
}

static struct hf_cell get_flow_listed(const struct hf_row *r)
{
	return r->backend->listed ? hf_cell_text(HF_PLAIN, "%u", r->backend->listed->connections)
				  : hf_cell_text(HF_PLAIN, "-");
}

static struct hf_cell get_flow_why(const struct hf_row *r)
{
	return hf_cell_text(HF_PLAIN, "%s", r->backend->why_pins ? r->backend->why_pins : "-");
}

static void show_states(const struct hf_context *context, const struct hf_cluster *c)
{
	struct hf_table *t = HF_TABLE(state_columns);

	for (uint32_t i = 0; i < c->count; i++) {
		const Holdfast__NodeFacts *f = c->nodes[i].lbnode;
		struct hf_row row = { .node = &c->nodes[i] };

		for (size_t k = 0; f && k < f->n_pin_states; k++) {
			row.counter = f->pin_states[k];
			if ((row.counter->count || context->all) &&
			    (!context->state || strcmp(context->state, row.counter->name) == 0))
				hf_table_add(t, &row);
		}
	}
	hf_table_print(t, stdout);
}

static int by_flows(const void *a, const void *b)
{
	uint64_t x = ((const struct hf_backend_sum *)a)->pins;
	uint64_t y = ((const struct hf_backend_sum *)b)->pins;

	return x < y ? 1 : -(x > y);
}

/* Prints each backend's flows on all nodes, the largest number first. */
static void show_backend_flows(const struct hf_context *context, const struct hf_cluster *c)
{
	const struct hf_column columns[] = {
		{ "pool", 0, get_flow_pool },
		{ "backend", 0, get_flow_backend },
		{ context->node ? "flows" : "flows on all nodes", HF_RIGHT, get_flow_sum },
		{ "listed", HF_RIGHT, get_flow_listed },
		{ "pinned because", 0, get_flow_why },
	};
	struct hf_table *t = HF_TABLE(columns);
	uint32_t count;
	struct hf_backend_sum *sums = hf_sum_backends(c, &count);
	struct hf_row row = { .whole = hf_cluster_is_whole(c, HF_PART_BACKENDS) };

	qsort(sums, count, sizeof(*sums), by_flows);
	for (uint32_t i = 0; i < count && (!context->count || i < context->count); i++) {
		row.backend = &sums[i];
		hf_table_add(t, &row);
	}
	hf_table_print(t, stdout);
	hf_free_backend_sums(sums, count);
}

/* Flows are counted by backend and by state, but not by both together. */
int hf_command_flows(const struct hf_context *context)
{
	bool by_backend = context->pool || context->backend;
	struct hf_context asked = *context;
	struct hf_cluster *c;
	int status;

	if (context->state && by_backend) {
		hf_error("use either --state or a backend: flows are not counted by both");
		return HF_EXIT_WRONG;
	}
	asked.state = NULL; /* it is the state of flows here, not of backends */
	c = hf_view_gather_or_print(&asked, HF_PART_FACTS | HF_PART_BACKENDS, &status);
	if (!c)
		return status;
	if (!by_backend)
		show_states(context, c);
	if (!by_backend && !context->state)
		printf("\n");
	if (!context->state)
		show_backend_flows(context, c);
	hf_cluster_free(c);
	return status;
}
