// SPDX-License-Identifier: BSD-2-Clause
/* Finds a value in the file as it was written, its line, and its path. */
#include <string.h>

#include "lib/config/written.h"

static const struct hf_written *find_value(const struct hf_written *w, const char *key,
					   size_t length)
{
	for (uint32_t i = 0; w && w->type == HF_WRITTEN_SECTION && i < w->count; i += 2)
		if (strncmp(w->entries[i]->text, key, length) == 0 && !w->entries[i]->text[length])
			return w->entries[i + 1];
	return NULL;
}

/* Follows the parts of *key as far as they exist, and leaves the others in it. */
static const struct hf_written *follow_key(const struct hf_written *w, const char **key)
{
	while (**key) {
		size_t length = strcspn(*key, ".");
		const struct hf_written *value = find_value(w, *key, length);

		if (!value)
			break;
		w = value;
		*key += length + ((*key)[length] == '.');
	}
	return w;
}

const struct hf_written *hf_written_get(const struct hf_written *w, const char *key)
{
	w = follow_key(w, &key);
	return w && !*key && !w->is_null ? w : NULL;
}

const char *hf_written_text(const struct hf_written *w, const char *key)
{
	w = hf_written_get(w, key);
	return w ? w->text : NULL;
}

int hf_written_word(const struct hf_written *w, const char *key)
{
	w = hf_written_get(w, key);
	return w ? w->word : 0;
}

const struct hf_written *hf_written_entry(const struct hf_written *w, const char *key, uint32_t i)
{
	w = hf_written_get(w, key);
	return w && i < w->count ? w->entries[i] : NULL;
}

uint32_t hf_written_line(const struct hf_written *w, const char *key)
{
	return follow_key(w, &key)->line;
}

const char *hf_written_path(const struct hf_written *w, const char *key, char path[HF_WRITTEN_PATH])
{
	const struct hf_written *parent = w->parent;
	size_t used;

	if (!parent) {
		path[0] = '\0';
	} else if (parent->type == HF_WRITTEN_SECTION) {
		hf_written_path(parent, parent->entries[w->index - 1]->text, path);
	} else {
		used = strlen(hf_written_path(parent, "", path));
		snprintf(path + used, HF_WRITTEN_PATH - used, "[%u]", w->index);
	}
	used = strlen(path);
	snprintf(path + used, HF_WRITTEN_PATH - used, "%s%s", used && *key ? "." : "", key);
	return path;
}
