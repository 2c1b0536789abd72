// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/config/own_edits.h"

#include <string.h>

#include "lbctl/config/comparison.h"
#include "lbctl/config/diff.h"
#include "lbctl/config/file.h"
#include "lbctl/memory.h"
#include "lib/base/format.h"
#include "lib/config/effective.h"
#include "lib/config/sections.h"

struct edited_file {
	const struct hf_own_edits_input *input;
	struct hf_config_values written; /* of its own sections */
	struct hf_config_values effective;
};

/* Whether the key is in one of the own sections that the file has, or should have. */
static bool is_compared(const struct edited_file *f, const char *path)
{
	const int length = (int)strcspn(path, ".[");

	if (hf_sections_kind_of(HF_FORMAT("%.*s", length, path)) == HF_SECTIONS_SHARED ||
	    (f->input->is_node_absent && hf_is_per_node_key(path)))
		return false;
	HF_EACH_IN (v, f->written.list, f->written.count)
		if (strncmp(v->path, path, length + 1) == 0)
			return true;
	return f->input->is_whole;
}

/* Lists the keys that the file or the node sets, and whose values differ. Returns their number. */
static uint32_t list_edits(const struct edited_file *f, const struct hf_config_values *running,
			   char **keys)
{
	uint32_t count = 0;

	HF_EACH_IN (v, f->effective.list, f->effective.count) {
		const struct hf_config_value *now = hf_config_values_find(running, v->path);

		if ((!v->is_default || (now && !now->is_default)) &&
		    (!now || strcmp(now->text, v->text) != 0) && is_compared(f, v->path))
			hf_append_text(keys, "%s%s", count++ ? ", " : "", v->path);
	}
	HF_EACH_IN (now, running->list, running->count)
		if (!now->is_default && !hf_config_values_find(&f->effective, now->path) &&
		    is_compared(f, now->path))
			hf_append_text(keys, "%s%s", count++ ? ", " : "", now->path);
	return count;
}

/* Like list_edits(), but returns UINT32_MAX if the node's configuration is unknown. */
static uint32_t compare_with_node(const struct edited_file *f, const struct hf_node *n, char **keys)
{
	const struct hf_config *config = hf_node_config(n);
	struct hf_config_values running = { NULL, 0 };
	uint32_t count = UINT32_MAX;

	if (config && hf_config_effective_values(config, NULL, &running) == 0)
		count = list_edits(f, &running, keys);
	hf_config_values_free(&running);
	hf_config_free(config);
	return count;
}

static char *compare_with_nodes(const struct edited_file *f, const struct hf_cluster *all)
{
	uint32_t fewest = UINT32_MAX;
	char *result = NULL;

	HF_EACH_NODE (n, all) {
		char *keys = NULL;
		const uint32_t count = fewest ? compare_with_node(f, n, &keys) : UINT32_MAX;

		free(count < fewest ? result : keys);
		if (count < fewest) {
			result = keys;
			fewest = count;
		}
	}
	return result;
}

/* A shortcut for the usual case, since large files are slow to compare by value. */
static bool has_node_this_text(const struct hf_cluster *all, const char *own)
{
	HF_EACH_NODE (n, all) {
		HF_SCOPED char *running =
			n->written && n->written->text.len
				? hf_pick_sections(n->written->text.data, n->written->text.len,
						   HF_SECTIONS_OWN)
				: NULL;

		if (running && strcmp(running, own) == 0)
			return true;
	}
	return false;
}

char *hf_name_own_edits(const struct hf_own_edits_input *input, const struct hf_cluster *all)
{
	HF_SCOPED char *own = hf_pick_sections(input->text, strlen(input->text), HF_SECTIONS_OWN);
	FILE *stream =
		own[0] && !has_node_this_text(all, own) ? fmemopen(own, strlen(own), "r") : NULL;
	struct edited_file f = { .input = input };
	char *keys = NULL;

	if (!stream)
		return NULL;
	if (hf_config_values_read(stream, &f.written) == 0 &&
	    hf_config_effective_values(input->config, NULL, &f.effective) == 0)
		keys = compare_with_nodes(&f, all);
	fclose(stream);
	hf_config_values_free(&f.written);
	hf_config_values_free(&f.effective);
	return keys;
}
