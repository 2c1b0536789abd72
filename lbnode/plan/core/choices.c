// SPDX-License-Identifier: BSD-2-Clause
/* Computes the backend for each slot of a pool's Maglev table (its "choices") from the backends'
 * weights, and caches results by a hash of the inputs. No I/O. */
#include "lbnode/plan/core/choices.h"

#include <errno.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "lib/base/mix.h"
#include "lib/cluster/maglev.h"

struct hf_choice_cache {
	uint32_t count;
	struct {
		uint64_t key;
		uint16_t *positions;
	} by_pool[];
};

/* Fills positions[] with each slot's backend, as its position in the pool counted from 1; 0 means
 * none. Returns 0 or -ENOMEM. */
int hf_choices_compute(uint16_t *positions, const struct hf_plan_pool *pool)
{
	struct hf_maglev_member *candidates = calloc(pool->backend_count + 1, sizeof(*candidates));
	uint32_t count = 0;
	int err = 0;

	if (!candidates)
		return -ENOMEM;
	for (uint32_t i = 0; i < pool->backend_count; i++) {
		const struct hf_backend_status *u = &pool->backends[i];

		if (u->weight)
			candidates[count++] = (struct hf_maglev_member){
				u->member.name, hf_backend_apply_factor(u, u->weight), i + 1
			};
	}
	/* If operators have taken all backends out of service, the table stays empty, and new flows
	 * have nowhere to go. */
	memset(positions, 0, pool->config->table_size * sizeof(*positions));
	if (count)
		err = hf_maglev_fill(candidates, count, positions, pool->config->table_size);
	free(candidates);
	return err;
}

/* Returns the cache key: a hash of everything that the pool's Maglev table depends on. */
uint64_t hf_choices_key(const struct hf_plan_pool *pool)
{
	uint64_t key = pool->config->table_size;

	/* Each backend's name is hashed under a key made of its numbers, and of the hash so far. */
	for (uint32_t i = 0; i < pool->backend_count; i++) {
		const struct hf_backend_status *u = &pool->backends[i];
		const uint64_t numbers[] = { hf_hash_mix64(key) +
						     hf_backend_apply_factor(u, u->weight),
					     u->member.identity };

		_Static_assert(sizeof(numbers) == crypto_shorthash_KEYBYTES, "they are the key");
		crypto_shorthash((uint8_t *)&key, (const uint8_t *)u->member.name,
				 strlen(u->member.name), (const uint8_t *)numbers);
	}
	return key;
}

struct hf_choice_cache *hf_choice_cache_new(uint32_t pool_count)
{
	return calloc(1, sizeof(struct hf_choice_cache) +
				 pool_count * sizeof(((struct hf_choice_cache *)0)->by_pool[0]));
}

void hf_choice_cache_delete(struct hf_choice_cache *c)
{
	for (uint32_t i = 0; c && i < c->count; i++)
		free(c->by_pool[i].positions);
	free(c);
}

void hf_choice_cache_add_pool(struct hf_choice_cache *c, const struct hf_plan_pool *pool)
{
	uint16_t *positions = malloc(pool->config->table_size * sizeof(*positions));

	if (!positions || hf_choices_compute(positions, pool) < 0) {
		free(positions);
		return;
	}
	c->by_pool[c->count].key = hf_choices_key(pool);
	c->by_pool[c->count++].positions = positions;
}

const uint16_t *hf_choice_cache_find(const struct hf_choice_cache *c, uint64_t key)
{
	for (uint32_t i = 0; c && i < c->count; i++)
		if (c->by_pool[i].key == key)
			return c->by_pool[i].positions;
	return NULL;
}
