// SPDX-License-Identifier: BSD-2-Clause
/* Prints the status as tables. */
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "lbctl/client/cluster_json.h"
#include "lbctl/client/large_pools.h"
#include "lbctl/client/exported_vips.h"
#include "lbctl/memory.h"
#include "lbctl/client/rates.h"
#include "lbctl/views/overrides.h"
#include "lbctl/views/status.h"
#include "lbctl/views/view.h"
#include "lib/base/format.h"
#include "lib/base/text.h"

/* More problems than PROBLEMS_MAX are summed up, by kind. */
#define PROBLEMS_MAX  12
#define KINDS_MAX     5
#define ROWS_MAX      6 /* of the tables of pools and overrides, beside such a summary */
#define OVERRIDES_MAX 50

static struct hf_cell make_service_cell(const Holdfast__NodeFacts *f, bool loses_packets)
{
	if (!f)
		return HF_CELL_UNKNOWN;
	if (f->draining)
		return hf_cell_text(HF_COLOUR_WARN, "drained");
	if (f->ready && loses_packets)
		return hf_cell_text(HF_COLOUR_BAD, "loses packets");
	return hf_cell_text(f->ready ? HF_COLOUR_GOOD : HF_COLOUR_BAD, "%s",
			    f->ready ? "ready" : "not ready");
}

/* Returns the column "vips" for a node without BGP: how many of the VIPs, or else of the virtual
 * next hops, it holds by ARP. */
static struct hf_cell make_held_cell(const Holdfast__NodeFacts *f)
{
	if (f->n_arp_vips)
		return hf_cell_text(HF_COLOUR_PLAIN, "%u/%zu",
				    hf_count_held_hops(f->arp_vips, f->n_arp_vips), f->n_arp_vips);
	return f->n_next_hops ? hf_cell_text(HF_COLOUR_PLAIN, "%u/%zu hops",
					     hf_count_held_hops(f->next_hops, f->n_next_hops),
					     f->n_next_hops)
			      : HF_CELL_UNKNOWN;
}

/* Returns the column "state". In a pipe, that is the node's liveness, and a second column says
 * whether it serves. A terminal has only this column, which for a live node says whether it
 * serves. */
static struct hf_cell make_state_cell(const struct hf_node *n, bool loses_packets)
{
	const char *liveness = hf_node_liveness_name(n->liveness);

	if (hf_screen_width() && n->liveness <= HF_NODE_ALIVE)
		return n->lbnode ? make_service_cell(n->lbnode, loses_packets)
				 : hf_cell_text(HF_COLOUR_BAD, "no answer");
	return loses_packets ? hf_cell_text(HF_COLOUR_BAD, "%s", liveness)
			     : hf_cell_state(liveness);
}

static void add_summary_row(struct hf_table *t, const struct hf_status *status,
			    const struct hf_node *n)
{
	const bool loses_packets = hf_problems_show_packet_loss(&status->problems, n);
	const Holdfast__NodeFacts *f = n->lbnode;
	const Holdfast__Status *s = n->syncd;
	const Holdfast__BgpState *b = n->lbbgp && hf_bgp_is_in_sync(n->lbbgp) ? n->lbbgp : NULL;
	const uint32_t sessions = b ? hf_bgp_count_established(b) : 0;
	struct hf_node_rates rates;
	const bool has_rates = hf_node_compute_rates(n, &rates);

	hf_table_add(t, hf_cell_node(n));
	hf_table_add(t, make_state_cell(n, loses_packets));
	hf_table_add(t, make_service_cell(f, loses_packets));
	hf_table_add(t, f ? hf_cell_plain(hf_node_version(n)) : HF_CELL_UNKNOWN);
	if (b) {
		hf_table_add(t, hf_cell_fraction(sessions, b->n_sessions));
		hf_table_add(t, hf_cell_fraction(hf_vips_count_exported(b), b->vip_count));
	} else {
		hf_table_add(t, f && !f->bgp ? hf_cell_plain("-") : HF_CELL_UNKNOWN);
		hf_table_add(t, f && !f->bgp ? make_held_cell(f) : HF_CELL_UNKNOWN);
	}
	hf_table_add(t, s ? hf_cell_count(s->epoch) : HF_CELL_UNKNOWN);
	hf_table_add(t, s ? hf_cell_number((double)s->records) : HF_CELL_UNKNOWN);
	hf_table_add(t, s ? hf_cell_number((double)hf_count_queued_records(s)) : HF_CELL_UNKNOWN);
	hf_table_add(t, f ? hf_cell_number((double)f->pins) : HF_CELL_UNKNOWN);
	hf_table_add(t, has_rates ? hf_cell_number(rates.forwarded) : HF_CELL_UNKNOWN);
	hf_table_add(t, has_rates ? hf_cell_number(rates.dropped) : HF_CELL_UNKNOWN);
}

static bool uses_bgp(const struct hf_cluster *c)
{
	HF_EACH_NODE (n, c)
		if (n->lbbgp || (n->lbnode && n->lbnode->bgp))
			return true;
	return false;
}

static void show_nodes(FILE *out, const struct hf_status *s)
{
	const struct hf_column columns[] = {
		{ "node", 0 },
		{ "state", 0 },
		{ "", HF_COL_PIPE_ONLY },
		{ "version", HF_COL_PIPE_ONLY },
		{ "bgp",
		  HF_COL_RIGHT | (uses_bgp(s->cluster) ? HF_COL_OPTIONAL : HF_COL_PIPE_ONLY) },
		{ "vips", HF_COL_RIGHT },
		{ "epoch", HF_COL_RIGHT | HF_COL_PIPE_ONLY },
		{ "records", HF_COL_RIGHT | HF_COL_PIPE_ONLY },
		{ "waiting", HF_COL_RIGHT | HF_COL_PIPE_ONLY },
		{ "flows", HF_COL_RIGHT },
		{ "packets/s", HF_COL_RIGHT },
		{ "drops/s", HF_COL_RIGHT },
	};
	struct hf_table *t = HF_TABLE(columns);

	HF_EACH_NODE (node, s->cluster)
		add_summary_row(t, s, node);
	hf_table_print(t, out);
}

static const struct hf_column pool_columns[] = {
	{ "pool", 0 },
	{ "state", 0 },
	{ "usable", HF_COL_RIGHT },
	{ "flows", HF_COL_RIGHT },
	{ "packets/s", HF_COL_RIGHT },
};

static void add_pool_row(struct hf_table *t, const struct hf_pool_sum *p, bool is_complete)
{
	/* Without a check, it is unknown whether the backends work. */
	const bool is_unknown = !p->checked && hf_pool_is(p->state, HF_POOL_NORMAL);
	const double rate = p->packets_per_second;

	hf_table_add(t, hf_cell_text(HF_COLOUR_BOLD, "%s", p->name));
	hf_table_add(t, is_unknown ? hf_cell_plain("not checked") : hf_cell_state(p->state));
	hf_table_add(t, hf_cell_fraction(p->usable, p->total));
	hf_table_add(t, hf_cell_sum((double)p->pins, is_complete));
	hf_table_add(t, rate < 0 ? HF_CELL_UNKNOWN : hf_cell_sum(rate, is_complete));
}

/* Breaks the text into lines that fit the screen. */
static void show_line(FILE *out, const char *first, const char *text, enum hf_colour colour)
{
	uint32_t screen = hf_screen_width(), max_width = screen > 20 ? screen - 4 : UINT32_MAX;

	fprintf(out, "%s%s%s", hf_colour(colour), first, hf_colour(HF_COLOUR_PLAIN));
	while (hf_text_width(text) > max_width) {
		const size_t part = hf_line_length(text, max_width);

		fprintf(out, "%.*s\n    ", (int)part, text);
		text += part;
		text += *text == ' ';
	}
	fprintf(out, "%s\n", text);
}

static void show_problem(FILE *out, const struct hf_problem *p)
{
	static const char *const marks[] = { "!! ", "! ", "- ", "? " };
	char nodes[200], text[1400];

	hf_problem_format_nodes(p, nodes, sizeof(nodes));
	snprintf(text, sizeof(text), "%s%s%s", nodes, nodes[0] ? ": " : "", p->text);
	show_line(out, marks[p->severity], text,
		  p->severity == HF_OUTAGE ? HF_COLOUR_BAD : HF_COLOUR_WARN);
	show_line(out, hf_text_is_sentence(p->remedy) ? "    " : "    try: ", p->remedy,
		  HF_COLOUR_FAINT);
}

static bool is_same_kind(const struct hf_problem *a, const struct hf_problem *b)
{
	return a->code == b->code && a->severity == b->severity;
}

/* Prints the first problem of each of the worst kinds, and how many more there are. */
static void sum_up_problems(FILE *out, const struct hf_problems *problems)
{
	const struct hf_problem *first[KINDS_MAX];
	uint32_t similar[KINDS_MAX] = { 0 }, kinds = 0, others = 0;

	HF_EACH_IN (p, problems->list, problems->count) {
		uint32_t kind = 0;

		while (kind < kinds && !is_same_kind(first[kind], p))
			kind++;
		if (kind < kinds)
			similar[kind]++;
		else if (kinds < KINDS_MAX)
			first[kinds++] = p;
		else
			others++;
	}
	for (uint32_t kind = 0; kind < kinds; kind++) {
		show_problem(out, first[kind]);
		if (similar[kind])
			fprintf(out, "    and %u more like this\n", similar[kind]);
	}
	if (others)
		fprintf(out, "and %u other problem%s\n", others, others > 1 ? "s" : "");
	fprintf(out, "`lbctl status --all` lists all %u problems\n", problems->count);
}

/* Prints nothing if all nodes run the same version. */
static void show_versions(FILE *out, const struct hf_cluster *c)
{
	json_t *versions = hf_json_of_versions(c), *nodes, *name;
	const char *version;
	HF_SCOPED char *text = NULL;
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
			  HF_COLOUR_PLAIN);
	json_decref(versions);
}

/* Names only the first such backend. One whose lbhost is unsupported has a problem instead. */
static void show_older_lbhosts(FILE *out, const struct hf_cluster *c)
{
	const char *first = NULL;
	bool has_more = false;

	HF_EACH_NODE (n, c)
		HF_EACH (b, n->backends, backends) {
			if (!b->lbhost_older || b->lbhost_unsupported)
				continue;
			first = first ? first : b->name;
			has_more |= strcmp(first, b->name) != 0;
		}
	if (first)
		show_line(out, "lbhost is older than the nodes; expected during an upgrade: ",
			  HF_FORMAT("on %.100s%s", first, has_more ? " and other backends" : ""),
			  HF_COLOUR_PLAIN);
}

/* Names only the first pool that is too large. */
static void show_large_pools(FILE *out, const struct hf_status *s)
{
	const struct hf_pool_sum *first = NULL;
	uint32_t count = 0;

	HF_EACH_IN (pool, s->pools, s->pool_count)
		if (hf_pool_is_too_large(hf_pool_size(pool)))
			first = count++ ? first : pool;
	if (first)
		show_line(out, "",
			  HF_FORMAT("pool %s: %s%s", first->name,
				    HF_LARGE_POOL_TEXT(hf_pool_size(first)),
				    count > 1 ? "; `lbctl doctor` names further pools" : ""),
			  HF_COLOUR_PLAIN);
}

static void show_heading(FILE *out, const struct hf_status *s)
{
	static const enum hf_colour colours[] = { HF_COLOUR_GOOD, HF_COLOUR_WARN, HF_COLOUR_WARN,
						  HF_COLOUR_BAD, HF_COLOUR_BAD };
	const uint64_t lasted_ms = hf_status_outage_ms(s);
	const time_t began = time(NULL) - (time_t)(lasted_ms / 1000);

	fprintf(out, "%s%s%s: %s%s%s", hf_colour(HF_COLOUR_BOLD),
		s->cluster->name[0] ? s->cluster->name : "this node", hf_colour(HF_COLOUR_PLAIN),
		hf_colour(colours[s->state]),
		hf_status_is_outage(s) ? "outage" : hf_state_name(s->state),
		hf_colour(HF_COLOUR_PLAIN));
	if (lasted_ms)
		fprintf(out, " since %s (%s)", HF_CLOCK(began * 1000LL),
			HF_DURATION_STR(lasted_ms / 1000));
	fputc('\n', out);
}

static void show_drains(FILE *out, const struct hf_cluster *c, bool is_short)
{
	const struct hf_node *first = hf_cluster_first_with(c, HF_PART_OVERRIDES);
	const size_t count = first ? first->overrides->n_overrides : 0;

	if (!count)
		return;
	fputc('\n', out);
	if (count > (is_short ? ROWS_MAX : OVERRIDES_MAX))
		fprintf(out, "%zu overrides are in force; `lbctl overrides` lists them\n", count);
	else
		hf_overrides_show(out, first->overrides);
}

/* Puts the pools first of which the smallest share is usable. */
static int compare_by_usable(const void *left, const void *right)
{
	const struct hf_pool_sum *a = left, *b = right;
	const uint64_t x = (uint64_t)a->usable * b->total, y = (uint64_t)b->usable * a->total;

	return x == y ? strverscmp(a->name, b->name) : x < y ? -1 : 1;
}

static void show_pools(FILE *out, const struct hf_status *s, bool is_short)
{
	const bool is_complete = hf_cluster_has_all_samples(s->cluster, HF_PART_BACKENDS);
	const uint32_t rows = is_short && s->pool_count > ROWS_MAX ? ROWS_MAX - 1 : s->pool_count;
	HF_SCOPED struct hf_pool_sum *pools = hf_allocate(s->pool_count, sizeof(*pools));
	struct hf_table *t = HF_TABLE(pool_columns);
	uint32_t usable = 0, total = 0;

	memcpy(pools, s->pools, s->pool_count * sizeof(*pools));
	if (rows < s->pool_count)
		qsort(pools, s->pool_count, sizeof(*pools), compare_by_usable);
	for (uint32_t i = 0; i < rows; i++)
		add_pool_row(t, &pools[i], is_complete);
	hf_table_print(t, out);
	HF_EACH_IN (p, pools, s->pool_count) {
		usable += p->usable;
		total += p->total;
	}
	if (rows < s->pool_count)
		fprintf(out, "and %u more pools (--all); in all, %u of %u backends are usable\n",
			s->pool_count - rows, usable, total);
}

/* A problem of several pools counts once for each. */
static uint32_t count_by_pool(const struct hf_problems *problems)
{
	uint32_t count = 0;

	HF_EACH_IN (p, problems->list, problems->count)
		count += p->pool_count ?: 1;
	return count;
}

void hf_status_show(FILE *out, const struct hf_status *s, bool shows_all)
{
	const bool is_short = !shows_all && count_by_pool(&s->problems) > PROBLEMS_MAX;

	show_heading(out, s);
	if (is_short && s->problems.count > PROBLEMS_MAX)
		sum_up_problems(out, &s->problems);
	else
		HF_EACH_IN (p, s->problems.list, s->problems.count)
			show_problem(out, p);
	show_versions(out, s->cluster);
	show_older_lbhosts(out, s->cluster);
	show_large_pools(out, s);
	fputc('\n', out);
	show_nodes(out, s);
	if (!s->pool_count)
		return;
	fputc('\n', out);
	show_pools(out, s, is_short);
	show_drains(out, s->cluster, is_short);
}
