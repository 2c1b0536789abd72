// SPDX-License-Identifier: BSD-2-Clause
/* lbctl flows: numbers of flows by state and by backend, as counted in each node's last scan of its
 * flow table. */
#include <stdlib.h>
#include <string.h>

#include "lbctl/client/sums.h"
#include "lbctl/views/view.h"
#include "lib/base/log.h"

static const struct hf_column state_columns[] = {
	{ "node", 0 },
	{ "state", 0 },
	{ "flows", HF_COL_RIGHT },
};

static void show_states(const struct hf_context *context, const struct hf_cluster *c)
{
	struct hf_table *t = HF_TABLE(state_columns);

	HF_EACH_NODE (n, c)
		HF_EACH (state, n->lbnode, pin_states) {
			if ((!state->count && !context->all) ||
			    (context->state && strcmp(context->state, state->name) != 0))
				continue;
			hf_table_add(t, hf_cell_node(n));
			hf_table_add(t, hf_cell_plain(state->name));
			hf_table_add(t, hf_cell_count(state->count));
		}
	hf_table_print(t, stdout);
}

static int compare_by_flows(const void *a, const void *b)
{
	uint64_t x = ((const struct hf_backend_sum *)a)->pins;
	uint64_t y = ((const struct hf_backend_sum *)b)->pins;

	return x < y ? 1 : -(x > y);
}

/* Prints each backend's flows on all nodes, the largest number first. */
static void show_backend_flows(const struct hf_context *context, const struct hf_cluster *c)
{
	const struct hf_column columns[] = {
		{ "pool", 0 },
		{ "backend", 0 },
		{ context->node ? "flows" : "flows on all nodes", HF_COL_RIGHT },
		{ "listed", HF_COL_RIGHT },
		{ "pinned because", 0 },
	};
	struct hf_table *t = HF_TABLE(columns);
	uint32_t count;
	struct hf_backend_sum *sums = hf_sum_all_backends(c, &count);
	const bool is_complete = hf_cluster_has_all_samples(c, HF_PART_BACKENDS);

	qsort(sums, count, sizeof(*sums), compare_by_flows);
	for (uint32_t i = 0; i < count && (!context->count || i < context->count); i++) {
		const struct hf_backend_sum *b = &sums[i];

		hf_table_add(t, hf_cell_plain(b->first->pool));
		hf_table_add(t, hf_cell_text(HF_COLOUR_BOLD, "%s", b->first->name));
		hf_table_add(t, hf_cell_exact_sum(b->pins, is_complete));
		hf_table_add(t, b->with_conn_list ? hf_cell_count(b->with_conn_list->connections)
						  : hf_cell_plain("-"));
		hf_table_add(t, hf_cell_plain(b->pin_reason ? b->pin_reason : "-"));
	}
	hf_table_print(t, stdout);
	hf_free_backend_sums(sums, count);
}

/* Prints flow counts by state, by backend, or both tables. Nodes don't count by both together, so
 * --state can't be combined with --pool or --backend. */
int hf_command_flows(const struct hf_context *context)
{
	bool by_backend = context->pool || context->backend;
	struct hf_context gather_context = *context;
	HF_SCOPED_CLUSTER *c = NULL;
	int status;

	if (context->state && by_backend) {
		hf_error("use either --state or a backend: flows are not counted by both");
		return HF_EXIT_USAGE;
	}
	/* Here --state selects flows, so it must not filter the backends. */
	gather_context.state = NULL;
	c = hf_view_gather_or_print(&gather_context, HF_PART_FACTS | HF_PART_BACKENDS, &status);
	if (!c)
		return status;
	if (!by_backend)
		show_states(context, c);
	if (!by_backend && !context->state)
		printf("\n");
	if (!context->state)
		show_backend_flows(context, c);
	return status;
}
