// SPDX-License-Identifier: BSD-2-Clause
/* lbctl sync: the state of each node's syncd, and for a single node its members and counters. */
#include <string.h>

#include "lbctl/memory.h"
#include "lbctl/views/view.h"

/* Lists the IDs of the cluster keys that syncd has. The first key is in use. */
static struct hf_cell list_keys(const Holdfast__Status *s)
{
	const ProtobufCBinaryData *ids = &s->key_ids;
	struct hf_cell cell = { .colour = HF_COLOUR_PLAIN };

	if (s->insecure)
		return hf_cell_text(HF_COLOUR_BAD, "none");
	for (size_t i = 0; i < ids->len; i++)
		hf_append_text(&cell.text, "%s%02x", i ? " " : "", ids->data[i]);
	return cell;
}

static struct hf_cell list_unreachable_members(const Holdfast__Status *s)
{
	char *text = NULL;

	HF_EACH (m, s, members) {
		bool alive = strcmp(m->state, hf_member_state_name(HF_MEMBER_ALIVE)) == 0;

		if (!alive || !hf_member_has_direct_contact(s, m))
			hf_append_text(&text, "%s%s %s", text ? ", " : "", m->name,
				       alive ? "not heard" : m->state);
	}
	return text ? (struct hf_cell){ text, HF_COLOUR_BAD }
		    : hf_cell_text(HF_COLOUR_PLAIN, "all are heard");
}

static const struct hf_column node_columns[] = {
	{ "node", 0 },
	{ "readiness", HF_COL_OPTIONAL },
	{ "epoch", HF_COL_RIGHT },
	{ "owners", HF_COL_OPTIONAL },
	{ "handed over", 0 },
	{ "records", HF_COL_RIGHT },
	{ "waiting", HF_COL_RIGHT },
	{ "lbnode", 0 },
	{ "keys", HF_COL_OPTIONAL },
	{ "other nodes", 0 },
};

static void add_syncd_row(struct hf_table *t, const struct hf_node *n)
{
	const Holdfast__Status *s = n->syncd;

	hf_table_add(t, hf_cell_node(n));
	if (!s) {
		hf_table_end_row_with_error(
			t, hf_node_error_text(n, HOLDFAST__PROGRAM__PROGRAM_SYNCD));
		return;
	}
	hf_table_add(t,
		     hf_cell_text(s->ready ? HF_COLOUR_GOOD : HF_COLOUR_WARN, "%s", s->readiness));
	hf_table_add(t, hf_cell_count(s->epoch));
	hf_table_add(t, hf_cell_digest(s->view));
	hf_table_add(t, s->settled ? hf_cell_text(HF_COLOUR_GOOD, "yes")
				   : hf_cell_text(HF_COLOUR_WARN, "not yet"));
	hf_table_add(t, hf_cell_number((double)s->records));
	hf_table_add(t, hf_cell_number((double)hf_count_queued_records(s)));
	hf_table_add(t, s->lbnode ? hf_cell_text(HF_COLOUR_GOOD, "connected")
				  : hf_cell_text(HF_COLOUR_BAD, "missing"));
	hf_table_add(t, list_keys(s));
	hf_table_add(t, list_unreachable_members(s));
}

static const struct hf_column member_columns[] = {
	{ "member", 0 },
	{ "state", 0 },
	{ "ready", 0 },
	{ "for", HF_COL_RIGHT },
	{ "heard", HF_COL_RIGHT },
	{ "epoch", HF_COL_OPTIONAL | HF_COL_RIGHT },
	{ "waiting", HF_COL_RIGHT },
	{ "address", 0 },
};

static void add_member_row(struct hf_table *t, const Holdfast__NodeMember *m)
{
	char address[HF_ADDRESS_TEXT];

	hf_table_add(t, hf_cell_text(HF_COLOUR_BOLD, "%s", m->name));
	hf_table_add(t, hf_cell_state(m->state));
	hf_table_add(t, m->ready ? hf_cell_text(HF_COLOUR_GOOD, "yes")
				 : hf_cell_text(HF_COLOUR_WARN, "no"));
	hf_table_add(t, hf_cell_duration(m->since_ms));
	hf_table_add(t, hf_cell_duration(m->heard_ms));
	hf_table_add(t, hf_cell_count(m->epoch));
	hf_table_add(t, hf_cell_count(m->queue));
	hf_table_add(t, hf_cell_plain(hf_member_endpoint(m, address)));
}

static const struct hf_column count_columns[] = {
	{ "counter", 0 },
	{ "count", HF_COL_RIGHT },
};

/* Prints the members and counters of one syncd. */
static void show_details(const Holdfast__Status *s)
{
	struct hf_table *members = HF_TABLE(member_columns), *counts = HF_TABLE(count_columns);

	HF_EACH (m, s, members)
		add_member_row(members, m);
	HF_EACH (counter, s, counters) {
		if (!counter->count)
			continue;
		hf_table_add(counts, hf_cell_plain(counter->name));
		hf_table_add(counts, hf_cell_count(counter->count));
	}
	printf("\n");
	hf_table_print(members, stdout);
	printf("\n");
	hf_table_print(counts, stdout);
}

int hf_command_sync(const struct hf_context *context)
{
	int status;
	HF_SCOPED_CLUSTER *c = hf_view_gather_or_print(context, HF_PART_SYNCD, &status);
	struct hf_table *t;

	if (!c)
		return status;
	t = HF_TABLE(node_columns);
	HF_EACH_NODE (n, c) {
		add_syncd_row(t, n);
		if (!n->syncd)
			continue;
		/* Unless a single node was selected, show only syncd's own problems, which come
		 * first. The rest are about other members, and every node would repeat them. */
		hf_show_daemon_problems(n, n->syncd->problems,
					context->node || n->syncd->own_problems >
								 n->syncd->n_problems
						? n->syncd->n_problems
						: n->syncd->own_problems);
	}
	hf_table_print(t, stdout);
	if (context->node && c->count && c->nodes[0].syncd)
		show_details(c->nodes[0].syncd);
	return status;
}
