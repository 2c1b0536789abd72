// SPDX-License-Identifier: BSD-2-Clause
/* lbctl wait: ends when the cluster, or a backend, service or node, has reached a state. */
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "lbctl/changes/canary_probes.h"
#include "lbctl/changes/change.h"
#include "lbctl/changes/probes.h"
#include "lbctl/changes/propagation.h"
#include "lbctl/client/drain_state.h"
#include "lbctl/client/exported_vips.h"
#include "lbctl/memory.h"
#include "lbctl/views/status.h"
#include "lbctl/views/subject.h"
#include "lib/base/log.h"
#include "lib/base/time.h"

#define POLL_MS 300
/* For this long after a drain, a backend's count of connections may still miss its newest ones:
 * nodes count flows once a second, and a backend lists its connections every 5 s. */
#define COUNT_DELAY_MS 6000
/* Time without packets after which a service is idle; nodes read its counters every 5 s. */
#define QUIET_MS 10000
/* Extra wait beyond --timeout for a backend to report whether it gets new connections. */
#define REPORT_TIMEOUT_MS 5000

enum goal { GOAL_FINE, GOAL_DRAINED, GOAL_UP, GOAL_DOWN, GOAL_COUNT };

static const char *const goal_names[] = { "fine", "drained", "up", "down" };

struct wait_state {
	const struct hf_context *context;
	enum goal goal;
	/* Kind of thing that is waited for; HF_SUBJECT_KINDS: the whole cluster. */
	enum hf_subject_kind kind;
	const char *name;
	/* The result of the last poll: */
	struct hf_status status;
	char *unmet;	    /* the condition that is not met yet; NULL: all are met */
	int exit_status;    /* exit status if `unmet` remains */
	bool is_final;	    /* waiting can't help, so give up at once */
	bool awaits_report; /* all that is missing is a backend's report on new connections */
	char *missed;	    /* nodes that can't be queried; NULL: none */
	char *failed_probe; /* what a probe of an unused service has found; NULL: no failure */
};

static void record_problem(struct wait_state *w, const struct hf_problem *p)
{
	char nodes[200];

	hf_problem_format_nodes(p, nodes, sizeof(nodes));
	hf_append_text(&w->unmet, "%s%s%s", nodes, nodes[0] ? ": " : "", p->text);
}

/* Returns false, and sets `unmet`, unless all live nodes have answered. A silent node may see
 * another state than the rest. */
static bool require_all_answers(struct wait_state *w, enum hf_part part)
{
	if (hf_cluster_all_answered(w->status.cluster, part))
		return true;
	hf_append_text(&w->unmet, "not all nodes answer; `lbctl status` says why");
	return false;
}

/* Returns false, and sets `unmet`, if the backend has not passed a health check since it was put
 * back in service. Its state does not show this: the only backend of a pool gets traffic even
 * before that check. */
static bool has_new_check(struct wait_state *w, const Holdfast__BackendState *b)
{
	if (!b->awaits_check)
		return true;
	hf_append_text(&w->unmet, "%s/%s has not passed a new check yet%s%s", b->pool, b->name,
		       b->failed_checks ? ": " : "", b->failed_checks ? b->check_cause : "");
	return false;
}

/* Sets `unmet` if a backend of the pool still waits for a new health check. `pool` NULL means all
 * pools. */
static void check_new_backends(struct wait_state *w, const char *pool)
{
	HF_EACH_NODE (n, w->status.cluster)
		HF_EACH (b, n->backends, backends)
			if ((!pool || strcmp(b->pool, pool) == 0) && !has_new_check(w, b))
				return;
}

static bool has_reached(const struct wait_state *w, const Holdfast__BackendState *b,
			enum hf_usable_state state)
{
	if (state == HF_USABLE_UP)
		return !b->penalties && (hf_backend_is(b, HF_USABLE_UP) ||
					 (w->goal == GOAL_FINE &&
					  (hf_backend_is(b, HF_USABLE_STARTING) || b->other_role)));
	return hf_backend_is(b, state) ||
	       (state == HF_USABLE_DRAINED &&
		(hf_backend_is(b, HF_USABLE_DISABLED) || hf_backend_is(b, HF_USABLE_REMOVED)));
}

static bool is_backend_in_state(struct wait_state *w, const struct hf_subject *s,
				enum hf_usable_state state)
{
	const struct hf_cluster *c = w->status.cluster;

	HF_EACH_NODE (n, c) {
		const Holdfast__BackendState *b = hf_backend_on_node(n, s->backend);

		if (b && state == HF_USABLE_UP && !has_new_check(w, b))
			return false;
		if (!b || has_reached(w, b, state))
			continue;
		hf_append_text(&w->unmet, "%s is %s", s->name,
			       b->penalties && state == HF_USABLE_UP &&
					       !hf_backend_is(b, HF_USABLE_DOWN)
				       ? "down for some services"
				       : b->state);
		if (hf_backend_is(b, HF_USABLE_REMOVED))
			hf_append_text(&w->unmet, " on %s", n->name);
		if (state == HF_USABLE_DRAINED)
			hf_append_text(&w->unmet, "; `lbctl drain backend %s` drains it", s->name);
		else if (hf_backend_is(b, HF_USABLE_DOWN) || b->penalties)
			hf_append_text(&w->unmet, ": %s", b->cause);
		return false;
	}
	return require_all_answers(w, HF_PART_BACKENDS);
}

/* Whether the pool's services have received only TCP packets on this node. */
static bool has_only_tcp(const struct hf_node *n, const char *pool)
{
	HF_EACH (s, n->services, services)
		if (strcmp(s->pool, pool) == 0 && strcmp(s->protocol, "tcp") != 0 && s->packets)
			return false;
	return n->services;
}

/* Returns the number of the backend's open flows. The nodes' pins (flow table entries) overstate
 * it, since they outlive their connections by timeouts.tcp_closing. So the backend's own list of
 * connections is used if it covers all flows. Otherwise the list is still a lower bound, because
 * the nodes' pins may add up to less while a node joins or leaves. */
static uint64_t count_open_flows(const struct hf_cluster *c, const Holdfast__BackendState *backend)
{
	uint64_t pins = 0, listed = 0;
	bool is_listed = true;

	HF_EACH_NODE (n, c) {
		const Holdfast__BackendState *b = hf_backend_on_node(n, backend);

		if (!b)
			continue;
		pins += b->pins;
		listed = MAX(listed, b->lists ? b->connections : 0);
		is_listed &= b->lists && !b->why_pins[0] && has_only_tcp(n, b->pool);
	}
	return is_listed ? listed : MAX(pins, listed);
}

static uint64_t count_sticky_clients(const struct hf_cluster *c,
				     const Holdfast__BackendState *backend)
{
	uint64_t clients = 0;

	HF_EACH_NODE (n, c) {
		const Holdfast__BackendState *b = hf_backend_on_node(n, backend);

		clients += b ? b->clients : 0;
	}
	return clients;
}

/* Sets `unmet` if the drained backend reports that it still gets new connections, or has not
 * reported yet. Unreachable nodes may be alive but cut off, and may still send it clients. */
static void check_new_connections(struct wait_state *w, const struct hf_subject *s)
{
	bool is_answered = false;

	HF_EACH_NODE (n, w->status.cluster) {
		const Holdfast__BackendState *b = hf_backend_on_node(n, s->backend);

		if (b && strcmp(b->gets_clients, "yes") == 0) {
			hf_append_text(&w->unmet, "%s still gets new connections; not reached: %s",
				       s->name, w->missed);
			w->awaits_report = false;
			return;
		}
		w->awaits_report |= b && strcmp(b->gets_clients, "asking") == 0;
		is_answered |= b && strcmp(b->gets_clients, "no") == 0;
	}
	w->awaits_report &= !is_answered;
	if (w->awaits_report)
		hf_append_text(&w->unmet, "%s has not said whether it still gets new connections",
			       s->name);
}

static bool has_just_left(const Holdfast__BackendState *b)
{
	if (hf_backend_is(b, HF_USABLE_REMOVED))
		return b->removed_s < COUNT_DELAY_MS / 1000;
	return b->override &&
	       llabs(hf_wall_clock() - (int64_t)b->override->set_at) < COUNT_DELAY_MS;
}

static void check_backend(struct wait_state *w, const struct hf_subject *s)
{
	static const enum hf_usable_state states[] = { HF_USABLE_UP, HF_USABLE_DRAINED,
						       HF_USABLE_UP, HF_USABLE_DOWN };
	uint64_t flows, clients;

	if (!is_backend_in_state(w, s, states[w->goal]) || w->goal != GOAL_DRAINED)
		return;
	flows = count_open_flows(w->status.cluster, s->backend);
	clients = count_sticky_clients(w->status.cluster, s->backend);
	if (clients)
		hf_append_text(&w->unmet,
			       "%s still has %lu sticky client%s, until its drain has lasted for "
			       "the pool's affinity_timeout",
			       s->name, (unsigned long)clients, clients == 1 ? "" : "s");
	else if (flows)
		hf_append_text(&w->unmet, "%s still has %lu flow%s", s->name, (unsigned long)flows,
			       flows == 1 ? "" : "s");
	else if (has_just_left(s->backend))
		hf_append_text(&w->unmet, "the last connections of %s are being counted", s->name);
	else if (w->missed)
		check_new_connections(w, s);
}

/* Whether a withdrawn VIP still gets packets through a covering route that BIRD announces. Such a
 * route is harmless if another site announces the VIP's host route, so the packet counters
 * decide. */
static bool is_reached_by_aggregate(const struct wait_state *w, const struct hf_node *n,
				    const Holdfast__VipState *v)
{
	if (!v->other_route || w->context->node)
		return false;
	HF_EACH (s, n->services, services)
		if (strcmp(s->address, v->address) == 0 && s->packets_before &&
		    s->quiet_ms < QUIET_MS)
			return true;
	return false;
}

static void check_drained_vip(struct wait_state *w, const struct hf_node *n,
			      const Holdfast__VipState *v)
{
	if (!v->drained && !n->lbbgp->drained)
		hf_append_text(&w->unmet,
			       "it is not drained on %s; `lbctl drain service %s` drains it",
			       n->name, v->address);
	else if (hf_vip_has_other_route(v))
		hf_append_text(&w->unmet, "on %s, %s; see `lbctl status`", n->name,
			       HF_OTHER_ROUTE_TEXT(v));
	else if (hf_vip_is_exported(n->lbbgp, v) || !n->lbbgp->settled || n->lbbgp->is_looking)
		hf_append_text(&w->unmet, "%s still announces it", n->name);
	else if (is_reached_by_aggregate(w, n, v))
		hf_append_text(&w->unmet, "%s still gets its packets: %s", n->name,
			       HF_OTHER_ROUTE_TEXT(v));
}

static void check_drained_service(struct wait_state *w, const struct hf_subject *s)
{
	const struct hf_cluster *c = w->status.cluster;
	const struct hf_node *first = hf_cluster_first_with(c, HF_PART_FACTS);

	for (uint32_t i = 0; i < c->count && !w->unmet; i++) {
		const struct hf_node *n = &c->nodes[i];
		const Holdfast__VipState *v = hf_vip_on_node(n, s->service);

		if (v)
			check_drained_vip(w, n, v);
	}
	if (!w->unmet && first && !first->lbnode->bgp && !hf_cluster_first_with(c, HF_PART_BGP))
		hf_append_text(&w->unmet, "single VIPs can be drained only with BGP");
	if (!w->unmet)
		require_all_answers(w, HF_PART_BGP);
}

static void check_drained_node(struct wait_state *w, const struct hf_node *n)
{
	static struct hf_daemon_query q;
	const Holdfast__NodeState *state;

	hf_query_set_node(n, &q);
	hf_query_set_drain_state_request(&q);
	hf_query_run(w->context->instance, &q, 1, HF_QUERY_TIMEOUT_MS);
	state = hf_answer_body(&q, "state");
	if (!state) {
		hf_append_text(&w->unmet, "its lbnode does not answer: %s", q.error);
		w->exit_status = HF_EXIT_UNKNOWN;
	} else if (!state->draining) {
		hf_append_text(&w->unmet, "it is in service; `lbctl drain node %s` drains it",
			       n->name);
	} else if (hf_drain_pending_step(state)) {
		hf_append_text(&w->unmet, "%s", hf_drain_pending_step(state));
	} else if (hf_drain_risk(state)) {
		hf_append_text(&w->unmet, "%s", hf_drain_risk(state));
	}
	hf_query_free_answers(&q, 1);
}

/* Whether routers are sent the service's VIP, but only by sessions that flap. */
static bool has_flapping_route(const struct hf_cluster *c, const Holdfast__ServiceState *service)
{
	bool is_exported = false;

	HF_EACH_NODE (n, c) {
		if (!hf_service_is_announced_by(n, service))
			continue;
		if (hf_vip_has_stable_session(n->lbbgp, hf_vip_on_node(n, service)))
			return false;
		is_exported = true;
	}
	return is_exported;
}

static bool has_any_node_seen_answers(const struct hf_cluster *c,
				      const Holdfast__ServiceState *wanted)
{
	HF_EACH_NODE (n, c)
		HF_EACH (s, n->services, services)
			if (s->has_answered && s->port == wanted->port &&
			    strcmp(s->address, wanted->address) == 0)
				return true;
	return false;
}

/* Probes the backends of a service that has had no answered client yet, since the status can't show
 * whether it works. Only root may send probes. A failure is only a warning, because the backends'
 * firewalls may admit clients, but not the nodes. */
static void probe_unused_service(struct wait_state *w, const Holdfast__ServiceState *service)
{
	const struct hf_node *first = hf_subjects_known_by(w->status.cluster, HF_SUBJECT_SERVICE);

	if (!w->failed_probe && !geteuid() && first->backends &&
	    !has_any_node_seen_answers(w->status.cluster, service))
		w->failed_probe = hf_probe_find_failure(w->context->instance, first, service);
}

/* The status knows of a port only after some seconds, and of a firewall only from clients. */
static void probe_backend(struct wait_state *w, const struct hf_subject *s)
{
	const struct hf_node *first = hf_subjects_known_by(w->status.cluster, HF_SUBJECT_SERVICE);

	if (!first || geteuid())
		return;
	HF_EACH (service, first->services, services)
		if (!w->unmet && strcmp(service->pool, s->backend->pool) == 0 &&
		    hf_probe_singles_out(w->context->instance, first, service, s->backend->name))
			hf_append_text(
				&w->unmet,
				"%s does not accept connections to port %u, as other backends "
				"do; start its server, and let its firewall admit the nodes",
				s->name, service->port);
}

static void check_subject(struct wait_state *w, const struct hf_subject *s)
{
	const struct hf_problem *problem = hf_subject_worst_problem(s, &w->status.problems);

	if (s->kind == HF_SUBJECT_BACKEND)
		check_backend(w, s);
	else if (w->goal == GOAL_DRAINED && s->kind == HF_SUBJECT_SERVICE)
		check_drained_service(w, s);
	else if (w->goal == GOAL_DRAINED)
		check_drained_node(w, s->node);
	if (w->goal != GOAL_FINE || w->unmet)
		return;
	if (problem)
		record_problem(w, problem);
	else if (s->kind == HF_SUBJECT_SERVICE && has_flapping_route(w->status.cluster, s->service))
		hf_append_text(&w->unmet, "all BGP sessions that announce it flap; `lbctl bgp`");
	else if (s->kind == HF_SUBJECT_SERVICE && require_all_answers(w, HF_PART_SERVICES))
		check_new_backends(w, s->service->pool);
	if (s->kind == HF_SUBJECT_SERVICE && !w->unmet)
		probe_unused_service(w, s->service);
	if (s->kind == HF_SUBJECT_BACKEND && !w->unmet && !s->backend->other_role)
		probe_backend(w, s);
}

static void check_subjects(struct wait_state *w)
{
	uint32_t count;
	HF_SCOPED struct hf_subject *subjects =
		hf_subjects_find(w->status.cluster, w->kind, w->name, &count);
	const char *kind = hf_subject_kind_name(w->kind);

	for (uint32_t i = 0; i < count && !w->unmet; i++)
		check_subject(w, &subjects[i]);
	if (count)
		return;
	w->is_final = hf_subjects_known_by(w->status.cluster, w->kind);
	w->exit_status = w->is_final ? HF_EXIT_USAGE : HF_EXIT_UNKNOWN;
	if (w->is_final)
		hf_append_text(&w->unmet, "there is no such %s; `lbctl %ss` lists them", kind,
			       kind);
	else
		hf_append_text(&w->unmet,
			       "no daemon that knows has answered; `lbctl status` says why");
}

static void poll_once(struct wait_state *w)
{
	const struct hf_status *s = &w->status;

	w->exit_status = HF_EXIT_FAILED;
	w->awaits_report = false;
	free(w->failed_probe);
	w->failed_probe = NULL;
	hf_status_collect_about(&w->status, w->context, w->kind, w->name, w->goal == GOAL_FINE);
	free(w->missed);
	w->missed = w->context->node ? NULL : hf_name_unreached_nodes(s->cluster);
	if (w->context->node && !s->cluster->count) {
		hf_append_text(&w->unmet, "there is no node %s; `lbctl nodes` lists them",
			       w->context->node);
		w->exit_status = HF_EXIT_USAGE;
		w->is_final = true;
	} else if (s->cluster->members_error[0] ||
		   (w->kind == HF_SUBJECT_KINDS && s->state > HF_STATE_DOUBTFUL)) {
		if (s->problems.count)
			record_problem(w, &s->problems.list[0]);
		else
			hf_append_text(&w->unmet, "no daemon has answered");
		w->exit_status = s->state == HF_STATE_UNKNOWN ? HF_EXIT_UNKNOWN : HF_EXIT_FAILED;
		w->is_final = s->cluster->members_failure == HF_QUERY_DENIED && geteuid();
	} else if (w->kind != HF_SUBJECT_KINDS) {
		check_subjects(w);
	} else {
		check_new_backends(w, NULL);
	}
	hf_status_free(&w->status);
}

static bool parse_goal(struct wait_state *w, char *const *args, int count)
{
	while (w->goal < GOAL_COUNT && strcmp(args[0], goal_names[w->goal]) != 0)
		w->goal++;
	w->kind = count == 3 ? hf_subject_kind_parse(args[1]) : HF_SUBJECT_KINDS;
	w->name = count == 3 ? args[2] : "cluster";
	if (w->goal == GOAL_COUNT)
		hf_error("can't wait for \"%s\"; use fine, drained, up or down", args[0]);
	else if (w->goal >= GOAL_UP && w->kind != HF_SUBJECT_BACKEND)
		hf_error("usage: lbctl wait %s backend NAME", args[0]);
	else if (w->kind == HF_SUBJECT_KINDS && (count > 1 || w->goal != GOAL_FINE))
		hf_error("usage: lbctl wait %s backend|service|node NAME", args[0]);
	else
		return true;
	return false;
}

int hf_command_wait(const struct hf_context *c)
{
	const struct hf_ms deadline = HF_MS(hf_now().ms + c->timeout_s * 1000LL);
	struct wait_state w = { .context = c };

	if (!parse_goal(&w, c->args, c->arg_count))
		return HF_EXIT_USAGE;
	poll_once(&w);
	if (w.unmet && !w.is_final && c->timeout_s && isatty(STDERR_FILENO))
		hf_notice("waiting for up to %u s: %s", c->timeout_s, w.unmet);
	while (w.unmet && !w.is_final &&
	       hf_now().ms < deadline.ms + (w.awaits_report ? REPORT_TIMEOUT_MS : 0)) {
		free(w.unmet);
		w.unmet = NULL;
		usleep(POLL_MS * 1000);
		poll_once(&w);
	}
	if (!w.unmet && w.missed && w.goal == GOAL_DRAINED && w.kind != HF_SUBJECT_NODE)
		hf_warning(
			"not reached: %s; if they are only cut off, they may not know of the drain",
			w.missed);
	if (!w.is_final && w.goal == GOAL_DRAINED && w.kind == HF_SUBJECT_NODE)
		hf_warn_of_other_route(c, w.name);
	if (!w.unmet && w.failed_probe)
		hf_warning("%s; unless firewalls keep only the nodes out, clients will fail, too",
			   w.failed_probe);
	free(w.failed_probe);
	free(w.missed);
	if (!w.unmet) {
		hf_change_report(c, true, w.name, "%s", goal_names[w.goal]);
		return HF_EXIT_OK;
	}
	if (w.is_final)
		hf_change_report(c, false, w.name, "%s", w.unmet);
	else
		hf_change_report(c, false, w.name, "not %s after %u s: %s", goal_names[w.goal],
				 c->timeout_s, w.unmet);
	free(w.unmet);
	return w.exit_status;
}
