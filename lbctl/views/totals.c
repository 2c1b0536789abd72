// SPDX-License-Identifier: BSD-2-Clause
/* All that the status page shows of the present, from one look at the cluster, so that its parts
 * agree. */

#include <string.h>
#include <unistd.h>

#include "lbctl/message.h"
#include "lbctl/client/backend_text.h"
#include "lbctl/client/override_text.h"
#include "lbctl/client/rates.h"
#include "lbctl/client/sums.h"
#include "lbctl/views/condition.h"
#include "lbctl/views/status.h"
#include "lbctl/views/view.h"
#include "lbctl/memory.h"
#include "lib/base/format.h"
#include "lib/base/time.h"
#include "proto/hold.h"

/* Adds the condition to the object, and returns that. `reason` counts unless a problem is the
 * cause. */
static json_t *add_condition(json_t *object, struct hf_condition c, const char *reason)
{
	HF_JSON_ADD(object, "{s:{s:s, s:s, s:o}}", "condition", "name", c.name, "grade",
		    hf_grade_name(c.grade), "reason",
		    hf_json_sanitized(c.problem ? c.problem->text : reason));
	return object;
}

static json_t *json_of_service_total(const struct hf_service_sum *sum)
{
	json_t *total = hf_json_pick(
		&sum->first->base, "address port last_port protocol pool pool_state usable total");

	json_object_set_new(total, "new_flows", json_integer((json_int_t)sum->first_sample.flows));
	json_object_set_new(total, "packets", json_integer((json_int_t)sum->first_sample.packets));
	return total;
}

static json_t *json_of_backend_total(const struct hf_backend_sum *sum)
{
	const Holdfast__BackendState *b = sum->first;

	return json_pack("{s:s, s:s, s:s, s:s, s:I, s:I, s:I, s:b, s:s, s:I, s:I, s:I, s:I, s:I, "
			 "s:o*, s:o*, s:s*, s:o*}",
			 "pool", b->pool, "name", b->name, "address", b->address, "state", b->state,
			 "state_s", (json_int_t)(b->verdict_passed ? b->verdict_s : 0), "weight",
			 (json_int_t)b->weight, "configured_weight",
			 (json_int_t)b->configured_weight, "checked", b->checked, "cause", b->cause,
			 "flows", (json_int_t)sum->pins, "new_flows", (json_int_t)sum->flows,
			 "packets", (json_int_t)sum->packets, "failed_checks",
			 (json_int_t)sum->failed_checks, "unanswered", (json_int_t)sum->unanswered,
			 "other_role", b->other_role ? json_true() : NULL, "override",
			 b->override ? hf_json_of_message(&b->override->base) : NULL, "finding",
			 sum->best_explanation->finding[0] ? sum->best_explanation->finding : NULL,
			 "balance", b->balance ? hf_json_of_message(&b->balance->base) : NULL);
}

static json_t *list_service_totals(const struct hf_status *s)
{
	json_t *list = json_array();
	uint32_t count;
	HF_SCOPED struct hf_service_sum *sums = hf_sum_services(s->cluster, &count);

	HF_EACH_IN (sum, sums, count) {
		const struct hf_pool_sum *pool =
			hf_find_pool_sum(s->pools, s->pool_count, sum->first->pool);

		json_array_append_new(
			list,
			add_condition(json_of_service_total(sum),
				      hf_condition_of_service(sum->first, pool, &s->problems), ""));
	}
	return list;
}

/* Makes `own` a shallow copy of the pool's problems, so that thousands of backends need not each
 * search thousands of problems. */
static void select_problems(struct hf_problems *own, const struct hf_problems *all,
			    const char *pool)
{
	own->count = 0;
	HF_EACH_IN (p, all->list, all->count)
		if (hf_problem_is_in_pool(p, pool))
			own->list[own->count++] = *p;
}

static json_t *list_backend_totals(const struct hf_status *s)
{
	HF_SCOPED struct hf_problem *room = hf_allocate(s->problems.count, sizeof(*room));
	struct hf_problems own = { .list = room };
	json_t *list = json_array();
	uint32_t count;
	struct hf_backend_sum *sums = hf_sum_backends(s->cluster, &count);

	HF_EACH_IN (sum, sums, count) {
		HF_SCOPED char *reason = hf_backend_explain(sum);

		if (sum == sums || strcmp(sum[-1].first->pool, sum->first->pool) != 0)
			select_problems(&own, &s->problems, sum->first->pool);
		json_array_append_new(list,
				      add_condition(json_of_backend_total(sum),
						    hf_condition_of_backend(sum, &own), reason));
	}
	hf_free_backend_sums(sums, count);
	return list;
}

static json_t *list_sessions(const struct hf_cluster *c)
{
	json_t *list = json_array();

	HF_EACH_NODE (n, c)
		HF_EACH (s, n->lbbgp, sessions) {
			json_t *session =
				json_pack("{s:s, s:s, s:s, s:s}", "node", n->name, "name", s->name,
					  "neighbour", s->neighbour, "state", s->state);

			json_array_append_new(
				list, add_condition(session, hf_condition_of_session(s), s->error));
		}
	return list;
}

static json_t *json_of_override(const Holdfast__OverrideState *o)
{
	const char *node = hf_hold_node_of(o->target);
	const char *name = o->target + (strncmp(o->target, "+/", 2) == 0 ? 2 : 0);
	const char *text =
		HF_FORMAT("%s%s", HF_OVERRIDE_DESCRIBED(o),
			  o->unknown && !node ? " (the configuration has no such backend)" : "");

	return json_pack("{s:s, s:o, s:s, s:I, s:I}", "about",
			 node ? HF_FORMAT("node %s", node) : name, "text", hf_json_sanitized(text),
			 "remedy", HF_OVERRIDE_REMEDY(o), "since", (json_int_t)o->set_at,
			 "seconds_left", (json_int_t)o->seconds_left);
}

static json_t *json_of_vip_drain(const struct hf_problem *p)
{
	char nodes[200];

	return json_pack("{s:s, s:o, s:s, s:I}", "about",
			 hf_problem_format_nodes(p, nodes, sizeof(nodes)), "text",
			 hf_json_sanitized(p->text), "remedy", p->remedy, "since",
			 (json_int_t)(p->lasted_ms ? hf_wall_clock() - p->lasted_ms : 0));
}

/* Returns a JSON null if no lbnode has answered. */
static json_t *list_decisions(const struct hf_status *s)
{
	const struct hf_node *first = hf_cluster_first_with(s->cluster, HF_PART_OVERRIDES);
	json_t *list;

	if (!first)
		return json_null();
	list = json_array();
	HF_EACH_IN (p, s->problems.list, s->problems.count)
		if (p->code == HOLDFAST__PROBLEM__VIP_DRAINED)
			json_array_append_new(list, json_of_vip_drain(p));
	HF_EACH (o, first->overrides, overrides)
		json_array_append_new(list, json_of_override(o));
	return list;
}

static json_t *json_of_status_with_conditions(const struct hf_status *s)
{
	json_t *status = hf_json_of_status(s);

	for (uint32_t i = 0; i < s->cluster->count; i++) {
		const struct hf_subject n = { .kind = HF_SUBJECT_NODE,
					      .node = &s->cluster->nodes[i] };

		add_condition(
			json_array_get(json_object_get(status, "nodes"), i),
			hf_condition_of_node(n.node, hf_subject_first_problem(&n, &s->problems)),
			"");
	}
	for (uint32_t i = 0; i < s->pool_count; i++)
		add_condition(json_array_get(json_object_get(status, "pools"), i),
			      hf_condition_of_pool(&s->pools[i], &s->problems), "");
	if (s->state == HF_STATE_UNKNOWN)
		return add_condition(status, (struct hf_condition){ "unknown", HF_GRADE_BAD, NULL },
				     "");
	return add_condition(
		status, hf_condition_of_problem(s->problems.count ? s->problems.list : NULL), "");
}

static json_t *list_drops(const struct hf_cluster *c)
{
	json_t *list = json_array();

	HF_EACH_NODE (n, c)
		HF_EACH (counter, n->lbnode, counters)
			if (counter->count && hf_counter_is_drop(counter))
				HF_JSON_APPEND(list, "{s:s, s:s, s:I}", "node", n->name, "reason",
					       counter->text, "packets",
					       (json_int_t)counter->count);
	return list;
}

/* Returns how many nodes are in the sums. The status page computes rates from two answers only if
 * this is the same in both. */
static uint32_t count_answers(const struct hf_cluster *c)
{
	uint32_t count = 0;

	HF_EACH_NODE (n, c)
		count += hf_node_has_part(n, HF_PART_SERVICES) &&
			 hf_node_has_part(n, HF_PART_BACKENDS);
	return count;
}

int hf_totals_print(const struct hf_context *context)
{
	const struct hf_ms now = hf_now(); /* when the counters are read */
	struct hf_status s;

	hf_status_collect_with(&s, context, HF_PART_OVERRIDES);
	hf_print_json(context,
		      json_pack("{s:I, s:I, s:b, s:b, s:o, s:o, s:o, s:o, s:o, s:o}", "at_ms",
				(json_int_t)now.ms, "nodes", (json_int_t)count_answers(s.cluster),
				"whole", hf_cluster_has_all_samples(s.cluster, HF_PART_BACKENDS),
				"root", geteuid() == 0, "status",
				json_of_status_with_conditions(&s), "services",
				list_service_totals(&s), "backends", list_backend_totals(&s),
				"sessions", list_sessions(s.cluster), "drops",
				list_drops(s.cluster), "decisions", list_decisions(&s)));
	hf_status_free(&s);
	return HF_EXIT_OK;
}

int hf_rate_history_print(const struct hf_context *context)
{
	int status;

	hf_cluster_free(hf_view_gather_or_print(context, HF_PART_RATE_HISTORY, &status));
	return status;
}
