// SPDX-License-Identifier: BSD-2-Clause
/*
 * Keeps service files from using the address of a node or of its gateway as a VIP, which would
 * capture that machine's traffic. A service file adds services to those of the configuration file.
 * Other programs may write service files.
 *
 * Each node publishes its addresses in one entry of the gossiped key-value (KV) store, and collects
 * those of all nodes in a `struct hf_node_addresses`. No health checks are involved: `struct
 * hf_health` only supplies the KV store, this node's id and the cluster's clock.
 */
#include "lbnode/config/node_addresses.h"

#include <string.h>

#include "lbnode/bpf/maps/backend_entry.h"
#include "lbnode/bpf/maps/service_key.h"
#include "lbnode/cluster/core/shared_state.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/own_backend/own_backend.h"
#include "lbnode/persist/kv_file.h"
#include "lbnode/plan/core/address_kv.h"
#include "lib/base/cleanup.h"
#include "lib/base/format.h"
#include "lib/base/log.h"
#include "lib/kernel/next_hop.h"
#include "lib/kernel/subnet.h"

#define PUBLISH_INTERVAL_MS 10000

/* Adds the next hops of the default route of an IP version (4 or 6). */
static void collect_gateways(struct hf_address_kv *own, uint32_t family)
{
	const struct hf_address anywhere = hf_default_route_test_address(family, 0);
	struct hf_fib_match match;

	if (hf_route_match(NULL, &anywhere, &match) < 0)
		return;
	for (uint32_t i = 0; i < match.path_count; i++)
		hf_address_kv_add(own, &match.path[i].via);
}

/* Whether the address is IPv6, or is this host's first IPv4 address in its subnet. A further IPv4
 * address may be a VIP that keepalived or an operator has added. Publishing that as a node's
 * address would disable the VIP's service on all nodes. */
static bool is_primary(const struct ifaddrs *ifaddrs, const struct hf_address *address)
{
	const struct hf_prefix host = hf_prefix_of(address, 32);
	char interface[IF_NAMESIZE];
	struct hf_address first;

	/* The lookup finds the host's first address in the subnet. It fails with -EADDRINUSE if
	 * that is `address` itself. So here a failure means that `address` is primary. */
	return address->family == 6 || hf_subnet_find_in(ifaddrs, &host, interface, &first) != 0;
}

static void collect_host_addresses(struct hf_address_kv *own, const struct ifaddrs *ifaddrs)
{
	struct hf_address address;

	collect_gateways(own, 4);
	collect_gateways(own, 6);
	for (const struct ifaddrs *a = ifaddrs; a; a = a->ifa_next)
		if (hf_address_from_sockaddr(a->ifa_addr, &address) &&
		    !hf_ifaddr_has_no_subnet(a) && !(a->ifa_flags & IFF_LOOPBACK) &&
		    is_primary(ifaddrs, &address))
			hf_address_kv_add(own, &address);
}

static void publish_own_addresses(struct hf_shared_state *shared, struct hf_ms now)
{
	struct hf_address_kv own = { .length = 0 };
	HF_AUTO_FREEIFADDRS struct ifaddrs *ifaddrs = NULL;
	struct hf_kv_entry entry;

	if (getifaddrs(&ifaddrs) < 0)
		return;
	collect_host_addresses(&own, ifaddrs);
	/* hf_address_kv_finish() builds `entry`, and returns whether it must be published. That is
	 * so if the stored entry is missing, differs or is due for renewal. */
	if (hf_address_kv_finish(&own, hf_shared_self_id(shared), hf_shared_store(shared),
				 hf_shared_stamp(shared, now), &entry))
		hf_shared_publish(shared, entry, now);
}

static bool is_node_address(const struct hf_node_addresses *all, const struct hf_address *address)
{
	for (uint32_t i = 0; i < all->count; i++)
		if (hf_address_equal(&all->list[i], address))
			return true;
	return false;
}

static void add_node_address(struct hf_node_addresses *all, struct hf_address address)
{
	if (all->count < HF_NODE_ADDRESSES_MAX && !is_node_address(all, &address))
		all->list[all->count++] = address;
}

static void add_published_addresses(void *all, const struct hf_kv_entry *entry)
{
	struct hf_address address;

	for (size_t cursor = 0; hf_address_kv_next(entry, &cursor, &address);)
		add_node_address(all, address);
}

/* Adds the addresses that nodes gossip from, since the KV entries may lack them. No entry lists a
 * /32 or /128 address. */
static void add_gossip_addresses(struct hf_node_addresses *all, const struct hf_cluster *cluster)
{
	struct hf_address own = { .family = cluster->own_family };

	if (!cluster->self)
		return;
	memcpy(own.word, cluster->own_address, sizeof(own.word));
	add_node_address(all, own);
	/* Index 0 of `peer` is never used, and an entry without an encapsulation is empty. */
	for (uint32_t i = 1; i < HF_MAX_PEERS; i++)
		if (cluster->peer[i].encapsulation != HF_ENCAP_NONE)
			add_node_address(all, hf_backend_entry_address(&cluster->peer[i]));
}

void hf_node_addresses_load(struct hf_node_addresses *all, const char *instance)
{
	hf_kv_file_load(instance, add_published_addresses, all);
}

/* Publishes this host's addresses from time to time, and rebuilds the list. Returns whether the
 * list has changed. */
bool hf_node_addresses_update(struct hf_node_addresses *all, struct hf_shared_state *shared,
			      const struct hf_cluster *cluster, bool is_in_cluster)
{
	const struct hf_node_addresses before = *all;
	const struct hf_kv_store *store = hf_shared_store(shared);
	const struct hf_ms now = hf_now();
	const struct hf_kv_entry *entry;

	if (is_in_cluster && now.ms >= all->publish_at.ms) {
		all->publish_at = HF_MS(now.ms + PUBLISH_INTERVAL_MS);
		publish_own_addresses(shared, now);
	}
	all->count = 0;
	for (uint64_t cursor = 0; (entry = hf_kv_next(store, &cursor));)
		add_published_addresses(all, entry);
	add_gossip_addresses(all, cluster);
	return all->count != before.count ||
	       memcmp(all->list, before.list, all->count * sizeof(all->list[0])) != 0;
}

/* Adds the nodes' addresses to the list of addresses that service files must not use as VIPs. That
 * list is in `config`, which hf_config_reserve_address() changes although the pointer is const.
 * This host's /32 and /128 addresses are left out, since VIPs themselves are configured that
 * way. */
int hf_node_addresses_reserve(const struct hf_node_addresses *all, const struct hf_config *config)
{
	HF_AUTO_FREEIFADDRS struct ifaddrs *local = NULL;
	struct hf_address own;
	int err = 0;

	if (!config->service_file_count)
		return 0;
	for (uint32_t i = 0; i < all->count && !err; i++)
		err = hf_config_reserve_address(config, &all->list[i]);
	getifaddrs(&local);
	for (const struct ifaddrs *a = local; a && !err; a = a->ifa_next)
		if (hf_address_from_sockaddr(a->ifa_addr, &own) && !hf_ifaddr_has_no_subnet(a))
			err = hf_config_reserve_address(config, &own);
	return err;
}

/* Whether a service from a service file has a node's address as its VIP. `learned.service_count` is
 * the number of services from service files. They are the last ones in `services`. */
bool hf_node_addresses_conflict(const struct hf_node_addresses *all, const struct hf_config *c)
{
	for (uint32_t i = c->service_count - c->learned.service_count; i < c->service_count; i++)
		if (is_node_address(all, &c->services[i].vips.address))
			return true;
	return false;
}

/* A removed service keeps forwarding its connections until `until`. Ends that drain at once if the
 * service's VIP is a node's address, since it would capture packets meant for that node. */
void hf_node_addresses_end_drains(const struct hf_node_addresses *all, struct hf_pools *pools,
				  struct hf_own_backend *own_backend)
{
	const struct hf_service_drains *drains = hf_pools_service_drains(pools);
	const struct hf_ms now = hf_now();

	for (uint32_t i = 0; i < drains->count; i++) {
		const struct hf_draining_service *removed = &drains->all[i];
		const struct hf_prefix vips = hf_service_vips(&removed->service);

		if (removed->until.ms <= now.ms ||
		    !hf_pools_may_be_from_service_file(pools, removed->service.pool) ||
		    !hf_prefix_is_host(&vips) || !is_node_address(all, &vips.address))
			continue;
		hf_notice("removed VIP %s belongs to a node or its gateway, so its drain ends",
			  HF_ADDRESS_STR(&vips.address));
		hf_pools_end_service_drains(pools, &vips, now);
		/* If this node is also a backend (`own_backend`), the VIP must be removed from this
		 * host, too. */
		hf_own_backend_release_vips(own_backend, &vips);
	}
}
