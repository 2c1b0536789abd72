// SPDX-License-Identifier: BSD-2-Clause
/*
 * Writes an earlier configuration back to the configuration file. That is either the rollout's goal
 * (the configuration that this node should run, by the cluster's history), or simply the previous
 * text.
 *
 * The journal stores each text that this node has loaded, under the digest of its bytes. A text has
 * shared sections, which are the same on all nodes, and the node's own sections.
 */
#include "lbnode/config/restore.h"

#include <stdlib.h>
#include <string.h>

#include "lbnode/config/journal_file.h"
#include "lbnode/config/rollback_file.h"
#include "lbnode/lbnode.h"
#include "lbnode/persist/saved_config.h"
#include "lib/base/log.h"
#include "lib/config/sections.h"

/* Returns a new text with the own sections of the running configuration and the shared sections of
 * `stored`, or NULL if out of memory. *length is the length of `stored` on entry, and that of the
 * result on return. */
static char *combine_sections(const struct hf_config *running, const char *stored, size_t *length)
{
	const size_t stored_length = *length;
	char *text = NULL;
	FILE *out = open_memstream(&text, length);

	if (!out)
		return NULL;
	hf_sections_write(out, running->text, running->text_length, HF_SECTIONS_OWN);
	hf_sections_write(out, stored, stored_length, HF_SECTIONS_BASE | HF_SECTIONS_SHARED);
	if (fclose(out) == 0)
		return text;
	free(text);
	return NULL;
}

/* Replaces the configuration file by `text`. If the stored text could not be read, `text` is NULL.
 * The rollback file, a copy next to the configuration file, is then used if its digest is
 * `bytes_digest`. */
static int write_config_file(const struct hf_lbnode *lbnode, const char *text, size_t length,
			     uint64_t bytes_digest, struct hf_restore_effects *effects)
{
	struct hf_restore_request restore = {
		lbnode->config_path,
		text,
		length,
		.text_digest = text ? hf_text_digest_bytes(text, length) : bytes_digest,
		.running_digest =
			hf_text_digest_bytes(lbnode->config->text, lbnode->config->text_length),
	};
	const int err = hf_rollback_file_restore(&restore);

	effects->unloaded_copy = err ? 0 : restore.unloaded_copy;
	return err;
}

/* If `err` means that the file is read-only, tells the operator where the wanted text is. Returns
 * `err`. */
static int report_read_only(const struct hf_lbnode *lbnode, const char *copy, int err)
{
	if (hf_is_read_only(err))
		hf_error(
			"%s can't be replaced: %s; the former one is %s: copy it there, and `lbctl "
			"reload`",
			lbnode->config_path, strerror(-err), copy);
	return err;
}

int hf_restore_goal(const struct hf_lbnode *lbnode, const struct hf_rollout *r,
		    struct hf_restore_effects *effects)
{
	const uint64_t bytes_digest = r->goal.stored->text.bytes;
	size_t length = 0;
	char *stored = hf_journal_text_load(lbnode->instance, bytes_digest, &length);
	char *combined = stored && !r->restores_whole_file
				 ? combine_sections(lbnode->config, stored, &length)
				 : NULL;
	const int err = write_config_file(lbnode, r->restores_whole_file ? stored : combined,
					  length, bytes_digest, effects);
	char copy[PATH_MAX];

	free(stored);
	free(combined);
	hf_journal_text_path(lbnode->instance, bytes_digest, copy);
	/* An unconfirmed change must be rolled back even if the file is read-only. In that case
	 * only, succeed, and have the caller load the stored copy. */
	if (!hf_is_read_only(err) || !hf_journal_is_unconfirmed(&r->journal))
		return report_read_only(lbnode, copy, err);
	memcpy(effects->copy_path, copy, sizeof(copy));
	return 0;
}

int hf_restore_previous(const struct hf_lbnode *lbnode, struct hf_restore_effects *effects)
{
	size_t length;
	char *text = (char *)hf_saved_config_previous_text(lbnode->instance, &length);
	char copy[PATH_MAX];
	int err;

	if (!text) {
		hf_error("there is no former configuration: this one has been in force all the "
			 "time");
		return -ENOENT;
	}
	err = write_config_file(lbnode, text, length, 0, effects);
	free(text);
	hf_saved_config_previous_path(lbnode->instance, copy);
	return report_read_only(lbnode, copy, err);
}
