// SPDX-License-Identifier: BSD-2-Clause
#include <string.h>

#include "lbctl/memory.h"
#include "lbctl/asking/sums.h"
#include "lbctl/views/view.h"
#include "lib/text.h"

static struct hf_cell get_backend_pool(const struct hf_row *r)
{
	return hf_cell_text(HF_PLAIN, "%s", r->backend->first->pool);
}

static struct hf_cell get_backend_name(const struct hf_row *r)
{
	return hf_cell_text(HF_BOLD, "%s", r->backend->first->name);
}

static struct hf_cell get_backend_address(const struct hf_row *r)
{
	return hf_cell_text(HF_PLAIN, "%s", r->backend->first->address);
}

static struct hf_cell get_backend_state(const struct hf_row *r)
{
	return hf_cell_state(r->backend->first->state);
}

static struct hf_cell get_backend_weight(const struct hf_row *r)
{
	return hf_cell_text(HF_PLAIN, "%u/%u", r->backend->first->weight,
			    r->backend->first->configured_weight);
}

static struct hf_cell get_backend_since(const struct hf_row *r)
{
	const Holdfast__BackendState *b = r->backend->first;

	if (!b->checked || !b->verdict_passed)
		return hf_cell_text(HF_PLAIN, "-");
	return hf_cell_duration(b->verdict_s * 1000LL);
}

static struct hf_cell get_backend_flows(const struct hf_row *r)
{
	return hf_cell_sum((double)r->backend->pins, r->whole);
}

static struct hf_cell get_backend_new_flows(const struct hf_row *r)
{
	return hf_cell_sum((double)r->backend->flows, r->whole);
}

static struct hf_cell get_backend_packets(const struct hf_row *r)
{
	return hf_cell_sum((double)r->backend->packets, r->whole);
}

/* Why a backend that is up has the weight that it has; nothing if that is the configured one. */
static void append_role(char **text, const Holdfast__BackendState *b)
{
	if (b->backup)
		hf_append_text(text, "%s", b->weight ? "backup, in use" : "backup, spare");
	else if (!b->weight)
		hf_append_text(text, "reports weight 0");
	else if (!b->checked)
		hf_append_text(text, "not checked");
	if (b->reported_weight)
		hf_append_text(text, "%sreports weight %u", b->backup ? "; " : "",
			       b->reported_weight);
}

/* The reason for the backend's state: an override, a failed check, the member file or its role. */
static struct hf_cell get_backend_why(const struct hf_row *r)
{
	const Holdfast__BackendState *b = r->backend->first;
	const Holdfast__OverrideState *o = b->override;
	const char *dissents = r->backend->dissents;
	struct hf_cell cell = hf_cell_text(HF_PLAIN, "%s", "");
	char left[HF_DURATION_TEXT];

	if (o)
		hf_append_text(&cell.text, "%s by %s: %s", o->action, o->author, o->reason);
	if (o && o->seconds_left)
		hf_append_text(&cell.text, " (another %s)",
			       hf_duration_text(o->seconds_left, left));
	if (!o && hf_backend_is(b, HF_USABLE_DOWN))
		hf_append_text(&cell.text, "%s%s", b->on_trial ? "on trial; " : "",
			       r->backend->explained->cause);
	else if (!o && r->backend->explained->finding[0])
		hf_append_text(&cell.text, "%s", r->backend->explained->finding);
	else if (!o && hf_backend_is(b, HF_USABLE_DRAINED))
		hf_append_text(&cell.text, "%s", "drained by the pool's member file");
	else if (!o)
		append_role(&cell.text, b);
	if (dissents)
		hf_append_text(&cell.text, "%s%s", cell.text[0] ? "; " : "", dissents);
	return cell;
}

static const struct hf_column columns[] = {
	{ "pool", 0, get_backend_pool },
	{ "backend", 0, get_backend_name },
	{ "address", HF_OPTIONAL, get_backend_address },
	{ "state", 0, get_backend_state },
	{ "weight", HF_RIGHT, get_backend_weight },
	{ "for", HF_OPTIONAL | HF_RIGHT, get_backend_since },
	{ "flows", HF_RIGHT, get_backend_flows },
	{ "new flows", HF_OPTIONAL | HF_RIGHT, get_backend_new_flows },
	{ "packets", HF_OPTIONAL | HF_RIGHT, get_backend_packets },
	{ "why", 0, get_backend_why },
};

int hf_command_backends(const struct hf_context *context)
{
	int status;
	struct hf_cluster *c = hf_view_gather_or_print(context, HF_PART_BACKENDS, &status);
	struct hf_row row = { .seconds = 0 };
	struct hf_backend_sum *sums;
	struct hf_table *t;
	uint32_t count;

	if (!c)
		return status;
	row.whole = hf_cluster_is_whole(c, HF_PART_BACKENDS);
	sums = hf_sum_backends(c, &count);
	t = HF_TABLE(columns);
	for (uint32_t i = 0; i < count; i++) {
		row.backend = &sums[i];
		hf_table_add(t, &row);
	}
	hf_table_print(t, stdout);
	hf_free_backend_sums(sums, count);
	hf_cluster_free(c);
	return status;
}
