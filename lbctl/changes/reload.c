// SPDX-License-Identifier: BSD-2-Clause
/*
 * Reloads the configuration on all nodes. First, each daemon checks whether it could load its file,
 * and nothing changes unless all can. Then the nodes reload. With --canary, one node reloads first,
 * and the others only if this causes no new problem. `lbctl apply` takes the same steps, with
 * sections that it sends to the nodes.
 */
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "lbctl/changes/change.h"
#include "lbctl/memory.h"
#include "lbctl/views/status.h"
#include "lib/log.h"
#include "lib/socket/program.h"

#define TRIAL_MS 10000 /* the largest file takes a second to read */
#define CANARY_S 10    /* how long the cluster is watched after the canary has reloaded */
#define PROGRAMS 3

/* A daemon that reads the configuration. */
struct reader {
	const struct hf_node *node;
	Holdfast__Program program;
};

/* lbnode comes first: if it refuses the file, the node's other daemons do not reload. */
static uint32_t list_readers(const struct hf_node *n, struct reader *readers)
{
	uint32_t count = 0;

	readers[count++] = (struct reader){ n, HOLDFAST__PROGRAM__PROGRAM_LBNODE };
	if (!n->why[HOLDFAST__PROGRAM__PROGRAM_SYNCD][0])
		readers[count++] = (struct reader){ n, HOLDFAST__PROGRAM__PROGRAM_SYNCD };
	if (n->lbnode && n->lbnode->bgp)
		readers[count++] = (struct reader){ n, HOLDFAST__PROGRAM__PROGRAM_LBBGP };
	return count;
}

static void ask_reader(const struct hf_context *c, const struct reader *r, bool is_trial,
		       struct hf_question_to *q)
{
	Holdfast__Reload body = HOLDFAST__RELOAD__INIT;

	body.confirm_s = is_trial ? 0 : c->confirm_s;
	if (c->applied)
		body.staged = (ProtobufCBinaryData){ sizeof(c->applied->hash),
						     (uint8_t *)c->applied->hash };
	hf_address_question(r->node, q);
	hf_ask_program(q, r->program, is_trial ? "trial" : "reload", &body.base);
}

static void tell_reader(const struct hf_context *c, const struct reader *r, const char *error,
			const char *done)
{
	char about[128];

	snprintf(about, sizeof(about), "%s: %s", r->node->name, hf_program_find(r->program)->name);
	hf_change_tell(c, !error, about, "%s", error ? error : done);
}

/* Returns whether all daemons of these nodes can load their files. Prints only errors. */
static bool try_nodes(const struct hf_context *c, const struct hf_cluster *cluster)
{
	struct reader *readers = hf_allocate((size_t)cluster->count * PROGRAMS, sizeof(*readers));
	struct hf_question_to *questions;
	uint32_t count = 0;
	bool all_can = true;

	for (uint32_t i = 0; i < cluster->count; i++)
		if (hf_change_can(c, &cluster->nodes[i]) &&
		    (!c->applied || hf_apply_send(c, &cluster->nodes[i])))
			count += list_readers(&cluster->nodes[i], readers + count);
		else
			all_can = false;
	questions = hf_allocate(count, sizeof(*questions));
	for (uint32_t i = 0; i < count; i++)
		ask_reader(c, &readers[i], true, &questions[i]);
	hf_ask(c->instance, questions, count, TRIAL_MS);
	for (uint32_t i = 0; i < count; i++) {
		const char *error = hf_change_error(&questions[i]);

		all_can &= !error;
		if (error)
			tell_reader(c, &readers[i], error, "");
	}
	hf_ask_free(questions, count);
	free(questions);
	free(readers);
	return all_can;
}

static bool reload_node(const struct hf_context *c, const struct hf_node *n)
{
	struct reader readers[PROGRAMS];
	uint32_t count = list_readers(n, readers);
	bool done = hf_change_can(c, n);

	for (uint32_t i = 0; i < count && done; i++) {
		static struct hf_question_to q;
		const char *error;

		ask_reader(c, &readers[i], false, &q);
		error = hf_change_ask(c, &q);
		tell_reader(c, &readers[i], error, "reloaded");
		done = !error;
		hf_ask_free(&q, 1);
	}
	return done;
}

static bool roll_back_node(const struct hf_context *c, const struct hf_node *n, const char *reason)
{
	static struct hf_question_to q;
	Holdfast__Rollback body = HOLDFAST__ROLLBACK__INIT;

	if (!hf_change_can(c, n))
		return false;
	body.author = (char *)c->by;
	body.reason = (char *)reason;
	hf_ask_lbnode(&q, "rollback", &body.base);
	return hf_change_at(c, n, &q, "", "rolled back to the previous configuration");
}

static bool is_told_before(const struct hf_problems *before, const struct hf_problem *p)
{
	for (uint32_t i = 0; i < before->count; i++)
		if (hf_problem_is_same(&before->list[i], p))
			return true;
	return false;
}

/* Problems that are expected while the canary's configuration differs from the others'. */
static bool is_meant(Holdfast__Problem code)
{
	return code == HOLDFAST__PROBLEM__CONFIGS_DIFFER ||
	       code == HOLDFAST__PROBLEM__TABLES_DIFFER ||
	       code == HOLDFAST__PROBLEM__OWNERS_DIFFER || code == HOLDFAST__PROBLEM__KEYS_DIFFER;
}

/* Returns a fault that the cluster did not have before, or NULL. The caller frees it. */
static char *find_new_fault(const struct hf_context *c, const struct hf_problems *before)
{
	struct hf_context all = *c;
	struct hf_status now;
	char *found = NULL;

	all.node = NULL;
	hf_status_open(&now, &all);
	for (uint32_t i = 0; i < now.problems.count && !found; i++) {
		const struct hf_problem *p = &now.problems.list[i];

		if (p->severity <= HF_FAULT && !is_told_before(before, p) && !is_meant(p->code))
			hf_append_text(&found, "%s", p->text);
	}
	hf_status_close(&now);
	return found;
}

/* Reloads one node, and rolls it back if the cluster has a new fault. */
static bool try_canary(const struct hf_context *c, const struct hf_node *n)
{
	const struct timespec second = { .tv_sec = 1 };
	struct hf_context all = *c;
	struct hf_status before;
	char *fault = NULL;
	bool done;

	all.node = NULL;
	hf_status_open(&before, &all);
	done = reload_node(c, n);
	if (done)
		hf_notice("%s has reloaded; watching the cluster for %d s", n->name, CANARY_S);
	for (int i = 0; i < CANARY_S && done && !fault; i++) {
		nanosleep(&second, NULL);
		fault = find_new_fault(c, &before.problems);
	}
	hf_status_close(&before);
	if (!fault)
		return done;
	hf_change_tell(c, false, n->name, "new problem: %s", fault);
	roll_back_node(c, n, "canary failed");
	free(fault);
	return false;
}

static const struct hf_node *find_canary(const struct hf_context *c, const struct hf_cluster *all)
{
	const struct hf_node *n = hf_cluster_node(all, c->canary);

	if (!n)
		hf_change_tell(c, false, c->canary,
			       "there is no such node; `lbctl nodes` lists them");
	return n;
}

/* A file is applied on all nodes or on none. Node `failed` has refused it despite its trial. */
static void undo_applied(const struct hf_context *c, const struct hf_cluster *all,
			 const struct hf_node *canary, const struct hf_node *failed)
{
	for (const struct hf_node *n = all->nodes; n < all->nodes + all->count; n++)
		if ((n < failed || n == canary) && hf_apply_changes(c->applied, n))
			roll_back_node(c, n, "another node has refused it");
}

static bool reload_nodes(const struct hf_context *c, const struct hf_cluster *all)
{
	const struct hf_node *canary = c->canary ? find_canary(c, all) : NULL;
	bool done;

	if (c->canary && !canary)
		return false;
	done = (c->force && !c->applied) || try_nodes(c, all);
	if (!done && !c->force) {
		hf_error("nothing was changed; with --force, nodes that can reload do so");
		return false;
	}
	if (canary && !try_canary(c, canary))
		return false;
	for (const struct hf_node *n = all->nodes; n < all->nodes + all->count; n++) {
		done &= n == canary || reload_node(c, n);
		if (!done && c->applied && !c->force) {
			undo_applied(c, all, canary, n);
			return false;
		}
	}
	if (done && c->confirm_s)
		hf_notice("run `lbctl confirm` within %u s, or all nodes are rolled back",
			  c->confirm_s);
	return done;
}

/* Changes all nodes, or that of --node or --here. Returns the exit status. */
static int change_nodes(const struct hf_context *c,
			bool (*change)(const struct hf_context *c, const struct hf_cluster *all))
{
	struct hf_cluster *all =
		hf_gather(c->instance, HF_PART_FACTS | (c->applied ? HF_PART_WRITTEN : 0), c->node);
	bool done = hf_change_sees_all(c, all);

	if (done && !all->count) {
		hf_change_tell(c, false, c->node,
			       "there is no such node; `lbctl nodes` lists them");
		done = false;
	} else if (done) {
		done = change(c, all);
	}
	hf_cluster_free(all);
	return done ? HF_EXIT_FINE : HF_EXIT_FAILED;
}

int hf_command_reload(const struct hf_context *c)
{
	return change_nodes(c, reload_nodes);
}

static bool roll_back_nodes(const struct hf_context *c, const struct hf_cluster *all)
{
	bool done = true;

	for (uint32_t i = 0; i < all->count; i++)
		done &= roll_back_node(c, &all->nodes[i], c->reason);
	return done;
}

int hf_command_rollback(const struct hf_context *c)
{
	return change_nodes(c, roll_back_nodes);
}

static bool confirm_node(const struct hf_context *c, const struct hf_node *n)
{
	static struct hf_question_to q;
	Holdfast__Confirm body = HOLDFAST__CONFIRM__INIT;

	if (!hf_change_can(c, n))
		return false;
	body.author = (char *)c->by;
	hf_ask_lbnode(&q, "confirm", &body.base);
	return hf_change_at(c, n, &q, "", "confirmed");
}

static bool confirm_nodes(const struct hf_context *c, const struct hf_cluster *all)
{
	bool done = true;

	for (uint32_t i = 0; i < all->count; i++)
		done &= confirm_node(c, &all->nodes[i]);
	return done;
}

int hf_command_confirm(const struct hf_context *c)
{
	return change_nodes(c, confirm_nodes);
}
