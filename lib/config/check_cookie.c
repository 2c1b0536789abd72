// SPDX-License-Identifier: BSD-2-Clause
/* Cookies: the ids that backends have in TCP's timestamps (lib/packet/cookie.h). */
#include <errno.h>

#include "lib/config/internal.h"
#include "lib/config/server_id.h"
#include "lib/config/sorting.h"
#include "lib/packet/cookie.h"

#define BITS_DEFAULT 10 /* 1,024 ids, and echoes of an hour */

static int check_cookie_keys(struct hf_config_checker *c, uint32_t i)
{
	const struct written_pool *written = &c->written->pools[i];
	struct hf_config_pool *pool = &c->config->pools[i];

	if (!written->cookie)
		return !written->cookie_key_file && !written->cookie_bits
			       ? 0
			       : hf_config_fault(c, hf_config_path("pools[%u]", i),
						 "cookie_key_file and cookie_bits need cookie: "
						 "timestamps; add it");
	if (!written->cookie_key_file)
		return hf_config_fault(c, hf_config_path("pools[%u].cookie", i),
				       "cookies need a key; add cookie_key_file");
	if (!c->written->node.address_count)
		return hf_config_fault(c, hf_config_path("pools[%u].cookie", i),
				       "cookies need node.addresses, to which backends return "
				       "packets of unknown connections; add it");
	if (!pool->last_chance)
		return hf_config_fault(
			c, hf_config_path("pools[%u].last_chance", i),
			"false contradicts cookies, which need lbhost on all backends; remove it");
	pool->cookie_key_file = written->cookie_key_file;
	return hf_config_number(c, written->cookie_bits, BITS_DEFAULT, HF_COOKIE_BITS_MIN,
				HF_COOKIE_BITS_MAX, hf_config_path("pools[%u].cookie_bits", i),
				&pool->cookie_bits);
}

static int read_cookie_id(struct hf_config_checker *c, uint32_t pool, uint32_t i)
{
	const char *written = c->written->pools[pool].backends[i].cookie_id;
	struct hf_config_backend *backend = &c->config->pools[pool].backends[i];
	uint32_t bits = c->config->pools[pool].cookie_bits;
	const char *path = hf_config_path("pools[%u].backends[%u].cookie_id", pool, i);

	if (!bits)
		return written ? hf_config_fault(c, path, "the pool has no cookies") : 0;
	return hf_config_number(c, written, hf_cookie_id_of_name(backend->name, bits), 0,
				(1U << bits) - 1, path, &backend->cookie_id);
}

static int order_ids(const void *left, const void *right)
{
	const struct hf_config_backend *a = left, *b = right;

	return a->cookie_id < b->cookie_id ? -1 : a->cookie_id > b->cookie_id;
}

int hf_config_check_cookie(struct hf_config_checker *c, uint32_t i)
{
	struct hf_config_pool *pool = &c->config->pools[i];
	long twin;

	if (check_cookie_keys(c, i) < 0)
		return -EINVAL;
	for (uint32_t b = 0; b < pool->backend_count; b++)
		if (read_cookie_id(c, i, b) < 0)
			return -EINVAL;
	if (!pool->cookie_bits)
		return 0;
	twin = hf_config_find_twin(pool->backends, pool->backend_count, sizeof(*pool->backends),
				   order_ids);
	if (twin < 0)
		return 0;
	return hf_config_fault(c, hf_config_path("pools[%u].backends[%ld].cookie_id", i, twin),
			       "another backend has the ID %u, too; use another one, from 0 to %u",
			       pool->backends[twin].cookie_id, (1U << pool->cookie_bits) - 1);
}
