// SPDX-License-Identifier: BSD-2-Clause
/* Builds the JSON description of a backend, service or node for `lbctl describe`. The text output
 * is printed from this JSON. No I/O. */
#include "lbctl/client/balance_text.h"
#include "lbctl/client/exported_vips.h"
#include "lbctl/client/override_text.h"
#include "lbctl/memory.h"
#include "lbctl/views/condition.h"
#include "lbctl/views/status.h"

#include <string.h>

#include "lbctl/client/drain_state.h"
#include "lbctl/client/merged_events.h"
#include "lbctl/message.h"
#include "lib/base/format.h"

#define NO_AGE INT64_MAX

struct description {
	json_t *object;
	const struct hf_subject *subject;
	const struct hf_status *status;
	const struct hf_problem *problem; /* the subject's worst problem; NULL: none */
	const struct hf_events *logs;
	int64_t now;
};

/* The put_*() functions omit empty values, and keep a field that is already set. */
static void put_field(struct description *d, const char *key, json_t *value)
{
	if (json_object_get(d->object, key) || (json_is_array(value) && !json_array_size(value)))
		json_decref(value);
	else
		json_object_set_new(d->object, key, value);
}

static void put_text(struct description *d, const char *key, const char *text)
{
	if (text[0])
		put_field(d, key, hf_json_sanitized(text));
}

static void put_nonzero(struct description *d, const char *key, uint64_t number)
{
	if (number)
		put_field(d, key, json_integer((json_int_t)number));
}

static void put_flag(struct description *d, const char *key, bool flag)
{
	if (flag)
		put_field(d, key, json_true());
}

static void put_age(struct description *d, int64_t ms)
{
	if (ms == NO_AGE)
		return;
	put_field(d, "since", json_integer(d->now - ms));
	put_field(d, "state_s", json_integer(ms > 0 ? ms / 1000 : 0));
}

static int64_t min_age(int64_t a, int64_t b)
{
	return a < b ? a : b;
}

static int64_t age_of_problem(const struct description *d)
{
	return d->problem && d->problem->lasted_ms ? (int64_t)d->problem->lasted_ms : NO_AGE;
}

static int64_t age_of_backend(const Holdfast__BackendState *b, int64_t now)
{
	if (b->override &&
	    (hf_backend_is(b, HF_USABLE_DRAINED) || hf_backend_is(b, HF_USABLE_DISABLED)))
		return now - (int64_t)b->override->set_at;
	return b->verdict_passed && !hf_backend_is(b, HF_USABLE_DRAINED) ? b->verdict_s * 1000LL
									 : NO_AGE;
}

static void put_backend_reason(struct description *d, const Holdfast__BackendState *b)
{
	const Holdfast__OverrideState *o = b->override;

	if (hf_backend_is(b, HF_USABLE_DOWN) || b->penalties)
		put_text(d, "reason", b->cause);
	if (hf_backend_is(b, HF_USABLE_PENDING))
		put_text(d, "reason", "it has not passed a new check yet");
	if (o) {
		put_text(d, "reason",
			 HF_FORMAT("%s by %s%s%s", o->hold[0] ? HF_OVERRIDE_KIND(o) : o->action,
				   o->author, o->reason[0] ? ": " : "", o->reason));
		put_field(d, "override", hf_json_of_message(&o->base));
		put_nonzero(d, "override_ends_s", o->seconds_left);
	} else if (hf_backend_is(b, HF_USABLE_DRAINED)) {
		put_text(d, "reason", "drained by the pool's member file");
	}
	if (b->one_active && !b->weight && hf_backend_is(b, HF_USABLE_UP))
		put_text(d, "reason", "it stands by, while another backend is active");
	if (b->backup && !b->weight && hf_backend_is(b, HF_USABLE_UP))
		put_text(d, "reason", "a backup that is not needed now");
	if (!b->checked)
		put_text(d, "reason", "not checked");
}

/* Adds what the individual nodes know about the backend. All nodes are consulted, because only some
 * of them check it and get its reports. */
static void put_backend_views(struct description *d)
{
	const struct hf_cluster *c = d->status->cluster;
	json_t *checks = json_array();
	uint64_t flows = 0, clients = 0, next_try = 0;

	HF_EACH_NODE (n, c) {
		const Holdfast__BackendState *b = hf_backend_on_node(n, d->subject->backend);

		if (!b)
			continue;
		flows += b->pins;
		clients += b->clients;
		if (b->next_try_s && (!next_try || b->next_try_s < next_try))
			next_try = b->next_try_s;
		put_text(d, "finding", b->finding);
		put_text(d, "remedy", b->remedy);
		put_flag(d, "reports", b->reports);
		put_flag(d, "on_trial", b->on_trial);
		if (b->check[0])
			HF_JSON_APPEND(checks, "{s:s, s:s, s:s*}", "node", n->name, "state",
				       b->check, "cause",
				       b->failed_checks && b->check_cause[0] ? b->check_cause
									     : NULL);
	}
	put_nonzero(d, "next_try_s", next_try);
	put_field(d, "flows", json_integer((json_int_t)flows));
	put_nonzero(d, "sticky_clients", clients);
	put_field(d, "checks", checks);
}

/* Returns the time since the backend was last logged as up, or NO_AGE. Only the logs have that time
 * after a drain or a slow start, because their end does not change the health verdict. */
static int64_t age_of_return(const struct description *d)
{
	for (uint32_t i = d->logs->count; i--;) {
		const struct hf_event *e = &d->logs->list[i];

		if (strstr(e->entry->text, " is up ") &&
		    hf_subject_is_in_log(d->subject, e->node, e->entry->text))
			return d->now - (int64_t)e->entry->at_ms;
	}
	return NO_AGE;
}

static void put_balance(struct description *d, const Holdfast__Balance *balance)
{
	HF_SCOPED char *text = NULL;

	if (!balance)
		return;
	hf_append_balance(&text, balance);
	put_text(d, "balance", text);
}

static void describe_backend(struct description *d)
{
	const Holdfast__BackendState *b = d->subject->backend;

	put_text(d, "state", b->state);
	put_backend_reason(d, b);
	put_age(d, min_age(age_of_backend(b, d->now),
			   hf_backend_is(b, HF_USABLE_UP) ? age_of_return(d) : NO_AGE));
	put_backend_views(d);
	put_text(d, "pool", b->pool);
	put_text(d, "address", b->address);
	put_field(d, "weight", json_integer(b->weight));
	put_field(d, "configured_weight", json_integer(b->configured_weight));
	put_nonzero(d, "reported_weight", b->reported_weight);
	put_balance(d, b->balance);
	put_flag(d, "backup", b->backup);
}

/* Adds the backends of the service's pool. Returns the time since the last of them changed its
 * state, by a health verdict or an override. */
static int64_t put_service_backends(struct description *d)
{
	const struct hf_node *first = hf_cluster_first_with(d->status->cluster, HF_PART_BACKENDS);
	json_t *list = json_array();
	int64_t age = NO_AGE;
	uint32_t next_try = 0;

	HF_EACH (b, first ? first->backends : NULL, backends) {
		if (strcmp(b->pool, d->subject->service->pool) != 0)
			continue;
		HF_JSON_APPEND(list, "{s:s, s:s}", "name", b->name, "state", b->state);
		age = min_age(age, age_of_backend(b, d->now));
		if (b->next_try_s && (!next_try || b->next_try_s < next_try))
			next_try = b->next_try_s;
	}
	put_nonzero(d, "next_try_s", next_try);
	put_field(d, "backends", list);
	return age;
}

/* Adds the nodes that announce the service's VIP. Returns the time since a node last announced or
 * withdrew it. */
static int64_t put_service_nodes(struct description *d)
{
	const struct hf_cluster *c = d->status->cluster;
	json_t *list = json_array();
	int64_t age = NO_AGE;
	bool is_drained = true;

	HF_EACH_NODE (n, c) {
		const Holdfast__VipState *v = hf_vip_on_node(n, d->subject->service);

		if (hf_service_is_announced_by(n, d->subject->service))
			json_array_append_new(list, json_string(n->name));
		if (!v)
			continue;
		age = min_age(age, v->since_ms);
		is_drained &= v->drained;
	}
	if (is_drained && age != NO_AGE) {
		put_text(d, "state", json_array_size(list) ? "draining" : "drained");
		put_text(d, "reason", "drained by an operator on all nodes");
	}
	put_field(d, "announced_by", list);
	return age;
}

static void describe_service(struct description *d)
{
	const Holdfast__ServiceState *s = d->subject->service;
	const int64_t age = min_age(put_service_nodes(d), put_service_backends(d));

	put_text(d, "state", hf_condition_of_problem(d->problem).name);
	put_age(d, age_of_problem(d));
	/* Fall back on the last change of backends or announcements as the start of the state,
	 * unless the service has a problem that is unrelated to both. */
	if (!d->problem || d->problem->severity == HF_MAINTENANCE || s->usable < s->total ||
	    !hf_pool_is(s->pool_state, HF_POOL_NORMAL) ||
	    d->problem->code == HOLDFAST__PROBLEM__VIP_NOT_ANNOUNCED)
		put_age(d, age);
	put_text(d, "pool", s->pool);
	put_text(d, "pool_state", s->pool_state);
	put_field(d, "usable", json_integer(s->usable));
	put_field(d, "total", json_integer(s->total));
}

/* Returns how long the node has been ready: since lbnode started, or since it began to announce
 * VIPs if that was later. */
static int64_t age_of_readiness(const struct hf_node *n)
{
	int64_t announced = -1;

	HF_EACH (v, n->lbbgp, vips)
		if (hf_vip_is(v, HF_VIP_ANNOUNCED) && v->since_ms > announced)
			announced = v->since_ms;
	return min_age((int64_t)n->lbnode->up_ms, announced < 0 ? NO_AGE : announced);
}

static void put_node_state(struct description *d, const struct hf_node *n)
{
	const Holdfast__NodeFacts *f = n->lbnode;

	put_text(d, "state", hf_condition_of_node(n, d->problem).name);
	if (!hf_node_can_query(n)) {
		put_age(d, n->since_ms);
	} else if (!f) {
		return;
	} else if (f->draining) {
		put_text(d, "reason", HF_DRAINED_BY(f));
		put_age(d, f->drain ? d->now - (int64_t)f->drain->set_at : NO_AGE);
	} else if (!f->ready) {
		put_text(d, "reason", f->why_not);
	} else if (d->problem && d->problem->severity <= HF_FAULT) {
		put_age(d, age_of_problem(d));
	} else {
		put_age(d, age_of_readiness(n));
	}
}

static void describe_node(struct description *d)
{
	const struct hf_node *n = d->subject->node;

	put_node_state(d, n);
	if (n->address.family)
		put_text(d, "address", HF_ADDRESS_STR(&n->address));
	if (n->lbnode) {
		put_text(d, "version", hf_node_version(n));
		put_text(d, "kernel", n->lbnode->kernel);
		put_field(d, "flows", json_integer((json_int_t)n->lbnode->pins));
	}
	if (n->lbbgp && hf_bgp_is_in_sync(n->lbbgp)) {
		const uint32_t established = hf_bgp_count_established(n->lbbgp);

		put_field(d, "sessions_established", json_integer(established));
		put_field(d, "sessions", json_integer((json_int_t)n->lbbgp->n_sessions));
		put_field(d, "vips_announced", json_integer(hf_vips_count_exported(n->lbbgp)));
		put_field(d, "vips", json_integer(n->lbbgp->vip_count));
	}
}

static void put_problems(struct description *d)
{
	json_t *list = json_array();
	char nodes[200];

	HF_EACH_IN (p, d->status->problems.list, d->status->problems.count) {
		if (!hf_subject_has_problem(d->subject, p))
			continue;
		hf_problem_format_nodes(p, nodes, sizeof(nodes));
		HF_JSON_APPEND(list, "{s:s, s:s, s:s++, s:s}", "code",
			       hf_problem_code_name(p->code), "severity",
			       hf_severity_name(p->severity), "text", nodes, nodes[0] ? ": " : "",
			       p->text, "remedy", p->remedy);
	}
	put_field(d, "problems", list);
}

static void put_changes(struct description *d, uint32_t max_count)
{
	struct hf_merged_events merged = { .count = 0 };
	json_t *changes = json_array();

	HF_EACH_IN (line, d->logs->list, d->logs->count)
		if (hf_subject_is_in_log(d->subject, line->node, line->entry->text))
			hf_merged_events_add(&merged, line);
	hf_merged_events_trim(&merged, max_count);
	HF_EACH_IN (event, merged.list, merged.count) {
		json_t *nodes = json_array();

		for (uint32_t i = 0; i < event->node_count; i++)
			json_array_append_new(nodes, json_string(event->nodes[i]));
		HF_JSON_APPEND(changes, "{s:I, s:o, s:s}", "at_ms", (json_int_t)event->at_ms,
			       "nodes", nodes, "text", event->text);
	}
	hf_merged_events_free(&merged);
	put_field(d, "changes", changes);
}

json_t *hf_describe(const struct hf_subject *subject, const struct hf_status *status,
		    const struct hf_events *logs, uint32_t changes, int64_t now)
{
	static void (*const by_kind[])(struct description *) = { describe_backend, describe_service,
								 describe_node };
	struct description d = {
		json_object(), subject,
		status,	       hf_subject_worst_problem(subject, &status->problems),
		logs,	       now
	};

	put_text(&d, "kind", hf_subject_kind_name(subject->kind));
	put_text(&d, "name", subject->name);
	by_kind[subject->kind](&d);
	if (d.problem) {
		put_text(&d, "reason", d.problem->text);
		put_text(&d, "remedy", d.problem->remedy);
	}
	put_problems(&d);
	put_changes(&d, changes);
	return d.object;
}
