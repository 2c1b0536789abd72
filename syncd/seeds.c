// SPDX-License-Identifier: BSD-2-Clause
#include "syncd/seeds.h"

#include <errno.h>
#include <netdb.h>
#include <string.h>

#include "lib/base/format.h"
#include "lib/base/log.h"
#include "lib/net/sockaddr.h"
#include "syncd/udp.h"

#define RESOLVE_INTERVAL_MS 30000

static const struct addrinfo udp_hints = { .ai_socktype = SOCK_DGRAM };

static bool is_other_node(const struct hf_config *config, const struct hf_gossip_address *seed,
			  const struct hf_address *source)
{
	return !hf_address_equal(&seed->address, source) &&
	       !hf_address_equal(&seed->address, &config->node.gossip_address);
}

/* Returns true, with the route in `r`, if the seed is another node and is routable. A seed that is
 * this node itself is added to r->own. */
static bool route_to_other(const struct hf_config *config, const struct hf_gossip_address *seed,
			   struct hf_seed_route *r)
{
	if (hf_udp_find_route(seed, &r->source, &r->datagram_size) < 0 ||
	    !hf_address_is_routable(&r->source))
		return false;
	if (is_other_node(config, seed, &r->source))
		return true;
	if (seed->port == config->cluster.port && r->own_count < HF_SYNC_SEEDS_MAX)
		r->own[r->own_count++] = seed->address;
	return false;
}

/* Finds the route to one of a seed's addresses that belongs to another node. Returns 0, -EAGAIN or
 * -ENOENT. */
static int find_route_to_seed(const struct hf_config *config, const struct hf_config_seed *seed,
			      int flags, struct hf_seed_route *route)
{
	struct addrinfo hints = { .ai_socktype = SOCK_DGRAM, .ai_flags = flags }, *list;
	struct hf_gossip_address endpoint;
	int err = getaddrinfo(seed->host, HF_FORMAT("%u", seed->port), &hints, &list);

	if (err)
		return err == EAI_AGAIN ? -EAGAIN : -ENOENT;
	err = -ENOENT;
	for (struct addrinfo *at = list; at && err; at = at->ai_next)
		if (hf_sockaddr_get(at->ai_addr, &endpoint.address, &endpoint.port) &&
		    route_to_other(config, &endpoint, route))
			err = 0;
	freeaddrinfo(list);
	return err;
}

/* Tries numeric seeds first. DNS may block for long, so names are resolved only if that fails and
 * node.gossip_address is not set. */
int hf_seeds_find_route(const struct hf_config *config, struct hf_seed_route *route)
{
	const struct hf_config_cluster *cluster = &config->cluster;
	int err = -ENOENT;

	route->own_count = 0;
	for (uint32_t i = 0; i < cluster->seed_count && err; i++)
		err = find_route_to_seed(config, &cluster->seeds[i], AI_NUMERICHOST, route);
	if (!err || config->node.gossip_address.family)
		return err;
	for (uint32_t i = 0; i < cluster->seed_count && err && err != -EAGAIN; i++)
		err = find_route_to_seed(config, &cluster->seeds[i], 0, route);
	return err;
}

/* An own seed address of another IP family always needs a listener. One of the same family needs it
 * only if it is the sole seed, since nodes can otherwise meet through another seed. */
const struct hf_address *hf_seeds_find_unserved(const struct hf_config *config,
						const struct hf_seed_route *route,
						const struct hf_address *address)
{
	bool is_served = config->cluster.seed_count > 1;

	for (uint32_t i = 0; i < route->own_count; i++) {
		if (route->own[i].family != address->family)
			return &route->own[i];
		is_served |= hf_address_equal(&route->own[i], address);
	}
	return is_served || !route->own_count ? NULL : &route->own[0];
}

static void pass_seeds_to_core(struct hf_seeds *s)
{
	struct hf_gossip_address all[HF_SYNC_SEEDS_MAX];
	uint32_t count = 0;

	for (uint32_t i = 0; i < s->count; i++) {
		/* An unresolved seed is passed as an empty address, so that the core waits for
		 * other nodes instead of starting a cluster alone. */
		if (!s->names[i].count)
			all[count++] = (struct hf_gossip_address){ .port = 0 };
		for (uint32_t j = 0; j < s->names[i].count && count < HF_SYNC_SEEDS_MAX; j++)
			all[count++] = s->names[i].found[j];
	}
	hf_sync_set_seeds(s->syncd->sync, all, count);
}

static void resolve_next(struct hf_seeds *s);

static void store_addresses(struct hf_seeds *s, struct hf_seed_name *name, int status,
			    const struct addrinfo *list)
{
	if (status && !name->has_warned)
		hf_warning("seed %s has no address: %s; syncd tries again every 30 s",
			   name->seed.host, uv_strerror(status));
	name->has_warned = status != 0;
	if (status)
		return;
	name->count = 0;
	for (; list && name->count < HF_SEED_ADDRESSES; list = list->ai_next) {
		struct hf_gossip_address *found = &name->found[name->count];

		name->count += hf_sockaddr_get(list->ai_addr, &found->address, &found->port);
	}
	pass_seeds_to_core(s);
}

static void on_addresses(uv_getaddrinfo_t *request, int status, struct addrinfo *list)
{
	struct hf_seeds *s = request->data;

	s->busy = false;
	if (!s->is_outdated)
		store_addresses(s, &s->names[s->next++], status, list);
	uv_freeaddrinfo(list);
	resolve_next(s);
}

/* Looks up one name at a time, so one request is enough. */
static void resolve_next(struct hf_seeds *s)
{
	const struct hf_config_seed *seed;

	if (s->busy || s->next >= s->count)
		return;
	seed = &s->names[s->next].seed;
	s->request.data = s;
	s->is_outdated = false;
	s->busy = uv_getaddrinfo(&s->syncd->loop, &s->request, on_addresses, seed->host,
				 HF_FORMAT("%u", seed->port), &udp_hints) == 0;
}

static void on_seeds_timer(uv_timer_t *timer)
{
	struct hf_seeds *s = timer->data;

	if (s->busy)
		return;
	s->next = 0;
	resolve_next(s);
}

/* Parses a seed that is an address, and needs no look-up. */
static void parse_literal(struct hf_seed_name *name)
{
	if (hf_address_parse(name->seed.host, &name->found[0].address) < 0)
		return;
	name->found[0].port = name->seed.port;
	name->count = 1;
}

/* Keeps the addresses of a seed that was already in the previous list. */
static void reuse_addresses(struct hf_seed_name *name, const struct hf_seed_name *old,
			    uint32_t count)
{
	for (uint32_t i = 0; i < count; i++)
		if (strcmp(old[i].seed.host, name->seed.host) == 0 &&
		    old[i].seed.port == name->seed.port)
			*name = old[i];
}

void hf_seeds_reload(struct hf_seeds *s)
{
	const struct hf_config_cluster *cluster = &s->syncd->config->cluster;
	struct hf_seed_name old[HF_CONFIG_SEEDS_MAX];
	uint32_t old_count = s->count;

	memcpy(old, s->names, sizeof(old));
	memset(s->names, 0, sizeof(s->names));
	s->count = cluster->seed_count;
	for (uint32_t i = 0; i < s->count; i++) {
		s->names[i].seed = cluster->seeds[i];
		reuse_addresses(&s->names[i], old, old_count);
		parse_literal(&s->names[i]);
	}
	s->is_outdated = true;
	s->next = 0;
	pass_seeds_to_core(s);
	resolve_next(s);
}

void hf_seeds_start(struct hf_seeds *s, struct hf_syncd *syncd)
{
	s->syncd = syncd;
	uv_timer_init(&syncd->loop, &s->timer);
	s->timer.data = s;
	uv_timer_start(&s->timer, on_seeds_timer, RESOLVE_INTERVAL_MS, RESOLVE_INTERVAL_MS);
	hf_seeds_reload(s);
}
