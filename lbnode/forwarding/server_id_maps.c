// SPDX-License-Identifier: BSD-2-Clause
/* Installs the maps by which the data plane finds a backend from a server ID in a packet: in a QUIC
 * connection ID (QUIC-LB) or in a TCP cookie. The maps hold each pool's formats, and the backend of
 * each server ID. */
#include "lbnode/forwarding/pools.h"

#include <stdlib.h>
#include <string.h>

#include "lbnode/forwarding/pools_internal.h"
#include "lbnode/plan/core/quic_lb.h"

/* Writes the pool's QUIC-LB and cookie formats, if they have changed. `pool` is NULL if no pool has
 * this id. */
static int write_pool_formats(struct hf_pools *p, uint16_t id, const struct hf_config_pool *pool)
{
	struct hf_server_id_maps *maps = &p->server_id_maps;
	struct hf_quic_formats formats = { 0 };
	struct hf_cookie_format cookie = { 0 };
	int err = 0;

	if (pool) {
		formats = hf_quic_formats(pool, &maps->keys[pool - maps->config->pools]);
		cookie = hf_cookie_format(pool, &maps->keys[pool - maps->config->pools]);
	}
	if (memcmp(&maps->formats[id], &formats, sizeof(formats)) != 0) {
		maps->formats[id] = formats;
		err = hf_dataplane_set_quic_formats(p->dataplane, id,
						    pool && pool->quic_count ? &formats : NULL);
	}
	if (err || memcmp(&maps->cookies[id], &cookie, sizeof(cookie)) == 0)
		return err;
	maps->cookies[id] = cookie;
	return hf_dataplane_set_cookie_format(p->dataplane, id, &cookie);
}

/* Installs the server IDs and formats of a plan (the pools with their current backends).
 * pool_ids[i] is the id of its i-th pool. Does nothing until the keys that encrypt server IDs have
 * been loaded for the plan's configuration. */
int hf_server_id_maps_apply(struct hf_pools *p, const struct hf_plan *plan,
			    const uint16_t *pool_ids)
{
	struct hf_server_id_maps *maps = &p->server_id_maps;
	const struct hf_config_pool *pools[HF_MAX_POOLS] = { NULL };
	struct hf_server_ids next;
	int err = 0;

	if (!maps->keys || maps->config != plan->config)
		return 0;
	err = hf_server_ids_build(&next, plan, pool_ids, p->backends, &maps->installed);
	if (!err)
		err = hf_server_ids_apply_diff(&maps->installed, &next, hf_dataplane_set_server_id,
					       p->dataplane);
	for (uint32_t i = 0; i < plan->config->pool_count; i++)
		pools[pool_ids[i]] = &plan->config->pools[i];
	for (uint32_t id = 0; id < HF_MAX_POOLS && !err; id++)
		err = write_pool_formats(p, id, pools[id]);
	free(err ? next.entry : maps->installed.entry);
	if (!err)
		maps->installed = next;
	return err;
}

/* Returns the backend whose server ID is in the QUIC connection ID `bytes`, as the data plane would
 * find it; HF_NO_BACKEND if there is none. */
uint16_t hf_pools_lookup_server_id(const struct hf_pools *p, uint16_t pool, const uint8_t *bytes,
				   size_t length)
{
	const struct hf_server_id_maps *maps = &p->server_id_maps;
	const struct hf_quic_format *format;
	const struct hf_server_id_entry *found;
	struct hf_server_id key = { .pool = pool };
	struct hf_quic_id conn_id = { 0 };

	if (!length || length > sizeof(conn_id.byte))
		return HF_NO_BACKEND;
	memcpy(conn_id.byte, bytes, length);
	/* The config rotation bits in the ID's first byte select the format. A format of length 0
	 * is unused. */
	format = &maps->formats[pool].format[hf_quic_rotation(&conn_id)];
	if (!format->length || format->length >= length)
		return HF_NO_BACKEND;
	hf_quic_lb_decode(format, &conn_id);
	key.length = format->length;
	memcpy(key.id, conn_id.server_id, sizeof(key.id));
	found = hf_server_ids_find(&maps->installed, &key);
	return found ? found->backend : HF_NO_BACKEND;
}
