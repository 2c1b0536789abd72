// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/views/status.h"

#include <string.h>
#include <unistd.h>

#include "lbctl/client/logs.h"
#include "lib/base/log.h"
#include "lib/base/time.h"
#include "lib/socket/last_error.h"

#define AWAY_MS	    4000 /* longest time from a daemon's exit until its new process listens */
#define START_MS    8000 /* longest time until a restarted daemon answers, on a busy machine */
#define RETRY_MS    300
#define AWAITED_MAX 12 /* most consecutive restarts that `lbctl status` waits for */

/* Whether the problem may disappear when a program has finished its restart. */
static bool may_come_from_restart(const struct hf_problem *p)
{
	switch (p->code) {
	case HOLDFAST__PROBLEM__CLUSTER_UNKNOWN:
	case HOLDFAST__PROBLEM__NODE_SUSPECT:
	case HOLDFAST__PROBLEM__NODE_SILENT:
	case HOLDFAST__PROBLEM__PROGRAM_SILENT:
	case HOLDFAST__PROBLEM__LBNODE_NOT_CONNECTED:
	case HOLDFAST__PROBLEM__OWNERS_DIFFER:
	case HOLDFAST__PROBLEM__LEASE_MISSING:
	case HOLDFAST__PROBLEM__BIRD_NOT_KNOWN_YET:
	case HOLDFAST__PROBLEM__BIRD_UNREACHABLE:
		return true;
	case HOLDFAST__PROBLEM__NODE_LEFT:
		return p->nodes[0]->since_ms < AWAY_MS;
	default:
		return p->severity == HF_DOUBT;
	}
}

static bool may_all_come_from_restarts(const struct hf_status *s)
{
	bool may = s->state > HF_STATE_DOUBTFUL && s->cluster->members_failure != HF_QUERY_DENIED;

	for (uint32_t i = 0; i < s->problems.count && may; i++)
		may = may_come_from_restart(&s->problems.list[i]);
	return may;
}

/* Whether this is the message that a daemon logs when another daemon of its node ends. */
static bool is_exit_message(const char *text)
{
	static const char prefix[] = "lost the connection to ";

	return strncmp(text, prefix, strlen(prefix)) == 0;
}

/* Whether lbnode is shutting down: it has closed its socket, but is still connected to syncd. */
static bool is_lbnode_ending(const struct hf_node *n)
{
	return n->syncd && n->syncd->lbnode && !n->lbnode &&
	       n->failure[HOLDFAST__PROGRAM__PROGRAM_LBNODE] != HF_QUERY_TIMED_OUT;
}

/* Whether a remote node's syncd may have just exited: the list of members, which was fetched first,
 * has it as alive, but the later query to it failed. */
static bool may_syncd_be_ending(const struct hf_node *n)
{
	return !n->local && n->liveness == HF_NODE_ALIVE &&
	       n->error[HOLDFAST__PROGRAM__PROGRAM_SYNCD][0] &&
	       n->failure[HOLDFAST__PROGRAM__PROGRAM_SYNCD] != HF_QUERY_TIMED_OUT;
}

/* Whether a program of the node has ended or started within the last seconds. */
static bool is_restarting(const struct hf_node *n, const struct hf_events *logs,
			  const char *instance)
{
	const int64_t since =
		hf_wall_clock() - (hf_lbnode_is_starting(n) ? AWAY_MS + START_MS : AWAY_MS);

	if (n->liveness == HF_NODE_SUSPECT ||
	    (n->liveness == HF_NODE_LEFT && n->since_ms < AWAY_MS))
		return true;
	for (int p = HOLDFAST__PROGRAM__PROGRAM_SYNCD; n->local && p < HF_PROGRAM_COUNT; p++)
		if (n->error[p][0] && hf_last_restart_time(p, instance) > since)
			return true;
	for (uint32_t i = logs->count; i-- && (int64_t)logs->list[i].entry->at_ms > since;)
		if (strcmp(logs->list[i].node, n->name) == 0 &&
		    (logs->list[i].entry->number == 1 ||
		     is_exit_message(logs->list[i].entry->text)))
			return true;
	return false;
}

static bool has_problem(const struct hf_status *s, const struct hf_node *n)
{
	HF_EACH_IN (p, s->problems.list, s->problems.count) {
		if (p->severity == HF_DOUBT)
			continue;
		for (uint32_t k = 0; k < p->node_count; k++)
			if (p->nodes[k] == n)
				return true;
		if (!p->node_count)
			return true;
	}
	return false;
}

/* Returns an ID for a restart, made from the node's ID and its first daemon that does not
 * answer. */
static uint64_t restart_id(const struct hf_node *n)
{
	int program = HOLDFAST__PROGRAM__PROGRAM_SYNCD;

	while (program < HF_PROGRAM_COUNT && !n->error[program][0])
		program++;
	return n->id + program;
}

/* The daemon restarts that `lbctl status` has waited for. Each extends the deadline only once, so
 * that a daemon that keeps crashing is reported. */
struct awaited_restarts {
	uint64_t restart[AWAITED_MAX];
	uint32_t count;
	struct hf_ms deadline;
	bool is_recheck;
};

static void record_restart(struct awaited_restarts *a, uint64_t restart)
{
	for (uint32_t i = 0; i < a->count; i++)
		if (a->restart[i] == restart)
			return;
	if (a->count == AWAITED_MAX)
		return;
	a->restart[a->count++] = restart;
	a->deadline = HF_MS(hf_now().ms + START_MS);
}

/* Whether to collect the status again. Returns true until the deadline if a node with a problem is
 * restarting. If there are only other signs of restarts, returns true for one more try: the node
 * with the problem may be restarting next, or be busy, or have lost its log with its daemon. */
static bool is_worth_waiting(const struct hf_status *s, const char *instance,
			     struct awaited_restarts *a)
{
	struct hf_events logs = hf_logs_of_cluster(instance, s->cluster);
	bool is_cause = false, is_any = a->count || logs.is_partial;

	HF_EACH_NODE (n, s->cluster) {
		is_any |= is_lbnode_ending(n) || may_syncd_be_ending(n);
		if (!is_restarting(n, &logs, instance))
			continue;
		is_any = true;
		if (!has_problem(s, n))
			continue;
		is_cause = true;
		record_restart(a, restart_id(n));
	}
	hf_events_free(&logs);
	a->is_recheck = !is_cause && is_any && !a->is_recheck;
	return is_cause ? hf_now().ms < a->deadline.ms : a->is_recheck;
}

void hf_status_await_restarts(struct hf_status *s, const struct hf_context *context)
{
	struct awaited_restarts awaited = { .count = 0 };
	bool is_message_shown = !isatty(STDERR_FILENO);

	while (may_all_come_from_restarts(s) && is_worth_waiting(s, context->instance, &awaited)) {
		if (!is_message_shown)
			hf_notice("a program may be restarting; waiting for it");
		is_message_shown = true;
		hf_status_free(s);
		usleep(RETRY_MS * 1000);
		hf_status_collect(s, context);
	}
}
