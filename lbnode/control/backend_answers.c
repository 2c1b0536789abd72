// SPDX-License-Identifier: BSD-2-Clause
/*
 * Builds the reply to `lbctl backends`, one page at a time. Each row is a BackendState, whose
 * fields proto/control.proto describes. fill_backend() gathers a row from these sources:
 *
 * - The active health check: this node's own result, and the verdict on which all nodes agree.
 * - Passive health: whether the backend answers real clients.
 * - Traffic counters, and the reports of lbhost, the agent on the backend.
 * - Any override: a drain or weight that an operator has set.
 *
 * For a fault, hf_diagnosis_*() turns what this node has observed (`evidence`) into a cause and a
 * remedy for the operator.
 */
#include "lbnode/control/backend_answers.h"

#include <math.h>
#include <sys/param.h>

#include "lbnode/balance/balancer.h"
#include "lbnode/config/changes.h"
#include "lbnode/control/overrides.h"
#include "lbnode/dataplane/dataplane.h"
#include "lbnode/flows/flows.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/forwarding/pools_clients.h"
#include "lbnode/health/core/active.h"
#include "lbnode/health/core/factor_kv.h"
#include "lbnode/health/core/fallback.h"
#include "lbnode/homes/home_updater.h"
#include "lbnode/network/direct_monitor.h"
#include "lbnode/network/path_probes.h"
#include "lbnode/passive/core/diagnosis.h"
#include "lbnode/passive/passive.h"
#include "lbnode/plan/core/plan.h"
#include "lbnode/plan/planner.h"
#include "lib/base/time.h"

#define PAGE_ENTRIES	     1000 /* backends in a reply, at most */
#define PAGE_ENTRIES_DEFAULT 100

/* Storage for one page, static because it is too large for the stack. The reply has two lists of
 * pointers into `states`: `current` for the backends that are in their pools, and `removed` for
 * those that have left. All other arrays are indexed by row. */
static struct {
	Holdfast__BackendState states[PAGE_ENTRIES], *current[PAGE_ENTRIES], *removed[PAGE_ENTRIES];
	Holdfast__OverrideState overrides[PAGE_ENTRIES];
	Holdfast__CheckVerification verifications[PAGE_ENTRIES];
	Holdfast__Balance balances[PAGE_ENTRIES];
	char addresses[PAGE_ENTRIES][HF_ADDRESS_TEXT];
	struct hf_diagnosis causes[PAGE_ENTRIES], own_causes[PAGE_ENTRIES], findings[PAGE_ENTRIES];
} page;

/* Returns the seconds until a backend that is down is checked again, at least 1. Returns 0 if it is
 * not down. */
static uint32_t seconds_to_next_try(const struct hf_health_target *target,
				    const struct hf_backend_status *backend)
{
	if (backend->state != HF_USABLE_DOWN)
		return 0;
	return target->check.next_probe.ms > hf_now().ms
		       ? (target->check.next_probe.ms - hf_now().ms) / 1000 + 1
		       : 1;
}

/* Fills in this node's own results since a reload has added or changed the check. They show whether
 * the new check works. */
static Holdfast__CheckVerification *fill_verification(const struct hf_health_target *target,
						      uint32_t row)
{
	const struct hf_verification *verification = &target->verification;
	Holdfast__CheckVerification *to = &page.verifications[row];

	holdfast__check_verification__init(to);
	to->digest = hf_health_check_digest(target);
	to->passed = verification->state == HF_VERIFICATION_PASSED;
	to->awaited = verification->state == HF_VERIFICATION_PENDING;
	to->failures = verification->failures;
	to->cause = (char *)verification->cause.text;
	to->other_role = hf_failure_indicates_other_role(&verification->cause, target->pool);
	to->is_remote = hf_health_probes_host_only(target);
	to->fall = target->rules.fall;
	to->timeout_ms = target->rules.timeout;
	return to;
}

/* Fills in the backend's verdict and this node's own health check, in entry `row` of the page. Only
 * some nodes check each backend (`is_checked_here`). */
static void fill_health_check(const struct hf_backend_answers_deps *deps,
			      const struct hf_config_pool *pool,
			      const struct hf_backend_status *backend,
			      const struct hf_evidence *evidence, uint32_t row)
{
	Holdfast__BackendState *to = &page.states[row];
	const struct hf_health_target *target = hf_health_find_target(deps->health, backend->key);
	struct hf_stamp stamp = hf_shared_stamp(deps->shared, hf_now());

	to->checked = target && pool->check.type;
	to->tunnelled = to->checked && pool->check.through == HF_CONFIG_THROUGH_TUNNEL;
	if (!target)
		return;
	if (to->checked) {
		to->verification = fill_verification(target, row);
		to->verification->is_other_node = hf_evidence_is_other_node(evidence);
	}
	to->awaits_check = hf_backend_awaits_check(backend) || target->pending.reason;
	to->verdict_up = hf_verdict_is_up(&backend->verdict);
	/* `verdict_passed` means that a verdict was ever issued. Each verdict raises the
	 * incarnation above 0. */
	to->verdict_passed = backend->verdict.incarnation;
	if (to->verdict_passed)
		to->verdict_s =
			hf_stamp_age(hf_verdict_start_time(&backend->verdict), stamp).tenths /
			HF_STAMPS_PER_SECOND;
	to->cause = (char *)backend->verdict.cause.text;
	/* Explain why the backend is down, unless that is expected: a standby in a pool of
	 * primaries, for example. If this node's own check fails too, use the cause of that
	 * failure. */
	if (!to->verdict_up && !backend->has_other_role) {
		hf_diagnosis_explain(&page.causes[row],
				     target->is_checked_here && !hf_rise_fall_is_up(&target->check)
					     ? &target->cause
					     : &backend->verdict.cause,
				     NULL, pool, evidence);
		to->cause = page.causes[row].text;
		to->remedy = target->is_checked_here && target->check.state == HF_RISE_FALL_RISING
				     ? "Wait: its checks pass again."
				     : page.causes[row].remedy;
	}
	/* The remaining fields describe this node's own check. */
	if (!target->is_checked_here)
		return;
	to->check = (char *)hf_rise_fall_state_name(target->check.state);
	to->check_passed = target->has_passed && !hf_health_probes_host_only(target);
	to->check_cause = (char *)target->cause.text;
	if (target->check.failures) {
		hf_diagnosis_explain(&page.own_causes[row], &target->cause, NULL, pool, evidence);
		to->check_cause = page.own_causes[row].text;
		if (!to->remedy[0] && !hf_rise_fall_is_up(&target->check))
			to->remedy = page.own_causes[row].remedy;
	}
	to->failed_checks = target->check.failures;
	to->dissents = hf_health_disagrees_with_verdict(target, &backend->verdict, stamp);
	to->next_try_s = seconds_to_next_try(target, backend);
}

/* Fills in how many recent connections the backend has answered, and the finding, if any: a fault
 * that harms its clients. Not called for pools with `passive: off`. */
static void fill_passive_health(const struct hf_flows *flows, const struct hf_config_pool *pool,
				uint16_t id, const struct hf_evidence *evidence, uint32_t row)
{
	Holdfast__BackendState *to = &page.states[row];
	const struct hf_answer_rate *stats = &flows->answer_rates.backend[id];
	const struct hf_outlier_finding finding = hf_outlier_detect(evidence);
	const struct hf_service_report *service = hf_report_find(evidence->report, &finding.key);

	/* The sums cover the last two counting intervals. The data plane tracks answers only for
	 * connections with a pin (flow table entry), so the answers of the others are estimated. */
	if (evidence->pool_connections.begun) {
		to->begun = stats->last_two.begun + stats->last_two.unpinned;
		to->answered =
			stats->last_two.answered + hf_answer_rate_estimate(stats, &stats->last_two);
		to->unanswered = flows->sweeper.last.unanswered[id];
	}
	/* A backend without weight gets no new clients, so a finding would not matter. */
	if (!finding.harm || !to->weight)
		return;
	hf_diagnosis_of_finding(&page.findings[row], &finding, pool, evidence);
	to->mute = finding.harm >= HF_HARM_CERTAIN;
	to->finding = page.findings[row].text;
	to->finding_s = service ? service->failing_s : 0;
	to->remedy = page.findings[row].remedy;
}

/* Fills in the backend's penalties. Passive health imposes a penalty to eject a backend from one
 * service. If there are several, one example supplies the cause and the times. */
static void fill_penalty(const struct hf_backend_answers_deps *deps,
			 const struct hf_plan_pool *pool, const struct hf_backend_status *backend,
			 const struct hf_evidence *evidence, uint32_t row)
{
	const struct hf_penalty_summary penalties =
		hf_passive_penalty_summary(deps->passive, pool, backend);
	const struct hf_stamp stamp = hf_shared_stamp(deps->shared, hf_now());
	const struct hf_penalty *penalty = penalties.example;
	Holdfast__BackendState *to = &page.states[row];
	struct hf_cause cause;

	to->penalty_undone = penalties.was_undone;
	to->port_closed = penalties.has_closed_port;
	if (!penalty)
		return;
	cause = hf_penalty_cause(penalty);
	hf_diagnosis_explain(&page.causes[row], &cause, &penalty->finding, pool->config, evidence);
	to->penalties = penalties.count;
	to->cause = page.causes[row].text;
	to->remedy = page.causes[row].remedy;
	to->weight = penalties.weight;
	if (penalties.keeps_clients) {
		to->mute = true;
		to->finding = to->cause;
	}
	to->on_trial = penalty->state == HF_PENALTY_HALF_OPEN;
	to->verdict_passed = true;
	to->verdict_s = hf_stamp_age(penalty->started_at, stamp).tenths / HF_STAMPS_PER_SECOND;
	if (!to->on_trial && !penalty->finding.is_port_closed)
		to->next_try_s = hf_stamp_age(stamp, hf_penalty_next_half_open(penalty)).tenths /
					 HF_STAMPS_PER_SECOND +
				 1;
	/* Show the backend as down only if it is ejected from all services of its pool. */
	if (!penalties.is_down)
		return;
	to->state = (char *)hf_usable_state_name(HF_USABLE_DOWN);
	to->verdict_up = false;
}

/* Fills in the backend's counters and connections, and whether this node can reach it. */
static void fill_traffic(const struct hf_backend_answers_deps *deps, uint16_t id,
			 Holdfast__BackendState *to)
{
	const struct hf_traffic traffic = hf_dataplane_backend_traffic(deps->dataplane, id);
	const struct hf_agent_state *host = hf_home_updater_agent(deps->home_updater, id);

	to->pins = hf_home_updater_count_flows(deps->home_updater, id);
	/* Whether the backend's lbhost can list its open connections, and how many it has
	 * listed. */
	to->lists = host->sends_lists;
	to->connections = host->connections;
	/* At risk: the backend may have connections that this node can route, but a new node could
	 * not. */
	to->at_risk = hf_home_updater_is_at_risk(deps->home_updater, id,
						 hf_path_probes_has_replied(deps->path_probes, id));
	/* Whether lbhost sends back the packets for which the backend has no socket. */
	to->returns = host->return_support;
	to->lbhost_older = hf_agent_is_older_than(host, HF_LBHOST_VERSION, hf_now());
	to->lbhost_unsupported = hf_agent_is_older_than(host, HF_LBHOST_VERSION_MIN, hf_now());
	to->packets = traffic.packets;
	to->bytes = traffic.bytes;
	to->flows = traffic.flows;
	to->learnt_mtu = hf_forwarding_path_mtu(deps->forwarding, id);
	/* A backend without weight and without flows gets no packets and has no next hop, so it
	 * does not count as unreachable. */
	to->unreached = (to->weight || hf_home_updater_has_flows(deps->home_updater, id)) &&
			!hf_forwarding_reaches(deps->forwarding, id);
	to->answers_pings = hf_path_probes_has_replied(deps->path_probes, id);
}

/* Fills in whether a drained or disabled backend still gets new connections, according to its
 * lbhost. This matters only while a node is missing from the cluster: that node may be cut off from
 * the gossip, know nothing of the drain, and still use the backend. */
static void fill_clients_after_drain(const struct hf_backend_answers_deps *deps,
				     const struct hf_backend_status *backend,
				     Holdfast__BackendState *to)
{
	static char *const labels[] = { [HF_ARRIVALS_UNKNOWN] = "",
					[HF_ARRIVALS_REQUESTED] = "asking",
					[HF_ARRIVALS_SEEN] = "yes",
					[HF_ARRIVALS_NONE] = "no" };

	if (hf_backend_is_out_of_service(backend) && hf_changes_is_peer_unreachable(deps->changes))
		to->gets_clients = labels[hf_passive_query_arrivals(deps->passive, backend)];
}

static Holdfast__Balance *fill_balance(const struct hf_backend_answers_deps *deps,
				       const struct hf_config_pool *pool,
				       const struct hf_backend_status *backend, uint32_t row)
{
	const struct hf_balance_state state = hf_balancer_state(deps->balancer, pool, backend);
	const double load = state.load * (pool->balance == HF_CONFIG_BALANCE_CPU ? 100 : 1);
	Holdfast__Balance *to = &page.balances[row];

	holdfast__balance__init(to);
	to->metric = (char *)hf_config_balance_name(pool->balance);
	to->has_load = state.has_load;
	to->load = state.has_load ? lround(fmin(load, UINT32_MAX)) : 0;
	to->factor_percent = lround(100.0 * backend->factor / HF_FACTOR_ONE);
	to->reason = (char *)state.reason;
	to->text = (char *)state.text;
	return to;
}

/* Fills in entry `row` of the page. */
static void fill_backend(const struct hf_backend_answers_deps *deps,
			 const struct hf_plan_pool *pool, const struct hf_backend_status *backend,
			 uint32_t row)
{
	Holdfast__BackendState *to = &page.states[row];
	uint16_t id = hf_backends_id(deps->backends, backend->member.identity);
	const struct hf_evidence evidence = hf_passive_evidence(deps->passive, backend);

	holdfast__backend_state__init(to);
	to->pool = (char *)pool->config->name;
	to->name = (char *)backend->member.name;
	to->address = (char *)hf_address_format(&backend->member.address, page.addresses[row]);
	to->state = (char *)hf_usable_state_name(backend->state);
	to->weight = backend->weight;
	to->configured_weight = backend->member.weight;
	to->one_active = pool->config->has_one_active;
	to->preferred = backend->is_preferred &&
			hf_active_is_explicit(hf_shared_store(deps->shared), pool->config);
	to->one_primary = pool->config->role == HF_CONFIG_ROLE_PRIMARY;
	to->other_role = backend->has_other_role;
	to->fallback = backend->is_fallback;
	to->may_fall_back = hf_fallback_can_serve(backend);
	if (backend->member.is_removed)
		to->removed_s = (hf_now().ms - backend->member.removal.removed_at.ms) / 1000;
	to->backup = backend->member.is_backup;
	to->is_listed_as_drained = backend->member.is_drained;
	to->reported_weight = backend->reported.value;
	/* Whether lbhost currently sends health reports: it offers a port, and no error is
	 * known. */
	to->reports = evidence.had_lbhost &&
		      hf_home_updater_agent(deps->home_updater, id)->list_port &&
		      !evidence.report_error;
	to->pool_state = (char *)hf_pool_state_name(pool->state);
	to->encapsulation = (char *)hf_config_encapsulation_name(backend->member.encapsulation);
	to->endpoint = backend->member.identity;
	to->is_own = hf_forwarding_is_own_backend(deps->forwarding, id);
	to->off_link = hf_forwarding_is_off_link(deps->forwarding, id);
	to->answers_arp = backend->member.encapsulation == HF_CONFIG_DIRECT &&
			  deps->direct_monitor->backend[id].vip_reply_rounds_left;
	fill_traffic(deps, id, to);
	to->clients =
		hf_pools_client_share(hf_forwarding_pools(deps->forwarding), pool->config, id);
	/* `why_pins` says why the backend's new TCP flows need flow table entries. */
	if (backend->member.encapsulation == HF_CONFIG_DIRECT)
		to->why_pins = "its encapsulation is none";
	else if (id != HF_NO_BACKEND)
		to->why_pins = (char *)hf_pools_pin_reason(hf_forwarding_pools(deps->forwarding),
							   pool->config, id);
	/* A pool that `settles` needs fewer such entries, because it can fetch each backend's
	 * connections from lbhost. Report why that fetch fails. */
	if (id != HF_NO_BACKEND && pool->config->settles)
		to->list_error = (char *)hf_home_updater_list_error(deps->home_updater, id);
	if (pool->config->passive != HF_CONFIG_PASSIVE_OFF)
		fill_passive_health(deps->flows, pool->config, id, &evidence, row);
	fill_health_check(deps, pool->config, backend, &evidence, row);
	to->check_suspended = to->tunnelled && id == HF_NO_BACKEND;
	/* Penalties matter only for a backend that can serve. A removed one serves only as a
	 * fallback, when no current backend can. */
	if (!backend->member.is_removed || backend->is_fallback)
		fill_penalty(deps, pool, backend, &evidence, row);
	fill_clients_after_drain(deps, backend, to);
	if (pool->config->balance)
		to->balance = fill_balance(deps, pool->config, backend, row);
	if (backend->override.action == HF_OVERRIDE_NONE)
		return;
	holdfast__override_state__init(&page.overrides[row]);
	hf_overrides_fill(hf_planner_plan(deps->planner), deps->health, deps->shared,
			  &backend->override, &page.overrides[row]);
	to->override = &page.overrides[row];
}

/* A request, and its progress through the backends of all pools. */
struct selection {
	const Holdfast__BackendsAsk *request;
	struct hf_address address; /* request->backend, if that is an address */
	uint32_t page_size, index;
};

static bool is_selected(const struct selection *s, const struct hf_pool_member *member)
{
	return !s->request->backend[0] || strcmp(s->request->backend, member->name) == 0 ||
	       hf_address_equal(&s->address, &member->address);
}

/* Adds the pool's selected backends to the page, as far as they fit. */
static void add_pool(const struct hf_backend_answers_deps *deps, const struct hf_plan_pool *pool,
		     struct selection *s, Holdfast__Backends *body)
{
	const Holdfast__BackendsAsk *request = s->request;
	const uint32_t first = s->index, first_row = body->n_backends + body->n_removed;

	s->index += hf_plan_total_backends(pool);
	if (!hf_answer_includes_pool(request->pools, request->n_pools, pool->config->name))
		return;
	for (uint32_t at = MAX(first, request->from);
	     at < s->index && body->n_backends + body->n_removed < s->page_size; at++) {
		const uint32_t row = body->n_backends + body->n_removed, i = at - first;
		const struct hf_backend_status *backend = &pool->backends[i];

		if (!is_selected(s, &backend->member))
			continue;
		/* Removed backends follow the current ones. They are shown while they have flows or
		 * serve as fallbacks. */
		if (i < pool->backend_count)
			page.current[body->n_backends++] = &page.states[row];
		else if (hf_health_needs_removed(deps->health, pool->config->name, &backend->member,
						 hf_now()))
			page.removed[body->n_removed++] = &page.states[row];
		else
			continue;
		if (row == first_row)
			hf_passive_select_pool(deps->passive, pool);
		fill_backend(deps, pool, backend, row);
		body->next = at + 1;
	}
}

bool hf_answer_backends(const struct hf_backend_answers_deps *deps,
			const Holdfast__BackendsAsk *request, struct hf_connection *to)
{
	Holdfast__Backends body = HOLDFAST__BACKENDS__INIT;
	const struct hf_health_summary *counters = hf_health_summary(deps->health);
	const struct hf_plan *plan = hf_planner_plan(deps->planner);
	struct selection selection = {
		.request = request,
		.page_size = MIN(request->page_size ?: PAGE_ENTRIES_DEFAULT, PAGE_ENTRIES),
	};

	if (hf_address_parse(request->backend, &selection.address) < 0)
		selection.address.family = 0;
	for (uint32_t i = 0; i < plan->config->pool_count; i++)
		add_pool(deps, &plan->pools[i], &selection, &body);
	body.backends = page.current;
	body.removed = page.removed;
	/* `next` is the index at which the next page starts, or 0 after the last page. */
	if (body.n_backends + body.n_removed < selection.page_size || body.next == selection.index)
		body.next = 0;
	body.probes = counters->probes;
	body.failures = counters->failures;
	body.unable = counters->not_run;
	body.opinions = counters->votes;
	body.verdicts = counters->verdicts;
	body.plans = hf_planner_generation(deps->planner);
	return hf_connection_send(to, HF_ANSWER(BACKENDS, backends, &body)) == 0;
}
