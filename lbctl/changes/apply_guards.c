// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/changes/apply_guards.h"

#include <inttypes.h>
#include <string.h>
#include <sys/stat.h>

#include "lbctl/changes/propagation.h"
#include "lbctl/client/revisions.h"
#include "lbctl/config/file.h"
#include "lbctl/config/own_edits.h"
#include "lbctl/config/stale_copy.h"
#include "lbctl/memory.h"
#include "lib/base/format.h"
#include "lib/cluster/revision_kinds.h"
#include "lib/config/effective.h"
#include "lib/config/sections.h"

/* The file, and what the nodes have answered. */
struct copy_check {
	const struct hf_context *context;
	const struct hf_cluster *all;
	const struct hf_apply_file *file;
	const Holdfast__History *history; /* may be NULL */
	const struct hf_node *node;	  /* runs the cluster's configuration */
};

static bool is_own_file(const struct hf_cluster *all, const char *path)
{
	struct stat given, own;

	return stat(path, &given) == 0 &&
	       stat(hf_cluster_local(all)->lbnode->config_path, &own) == 0 &&
	       given.st_dev == own.st_dev && given.st_ino == own.st_ino;
}

bool hf_apply_ignores_no_edit(const struct hf_context *c, const struct hf_cluster *all,
			      const struct hf_apply_file *file)
{
	const size_t length = strlen(file->text);
	HF_SCOPED char *absent = hf_name_unreached_nodes(all);
	HF_SCOPED char *cluster = hf_pick_sections(file->text, length, HF_SECTIONS_CLUSTER);
	const struct hf_own_edits_input input = {
		file->text,
		file->config,
		.is_whole = cluster[0] && hf_base_comment_find(file->text, length).digest.unordered,
		.is_node_absent = absent || !hf_cluster_all_answered(all, HF_PART_CONFIG_TEXT),
	};
	HF_SCOPED char *keys = is_own_file(all, file->path) ? NULL : hf_name_own_edits(&input, all);

	if (keys)
		hf_change_report(
			c, false, file->path,
			"nothing was changed, because apply does not copy %.400s; make that "
			"edit in each node's own file, and run `lbctl reload`",
			keys);
	return !keys;
}

static struct hf_shared_digest digest_of_node(const struct hf_node *n)
{
	if (!n->written || !n->written->text.len)
		return (struct hf_shared_digest){ 0, 0 };
	return hf_text_digest_make((const char *)n->written->text.data, n->written->text.len)
		.shared;
}

static struct hf_base_comment comment_of_node(const struct hf_node *n)
{
	return hf_base_comment_find((const char *)n->written->text.data, n->written->text.len);
}

static bool has_digest(const Holdfast__HistoryEntry *e, struct hf_shared_digest digest)
{
	const Holdfast__SharedDigest *d = e->revision->digest;

	return d && hf_shared_digest_equal((struct hf_shared_digest){ d->unordered, d->ordered },
					   digest);
}

/* Returns the local node, unless it lacks the latest change and another has that. A canary does not
 * count yet. Nor does an edit that single nodes have reloaded, since an apply makes nodes equal. */
static const struct hf_node *find_current_node(const struct hf_cluster *all,
					       const Holdfast__History *h)
{
	const Holdfast__HistoryEntry *e = hf_revision_in_force_at(h, UINT64_MAX);
	const struct hf_node *local = hf_cluster_local(all);

	if (!e || e->revision->is_canary || has_digest(e, digest_of_node(local)))
		return local;
	HF_EACH_NODE (n, all)
		if (n->written && n->written->text.len && has_digest(e, digest_of_node(n)) &&
		    (!e->revision->is_local || has_digest(e, comment_of_node(n).digest)))
			return n;
	return local;
}

/* Whether the history reaches back to the first configuration, and lacks this one. */
static bool is_foreign(const Holdfast__History *h, struct hf_shared_digest digest)
{
	HF_EACH (e, h, entries)
		if (has_digest(e, digest))
			return false;
	return h && !h->entries[h->n_entries - 1]->revision->number;
}

/* Reads the effective values of a text, which may be NULL. All texts get the same own sections, so
 * that defaults which depend on those are equal. Returns `values`, or NULL. */
static const struct hf_config_values *read_values(const struct copy_check *check, const void *text,
						  size_t length, struct hf_config_values *values)
{
	HF_SCOPED char *joined =
		text ? hf_join_sections(check->file->own, (struct hf_base_comment){ .place = 0 },
					text, length)
		     : NULL;
	struct hf_config unparsed = { .text = joined, .text_length = joined ? strlen(joined) : 0 };
	const struct hf_config *config = NULL;
	bool is_read;

	if (!joined || hf_config_reparse(&unparsed, &config) < 0)
		return NULL;
	is_read = hf_config_effective_values(config, NULL, values) == 0;
	hf_config_free(config);
	return is_read ? values : NULL;
}

static const struct hf_config_values *fetch_values(const struct copy_check *check,
						   struct hf_shared_digest digest,
						   struct hf_config_values *values)
{
	HF_SCOPED char *text = NULL;

	HF_EACH_NODE (n, check->all)
		if (n->lbnode && digest.unordered && !text)
			text = hf_revision_fetch_text(check->context->instance, n, digest);
	return read_values(check, text, text ? strlen(text) : 0, values);
}

/* Returns the latest change since the base whose summary names the key or its entry. If none does,
 * returns the latest change, or NULL. */
static const Holdfast__HistoryEntry *find_change(const Holdfast__History *h,
						 struct hf_shared_digest base, const char *key)
{
	const char *bracket = strrchr(key, ']');
	const char *entry =
		HF_FORMAT("%.*s ", bracket ? (int)(bracket + 1 - key) : (int)strlen(key), key);

	HF_EACH (e, h, entries) {
		if (has_digest(e, base))
			break;
		if (!e->has_failed && !e->is_undone && e->revision->kind != HF_REVISION_ROLLBACK &&
		    (strstr(e->revision->summary, key) || strstr(e->revision->summary, entry)))
			return e;
	}
	return h ? h->entries[0] : NULL;
}

static void report_stale(const struct copy_check *check, struct hf_shared_digest base,
			 const char *key)
{
	const Holdfast__HistoryEntry *e = key ? find_change(check->history, base, key) : NULL;
	const char *path = check->file->path;
	HF_SCOPED char *why = NULL;

	if (e)
		hf_append_text(&why, "would undo a later change of %s (revision %s by %s%s%s)", key,
			       HF_REVISION(check->history, e), e->revision->author,
			       e->has_failed		 ? ", which was rolled back"
			       : e->revision->summary[0] ? ": "
							 : "",
			       e->has_failed ? "" : e->revision->summary);
	hf_change_report(
		check->context, false, path,
		"nothing was changed, because this copy is outdated, and %s; add the later "
		"changes that `lbctl diff %s` shows, and delete the file's line \"" HF_BASE_COMMENT
		"\"",
		why ?: "may undo later changes", path);
}

/* Completes the facts with values, and judges them. */
static bool passes_comparison(const struct copy_check *check, struct hf_copy_facts facts)
{
	const ProtobufCBinaryData running = check->node->written->text;
	struct hf_config_values values[4] = { { NULL, 0 } };
	struct hf_copy_verdict verdict = { .is_stale = false };

	facts.file_values =
		read_values(check, check->file->text, strlen(check->file->text), &values[0]);
	facts.running_values = read_values(check, running.data, running.len, &values[1]);
	facts.base_values = fetch_values(check, facts.file.digest, &values[2]);
	facts.applied_values = fetch_values(check, facts.running.digest, &values[3]);
	if (facts.file_values && facts.running_values)
		verdict = hf_copy_evaluate(&facts);
	if (verdict.is_stale)
		report_stale(check, facts.file.digest, verdict.key);
	HF_EACH_IN (v, values, 4)
		hf_config_values_free(v);
	return !verdict.is_stale;
}

static uint32_t hash_name(const char *text)
{
	return (uint32_t)hf_text_digest_bytes(text, strlen(text));
}

/* A node's own file has no place, since all operators edit it. */
static struct hf_base_comment make_comment(const struct copy_check *check,
					   struct hf_shared_digest base)
{
	const struct hf_apply_file *file = check->file;
	struct hf_base_comment made = {
		.digest = hf_text_digest_make(file->text, strlen(file->text)).shared
	};
	HF_SCOPED char *path = realpath(file->path, NULL);

	if (!base.unordered)
		return made;
	made.lineage = hash_name(HF_FORMAT("%" PRIx64 " %" PRIx64 " %s", base.unordered,
					   base.ordered, check->context->by));
	if (path && !is_own_file(check->all, path))
		made.place =
			hash_name(HF_FORMAT("%s %s", hf_cluster_local(check->all)->name, path));
	return made;
}

bool hf_apply_keeps_later_changes(const struct hf_context *c, const struct hf_cluster *all,
				  const struct hf_apply_file *file, struct hf_base_comment *comment)
{
	HF_SCOPED_HISTORY *history = hf_revisions_fetch(c->instance, all);
	const struct copy_check check = { c, all, file, history, find_current_node(all, history) };
	const struct hf_shared_digest running = digest_of_node(check.node);
	struct hf_copy_facts facts = {
		.file = hf_base_comment_find(file->text, strlen(file->text)),
		.running = comment_of_node(check.node),
		.is_running_file = check.node->local && is_own_file(all, file->path),
	};

	*comment = facts.next = make_comment(&check, facts.file.digest);
	facts.is_foreign = is_foreign(history, facts.file.digest);
	/* An apply that changes no value leaves the comment as it is. */
	if (hf_shared_digest_equal(facts.next.digest, facts.running.digest) &&
	    hf_shared_digest_equal(facts.next.digest, running))
		*comment = facts.running;
	return !facts.file.digest.unordered || hf_shared_digest_equal(facts.file.digest, running) ||
	       hf_shared_digest_equal(facts.next.digest, running) ||
	       passes_comparison(&check, facts);
}
