// SPDX-License-Identifier: BSD-2-Clause
/*
 * lbctl export-status: the status in Prometheus' text format. lbnode runs it and serves its output,
 * so that alerts and `lbctl status` always agree.
 */
#include <string.h>
#include <unistd.h>

#include "lbctl/client/gather.h"
#include "lbctl/memory.h"
#include "lbctl/views/status.h"
#include "lib/base/format.h"
#include "lib/base/metrics.h"

/* Number of nodes that export the status. Computing it queries all nodes, so the cost would be
 * quadratic if every node did. With two, an alert keeps firing when one exporter fails. */
#define EXPORTERS  2
#define SERIES_MAX 100
#define OBJECT_MAX 200
#define QUIET_MS   5000
#define TIMEOUT_S  60

struct series {
	const struct hf_problem *problem; /* the first problem with this series' labels */
	char object[OBJECT_MAX];
	uint32_t count;
};

/* Whether this node need not export the status, because EXPORTERS nodes that sort before it by name
 * do. */
static bool is_left_to_others(const char *instance)
{
	HF_SCOPED_CLUSTER *c = hf_gather(instance, HF_PART_FACTS, NULL);
	uint32_t count = 0;

	for (uint32_t i = 0; i < c->count && !c->nodes[i].local; i++)
		count += c->nodes[i].lbnode && c->nodes[i].lbnode->exports_status;
	return count >= EXPORTERS;
}

/* Writes the value of the label `object`: the service, VIP, backend, pool or nodes that the problem
 * is about. The problem's text would be a poor label, since its numbers change. */
static void name_object(const struct hf_problem *p, char object[OBJECT_MAX])
{
	if (p->service_count)
		hf_subject_name_service(p->services[0], object);
	else if (p->vip)
		snprintf(object, OBJECT_MAX, "%s", p->vip);
	else if (p->backend)
		snprintf(object, OBJECT_MAX, "%s/%s", p->pool, p->backend);
	else if (p->pool)
		snprintf(object, OBJECT_MAX, "%s", p->pool);
	else
		hf_problem_format_nodes(p, object, OBJECT_MAX);
}

static bool has_same_labels(const struct series *a, const struct series *b)
{
	return a->problem->code == b->problem->code &&
	       a->problem->severity == b->problem->severity && strcmp(a->object, b->object) == 0;
}

static void print_problems(const struct hf_status *s)
{
	static const char name[] = "holdfast_status_problems";
	HF_SCOPED struct series *all = hf_allocate(SERIES_MAX, sizeof(*all));
	uint32_t count = 0;

	for (uint32_t i = 0; i < s->problems.count && count < SERIES_MAX; i++) {
		struct series *found = all, *next = &all[count];

		next->problem = &s->problems.list[i];
		name_object(next->problem, next->object);
		while (!has_same_labels(found, next))
			found++;
		found->count++;
		count += found == next;
	}
	hf_metric_write_header(stdout, name, HF_METRIC_GAUGE,
			       "problems that `lbctl status` lists; the worst 100 at most");
	HF_EACH_IN (entry, all, count)
		hf_metric_write_value(stdout, name, entry->count, "cluster", s->cluster->name,
				      "severity", hf_severity_name(entry->problem->severity),
				      "code", hf_problem_code_name(entry->problem->code), "object",
				      entry->object, (char *)NULL);
}

static void print_state(const struct hf_status *s)
{
	static const char name[] = "holdfast_status_state";
	const bool is_outage = hf_status_is_outage(s);

	hf_metric_write_header(stdout, name, HF_METRIC_GAUGE,
			       "1 for the heading of `lbctl status`: fine, doubtful, maintenance, "
			       "degraded or outage; the cluster picks two nodes to export it");
	for (enum hf_state state = HF_STATE_FINE; state < HF_STATE_UNKNOWN; state++)
		hf_metric_write_value(stdout, name, state == s->state && !is_outage, "cluster",
				      s->cluster->name, "state", hf_state_name(state),
				      (char *)NULL);
	hf_metric_write_value(stdout, name, is_outage, "cluster", s->cluster->name, "state",
			      "outage", (char *)NULL);
}

/* Whether this node may be cut off: some nodes are missing, and those that answer get no packets. A
 * node whose uplinks have failed finds all other nodes and backends dead, so alerts should trust
 * the other nodes' status instead. */
static bool is_isolated(const struct hf_cluster *c)
{
	HF_EACH_NODE (n, c)
		if (n->lbnode && n->lbnode->quiet_ms < QUIET_MS)
			return false;
	return hf_cluster_lacks_node(c);
}

static void print_isolation(const struct hf_cluster *c)
{
	static const char name[] = "holdfast_status_isolated";

	hf_metric_write_header(
		stdout, name, HF_METRIC_GAUGE,
		"1 (bad) if this node may be cut off, so alerts prefer the status of other nodes");
	hf_metric_write_value(stdout, name, is_isolated(c), "cluster", c->name, (char *)NULL);
}

static void print_rank(const struct hf_cluster *c)
{
	static const char name[] = "holdfast_status_rank";

	hf_metric_write_header(stdout, name, HF_METRIC_GAUGE,
			       "this node's position among the nodes, by name; alerts take their "
			       "labels from the first");
	HF_EACH_NODE (n, c)
		if (n->local)
			hf_metric_write_value(stdout, name, n - c->nodes, "cluster", c->name,
					      (char *)NULL);
}

int hf_command_export_status(const struct hf_context *context)
{
	struct hf_status s;
	bool is_known;

	/* End this process if it hangs: lbnode, which starts it, can't kill a process of another
	 * user. */
	alarm(TIMEOUT_S);
	if (is_left_to_others(context->instance))
		return HF_EXIT_OK;
	hf_status_collect_problems(&s, context);
	is_known = s.state != HF_STATE_UNKNOWN;
	if (is_known) {
		print_state(&s);
		print_problems(&s);
		print_isolation(s.cluster);
		print_rank(s.cluster);
	}
	hf_status_free(&s);
	return is_known ? HF_EXIT_OK : HF_EXIT_UNKNOWN;
}
