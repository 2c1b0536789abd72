/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Computes hf_config_digest() step by step, for callers with other backends than the file lists.
 * Call begin, then pool for each pool of the configuration in order, followed by backend as often
 * as its `backend_count` says, then end.
 */
#ifndef HF_CONFIG_DIGEST_H
#define HF_CONFIG_DIGEST_H

#include <sodium.h>

#include "lib/config/config.h"

struct hf_config_hash {
	crypto_generichash_state state;
};

void hf_config_hash_begin(struct hf_config_hash *hash, const struct hf_config *config);
/* Starts an empty digest. Use it instead of hf_config_hash_begin() to hash only some services or
 * pools. */
void hf_config_hash_init(struct hf_config_hash *hash);
void hf_config_hash_service(struct hf_config_hash *hash, const struct hf_config_service *service,
			    const char *pool);
void hf_config_hash_pool(struct hf_config_hash *hash, const struct hf_config_pool *pool,
			 uint32_t backend_count);
void hf_config_hash_backend(struct hf_config_hash *hash, const char *name,
			    const struct hf_address *address, uint32_t weight);
/* Returns the digest: never 0. */
uint64_t hf_config_hash_end(struct hf_config_hash *hash);

/* A digest of what a health check sends and accepts. Its intervals and counts are left out. */
uint64_t hf_config_check_digest(const struct hf_config_check *check);

/* Returns a digest of all values in the sections that all nodes share (lib/config/sections.h), or 0
 * if the text can't be parsed. It leaves out the section `ignored`, which may be NULL. */
uint64_t hf_config_shared_digest(const char *text, size_t length, const char *ignored);

#endif
