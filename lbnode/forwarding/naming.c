// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/forwarding/pools.h"

#include <stdlib.h>
#include <string.h>

#include "lbnode/plan/core/quic_lb.h"

/* `pool` is NULL if none has this id. */
static int put_pool(struct hf_pools *p, uint16_t id, const struct hf_config_pool *pool)
{
	struct hf_server_id_maps *n = &p->server_id_maps;
	struct hf_quic_formats formats = { 0 };
	struct hf_cookie_format cookie = { 0 };
	int err = 0;

	if (pool) {
		formats = hf_quic_formats(pool, &n->keys[pool - n->config->pools]);
		cookie = hf_cookie_format(pool, &n->keys[pool - n->config->pools]);
	}
	if (memcmp(&n->formats[id], &formats, sizeof(formats)) != 0) {
		n->formats[id] = formats;
		err = hf_dataplane_set_quic_formats(p->dataplane, id,
						    pool && pool->quic_count ? &formats : NULL);
	}
	if (err || memcmp(&n->cookies[id], &cookie, sizeof(cookie)) == 0)
		return err;
	n->cookies[id] = cookie;
	return hf_dataplane_set_cookie_format(p->dataplane, id, &cookie);
}

int hf_server_id_maps_apply(struct hf_pools *p, const struct hf_plan *plan,
			    const uint16_t *pool_ids)
{
	struct hf_server_id_maps *n = &p->server_id_maps;
	const struct hf_config_pool *pools[HF_MAX_POOLS] = { NULL };
	struct hf_server_ids next;
	int err = 0;

	if (!n->keys || n->config != plan->config)
		return 0;
	err = hf_server_ids_list(&next, plan, pool_ids, p->backends, &n->installed);
	if (!err)
		err = hf_server_ids_change(&n->installed, &next, hf_dataplane_set_server_id,
					   p->dataplane);
	for (uint32_t i = 0; i < plan->config->pool_count; i++)
		pools[pool_ids[i]] = &plan->config->pools[i];
	for (uint32_t id = 0; id < HF_MAX_POOLS && !err; id++)
		err = put_pool(p, id, pools[id]);
	free(err ? next.entry : n->installed.entry);
	if (!err)
		n->installed = next;
	return err;
}

uint16_t hf_server_id_maps_lookup(const struct hf_server_id_maps *n, uint16_t pool,
				  const uint8_t *bytes, size_t length)
{
	const struct hf_quic_format *format;
	const struct hf_named_backend *found;
	struct hf_server_id key = { .pool = pool };
	struct hf_quic_id id = { 0 };

	if (!length || length > sizeof(id.byte))
		return HF_NO_BACKEND;
	memcpy(id.byte, bytes, length);
	format = &n->formats[pool].format[hf_quic_rotation(&id)];
	if (!format->length || format->length >= length)
		return HF_NO_BACKEND;
	hf_quic_lb_read(format, &id);
	key.length = format->length;
	memcpy(key.id, id.server_id, sizeof(key.id));
	found = hf_server_ids_find(&n->installed, &key);
	return found ? found->backend : HF_NO_BACKEND;
}
