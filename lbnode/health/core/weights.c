// SPDX-License-Identifier: BSD-2-Clause
/*
 * Computes the state and weight of each member (backend) of a pool; compute_pool_weights() has the
 * steps. The inputs are each member's **verdict** (the health result that the nodes agree on) and
 * its **override** (an operator's drain, disable or weight). A member **serves** if it has a
 * weight. Normally those that are up do, with these exceptions:
 *
 *     fail open   if all members are down, they serve anyway, unless the pool fails closed
 *     panic       if too many went down within HF_PANIC_WINDOW, they serve anyway
 *     backup      serves only while fewer than `min_backends` others do
 *     one active  in an active/standby pool, only one member serves
 *     fallback    a removed member that serves again, since no listed member is usable
 *
 * A member that is up without a weight is **spare**. A **pending** one was just added or undrained,
 * and waits for a check.
 */
#include "lbnode/health/core/weights.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "lbnode/health/core/fallback.h"
#include "lib/cluster/maglev.h"

#define SLOW_START_STEPS 10
/* The remaining drain time of a member that the pool's list marks as drained: it keeps its flows
 * for as long as it is listed. The value is half of HF_NEVER, so that adding a time does not
 * overflow. */
#define DRAIN_UNLIMITED HF_MS(HF_NEVER / 2)

bool hf_backend_is_unused(const struct hf_backend_status *s)
{
	return !s->weight && !s->is_spare && s->state != HF_USABLE_PENDING;
}

bool hf_backend_awaits_check(const struct hf_backend_status *s)
{
	return s->reason == HF_REASON_ADDED || s->reason == HF_REASON_RETURNED;
}

uint32_t hf_pool_count_serving(const struct hf_backend_status *statuses, uint32_t count,
			       bool are_backups)
{
	uint32_t serving = 0;

	for (uint32_t i = 0; i < count; i++)
		serving += statuses[i].weight && statuses[i].member.is_backup == are_backups;
	return serving;
}

/* Returns the number of entries without the unused removed members, which come last. */
uint32_t hf_pool_count_in_use(const struct hf_backend_status *statuses, uint32_t total)
{
	while (total && statuses[total - 1].member.is_removed && !statuses[total - 1].is_fallback)
		total--;
	return total;
}

/* Whether at most half of the members in service would be down if `extra_down` more failed. */
bool hf_pool_can_lose(const struct hf_backend_status *statuses, uint32_t count, uint32_t extra_down)
{
	uint32_t candidates = 0, down = extra_down;

	for (uint32_t i = 0; i < count; i++) {
		candidates += !hf_backend_is_out_of_service(&statuses[i]);
		down += statuses[i].state == HF_USABLE_DOWN;
	}
	return 2 * down <= candidates;
}

/* Whether a failed member has its connections reset, and at most one member is left whose
 * connections are not reset. */
bool hf_pool_has_failed_over(const struct hf_backend_status *statuses, uint32_t count)
{
	uint32_t failed = 0, remaining = 0;

	for (uint32_t i = 0; i < count; i++) {
		failed += statuses[i].resets_connections && !statuses[i].is_spare;
		remaining += !statuses[i].resets_connections;
	}
	return failed && remaining <= 1;
}

static bool is_same_verdict(const struct hf_verdict *a, const struct hf_verdict *b)
{
	return a->incarnation == b->incarnation && a->since.tenths == b->since.tenths &&
	       a->expires.tenths == b->expires.tenths && a->is_tentative == b->is_tentative &&
	       strcmp(a->cause.text, b->cause.text) == 0;
}

static bool is_same_override(const struct hf_override *a, const struct hf_override *b)
{
	return a->action == b->action && a->weight == b->weight &&
	       a->expires.tenths == b->expires.tenths && a->version == b->version &&
	       strcmp(a->target, b->target) == 0 && strcmp(a->hold, b->hold) == 0 &&
	       strcmp(a->author, b->author) == 0 && strcmp(a->reason, b->reason) == 0;
}

bool hf_backend_status_equal(const struct hf_backend_status *a, const struct hf_backend_status *b)
{
	return a->state == b->state && a->reason == b->reason && a->full_weight == b->full_weight &&
	       a->weight == b->weight && a->factor == b->factor &&
	       a->fails_only_locally == b->fails_only_locally &&
	       a->resets_connections == b->resets_connections && a->has_stopped == b->has_stopped &&
	       a->is_preferred == b->is_preferred && a->is_local_verdict == b->is_local_verdict &&
	       a->index == b->index && a->is_fallback_candidate == b->is_fallback_candidate &&
	       a->udp_ports == b->udp_ports && a->reported.is_known == b->reported.is_known &&
	       a->reported.value == b->reported.value &&
	       is_same_verdict(&a->verdict, &b->verdict) &&
	       is_same_override(&a->override, &b->override);
}

/* Returns the remaining time of the backend's drain. It is measured on the cluster's clock, so that
 * the drain ends at the same time on all nodes. */
static struct hf_ms remaining_drain_time(const struct hf_backend_status *s, uint32_t drain_ms,
					 struct hf_stamp stamp)
{
	const int64_t left = (int64_t)(s->override.set_at + drain_ms - hf_stamp_to_ms(stamp));

	if (s->reason == HF_REASON_LIST)
		return DRAIN_UNLIMITED;
	return HF_MS(s->state == HF_USABLE_DRAINED && left > 0 ? left : 0);
}

/* Returns the part of `weight` that a slow start allows now, in steps of a tenth and rounded up.
 * `stamp` is the cluster's time, in tenths of a second. During a slow start, also sets the state to
 * STARTING and lowers *next_change. */
static uint32_t apply_slow_start(struct hf_backend_status *s, uint32_t weight,
				 uint32_t slow_start_ms, struct hf_stamp stamp,
				 struct hf_stamp *next_change)
{
	uint32_t step_length = slow_start_ms * HF_STAMPS_PER_SECOND / 1000 / SLOW_START_STEPS, age,
		 steps;
	/* The slow start begins when the verdict last changed to up, or when discovery added the
	 * backend. An incarnation of 0 means that the verdict has never changed. */
	const struct hf_stamp start = HF_STAMP(
		MAX(s->verdict.incarnation ? s->verdict.since.tenths : 0, s->joined_at.tenths));

	/* A start time far in the future is ignored: the clock has been set back since. */
	if (!slow_start_ms || !start.tenths ||
	    start.tenths > stamp.tenths + 60 * HF_STAMPS_PER_SECOND)
		return weight;
	if (!step_length)
		step_length = 1;
	age = hf_stamp_age(start, stamp).tenths;
	steps = age / step_length + 1;
	if (steps >= SLOW_START_STEPS)
		return weight;
	if (start.tenths + steps * step_length < next_change->tenths)
		next_change->tenths = start.tenths + steps * step_length;
	s->state = HF_USABLE_STARTING;
	return (weight * steps + SLOW_START_STEPS - 1) / SLOW_START_STEPS;
}

/* Sets each backend's state and reason. `others_up` decides whether it can be pending. */
static void set_states(struct hf_backend_status *statuses, uint32_t count,
		       enum hf_others_up others_up)
{
	for (struct hf_backend_status *s = statuses; s < statuses + count; s++) {
		const struct hf_backend_state_inputs inputs = {
			&s->member, &s->override,  &s->verdict, s->has_returned_from_drain,
			others_up,  s->is_fallback
		};
		const struct hf_state_and_reason derived = hf_backend_derive_state(&inputs);

		s->state = derived.state;
		s->reason = derived.reason;
	}
}

static enum hf_others_up count_up(const struct hf_backend_status *statuses,
				  const struct hf_pool_members *pool)
{
	uint32_t up = 0;

	for (const struct hf_backend_status *s = statuses; s < statuses + pool->count; s++) {
		if (s->state != HF_USABLE_UP)
			continue;
		if (s->member.is_backup || ++up >= pool->config->min_backends)
			return HF_OTHERS_ENOUGH;
	}
	return up ? HF_OTHERS_TOO_FEW : HF_OTHERS_NONE;
}

/* Totals over the backends that are up, for the weights that they report in responses to health
 * checks. */
struct reported_sums {
	/* Sums of the reported and the configured weights of the backends that report more than
	 * 0. */
	uint64_t reported, configured;
	bool is_any_nonzero; /* false: all backends report 0, so the reports are ignored */
};

static struct reported_sums sum_reported(const struct hf_backend_status *statuses, uint32_t count)
{
	struct reported_sums sums = { 0 };

	for (const struct hf_backend_status *s = statuses; s < statuses + count; s++) {
		if (s->state != HF_USABLE_UP)
			continue;
		sums.is_any_nonzero |= !s->reported.is_known || s->reported.value ||
				       s->override.action == HF_OVERRIDE_WEIGHT;
		sums.reported += s->reported.value;
		sums.configured += s->reported.value ? s->member.weight : 0;
	}
	return sums;
}

/* Returns the backend's weight when it is fully up: the operator's, or else the reported one, or
 * else the configured one. Backends may report on any scale, so a configured weight is converted to
 * the scale of the others' reports. Otherwise a backend with a configured 100 would get nearly all
 * flows beside two that report 2 and 3. */
static uint32_t compute_full_weight(const struct hf_backend_status *s,
				    const struct reported_sums *sums)
{
	uint64_t scaled;

	if (s->override.action == HF_OVERRIDE_WEIGHT)
		return s->override.weight;
	if (s->reported.is_known && sums->is_any_nonzero)
		return s->reported.value;
	if (!sums->configured)
		return s->member.weight;
	scaled = (s->member.weight * sums->reported + sums->configured / 2) / sums->configured;
	return scaled > HF_MAGLEV_WEIGHT_MAX ? HF_MAGLEV_WEIGHT_MAX : scaled ? scaled : 1;
}

/* Sets each backend's full weight, and the current weight of those that are up. */
static void set_weights_of_up(struct hf_backend_status *statuses,
			      const struct hf_pool_members *pool, struct hf_stamp stamp,
			      struct hf_stamp *next_change)
{
	const struct reported_sums sums = sum_reported(statuses, pool->count);

	for (struct hf_backend_status *s = statuses; s < statuses + pool->count; s++) {
		s->full_weight = compute_full_weight(s, &sums);
		s->weight = s->state == HF_USABLE_UP ? apply_slow_start(s, s->full_weight,
									pool->config->slow_start_ms,
									stamp, next_change)
						     : 0;
	}
}

static int compare_stamps(const void *a, const void *b)
{
	uint32_t left = *(const uint32_t *)a, right = *(const uint32_t *)b;

	return (left > right) - (left < right);
}

/* Returns the greatest number of backends that went down within one HF_PANIC_WINDOW. `since` has
 * the times at which they went down, and is sorted in place. */
static uint32_t max_down_in_window(uint32_t *since, uint32_t count)
{
	uint32_t max_count = 0, first = 0;

	qsort(since, count, sizeof(*since), compare_stamps);
	for (uint32_t last = 0; last < count; last++) {
		while (since[last] - since[first] > HF_PANIC_WINDOW)
			first++;
		if (last - first + 1 > max_count)
			max_count = last - first + 1;
	}
	return max_count;
}

static bool is_in_panic(const struct hf_backend_status *statuses,
			const struct hf_pool_members *pool)
{
	uint32_t *since = calloc(pool->count + 1, sizeof(*since));
	uint32_t down = 0, candidates = 0;
	bool panics;

	for (uint32_t i = 0; since && i < pool->count; i++) {
		if (hf_backend_is_out_of_service(&statuses[i]) || statuses[i].member.is_backup)
			continue;
		candidates++;
		/* A new backend that has never passed a check did not "go down". */
		if (statuses[i].state != HF_USABLE_DOWN ||
		    hf_verdict_awaits_first_pass(&statuses[i].verdict))
			continue;
		since[down++] = statuses[i].verdict.since.tenths;
	}
	panics = since && (uint64_t)max_down_in_window(since, down) * 100 >
				  (uint64_t)candidates * pool->config->panic_threshold;
	free(since);
	return panics;
}

static bool needs_backups(const struct hf_backend_status *statuses,
			  const struct hf_pool_members *pool)
{
	const uint32_t others = hf_pool_count_serving(statuses, pool->count, false);

	return !others || others < pool->config->min_backends;
}

static enum hf_pool_state evaluate_pool_state(const struct hf_backend_status *statuses,
					      const struct hf_pool_members *pool)
{
	uint32_t candidates = 0, down = 0;

	/* A backup that can take over is better than using backends that are down. */
	if (pool->config->fails_closed ||
	    (needs_backups(statuses, pool) && hf_pool_count_serving(statuses, pool->count, true)))
		return HF_POOL_NORMAL;
	for (uint32_t i = 0; i < pool->count; i++) {
		candidates += !hf_backend_is_out_of_service(&statuses[i]);
		down += statuses[i].state == HF_USABLE_DOWN;
	}
	if (candidates && down == candidates)
		return HF_POOL_FAIL_OPEN;
	return is_in_panic(statuses, pool) ? HF_POOL_PANIC : HF_POOL_NORMAL;
}

/* The evidence that a backend is down, from weakest to strongest. */
enum down_evidence {
	EVIDENCE_LOCAL_ONLY,	/* only this node, which may be cut off, finds it down */
	EVIDENCE_CHECK_NOT_RUN, /* the check can't be run */
	/* The backend is a Kubernetes worker whose kube-proxy is unhealthy; its forwarding rules
	 * may still work. */
	EVIDENCE_PROXY_UNHEALTHY,
	EVIDENCE_FAILED,
	EVIDENCE_REFUSED, /* the backend refuses connections */
	EVIDENCE_NOT_DOWN,
};

static enum down_evidence evidence_against(const struct hf_backend_status *s)
{
	if (hf_verdict_is_up(&s->verdict))
		return EVIDENCE_NOT_DOWN;
	if (s->is_local_verdict)
		return EVIDENCE_LOCAL_ONLY;
	if (s->verdict.cause.code == HF_CAUSE_UNABLE)
		return EVIDENCE_CHECK_NOT_RUN;
	if (hf_failure_classify(&s->verdict.cause) == HF_FAILURE_NO_PROXY)
		return EVIDENCE_PROXY_UNHEALTHY;
	return hf_verdict_is_refusal(&s->verdict) ? EVIDENCE_REFUSED : EVIDENCE_FAILED;
}

/* Gives weights to backends that are down, because the pool fails open or panics. Failing open uses
 * those with the weakest evidence against them; a panic uses all that do not refuse connections. */
static void use_down_backends(struct hf_backend_status *statuses, uint32_t count,
			      enum hf_pool_state state)
{
	enum down_evidence threshold = EVIDENCE_NOT_DOWN;

	for (uint32_t i = 0; i < count; i++)
		if (statuses[i].state == HF_USABLE_DOWN &&
		    evidence_against(&statuses[i]) < threshold)
			threshold = evidence_against(&statuses[i]);
	if (state == HF_POOL_PANIC)
		threshold = EVIDENCE_FAILED;
	for (uint32_t i = 0; i < count; i++)
		if (statuses[i].state == HF_USABLE_DOWN &&
		    evidence_against(&statuses[i]) <= threshold)
			statuses[i].weight = statuses[i].full_weight;
}

/* A tentative "down" verdict is not yet certain enough to end connections. */
static bool is_tentatively_down(const struct hf_backend_status *s)
{
	return s->state == HF_USABLE_DOWN && s->verdict.is_tentative;
}

/* If no backend has a weight, uses those whose "down" verdict is only tentative. Otherwise the pool
 * would reject packets, and so reset the very connections that a tentative verdict must
 * preserve. */
static void use_tentative_if_none_serves(struct hf_backend_status *statuses, uint32_t count)
{
	for (uint32_t i = 0; i < count; i++)
		if (statuses[i].weight)
			return;
	for (struct hf_backend_status *s = statuses; s < statuses + count; s++)
		if (is_tentatively_down(s))
			s->weight = s->full_weight;
}

/* Whether the backend is a candidate for the active one of an active/standby pool. A tentative
 * "down" verdict does not disqualify it. In a pool without preemption, the preferred backend also
 * stays a candidate while it waits for a check, as after a change of its address. */
static bool may_be_active(const struct hf_backend_status *s, const struct hf_config_pool *pool)
{
	return s->weight || is_tentatively_down(s) ||
	       (s->is_preferred && !pool->preempts && hf_backend_awaits_check(s));
}

/* Leaves a weight only to the preferred candidate, or else to the first. */
static void select_one_active(struct hf_backend_status *statuses,
			      const struct hf_pool_members *pool)
{
	const struct hf_backend_status *active = NULL;
	const uint32_t count = pool->count;

	for (const struct hf_backend_status *s = statuses; s < statuses + count; s++)
		if (may_be_active(s, pool->config) && (!active || s->is_preferred))
			active = s;
	for (struct hf_backend_status *s = statuses; s < statuses + count; s++)
		if (!active || s != active)
			s->weight = 0;
		else if (!s->weight)
			s->weight = s->full_weight;
}

/* Whether the backend has passed a check before, and the cluster now finds that its check runs and
 * fails. */
static bool has_really_failed(const struct hf_backend_status *s)
{
	const enum down_evidence evidence = evidence_against(s);

	return (evidence == EVIDENCE_FAILED || evidence == EVIDENCE_REFUSED) &&
	       !hf_verdict_awaits_first_pass(&s->verdict);
}

/* Whether a removed backend that fails its check may still be finishing its connections. One that
 * shuts down gracefully may close its port or fail its check first. As long as its machine answers,
 * no reset is needed: once the process has exited, its own kernel resets the connections. */
static bool may_be_finishing(const struct hf_backend_status *s, const struct hf_config_pool *pool)
{
	return s->member.is_removed && pool->role != HF_CONFIG_ROLE_PRIMARY &&
	       hf_failure_classify(&s->verdict.cause) != HF_FAILURE_SILENCE;
}

/* Whether the backend's connections must be reset. A reset can't be undone, so it needs a check
 * that has really failed; then it applies even to a drained backend. */
static bool must_reset(const struct hf_backend_status *s, const struct hf_config_pool *pool)
{
	if (pool->on_down != HF_CONFIG_ON_DOWN_RESET || s->weight)
		return false;
	/* In an active/standby pool, only the active backend may have connections. */
	if (s->is_spare || s->is_replaced_primary)
		return pool->has_one_active;
	return has_really_failed(s) && !s->verdict.is_tentative && !may_be_finishing(s, pool);
}

/* Whether a removed backend that fails its check has stopped serving UDP. It may have closed only
 * its check's port, so a refusal needs proof that its UDP ports are closed, too. Silence is enough,
 * unless they are known to be open. A server that hangs has open ports, but serves nobody. */
static bool has_removed_server_stopped(const struct hf_backend_status *s)
{
	const enum hf_failure failure = hf_failure_classify(&s->verdict.cause);

	if (failure == HF_FAILURE_REFUSAL || failure == HF_FAILURE_COMMAND)
		return s->udp_ports == HF_UDP_PORTS_CLOSED;
	return failure == HF_FAILURE_SILENCE &&
	       (s->udp_ports >= HF_UDP_PORTS_UNKNOWN || s->verdict.cause.code == HF_CAUSE_STALLED);
}

/* Whether the failed check of a drained or removed backend shows that it has shut down. One that
 * still answers with an HTTP status may be finishing its flows. */
static bool has_server_stopped(const struct hf_backend_status *s, const struct hf_config_pool *pool)
{
	if (s->state == HF_USABLE_DRAINED)
		return s->verdict.cause.code != HF_CAUSE_STATUS;
	return s->state == HF_USABLE_REMOVED &&
	       (pool->role == HF_CONFIG_ROLE_PRIMARY || has_removed_server_stopped(s));
}

/* Sets has_stopped, which moves the UDP flows of a drained or removed backend elsewhere. Nothing is
 * marked if no backend passes the check, since the check itself may then be wrong. */
static void mark_stopped(struct hf_backend_status *statuses, uint32_t count,
			 const struct hf_config_pool *pool)
{
	bool is_any_up = false;

	for (const struct hf_backend_status *s = statuses; s < statuses + count; s++)
		is_any_up |= s->weight && hf_backend_is_up(s);
	for (struct hf_backend_status *s = statuses; s < statuses + count; s++)
		s->has_stopped = is_any_up && has_really_failed(s) && has_server_stopped(s, pool);
}

/* Sets has_other_role for backends that are down only because they lack the pool's `role` (primary
 * or replica). In a pool of replicas, only one backend can be the primary. If several fail the
 * check, nothing shows which one that is, so none is marked. */
static void mark_other_roles(struct hf_backend_status *statuses, const struct hf_pool_members *pool)
{
	uint32_t count = 0;

	for (struct hf_backend_status *s = statuses; s < statuses + pool->count; s++) {
		s->has_other_role =
			s->state == HF_USABLE_DOWN &&
			hf_failure_indicates_other_role(&s->verdict.cause, pool->config);
		count += s->has_other_role;
	}
	if (pool->config->role == HF_CONFIG_ROLE_REPLICA && count > 1)
		for (uint32_t i = 0; i < pool->count; i++)
			statuses[i].has_other_role = false;
}

/* Computes the states and weights of the first pool->count entries, which are the listed members
 * and the fallbacks in use. */
static enum hf_pool_state compute_pool_weights(struct hf_backend_status *statuses,
					       const struct hf_pool_members *pool,
					       uint32_t drain_ms, struct hf_stamp stamp,
					       struct hf_stamp *next_change)
{
	enum hf_others_up others_up;
	enum hf_pool_state state;
	bool are_backups_spare;

	/* First assume that enough backends are up. If not, fewer may wait as pending. */
	set_states(statuses, pool->count, HF_OTHERS_ENOUGH);
	others_up = count_up(statuses, pool);
	if (others_up != HF_OTHERS_ENOUGH)
		set_states(statuses, pool->count, others_up);
	for (struct hf_backend_status *s = statuses; s < statuses + pool->count; s++)
		s->drain_left = remaining_drain_time(s, drain_ms, stamp);
	set_weights_of_up(statuses, pool, stamp, next_change);
	state = evaluate_pool_state(statuses, pool);
	if (state != HF_POOL_NORMAL)
		use_down_backends(statuses, pool->count, state);
	if (pool->config->has_one_active)
		select_one_active(statuses, pool);
	else
		use_tentative_if_none_serves(statuses, pool->count);
	are_backups_spare = !needs_backups(statuses, pool);
	for (struct hf_backend_status *s = statuses; s < statuses + pool->count; s++) {
		if (s->member.is_backup && are_backups_spare)
			s->weight = 0;
		s->is_spare = !s->weight && hf_backend_is_up(s);
		s->resets_connections = must_reset(s, pool->config);
	}
	mark_other_roles(statuses, pool);
	return state;
}

enum hf_pool_state hf_pool_compute_weights(struct hf_backend_status *statuses,
					   const struct hf_pool_members *pool, uint32_t drain_ms,
					   struct hf_stamp stamp, struct hf_stamp *next_change)
{
	const uint32_t total = hf_members_total(pool);
	struct hf_pool_members in_use = *pool;
	enum hf_pool_state state;

	for (uint32_t i = 0; i < total; i++) {
		statuses[i].member = pool->member[i];
		statuses[i].index = i;
	}
	/* Fallbacks are moved in among the discovered members, and then count like listed ones. */
	if (pool->removed_count) {
		set_states(statuses, total, HF_OTHERS_ENOUGH);
		in_use.count += hf_fallback_select(statuses, pool);
	}
	state = compute_pool_weights(statuses, &in_use, drain_ms, stamp, next_change);
	for (uint32_t i = in_use.count; i < total; i++)
		statuses[i].resets_connections = must_reset(&statuses[i], pool->config);
	mark_stopped(statuses, total, pool->config);
	return state;
}
