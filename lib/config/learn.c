// SPDX-License-Identifier: BSD-2-Clause
/* Adds the pools and services of a service file to a configuration. Each entry is checked by
 * itself, against all that is there already, so a wrong one harms no other. */
#include <errno.h>
#include <search.h>
#include <stdlib.h>
#include <string.h>

#include "lib/config/internal.h"
#include "lib/config/sorting.h"
#include "lib/text.h"

struct learner {
	struct hf_config *config;
	uint32_t first_pool; /* of this file */
	uint32_t backend_count, vip_count;
	void *backends; /* a tree of their addresses, for tsearch() */
	const struct hf_written *written[HF_CONFIG_POOLS_MAX]; /* by pool */
};

static void note_fault(struct hf_config *config, struct hf_config_error *error)
{
	struct hf_config_learned *learned = &config->learned;

	hf_text_calm(error->text);
	if (learned->fault_count < HF_CONFIG_FAULTS_MAX)
		learned->faults[learned->fault_count] = *error;
	learned->fault_count++;
}

/* The writer of a service file may have fewer rights than lbnode, so it can't name programs or
 * files. How VIPs are announced is not its business either. */
static int read_learned(struct hf_config *config, struct hf_written *w,
			const struct hf_config_key *keys, void *to)
{
	static const char *const forbidden[] = { "check.command", "discover",	     "quic_lb",
						 "cookie",	  "cookie_key_file", "vip_nodes" };

	if (hf_written_check(w, "an entry", keys) < 0)
		return -EINVAL;
	for (size_t i = 0; i < sizeof(forbidden) / sizeof(forbidden[0]); i++)
		if (hf_written_get(w, forbidden[i]))
			return hf_config_fault(w, forbidden[i], "not allowed in a service file");
	return hf_config_fill(config, keys, w, to);
}

/* Checks the pool as if the file had no other. */
static int check_alone(const struct hf_config *config, struct hf_written *w,
		       struct hf_config_pool *pool)
{
	struct hf_config alone = { .node = config->node, .pools = pool, .pool_count = 1 };
	struct hf_written list = *w->parent, root = *list.parent;

	list.entries = &w;
	list.count = 1;
	root.entries = (struct hf_written *[]){ root.entries[list.index - 1], &list };
	root.count = 2;
	return hf_config_check_pools(&root, &alone);
}

static int count_backends(struct learner *l, const struct hf_config_pool *pool)
{
	for (uint32_t b = 0; b < pool->backend_count; b++)
		if (!tsearch(&pool->backends[b].address, &l->backends, hf_config_order_addresses))
			return -ENOMEM;
	l->backend_count += pool->backend_count;
	return 0;
}

static int learn_pool(struct learner *l, struct hf_written *w)
{
	struct hf_config *c = l->config;
	struct hf_config_pool pool = { .name = NULL };
	int err = read_learned(c, w, hf_config_pool_keys, &pool);

	if (err || check_alone(c, w, &pool) < 0)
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
			return hf_config_fault(hf_written_entry(w, "backends", b), "address",
					       "it is a VIP, too: packets for it would loop");
	l->written[c->pool_count] = w;
	c->pools[c->pool_count++] = pool;
	return count_backends(l, &pool);
}

static bool is_new_vip(const struct hf_config *c, uint32_t count, const struct hf_prefix *vips)
{
	for (uint32_t i = 0; i < count; i++)
		if (hf_prefix_equal(&c->services[i].vips, vips))
			return false;
	return hf_prefix_is_host(vips);
}

static bool is_host_or_hop(const struct learner *l, const struct hf_address *vip)
{
	const struct hf_config *c = l->config;

	return tfind(vip, &l->backends, hf_config_order_addresses) ||
	       hf_address_equal(vip, &c->node.gossip_address) ||
	       hf_prefix_contains(&c->node.source_ipv4, vip) ||
	       hf_prefix_contains(&c->node.source_ipv6, vip) ||
	       hf_prefix_contains(&c->bgp.steady.prefix_ipv4, vip) ||
	       hf_prefix_contains(&c->bgp.steady.prefix_ipv6, vip);
}

/* The narrower of two services gets the packets, so any overlap is a conflict. */
static int check_conflicts(const struct learner *l, const struct hf_written *w,
			   const struct hf_config_service *s)
{
	const struct hf_config *c = l->config;

	if (!hf_prefix_is_host(&s->vips) || s->port != s->last_port)
		return hf_config_fault(w, "", "needs one address and one port in a service file");
	if (is_host_or_hop(l, &s->vips.address))
		return hf_config_fault(w, "address", "%s belongs to a backend, node or next hop",
				       hf_written_text(w, "address"));
	for (const struct hf_config_service *o = c->services; o < c->services + c->service_count;
	     o++)
		if (o->port <= s->port && s->port <= o->last_port &&
		    (o->protocol == s->protocol || o->protocol == HF_PROTOCOL_ALL) &&
		    hf_prefix_contains(&o->vips, &s->vips.address))
			return hf_config_fault(w, "", "port %u of %s is already served by pool %s",
					       s->port, hf_written_text(w, "address"),
					       c->pools[o->pool].name);
	return 0;
}

static int learn_service(struct learner *l, struct hf_written *w)
{
	struct hf_config *c = l->config;
	struct hf_config_service s = { .vip_nodes = c->bgp.vip_nodes };
	bool is_new;

	if (read_learned(c, w, hf_config_service_keys, &s) < 0 ||
	    hf_config_check_service(w, c, l->first_pool, &s) < 0 || check_conflicts(l, w, &s) < 0)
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

/* Its services go with it. */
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

static int learn_entries(struct hf_config *c, const struct hf_written *pools,
			 const struct hf_written *services)
{
	struct learner l = { .config = c, .first_pool = c->pool_count };
	struct hf_config_error *error = pools->file->error;
	int err = 0;

	for (uint32_t i = 0; i < c->pool_count && !err; i++)
		err = count_backends(&l, &c->pools[i]);
	for (uint32_t i = 0; i < c->service_count && c->by_arp; i++)
		l.vip_count += is_new_vip(c, i, &c->services[i].vips);
	for (uint32_t i = 0; i < pools->count && err != -ENOMEM; i++)
		if ((err = learn_pool(&l, pools->entries[i])) == -EINVAL)
			note_fault(c, error);
	for (uint32_t i = 0; i < services->count; i++)
		if (learn_service(&l, services->entries[i]) < 0)
			note_fault(c, error);
	/* A check may take its port from a service, so checks come last. */
	for (uint32_t i = c->pool_count; i-- > l.first_pool;)
		if (hf_config_check_health(l.written[i], c, i) < 0) {
			note_fault(c, error);
			drop_pool(c, i);
		}
	while (l.backends)
		tdelete(*(void **)l.backends, &l.backends, hf_config_order_addresses);
	return err == -ENOMEM ? err : 0;
}

static int learn_text(struct hf_config *c, const struct hf_config_text *text)
{
	const uint32_t service_count = c->service_count, pool_count = c->pool_count;
	struct hf_written *root;
	int err = hf_written_parse(text, &root);
	const struct hf_written *pools = err ? NULL : hf_written_get(root, "pools");
	const struct hf_written *services = err ? NULL : hf_written_get(root, "services");

	if (pools && services && pools->type == HF_WRITTEN_LIST &&
	    services->type == HF_WRITTEN_LIST && root->count == 4) {
		err = hf_config_make_room(c, services->count, pools->count);
		err = err ? err : learn_entries(c, pools, services);
	} else if (!err) {
		snprintf(text->error->text, sizeof(text->error->text),
			 "%s: needs the lists services and pools, and nothing else", text->path);
		err = -EINVAL;
	}
	c->learned.service_count += c->service_count - service_count;
	c->learned.pool_count += c->pool_count - pool_count;
	hf_written_free(root);
	return err;
}

int hf_config_learn(const struct hf_config *config, uint32_t file, const char *bytes, size_t length)
{
	struct hf_config *c = (struct hf_config *)config;
	struct hf_config_error error = { "" };
	struct hf_config_text text = { c->service_files[file], NULL, length, &error, true };
	int err = bytes ? hf_config_copy_text(&text, bytes) : hf_config_read_file(&text);

	err = err ? err : learn_text(c, &text);
	if (err) {
		note_fault(c, &error);
		free(text.bytes);
		return err;
	}
	c->learned.texts[file] = text.bytes;
	c->learned.lengths[file] = text.length;
	return 0;
}
