// SPDX-License-Identifier: BSD-2-Clause
/* Finds a value in the parse tree, its line, and its path. */
#include <string.h>

#include "lib/config/parse_tree.h"

static const struct hf_yaml_node *find_value(const struct hf_yaml_node *w, const char *key,
					     size_t length)
{
	for (uint32_t i = 0; w && w->type == HF_YAML_SECTION && i < w->count; i += 2)
		if (strncmp(w->entries[i]->text, key, length) == 0 && !w->entries[i]->text[length])
			return w->entries[i + 1];
	return NULL;
}

/* Descends along the parts of *key as far as they exist, and leaves the remaining parts in *key. */
static const struct hf_yaml_node *descend_key(const struct hf_yaml_node *w, const char **key)
{
	while (**key) {
		size_t length = strcspn(*key, ".");
		const struct hf_yaml_node *value = find_value(w, *key, length);

		if (!value)
			break;
		w = value;
		*key += length + ((*key)[length] == '.');
	}
	return w;
}

const struct hf_yaml_node *hf_yaml_get(const struct hf_yaml_node *w, const char *key)
{
	w = descend_key(w, &key);
	return w && !*key && !w->is_null ? w : NULL;
}

const char *hf_yaml_get_text(const struct hf_yaml_node *w, const char *key)
{
	w = hf_yaml_get(w, key);
	return w ? w->text : NULL;
}

int hf_yaml_get_enum(const struct hf_yaml_node *w, const char *key)
{
	w = hf_yaml_get(w, key);
	return w ? w->word : 0;
}

const struct hf_yaml_node *hf_yaml_get_entry(const struct hf_yaml_node *w, const char *key,
					     uint32_t i)
{
	w = hf_yaml_get(w, key);
	return w && i < w->count ? w->entries[i] : NULL;
}

uint32_t hf_yaml_line(const struct hf_yaml_node *w, const char *key)
{
	return descend_key(w, &key)->line;
}

const char *hf_yaml_path(const struct hf_yaml_node *w, const char *key,
			 char path[HF_YAML_PATH_SIZE])
{
	const struct hf_yaml_node *parent = w->parent;
	size_t used;

	if (!parent) {
		path[0] = '\0';
	} else if (parent->type == HF_YAML_SECTION) {
		hf_yaml_path(parent, parent->entries[w->index - 1]->text, path);
	} else {
		used = strlen(hf_yaml_path(parent, "", path));
		snprintf(path + used, HF_YAML_PATH_SIZE - used, "[%u]", w->index);
	}
	used = strlen(path);
	snprintf(path + used, HF_YAML_PATH_SIZE - used, "%s%s", used && *key ? "." : "", key);
	return path;
}
