// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/views/condition.h"

#include "lbctl/client/backend_text.h"
#include "lbctl/client/exported_vips.h"
#include "lbctl/views/subject.h"

#define CONDITION(name, grade, problem) ((struct hf_condition){ name, HF_GRADE_##grade, problem })

const char *hf_grade_name(enum hf_grade grade)
{
	static const char *const names[] = { "bad", "doubtful", "planned", "neutral", "good" };

	return names[grade];
}

struct hf_condition hf_condition_of_problem(const struct hf_problem *p)
{
	if (!p)
		return CONDITION("fine", GOOD, NULL);
	if (p->severity <= HF_FAULT)
		return CONDITION(p->severity == HF_OUTAGE ? "outage" : "degraded", BAD, p);
	return p->severity == HF_MAINTENANCE ? CONDITION("maintenance", PLANNED, p)
					     : CONDITION("doubtful", DOUBTFUL, p);
}

struct hf_condition hf_condition_of_node(const struct hf_node *n, const struct hf_problem *p)
{
	struct hf_condition c = hf_condition_of_problem(p);

	if (!hf_node_can_query(n))
		return (struct hf_condition){ hf_node_liveness_name(n->liveness),
					      p ? c.grade : HF_GRADE_BAD, p };
	if (!n->lbnode)
		return CONDITION("silent", BAD, p);
	if (n->lbnode->draining)
		return (struct hf_condition){ "drained", p ? c.grade : HF_GRADE_PLANNED, p };
	if (!n->lbnode->ready)
		return CONDITION("not ready", BAD, p);
	if (!p || p->severity == HF_MAINTENANCE)
		c.name = "ready";
	return c;
}

/* Returns an outage that names no pool, service or VIP, such as a node's. It may harm any. */
static const struct hf_problem *find_general_outage(const struct hf_problems *problems)
{
	HF_EACH_IN (p, problems->list, problems->count) {
		if (p->severity != HF_OUTAGE)
			break;
		if (!p->pool && !p->service_count && !p->vip)
			return p;
	}
	return NULL;
}

struct hf_condition hf_condition_of_service(const Holdfast__ServiceState *service,
					    const struct hf_pool_sum *pool,
					    const struct hf_problems *problems)
{
	const struct hf_subject s = { .kind = HF_SUBJECT_SERVICE, .service = service };
	const struct hf_problem *own = hf_subject_first_problem(&s, problems);
	const struct hf_problem *general = find_general_outage(problems);

	if (!own && general)
		return CONDITION("doubtful", DOUBTFUL, general);
	if (!own && !(pool && pool->checked))
		return CONDITION("not checked", NEUTRAL, NULL);
	return hf_condition_of_problem(own);
}

struct hf_condition hf_condition_of_pool(const struct hf_pool_sum *pool,
					 const struct hf_problems *problems)
{
	HF_EACH_IN (p, problems->list, problems->count)
		if (hf_problem_is_in_pool(p, pool->name))
			return hf_condition_of_problem(p);
	return pool->checked ? hf_condition_of_problem(NULL)
			     : CONDITION("not checked", NEUTRAL, NULL);
}

/* Of its pool's problems, only the silence of all backends says something about each. */
static const struct hf_problem *find_backend_problem(const Holdfast__BackendState *b,
						     const struct hf_problems *problems)
{
	const struct hf_subject s = { .kind = HF_SUBJECT_BACKEND, .backend = b };

	HF_EACH_IN (p, problems->list, problems->count)
		if ((p->backend ||
		     (p->code == HOLDFAST__PROBLEM__POOL_NOT_ANSWERING && b->weight)) &&
		    hf_subject_has_problem(&s, p))
			return p;
	return NULL;
}

struct hf_condition hf_condition_of_backend(const struct hf_backend_sum *sum,
					    const struct hf_problems *problems)
{
	const Holdfast__BackendState *b = sum->first;
	const bool is_drained = hf_backend_is(b, HF_USABLE_DRAINED);
	const struct hf_problem *p;

	if (hf_backend_hidden_fault(sum))
		return CONDITION(is_drained ? "drained, down" : "disabled, down", BAD, NULL);
	if (is_drained || hf_backend_is(b, HF_USABLE_DISABLED))
		return CONDITION(b->state, PLANNED, NULL);
	if (b->other_role)
		return CONDITION("other role", NEUTRAL, NULL);
	if (hf_backend_is(b, HF_USABLE_DOWN))
		return CONDITION(b->state, BAD, NULL);
	p = find_backend_problem(b, problems);
	if (sum->penalised || (p && p->severity == HF_OUTAGE))
		return CONDITION("failing", BAD, p);
	if (p)
		return hf_condition_of_problem(p);
	if (sum->best_explanation->finding[0])
		return CONDITION("doubtful", DOUBTFUL, NULL);
	if (hf_backend_is(b, HF_USABLE_PENDING))
		return CONDITION(b->state, PLANNED, NULL);
	return b->checked ? CONDITION(b->state, GOOD, NULL) : CONDITION(b->state, NEUTRAL, NULL);
}

struct hf_condition hf_condition_of_session(const Holdfast__SessionState *s)
{
	if (!hf_session_is_established(s))
		return s->expected ? CONDITION("down", BAD, NULL)
				   : CONDITION("down", NEUTRAL, NULL);
	return hf_session_flaps(s) ? CONDITION("flaps", BAD, NULL) : CONDITION("up", GOOD, NULL);
}
