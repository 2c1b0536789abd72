// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/client/backend_text.h"
#include "lbctl/memory.h"
#include "lbctl/client/gather.h"
#include "lbctl/client/sums.h"
#include "lbctl/views/view.h"

static const struct hf_column columns[] = {
	{ "pool", 0 },
	{ "backend", 0 },
	{ "address", HF_COL_OPTIONAL },
	{ "state", 0 },
	{ "weight", HF_COL_RIGHT },
	{ "for", HF_COL_OPTIONAL | HF_COL_RIGHT },
	{ "flows", HF_COL_RIGHT },
	{ "packets/s", HF_COL_SCREEN_ONLY | HF_COL_OPTIONAL | HF_COL_RIGHT },
	{ "new flows/s", HF_COL_SCREEN_ONLY | HF_COL_OPTIONAL | HF_COL_RIGHT },
	{ "new flows", HF_COL_OPTIONAL | HF_COL_RIGHT },
	{ "packets", HF_COL_OPTIONAL | HF_COL_RIGHT },
	{ "kind", HF_COL_OPTIONAL },
	{ "why", 0 },
};

static struct hf_cell make_rate_cell(const struct hf_backend_sum *sum, double rate,
				     bool is_complete)
{
	if (!sum->nodes_with_rates)
		return HF_CELL_UNKNOWN;
	return hf_cell_sum(rate, is_complete && sum->nodes_with_rates >= sum->node_count);
}

static void add_backend_row(struct hf_table *t, const struct hf_backend_sum *sum, bool is_complete,
			    bool is_on_some_nodes)
{
	struct hf_cell reason = { .text = hf_backend_explain(sum) };
	const Holdfast__BackendState *b = sum->first;
	const bool has_verdict = b->verdict_passed;

	hf_table_add(t, hf_cell_plain(b->pool));
	hf_table_add(t, hf_cell_text(HF_COLOUR_BOLD, "%s", b->name));
	hf_table_add(t, hf_cell_plain(b->address));
	hf_table_add(t, b->other_role ? hf_cell_plain(b->state) : hf_cell_state(b->state));
	hf_table_add(t, hf_cell_text(HF_COLOUR_PLAIN, "%u/%u", b->weight, b->configured_weight));
	hf_table_add(t, has_verdict ? hf_cell_duration(b->verdict_s * 1000LL) : hf_cell_plain("-"));
	hf_table_add(t, hf_cell_sum((double)sum->pins, is_complete));
	hf_table_add(t, make_rate_cell(sum, sum->packets_per_second, is_complete));
	hf_table_add(t, make_rate_cell(sum, sum->flows_per_second, is_complete));
	hf_table_add(t, hf_cell_sum((double)sum->flows, is_complete));
	hf_table_add(t, hf_cell_sum((double)sum->packets, is_complete));
	hf_table_add(t, hf_cell_plain(b->encapsulation));
	if (is_on_some_nodes)
		hf_append_text(&reason.text, "%sonly on %s", reason.text[0] ? "; " : "",
			       sum->node_names);
	hf_table_add(t, reason);
}

/* A pipe gets removed backends only with --state, because scripts wait for a backend's row to
 * disappear. */
static bool is_shown(const struct hf_context *context, const struct hf_backend_sum *sum)
{
	return sum->node_count || context->state || hf_screen_width();
}

int hf_command_backends(const struct hf_context *context)
{
	/* Rates need a second sample 200 ms later. Show them only on a terminal, so that scripts
	 * don't wait. */
	const bool shows_rates = !context->json && hf_screen_width();
	const unsigned int parts = HF_PART_BACKENDS | (shows_rates ? HF_PART_FACTS : 0);
	int status;
	HF_SCOPED_CLUSTER *c = hf_view_gather_or_print(context, parts, &status);
	struct hf_backend_sum *sums;
	struct hf_table *t;
	uint32_t count;
	bool is_complete;

	if (!c)
		return status;
	is_complete = hf_cluster_has_all_samples(c, HF_PART_BACKENDS);
	sums = hf_sum_all_backends(c, &count);
	if (shows_rates && count) {
		hf_gather_second_sample(context->instance, c, parts);
		hf_sum_backend_rates(c, sums, count);
	}
	t = HF_TABLE(columns);
	for (uint32_t i = 0; i < count; i++)
		if (is_shown(context, &sums[i]))
			add_backend_row(t, &sums[i], is_complete,
					!context->state &&
						hf_backend_is_on_some_nodes(c, &sums[i]));
	hf_table_print(t, stdout);
	hf_free_backend_sums(sums, count);
	return status;
}
