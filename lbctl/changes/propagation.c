// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/changes/propagation.h"

#include "lbctl/memory.h"
#include "lib/base/log.h"

static void add_name(char **list, const char *name)
{
	hf_append_text(list, "%s%s", *list ? ", " : "", name);
}

bool hf_may_miss_unknown_nodes(const struct hf_cluster *cluster)
{
	const struct hf_node *local = hf_cluster_local(cluster);
	const Holdfast__ChangeState *changes = hf_node_changes(local);

	return local && hf_node_reaches_no_seed(local) &&
	       !(changes && (changes->n_missed || changes->has_forgotten));
}

char *hf_name_unlisted_nodes(const struct hf_cluster *cluster)
{
	const struct hf_node *local = hf_cluster_local(cluster);
	const Holdfast__ChangeState *changes = hf_node_changes(local);
	char *names = NULL;

	HF_EACH (peer, changes, missed)
		if (!hf_cluster_node(cluster, peer->name))
			add_name(&names, peer->name);
	if (hf_may_miss_unknown_nodes(cluster))
		add_name(&names, "the nodes of cluster.seeds");
	return names;
}

char *hf_name_unreached_nodes(const struct hf_cluster *cluster)
{
	HF_SCOPED char *unlisted = hf_name_unlisted_nodes(cluster);
	char *names = NULL;

	HF_EACH_NODE (n, cluster)
		if (!hf_node_can_query(n))
			add_name(&names, n->name);
	if (unlisted)
		add_name(&names, unlisted);
	return names;
}

bool hf_has_several_lbnodes(const struct hf_cluster *cluster)
{
	uint32_t count = 0;

	HF_EACH_NODE (n, cluster)
		count += n->lbnode != NULL;
	return count > 1;
}

void hf_warn_if_alone(const struct hf_cluster *cluster)
{
	HF_EACH_NODE (n, cluster)
		if (!n->local && hf_node_can_query(n))
			return;
	hf_warning("this node hears no other; if they have kept running without it, their "
		   "configuration may replace this one when they meet again");
}

static void record_reached(struct hf_propagation *propagation, const struct hf_node *n,
			   const char *save_error)
{
	add_name(&propagation->reached, n->name);
	propagation->is_on_disk |= !save_error[0];
	if (save_error[0])
		hf_warning("%s can't keep it in /var/lib/holdfast: %s", n->name, save_error);
}

static bool needs_spread(const struct hf_node *n, const Holdfast__Result *decided)
{
	return n->lbnode && decided->n_decided;
}

static void record_node_result(struct hf_propagation *propagation, const struct hf_node *n,
			       const struct hf_node *local, const Holdfast__Result *result)
{
	if (result && !result->error[0])
		record_reached(propagation, n, result->keep_error);
	else if (!result && n->lbnode && n->lbnode->sharing && local->lbnode &&
		 local->lbnode->sharing)
		record_reached(propagation, n, n->lbnode->keep_error);
	else
		add_name(&propagation->missed, n->name);
}

struct hf_propagation hf_propagate_decision(const struct hf_context *c,
					    const struct hf_cluster *cluster,
					    const Holdfast__Result *decided)
{
	static const Holdfast__Result no_answer = { .error = "no answer" };
	HF_SCOPED struct hf_daemon_query *queries =
		hf_allocate(cluster->count + 1, sizeof(*queries));
	HF_SCOPED char *unlisted = hf_name_unlisted_nodes(cluster);
	const struct hf_node *local = hf_cluster_local(cluster);
	Holdfast__Spread body = HOLDFAST__SPREAD__INIT;
	struct hf_propagation propagation = { .is_on_disk = !decided->keep_error[0] };
	uint32_t count = 0, next = 0;

	body.notices = decided->decided;
	body.n_notices = decided->n_decided;
	HF_EACH_NODE (n, cluster) {
		if (!needs_spread(n, decided))
			continue;
		hf_query_set_node(n, &queries[count]);
		hf_query_set_lbnode_request(&queries[count++], "spread", &body.base);
	}
	hf_query_run(c->instance, queries, count, HF_CHANGE_TIMEOUT_MS);
	HF_EACH_NODE (n, cluster) {
		const Holdfast__Result *result = n->local ? decided : NULL;

		if (needs_spread(n, decided))
			result = hf_answer_body(&queries[next++], "result") ?: &no_answer;
		record_node_result(&propagation, n, local ?: n, result);
	}
	hf_query_free_answers(queries, count);
	if (unlisted)
		add_name(&propagation.missed, unlisted);
	return propagation;
}

void hf_propagation_free(struct hf_propagation *propagation)
{
	free(propagation->reached);
	free(propagation->missed);
}
