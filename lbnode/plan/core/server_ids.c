// SPDX-License-Identifier: BSD-2-Clause
/*
 * Builds the table that maps server IDs to backend ids, and computes the changes between two such
 * tables. A server ID is a number in a QUIC connection ID or a TCP cookie, by which a packet names
 * its own backend. No I/O.
 *
 * A table is a sorted array. Its key has the pool, the server ID, and a `length`: that of server ID
 * and nonce for QUIC, and 0 for a cookie.
 */
#include "lbnode/plan/core/server_ids.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/plan/core/quic_lb.h"

_Static_assert(HF_CONFIG_SERVER_IDS_MAX == HF_MAX_SERVER_IDS, "the map has room for all");

struct hf_quic_formats hf_quic_formats(const struct hf_config_pool *pool,
				       const struct hf_pool_keys *keys)
{
	struct hf_quic_formats formats = { 0 };

	for (uint32_t i = 0; i < pool->quic_count; i++) {
		const struct hf_config_quic *q = &pool->quic[i];

		/* The config rotation bits at the start of a connection ID select its format. */
		formats.format[q->rotation] = hf_quic_format(q->server_id_length, q->nonce_length,
							     q->key_file ? keys->quic[i] : NULL);
	}
	return formats;
}

struct hf_cookie_format hf_cookie_format(const struct hf_config_pool *pool,
					 const struct hf_pool_keys *keys)
{
	struct hf_cookie_format format = { .bits = pool->cookie_bits };

	if (pool->cookie_bits)
		memcpy(&format.key, keys->cookie, sizeof(format.key));
	return format;
}

static int compare_ids(const void *a, const void *b)
{
	return memcmp(a, b, sizeof(struct hf_server_id));
}

/* Adds the backend's server ID for each QUIC-LB configuration, and for cookies. Configurations
 * whose connection IDs have the same length give duplicate entries, which are removed later. */
static void add_server_ids(struct hf_server_ids *ids, const struct hf_config_pool *pool,
			   uint16_t pool_id, const struct hf_pool_member *member, uint16_t backend)
{
	for (uint32_t i = 0; i < pool->quic_count; i++) {
		const struct hf_config_quic *q = &pool->quic[i];
		struct hf_server_id_entry *entry = &ids->entry[ids->count++];

		*entry = (struct hf_server_id_entry){
			.id = { .pool = pool_id, .length = q->server_id_length + q->nonce_length },
			.backend = backend,
		};
		memcpy(entry->id.id, member->server_id, q->server_id_length);
	}
	if (pool->cookie_bits)
		ids->entry[ids->count++] = (struct hf_server_id_entry){
			.id = { .pool = pool_id, .id = { member->cookie_id } },
			.backend = backend,
		};
}

static bool is_in_plan(const struct hf_plan *plan, const uint16_t *pool_ids, uint16_t pool)
{
	for (uint32_t i = 0; i < plan->config->pool_count; i++)
		if (pool_ids[i] == pool)
			return true;
	return false;
}

/* Copies from `current` the cookie IDs of draining backends, unless the new table has given the ID
 * to another backend. These backends have left their pool, but their flows continue, and can arrive
 * at a node that knows them only by the cookie. */
static void retain_draining_ids(struct hf_server_ids *ids, const struct hf_plan *plan,
				const uint16_t *pool_ids, const struct hf_backends *backends,
				const struct hf_server_ids *current)
{
	const struct hf_server_ids new_ids = *ids;

	for (uint32_t i = 0; i < current->count && ids->count < HF_MAX_SERVER_IDS; i++) {
		const struct hf_server_id_entry *e = &current->entry[i];

		/* A length of 0 marks a cookie ID. */
		if (!e->id.length &&
		    hf_backends_get(backends, e->backend)->state == HF_BACKEND_DRAINING &&
		    is_in_plan(plan, pool_ids, e->id.pool) && !hf_server_ids_find(&new_ids, &e->id))
			ids->entry[ids->count++] = *e;
	}
}

/* Sorts the entries, and removes duplicates. */
static void sort_unique(struct hf_server_ids *ids)
{
	uint32_t kept = 0;

	qsort(ids->entry, ids->count, sizeof(*ids->entry), compare_ids);
	for (uint32_t i = 0; i < ids->count; i++)
		if (!i || compare_ids(&ids->entry[i], &ids->entry[i - 1]) != 0)
			ids->entry[kept++] = ids->entry[i];
	ids->count = kept;
}

int hf_server_ids_build(struct hf_server_ids *ids, const struct hf_plan *plan,
			const uint16_t *pool_ids, const struct hf_backends *backends,
			const struct hf_server_ids *current)
{
	uint32_t capacity = current->count;

	for (uint32_t i = 0; i < plan->config->pool_count; i++)
		capacity += plan->pools[i].backend_count * (plan->config->pools[i].quic_count + 1);
	*ids = (struct hf_server_ids){ .entry = calloc(capacity + 1, sizeof(*ids->entry)) };
	if (!ids->entry)
		return -ENOMEM;
	for (uint32_t i = 0; i < plan->config->pool_count; i++)
		for (uint32_t j = 0; j < plan->pools[i].backend_count; j++) {
			const struct hf_pool_member *m = &plan->pools[i].backends[j].member;

			add_server_ids(ids, &plan->config->pools[i], pool_ids[i], m,
				       hf_backends_id(backends, m->identity));
		}
	/* The first sort lets retain_draining_ids() search the table. */
	sort_unique(ids);
	retain_draining_ids(ids, plan, pool_ids, backends, current);
	sort_unique(ids);
	return 0;
}

const struct hf_server_id_entry *hf_server_ids_find(const struct hf_server_ids *ids,
						    const struct hf_server_id *id)
{
	return bsearch(id, ids->entry, ids->count, sizeof(*ids->entry), compare_ids);
}

/* Walks both sorted tables in step, and calls set() for each entry that was added or changed, or
 * with a NULL backend for each that was removed. Errors of removals are ignored. */
int hf_server_ids_apply_diff(const struct hf_server_ids *current, const struct hf_server_ids *next,
			     int (*set)(void *context, const struct hf_server_id *id,
					const __u32 *backend),
			     void *context)
{
	uint32_t i = 0, j = 0;
	int err = 0;

	while (!err && (i < current->count || j < next->count)) {
		/* Negative: the key is only in `current`. Positive: it is only in `next`. 0: it is
		 * in both. */
		int cmp = i == current->count ? 1
			  : j == next->count  ? -1
					      : compare_ids(&current->entry[i], &next->entry[j]);

		if (cmp < 0)
			set(context, &current->entry[i].id, NULL);
		else if (cmp > 0 || current->entry[i].backend != next->entry[j].backend)
			err = set(context, &next->entry[j].id, &next->entry[j].backend);
		i += cmp <= 0;
		j += cmp >= 0;
	}
	return err;
}
