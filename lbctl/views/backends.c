// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/client/balance_text.h"
#include "lbctl/memory.h"
#include "lbctl/client/gather.h"
#include "lbctl/client/override_text.h"
#include "lbctl/client/sums.h"
#include "lbctl/views/view.h"
#include "lib/base/format.h"

/* Appends the role that explains the weight of a backend that is up, such as "standby" or "backup,
 * in use". Appends nothing for an ordinary backend. */
static void append_role(char **text, const Holdfast__BackendState *b)
{
	if (b->backup)
		hf_append_text(text, "%s", b->weight ? "backup, in use" : "backup, spare");
	else if (b->one_primary && !b->weight)
		hf_append_text(text, "a second primary, not in use");
	else if (b->one_active)
		hf_append_text(text, "%s", b->weight ? "active" : "standby");
	else if (!b->weight)
		hf_append_text(text, "reports weight 0");
	else if (!b->checked)
		hf_append_text(text, "not checked");
	if (b->reported_weight)
		hf_append_text(text, "%sreports weight %u", b->backup || b->one_active ? "; " : "",
			       b->reported_weight);
}

static void append_removal(char **text, const struct hf_backend_sum *sum)
{
	const Holdfast__BackendState *b = sum->first;

	hf_append_text(text, "no longer in the pool's list");
	if (b->checked && !b->verdict_up)
		hf_append_text(text, "; its check fails: %s", b->cause);
	else if (sum->pins)
		hf_append_text(text, "; it keeps its flows");
	else if (b->may_fall_back)
		hf_append_text(text, "; it would serve if no listed backend could");
}

/* The reason for the backend's state: an override, a failed check, the member file or its role. */
static struct hf_cell explain_state(const struct hf_backend_sum *sum)
{
	const Holdfast__BackendState *b = sum->first;
	const Holdfast__OverrideState *o = b->override;
	struct hf_cell cell = hf_cell_plain("");

	if (hf_backend_is(b, HF_USABLE_PENDING))
		hf_append_text(&cell.text, "it has not passed a new check yet");
	else if (hf_backend_is(b, HF_USABLE_REMOVED))
		append_removal(&cell.text, sum);
	else if (o)
		hf_append_text(&cell.text, "%s by %s: %s",
			       o->hold[0] ? HF_OVERRIDE_KIND(o) : o->action, o->author, o->reason);
	else if (b->other_role)
		hf_append_text(&cell.text, "as expected, since it is not %s: %s",
			       b->one_primary ? "the primary" : "a replica", b->cause);
	else if (hf_backend_is(b, HF_USABLE_DOWN))
		hf_append_text(&cell.text, "%s%s", b->on_trial ? "on trial; " : "",
			       sum->best_explanation->cause);
	else if (sum->penalised)
		hf_append_text(&cell.text, "down for some services: %s", sum->penalised->cause);
	else if (sum->best_explanation->finding[0])
		hf_append_text(&cell.text, "%s", sum->best_explanation->finding);
	else if (hf_backend_is(b, HF_USABLE_DRAINED))
		hf_append_text(&cell.text, "drained by the pool's member file");
	else if (b->fallback)
		hf_append_text(&cell.text, "removed, but its pool lists no usable backend");
	else
		append_role(&cell.text, b);
	if (o && o->seconds_left)
		hf_append_text(&cell.text, " (another %s)", HF_DURATION_STR(o->seconds_left));
	if (b->balance && b->weight && !o) {
		hf_append_text(&cell.text, "%s", cell.text[0] ? "; " : "");
		hf_append_balance(&cell.text, b->balance);
	}
	if (sum->dissents)
		hf_append_text(&cell.text, "%s%s", cell.text[0] ? "; " : "", sum->dissents);
	return cell;
}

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
	struct hf_cell reason = explain_state(sum);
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
