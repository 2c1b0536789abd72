// SPDX-License-Identifier: BSD-2-Clause
/* Prints the status as tables. */
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "lbctl/asking/cluster_json.h"
#include "lbctl/memory.h"
#include "lbctl/asking/rates.h"
#include "lbctl/views/status.h"
#include "lbctl/views/view.h"
#include "lib/text.h"

/* A row of the table of nodes. */
struct node_row {
	struct hf_row row; /* first, since columns get this */
	bool loses_packets;
};

static bool does_lose_packets(const struct hf_row *r)
{
	return ((const struct node_row *)r)->loses_packets;
}

static struct hf_cell get_status_life(const struct hf_row *r)
{
	struct hf_cell cell = hf_get_life(r);

	if (does_lose_packets(r))
		cell.colour = HF_BAD;
	return cell;
}

static struct hf_cell get_status_readiness(const struct hf_row *r)
{
	const Holdfast__NodeFacts *f = r->node->lbnode;

	if (!f)
		return HF_NOT_KNOWN;
	if (f->draining)
		return hf_cell_text(HF_DOUBTFUL, "drained");
	if (f->ready && does_lose_packets(r))
		return hf_cell_text(HF_BAD, "loses packets");
	return hf_cell_text(f->ready ? HF_GOOD : HF_BAD, "%s", f->ready ? "ready" : "not ready");
}

static struct hf_cell get_status_version(const struct hf_row *r)
{
	const Holdfast__NodeFacts *f = r->node->lbnode;

	return f ? hf_cell_text(HF_PLAIN, "%s", hf_node_version(r->node)) : HF_NOT_KNOWN;
}

static struct hf_cell get_status_sessions(const struct hf_row *r)
{
	const Holdfast__BgpState *b = r->node->lbbgp;

	return b && hf_bgp_is_known(b) ? hf_cell_part(hf_bgp_established(b), b->n_sessions)
				       : HF_NOT_KNOWN;
}

static struct hf_cell get_status_vips(const struct hf_row *r)
{
	const Holdfast__BgpState *b = r->node->lbbgp;

	if (!b || !hf_bgp_is_known(b))
		return HF_NOT_KNOWN;
	/* Without a session, no router gets the announcements. */
	return hf_cell_part(hf_bgp_established(b) ? b->out_count : 0, b->vip_count);
}

static struct hf_cell get_status_epoch(const struct hf_row *r)
{
	const Holdfast__Status *s = r->node->syncd;

	return s ? hf_cell_count(s->epoch) : HF_NOT_KNOWN;
}

static struct hf_cell get_status_records(const struct hf_row *r)
{
	const Holdfast__Status *s = r->node->syncd;

	return s ? hf_cell_number((double)s->records) : HF_NOT_KNOWN;
}

static struct hf_cell get_status_waiting(const struct hf_row *r)
{
	const Holdfast__Status *s = r->node->syncd;

	return s ? hf_cell_number((double)hf_records_waiting(s)) : HF_NOT_KNOWN;
}

static struct hf_cell get_status_flows(const struct hf_row *r)
{
	const Holdfast__NodeFacts *f = r->node->lbnode;

	return f ? hf_cell_number((double)f->pins) : HF_NOT_KNOWN;
}

static struct hf_cell get_status_packets(const struct hf_row *r)
{
	struct hf_node_rates rates;

	return hf_node_rates(r->node, &rates) ? hf_cell_number(rates.forwarded) : HF_NOT_KNOWN;
}

static struct hf_cell get_status_drops(const struct hf_row *r)
{
	struct hf_node_rates rates;

	return hf_node_rates(r->node, &rates) ? hf_cell_number(rates.dropped) : HF_NOT_KNOWN;
}

static const struct hf_column node_columns[] = {
	{ "node", 0, hf_get_node },
	{ "state", 0, get_status_life },
	{ "", 0, get_status_readiness },
	{ "version", HF_OPTIONAL, get_status_version },
	{ "bgp", HF_OPTIONAL | HF_RIGHT, get_status_sessions },
	{ "vips", HF_RIGHT, get_status_vips },
	{ "epoch", HF_OPTIONAL | HF_RIGHT, get_status_epoch },
	{ "records", HF_OPTIONAL | HF_RIGHT, get_status_records },
	{ "waiting", HF_OPTIONAL | HF_RIGHT, get_status_waiting },
	{ "flows", HF_RIGHT, get_status_flows },
	{ "packets/s", HF_RIGHT, get_status_packets },
	{ "drops/s", HF_RIGHT, get_status_drops },
};

static struct hf_cell get_pool_name(const struct hf_row *r)
{
	return hf_cell_text(HF_BOLD, "%s", r->pool->name);
}

static struct hf_cell get_pool_state(const struct hf_row *r)
{
	/* Without a check, it is unknown whether the backends work. */
	if (!r->pool->checked && hf_pool_is(r->pool->state, HF_POOL_NORMAL))
		return hf_cell_text(HF_PLAIN, "not checked");
	return hf_cell_state(r->pool->state);
}

static struct hf_cell get_pool_usable(const struct hf_row *r)
{
	return hf_cell_part(r->pool->usable, r->pool->total);
}

static struct hf_cell get_pool_flows(const struct hf_row *r)
{
	return hf_cell_sum((double)r->pool->pins, r->whole);
}

static struct hf_cell get_pool_packets(const struct hf_row *r)
{
	double rate = r->pool->packets_per_second;

	return rate < 0 ? HF_NOT_KNOWN : hf_cell_sum(rate, r->whole);
}

static const struct hf_column pool_columns[] = {
	{ "pool", 0, get_pool_name },
	{ "state", 0, get_pool_state },
	{ "usable", HF_RIGHT, get_pool_usable },
	{ "flows", HF_RIGHT, get_pool_flows },
	{ "packets/s", HF_RIGHT, get_pool_packets },
};

/* Breaks the text into lines that fit the screen. */
static void show_line(FILE *out, const char *first, const char *text, enum hf_colour colour)
{
	uint32_t screen = hf_screen_width(), room = screen > 20 ? screen - 4 : UINT32_MAX;

	fprintf(out, "%s%s%s", hf_colour(colour), first, hf_colour(HF_PLAIN));
	while (strlen(text) > room) {
		size_t part = room;

		while (part && text[part] != ' ')
			part--;
		part = part ? part : room;
		fprintf(out, "%.*s\n    ", (int)part, text);
		text += part;
		text += *text == ' ';
	}
	fprintf(out, "%s\n", text);
}

static void show_problem(FILE *out, const struct hf_problem *p)
{
	static const struct {
		const char *mark;
		enum hf_colour colour;
	} marks[] = { { "!! ", HF_BAD },
		      { "! ", HF_DOUBTFUL },
		      { "- ", HF_DOUBTFUL },
		      { "? ", HF_DOUBTFUL } };
	char nodes[200], text[1400];

	hf_problem_nodes(p, nodes, sizeof(nodes));
	snprintf(text, sizeof(text), "%s%s%s", nodes, nodes[0] ? ": " : "", p->text);
	show_line(out, marks[p->severity].mark, text, marks[p->severity].colour);
	show_line(out, hf_text_is_sentence(p->remedy) ? "    " : "    try: ", p->remedy, HF_FAINT);
}

/* Prints nothing if all nodes run the same version. */
static void show_versions(FILE *out, const struct hf_cluster *c)
{
	json_t *versions = hf_json_of_versions(c), *nodes, *name;
	const char *version;
	char *text = NULL;
	size_t i, k;

	for (i = 0; i < json_array_size(versions); i++) {
		json_unpack(json_array_get(versions, i), "{s:s, s:o}", "version", &version, "nodes",
			    &nodes);
		hf_append_text(&text, "%s%s on", i ? "; " : "", version);
		json_array_foreach (nodes, k, name)
			hf_append_text(&text, "%s %s", k ? "," : "", json_string_value(name));
	}
	if (i > 1)
		show_line(out, "nodes run different versions; expected during an upgrade: ", text,
			  HF_PLAIN);
	free(text);
	json_decref(versions);
}

static void show_pools(FILE *out, const struct hf_status *s)
{
	struct hf_row row = { .whole = hf_cluster_is_whole(s->cluster, HF_PART_BACKENDS) };
	struct hf_table *t = HF_TABLE(pool_columns);

	for (uint32_t i = 0; i < s->pool_count; i++) {
		row.pool = &s->pools[i];
		hf_table_add(t, &row);
	}
	hf_table_print(t, out);
}

static void show_heading(FILE *out, const struct hf_status *s)
{
	static const enum hf_colour colours[] = { HF_GOOD, HF_DOUBTFUL, HF_DOUBTFUL, HF_BAD,
						  HF_BAD };
	const uint64_t lasted_ms = hf_status_outage_ms(s);
	const time_t began = time(NULL) - (time_t)(lasted_ms / 1000);
	char since[32], lasted[HF_DURATION_TEXT];
	struct tm local;

	fprintf(out, "%s%s%s: %s%s%s", hf_colour(HF_BOLD),
		s->cluster->name[0] ? s->cluster->name : "this node", hf_colour(HF_PLAIN),
		hf_colour(colours[s->state]),
		hf_status_is_outage(s) ? "outage" : hf_state_name(s->state), hf_colour(HF_PLAIN));
	if (lasted_ms && strftime(since, sizeof(since), "%F %T", localtime_r(&began, &local)))
		fprintf(out, " since %s (%s)", since,
			hf_duration_text((uint32_t)(lasted_ms / 1000), lasted));
	fputc('\n', out);
}

void hf_status_show(FILE *out, const struct hf_status *s)
{
	struct hf_table *nodes = HF_TABLE(node_columns);

	show_heading(out, s);
	for (uint32_t i = 0; i < s->problems.count; i++)
		show_problem(out, &s->problems.list[i]);
	show_versions(out, s->cluster);
	fputc('\n', out);
	for (uint32_t i = 0; i < s->cluster->count; i++) {
		const struct hf_node *n = &s->cluster->nodes[i];
		const struct node_row row = { { .node = n }, hf_problems_blame(&s->problems, n) };

		hf_table_add(nodes, &row.row);
	}
	hf_table_print(nodes, out);
	if (!s->pool_count)
		return;
	fputc('\n', out);
	show_pools(out, s);
}
