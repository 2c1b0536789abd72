// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/client/drain_state.h"
#include "lbctl/views/view.h"
#include "lib/base/format.h"

static struct hf_cell make_readiness_cell(const Holdfast__NodeFacts *f)
{
	return hf_cell_text(f->ready ? HF_COLOUR_GOOD : HF_COLOUR_BAD, "%s%s%s",
			    f->ready ? "ready" : f->why_not, f->draining ? "; " : "",
			    f->draining ? HF_DRAINED_BY(f) : "");
}

static const struct hf_column columns[] = {
	{ "node", 0 },
	{ "address", HF_COL_OPTIONAL },
	{ "state", 0 },
	{ "for", HF_COL_OPTIONAL | HF_COL_RIGHT },
	/* The following columns are from lbnode. */
	{ "version", 0 },
	{ "kernel", HF_COL_OPTIONAL },
	{ "lbnode up", HF_COL_OPTIONAL | HF_COL_RIGHT },
	{ "config", 0 },
	{ "taken", HF_COL_OPTIONAL | HF_COL_RIGHT },
	{ "tables", 0 },
	{ "readiness", 0 },
};

static void add_node_row(struct hf_table *t, const struct hf_node *n)
{
	const Holdfast__NodeFacts *f = n->lbnode;

	hf_table_add(t, hf_cell_node(n));
	hf_table_add(t, hf_cell_plain(n->address.family ? HF_ADDRESS_STR(&n->address) : ""));
	hf_table_add(t, hf_cell_state(hf_node_liveness_name(n->liveness)));
	hf_table_add(t, hf_cell_duration(n->since_ms));
	if (!f) {
		hf_table_end_row_with_error(
			t, hf_node_error_text(n, HOLDFAST__PROGRAM__PROGRAM_LBNODE));
		return;
	}
	hf_table_add(t, hf_cell_plain(hf_node_version(n)));
	hf_table_add(t, hf_cell_plain(f->kernel));
	hf_table_add(t, hf_cell_duration((int64_t)f->up_ms));
	hf_table_add(t, hf_cell_digest(f->config));
	hf_table_add(t, hf_cell_duration((int64_t)f->reloaded_ms));
	hf_table_add(t, hf_cell_digest(f->tables));
	hf_table_add(t, make_readiness_cell(f));
}

int hf_command_nodes(const struct hf_context *context)
{
	int status;
	HF_SCOPED_CLUSTER *c = hf_view_gather_or_print(context, HF_PART_FACTS, &status);
	struct hf_table *t;

	if (!c)
		return status;
	t = HF_TABLE(columns);
	HF_EACH_NODE (n, c)
		add_node_row(t, n);
	hf_table_print(t, stdout);
	return status;
}
