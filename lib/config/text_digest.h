/* SPDX-License-Identifier: BSD-2-Clause */
/* Digests of a configuration file, by which nodes distinguish its versions. They are stored and
 * gossiped, so the way they are computed must never change. */
#ifndef HF_CONFIG_TEXT_DIGEST_H
#define HF_CONFIG_TEXT_DIGEST_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Digests of the values in the sections that all nodes share (lib/config/sections.h). Comments and
 * layout don't count. */
struct hf_shared_digest {
	uint64_t unordered; /* hf_config_shared_digest(), which ignores the order of lists */
	/* A sum of the values' hashes, which depends on the order of lists. 0: unknown, in a
	 * revision that a migration has made without its text. */
	uint64_t ordered;
};

struct hf_text_digest {
	uint64_t bytes;
	struct hf_shared_digest shared;
	uint64_t own; /* a sum of the hashes of the values in the sections that nodes don't share */
};

/* If the text is not YAML, only `bytes` is set. */
struct hf_text_digest hf_text_digest_make(const char *text, size_t length);
/* Returns only hf_text_digest.bytes, which needs no parser. */
uint64_t hf_text_digest_bytes(const char *text, size_t length);

static inline bool hf_shared_digest_equal(struct hf_shared_digest a, struct hf_shared_digest b)
{
	return a.unordered == b.unordered && (a.ordered == b.ordered || !a.ordered || !b.ordered);
}

/* Returns a digest of an edit: of its changes to the shared values or, if there are none, to the
 * node's own. The files' digests are sums, so the same edit has the same digest even in files that
 * differ elsewhere. 0: no value has changed. */
static inline uint64_t hf_text_edit_digest(const struct hf_text_digest *from,
					   const struct hf_text_digest *to)
{
	return to->shared.ordered - from->shared.ordered ?: to->own - from->own;
}

#endif
