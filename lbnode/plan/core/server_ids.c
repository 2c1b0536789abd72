// SPDX-License-Identifier: BSD-2-Clause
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

static int compare(const void *a, const void *b)
{
	return memcmp(a, b, sizeof(struct hf_server_id));
}

/* Rotations whose IDs have the same length have the same names, so these are added twice. */
static void add_names(struct hf_server_ids *ids, const struct hf_config_pool *pool,
		      uint16_t pool_id, const struct hf_pool_member *member, uint16_t backend)
{
	for (uint32_t i = 0; i < pool->quic_count; i++) {
		const struct hf_config_quic *q = &pool->quic[i];
		struct hf_named_backend *entry = &ids->entry[ids->count++];

		*entry = (struct hf_named_backend){
			.id = { .pool = pool_id, .length = q->server_id_length + q->nonce_length },
			.backend = backend,
		};
		memcpy(entry->id.id, member->server_id, q->server_id_length);
	}
	if (pool->cookie_bits)
		ids->entry[ids->count++] = (struct hf_named_backend){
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

/* Keeps the names of backends that have left their pool. Their flows continue, and may arrive from
 * other nodes. */
static void keep_cookies(struct hf_server_ids *ids, const struct hf_plan *plan,
			 const uint16_t *pool_ids, const struct hf_backends *backends,
			 const struct hf_server_ids *now)
{
	const struct hf_server_ids listed = *ids;

	for (uint32_t i = 0; i < now->count && ids->count < HF_MAX_SERVER_IDS; i++) {
		const struct hf_named_backend *e = &now->entry[i];

		if (!e->id.length &&
		    hf_backends_get(backends, e->backend)->state == HF_BACKEND_DRAINING &&
		    is_in_plan(plan, pool_ids, e->id.pool) && !hf_server_ids_find(&listed, &e->id))
			ids->entry[ids->count++] = *e;
	}
}

/* Sorts the entries, and removes duplicates. */
static void sort_names(struct hf_server_ids *ids)
{
	uint32_t kept = 0;

	qsort(ids->entry, ids->count, sizeof(*ids->entry), compare);
	for (uint32_t i = 0; i < ids->count; i++)
		if (!i || compare(&ids->entry[i], &ids->entry[i - 1]) != 0)
			ids->entry[kept++] = ids->entry[i];
	ids->count = kept;
}

int hf_server_ids_list(struct hf_server_ids *ids, const struct hf_plan *plan,
		       const uint16_t *pool_ids, const struct hf_backends *backends,
		       const struct hf_server_ids *now)
{
	uint32_t room = now->count;

	for (uint32_t i = 0; i < plan->config->pool_count; i++)
		room += plan->pools[i].backend_count * (plan->config->pools[i].quic_count + 1);
	*ids = (struct hf_server_ids){ .entry = calloc(room + 1, sizeof(*ids->entry)) };
	if (!ids->entry)
		return -ENOMEM;
	for (uint32_t i = 0; i < plan->config->pool_count; i++)
		for (uint32_t j = 0; j < plan->pools[i].backend_count; j++) {
			const struct hf_pool_member *m = &plan->pools[i].backends[j].member;

			add_names(ids, &plan->config->pools[i], pool_ids[i], m,
				  hf_backends_id(backends, m->identity));
		}
	sort_names(ids);
	keep_cookies(ids, plan, pool_ids, backends, now);
	sort_names(ids);
	return 0;
}

const struct hf_named_backend *hf_server_ids_find(const struct hf_server_ids *ids,
						  const struct hf_server_id *id)
{
	return bsearch(id, ids->entry, ids->count, sizeof(*ids->entry), compare);
}

int hf_server_ids_change(const struct hf_server_ids *now, const struct hf_server_ids *next,
			 int (*set)(void *context, const struct hf_server_id *id,
				    const __u32 *backend),
			 void *context)
{
	uint32_t i = 0, j = 0;
	int err = 0;

	while (!err && (i < now->count || j < next->count)) {
		int order = i == now->count    ? 1
			    : j == next->count ? -1
					       : compare(&now->entry[i], &next->entry[j]);

		if (order < 0)
			set(context, &now->entry[i].id, NULL);
		else if (order > 0 || now->entry[i].backend != next->entry[j].backend)
			err = set(context, &next->entry[j].id, &next->entry[j].backend);
		i += order <= 0;
		j += order >= 0;
	}
	return err;
}
