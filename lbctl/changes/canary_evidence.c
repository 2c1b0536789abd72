// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/changes/canary_evidence.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "lbctl/changes/probes.h"
#include "lbctl/client/sums.h"
#include "lbctl/memory.h"
#include "lib/base/format.h"

enum check_result {
	RESULT_UNCHANGED,
	RESULT_UNKNOWN,	     /* the canary can't determine the result */
	RESULT_NEEDS_CHANGE, /* see needs_change() */
	RESULT_AWAITED,
	RESULT_FAILING, /* has failed fewer than `fall` times */
	RESULT_FAILED,
	RESULT_OTHER_ROLE,
	RESULT_PASSED,
};

/* Counts of a pool's backends that are not drained or disabled. */
struct pool_tally {
	uint32_t may_serve, passing, other_role;
	bool has_new_pass, has_new_other_role;
	/* One backend that has failed its check, for the message; NULL: none. */
	const Holdfast__BackendState *failed;
};

void hf_evidence_record(char **text, const char *format, ...)
{
	va_list arguments;

	if (*text)
		return;
	va_start(arguments, format);
	*text = hf_vformat_text(format, arguments);
	va_end(arguments);
}

void hf_evidence_report_free(struct hf_evidence_report *report)
{
	free(report->fault);
	free(report->missing);
	free(report->unverified);
	*report = (struct hf_evidence_report){ .fault = NULL };
}

static bool has_pool(const struct hf_node *n, const char *pool)
{
	HF_EACH (b, n->backends, backends)
		if (strcmp(b->pool, pool) == 0)
			return true;
	return false;
}

/* Returns the state that backend `b` had before the configuration change, or NULL. Matches by pool
 * and address, or else by pool and name, or by address in a pool that may have been renamed. */
static const Holdfast__BackendState *find_old_backend(const struct hf_node *before,
						      const struct hf_node *now,
						      const Holdfast__BackendState *b)
{
	const Holdfast__BackendState *similar = NULL;

	HF_EACH (old, before->backends, backends) {
		const bool is_same_pool = strcmp(old->pool, b->pool) == 0;
		const bool is_same_address = strcmp(old->address, b->address) == 0;

		if (is_same_pool && is_same_address)
			return old;
		if (is_same_pool ? strcmp(old->name, b->name) == 0
				 : is_same_address && !similar && !has_pool(now, old->pool))
			similar = old;
	}
	return similar;
}

/* Like find_old_backend(), but starts at index *next, since most backends keep their order. */
static const Holdfast__BackendState *find_old_backend_hinted(const struct hf_node *before,
							     const struct hf_node *now,
							     const Holdfast__BackendState *b,
							     size_t *next)
{
	Holdfast__BackendState *const *list = before->backends->backends;
	const size_t count = before->backends->n_backends;

	for (size_t tried = 0; tried < count; tried++) {
		const Holdfast__BackendState *old = list[(*next)++ % count];

		if (strcmp(old->pool, b->pool) == 0 && strcmp(old->address, b->address) == 0)
			return old;
	}
	return find_old_backend(before, now, b);
}

static enum check_result classify_check(const Holdfast__BackendState *b,
					const Holdfast__BackendState *old)
{
	const Holdfast__CheckVerification *v = b->verification;

	if (!v || (old && old->verification && old->verification->digest == v->digest))
		return RESULT_UNCHANGED;
	if (v->passed)
		return RESULT_PASSED;
	if (v->is_remote || (!v->awaited && !v->failures))
		return RESULT_UNKNOWN;
	if (v->awaited)
		return RESULT_AWAITED;
	if (v->other_role)
		return RESULT_OTHER_ROLE;
	return v->failures >= v->fall ? RESULT_FAILED : RESULT_FAILING;
}

static const Holdfast__ServiceState *find_service(const struct hf_node *n,
						  const Holdfast__ServiceState *wanted)
{
	HF_EACH (s, n->services, services)
		if (s->port == wanted->port && s->last_port == wanted->last_port &&
		    strcmp(s->address, wanted->address) == 0 &&
		    strcmp(s->protocol, wanted->protocol) == 0)
			return s;
	return NULL;
}

/* Whether the backend is another node whose new check goes through the tunnel, to a VIP or port
 * that it may set up only when it gets the change. */
static bool needs_change(const struct hf_node *before, const struct hf_node *now,
			 const Holdfast__BackendState *b, enum check_result result)
{
	if (result == RESULT_UNCHANGED || result == RESULT_PASSED || !b->tunnelled ||
	    !b->verification || !b->verification->is_other_node)
		return false;
	HF_EACH (s, now->services, services)
		if (strcmp(s->pool, b->pool) == 0 && !find_service(before, s))
			return true;
	return false;
}

static const char *cause_of(const Holdfast__BackendState *b)
{
	return b->verification ? b->verification->cause : b->check_cause;
}

static bool is_down(const Holdfast__BackendState *b)
{
	return b && (b->checked || b->verdict_passed) && !b->verdict_up;
}

static bool is_drained_or_disabled(const char *state)
{
	return strcmp(state, hf_usable_state_name(HF_USABLE_DRAINED)) == 0 ||
	       strcmp(state, hf_usable_state_name(HF_USABLE_DISABLED)) == 0;
}

static void report_backend(struct hf_evidence_report *r, const Holdfast__BackendState *b,
			   enum check_result result)
{
	const char *name = HF_FORMAT("backend %s/%s", b->pool, b->name);

	if (result == RESULT_FAILED)
		hf_evidence_record(&r->fault, "%s fails its check: %s", name, cause_of(b));
	else if (result == RESULT_FAILING)
		hf_evidence_record(&r->missing, "%s has not passed its check: %s", name,
				   cause_of(b));
	else if (result == RESULT_AWAITED)
		hf_evidence_record(&r->missing, "the check of %s has no result", name);
	else if (result == RESULT_UNKNOWN)
		hf_evidence_record(&r->unverified, "the check of %s, which the canary has not run",
				   name);
	else if (result == RESULT_NEEDS_CHANGE)
		hf_evidence_record(&r->unverified,
				   "the check of %s, which is a node that lacks the change so far",
				   name);
	if (b->verification && result == RESULT_AWAITED)
		r->timeout_ms = MAX(r->timeout_ms, b->verification->timeout_ms);
}

static void tally_backend(struct pool_tally *t, const Holdfast__BackendState *b,
			  const Holdfast__BackendState *old, enum check_result result)
{
	const bool is_unchanged = result == RESULT_UNCHANGED;
	const bool has_failed = result == RESULT_FAILED || result == RESULT_OTHER_ROLE;

	t->may_serve += is_unchanged ? !is_down(b) : !has_failed;
	t->passing += is_unchanged ? b->checked && b->verdict_up : result == RESULT_PASSED;
	t->other_role += is_unchanged ? b->other_role : result == RESULT_OTHER_ROLE;
	t->has_new_pass |= result == RESULT_PASSED && (!old || is_down(old));
	t->has_new_other_role |= result == RESULT_OTHER_ROLE && !is_down(old);
	if (has_failed && (!t->failed || !is_down(old)))
		t->failed = b;
}

static bool was_all_down(const struct hf_node *before, const Holdfast__BackendState *old)
{
	if (!old)
		return false;
	HF_EACH (b, before->backends, backends)
		if (strcmp(b->pool, old->pool) == 0 && !is_down(b) &&
		    !is_drained_or_disabled(b->state))
			return false;
	return true;
}

static void evaluate_pool(struct hf_evidence_report *r, const struct hf_node *before,
			  const struct hf_node *now, Holdfast__BackendState *const *list,
			  size_t count)
{
	struct pool_tally t = { .failed = NULL };
	size_t next = list - now->backends->backends;

	for (size_t i = 0; i < count; i++) {
		const Holdfast__BackendState *b = list[i],
					     *old = find_old_backend_hinted(before, now, b, &next);
		enum check_result result = classify_check(b, old);

		if (is_drained_or_disabled(b->state))
			continue;
		if (needs_change(before, now, b, result))
			result = RESULT_NEEDS_CHANGE;
		tally_backend(&t, b, old, result);
		if (!is_down(old) || old->other_role)
			report_backend(r, b, result);
	}
	if (t.failed && !t.may_serve &&
	    !was_all_down(before, find_old_backend(before, now, t.failed)))
		hf_evidence_record(&r->fault, "no backend of pool %s passes its check; %s: %s",
				   t.failed->pool, t.failed->name, cause_of(t.failed));
	else if (list[0]->one_primary && list[0]->one_active && t.has_new_pass && t.passing > 1)
		hf_evidence_record(&r->fault,
				   "%u backends of pool %s pass the check as its primary",
				   t.passing, list[0]->pool);
	else if (!list[0]->one_primary && t.has_new_other_role && t.other_role > 1)
		hf_evidence_record(&r->fault, "%u backends of pool %s fail the check of replicas",
				   t.other_role, list[0]->pool);
}

void hf_evidence_add_checks(struct hf_evidence_report *r, const struct hf_node *before,
			    const struct hf_node *now)
{
	Holdfast__BackendState *const *list = now->backends->backends;
	const size_t count = now->backends->n_backends;

	/* lbnode lists the backends pool by pool. */
	for (size_t first = 0, end = 0; first < count; first = end) {
		while (end < count && strcmp(list[end]->pool, list[first]->pool) == 0)
			end++;
		evaluate_pool(r, before, now, list + first, end - first);
	}
	HF_EACH (s, now->services, services) {
		const Holdfast__ServiceState *old = s->total ? NULL : find_service(before, s);

		if (!s->total && (!old || old->total))
			hf_evidence_record(&r->missing, "pool %s has no backends", s->pool);
	}
}

bool hf_evidence_is_down_until_changed(const struct hf_node *before, const struct hf_node *now,
				       const char *pool, const char *backend)
{
	bool is_any_down = false;

	HF_EACH (b, now->backends, backends) {
		if (strcmp(b->pool, pool) != 0 || (backend && strcmp(b->name, backend) != 0) ||
		    !is_down(b))
			continue;
		if (!needs_change(before, now, b,
				  classify_check(b, find_old_backend(before, now, b))))
			return false;
		is_any_down = true;
	}
	return is_any_down;
}

static bool is_listed_and_up(const Holdfast__BackendState *b)
{
	return !b->fallback &&
	       (hf_backend_is(b, HF_USABLE_UP) || hf_backend_is(b, HF_USABLE_STARTING));
}

bool hf_evidence_pool_works(const struct hf_node *n, const char *pool)
{
	HF_EACH (b, n->backends, backends)
		if (strcmp(b->pool, pool) == 0 && is_listed_and_up(b))
			return true;
	return false;
}

bool hf_evidence_service_worked(const struct hf_node *before, const Holdfast__ServiceState *s)
{
	const Holdfast__ServiceState *old = find_service(before, s);

	return old && hf_evidence_pool_works(before, old->pool);
}

static struct hf_pool_outlook evaluate_backend(const Holdfast__BackendState *b,
					       enum check_result result)
{
	struct hf_pool_outlook outlook = { .state = HF_OUTLOOK_FAILS };
	const char *cause = result == RESULT_UNCHANGED ? b->cause : cause_of(b);

	if (is_drained_or_disabled(b->state))
		cause = b->state;
	else if (result == RESULT_PASSED || (result == RESULT_UNCHANGED && is_listed_and_up(b)))
		outlook.state = HF_OUTLOOK_WORKS;
	else if (result == RESULT_UNKNOWN)
		outlook.state = is_listed_and_up(b) ? HF_OUTLOOK_WORKS : HF_OUTLOOK_AWAITED;
	else if (result == RESULT_AWAITED || result == RESULT_FAILING ||
		 (result == RESULT_UNCHANGED && b->awaits_check))
		outlook.state = HF_OUTLOOK_AWAITED;
	outlook.timeout_ms = b->verification ? b->verification->timeout_ms : 0;
	snprintf(outlook.cause, sizeof(outlook.cause), "%.63s: %.180s", b->name,
		 cause[0] ? cause : "its check has no result");
	return outlook;
}

void hf_evidence_evaluate_pool(struct hf_pool_outlook *outlook, const struct hf_node *before,
			       const struct hf_node *now, const char *pool)
{
	struct hf_pool_outlook best = { HF_OUTLOOK_AWAITED, .cause = "its source lists none" };
	bool has_any = false;

	for (size_t i = 0; i < now->backends->n_backends && best.state != HF_OUTLOOK_WORKS; i++) {
		const Holdfast__BackendState *b = now->backends->backends[i];
		struct hf_pool_outlook own;
		size_t hint = i;

		if (strcmp(b->pool, pool) != 0 || b->fallback)
			continue;
		own = evaluate_backend(
			b, classify_check(b, find_old_backend_hinted(before, now, b, &hint)));
		if (!has_any || own.state > best.state)
			best = own;
		has_any = true;
	}
	best.pool = pool;
	if (best.state > outlook->state)
		*outlook = best;
}

/* Whether the node's pool has a backend with the address and tunnel endpoint of `wanted`. The
 * search begins at *at, where the last one has ended, since most backends keep their order. */
static bool has_server(const struct hf_node *n, const char *pool,
		       const Holdfast__BackendState *wanted, size_t *at)
{
	const size_t count = n->backends ? n->backends->n_backends : 0;

	for (size_t i = 0; i < count; i++, ++*at) {
		const Holdfast__BackendState *b = n->backends->backends[*at % count];

		if (strcmp(b->pool, pool) == 0 && strcmp(b->address, wanted->address) == 0 &&
		    b->endpoint == wanted->endpoint)
			return true;
	}
	return false;
}

bool hf_evidence_needs_probe(const struct hf_node *before, const struct hf_node *now,
			     const Holdfast__ServiceState *s)
{
	const Holdfast__ServiceState *old = find_service(before, s);
	bool keeps_server = false;
	size_t at = 0;

	if (!old || !s->total)
		return s->total;
	HF_EACH (b, now->backends, backends) {
		if (strcmp(b->pool, s->pool) != 0 || b->fallback || (keeps_server && b->checked))
			continue;
		if (has_server(before, old->pool, b, &at))
			keeps_server = true;
		else if (!b->checked)
			return true;
	}
	return !keeps_server;
}

static bool has_remote_backend(const Holdfast__Probed *probed)
{
	HF_EACH (b, probed, backends)
		if (!b->is_own && !b->needs_config &&
		    strcmp(b->state, hf_usable_state_name(HF_USABLE_UP)) == 0)
			return true;
	return false;
}

static enum hf_probe_outcome parse_outcome(const char *result)
{
	if (strcmp(result, "answers") == 0)
		return HF_OUTCOME_ANSWERED;
	if (strcmp(result, "refuses") == 0)
		return HF_OUTCOME_REFUSED;
	return strcmp(result, "silent") == 0 ? HF_OUTCOME_SILENT : HF_OUTCOME_NOT_SENT;
}

void hf_evidence_update_result(struct hf_probe_result *result, const Holdfast__Probed *probed)
{
	HF_EACH (b, probed, backends) {
		const enum hf_probe_outcome outcome = parse_outcome(b->result);

		/* Skip a backend on the probing node itself if a remote one is up: its answer
		 * proves little, since firewalls that drop clients usually accept their own
		 * machine's connections. */
		if (is_drained_or_disabled(b->state) || (b->is_own && has_remote_backend(probed)))
			continue;
		if (b->needs_config && outcome != HF_OUTCOME_ANSWERED)
			continue;
		result->outcome = MAX(result->outcome, outcome);
		result->is_unconfirmed |= outcome != HF_OUTCOME_NOT_SENT && !b->is_confirmed;
		if ((outcome == HF_OUTCOME_SILENT || outcome == HF_OUTCOME_REFUSED) &&
		    hf_probe_is_counted_on(b))
			snprintf(result->rejecting, sizeof(result->rejecting), "%s", b->name);
	}
}

void hf_evidence_add_probe(struct hf_evidence_report *r, const Holdfast__ServiceState *s,
			   struct hf_probe_result result)
{
	const enum hf_probe_outcome outcome = result.outcome;
	const char *name = HF_FORMAT("%s %s port %s", s->address, s->protocol, HF_PORTS(s));
	const bool is_conclusive = hf_probe_is_conclusive(s);

	if (outcome == HF_OUTCOME_ANSWERED && result.rejecting[0] && is_conclusive)
		hf_evidence_record(&r->missing,
				   "%s: backend %s does not accept the canary's connections, as "
				   "others do; open the port in its firewall, also for the nodes",
				   name, result.rejecting);
	if (outcome == HF_OUTCOME_ANSWERED)
		return;
	if (is_conclusive && result.is_unconfirmed && result.control == HF_OUTCOME_ANSWERED)
		hf_evidence_record(
			&r->missing,
			"%s: no backend of pool %s accepts the canary's connections, as they do "
			"for "
			"another service; open the port in their firewalls, also for the nodes",
			name, s->pool);
	else if (is_conclusive && result.is_unconfirmed)
		hf_evidence_record(
			&r->unverified,
			"%s: no backend of pool %s accepts the canary's connections, but "
			"firewalls may admit only clients; try it from a client",
			name, s->pool);
	else if (is_conclusive && outcome == HF_OUTCOME_REFUSED)
		hf_evidence_record(&r->fault, "%s: no backend of pool %s accepts connections", name,
				   s->pool);
	else if (is_conclusive && outcome == HF_OUTCOME_SILENT &&
		 result.control >= HF_OUTCOME_REFUSED)
		hf_evidence_record(&r->missing, "%s: no backend of pool %s has answered a probe",
				   name, s->pool);
	else if (!is_conclusive)
		hf_evidence_record(&r->unverified, "%s, because probes test only single TCP ports",
				   name);
	else
		hf_evidence_record(&r->unverified, "%s, because %s", name,
				   outcome == HF_OUTCOME_SILENT
					   ? "routers or firewalls may drop the answers to probes"
					   : "the canary has sent no probe");
}
