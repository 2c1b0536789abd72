// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/changes/verification.h"

#include <netinet/in.h>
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

#define STATE_PARTS (HF_PART_SERVICES | HF_PART_BACKENDS)
#define POLL_MS	    50
/* After this time all nodes are asked, since the observer may be the one that can't check. */
#define OBSERVER_MS 600
/* How long checks may take to pass. Those with a long timeout get two attempts. */
#define CHECKS_TIMEOUT_MS 10000
/* No further service is probed before the change after this time, so that it stays quick. */
#define CONTROL_BUDGET_MS 300
/* How long a service may take to answer. A node that is a backend restarts its lbhost first. */
#define ANSWER_TIMEOUT_MS 3000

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

static bool has_edited_file(const struct hf_node *n)
{
	size_t length = 0;
	HF_SCOPED char *text = n->local ? hf_read_file(n->lbnode->config_path, &length) : NULL;

	return text &&
	       (length != n->written->text.len || memcmp(text, n->written->text.data, length) != 0);
}

static bool keeps_server(const struct hf_config_pool *old, const struct hf_config_pool *next)
{
	if (old->encapsulation != next->encapsulation || old->gue_port != next->gue_port)
		return false;
	if (hf_config_has_discovery(&old->discover) &&
	    hf_config_is_same_discovery(&old->discover, &next->discover))
		return true;
	HF_EACH_IN (b, old->backends, old->backend_count) {
		const struct hf_config_backend *same = hf_config_matching_backend(old, b, next);

		if (same && hf_address_equal(&same->address, &b->address) &&
		    same->port == b->port && same->encapsulation == b->encapsulation)
			return true;
	}
	return false;
}

static bool is_service(const Holdfast__ServiceState *state, const struct hf_config_service *s)
{
	return state->port == s->port && s->protocol == IPPROTO_TCP &&
	       strcmp(state->address, HF_ADDRESS_STR(&s->vips.address)) == 0;
}

static void probe_before(struct hf_change_verification *v, const char *instance,
			 const struct hf_comparison *c)
{
	const int64_t deadline = hf_now().ms + CONTROL_BUDGET_MS;
	const Holdfast__Services *running = c->node->services;

	HF_EACH_IN (s, c->next->services, c->next->service_count) {
		const struct hf_config_pool *old = hf_pool_of_service(c->old, s);

		if (!old || keeps_server(old, &c->next->pools[s->pool]))
			continue;
		for (size_t i = 0; i < running->n_services && hf_now().ms < deadline; i++)
			if (hf_probe_is_conclusive(running->services[i]) &&
			    is_service(running->services[i], s))
				v->needs_probe[i] =
					hf_probe_service(instance, c->node, running->services[i])
						.outcome == HF_OUTCOME_ANSWERED;
	}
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
			probe_before(v, c->instance, &edit);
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
	v->before = hf_gather_for_change(
		c->instance, STATE_PARTS | HF_PART_FACTS | HF_PART_CONFIG_TEXT, selector_of(n));
	n = v->before->nodes;
	if (!v->before->count || !n->lbnode || !n->services || !n->backends || !n->written) {
		hf_change_report(c, false, "all nodes",
				 "nothing was changed, because lbnode has not said which services "
				 "work; see `lbctl status`");
		return false;
	}
	v->needs_probe = hf_allocate(n->services->n_services + 1, sizeof(*v->needs_probe));
	v->has_edited_file = has_edited_file(n);
	return inspect_edit(v, c, n);
}

static int compare_names(const void *a, const void *b)
{
	return strcmp(a, b);
}

/* Returns the best that any node says of the worst pool. */
static struct hf_pool_outlook judge_pools(const struct hf_node *before,
					  const struct hf_cluster *now)
{
	struct hf_pool_outlook worst = { .state = HF_OUTLOOK_WORKS };
	const struct hf_node *first = hf_cluster_first_with(now, HF_PART_SERVICES);
	const Holdfast__Services *services = first ? first->services : NULL;
	void *judged = NULL; /* a tree of the pools' names */

	HF_EACH (s, services, services) {
		struct hf_pool_outlook best = { .state = HF_OUTLOOK_UNKNOWN };

		if (tfind(s->pool, &judged, compare_names) ||
		    !hf_evidence_service_worked(before, s))
			continue;
		tsearch(s->pool, &judged, compare_names);
		HF_EACH_NODE (n, now)
			if (n->backends && best.state != HF_OUTLOOK_WORKS)
				hf_evidence_judge_pool(&best, before, n, s->pool);
		if (best.state && best.state < worst.state)
			worst = best;
	}
	tdestroy(judged, hf_free_nothing);
	return worst;
}

static char *wait_for_checks(const struct hf_context *c, const struct hf_node *before)
{
	const int64_t start = hf_now().ms;
	char *fault = NULL;

	for (bool asks_all = false;; usleep(POLL_MS * 1000)) {
		HF_SCOPED_CLUSTER *now = hf_gather_for_change(
			c->instance, STATE_PARTS, asks_all ? c->node : selector_of(before));
		const struct hf_pool_outlook worst = judge_pools(before, now);
		const int64_t elapsed = hf_now().ms - start;

		if (worst.state == HF_OUTLOOK_WORKS)
			return NULL;
		if (asks_all && (worst.state == HF_OUTLOOK_FAILS ||
				 elapsed >= MAX(CHECKS_TIMEOUT_MS, 3LL * worst.timeout_ms))) {
			hf_append_text(&fault, "no backend of pool %s works: %s", worst.pool,
				       worst.cause);
			return fault;
		}
		asks_all = elapsed >= OBSERVER_MS || worst.state == HF_OUTLOOK_FAILS;
	}
}

static bool has_stopped_answering(const char *instance, const struct hf_node *n,
				  const Holdfast__ServiceState *s)
{
	const int64_t deadline = hf_now().ms + ANSWER_TIMEOUT_MS;
	enum hf_probe_outcome outcome;

	while ((outcome = hf_probe_service(instance, n, s).outcome) != HF_OUTCOME_ANSWERED &&
	       hf_now().ms < deadline)
		usleep(POLL_MS * 1000);
	return outcome == HF_OUTCOME_SILENT || outcome == HF_OUTCOME_REFUSED;
}

char *hf_change_verification_finish(const struct hf_change_verification *v,
				    const struct hf_context *c)
{
	const struct hf_node *n = v->needs_probe ? v->before->nodes : NULL;
	char *fault = n ? wait_for_checks(c, n) : NULL;

	for (size_t i = 0; n && !fault && i < n->services->n_services; i++) {
		const Holdfast__ServiceState *s = n->services->services[i];

		if (v->needs_probe[i] && has_stopped_answering(c->instance, n, s))
			hf_append_text(&fault,
				       "no backend accepts connections to %s port %u any more",
				       s->address, s->port);
	}
	return fault;
}

void hf_change_verification_free(struct hf_change_verification *v)
{
	hf_cluster_free(v->before);
	free(v->needs_probe);
}
