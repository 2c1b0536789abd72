// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/changes/change.h"

#include <sodium.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "lbctl/changes/propagation.h"
#include "lbctl/client/gather.h"
#include "lbctl/memory.h"
#include "lbctl/message.h"
#include "lib/base/log.h"
#include "lib/socket/program.h"
#include "proto/hold.h"

const char *hf_change_request(const struct hf_context *c, struct hf_daemon_query *q)
{
	hf_query_run(c->instance, q, 1, HF_CHANGE_TIMEOUT_MS);
	return hf_change_error(q);
}

void hf_query_set_drain_state_request(struct hf_daemon_query *q)
{
	Holdfast__StateAsk body = HOLDFAST__STATE_ASK__INIT;

	hf_query_set_lbnode_request(q, "state", &body.base);
}

const char *hf_change_error(struct hf_daemon_query *q)
{
	/* Result, BgpResult and Done all have an error, which is empty on success. */
	ProtobufCMessage *result = hf_answer_body(q, "result"), *done = hf_answer_body(q, "done");
	const char *error;

	if (!q->answer)
		return q->error;
	if (!result && !done)
		return NULL;
	error = *(char **)hf_message_field(result ? result : done, "error");
	return error[0] ? error : NULL;
}

static void print_json(const char *subject, bool done, const char *text)
{
	json_auto_t *line = json_pack("{s:o, s:b, s:s}", "about", hf_json_sanitized(subject),
				      "done", done, "text", text);

	json_dumpf(line, stdout, JSON_PRESERVE_ORDER);
	putchar('\n');
}

void hf_change_report_skipped(const struct hf_context *c, const char *node, const char *reason)
{
	if (c->json)
		print_json(node, false, reason);
	fflush(stdout);
	hf_warning("%s: %s", node, reason);
}

/* Returns the subject without its internal prefix, as users write it. The prefix is "+/" for a
 * backend in all pools, or that of a node's hold. */
static const char *display_name(const char *subject)
{
	if (strncmp(subject, "+/", 2) == 0)
		return subject + 2;
	/* A subject with a space, such as "node: lbnode", has no prefix: it names a daemon of a
	 * node that happens to be called "node". */
	return hf_hold_node_of(subject) && !strchr(subject, ' ') ? hf_hold_node_of(subject)
								 : subject;
}

void hf_change_report(const struct hf_context *c, bool done, const char *subject,
		      const char *format, ...)
{
	const char *name = display_name(subject);
	va_list arguments;
	HF_SCOPED char *text = NULL;

	va_start(arguments, format);
	text = hf_vformat_text(format, arguments);
	va_end(arguments);
	if (c->json)
		print_json(subject, done, text);
	else if (done)
		printf("%s: %s\n", name, text);
	fflush(stdout);
	if (!done)
		hf_error("%s: %s", name, text);
}

void hf_change_print_warnings(const struct hf_node *node, const Holdfast__Done *answer)
{
	if (answer && answer->warning[0])
		hf_warning("%s: %s", node->name, answer->warning);
	if (answer && answer->keep_error[0])
		hf_warning("%s can't keep it in /var/lib/holdfast: %s; if it restarts before "
			   "others hear of this, they will not follow",
			   node->name, answer->keep_error);
}

bool hf_change_on_node(const struct hf_context *c, const struct hf_node *node,
		       Holdfast__Program program, const char *name, const ProtobufCMessage *body,
		       const char *success_text)
{
	static struct hf_daemon_query q;
	const Holdfast__Done *answer;
	const char *error;

	if (!hf_change_require_node(c, node))
		return false;
	hf_query_set_node(node, &q);
	hf_query_set_request(&q, program, name, body);
	error = hf_change_request(c, &q);
	answer = hf_answer_body(&q, "done");
	if (answer && answer->remark[0])
		success_text = answer->remark;
	if (error && program != HOLDFAST__PROGRAM__PROGRAM_LBNODE)
		hf_change_report(c, false, node->name, "%s: %s", hf_program_find(program)->name,
				 error);
	else
		hf_change_report(c, !error, node->name, "%s", error ? error : success_text);
	hf_change_print_warnings(node, answer);
	hf_query_free_answers(&q, 1);
	return !error;
}

bool hf_change_require_node(const struct hf_context *c, const struct hf_node *node)
{
	if (hf_node_can_query(node))
		return true;
	hf_change_report(c, false, node->name, "can't be asked, because it is %s",
			 hf_node_liveness_name(node->liveness));
	return false;
}

bool hf_change_skip_absent(const struct hf_context *c, const struct hf_cluster *all,
			   const struct hf_node *node)
{
	const bool is_absent = !node->lbnode && hf_cluster_first_with(all, HF_PART_FACTS);

	if (is_absent && c->json)
		print_json(node->name, false, "not reached");
	return is_absent;
}

bool hf_change_warn_of_absent(const struct hf_cluster *all, const char *consequence)
{
	HF_SCOPED char *names = hf_name_unreached_nodes(all);

	HF_EACH_NODE (n, all)
		if (!n->lbnode && hf_node_can_query(n))
			hf_append_text(&names, "%s%s", names ? ", " : "", n->name);
	if (names)
		hf_warning("not reached: %s; %s", names, consequence);
	return names;
}

bool hf_change_require_members(const struct hf_context *c, const struct hf_cluster *cluster)
{
	if (c->node || !cluster->members_error[0])
		return true;
	hf_change_report(
		c, false, "all nodes",
		"only this node can be asked, because syncd: %s; to change this node only, "
		"add --here",
		cluster->members_error);
	return false;
}

bool hf_change_require_release(const struct hf_context *c, const struct hf_cluster *cluster,
			       const char *release)
{
	bool all_have = true;

	HF_EACH_NODE (n, cluster) {
		if (!hf_node_is_older_than(n, release))
			continue;
		hf_change_report(
			c, false, n->name,
			"nothing was changed, because this node runs %.60s, and the command "
			"needs %s or later; upgrade it, and see `lbctl nodes`",
			hf_node_version(n), release);
		all_have = false;
	}
	return all_have;
}

int hf_change_run(const struct hf_context *c, unsigned int parts,
		  bool (*change)(const struct hf_context *c, const struct hf_cluster *all))
{
	HF_SCOPED_CLUSTER *all = hf_gather_for_change(c->instance, HF_PART_FACTS | parts, c->node);

	if (!hf_change_require_members(c, all) ||
	    !hf_change_require_release(c, all, HF_PREVIOUS_RELEASE))
		return HF_EXIT_FAILED;
	if (!all->count)
		hf_change_report(c, false, c->node, HF_NO_SUCH_NODE);
	return all->count && change(c, all) ? HF_EXIT_OK : HF_EXIT_FAILED;
}

sigset_t hf_change_block_signals(void)
{
	sigset_t blocked, old_mask;

	sigemptyset(&blocked);
	sigaddset(&blocked, SIGHUP);
	sigaddset(&blocked, SIGINT);
	sigaddset(&blocked, SIGPIPE);
	sigaddset(&blocked, SIGTERM);
	sigprocmask(SIG_BLOCK, &blocked, &old_mask);
	return old_mask;
}

uint64_t hf_change_find_latest(const struct hf_cluster *all)
{
	uint64_t latest = 0;

	HF_EACH_NODE (n, all)
		if (hf_node_changes(n))
			latest = MAX(latest, hf_node_changes(n)->latest);
	return latest;
}

uint64_t hf_change_id_after(uint64_t latest)
{
	return hf_change_id_next(latest, hf_stamp_from_wall_clock(), randombytes_random());
}

uint64_t hf_change_make_id(const struct hf_context *c, const struct hf_cluster *all)
{
	return c->node ? 0 : hf_change_id_after(hf_change_find_latest(all));
}
