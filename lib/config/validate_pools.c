// SPDX-License-Identifier: BSD-2-Clause
/* Validates pools, and the backends that the file lists. */
#include <errno.h>
#include <string.h>

#include "lib/cluster/maglev.h"
#include "lib/config/internal.h"
#include "lib/config/sorting.h"

static bool has_sources(const struct hf_config_node *node)
{
	return node->source_ipv4.address.family || node->source_ipv6.address.family;
}

static int validate_backend_address(const struct hf_yaml_node *w, const struct hf_config_node *node,
				    struct hf_address *address)
{
	const char *text = hf_yaml_get_text(w, "address");
	const struct hf_prefix *source;

	if (hf_address_parse(text, address) < 0)
		return hf_config_fault(w, "address",
				       "\"%.80s\" is neither an IPv4 nor an IPv6 address", text);
	if (!hf_address_is_routable(address))
		return hf_config_fault(
			w, "address",
			"%s can't be a tunnel endpoint: it is not a single host's address", text);
	source = address->family == 4 ? &node->source_ipv4 : &node->source_ipv6;
	if (has_sources(node) && !source->address.family)
		return hf_config_fault(w, "address",
				       "IPv%u, but node.addresses has no IPv%u address as the "
				       "source of its tunnel; add one",
				       address->family, address->family);
	return 0;
}

static int compare_backend_names(const void *left, const void *right)
{
	const struct hf_config_backend *a = left, *b = right;

	return strcmp(a->name, b->name);
}

static int compare_backend_addresses(const void *left, const void *right)
{
	const struct hf_config_backend *a = left, *b = right;

	return hf_config_compare_addresses(&a->address, &b->address);
}

static int compare_pool_names(const void *left, const void *right)
{
	const struct hf_config_pool *a = left, *b = right;

	return strcmp(a->name, b->name);
}

static int validate_backends(const struct hf_yaml_node *w, const struct hf_config_node *node,
			     struct hf_config_pool *pool)
{
	long duplicate;

	for (uint32_t b = 0; b < pool->backend_count; b++)
		if (validate_backend_address(hf_yaml_get_entry(w, "backends", b), node,
					     &pool->backends[b].address) < 0)
			return -EINVAL;
	duplicate = hf_config_find_duplicate(pool->backends, pool->backend_count,
					     sizeof(*pool->backends), compare_backend_names);
	if (duplicate >= 0)
		return hf_config_fault(hf_yaml_get_entry(w, "backends", duplicate), "name",
				       "\"%s\" is already a backend of this pool",
				       pool->backends[duplicate].name);
	duplicate = hf_config_find_duplicate(pool->backends, pool->backend_count,
					     sizeof(*pool->backends), compare_backend_addresses);
	if (duplicate < 0)
		return 0;
	w = hf_yaml_get_entry(w, "backends", duplicate);
	return hf_config_fault(w, "address", "%s is already a backend of this pool",
			       hf_yaml_get_text(w, "address"));
}

static int validate_affinity(const struct hf_yaml_node *w, struct hf_config_pool *pool)
{
	if (hf_yaml_get_enum(w, "affinity"))
		return 0;
	pool->client_ipv4_bits = pool->client_ipv6_bits = 0;
	if (hf_yaml_get(w, "affinity_timeout"))
		return hf_config_fault(w, "affinity_timeout",
				       "it needs affinity: client; add that");
	if (!hf_yaml_get(w, "affinity_ipv4") && !hf_yaml_get(w, "affinity_ipv6"))
		return 0;
	return hf_config_fault(w, "",
			       "affinity_ipv4 and affinity_ipv6 need affinity: client; add it");
}

/* For a pool with `role: primary`: returns a key whose value would let a second database server get
 * writes, or NULL. */
static const char *find_key_against_primary(const struct hf_yaml_node *w,
					    const struct hf_config_pool *pool)
{
	if (hf_yaml_get(w, "active") && !pool->has_one_active)
		return "active";
	if (pool->preempts)
		return "preempt";
	if (hf_yaml_get(w, "fail_open") && !pool->fails_closed)
		return "fail_open";
	if (pool->panic_threshold != 100)
		return "panic_threshold";
	return pool->min_backends > 1 ? "min_backends" : NULL;
}

static int validate_role(const struct hf_yaml_node *w, struct hf_config_pool *pool)
{
	const char *key = find_key_against_primary(w, pool);

	if (pool->role != HF_CONFIG_ROLE_ANY && !hf_yaml_get(w, "check"))
		return hf_config_fault(w, "role",
				       "needs a check that passes only in this role; add one");
	if (pool->role != HF_CONFIG_ROLE_PRIMARY)
		return 0;
	if (key)
		return hf_config_fault(w, key, "contradicts role: primary; remove this key");
	for (uint32_t b = 0; b < pool->backend_count; b++)
		if (pool->backends[b].is_unchecked)
			return hf_config_fault(
				hf_yaml_get_entry(w, "backends", b), "check",
				"would make this backend a primary for ever; remove this key");
	pool->has_one_active = pool->fails_closed = true;
	if (!hf_yaml_get(w, "on_down"))
		pool->on_down = HF_CONFIG_ON_DOWN_RESET;
	return 0;
}

static int validate_active(const struct hf_yaml_node *w, struct hf_config_pool *pool)
{
	pool->has_preempt_false = !pool->preempts && (hf_yaml_get(w, "preempt") ||
						      pool->role == HF_CONFIG_ROLE_PRIMARY);
	if (!pool->has_one_active)
		return hf_yaml_get(w, "preempt")
			       ? hf_config_fault(w, "preempt", "needs active: one; add it")
			       : 0;
	if (pool->min_backends > 1)
		return hf_config_fault(w, "min_backends",
				       "contradicts active: one; keep one of them");
	for (uint32_t b = 0; b < pool->backend_count; b++)
		if (pool->backends[b].is_backup)
			return hf_config_fault(
				hf_yaml_get_entry(w, "backends", b), "backup",
				"with active: one, backends stand by in their order; "
				"remove this key, and list the backend last");
	return 0;
}

static bool has_direct_backends(const struct hf_config_pool *pool)
{
	for (uint32_t b = 0; b < pool->backend_count; b++)
		if (pool->backends[b].encapsulation == HF_CONFIG_DIRECT)
			return true;
	return pool->encapsulation == HF_CONFIG_DIRECT;
}

static int validate_balance(const struct hf_yaml_node *w, const struct hf_config_pool *pool)
{
	if (!pool->balance)
		return 0;
	if (hf_yaml_get_enum(w, "affinity"))
		return hf_config_fault(w, "balance",
				       "would move clients, which affinity: client is to prevent; "
				       "keep one of them");
	if (pool->has_one_active)
		return hf_config_fault(w, "balance",
				       "has no effect with %s, where one backend gets all new "
				       "flows; remove this key",
				       pool->role == HF_CONFIG_ROLE_PRIMARY ? "role: primary"
									    : "active: one");
	if (pool->check.reads_weight)
		return hf_config_fault(w, "balance",
				       "would work against check.reported_weight, which also sets "
				       "the weights; keep one of them");
	if (pool->encapsulation == HF_CONFIG_DIRECT)
		return hf_config_fault(w, "balance",
				       "needs lbhost's reports, but encapsulation is none; use a "
				       "tunnel, or remove this key");
	return 0;
}

static int validate_pool(const struct hf_yaml_node *w, const struct hf_config_node *node,
			 struct hf_config_pool *pool)
{
	if (hf_yaml_get(w, "gue_port") && pool->encapsulation != HF_CONFIG_GUE)
		return hf_config_fault(w, "gue_port", "the pool's encapsulation is %s",
				       hf_config_encapsulation_name(pool->encapsulation));
	/* last_chance needs lbhost on all backends. It is on by default only with GUE or cookies,
	 * since with IPIP the kernel's own tunnel device may decapsulate instead. */
	if (!hf_yaml_get(w, "last_chance"))
		pool->last_chance =
			pool->encapsulation == HF_CONFIG_GUE || hf_yaml_get_enum(w, "cookie");
	if (!hf_maglev_size_is_valid(pool->table_size) || pool->table_size < pool->backend_count)
		return hf_config_fault(
			w, "table_size",
			"%u slots; use a prime of 3 to %d, some 100 times the backends",
			pool->table_size, HF_MAGLEV_SIZE_MAX);
	if (hf_yaml_get_enum(w, "cookie") && has_direct_backends(pool))
		return hf_config_fault(
			w, "cookie",
			"cookies need lbhost on all backends, but one has encapsulation: none");
	if (validate_affinity(w, pool) < 0 || validate_role(w, pool) < 0 ||
	    validate_active(w, pool) < 0 || validate_balance(w, pool) < 0 ||
	    validate_backends(w, node, pool) < 0 ||
	    hf_config_validate_cookie(w, pool, has_sources(node)) < 0)
		return -EINVAL;
	return hf_config_validate_quic(w, pool);
}

int hf_config_validate_pools(const struct hf_yaml_node *root, struct hf_config *config)
{
	uint64_t backends = 0, server_ids = 0;
	long duplicate;

	for (uint32_t i = 0; i < config->pool_count; i++) {
		if (validate_pool(hf_yaml_get_entry(root, "pools", i), &config->node,
				  &config->pools[i]) < 0)
			return -EINVAL;
		backends += config->pools[i].backend_count;
		server_ids += (uint64_t)config->pools[i].backend_count *
			      (config->pools[i].quic_count + (config->pools[i].cookie_bits > 0));
	}
	if (backends > HF_CONFIG_BACKENDS_MAX)
		return hf_config_fault(root, "pools",
				       "%lu backends in all; at most %d are possible",
				       (unsigned long)backends, HF_CONFIG_BACKENDS_MAX);
	if (server_ids > HF_CONFIG_SERVER_IDS_MAX)
		return hf_config_fault(root, "pools",
				       "backends have %lu server IDs in all, one for each entry of "
				       "their pool's quic_lb, and one in cookies; at most %d are "
				       "possible",
				       (unsigned long)server_ids, HF_CONFIG_SERVER_IDS_MAX);
	duplicate = hf_config_find_duplicate(config->pools, config->pool_count,
					     sizeof(*config->pools), compare_pool_names);
	if (duplicate >= 0)
		return hf_config_fault(hf_yaml_get_entry(root, "pools", duplicate), "name",
				       "\"%s\" is already a pool", config->pools[duplicate].name);
	return 0;
}
