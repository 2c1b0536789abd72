// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/changes/canary_probes.h"

#include <string.h>
#include <sys/param.h>

#include "lbctl/changes/probes.h"
#include "lbctl/memory.h"
#include "lib/base/time.h"

#define ROUND_MS	  700 /* a round of probes starts no further service after this time */
#define ANSWER_TIMEOUT_MS 500 /* can be short, since the next round repeats a lost SYN */

static struct hf_probe_result summarize(const Holdfast__Probed *probed)
{
	struct hf_probe_result result = { .outcome = HF_OUTCOME_NOT_SENT };

	hf_evidence_update_result(&result, probed);
	return result;
}

static bool is_decided(const Holdfast__Probed *probed)
{
	const enum hf_probe_outcome outcome = summarize(probed).outcome;

	return outcome != HF_OUTCOME_SILENT && outcome != HF_OUTCOME_REFUSED;
}

static bool has_all_answers(const Holdfast__Probed *probed)
{
	return is_decided(probed) && !summarize(probed).rejecting[0];
}

/* Probes pages of backends until one has an answer. */
static struct hf_probe_result probe_pages(struct hf_probe_run run)
{
	struct hf_probe_result best = { .outcome = HF_OUTCOME_NOT_SENT };

	do
		hf_evidence_update_result(&best, hf_probe_next_page(&run));
	while (run.from && best.outcome != HF_OUTCOME_ANSWERED);
	hf_query_free_answers(&run.query, 1);
	return best;
}

struct hf_probe_result hf_probe_service(const char *instance, const struct hf_node *n,
					const Holdfast__ServiceState *s)
{
	return probe_pages((struct hf_probe_run){ instance, n, s, ANSWER_TIMEOUT_MS,
						  .is_decided = is_decided });
}

static bool is_same_family(const Holdfast__ServiceState *a, const Holdfast__ServiceState *b)
{
	return !strchr(a->address, ':') == !strchr(b->address, ':');
}

/* Probes an unchanged service with the address family of the `failing` one, and if possible with
 * its pool. A connection to another pool counts only as much as a refusal. */
static enum hf_probe_outcome probe_control(const char *instance, const struct hf_node *before,
					   const struct hf_node *n,
					   const Holdfast__ServiceState *failing)
{
	const Holdfast__ServiceState *control = NULL;
	enum hf_probe_outcome outcome;

	HF_EACH (s, n->services, services)
		if (s != failing && strcmp(s->protocol, "tcp") == 0 && s->usable &&
		    is_same_family(s, failing) &&
		    (!control || strcmp(s->pool, failing->pool) == 0) &&
		    !hf_evidence_needs_probe(before, n, s))
			control = s;
	if (!control)
		return HF_OUTCOME_UNTRIED;
	outcome = hf_probe_service(instance, n, control).outcome;
	return strcmp(control->pool, failing->pool) == 0 ? outcome
							 : MIN(outcome, HF_OUTCOME_REFUSED);
}

/* Sends a control probe from the canary `now`, and if that gets no answer, from one other node: the
 * change may have left the canary no unchanged service. */
static enum hf_probe_outcome probe_controls(const struct hf_canary_probes *p, const char *instance,
					    const struct hf_node *before, const struct hf_node *now,
					    const Holdfast__ServiceState *failing)
{
	const enum hf_probe_outcome own = probe_control(instance, before, now, failing);

	HF_EACH_NODE (other, p->cluster)
		if (own < HF_OUTCOME_REFUSED && other != now && other->services && other->backends)
			return probe_control(instance, other, other, failing);
	return own;
}

char *hf_probe_find_failure(const char *instance, const struct hf_node *n,
			    const Holdfast__ServiceState *s)
{
	/* One probe is too short for a confirmation, so its failure counts without one. */
	struct hf_probe_result result = { .outcome = hf_probe_service(instance, n, s).outcome };
	struct hf_evidence_report report = { .fault = NULL };

	if (result.outcome == HF_OUTCOME_SILENT)
		result.control = probe_control(instance, n, n, s);
	hf_evidence_add_probe(&report, s, result);
	free(report.unverified);
	return report.fault ?: report.missing;
}

static void probe_round(struct hf_canary_probes *p, const char *instance,
			const struct hf_node *before, const struct hf_node *now)
{
	const int64_t deadline = hf_now().ms + ROUND_MS;

	for (size_t done = 0; done < p->count && hf_now().ms < deadline; done++) {
		const size_t i = p->next++ % p->count;
		const Holdfast__ServiceState *s = now->services->services[i];
		struct hf_probe_result *so_far = &p->results[i], result;

		if ((so_far->outcome == HF_OUTCOME_ANSWERED && !so_far->rejecting[0]) || !s->total)
			continue;
		result = probe_pages((struct hf_probe_run){ instance, now, s, ANSWER_TIMEOUT_MS,
							    .is_decided = has_all_answers });
		so_far->outcome = MAX(so_far->outcome, result.outcome);
		/* Backends need a moment to confirm a failure, so the last probe decides. */
		if (result.outcome != HF_OUTCOME_NOT_SENT) {
			so_far->is_unconfirmed = result.is_unconfirmed;
			memcpy(so_far->rejecting, result.rejecting, sizeof(result.rejecting));
		}
		if ((result.outcome == HF_OUTCOME_SILENT || result.outcome == HF_OUTCOME_REFUSED) &&
		    so_far->control < HF_OUTCOME_REFUSED)
			so_far->control = probe_controls(p, instance, before, now, s);
	}
}

void hf_canary_probe(struct hf_canary_probes *p, const char *instance, const struct hf_node *before,
		     const struct hf_node *now, struct hf_evidence_report *report)
{
	Holdfast__ServiceState *const *services = now->services->services;

	/* Start over if the number of services has changed: service files may add or remove some
	 * between calls. */
	if (p->count != now->services->n_services) {
		free(p->results);
		p->count = now->services->n_services;
		p->results = hf_allocate(p->count, sizeof(*p->results));
	}
	for (size_t i = 0; i < p->count; i++)
		if (services[i]->total && p->results[i].outcome != HF_OUTCOME_ANSWERED &&
		    !hf_evidence_needs_probe(before, now, services[i]))
			p->results[i].outcome = HF_OUTCOME_ANSWERED;
	probe_round(p, instance, before, now);
	for (size_t i = 0; i < p->count; i++)
		if (services[i]->total)
			hf_evidence_add_probe(report, services[i], p->results[i]);
}
