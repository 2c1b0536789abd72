// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/changes/apply_summary.h"

#include <string.h>
#include <sys/param.h>

#include "lbctl/changes/change.h"
#include "lbctl/client/revisions.h"
#include "lbctl/config/diff.h"
#include "lbctl/config/file.h"
#include "lbctl/memory.h"
#include "lbctl/views/table.h"
#include "lib/config/sections.h"

#define MAX_CHANGES_SHOWN 40

static bool runs_config(const struct hf_node *n, struct hf_shared_digest digest)
{
	return n->written &&
	       hf_shared_digest_equal(hf_text_digest_make((const char *)n->written->text.data,
							  n->written->text.len)
					      .shared,
				      digest);
}

/* Returns a node whose running configuration differs from the file with this digest, preferably the
 * local node. Returns NULL if there is none. */
static const struct hf_node *find_changed_node(const struct hf_cluster *all,
					       struct hf_shared_digest digest)
{
	const struct hf_node *changed = NULL;

	HF_EACH_NODE (n, all)
		if (n->written && (!changed || n->local) && !runs_config(n, digest))
			changed = n;
	return changed;
}

static uint32_t count_nodes_with(const struct hf_cluster *all, struct hf_shared_digest digest)
{
	uint32_t count = 0;

	HF_EACH_NODE (n, all)
		count += runs_config(n, digest);
	return count;
}

static void compare_with_node(struct hf_changes *changes, const struct hf_cluster *all,
			      const struct hf_node *n, const struct hf_applied *applied)
{
	HF_SCOPED char *own =
		hf_pick_sections(n->written->text.data, n->written->text.len, HF_SECTIONS_OWN);
	const struct hf_config *next =
		hf_load_sections(n->name, applied->text, applied->length, own);

	if (next)
		hf_changes_of_config(changes, all, n, next);
	hf_config_free(next);
}

static void show_changes(const struct hf_changes *changes)
{
	HF_EACH_IN (change, changes->list, MIN(changes->count, MAX_CHANGES_SHOWN))
		printf("  %s: %s\n", change->category, change->text);
	if (changes->count > MAX_CHANGES_SHOWN)
		printf("  and %u more changes\n", changes->count - MAX_CHANGES_SHOWN);
}

static void show_success(const struct hf_context *c, const struct hf_cluster *now, uint32_t count)
{
	HF_SCOPED_HISTORY *history = hf_revisions_fetch(c->instance, now);

	printf("%sapplied%s on %u of %u node%s", hf_colour(HF_COLOUR_GOOD),
	       hf_colour(HF_COLOUR_PLAIN), count, now->count, now->count == 1 ? "" : "s");
	if (history && history->n_entries > 1)
		printf(" as revision %s", HF_REVISION(history, history->entries[0]));
	if (c->confirm_s)
		printf("; run `lbctl confirm` within %u s, or it is rolled back\n", c->confirm_s);
	else if (c->node)
		printf("; `lbctl rollback --node %s` undoes it\n", now->nodes[0].name);
	else
		printf("; `lbctl rollback` undoes it\n");
}

/* Queries the nodes again, and prints the result of `lbctl apply` by what they run now. `changes`
 * is NULL if all nodes had the file's configuration already. */
static void show_result(const struct hf_context *c, int status, struct hf_shared_digest digest,
			const struct hf_changes *changes)
{
	HF_SCOPED_CLUSTER *now =
		hf_gather_for_change(c->instance, HF_PART_FACTS | HF_PART_CONFIG_TEXT, c->node);
	const uint32_t count = count_nodes_with(now, digest);

	if (changes && count && (status == HF_EXIT_OK || c->force))
		show_changes(changes);
	if (status != HF_EXIT_OK)
		printf("%sfailed%s: %u of %u nodes run this file; see `lbctl status`\n",
		       hf_colour(HF_COLOUR_BAD), hf_colour(HF_COLOUR_PLAIN), count, now->count);
	else if (changes || c->confirm_s)
		show_success(c, now, count);
	else
		printf("no value has changed: it was in force already\n");
}

int hf_apply_and_summarize(const struct hf_context *c, const struct hf_config *config)
{
	HF_SCOPED_CLUSTER *before = hf_gather(c->instance, HF_DIFF_PARTS, c->node);
	const struct hf_shared_digest digest =
		hf_text_digest_make(config->text, config->text_length).shared;
	const struct hf_node *changed = find_changed_node(before, digest);
	struct hf_changes changes = { .count = 0 };
	int status;

	if (changed)
		compare_with_node(&changes, before, changed, c->applied);
	status = hf_command_reload(c);
	show_result(c, status, digest, changed ? &changes : NULL);
	hf_changes_free(&changes);
	return status;
}
