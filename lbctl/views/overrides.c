// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/views/overrides.h"

#include "lbctl/client/cluster_json.h"
#include "lbctl/client/override_text.h"
#include "lbctl/views/view.h"
#include "lib/base/format.h"
#include "lib/base/log.h"

static const struct hf_column columns[] = {
	{ "backend", 0 }, { "override", 0 }, { "by", 0 },
	{ "since", 0 },	  { "ends in", 0 },  { "reason", 0 },
};

static void add_override_row(struct hf_table *t, const Holdfast__OverrideState *o)
{
	hf_table_add(t, hf_cell_text(HF_COLOUR_BOLD, "%s%s", o->target,
				     o->unknown ? " (not known here)" : ""));
	hf_table_add(t, hf_cell_text(HF_COLOUR_WARN, "%s", HF_OVERRIDE_KIND(o)));
	hf_table_add(t, hf_cell_plain(o->author));
	hf_table_add(t, hf_cell_plain(HF_CLOCK((int64_t)o->set_at)));
	hf_table_add(t, o->seconds_left ? hf_cell_duration(o->seconds_left * 1000LL)
					: hf_cell_plain("never"));
	hf_table_add(t, hf_cell_plain(o->reason));
}

void hf_overrides_show(FILE *out, const Holdfast__Overrides *overrides)
{
	struct hf_table *t = HF_TABLE(columns);

	HF_EACH (o, overrides, overrides)
		add_override_row(t, o);
	hf_table_print(t, out);
}

/* Fetches the overrides. All nodes have the same ones, so the other nodes are queried only if the
 * local one does not answer. */
static struct hf_cluster *gather_overrides(const struct hf_context *c, int *status)
{
	struct hf_context local_context = *c;
	struct hf_cluster *cluster;

	if (c->node)
		return hf_view_gather(c, HF_PART_OVERRIDES, status);
	local_context.node = HF_HERE;
	cluster = hf_view_gather(&local_context, HF_PART_OVERRIDES, status);
	if (hf_cluster_first_with(cluster, HF_PART_OVERRIDES))
		return cluster;
	hf_cluster_free(cluster);
	return hf_view_gather(c, HF_PART_OVERRIDES, status);
}

int hf_command_overrides(const struct hf_context *c)
{
	int status;
	HF_SCOPED_CLUSTER *cluster = gather_overrides(c, &status);
	const struct hf_node *first = hf_cluster_first_with(cluster, HF_PART_OVERRIDES);
	const struct hf_node *local = hf_cluster_local(cluster);
	const Holdfast__Overrides *known = first ? first->overrides : NULL;

	if (!c->node && known && local && !local->syncd) {
		hf_warning("other nodes may have newer ones: this node's syncd: %s",
			   local->error[HOLDFAST__PROGRAM__PROGRAM_SYNCD]);
		status = HF_EXIT_DEGRADED;
	}
	if (c->json)
		hf_print_json(c, known ? hf_json_of_overrides(known) : json_null());
	else if (known)
		hf_overrides_show(stdout, known);
	return status;
}
