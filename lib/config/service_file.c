// SPDX-License-Identifier: BSD-2-Clause
/* Adds the pools and services of a service file to a configuration. Each entry is validated by
 * itself, against all that is there already, so a wrong one harms no other. */
#include <errno.h>
#include <search.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "lib/config/address_grant.h"
#include "lib/config/budget.h"
#include "lib/config/internal.h"
#include "lib/config/sorting.h"

struct file_merge {
	struct hf_config *config;
	struct hf_address_grant grant; /* the VIPs that the file may use, if `is_limited` */
	bool is_limited;
	struct hf_table_budget budget;
	uint32_t file;	     /* the file's number, from 1 on */
	uint32_t first_pool; /* index of this file's first pool */
	uint32_t backend_count, vip_count;
	void *backends; /* a tree of all backends' addresses, for tsearch() */
	/* Each pool's node in the parse tree. */
	const struct hf_yaml_node *pool_nodes[HF_CONFIG_POOLS_MAX];
};

/* Reads one pool or service of a service file. The file's author may have fewer rights than lbnode,
 * so keys that name programs or files are forbidden. So is vip_nodes: only holdfast.yaml decides
 * how VIPs are announced. */
static int read_file_entry(struct hf_config *config, struct hf_yaml_node *w,
			   const struct hf_config_key *keys, void *to)
{
	static const char *const forbidden[] = {
		"check.command", "check.cert_file", "check.key_file", "discover",   "quic_lb",
		"cookie",	 "cookie_key_file", "vip_nodes",      "allow_file", "deny_file"
	};

	if (hf_yaml_validate_section(w, "an entry", keys) < 0)
		return -EINVAL;
	for (size_t i = 0; i < sizeof(forbidden) / sizeof(forbidden[0]); i++)
		if (hf_yaml_get(w, forbidden[i]))
			return hf_config_fault(w, forbidden[i], "not allowed in a service file");
	return hf_config_fill_section(config, keys, w, to);
}

/* Validates one pool by the ordinary validator, which gets a temporary configuration and parse tree
 * with only this pool. */
static int validate_pool_alone(const struct hf_config *config, struct hf_yaml_node *w,
			       struct hf_config_pool *pool)
{
	struct hf_config alone = { .node = config->node, .pools = pool, .pool_count = 1 };
	struct hf_yaml_node list = *w->parent, root = *list.parent;

	list.entries = &w;
	list.count = 1;
	root.entries = (struct hf_yaml_node *[]){ root.entries[list.index - 1], &list };
	root.count = 2;
	return hf_config_validate_pools(&root, &alone);
}

static int index_backends(struct file_merge *l, const struct hf_config_pool *pool)
{
	for (uint32_t b = 0; b < pool->backend_count; b++)
		if (!tsearch(&pool->backends[b].address, &l->backends, hf_config_compare_addresses))
			return -ENOMEM;
	l->backend_count += pool->backend_count;
	return 0;
}

static int spend_slots(struct file_merge *l, const struct hf_yaml_node *w,
		       const struct hf_config_pool *pool)
{
	switch (hf_table_budget_spend(&l->budget, pool)) {
	case HF_TABLE_BUDGET_TOO_LARGE:
		return hf_config_fault(w, "table_size",
				       "the tables of this file would have more than %llu slots; "
				       "make them smaller, or raise slots in service_file_limits",
				       (unsigned long long)l->budget.slots_max);
	case HF_TABLE_BUDGET_MUST_WAIT:
		return hf_config_fault(w, "",
				       "no room for its table until removed services have drained; "
				       "wait, or raise slots in service_file_limits");
	default:
		return 0;
	}
}

static int merge_pool(struct file_merge *l, struct hf_yaml_node *w)
{
	struct hf_config *c = l->config;
	struct hf_config_pool pool = { .name = NULL };
	int err = read_file_entry(c, w, hf_config_pool_keys, &pool);

	if (err || validate_pool_alone(c, w, &pool) < 0)
		return err ? err : -EINVAL;
	if (c->pool_count == HF_CONFIG_POOLS_MAX ||
	    l->backend_count + pool.backend_count > HF_CONFIG_BACKENDS_MAX)
		return hf_config_fault(w, "", "more than %d pools or %d backends in all",
				       HF_CONFIG_POOLS_MAX, HF_CONFIG_BACKENDS_MAX);
	for (uint32_t i = 0; i < c->pool_count; i++)
		if (strcmp(c->pools[i].name, pool.name) == 0)
			return hf_config_fault(w, "name", "\"%s\" is already a pool", pool.name);
	for (uint32_t b = 0; b < pool.backend_count; b++)
		if (hf_config_is_vip(c, &pool.backends[b].address))
			return hf_config_fault(hf_yaml_get_entry(w, "backends", b), "address",
					       "it is a VIP, too: packets for it would loop");
	if (spend_slots(l, w, &pool) < 0)
		return -EINVAL;
	pool.file = l->file;
	l->pool_nodes[c->pool_count] = w;
	c->pools[c->pool_count++] = pool;
	return index_backends(l, &pool);
}

static bool is_new_vip(const struct hf_config *c, uint32_t count, const struct hf_prefix *vips)
{
	for (uint32_t i = 0; i < count; i++)
		if (hf_prefix_equal(&c->services[i].vips, vips))
			return false;
	return hf_prefix_is_host(vips);
}

static bool is_reserved(const struct hf_config *c, const struct hf_address *vip)
{
	for (const struct hf_config_reserved *r = c->learned.reserved; r; r = r->next)
		if (hf_address_equal(&r->address, vip))
			return true;
	return false;
}

static bool is_within_limit(const struct file_merge *l, const struct hf_address *vip)
{
	for (uint32_t i = 0; i < l->grant.count; i++)
		if (hf_address_range_has(&l->grant.ranges[i], vip))
			return true;
	return !l->is_limited;
}

static bool is_host_or_hop(const struct file_merge *l, const struct hf_address *vip)
{
	const struct hf_config *c = l->config;

	for (uint32_t i = 0; i < c->bgp.session_count; i++)
		if (hf_address_equal(vip, &c->bgp.sessions[i].address) ||
		    hf_address_equal(vip, &c->bgp.sessions[i].source))
			return true;
	return tfind(vip, &l->backends, hf_config_compare_addresses) || is_reserved(c, vip) ||
	       hf_address_equal(vip, &c->node.gossip_address) ||
	       hf_prefix_contains(&c->node.source_ipv4, vip) ||
	       hf_prefix_contains(&c->node.source_ipv6, vip) ||
	       hf_prefix_contains(&c->bgp.steady.prefix_ipv4, vip) ||
	       hf_prefix_contains(&c->bgp.steady.prefix_ipv6, vip);
}

/* Checks that a service from a service file is within the file's limits, and overlaps no other
 * service or address in use. The most specific service gets a packet, so any overlap would let the
 * file steal traffic. */
static int validate_no_conflicts(const struct file_merge *l, const struct hf_yaml_node *w,
				 const struct hf_config_service *s)
{
	const struct hf_config *c = l->config;

	if (!hf_prefix_is_host(&s->vips) || s->port != s->last_port)
		return hf_config_fault(w, "", "needs one address and one port in a service file");
	if (is_host_or_hop(l, &s->vips.address))
		return hf_config_fault(w, "address", "%s belongs to a backend, node or next hop",
				       hf_yaml_get_text(w, "address"));
	if (!is_within_limit(l, &s->vips.address))
		return hf_config_fault(
			w, "address",
			"%s is not among this file's addresses; name them in service_file_limits",
			hf_yaml_get_text(w, "address"));
	for (const struct hf_config_service *o = c->services; o < c->services + c->service_count;
	     o++)
		if (o->port <= s->port && s->port <= o->last_port &&
		    (o->protocol == s->protocol || o->protocol == HF_PROTOCOL_ALL) &&
		    hf_prefix_contains(&o->vips, &s->vips.address))
			return hf_config_fault(w, "", "port %u of %s is already served by pool %s",
					       s->port, hf_yaml_get_text(w, "address"),
					       c->pools[o->pool].name);
	return 0;
}

static int merge_service(struct file_merge *l, struct hf_yaml_node *w)
{
	struct hf_config *c = l->config;
	struct hf_config_service s = { .vip_nodes = c->bgp.vip_nodes };
	bool is_new;

	if (read_file_entry(c, w, hf_config_service_keys, &s) < 0 ||
	    hf_config_validate_service(w, c, l->first_pool, &s) < 0 ||
	    validate_no_conflicts(l, w, &s) < 0)
		return -EINVAL;
	if (c->service_count == HF_CONFIG_SERVICES_MAX)
		return hf_config_fault(w, "", "more than %d services in all",
				       HF_CONFIG_SERVICES_MAX);
	is_new = c->by_arp && is_new_vip(c, c->service_count, &s.vips);
	if (is_new && l->vip_count == HF_CONFIG_ARP_VIPS_MAX)
		return hf_config_fault(w, "address", "ARP is for %d VIPs at most",
				       HF_CONFIG_ARP_VIPS_MAX);
	l->vip_count += is_new;
	c->services[c->service_count++] = s;
	return 0;
}

/* Removes a pool and its services. */
static void drop_pool(struct hf_config *c, uint32_t pool)
{
	uint32_t kept = 0;

	memmove(&c->pools[pool], &c->pools[pool + 1], (--c->pool_count - pool) * sizeof(*c->pools));
	for (uint32_t i = 0; i < c->service_count; i++) {
		struct hf_config_service s = c->services[i];

		if (s.pool == pool)
			continue;
		s.pool -= s.pool > pool;
		c->services[kept++] = s;
	}
	c->service_count = kept;
}

/* Validates a pool's health check. In Kubernetes the check also requires lbhost on the worker:
 * without it the worker drops clients' packets, even if kube-proxy reports it healthy. `fall` is 1
 * because lbhost only counts as missing after several lost probes. */
static int set_up_health_check(const struct hf_yaml_node *w, struct hf_config *c, uint32_t index)
{
	static const struct hf_config_check lbhost_only = {
		HF_CONFIG_CHECK_LBHOST, .interval_ms = 500, .timeout_ms = 500, .fall = 1, .rise = 1,
		.needs_lbhost = true
	};
	struct hf_config_pool *pool = &c->pools[index];

	pool->check.needs_lbhost = c->is_for_kubernetes && pool->encapsulation != HF_CONFIG_DIRECT;
	if (hf_config_validate_health(w, c, index) < 0)
		return -EINVAL;
	if (pool->check.needs_lbhost && !pool->check.type)
		pool->check = lbhost_only;
	return 0;
}

static int merge_entries(struct hf_config *c, uint32_t file, const struct hf_yaml_node *pools,
			 const struct hf_yaml_node *services)
{
	const struct hf_config_file_limit *limit = hf_config_find_file_limit(c, pools->file->path);
	struct file_merge l = { c, .budget = hf_table_budget_for_file(c, file, limit, pools->count),
				.file = file, .first_pool = c->pool_count };
	const bool has_own_ranges = limit && limit->range_count;
	struct hf_config_error *error = pools->file->error;
	int err = 0;

	if (has_own_ranges)
		l.grant = (struct hf_address_grant){ limit->ranges, limit->range_count };
	l.is_limited = has_own_ranges || hf_address_grant_read(pools->file->path, &l.grant);
	c->learned.is_unlimited[file - 1] = !l.is_limited;
	for (uint32_t i = 0; i < c->pool_count && !err; i++)
		err = index_backends(&l, &c->pools[i]);
	for (uint32_t i = 0; i < c->service_count && c->by_arp; i++)
		l.vip_count += is_new_vip(c, i, &c->services[i].vips);
	for (uint32_t i = 0; i < pools->count && err != -ENOMEM; i++)
		if ((err = merge_pool(&l, pools->entries[i])) == -EINVAL)
			hf_config_record_fault(c, error);
	for (uint32_t i = 0; i < services->count; i++)
		if (merge_service(&l, services->entries[i]) < 0)
			hf_config_record_fault(c, error);
	/* A check may get its port from a service, so checks come last. */
	for (uint32_t i = c->pool_count; i-- > l.first_pool;)
		if (set_up_health_check(l.pool_nodes[i], c, i) < 0) {
			hf_config_record_fault(c, error);
			drop_pool(c, i);
		}
	while (l.backends)
		tdelete(*(void **)l.backends, &l.backends, hf_config_compare_addresses);
	if (!has_own_ranges)
		free(l.grant.ranges);
	return err == -ENOMEM ? err : 0;
}

static int merge_text(struct hf_config *c, uint32_t file, const struct hf_config_text *text)
{
	const uint32_t service_count = c->service_count, pool_count = c->pool_count;
	struct hf_yaml_node *root;
	int err = hf_yaml_parse(text, &root);
	const struct hf_yaml_node *pools = err ? NULL : hf_yaml_get(root, "pools");
	const struct hf_yaml_node *services = err ? NULL : hf_yaml_get(root, "services");

	if (pools && services && pools->type == HF_YAML_LIST && services->type == HF_YAML_LIST &&
	    root->count == 4) {
		err = hf_config_grow(c, MIN(services->count, HF_CONFIG_SERVICES_MAX),
				     MIN(pools->count, HF_CONFIG_POOLS_MAX));
		err = err ? err : merge_entries(c, file, pools, services);
	} else if (!err) {
		snprintf(text->error->text, sizeof(text->error->text),
			 "%s: needs the lists services and pools, and nothing else", text->path);
		err = -EINVAL;
	}
	c->learned.service_count += c->service_count - service_count;
	c->learned.pool_count += c->pool_count - pool_count;
	hf_yaml_free(root);
	return err;
}

int hf_config_reserve_address(const struct hf_config *config, const struct hf_address *address)
{
	struct hf_config *c = (struct hf_config *)config;
	struct hf_config_reserved *r = hf_config_allocate(c, sizeof(*r));

	if (!r)
		return -ENOMEM;
	*r = (struct hf_config_reserved){ *address, c->learned.reserved };
	c->learned.reserved = r;
	return 0;
}

/* Forbids the seeds' addresses as VIPs in service files. Other nodes' addresses are reserved once
 * gossip has found them, but a VIP at a seed's address could keep gossip from starting. */
static int reserve_seeds(const struct hf_config *c)
{
	struct hf_address seed;
	int err = 0;

	for (uint32_t i = 0; i < c->cluster.seed_count && !err; i++)
		if (hf_address_parse(c->cluster.seeds[i].host, &seed) == 0 &&
		    !is_reserved(c, &seed))
			err = hf_config_reserve_address(c, &seed);
	return err;
}

int hf_config_load_service_file(struct hf_config *config, uint32_t file,
				const struct hf_config_text *text)
{
	return reserve_seeds(config) ?: merge_text(config, file + 1, text);
}
