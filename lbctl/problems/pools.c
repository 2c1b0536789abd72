// SPDX-License-Identifier: BSD-2-Clause
/* Finds problems of pools and backends. All nodes share the verdicts on backends' health, so these
 * are taken from the first node that has answered. */
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "lbctl/problems/find.h"
#include "lbctl/client/sums.h"
#include "lbctl/memory.h"
#include "lib/base/format.h"
#include "lib/base/text.h"

#define PENDING_S 10 /* a new backend that no node could check for so long counts as down */

const char *hf_backend_remedy_text(const Holdfast__BackendState *b,
				   char out[HF_BACKEND_REMEDY_SIZE])
{
	if (hf_text_is_sentence(b->remedy))
		return b->remedy;
	snprintf(out, HF_BACKEND_REMEDY_SIZE, "on %.100s: %.200s", b->name,
		 b->remedy[0] ? b->remedy : "lbhost --doctor");
	return out;
}

/* Reports pools without any backend. `pools` is built from the backends, so such a pool is found
 * only through its services. */
static void find_empty_pools(struct hf_problems *problems, const struct hf_node *first,
			     const struct hf_pool_sum *pools, uint32_t count)
{
	HF_EACH (s, first->services, services) {
		struct hf_problem *problem;

		if (hf_find_pool_sum(pools, count, s->pool))
			continue;
		problem =
			hf_problem_add(problems, HOLDFAST__PROBLEM__POOL_WITHOUT_BACKENDS,
				       HF_OUTAGE, NULL, "lbctl services",
				       "pool %s has no backends, so none takes new flows", s->pool);
		problem->pool = s->pool;
	}
}

/* Reports a pool in which no backend takes new flows, and names the backend that went down last. */
static void report_no_serving_backend(struct hf_problems *problems,
				      const struct hf_backend_sum *backends, uint32_t count,
				      const char *pool)
{
	const Holdfast__BackendState *last = NULL;
	struct hf_problem *problem;
	bool has_drained = false; /* that is the cause then, and replicas are not to blame */

	HF_EACH_IN (b, backends, count)
		has_drained |= strcmp(b->first->pool, pool) == 0 && b->first->verdict_up &&
			       !hf_backend_is(b->first, HF_USABLE_UP);
	for (uint32_t i = 0; i < count; i++) {
		const Holdfast__BackendState *b = backends[i].best_explanation;

		if (strcmp(b->pool, pool) == 0 && hf_backend_is(b, HF_USABLE_DOWN) &&
		    !(b->other_role && has_drained) && (!last || b->verdict_s < last->verdict_s))
			last = b;
	}
	problem =
		hf_problem_add(problems, HOLDFAST__PROBLEM__POOL_WITHOUT_BACKENDS, HF_OUTAGE, NULL,
			       "lbctl backends", "pool %s: no backend takes new flows%s", pool,
			       last ? HF_FORMAT("; %s is down: %s", last->name, last->cause) : "");
	problem->pool = pool;
	problem->lasted_ms = last && last->verdict_passed ? last->verdict_s * 1000ULL : 0;
}

/* Reports a pool that fails open: so many backends are down that traffic goes to them anyway. This
 * is one problem for the pool, not one for each backend. */
static void report_fail_open(struct hf_problems *problems, const struct hf_backend_sum *backends,
			     uint32_t count, const struct hf_pool_sum *pool)
{
	const Holdfast__BackendState *first = NULL;
	uint32_t down = 0, used = 0, same_cause = 0, lasted_s = UINT32_MAX;
	struct hf_problem *problem;

	for (uint32_t i = 0; i < count; i++) {
		const Holdfast__BackendState *b = backends[i].best_explanation;

		if (strcmp(b->pool, pool->name) != 0 || !hf_backend_is(b, HF_USABLE_DOWN))
			continue;
		first = first ? first : b;
		down++;
		used += b->weight > 0;
		lasted_s = MIN(lasted_s, b->verdict_s);
		same_cause += strcmp(b->cause, first->cause) == 0;
	}
	if (!first)
		return;
	problem = hf_problem_add(
		problems, HOLDFAST__PROBLEM__BACKENDS_DOWN, HF_OUTAGE, NULL,
		HF_BACKEND_REMEDY_TEXT(first),
		"%u of %u backends are down, and traffic still goes to %s of them%s%s: %s", down,
		pool->total, used < down ? HF_FORMAT("%u", used) : "all",
		same_cause < down ? "; for example " : "", same_cause < down ? first->name : "",
		first->cause);
	problem->lasted_ms = first->verdict_passed ? lasted_s * 1000ULL : 0;
	problem->pool = pool->name;
	hf_problem_add_pool(problem, pool->name);
}

static void report_backend_down(struct hf_problems *problems, const Holdfast__BackendState *b)
{
	struct hf_problem *problem = hf_problem_add(
		problems, HOLDFAST__PROBLEM__BACKEND_DOWN, HF_FAULT, NULL,
		HF_BACKEND_REMEDY_TEXT(b), "backend %s is down%s: %s", b->name,
		hf_backend_is(b, HF_USABLE_DOWN) || !b->penalties ? "" : " for some services",
		b->cause);

	problem->lasted_ms = b->verdict_passed ? b->verdict_s * 1000ULL : 0;
	hf_problem_set_backend(problem, b);
	hf_problem_add_pool(problem, b->pool);
}

static bool is_never_checked(const Holdfast__BackendState *b)
{
	return hf_backend_is(b, HF_USABLE_PENDING) && !b->verdict_up && b->verdict_s >= PENDING_S;
}

/* Whether the backend passes the check for the primary, although another one is in use as the
 * primary. Being up is not enough, because backends count as up after a start, before their first
 * check. */
static bool is_second_primary(const Holdfast__BackendState *b)
{
	return b->one_primary && !b->weight && b->verdict_up &&
	       !hf_backend_is(b, HF_USABLE_DRAINED) && !hf_backend_is(b, HF_USABLE_DISABLED) &&
	       (b->check_passed || !b->check[0]);
}

static void report_second_primary(struct hf_problems *problems, const Holdfast__BackendState *b)
{
	struct hf_problem *problem = hf_problem_add(
		problems, HOLDFAST__PROBLEM__SEVERAL_PRIMARIES, HF_FAULT, NULL, "lbctl backends",
		"backend %s passes the check as a second primary, and gets no clients", b->name);

	problem->lasted_ms = b->verdict_passed ? b->verdict_s * 1000ULL : 0;
	hf_problem_set_backend(problem, b);
	hf_problem_add_pool(problem, b->pool);
}

void hf_find_pool_problems(struct hf_problems *problems, const struct hf_cluster *c)
{
	const struct hf_node *first = hf_cluster_first_with(c, HF_PART_BACKENDS);
	struct hf_backend_sum *backends;
	HF_SCOPED struct hf_pool_sum *pools = NULL;
	uint32_t count, pool_count;

	if (!first)
		return;
	pools = hf_sum_pools(c, &pool_count);
	backends = hf_sum_backends(c, &count);
	find_empty_pools(problems, first, pools, pool_count);
	for (uint32_t i = 0; i < pool_count; i++) {
		if (pools[i].total && !pools[i].serving)
			report_no_serving_backend(problems, backends, count, pools[i].name);
		if (!hf_pool_is(pools[i].state, HF_POOL_NORMAL))
			report_fail_open(problems, backends, count, &pools[i]);
	}
	for (uint32_t i = 0; i < count; i++)
		if (hf_backend_is(backends[i].best_explanation, HF_USABLE_DOWN) &&
		    !backends[i].best_explanation->other_role &&
		    hf_pool_is(backends[i].best_explanation->pool_state, HF_POOL_NORMAL))
			report_backend_down(problems, backends[i].best_explanation);
		else if (is_never_checked(backends[i].best_explanation))
			report_backend_down(problems, backends[i].best_explanation);
		else if (backends[i].penalised)
			report_backend_down(problems, backends[i].penalised);
		else if (is_second_primary(backends[i].best_explanation))
			report_second_primary(problems, backends[i].best_explanation);
	hf_find_unanswered_connections(problems, c, backends, count, pools, pool_count);
	hf_free_backend_sums(backends, count);
}
