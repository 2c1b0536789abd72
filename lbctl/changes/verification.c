// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/changes/verification.h"

#include <search.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "lbctl/changes/canary_probes.h"
#include "lbctl/changes/edit_guard.h"
#include "lbctl/changes/probes.h"
#include "lbctl/config/file.h"
#include "lbctl/memory.h"
#include "lib/base/format.h"
#include "lib/base/log.h"
#include "lib/base/time.h"
#include "lib/config/sections.h"

#define STATE_PARTS (HF_PART_FACTS | HF_PART_SERVICES | HF_PART_BACKENDS)
#define POLL_MS	    50
/* After this time all nodes are asked, since the observer may be the one that can't check. */
#define OBSERVER_MS 600
/* How long checks may take to pass. Those with a long timeout get two attempts. */
#define CHECKS_TIMEOUT_MS 10000
/* How long a service may take to answer. A node that is a backend restarts its lbhost first. */
#define ANSWER_TIMEOUT_MS 3000
/* Time for the reloads themselves, and for the probes after them. */
#define MARGIN_S 20

static const char *selector_of(const struct hf_node *n)
{
	return n->local ? HF_HERE : n->name;
}

/* Returns the configuration that the node is about to load. Returns NULL if that is invalid, which
 * the dry run reports, or if it is a file on another machine. */
static const struct hf_config *load_next(const struct hf_context *c, const struct hf_node *n)
{
	const struct hf_config *next = NULL;
	struct hf_config_error error;
	HF_SCOPED char *own = NULL;

	if (!c->applied)
		return n->local && !hf_config_load(n->lbnode->config_path, &next, &error) ? next
											  : NULL;
	own = hf_pick_sections(n->written->text.data, n->written->text.len, HF_SECTIONS_OWN);
	return hf_load_sections(n->name, c->applied->text, c->applied->length, own);
}

static char *read_edited_file(const struct hf_node *n)
{
	size_t length = 0;
	char *text = n->local ? hf_read_file(n->lbnode->config_path, &length) : NULL;

	if (text &&
	    (length != n->written->text.len || memcmp(text, n->written->text.data, length) != 0))
		return text;
	free(text);
	return NULL;
}

static bool inspect_edit(struct hf_change_verification *v, const struct hf_context *c,
			 const struct hf_node *n)
{
	const struct hf_config *next = load_next(c, n);
	HF_SCOPED char *refusal = NULL;
	struct hf_comparison edit;

	if (!next)
		return true;
	if (hf_comparison_init(&edit, NULL, v->before, n, next) && edit.old) {
		refusal = hf_edit_guard_check(&edit);
		if (!refusal)
			hf_edit_risk_assess(&v->risk, c->instance, &edit);
	}
	hf_comparison_destroy(&edit);
	hf_config_free(next);
	if (refusal)
		hf_change_report(c, false, "all nodes", "nothing was changed, because %s", refusal);
	return !refusal;
}

bool hf_change_verification_begin(struct hf_change_verification *v, const struct hf_context *c,
				  const struct hf_cluster *all)
{
	const struct hf_node *local = hf_cluster_local(all);
	const struct hf_node *n =
		local && local->lbnode ? local : hf_cluster_first_with(all, HF_PART_FACTS);

	if (!n)
		return true;
	v->before = hf_gather_for_change(c->instance, STATE_PARTS | HF_PART_CONFIG_TEXT,
					 selector_of(n));
	n = v->before->nodes;
	if (!v->before->count || !n->lbnode || !n->services || !n->backends || !n->written) {
		hf_change_report(c, false, "all nodes",
				 "nothing was changed, because lbnode has not said which services "
				 "work; see `lbctl status`");
		return false;
	}
	v->began = hf_now();
	v->risk.needs_probe = hf_allocate(n->services->n_services + 1, sizeof(bool));
	v->edited_text = read_edited_file(n);
	return inspect_edit(v, c, n);
}

static int64_t checks_timeout_ms(uint32_t check_timeout_ms)
{
	return MAX(CHECKS_TIMEOUT_MS, 3LL * check_timeout_ms);
}

uint32_t hf_change_verification_seconds(const struct hf_change_verification *v)
{
	return v->risk.is_uncertain
		       ? checks_timeout_ms(v->risk.longest_timeout_ms) / 1000 + MARGIN_S
		       : 0;
}

/* Asks these nodes for their state. For an uncertain change, a node whose lbnode has restarted
 * loses its answer: it may run the former configuration. */
static struct hf_cluster *query_witnesses(const struct hf_change_verification *v,
					  const char *instance, const char *selector)
{
	const uint64_t elapsed = hf_now().ms - v->began.ms;
	struct hf_cluster *now = hf_gather_for_change(instance, STATE_PARTS, selector);

	HF_EACH_NODE (n, now)
		if (v->risk.is_uncertain && (!n->lbnode || n->lbnode->up_ms < elapsed))
			hf_node_free_parts(n, HF_PART_BACKENDS);
	return now;
}

static const struct hf_node *find_witness(const struct hf_cluster *now)
{
	HF_EACH_NODE (n, now)
		if (n->services && n->backends)
			return n;
	return NULL;
}

static int compare_names(const void *a, const void *b)
{
	return strcmp(a, b);
}

/* Returns the best that any node says of the worst pool. */
static struct hf_pool_outlook evaluate_pools(const struct hf_node *before,
					     const struct hf_cluster *now)
{
	struct hf_pool_outlook worst = { .state = HF_OUTLOOK_WORKS };
	const struct hf_node *first = find_witness(now);
	const Holdfast__Services *services = first ? first->services : NULL;
	void *evaluated = NULL; /* a tree of the pools' names */

	HF_EACH (s, services, services) {
		struct hf_pool_outlook best = { .state = HF_OUTLOOK_UNKNOWN };

		if (tfind(s->pool, &evaluated, compare_names) ||
		    !hf_evidence_service_worked(before, s))
			continue;
		tsearch(s->pool, &evaluated, compare_names);
		HF_EACH_NODE (n, now)
			if (n->backends && best.state != HF_OUTLOOK_WORKS)
				hf_evidence_evaluate_pool(&best, before, n, s->pool);
		if (best.state && best.state < worst.state)
			worst = best;
	}
	tdestroy(evaluated, hf_free_nothing);
	return worst;
}

static char *wait_for_checks(const struct hf_change_verification *v, const struct hf_context *c)
{
	const struct hf_node *before = v->before->nodes;
	const int64_t start = hf_now().ms;
	char *fault = NULL;

	for (bool queries_all = false;; usleep(POLL_MS * 1000)) {
		HF_SCOPED_CLUSTER *now = query_witnesses(
			v, c->instance, queries_all ? c->node : selector_of(before));
		const bool is_blind = v->risk.is_uncertain && !find_witness(now);
		const struct hf_pool_outlook worst = evaluate_pools(before, now);
		const int64_t elapsed = hf_now().ms - start;
		const bool is_late = queries_all && elapsed >= checks_timeout_ms(worst.timeout_ms);

		if (is_blind && is_late) {
			hf_append_text(&fault, "no node has said whether it works");
			return fault;
		}
		if (worst.state == HF_OUTLOOK_WORKS && !is_blind)
			return NULL;
		if (is_late || (queries_all && worst.state == HF_OUTLOOK_FAILS)) {
			hf_append_text(&fault, "no backend of pool %s works: %s", worst.pool,
				       worst.cause);
			return fault;
		}
		queries_all = elapsed >= OBSERVER_MS || worst.state == HF_OUTLOOK_FAILS;
	}
}

static bool answers_again(const char *instance, const struct hf_node *n,
			  const Holdfast__ServiceState *s)
{
	const int64_t deadline = hf_now().ms + ANSWER_TIMEOUT_MS;

	while (hf_probe_service(instance, n, s).outcome != HF_OUTCOME_ANSWERED) {
		if (hf_now().ms >= deadline)
			return false;
		usleep(POLL_MS * 1000);
	}
	return true;
}

static char *probe_again(const struct hf_change_verification *v, const char *instance)
{
	const struct hf_node *n = v->before->nodes;
	HF_SCOPED_CLUSTER *after = NULL;
	bool has_probed = false;
	char *fault = NULL;

	for (size_t i = 0; !fault && i < n->services->n_services; i++) {
		const Holdfast__ServiceState *s = n->services->services[i];

		has_probed |= v->risk.needs_probe[i];
		if (v->risk.needs_probe[i] && !answers_again(instance, n, s))
			hf_append_text(&fault,
				       "no backend accepts connections to %s port %u any more",
				       s->address, s->port);
	}
	if (fault || !has_probed)
		return fault;
	after = query_witnesses(v, instance, selector_of(n));
	if (!find_witness(after))
		hf_append_text(&fault, "lbnode on %s has stopped while it tested the services",
			       n->name);
	return fault;
}

char *hf_change_verification_finish(const struct hf_change_verification *v,
				    const struct hf_context *c)
{
	return v->risk.needs_probe ? wait_for_checks(v, c) ?: probe_again(v, c->instance) : NULL;
}

void hf_change_verification_free(struct hf_change_verification *v)
{
	hf_cluster_free(v->before);
	free(v->risk.needs_probe);
	free(v->edited_text);
}
