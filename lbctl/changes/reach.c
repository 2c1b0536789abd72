// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/changes/reach.h"

#include "lbctl/memory.h"
#include "lib/base/log.h"

static void add_name(char **list, const char *name)
{
	hf_append_text(list, "%s%s", *list ? ", " : "", name);
}

bool hf_reach_misses_unnamed(const struct hf_cluster *cluster)
{
	const struct hf_node *here = hf_cluster_local(cluster);
	const Holdfast__ChangeState *changes = here && here->lbnode ? here->lbnode->changes : NULL;

	return here && hf_node_reaches_no_seed(here) &&
	       !(changes && (changes->n_missed || changes->has_forgotten));
}

char *hf_reach_find_unlisted(const struct hf_cluster *cluster)
{
	const struct hf_node *here = hf_cluster_local(cluster);
	const Holdfast__ChangeState *changes = here && here->lbnode ? here->lbnode->changes : NULL;
	char *names = NULL;

	HF_EACH (peer, changes, missed)
		if (!hf_cluster_node(cluster, peer->name))
			add_name(&names, peer->name);
	if (hf_reach_misses_unnamed(cluster))
		add_name(&names, "the nodes of cluster.seeds");
	return names;
}

char *hf_reach_find_missed(const struct hf_cluster *cluster)
{
	HF_SCOPED char *unlisted = hf_reach_find_unlisted(cluster);
	char *names = NULL;

	HF_EACH_NODE (n, cluster)
		if (!hf_node_can_query(n))
			add_name(&names, n->name);
	if (unlisted)
		add_name(&names, unlisted);
	return names;
}

bool hf_reach_has_several(const struct hf_cluster *cluster)
{
	uint32_t count = 0;

	HF_EACH_NODE (n, cluster)
		count += n->lbnode != NULL;
	return count > 1;
}

void hf_reach_warn_if_alone(const struct hf_cluster *cluster)
{
	HF_EACH_NODE (n, cluster)
		if (!n->local && hf_node_can_query(n))
			return;
	hf_warning("this node hears no other; if they have kept running without it, their "
		   "configuration may replace this one when they meet again");
}

static void note_reached(struct hf_reach *reach, const struct hf_node *n, const char *keep_error)
{
	add_name(&reach->reached, n->name);
	reach->is_on_disk |= !keep_error[0];
	if (keep_error[0])
		hf_warning("%s can't keep it in /var/lib/holdfast: %s", n->name, keep_error);
}

/* An lbnode of release 0.3.0 knows no Spread, and learns of the decision by gossip. */
static bool takes_spread(const struct hf_node *n, const Holdfast__Result *decided)
{
	return !n->local && n->lbnode && n->lbnode->changes && decided->n_decided;
}

static void note_node(struct hf_reach *reach, const struct hf_node *n, const struct hf_node *here,
		      const Holdfast__Result *result)
{
	if (result && !result->error[0])
		note_reached(reach, n, result->keep_error);
	else if (!result && n->lbnode && n->lbnode->sharing && here->lbnode &&
		 here->lbnode->sharing)
		note_reached(reach, n, n->lbnode->keep_error);
	else
		add_name(&reach->missed, n->name);
}

struct hf_reach hf_reach_spread(const struct hf_context *c, const struct hf_cluster *cluster,
				const Holdfast__Result *decided)
{
	static const Holdfast__Result silence = { .error = "no answer" };
	HF_SCOPED struct hf_question_to *questions =
		hf_allocate(cluster->count + 1, sizeof(*questions));
	HF_SCOPED char *unlisted = hf_reach_find_unlisted(cluster);
	const struct hf_node *here = hf_cluster_local(cluster);
	Holdfast__Spread body = HOLDFAST__SPREAD__INIT;
	struct hf_reach reach = { .is_on_disk = !decided->keep_error[0] };
	uint32_t count = 0, next = 0;

	body.notices = decided->decided;
	body.n_notices = decided->n_decided;
	HF_EACH_NODE (n, cluster) {
		if (!takes_spread(n, decided))
			continue;
		hf_address_question(n, &questions[count]);
		hf_ask_lbnode(&questions[count++], "spread", &body.base);
	}
	hf_ask(c->instance, questions, count, HF_CHANGE_PATIENCE_MS);
	HF_EACH_NODE (n, cluster) {
		const Holdfast__Result *result = n->local ? decided : NULL;

		if (takes_spread(n, decided))
			result = hf_answer_body(&questions[next++], "result") ?: &silence;
		note_node(&reach, n, here ?: n, result);
	}
	hf_ask_free(questions, count);
	if (unlisted)
		add_name(&reach.missed, unlisted);
	return reach;
}

void hf_reach_free(struct hf_reach *reach)
{
	free(reach->reached);
	free(reach->missed);
}
