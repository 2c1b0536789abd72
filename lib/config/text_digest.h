/* SPDX-License-Identifier: BSD-2-Clause */
/* Digests of a configuration file, by which nodes distinguish its versions. They are stored and
 * gossiped, so they never change. */
#ifndef HF_CONFIG_TEXT_DIGEST_H
#define HF_CONFIG_TEXT_DIGEST_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* The values in the shared sections (lib/config/sections.h), without comments and layout. */
struct hf_shared_digest {
	uint64_t unordered; /* hf_config_shared_digest(), which ignores the order of lists */
	uint64_t ordered;   /* a sum over the values; 0: unknown, since 0.4.0 has none */
};

struct hf_text_digest {
	uint64_t bytes;
	struct hf_shared_digest shared;
	uint64_t own;	/* a sum over the values in the node's own sections */
	uint64_t lines; /* a sum over the lines without comments, for release 0.4.0 */
};

/* If the text is not YAML, only `bytes` and `lines` are set. */
struct hf_text_digest hf_text_digest_make(const char *text, size_t length);
/* Returns only hf_text_digest.bytes, which needs no parser. */
uint64_t hf_text_digest_bytes(const char *text, size_t length);

static inline bool hf_shared_digest_equal(struct hf_shared_digest a, struct hf_shared_digest b)
{
	return a.unordered == b.unordered && (a.ordered == b.ordered || !a.ordered || !b.ordered);
}

/* A digest of what an edit has done to the shared values, or else to the node's own. The same edit
 * has the same digest in files that differ elsewhere. 0: no value has changed. */
static inline uint64_t hf_text_edit_digest(const struct hf_text_digest *from,
					   const struct hf_text_digest *to)
{
	return to->shared.ordered - from->shared.ordered ?: to->own - from->own;
}

#endif
