// SPDX-License-Identifier: BSD-2-Clause
/* Finds differences between nodes in what should be the same on all of them. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lbctl/client/sums.h"
#include "lbctl/memory.h"
#include "lbctl/problems/find.h"
#include "lib/base/format.h"

#define VALUE_SIZE	 80
#define MAX_CLOCK_SKEW_S 5
#define SETTLE_S	 5

static bool may_ranges_differ(const struct hf_cluster *c)
{
	HF_EACH_NODE (n, c)
		if (n->lbnode && !n->lbnode->shared)
			return true;
	return false;
}

/* Writes the node's value of the property that problem `code` is about, such as the digest of its
 * configuration. Writes nothing if that is unknown, or for the configuration and tables of a
 * drained node, which may differ. */
static void format_compared_value(const struct hf_cluster *c, const struct hf_node *n,
				  Holdfast__Problem code, char value[VALUE_SIZE])
{
	const Holdfast__NodeFacts *f = n->lbnode && !n->lbnode->draining ? n->lbnode : NULL;
	const uint64_t settings = !f ? 0 : may_ranges_differ(c) ? f->settings : f->shared;

	if (code == HOLDFAST__PROBLEM__CONFIGS_DIFFER && f)
		snprintf(value, VALUE_SIZE, "%" PRIx64, f->config);
	if (code == HOLDFAST__PROBLEM__SETTINGS_DIFFER && settings)
		snprintf(value, VALUE_SIZE, "%" PRIx64, settings);
	if (code == HOLDFAST__PROBLEM__TABLES_DIFFER && f)
		snprintf(value, VALUE_SIZE, "%" PRIx64, f->tables);
	if (code == HOLDFAST__PROBLEM__OWNERS_DIFFER && n->syncd)
		snprintf(value, VALUE_SIZE, "%" PRIx64, n->syncd->view);
	if (code != HOLDFAST__PROBLEM__KEYS_DIFFER || !n->syncd)
		return;
	snprintf(value, VALUE_SIZE, "-");
	for (size_t i = 0; i < n->syncd->key_ids.len && i < VALUE_SIZE / 2 - 1; i++)
		snprintf(value + 2 * i, 3, "%02x", n->syncd->key_ids.data[i]);
}

/* Returns whether all nodes agree. If not, adds a problem that ends like "a, b against c". */
static bool compare_nodes(struct hf_problems *problems, const struct hf_cluster *c,
			  Holdfast__Problem code, const char *description, const char *remedy)
{
	HF_SCOPED char(*values)[VALUE_SIZE] = hf_allocate(c->count, sizeof(*values));
	HF_SCOPED char *text = NULL;
	uint32_t groups = 0;

	for (uint32_t i = 0; i < c->count; i++)
		format_compared_value(c, &c->nodes[i], code, values[i]);
	for (uint32_t i = 0; i < c->count; i++) {
		if (!values[i][0])
			continue;
		hf_append_text(&text, "%s%s", groups++ ? " against " : "", c->nodes[i].name);
		for (uint32_t k = i + 1; k < c->count; k++)
			if (strcmp(values[k], values[i]) == 0) {
				hf_append_text(&text, ", %s", c->nodes[k].name);
				/* Node k is already listed, so the outer loop skips it. */
				values[k][0] = '\0';
			}
	}
	if (groups > 1)
		hf_problem_add(problems, code,
			       code == HOLDFAST__PROBLEM__SETTINGS_DIFFER ? HF_DOUBT : HF_FAULT,
			       NULL, remedy, "%s: %s", description, text);
	return groups <= 1;
}

/* Whether a verdict, override or service file is so recent that a node may not have it yet. */
static bool is_settling(const struct hf_cluster *c)
{
	HF_EACH_NODE (n, c)
		if (n->lbnode && n->lbnode->has_just_learned)
			return true;
	HF_EACH_NODE (n, c)
		HF_EACH (b, n->backends, backends)
			if (b->verdict_passed && b->verdict_s < SETTLE_S)
				return true;
	return false;
}

static bool do_tables_differ(const struct hf_cluster *c)
{
	uint64_t first = 0;

	HF_EACH_NODE (n, c) {
		if (!n->lbnode || n->lbnode->draining)
			continue;
		if (first && n->lbnode->tables != first)
			return true;
		first = n->lbnode->tables;
	}
	return false;
}

/* Adds a problem for each pool with a backend that only some nodes have. Returns their number. */
static uint32_t find_different_lists(struct hf_problems *problems, const struct hf_cluster *c,
				     const struct hf_backend_sum *sums, uint32_t count)
{
	const char *pool = "";
	uint32_t found = 0;

	HF_EACH_IN (sum, sums, count) {
		if (!hf_backend_is_on_some_nodes(c, sum) || strcmp(sum->first->pool, pool) == 0)
			continue;
		pool = sum->first->pool;
		hf_problem_add(problems, HOLDFAST__PROBLEM__TABLES_DIFFER, HF_FAULT, NULL,
			       HF_FORMAT("lbctl backends --pool %s", pool),
			       "nodes have different lists of backends for pool %s: %s, for "
			       "example, is only on %s",
			       pool, sum->first->name, sum->node_names);
		found++;
	}
	return found;
}

static void compare_tables(struct hf_problems *problems, const struct hf_cluster *c)
{
	uint32_t count;
	struct hf_backend_sum *sums = hf_sum_all_backends(c, &count);
	const struct hf_backend_sum *other = sums;

	while (other < sums + count && !other->weights_differ)
		other++;
	if (!find_different_lists(problems, c, sums, count))
		compare_nodes(
			problems, c, HOLDFAST__PROBLEM__TABLES_DIFFER,
			HF_FORMAT("nodes send new flows to different backends%s%s, though their "
				  "configurations are equal",
				  other < sums + count ? " of pool " : "",
				  other < sums + count ? other->first->pool : ""),
			"lbctl sync");
	hf_free_backend_sums(sums, count);
}

/* Reports clock skew between nodes: logs, certificates and --for need the right time. The clocks
 * can be compared directly, since all nodes have answered within a second. */
static void compare_clocks(struct hf_problems *problems, const struct hf_cluster *c)
{
	const struct hf_node *first = NULL, *last = NULL;
	uint64_t skew_s;

	HF_EACH_NODE (n, c) {
		if (!n->lbnode || !n->lbnode->clock_s)
			continue;
		if (!first || n->lbnode->clock_s < first->lbnode->clock_s)
			first = n;
		if (!last || n->lbnode->clock_s > last->lbnode->clock_s)
			last = n;
	}
	skew_s = first ? last->lbnode->clock_s - first->lbnode->clock_s : 0;
	if (skew_s >= MAX_CLOCK_SKEW_S)
		hf_problem_add(problems, HOLDFAST__PROBLEM__CLOCKS_DIFFER, HF_FAULT, NULL,
			       "Have chrony or systemd-timesyncd set the clocks of both.",
			       "the clock of %s is %" PRIu64 " s ahead of that of %s", last->name,
			       skew_s, first->name);
}

void hf_find_inconsistencies(struct hf_problems *problems, const struct hf_cluster *c)
{
	const bool are_equal = compare_nodes(
		problems, c, HOLDFAST__PROBLEM__CONFIGS_DIFFER,
		"nodes have different configurations (of services, pools or backends)",
		"lbctl diff");

	if (are_equal)
		compare_nodes(problems, c, HOLDFAST__PROBLEM__SETTINGS_DIFFER,
			      "nodes have different settings; one may have missed a change",
			      "lbctl diff");
	if (are_equal && do_tables_differ(c) && !is_settling(c))
		compare_tables(problems, c);
	compare_nodes(problems, c, HOLDFAST__PROBLEM__OWNERS_DIFFER,
		      "nodes do not agree on the owners of flows", "lbctl sync");
	compare_nodes(problems, c, HOLDFAST__PROBLEM__KEYS_DIFFER,
		      "nodes have different keys; expected during a change of keys",
		      "Copy the key file of one node to the others, then run `lbctl reload`.");
	compare_clocks(problems, c);
}
