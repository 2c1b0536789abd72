// SPDX-License-Identifier: BSD-2-Clause
/* lbctl apply: sends a configuration file's shared sections (those that are the same on all nodes)
 * to all nodes, which then reload with them.
 * lbctl catch-up: applies another node's shared sections to this node. */
#include <errno.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "lbctl/changes/apply_guards.h"
#include "lbctl/changes/apply_summary.h"
#include "lbctl/changes/change.h"
#include "lbctl/client/revisions.h"
#include "lbctl/config/check.h"
#include "lbctl/config/decisions.h"
#include "lbctl/config/file.h"
#include "lbctl/memory.h"
#include "lib/base/log.h"
#include "lib/config/sections.h"

#define CHUNK_SIZE (HF_QUERY_MAX_SIZE - 64)

/* Copies the sections that all nodes share from a configuration text to `to`, below the comment,
 * and hashes them. The caller frees to->text. */
static void fill_applied(struct hf_applied *to, struct hf_base_comment comment, const char *text,
			 size_t length)
{
	to->text = hf_join_sections("", comment, text, length);
	to->length = strlen(to->text);
	crypto_generichash(to->hash, sizeof(to->hash), (uint8_t *)to->text, to->length, NULL, 0);
}

/* The same for a node's text, which keeps its comment. */
static void extract_shared_sections(const char *text, size_t length, struct hf_applied *to)
{
	fill_applied(to, hf_base_comment_find(text, length), text, length);
}

bool hf_apply_differs(const struct hf_applied *applied, const struct hf_node *n)
{
	struct hf_applied running;

	if (!n->written || !n->written->text.len)
		return true;
	extract_shared_sections((const char *)n->written->text.data, n->written->text.len,
				&running);
	free(running.text);
	return memcmp(running.hash, applied->hash, sizeof(running.hash)) != 0;
}

bool hf_apply_send(const struct hf_context *c, const struct hf_node *n)
{
	static struct hf_daemon_query q;
	Holdfast__Stage body = HOLDFAST__STAGE__INIT;
	const char *error = NULL;

	for (; body.from < c->applied->length && !error; body.from += CHUNK_SIZE) {
		body.text.data = (uint8_t *)c->applied->text + body.from;
		body.text.len = MIN(c->applied->length - body.from, CHUNK_SIZE);
		hf_query_set_node(n, &q);
		hf_query_set_lbnode_request(&q, "stage", &body.base);
		error = hf_change_request(c, &q);
		if (error)
			hf_change_report(c, false, n->name, "%s", error);
		hf_query_free_answers(&q, 1);
	}
	return !error;
}

/* Applies the file, and then reports its effect on operators' drains and overrides. That effect is
 * computed first, from the state before the change. */
static int apply_and_report(const struct hf_context *c, const struct hf_config *config)
{
	HF_SCOPED_CLUSTER *before = hf_gather(c->instance, HF_DECISIONS_PARTS, c->node ?: HF_HERE);
	struct hf_changes changes = { .count = 0 };
	int status;

	if (before->count)
		hf_changes_of_decisions(&changes, &before->nodes[0], config);
	status = hf_command_reload(c);
	for (uint32_t i = 0; (status == HF_EXIT_OK || c->force) && i < changes.count; i++)
		hf_change_report(c, true, changes.list[i].category, "%s", changes.list[i].text);
	hf_changes_free(&changes);
	return status;
}

static int check_and_apply(const struct hf_context *context, const struct hf_cluster *all,
			   const struct hf_apply_file *file)
{
	const struct hf_config *config = file->config;
	struct hf_applied applied = { .text = NULL };
	struct hf_context c = *context;
	struct hf_base_comment comment;
	int status;

	if (!hf_apply_ignores_no_edit(&c, all, file) ||
	    !hf_apply_keeps_later_changes(&c, all, file, &comment) ||
	    (!c.allows_outage && !hf_vips_are_free(config, all)))
		return HF_EXIT_FAILED;
	fill_applied(&applied, comment, config->text, config->text_length);
	c.applied = &applied;
	applied.is_summarized = !c.json && isatty(STDOUT_FILENO);
	status = applied.is_summarized ? hf_apply_and_summarize(&c, config)
				       : apply_and_report(&c, config);
	free(applied.text);
	return status;
}

/* lbctl validates the file before it sends it, so that errors have the file's line numbers. */
static int load_and_apply(const struct hf_context *c, const struct hf_cluster *all,
			  const char *path)
{
	const ProtobufCBinaryData running = hf_cluster_local(all)->written->text;
	HF_SCOPED char *own = hf_pick_sections(running.data, running.len, HF_SECTIONS_OWN);
	size_t length = 0;
	HF_SCOPED char *text = hf_read_file(path, &length);
	const struct hf_apply_file file = { path, text, own,
					    text ? hf_load_sections(path, text, length, own)
						 : NULL };
	int status = HF_EXIT_USAGE;

	if (!text)
		hf_error("%s: can't read it: %s", path, strerror(errno));
	if (file.config)
		status = check_and_apply(c, all, &file);
	hf_config_free(file.config);
	return status;
}

int hf_command_apply(const struct hf_context *c)
{
	HF_SCOPED_CLUSTER *all = hf_gather_for_change(
		c->instance, HF_PART_FACTS | HF_PART_CONFIG_TEXT | HF_PART_SERVICES, NULL);
	const struct hf_node *local = hf_cluster_local(all);

	if (local && local->written && local->written->unmasked) {
		hf_error("permission denied; use sudo");
		return HF_EXIT_FAILED;
	}
	if (local && local->lbnode && local->written && local->written->text.len)
		return load_and_apply(c, all, c->arg_count ? c->args[0] : HF_DEFAULT_CONFIG);
	hf_error("this node's lbnode does not answer; see `lbctl status`");
	return HF_EXIT_FAILED;
}

/* Returns a copy of the node's configuration in force, or NULL. */
static char *copy_config_text(const struct hf_node *n)
{
	if (!n->written || !n->written->text.len)
		return NULL;
	return strndup((const char *)n->written->text.data, n->written->text.len);
}

/* Returns the configuration text that `name` selects, or NULL. The caller frees it. `name` is a
 * node's name, or the digest of a configuration's shared sections, as "UNORDERED-ORDERED" in
 * hex. */
static char *find_text(const char *instance, const struct hf_cluster *all, const char *name)
{
	const struct hf_node *named = hf_cluster_node(all, name);
	char *rest, *text = NULL;
	struct hf_shared_digest digest = { .unordered = strtoull(name, &rest, 16) };

	if (named)
		return copy_config_text(named);
	if (*rest == '-')
		digest.ordered = strtoull(rest + 1, NULL, 16);
	HF_EACH_NODE (n, all)
		if (digest.unordered && n->lbnode && !text)
			text = hf_revision_fetch_text(instance, n, digest);
	return text;
}

int hf_command_catch_up(const struct hf_context *context)
{
	HF_SCOPED_CLUSTER *all =
		hf_gather_for_change(context->instance, HF_PART_FACTS | HF_PART_CONFIG_TEXT, NULL);
	const struct hf_node *named = hf_cluster_node(all, context->args[0]);
	char *text = find_text(context->instance, all, context->args[0]);
	struct hf_applied applied = { .text = NULL };
	struct hf_context c = *context;
	int status;

	if (!text && named && named->error[HOLDFAST__PROGRAM__PROGRAM_LBNODE][0]) {
		hf_error("can't fetch the configuration of %s: %s; see `lbctl status`", named->name,
			 named->error[HOLDFAST__PROGRAM__PROGRAM_LBNODE]);
		return HF_EXIT_FAILED;
	}
	if (!text) {
		hf_error("no node that answers has the name or the configuration \"%.80s\"; see "
			 "`lbctl nodes`",
			 c.args[0]);
		return HF_EXIT_FAILED;
	}
	extract_shared_sections(text, strlen(text), &applied);
	free(text);
	applied.is_fetched = !named;
	c.applied = &applied;
	c.node = HF_HERE;
	status = hf_command_reload(&c);
	free(applied.text);
	return status;
}
