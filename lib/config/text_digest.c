// SPDX-License-Identifier: BSD-2-Clause
#include "lib/config/text_digest.h"

#include <sodium.h>

#include "lib/base/mix.h"
#include "lib/config/digest.h"
#include "lib/config/parse_tree.h"
#include "lib/config/sections.h"

uint64_t hf_text_digest_bytes(const char *text, size_t length)
{
	static const unsigned char key[crypto_shorthash_KEYBYTES] = "holdfast change";
	uint64_t hash;

	crypto_shorthash((unsigned char *)&hash, (const unsigned char *)text, length, key);
	return hash | 1;
}

static uint64_t hash_scalar(const struct hf_yaml_node *w, uint64_t path)
{
	return hf_hash_mix64(path + hf_text_digest_bytes(w->text, w->length));
}

/* `path` is a hash of the keys and list positions that lead to `w`. */
static uint64_t sum_values(const struct hf_yaml_node *w, uint64_t path)
{
	uint64_t sum = 0;

	if (w->type == HF_YAML_TEXT)
		return w->is_null ? 0 : hash_scalar(w, path);
	if (w->type == HF_YAML_LIST) {
		for (uint32_t i = 0; i < w->count; i++)
			sum += sum_values(w->entries[i], hf_hash_mix64(path + i + 1));
		return sum;
	}
	for (uint32_t i = 0; i + 1 < w->count; i += 2)
		sum += sum_values(w->entries[i + 1], hash_scalar(w->entries[i], path));
	return sum;
}

static void sum_sections(const struct hf_yaml_node *root, struct hf_text_digest *digest)
{
	digest->shared.ordered = 1;
	for (uint32_t i = 0; i + 1 < root->count; i += 2) {
		const struct hf_yaml_node *key = root->entries[i];
		const uint64_t sum = sum_values(root->entries[i + 1], hash_scalar(key, 0));

		if (hf_sections_kind_of(key->text) == HF_SECTIONS_SHARED)
			digest->shared.ordered += sum;
		else
			digest->own += sum;
	}
}

struct hf_text_digest hf_text_digest_make(const char *text, size_t length)
{
	struct hf_text_digest digest = { .bytes = hf_text_digest_bytes(text, length) };
	struct hf_config_error error;
	const struct hf_config_text file = { "", (char *)text, length, &error, false };
	struct hf_yaml_node *root = NULL;

	if (hf_yaml_parse(&file, &root) == 0 && root && root->type == HF_YAML_SECTION) {
		digest.shared.unordered = hf_config_shared_digest(text, length, NULL);
		sum_sections(root, &digest);
	}
	hf_yaml_free(root);
	return digest;
}
