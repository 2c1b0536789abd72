// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/discovery/core/members.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/discovery/core/identity.h"
#include "lib/config/server_id.h"

bool hf_pool_lists(const struct hf_config_pool *pool, const struct hf_found *found)
{
	for (uint32_t i = 0; i < pool->backend_count; i++)
		if (hf_address_equal(&pool->backends[i].address, &found->address) ||
		    strcmp(pool->backends[i].name, found->name) == 0)
			return true;
	return false;
}

bool hf_node_has_source(const struct hf_config_node *node, uint32_t family)
{
	if (!node->source_ipv4.address.family && !node->source_ipv6.address.family)
		return true; /* tunnels come from the route's source address */
	return (family == 4 ? node->source_ipv4 : node->source_ipv6).address.family;
}

static struct hf_pool_member make_member(const struct hf_config_pool *pool, const char *name,
					 const struct hf_address *address, uint32_t weight)
{
	struct hf_pool_member m = {
		.address = *address,
		.weight = weight,
		.encapsulation = pool->encapsulation,
		/* By the pool's encapsulation, so that it keeps its health if its own changes. */
		.identity = hf_identity(address, pool->encapsulation, pool->gue_port),
	};

	snprintf(m.name, sizeof(m.name), "%s", name);
	return m;
}

struct hf_pool_member hf_member_of_found(const struct hf_config_pool *pool,
					 const struct hf_found *found)
{
	struct hf_pool_member m = make_member(pool, found->name, &found->address, found->weight);

	m.is_drained = found->is_drained;
	hf_server_id_of_name(found->name, m.server_id);
	if (pool->cookie_bits)
		m.cookie_id = hf_cookie_id_of_name(found->name, pool->cookie_bits);
	return m;
}

/* Returns how many were left out. */
static uint32_t add_found(struct hf_pool_members *pool, const struct hf_config *config,
			  const struct hf_found_list *list)
{
	uint32_t left_out = 0;

	for (uint32_t i = 0; i < list->count; i++) {
		const struct hf_found *found = &list->member[i];

		if (hf_pool_lists(pool->config, found))
			continue;
		if (pool->count >= pool->config->table_size ||
		    hf_config_is_vip(config, &found->address) ||
		    !hf_node_has_source(&config->node, found->address.family)) {
			left_out++;
			continue;
		}
		pool->member[pool->count++] = hf_member_of_found(pool->config, found);
	}
	return left_out;
}

/* Makes room for `room` members, and adds those that the configuration lists. */
static bool begin_pool(struct hf_pool_members *pool, const struct hf_config_pool *config,
		       uint32_t room)
{
	pool->config = config;
	pool->member = calloc(room + 1, sizeof(*pool->member));
	for (uint32_t i = 0; pool->member && i < config->backend_count; i++) {
		const struct hf_config_backend *b = &config->backends[i];
		struct hf_pool_member *m = &pool->member[pool->count++];

		*m = make_member(config, b->name, &b->address, b->weight);
		m->encapsulation = hf_config_kind(config, b);
		memcpy(m->server_id, b->server_id, sizeof(b->server_id));
		m->cookie_id = b->cookie_id;
		m->port = b->port;
		m->is_backup = b->is_backup;
		m->is_unchecked = b->is_unchecked;
		m->is_drained = b->is_drained;
	}
	return pool->member;
}

struct hf_all_members *hf_all_members_new(const struct hf_config *config,
					  const struct hf_found_list *lists, uint32_t *left_out)
{
	struct hf_all_members *members = calloc(1, sizeof(*members));
	bool good;

	if (!members)
		return NULL;
	members->config = config;
	members->pools = calloc(config->pool_count + 1, sizeof(*members->pools));
	good = members->pools;
	for (uint32_t i = 0; good && i < config->pool_count; i++) {
		const struct hf_found_list found = lists ? lists[i] : (struct hf_found_list){ 0 };
		uint32_t room = config->pools[i].backend_count + found.count, left = 0;

		good = begin_pool(&members->pools[i], &config->pools[i], room);
		if (good)
			left = add_found(&members->pools[i], config, &found);
		if (left_out)
			left_out[i] = left;
	}
	if (good)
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
