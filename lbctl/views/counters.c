// SPDX-License-Identifier: BSD-2-Clause
/* lbctl counters: counters of packets and shared flows, summed over all nodes. */
#include <stdlib.h>
#include <string.h>

#include "lbctl/client/rates.h"
#include "lbctl/memory.h"
#include "lbctl/views/view.h"

static void add_counter_row(struct hf_table *t, const Holdfast__Counter *c, bool is_complete)
{
	hf_table_add(t, hf_cell_text(hf_counter_is_drop(c) ? HF_COLOUR_WARN : HF_COLOUR_PLAIN, "%s",
				     c->name));
	hf_table_add(t, hf_cell_exact_sum(c->count, is_complete));
	hf_table_add(t, hf_cell_plain(c->text));
}

struct sums {
	Holdfast__Counter *list;
	uint32_t count;
};

/* Adds counters by name, because nodes with different versions have different ones. */
static void add_counters(struct sums *sums, Holdfast__Counter *const *counters, size_t count)
{
	for (size_t i = 0; i < count; i++) {
		uint32_t k = 0;

		while (k < sums->count && strcmp(sums->list[k].name, counters[i]->name) != 0)
			k++;
		if (k < sums->count) {
			sums->list[k].count += counters[i]->count;
			continue;
		}
		sums->list = hf_resize_array(sums->list, sums->count + 1, sizeof(*sums->list));
		sums->list[sums->count++] = *counters[i];
	}
}

int hf_command_counters(const struct hf_context *context)
{
	const struct hf_column columns[] = {
		{ "counter", 0 },
		{ context->node ? "count" : "all nodes", HF_COL_RIGHT },
		{ "meaning", 0 },
	};
	int status;
	HF_SCOPED_CLUSTER *c = hf_view_gather_or_print(context, HF_PART_FACTS, &status);
	struct sums sums = { .count = 0 };
	struct hf_table *t;

	if (!c)
		return status;
	HF_EACH_NODE (n, c)
		if (n->lbnode)
			add_counters(&sums, n->lbnode->counters, n->lbnode->n_counters);
	HF_EACH_NODE (n, c)
		if (n->lbnode)
			add_counters(&sums, n->lbnode->sharing_counters,
				     n->lbnode->n_sharing_counters);
	t = HF_TABLE(columns);
	for (uint32_t i = 0; i < sums.count; i++)
		if (sums.list[i].count || context->all)
			add_counter_row(t, &sums.list[i],
					hf_cluster_has_all_samples(c, HF_PART_FACTS));
	hf_table_print(t, stdout);
	free(sums.list);
	return status;
}
