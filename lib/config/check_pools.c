// SPDX-License-Identifier: BSD-2-Clause
/* Pools, and the backends that the file lists. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "lib/config/internal.h"
#include "lib/config/sorting.h"
#include "lib/maglev.h"
#include "lib/packet/base.h"

static int check_backend_address(struct hf_config_checker *c, const char *path, const char *text,
				 struct hf_address *address)
{
	const struct hf_config_node *node = &c->config->node;
	const struct hf_prefix *source;

	if (hf_address_parse(text, address) < 0)
		return hf_config_fault(c, path, "\"%.80s\" is neither an IPv4 nor an IPv6 address",
				       text);
	if (!hf_address_is_routable(address))
		return hf_config_fault(
			c, path, "%s can't be a tunnel endpoint: it is not a single host's address",
			text);
	source = address->family == 4 ? &node->source_ipv4 : &node->source_ipv6;
	if (c->written->node.address_count && !source->address.family)
		return hf_config_fault(c, path,
				       "IPv%u, but node.addresses has no IPv%u address as the "
				       "source of its tunnel; add one",
				       address->family, address->family);
	return 0;
}

static int check_backend_entry(struct hf_config_checker *c, uint32_t pool, uint32_t i)
{
	const struct written_backend *written = &c->written->pools[pool].backends[i];
	struct hf_config_backend *backend = &c->config->pools[pool].backends[i];
	char path[HF_CONFIG_PATH];

	backend->name = written->name;
	backend->is_backup = written->backup;
	backend->is_unchecked = written->check == WRITTEN_FALSE;
	if (hf_config_name(c, backend->name,
			   hf_config_path("pools[%u].backends[%u].name", pool, i)) < 0)
		return -EINVAL;
	snprintf(path, sizeof(path), "pools[%u].backends[%u].address", pool, i);
	if (check_backend_address(c, path, written->address, &backend->address) < 0 ||
	    hf_config_number(c, written->port, 0, written->port ? 1 : 0, 65535,
			     hf_config_path("pools[%u].backends[%u].port", pool, i),
			     &backend->port) < 0)
		return -EINVAL;
	return hf_config_number(
		c, written->weight, HF_CONFIG_WEIGHT_DEFAULT, 1, HF_MAGLEV_WEIGHT_MAX,
		hf_config_path("pools[%u].backends[%u].weight", pool, i), &backend->weight);
}

static int order_backend_names(const void *left, const void *right)
{
	const struct hf_config_backend *a = left, *b = right;

	return strcmp(a->name, b->name);
}

static int order_backend_addresses(const void *left, const void *right)
{
	const struct hf_config_backend *a = left, *b = right;

	return hf_config_order_addresses(&a->address, &b->address);
}

static int order_pool_names(const void *left, const void *right)
{
	const struct hf_config_pool *a = left, *b = right;

	return strcmp(a->name, b->name);
}

static int check_backends(struct hf_config_checker *c, uint32_t i)
{
	const struct hf_config_pool *pool = &c->config->pools[i];
	long twin;

	for (uint32_t b = 0; b < pool->backend_count; b++)
		if (check_backend_entry(c, i, b) < 0)
			return -EINVAL;
	twin = hf_config_find_twin(pool->backends, pool->backend_count, sizeof(*pool->backends),
				   order_backend_names);
	if (twin >= 0)
		return hf_config_fault(c, hf_config_path("pools[%u].backends[%ld].name", i, twin),
				       "\"%s\" is already a backend of this pool",
				       pool->backends[twin].name);
	twin = hf_config_find_twin(pool->backends, pool->backend_count, sizeof(*pool->backends),
				   order_backend_addresses);
	if (twin >= 0)
		return hf_config_fault(c,
				       hf_config_path("pools[%u].backends[%ld].address", i, twin),
				       "%s is already a backend of this pool",
				       c->written->pools[i].backends[twin].address);
	return 0;
}

static int check_tunnels(struct hf_config_checker *c, uint32_t i)
{
	const struct written_pool *written = &c->written->pools[i];
	struct hf_config_pool *pool = &c->config->pools[i];
	uint32_t port;

	pool->encapsulation = written->encapsulation;
	if (written->gue_port && pool->encapsulation != HF_CONFIG_GUE)
		return hf_config_fault(c, hf_config_path("pools[%u].gue_port", i),
				       "the pool's encapsulation is ipip");
	/* With IPIP, the kernel's own tunnel device may decapsulate instead of lbhost. */
	pool->last_chance = written->last_chance == WRITTEN_DEFAULT
				    ? pool->encapsulation == HF_CONFIG_GUE || written->cookie
				    : written->last_chance == WRITTEN_TRUE;
	pool->settles = written->settle != WRITTEN_FALSE;
	if (hf_config_number(c, written->gue_port, HF_GUE_PORT, 1, 65535,
			     hf_config_path("pools[%u].gue_port", i), &port) < 0)
		return -EINVAL;
	pool->gue_port = port;
	return 0;
}

static int check_table_size(struct hf_config_checker *c, uint32_t i)
{
	struct hf_config_pool *pool = &c->config->pools[i];

	if (hf_config_number(c, c->written->pools[i].table_size, HF_MAGLEV_SIZE_DEFAULT, 3,
			     HF_MAGLEV_SIZE_MAX, hf_config_path("pools[%u].table_size", i),
			     &pool->table_size) < 0)
		return -EINVAL;
	if (hf_maglev_size_is_valid(pool->table_size) && pool->table_size >= pool->backend_count)
		return 0;
	return hf_config_fault(c, hf_config_path("pools[%u].table_size", i),
			       "%u slots; use a prime of 3 to %d, some 100 times the backends",
			       pool->table_size, HF_MAGLEV_SIZE_MAX);
}

static int check_affinity(struct hf_config_checker *c, uint32_t i)
{
	const struct written_pool *written = &c->written->pools[i];
	struct hf_config_pool *pool = &c->config->pools[i];

	if (written->affinity == WRITTEN_FLOW)
		return !written->affinity_ipv4 && !written->affinity_ipv6
			       ? 0
			       : hf_config_fault(c, hf_config_path("pools[%u]", i),
						 "affinity_ipv4 and affinity_ipv6 need affinity: "
						 "client; add it");
	if (hf_config_number(c, written->affinity_ipv4, 32, 8, 32,
			     hf_config_path("pools[%u].affinity_ipv4", i),
			     &pool->client_ipv4_bits) < 0)
		return -EINVAL;
	return hf_config_number(c, written->affinity_ipv6, 128, 16, 128,
				hf_config_path("pools[%u].affinity_ipv6", i),
				&pool->client_ipv6_bits);
}

static int check_pool(struct hf_config_checker *c, uint32_t i)
{
	struct hf_config_pool *pool = &c->config->pools[i];

	pool->name = c->written->pools[i].name;
	pool->no_backend = c->written->pools[i].no_backend;
	if (hf_config_name(c, pool->name, hf_config_path("pools[%u].name", i)) < 0 ||
	    check_tunnels(c, i) < 0 || check_table_size(c, i) < 0 || check_affinity(c, i) < 0)
		return -EINVAL;
	if (check_backends(c, i) < 0 || hf_config_check_cookie(c, i) < 0)
		return -EINVAL;
	return hf_config_check_quic(c, i);
}

int hf_config_check_pools(struct hf_config_checker *c)
{
	const struct hf_config *config = c->config;
	uint64_t backends = 0, server_ids = 0;
	long twin;

	for (uint32_t i = 0; i < config->pool_count; i++) {
		if (check_pool(c, i) < 0)
			return -EINVAL;
		backends += config->pools[i].backend_count;
		server_ids += (uint64_t)config->pools[i].backend_count *
			      (config->pools[i].quic_count + (config->pools[i].cookie_bits > 0));
	}
	if (backends > HF_CONFIG_BACKENDS_MAX)
		return hf_config_fault(c, "pools", "%lu backends in all; at most %d are possible",
				       (unsigned long)backends, HF_CONFIG_BACKENDS_MAX);
	if (server_ids > HF_CONFIG_SERVER_IDS_MAX)
		return hf_config_fault(c, "pools",
				       "backends have %lu server IDs in all, one for each entry of "
				       "their pool's quic_lb, and one in cookies; at most %d are "
				       "possible",
				       (unsigned long)server_ids, HF_CONFIG_SERVER_IDS_MAX);
	twin = hf_config_find_twin(config->pools, config->pool_count, sizeof(*config->pools),
				   order_pool_names);
	if (twin >= 0)
		return hf_config_fault(c, hf_config_path("pools[%ld].name", twin),
				       "\"%s\" is already a pool", config->pools[twin].name);
	return 0;
}
