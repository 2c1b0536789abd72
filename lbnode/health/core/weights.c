// SPDX-License-Identifier: BSD-2-Clause
/* Derives the members' states, then the pool's policy, and from both each member's weight. */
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
	return !s->weight && !hf_backend_is_spare(s) && s->state != HF_USABLE_PENDING;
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

uint32_t hf_pool_count_in_use(const struct hf_backend_status *statuses, uint32_t total)
{
	while (total && hf_backend_is_unlisted(&statuses[total - 1]))
		total--;
	return total;
}

bool hf_pool_can_lose(const struct hf_backend_status *statuses, uint32_t count, uint32_t extra_down)
{
	uint32_t candidates = 0, down = extra_down;

	for (uint32_t i = 0; i < count; i++) {
		candidates += !hf_backend_is_out_of_service(&statuses[i]);
		down += statuses[i].state == HF_USABLE_DOWN;
	}
	return 2 * down <= candidates;
}

bool hf_pool_has_failed_over(const struct hf_backend_status *statuses, uint32_t count)
{
	uint32_t failed = 0, remaining = 0;

	for (uint32_t i = 0; i < count; i++) {
		failed += statuses[i].resets_connections && !hf_backend_is_spare(&statuses[i]);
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
	       a->has_returned_from_drain == b->has_returned_from_drain &&
	       a->reported.is_known == b->reported.is_known &&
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

/* Returns how many tenths of its weight the backend's slow start allows now, and lowers
 * *next_change to the time of the next step. */
static uint32_t count_slow_start_steps(const struct hf_backend_status *s, uint32_t slow_start_ms,
				       struct hf_stamp stamp, struct hf_stamp *next_change)
{
	const uint32_t step_length = slow_start_ms / HF_STAMP_MS / SLOW_START_STEPS ?: 1;
	/* An incarnation of 0 means that the verdict has never changed. */
	const struct hf_stamp start = HF_STAMP(
		MAX(s->verdict.incarnation ? s->verdict.since.tenths : 0, s->joined_at.tenths));
	const uint32_t steps = hf_stamp_age(start, stamp).tenths / step_length + 1;

	/* A start time far in the future is ignored: the clock has been set back since. */
	if (!slow_start_ms || !start.tenths || steps >= SLOW_START_STEPS ||
	    start.tenths > stamp.tenths + 60 * HF_STAMPS_PER_SECOND)
		return SLOW_START_STEPS;
	next_change->tenths = MIN(next_change->tenths, start.tenths + steps * step_length);
	return steps;
}

/* How many of a pool's backends are up, without those that wait for a check. */
enum others_up {
	OTHERS_NONE,
	OTHERS_TOO_FEW, /* fewer than `min_backends`, and no backup */
	OTHERS_ENOUGH,
};

static enum hf_backend_reason find_reason(const struct hf_backend_status *s, enum others_up others)
{
	if (s->override.action == HF_OVERRIDE_DISABLE)
		return HF_REASON_OVERRIDE;
	if (hf_backend_is_unlisted(s))
		return HF_REASON_LIST;
	if (s->override.action == HF_OVERRIDE_DRAIN)
		return HF_REASON_OVERRIDE;
	if (s->member.is_drained)
		return HF_REASON_LIST;
	if (!hf_verdict_is_up(&s->verdict))
		return hf_verdict_awaits_first_result(&s->verdict) ? HF_REASON_ADDED
								   : HF_REASON_CHECK;
	return s->has_returned_from_drain && others == OTHERS_ENOUGH ? HF_REASON_RETURNED
								     : HF_REASON_NONE;
}

static enum hf_usable_state find_state(const struct hf_backend_status *s, enum others_up others)
{
	if (s->override.action == HF_OVERRIDE_DISABLE)
		return HF_USABLE_DISABLED;
	if (s->reason == HF_REASON_OVERRIDE || s->reason == HF_REASON_LIST)
		return hf_backend_is_unlisted(s) ? HF_USABLE_REMOVED : HF_USABLE_DRAINED;
	/* If no other backend is up, a new one counts as down, and `fail_open` decides. */
	if (hf_backend_awaits_check(s) && others != OTHERS_NONE)
		return HF_USABLE_PENDING;
	return s->reason ? HF_USABLE_DOWN : HF_USABLE_UP;
}

static void set_states(struct hf_backend_status *statuses, uint32_t count, enum others_up others)
{
	for (struct hf_backend_status *s = statuses; s < statuses + count; s++) {
		s->reason = find_reason(s, others);
		s->state = find_state(s, others);
	}
}

static enum others_up count_up(const struct hf_backend_status *statuses,
			       const struct hf_pool_members *pool)
{
	uint32_t up = 0;

	for (const struct hf_backend_status *s = statuses; s < statuses + pool->count; s++) {
		if (s->state != HF_USABLE_UP)
			continue;
		if (s->member.is_backup || ++up >= pool->config->min_backends)
			return OTHERS_ENOUGH;
	}
	return up ? OTHERS_TOO_FEW : OTHERS_NONE;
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

/* The evidence that a backend can't serve, from weakest to strongest. */
enum evidence {
	EVIDENCE_LOCAL_ONLY,	/* only this node, which may be cut off, finds it down */
	EVIDENCE_CHECK_NOT_RUN, /* the check can't be run */
	/* The backend is a Kubernetes worker whose kube-proxy is unhealthy; its forwarding rules
	 * may still work. */
	EVIDENCE_PROXY_UNHEALTHY,
	EVIDENCE_WRONG_ANSWER,
	EVIDENCE_OTHER_PORT_CLOSED, /* the check's port, which no service has */
	EVIDENCE_NO_ANSWER,
	EVIDENCE_CLOSED,
	EVIDENCE_HOST_DEAD,
};

static enum evidence evidence_of_verdict(const struct hf_backend_status *s,
					 const struct hf_config_pool *pool)
{
	const enum hf_cause_code code = s->verdict.cause.code;

	if (s->is_local_verdict)
		return EVIDENCE_LOCAL_ONLY;
	switch (hf_failure_classify(&s->verdict.cause)) {
	case HF_FAILURE_NO_PROXY:
		return EVIDENCE_PROXY_UNHEALTHY;
	case HF_FAILURE_REFUSAL:
		return pool->check.tests_no_service ? EVIDENCE_OTHER_PORT_CLOSED : EVIDENCE_CLOSED;
	case HF_FAILURE_SILENCE:
		return code == HF_CAUSE_STALLED ? EVIDENCE_WRONG_ANSWER : EVIDENCE_NO_ANSWER;
	default:
		return code == HF_CAUSE_UNABLE ? EVIDENCE_CHECK_NOT_RUN : EVIDENCE_WRONG_ANSWER;
	}
}

static enum evidence evidence_against(const struct hf_backend_status *s,
				      const struct hf_config_pool *pool)
{
	if (s->is_local_verdict || s->server.state < HF_SERVER_CLOSED)
		return evidence_of_verdict(s, pool);
	return s->server.state == HF_SERVER_CLOSED ? EVIDENCE_CLOSED : EVIDENCE_HOST_DEAD;
}

/* Which members of a pool serve. */
struct policy {
	const struct hf_config_pool *pool;
	enum hf_pool_state state;
	enum evidence min_evidence; /* against a member that is down */
	/* Members whose "down" verdict is tentative may serve. Otherwise a pool without another
	 * would reject packets, and so reset the very connections that this verdict preserves. */
	bool uses_tentative;
	const struct hf_backend_status *active; /* with `active: one`; else NULL */
	bool are_backups_spare;
};

/* Whether the member may serve, unless it is a standby or a spare backup. */
static bool is_candidate(const struct hf_backend_status *s, const struct policy *p)
{
	const enum evidence evidence = evidence_against(s, p->pool);

	/* Without preemption, the preferred backend stays active while it waits for a check, as
	 * after a change of its address. */
	if (p->uses_tentative && s->is_preferred && !p->pool->preempts &&
	    hf_backend_awaits_check(s))
		return true;
	if (s->state != HF_USABLE_DOWN)
		return hf_backend_is_up(s) && s->full_weight;
	if (p->uses_tentative && s->verdict.is_tentative)
		return true;
	if (p->state == HF_POOL_PANIC)
		return evidence <= EVIDENCE_WRONG_ANSWER || evidence == EVIDENCE_NO_ANSWER;
	return p->state == HF_POOL_FAIL_OPEN && evidence == p->min_evidence;
}

static bool serves(const struct hf_backend_status *s, const struct policy *p)
{
	return (p->active ? s == p->active : is_candidate(s, p)) &&
	       !(s->member.is_backup && p->are_backups_spare);
}

static uint32_t count_serving(const struct hf_backend_status *statuses, uint32_t count,
			      const struct policy *p, bool are_backups)
{
	uint32_t serving = 0;

	for (const struct hf_backend_status *s = statuses; s < statuses + count; s++)
		serving += s->member.is_backup == are_backups && serves(s, p);
	return serving;
}

static bool needs_backups(const struct hf_backend_status *statuses, uint32_t count,
			  const struct policy *p)
{
	return count_serving(statuses, count, p, false) < MAX(p->pool->min_backends, 1);
}

/* Decides whether members that are down serve. A backup that can take over is better. */
static void choose_pool_state(struct policy *p, const struct hf_backend_status *statuses,
			      const struct hf_pool_members *pool)
{
	uint32_t in_service = 0, down = 0;

	if (p->pool->fails_closed || (needs_backups(statuses, pool->count, p) &&
				      count_serving(statuses, pool->count, p, true)))
		return;
	for (const struct hf_backend_status *s = statuses; s < statuses + pool->count; s++) {
		in_service += !hf_backend_is_out_of_service(s);
		if (s->state == HF_USABLE_DOWN &&
		    (!down++ || evidence_against(s, p->pool) < p->min_evidence))
			p->min_evidence = evidence_against(s, p->pool);
	}
	if (down && down == in_service)
		p->state = HF_POOL_FAIL_OPEN;
	else if (is_in_panic(statuses, pool))
		p->state = HF_POOL_PANIC;
}

static struct policy choose_policy(const struct hf_backend_status *statuses,
				   const struct hf_pool_members *pool)
{
	struct policy p = { pool->config, .state = HF_POOL_NORMAL };

	choose_pool_state(&p, statuses, pool);
	p.uses_tentative =
		p.pool->has_one_active || (!count_serving(statuses, pool->count, &p, false) &&
					   !count_serving(statuses, pool->count, &p, true));
	for (const struct hf_backend_status *s = statuses; s < statuses + pool->count; s++)
		if (p.pool->has_one_active && is_candidate(s, &p) && (!p.active || s->is_preferred))
			p.active = s;
	p.are_backups_spare = !needs_backups(statuses, pool->count, &p);
	return p;
}

/* Whether the cluster finds that the backend's check runs and fails. */
static bool has_really_failed(const struct hf_backend_status *s, const struct hf_config_pool *pool)
{
	return !hf_verdict_is_up(&s->verdict) &&
	       evidence_of_verdict(s, pool) >= EVIDENCE_WRONG_ANSWER;
}

/* Whether a backend that fails its check may still be finishing its connections. One that
 * shuts down gracefully may close its port or fail its check first. As long as its machine answers,
 * no reset is needed: once the process has exited, its own kernel resets the connections. */
static bool may_be_finishing(const struct hf_backend_status *s, const struct hf_config_pool *pool)
{
	if (s->verdict.cause.code == HF_CAUSE_PORTS_CLOSED && !pool->has_one_active)
		return true;
	return s->member.is_removed && pool->role != HF_CONFIG_ROLE_PRIMARY &&
	       hf_failure_classify(&s->verdict.cause) != HF_FAILURE_SILENCE;
}

/* Whether the backend's connections must be reset. A reset can't be undone, so it needs a check
 * that has passed before, and really fails; then it applies even to a drained backend. */
static bool must_reset(const struct hf_backend_status *s, const struct hf_config_pool *pool)
{
	if (pool->on_down != HF_CONFIG_ON_DOWN_RESET || s->weight)
		return false;
	/* In an active/standby pool, only the active backend may have connections. */
	if (hf_backend_is_spare(s) || s->is_replaced_primary)
		return pool->has_one_active;
	return has_really_failed(s, pool) && !hf_verdict_awaits_first_pass(&s->verdict) &&
	       !s->verdict.is_tentative && !may_be_finishing(s, pool);
}

/* Whether a removed backend that fails its check has stopped serving UDP. It may have closed only
 * its check's port, so a refusal needs proof that its UDP ports are closed, too. Silence is enough,
 * unless they are known to be open. A server that hangs has open ports, but serves nobody. */
static bool has_removed_server_stopped(const struct hf_backend_status *s)
{
	const enum hf_failure failure = hf_failure_classify(&s->verdict.cause);

	if (failure == HF_FAILURE_REFUSAL || failure == HF_FAILURE_COMMAND)
		return s->server.udp_ports == HF_PORT_CLOSED;
	return failure == HF_FAILURE_SILENCE && (s->server.udp_ports >= HF_PORT_UNKNOWN ||
						 s->verdict.cause.code == HF_CAUSE_STALLED);
}

/* Whether the failed check of a drained or removed backend shows that it has shut down. One that
 * still answers with an HTTP status may be finishing its flows. */
static bool has_server_stopped(const struct hf_backend_status *s, const struct hf_config_pool *pool)
{
	if (s->state == HF_USABLE_REMOVED && has_removed_server_stopped(s))
		return true;
	if (hf_verdict_awaits_first_pass(&s->verdict))
		return false;
	if (s->state == HF_USABLE_DRAINED)
		return s->verdict.cause.code != HF_CAUSE_STATUS;
	return s->state == HF_USABLE_REMOVED && pool->role == HF_CONFIG_ROLE_PRIMARY;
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
		s->has_stopped =
			is_any_up && has_really_failed(s, pool) && has_server_stopped(s, pool);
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
	struct reported_sums sums;
	struct policy policy;

	/* First assume that enough backends are up. If not, fewer may wait as pending. */
	set_states(statuses, pool->count, OTHERS_ENOUGH);
	set_states(statuses, pool->count, count_up(statuses, pool));
	sums = sum_reported(statuses, pool->count);
	for (struct hf_backend_status *s = statuses; s < statuses + pool->count; s++)
		s->full_weight = compute_full_weight(s, &sums);
	policy = choose_policy(statuses, pool);
	for (struct hf_backend_status *s = statuses; s < statuses + pool->count; s++) {
		const uint32_t steps =
			s->state == HF_USABLE_UP
				? count_slow_start_steps(s, pool->config->slow_start_ms, stamp,
							 next_change)
				: SLOW_START_STEPS;

		if (steps < SLOW_START_STEPS)
			s->state = HF_USABLE_STARTING;
		s->weight =
			serves(s, &policy) ? howmany(s->full_weight * steps, SLOW_START_STEPS) : 0;
		s->drain_left = remaining_drain_time(s, drain_ms, stamp);
	}
	mark_other_roles(statuses, pool);
	return policy.state;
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
		set_states(statuses, total, OTHERS_ENOUGH);
		in_use.count += hf_fallback_select(statuses, pool);
	}
	state = compute_pool_weights(statuses, &in_use, drain_ms, stamp, next_change);
	for (struct hf_backend_status *s = statuses; s < statuses + total; s++) {
		s->resets_connections = must_reset(s, pool->config);
		s->fails_only_locally &= hf_backend_is_up(s);
	}
	mark_stopped(statuses, total, pool->config);
	return state;
}
