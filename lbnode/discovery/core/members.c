// SPDX-License-Identifier: BSD-2-Clause
/* Builds each pool's list of **members**: the backends in its configuration, followed by those that
 * a file or DNS has reported (discovered backends, or "endpoints"). A configured backend takes
 * precedence over a discovered one with the same name or address. */
#include "lbnode/discovery/core/members.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/discovery/core/identity.h"
#include "lib/config/server_id.h"

bool hf_pool_has_configured_backend(const struct hf_config_pool *pool,
				    const struct hf_endpoint *endpoint)
{
	for (uint32_t i = 0; i < pool->backend_count; i++)
		if (hf_address_equal(&pool->backends[i].address, &endpoint->address) ||
		    strcmp(pool->backends[i].name, endpoint->name) == 0)
			return true;
	return false;
}

/* Whether the node can send tunnels to addresses of that family, 4 or 6. An address with family 0
 * is not configured. */
bool hf_node_has_tunnel_source(const struct hf_config_node *node, uint32_t family)
{
	if (!node->source_ipv4.address.family && !node->source_ipv6.address.family)
		return true; /* tunnels then use the route's source address */
	return (family == 4 ? node->source_ipv4 : node->source_ipv6).address.family;
}

static struct hf_pool_member make_member(const struct hf_config_pool *pool, const char *name,
					 const struct hf_address *address, uint32_t weight)
{
	struct hf_pool_member m = {
		.address = *address,
		.weight = weight,
		.encapsulation = pool->encapsulation,
		/* The identity is the hash by which nodes refer to the backend. It uses the pool's
		 * encapsulation, so that a backend keeps its health state if its own encapsulation
		 * changes. */
		.identity = hf_backend_identity(address, pool->encapsulation, pool->gue_port),
	};

	snprintf(m.name, sizeof(m.name), "%s", name);
	return m;
}

struct hf_pool_member hf_member_from_endpoint(const struct hf_config_pool *pool,
					      const struct hf_endpoint *endpoint)
{
	struct hf_pool_member m =
		make_member(pool, endpoint->name, &endpoint->address, endpoint->weight);

	m.is_drained = endpoint->is_drained;
	/* The backend's IDs in QUIC connection IDs and in TCP timestamp cookies are derived from
	 * its name. */
	hf_server_id_of_name(endpoint->name, m.server_id);
	if (pool->cookie_bits)
		m.cookie_id = hf_cookie_id_of_name(endpoint->name, pool->cookie_bits);
	return m;
}

/* Adds the discovered backends to the pool. Returns how many were skipped as unusable. */
static uint32_t add_discovered(struct hf_pool_members *pool, const struct hf_config *config,
			       const struct hf_endpoint_list *list)
{
	uint32_t skipped = 0;

	for (uint32_t i = 0; i < list->count; i++) {
		const struct hf_endpoint *endpoint = &list->member[i];

		if (hf_pool_has_configured_backend(pool->config, endpoint))
			continue;
		if (pool->count >= pool->config->table_size ||
		    hf_config_is_vip(config, &endpoint->address) ||
		    !hf_node_has_tunnel_source(&config->node, endpoint->address.family)) {
			skipped++;
			continue;
		}
		pool->member[pool->count++] = hf_member_from_endpoint(pool->config, endpoint);
	}
	return skipped;
}

/* Allocates `capacity` members, and adds the configured backends. Returns false if out of
 * memory. */
static bool init_pool(struct hf_pool_members *pool, const struct hf_config_pool *config,
		      uint32_t capacity)
{
	pool->config = config;
	pool->member = calloc(capacity + 1, sizeof(*pool->member));
	for (uint32_t i = 0; pool->member && i < config->backend_count; i++) {
		const struct hf_config_backend *b = &config->backends[i];
		struct hf_pool_member *m = &pool->member[pool->count++];

		*m = make_member(config, b->name, &b->address, b->weight);
		m->encapsulation = hf_config_backend_encapsulation(config, b);
		memcpy(m->server_id, b->server_id, sizeof(b->server_id));
		m->cookie_id = b->cookie_id;
		m->port = b->port;
		m->is_backup = b->is_backup;
		m->is_unchecked = b->is_unchecked;
		m->is_drained = b->is_drained;
	}
	return pool->member;
}

/* Builds the members of all pools. lists[i] has the discovered backends of pool i, and skipped[i]
 * is set to how many of them are unusable. Both arrays may be NULL. */
struct hf_all_members *hf_all_members_new(const struct hf_config *config,
					  const struct hf_endpoint_list *lists, uint32_t *skipped)
{
	struct hf_all_members *members = calloc(1, sizeof(*members));
	bool ok;

	if (!members)
		return NULL;
	members->config = config;
	members->pools = calloc(config->pool_count + 1, sizeof(*members->pools));
	ok = members->pools;
	for (uint32_t i = 0; ok && i < config->pool_count; i++) {
		const struct hf_endpoint_list discovered =
			lists ? lists[i] : (struct hf_endpoint_list){ 0 };
		uint32_t capacity = config->pools[i].backend_count + discovered.count,
			 pool_skipped = 0;

		ok = init_pool(&members->pools[i], &config->pools[i], capacity);
		if (ok)
			pool_skipped = add_discovered(&members->pools[i], config, &discovered);
		if (skipped)
			skipped[i] = pool_skipped;
	}
	if (ok)
		return members;
	hf_all_members_delete(members);
	return NULL;
}

void hf_all_members_delete(struct hf_all_members *members)
{
	if (!members)
		return;
	for (uint32_t i = 0; members->pools && i < members->config->pool_count; i++)
		free(members->pools[i].member);
	free(members->pools);
	free(members);
}
