// SPDX-License-Identifier: BSD-2-Clause
/* lbctl bgp: which VIPs are announced to which peers, and why others are withdrawn.
 * lbctl vips: which node holds which address on its segment. */
#include "lbctl/client/gather.h"
#include "lbctl/client/exported_vips.h"
#include "lbctl/memory.h"
#include "lbctl/views/view.h"
#include "lbctl/client/vip_nodes.h"
#include "lib/base/format.h"

static const struct hf_column node_columns[] = {
	{ "node", 0 },
	{ "AS", HF_COL_OPTIONAL | HF_COL_RIGHT },
	{ "weight", HF_COL_OPTIONAL | HF_COL_RIGHT },
	{ "lease", HF_COL_RIGHT },
	{ "BIRD", 0 },
	{ "VIPs", HF_COL_RIGHT },
	{ "", 0 },
};

static void add_speaker_row(struct hf_table *t, const struct hf_node *n)
{
	const Holdfast__BgpState *b = n->lbbgp;

	hf_table_add(t, hf_cell_node(n));
	if (!b) {
		hf_table_end_row_with_error(
			t, hf_node_error_text(n, HOLDFAST__PROGRAM__PROGRAM_LBBGP));
		return;
	}
	hf_table_add(t, hf_cell_count(b->local_as));
	/* 0: the node announces no weight. */
	hf_table_add(t, b->weight ? hf_cell_count(b->weight) : hf_cell_plain("-"));
	hf_table_add(t, b->lease_ms > 0 ? hf_cell_text(HF_COLOUR_PLAIN, "%.1f s",
						       (double)b->lease_ms / 1000)
					: hf_cell_text(HF_COLOUR_BAD, "over"));
	hf_table_add(t, b->bird[0] ? hf_cell_plain(b->bird)
				   : hf_cell_text(HF_COLOUR_BAD, "not connected"));
	hf_table_add(t, hf_bgp_is_in_sync(b)
				? hf_cell_fraction(hf_vips_count_exported(b), b->vip_count)
				: HF_CELL_UNKNOWN);
	hf_table_add(t, hf_cell_text(HF_COLOUR_WARN, "%s",
				     b->draining  ? "the node is drained"
				     : b->drained ? "all VIPs are drained"
				     : !b->ready  ? b->why_not
						  : ""));
}

/* Lists how many VIPs the session exports, for each address family. The lengths of the parallel
 * arrays come from lbbgp, so each is checked. */
static struct hf_cell list_exports(const Holdfast__SessionState *s)
{
	struct hf_cell cell = hf_cell_text(HF_COLOUR_PLAIN, "%s", "");

	for (size_t f = 0; f < s->n_families; f++) {
		hf_append_text(&cell.text, "%s%s ", f ? ", " : "", s->families[f]);
		if (f < s->n_told && s->told[f] && f < s->n_exported && f < s->n_announced)
			hf_append_text(&cell.text, "%u of %u", s->exported[f], s->announced[f]);
		else
			hf_append_text(&cell.text, "unknown");
	}
	if (!s->expected)
		hf_append_text(&cell.text, " (not in bgp.peers)");
	if (s->resets)
		hf_append_text(&cell.text, "; %u reset%s in the last minute", s->resets,
			       s->resets > 1 ? "s" : "");
	return cell;
}

static const struct hf_column session_columns[] = {
	{ "node", 0 },	{ "session", 0 },	{ "neighbour", HF_COL_OPTIONAL },
	{ "state", 0 }, { "exported VIPs", 0 },
};

static void add_session_row(struct hf_table *t, const struct hf_node *n,
			    const Holdfast__SessionState *s)
{
	hf_table_add(t, hf_cell_node(n));
	hf_table_add(t, hf_cell_plain(s->name));
	hf_table_add(t, hf_cell_plain(s->neighbour));
	hf_table_add(t, hf_cell_state(s->state));
	hf_table_add(t, list_exports(s));
}

/* Why the VIP is not announced, or only for a while, or not with all backends. */
static struct hf_cell explain_vip(const Holdfast__VipState *v)
{
	struct hf_cell cell = hf_cell_text(HF_COLOUR_PLAIN, "%s", v->why);

	if (v->left_ms)
		hf_append_text(&cell.text, "%sfor another %s", cell.text[0] ? ", " : "",
			       HF_DURATION_STR((v->left_ms + 999) / 1000));
	if (v->last_resort)
		hf_append_text(&cell.text, ", but no other node takes over");
	if (v->unsent)
		hf_append_text(&cell.text, "%sno router is sent it", cell.text[0] ? "; " : "");
	if (v->reachable < v->usable)
		hf_append_text(&cell.text, "%sonly %u of its backends can be reached",
			       cell.text[0] ? "; " : "", v->reachable);
	return cell;
}

static const struct hf_column vip_columns[] = {
	{ "node", 0 },
	{ "VIP", 0 },
	{ "state", 0 },
	{ "for", HF_COL_OPTIONAL | HF_COL_RIGHT },
	{ "usable/needed", HF_COL_OPTIONAL | HF_COL_RIGHT },
	{ "why", 0 },
};

static void add_vip_row(struct hf_table *t, const struct hf_node *n, const Holdfast__VipState *v)
{
	hf_table_add(t, hf_cell_node(n));
	hf_table_add(t, hf_cell_plain(v->address));
	hf_table_add(t, hf_bgp_is_in_sync(n->lbbgp) && !v->unsent
				? hf_cell_state(v->state)
				: hf_cell_text(HF_COLOUR_WARN, "to be %s", v->state));
	hf_table_add(t, hf_cell_duration(v->since_ms));
	hf_table_add(t, hf_cell_text(HF_COLOUR_PLAIN, "%u/%u", v->usable, v->needed));
	hf_table_add(t, explain_vip(v));
}

/* Lists the nodes of one kind: whether they announce the VIP equals `is_announcing`, and whether
 * they should equals `is_assigned`. */
static struct hf_cell name_nodes(const struct hf_cluster *c, const struct hf_vip_nodes *v,
				 bool is_announcing, bool is_assigned)
{
	struct hf_cell cell = hf_cell_text(HF_COLOUR_PLAIN, "%s", "");

	for (uint32_t i = 0; i < c->count; i++) {
		const struct hf_node *n = &c->nodes[i];

		if (v->announces[i] == is_announcing &&
		    hf_vip_nodes_is_assigned(v, n) == is_assigned)
			hf_append_text(&cell.text, "%s%s", cell.text[0] ? ", " : "", n->name);
	}
	return cell;
}

static const struct hf_column set_columns[] = {
	{ "VIP", 0 },	  { "nodes", HF_COL_RIGHT }, { "announced by", 0 },
	{ "missing", 0 }, { "leaving", 0 },
};

/* Prints which nodes announce VIPs that only some should announce (bgp.vip_nodes). */
static void print_vip_assignments(const struct hf_cluster *c)
{
	struct hf_table *sets = NULL;
	uint32_t count;
	struct hf_vip_nodes *vips = hf_vip_nodes_list(c, &count);

	for (uint32_t i = 0; i < count; i++) {
		if (!vips[i].assignment->wanted)
			continue;
		if (!sets)
			sets = HF_TABLE(set_columns);
		hf_table_add(sets, hf_cell_plain(vips[i].address));
		hf_table_add(sets, hf_cell_fraction(vips[i].count, vips[i].assignment->wanted));
		hf_table_add(sets, name_nodes(c, &vips[i], true, true));
		hf_table_add(sets, name_nodes(c, &vips[i], false, true));
		hf_table_add(sets, name_nodes(c, &vips[i], true, false));
	}
	if (sets) {
		printf("\n");
		hf_table_print(sets, stdout);
	}
	hf_vip_nodes_free(vips, count);
}

static void add_hop_row(struct hf_table *t, const Holdfast__NextHop *hop, struct hf_cell holder)
{
	hf_table_add(t, hf_cell_plain(hop->address));
	hf_table_add(t, holder);
	hf_table_add(t, hf_cell_duration(hop->since_ms));
}

static void show_holders(const struct hf_cluster *c, const char *heading,
			 Holdfast__NextHop *const *hops, size_t count)
{
	const struct hf_column columns[] = { { heading, 0 },
					     { "held by", 0 },
					     { "for", HF_COL_RIGHT } };
	struct hf_table *table = HF_TABLE(columns);

	for (size_t i = 0; i < count; i++) {
		bool is_held = false;

		HF_EACH_NODE (n, c) {
			const Holdfast__NextHop *hop = hf_hop_on_node(n, hops[i]->address);

			if (hop && hop->held)
				add_hop_row(table, hop, hf_cell_node(n));
			is_held |= hop && hop->held;
		}
		if (!is_held && !c->only_node[0])
			add_hop_row(table, hops[i], hf_cell_text(HF_COLOUR_BAD, "nobody"));
	}
	hf_table_print(table, stdout);
}

int hf_command_vips(const struct hf_context *context)
{
	int status;
	HF_SCOPED_CLUSTER *c = hf_view_gather_or_print(context, HF_PART_FACTS, &status);
	const struct hf_node *first = c ? hf_cluster_first_with(c, HF_PART_FACTS) : NULL;
	const Holdfast__NodeFacts *f = first ? first->lbnode : NULL;

	if (f && f->n_arp_vips)
		show_holders(c, "VIP by ARP", f->arp_vips, f->n_arp_vips);
	if (f && f->n_next_hops) {
		printf("%s", f->n_arp_vips ? "\n" : "");
		show_holders(c, "next hop", f->next_hops, f->n_next_hops);
	}
	if (f && f->bgp)
		printf("VIPs are announced by BGP: see `lbctl bgp`\n");
	else if (f && !f->n_arp_vips && !f->n_next_hops)
		printf("no VIP is announced: routers need routes to the nodes' own addresses\n");
	return status;
}

/* Adds the node's rows to the three tables. Unless `is_single_node`, leaves out the VIPs that are
 * assigned only to other nodes. */
static void add_node(struct hf_table *nodes, struct hf_table *sessions, struct hf_table *vips,
		     const struct hf_node *n, bool is_single_node)
{
	add_speaker_row(nodes, n);
	HF_EACH (s, n->lbbgp, sessions)
		add_session_row(sessions, n, s);
	HF_EACH (v, n->lbbgp, vips)
		if (is_single_node || !v->elsewhere)
			add_vip_row(vips, n, v);
}

/* Returns the parts of the nodes' state to query. HF_PART_FACTS, in which lbnode says which virtual
 * next hops it holds, is included only if there are any. */
static unsigned int find_parts(const struct hf_context *context)
{
	HF_SCOPED_CLUSTER *c = hf_gather(context->instance, HF_PART_BGP, context->node);

	HF_EACH_NODE (n, c)
		if (n->lbbgp && n->lbbgp->next_hops)
			return HF_PART_BGP | HF_PART_FACTS;
	return HF_PART_BGP;
}

int hf_command_bgp(const struct hf_context *context)
{
	int status;
	HF_SCOPED_CLUSTER *c = hf_view_gather_or_print(context, find_parts(context), &status);
	struct hf_table *nodes, *sessions, *vips;
	const struct hf_node *first;

	if (!c)
		return status;
	nodes = HF_TABLE(node_columns);
	sessions = HF_TABLE(session_columns);
	vips = HF_TABLE(vip_columns);
	HF_EACH_NODE (n, c) {
		if (n->lbbgp)
			hf_show_daemon_problems(n, n->lbbgp->problems, n->lbbgp->n_problems);
		add_node(nodes, sessions, vips, n, c->only_node[0]);
	}
	hf_table_print(nodes, stdout);
	printf("\n");
	hf_table_print(sessions, stdout);
	printf("\n");
	hf_table_print(vips, stdout);
	if (!c->only_node[0])
		print_vip_assignments(c);
	first = hf_cluster_first_with(c, HF_PART_FACTS);
	if (first && first->lbnode->n_next_hops) {
		printf("\n");
		show_holders(c, "next hop", first->lbnode->next_hops, first->lbnode->n_next_hops);
	}
	return status;
}
