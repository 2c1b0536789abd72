// SPDX-License-Identifier: BSD-2-Clause
/* Validates cookies: the ids that backends have in TCP's timestamps (lib/packet/cookie.h). */
#include <errno.h>

#include "lib/config/internal.h"
#include "lib/config/server_id.h"
#include "lib/config/sorting.h"

static int validate_cookie_keys(const struct hf_yaml_node *w, struct hf_config_pool *pool,
				bool node_has_addresses)
{
	if (!hf_yaml_get_enum(w, "cookie")) {
		pool->cookie_bits = 0;
		if (!pool->cookie_key_file && !hf_yaml_get(w, "cookie_bits"))
			return 0;
		return hf_config_fault(
			w, "", "cookie_key_file and cookie_bits need cookie: timestamps; add it");
	}
	if (!pool->cookie_key_file)
		return hf_config_fault(w, "cookie", "cookies need a key; add cookie_key_file");
	if (!node_has_addresses)
		return hf_config_fault(w, "cookie",
				       "cookies need node.addresses, to which backends return "
				       "packets of unknown connections; add it");
	if (!pool->last_chance)
		return hf_config_fault(
			w, "last_chance",
			"false contradicts cookies, which need lbhost on all backends; remove it");
	return 0;
}

static int read_cookie_id(const struct hf_yaml_node *w, struct hf_config_backend *backend,
			  uint32_t bits)
{
	const struct hf_yaml_node *id = hf_yaml_get(w, "cookie_id");

	if (!bits)
		return id ? hf_config_fault(id, "", "the pool has no cookies") : 0;
	backend->cookie_id = hf_cookie_id_of_name(backend->name, bits);
	return hf_config_read_number(id, HF_KEY_NUMBER, 0, (1U << bits) - 1, &backend->cookie_id);
}

static int compare_cookie_ids(const void *left, const void *right)
{
	const struct hf_config_backend *a = left, *b = right;

	return a->cookie_id < b->cookie_id ? -1 : a->cookie_id > b->cookie_id;
}

int hf_config_validate_cookie(const struct hf_yaml_node *w, struct hf_config_pool *pool,
			      bool node_has_addresses)
{
	long duplicate;

	if (validate_cookie_keys(w, pool, node_has_addresses) < 0)
		return -EINVAL;
	for (uint32_t b = 0; b < pool->backend_count; b++)
		if (read_cookie_id(hf_yaml_get_entry(w, "backends", b), &pool->backends[b],
				   pool->cookie_bits) < 0)
			return -EINVAL;
	if (!pool->cookie_bits)
		return 0;
	duplicate = hf_config_find_duplicate(pool->backends, pool->backend_count,
					     sizeof(*pool->backends), compare_cookie_ids);
	if (duplicate < 0)
		return 0;
	return hf_config_fault(hf_yaml_get_entry(w, "backends", duplicate), "cookie_id",
			       "another backend has the ID %u, too; use another one, from 0 to %u",
			       pool->backends[duplicate].cookie_id, (1U << pool->cookie_bits) - 1);
}
