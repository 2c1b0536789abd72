// SPDX-License-Identifier: BSD-2-Clause
/*
 * A canary is the node that gets a new configuration first. It fails as soon as the cluster has a
 * new fault. It passes after WATCH_MS if the results of its health checks and probes
 * (canary_evidence.h) are good. If results are missing, lbctl waits a little longer for them.
 */
#include "lbctl/changes/canary.h"

#include <sys/param.h>
#include <unistd.h>

#include "lbctl/changes/canary_probes.h"
#include "lbctl/changes/change.h"
#include "lbctl/memory.h"
#include "lib/base/log.h"
#include "lib/base/time.h"

#define WATCH_MS 10000
/* How long to wait for missing results of health checks and probes. Checks with a long timeout
 * extend the wait. */
#define EVIDENCE_TIMEOUT_MS 20000
#define POLL_MS		    1000
/* Time allowed for a probe to start, and for one poll of the cluster. */
#define MARGIN_MS 4000

struct canary_watch {
	const struct hf_context *context;
	const struct hf_node *canary;
	const struct hf_status *before;
	struct hf_canary_probes probes;
	struct hf_evidence_report report; /* result of the last poll */
};

/* Whether the cluster had the problem before, or it is expected while the canary's configuration
 * differs from the others'. */
static bool is_expected(const struct hf_problems *before, const struct hf_problem *p)
{
	for (uint32_t i = 0; i < before->count; i++)
		if (hf_problem_is_same(&before->list[i], p))
			return true;
	return p->code == HOLDFAST__PROBLEM__CONFIGS_DIFFER ||
	       p->code == HOLDFAST__PROBLEM__TABLES_DIFFER ||
	       p->code == HOLDFAST__PROBLEM__OWNERS_DIFFER ||
	       p->code == HOLDFAST__PROBLEM__KEYS_DIFFER;
}

static bool has_answered(const struct hf_node *n)
{
	return n && n->services && n->backends;
}

static bool is_same_config(const struct hf_node *a, const struct hf_node *b)
{
	return a->lbnode && b->lbnode && a->lbnode->config == b->lbnode->config;
}

/* Returns the node whose state from before the reload is compared with the canary's state `now`.
 * That is normally the canary itself. If the canary already had the new configuration, as after an
 * interrupted command, it is a node that had another configuration. */
static const struct hf_node *find_baseline(const struct canary_watch *w, const struct hf_node *now)
{
	const struct hf_node *old_self = hf_cluster_node(w->before->cluster, w->canary->name);

	if (!old_self || !now || !is_same_config(old_self, now))
		return old_self;
	HF_EACH_NODE (other, w->before->cluster)
		if (has_answered(other) && other->lbnode && !other->lbnode->draining &&
		    !is_same_config(other, now))
			return other;
	return old_self;
}

/* Whether the problem is about backends that are other nodes, and fail only until they get the
 * change. */
static bool ends_with_change(const struct canary_watch *w, const struct hf_cluster *cluster,
			     const struct hf_problem *p)
{
	const struct hf_node *now = hf_cluster_node(cluster, w->canary->name);
	const struct hf_node *before = find_baseline(w, now);

	return (p->code == HOLDFAST__PROBLEM__BACKEND_DOWN ||
		p->code == HOLDFAST__PROBLEM__BACKENDS_DOWN ||
		p->code == HOLDFAST__PROBLEM__POOL_WITHOUT_BACKENDS) &&
	       has_answered(before) && has_answered(now) &&
	       hf_evidence_is_down_until_changed(before, now, p->pool, p->backend);
}

static const struct hf_problem *find_new_fault(const struct canary_watch *w,
					       const struct hf_status *now)
{
	HF_EACH_IN (p, now->problems.list, now->problems.count)
		if (p->severity <= HF_FAULT && !is_expected(&w->before->problems, p) &&
		    !ends_with_change(w, now->cluster, p))
			return p;
	return NULL;
}

static void collect_evidence(struct canary_watch *w, const struct hf_cluster *cluster)
{
	const struct hf_node *now = hf_cluster_node(cluster, w->canary->name);
	const struct hf_node *before = find_baseline(w, now);

	if (!has_answered(before) || !has_answered(now)) {
		hf_evidence_record(&w->report.missing,
				   "its lbnode has not listed its services and backends");
		return;
	}
	hf_evidence_add_checks(&w->report, before, now);
	w->probes.cluster = cluster;
	hf_canary_probe(&w->probes, w->context->instance, before, now, &w->report);
}

/* Rebuilds w->report. Returns true if the cluster has a new fault, and puts that in the report. */
static bool poll_cluster(struct canary_watch *w)
{
	const struct hf_problem *fault;
	struct hf_status now;

	hf_evidence_report_free(&w->report);
	hf_status_collect(&now, w->context);
	fault = find_new_fault(w, &now);
	if (fault)
		hf_evidence_record(&w->report.fault, "%s", fault->text);
	else
		collect_evidence(w, now.cluster);
	hf_status_free(&now);
	return fault != NULL;
}

/* Postpones the canary's automatic rollback: another reload with the same change ID restarts its
 * timer. Returns true on success. */
static bool renew_timer(const struct canary_watch *w, int64_t *deadline_ms)
{
	static struct hf_daemon_query q;
	const int64_t sent_ms = hf_now().ms;
	Holdfast__Reload reload = HOLDFAST__RELOAD__INIT;
	bool is_renewed;

	if (sent_ms >= *deadline_ms)
		return false;
	reload.change = w->context->change_id;
	reload.confirm_s = HF_CANARY_CONFIRM_S;
	reload.is_canary = true;
	hf_query_set_node(w->canary, &q);
	hf_query_set_lbnode_request(&q, "reload", &reload.base);
	is_renewed = !hf_change_request(w->context, &q);
	hf_query_free_answers(&q, 1);
	if (is_renewed)
		*deadline_ms = sent_ms + HF_CANARY_CONFIRM_S * 1000 - HF_CHANGE_TIMEOUT_MS;
	return is_renewed;
}

/* Whether the canary has been watched long enough. A missing result is awaited for at least two
 * check timeouts, because a periodic probe may replace one that is under way. */
static bool is_decided(const struct hf_evidence_report *report, int64_t elapsed_ms)
{
	if (report->fault || !report->missing)
		return elapsed_ms >= WATCH_MS;
	return elapsed_ms >= MAX(EVIDENCE_TIMEOUT_MS, 2 * (int64_t)report->timeout_ms + MARGIN_MS);
}

static void watch_cluster(struct canary_watch *w, int64_t *deadline_ms)
{
	const int64_t start = hf_now().ms;
	bool is_extended = false;

	for (;;) {
		const int64_t remaining_ms = start + WATCH_MS - hf_now().ms;

		usleep(1000 * (remaining_ms > 0 ? MIN(remaining_ms, POLL_MS) : POLL_MS));
		if (poll_cluster(w) || is_decided(&w->report, hf_now().ms - start))
			return;
		if (!is_extended && w->report.missing && hf_now().ms - start >= WATCH_MS) {
			hf_notice("waiting for evidence: %s", w->report.missing);
			is_extended = true;
		}
		if (hf_now().ms + MARGIN_MS >= *deadline_ms && !renew_timer(w, deadline_ms))
			return;
	}
}

char *hf_canary_watch(const struct hf_context *context, const struct hf_node *canary,
		      const struct hf_status *before, int64_t *deadline_ms)
{
	struct canary_watch w = { context, canary, .before = before };
	char *reason = NULL;

	hf_notice("%s has reloaded; watching the cluster for %d s", canary->name, WATCH_MS / 1000);
	watch_cluster(&w, deadline_ms);
	if (w.report.fault)
		hf_append_text(&reason, "new problem: %s", w.report.fault);
	else if (w.report.missing)
		hf_append_text(&reason, "evidence is missing: %s", w.report.missing);
	else if (w.report.unverified)
		hf_warning("not verified: %s", w.report.unverified);
	hf_evidence_report_free(&w.report);
	free(w.probes.results);
	return reason;
}
