// SPDX-License-Identifier: BSD-2-Clause
#include "lib/config/masked_text.h"

#include <inttypes.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <yaml.h>

#include "lib/config/parse_tree.h"
#include "lib/config/secret.h"

struct masker {
	yaml_emitter_t emitter;
	yaml_event_t event; /* the next one to emit */
	unsigned char key[crypto_shorthash_KEYBYTES];
};

/* `is_built` is the result of the function that has initialised m->event. */
static bool emit_event(struct masker *m, int is_built)
{
	return is_built && yaml_emitter_emit(&m->emitter, &m->event);
}

static bool emit_scalar(struct masker *m, const char *tag, const char *text, size_t length,
			bool is_plain)
{
	return emit_event(m,
			  yaml_scalar_event_initialize(&m->event, NULL, (yaml_char_t *)tag,
						       (yaml_char_t *)text, (int)length, !tag, !tag,
						       is_plain ? YAML_PLAIN_SCALAR_STYLE
								: YAML_DOUBLE_QUOTED_SCALAR_STYLE));
}

/* Returns where the secret begins in a scalar, or NULL. */
static const char *find_secret(const struct hf_yaml_node *w)
{
	const bool is_item = w->parent->type == HF_YAML_LIST;
	const struct hf_yaml_node *value = is_item ? w->parent : w;
	const struct hf_yaml_node *outer = value->parent->parent;
	char key[HF_YAML_PATH_SIZE];

	/* Paths are slow to build, and no entry of a list, such as a backend, is a check. */
	if (value->index % 2 == 0 || !outer || outer->type == HF_YAML_LIST)
		return NULL;
	hf_yaml_path(value, "", key);
	/* The further items of a list continue its value. */
	if (is_item && w->index)
		return hf_secret_find(key, "first, further") ? w->text : NULL;
	return hf_secret_find(key, w->text);
}

static bool emit_text(struct masker *m, const struct hf_yaml_node *w)
{
	const char *secret = w->is_null ? NULL : find_secret(w), *mask;
	char text[HF_FORMAT_SIZE];
	uint64_t hash;

	if (w->is_null)
		return emit_scalar(m, NULL, "null", 4, true);
	if (!secret)
		return emit_scalar(m, w->is_binary ? "tag:yaml.org,2002:binary" : NULL, w->text,
				   w->length, w->is_plain);
	crypto_shorthash((unsigned char *)&hash, (const unsigned char *)w->text, w->length, m->key);
	/* A long beginning is cut, so that the mask of a valid value is valid, too. */
	mask = hf_format(text, "%.*s" HF_SECRET_PREFIX "%016" PRIx64 ">",
			 secret - w->text < 900 ? (int)(secret - w->text) : 900, w->text,
			 hash ^ w->is_binary);
	return emit_scalar(m, NULL, mask, strlen(mask), false);
}

static bool emit_node(struct masker *m, const struct hf_yaml_node *w)
{
	const bool is_list = w->type == HF_YAML_LIST;
	yaml_event_t *e = &m->event;
	bool is_good;

	if (w->type == HF_YAML_TEXT)
		return emit_text(m, w);
	is_good = emit_event(m, is_list ? yaml_sequence_start_event_initialize(
						  e, NULL, NULL, 1, YAML_ANY_SEQUENCE_STYLE)
					: yaml_mapping_start_event_initialize(
						  e, NULL, NULL, 1, YAML_ANY_MAPPING_STYLE));
	for (uint32_t i = 0; is_good && i < w->count; i++)
		is_good = emit_node(m, w->entries[i]);
	return is_good && emit_event(m, is_list ? yaml_sequence_end_event_initialize(e)
						: yaml_mapping_end_event_initialize(e));
}

static bool emit_document(FILE *out, const struct hf_yaml_node *root,
			  const struct hf_key_ring *keys)
{
	struct masker m;
	yaml_event_t *e = &m.event;
	bool is_good;

	if (!yaml_emitter_initialize(&m.emitter))
		return false;
	/* The key of the flow hash is the only one that is never rotated. */
	hf_key_derive(&keys->flow, HF_KEY_MASK, m.key, sizeof(m.key));
	yaml_emitter_set_output_file(&m.emitter, out);
	is_good = emit_event(&m, yaml_stream_start_event_initialize(e, YAML_UTF8_ENCODING)) &&
		  emit_event(&m, yaml_document_start_event_initialize(e, NULL, NULL, NULL, 1)) &&
		  emit_node(&m, root) && emit_event(&m, yaml_document_end_event_initialize(e, 1));
	yaml_emitter_delete(&m.emitter);
	sodium_memzero(m.key, sizeof(m.key));
	return is_good;
}

char *hf_config_mask_text(const char *text, size_t length, const struct hf_key_ring *keys)
{
	struct hf_config_error error;
	const struct hf_config_text file = { "", (char *)text, length, &error, false };
	struct hf_yaml_node *root = NULL;
	char *masked = NULL;
	size_t size;
	FILE *out = open_memstream(&masked, &size);
	const bool is_good = out && hf_yaml_parse(&file, &root) == 0 && root &&
			     root->type == HF_YAML_SECTION && emit_document(out, root, keys);

	hf_yaml_free(root);
	if (out && fclose(out) == 0 && is_good)
		return masked;
	free(masked);
	return NULL;
}
