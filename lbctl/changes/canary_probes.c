// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/changes/canary_probes.h"

#include <netinet/in.h>
#include <sodium.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "lbctl/client/gather.h"
#include "lbctl/memory.h"
#include "lbctl/message.h"
#include "lib/base/time.h"

#define ROUND_MS	  700 /* a round of probes starts no further service after this time */
#define ANSWER_TIMEOUT_MS 500 /* can be short, since the next round repeats a lost SYN */
#define POLL_MS		  20
#define DEFAULT_PORT	  443

/* Sends one probe request, which covers a page of the service's backends, to the node's lbnode.
 * Sets *next to the index of the first backend of the next page, or to 0 after the last page. */
static struct hf_probe_result query_probe(const char *instance, const struct hf_node *n,
					  const Holdfast__ProbeAsk *request, uint32_t *next)
{
	static struct hf_daemon_query q;
	struct hf_probe_result result = { .outcome = HF_OUTCOME_NOT_SENT };
	const Holdfast__Probed *probed;

	hf_query_set_node(n, &q);
	hf_query_set_lbnode_request(&q, "probe", &request->base);
	hf_query_run(instance, &q, 1, HF_CHANGE_TIMEOUT_MS);
	probed = hf_answer_body(&q, "probed");
	if (probed && !probed->error[0])
		hf_evidence_update_result(&result, probed);
	*next = probed && probed->next > request->from ? probed->next : 0;
	hf_query_free_answers(&q, 1);
	return result;
}

/* Probes one page of backends, starting at request->from. Advances that to the next page, or to
 * 0. */
static struct hf_probe_result probe_page(const char *instance, const struct hf_node *n,
					 Holdfast__ProbeAsk *request)
{
	struct hf_probe_result result;
	uint32_t next;

	request->session = randombytes_random() | 1;
	request->begin = true;
	result = query_probe(instance, n, request, &next);
	request->begin = false;
	for (const int64_t deadline = hf_now().ms + ANSWER_TIMEOUT_MS;
	     (result.outcome == HF_OUTCOME_SILENT || result.outcome == HF_OUTCOME_REFUSED) &&
	     hf_now().ms < deadline;) {
		usleep(POLL_MS * 1000);
		result = query_probe(instance, n, request, &next);
	}
	request->from = next;
	return result;
}

static struct hf_probe_result probe_service(const char *instance, const struct hf_node *n,
					    const Holdfast__ServiceState *s)
{
	Holdfast__ProbeAsk request = HOLDFAST__PROBE_ASK__INIT;
	struct hf_probe_result best = { .outcome = HF_OUTCOME_NOT_SENT };
	struct hf_prefix vips;

	if ((strcmp(s->protocol, "tcp") != 0 && strcmp(s->protocol, "all") != 0) ||
	    hf_prefix_parse(s->address, &vips) < 0)
		return best;
	request.vip = hf_bytes_of_address(&vips.address);
	request.port = s->port ?: DEFAULT_PORT;
	request.protocol = IPPROTO_TCP;
	do {
		const struct hf_probe_result page = probe_page(instance, n, &request);

		best.outcome = MAX(best.outcome, page.outcome);
		best.is_unconfirmed |= page.is_unconfirmed;
	} while (request.from && best.outcome != HF_OUTCOME_ANSWERED);
	return best;
}

static bool is_same_family(const Holdfast__ServiceState *a, const Holdfast__ServiceState *b)
{
	return !strchr(a->address, ':') == !strchr(b->address, ':');
}

/* Sends a control probe, to find out whether the network lets answers to probes through. Probes an
 * unchanged service with the address family of the `silent` service, and if possible with its pool.
 * Returns true if a backend has answered or refused. */
static bool probe_control(const char *instance, const struct hf_node *before,
			  const struct hf_node *n, const Holdfast__ServiceState *silent)
{
	const Holdfast__ServiceState *control = NULL;

	HF_EACH (s, n->services, services)
		if (s != silent && strcmp(s->protocol, "tcp") == 0 && s->usable &&
		    is_same_family(s, silent) && (!control || strcmp(s->pool, silent->pool) == 0) &&
		    !hf_evidence_needs_probe(before, n, s))
			control = s;
	return control && probe_service(instance, n, control).outcome >= HF_OUTCOME_REFUSED;
}

/* Sends a control probe (of an unchanged service) from the canary `now`, and if that fails, from
 * one other node: the change may have left the canary no unchanged service. Returns true if a
 * control probe was answered. */
static bool probe_controls(const struct hf_canary_probes *p, const char *instance,
			   const struct hf_node *before, const struct hf_node *now,
			   const Holdfast__ServiceState *silent)
{
	if (probe_control(instance, before, now, silent))
		return true;
	HF_EACH_NODE (other, p->cluster)
		if (other != now && other->services && other->backends)
			return probe_control(instance, other, other, silent);
	return false;
}

char *hf_probe_find_failure(const char *instance, const struct hf_node *n,
			    const Holdfast__ServiceState *s)
{
	/* One probe is too short for a confirmation, so its failure counts without one. */
	const struct hf_probe_result result = { .outcome = probe_service(instance, n, s).outcome };
	struct hf_evidence_report report = { .fault = NULL };

	hf_evidence_add_probe(&report, s, result,
			      result.outcome == HF_OUTCOME_SILENT &&
				      probe_control(instance, n, n, s));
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

		if (so_far->outcome == HF_OUTCOME_ANSWERED || !s->total)
			continue;
		result = probe_service(instance, now, s);
		so_far->outcome = MAX(so_far->outcome, result.outcome);
		/* Backends need a moment to confirm a failure, so the last probe decides. */
		if (result.outcome != HF_OUTCOME_NOT_SENT)
			so_far->is_unconfirmed = result.is_unconfirmed;
		if (result.outcome == HF_OUTCOME_SILENT && !p->control_answered)
			p->control_answered = probe_controls(p, instance, before, now, s);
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
			hf_evidence_add_probe(report, services[i], p->results[i],
					      p->control_answered);
}
