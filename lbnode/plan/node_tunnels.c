// SPDX-License-Identifier: BSD-2-Clause
/*
 * Finds the pool members (backends) that are also load balancer nodes, and gives them a tunnel in
 * place of direct routing. Without a tunnel, such a node would mistake a forwarded packet for a
 * client's, and balance it a second time.
 *
 * A member is a node if it has a node's address, or if a node has published "this member is me" in
 * the gossiped key-value store.
 */
#include "lbnode/plan/node_tunnels.h"

#include "lbnode/bpf/maps/backend_entry.h"
#include "lbnode/cluster/core/shared_state.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/health/core/verdict.h"
#include "lib/kernel/subnet.h"

/* The addresses of this host and of the other nodes. They are loaded on first use, since most
 * clusters have no direct routing. */
struct known_nodes {
	struct hf_shared_state *shared;
	const struct hf_cluster *cluster;
	bool is_loaded;
	struct ifaddrs *own_addresses;
	const struct hf_backend *peer[HF_MAX_PEERS];
	uint32_t peer_count;
};

static void load_known_nodes(struct known_nodes *nodes)
{
	const struct hf_cluster *cluster = nodes->cluster;

	nodes->is_loaded = true;
	getifaddrs(&nodes->own_addresses);
	/* Index 0 is never used, and an entry without an encapsulation is empty. */
	for (uint32_t i = 1; i < HF_MAX_PEERS; i++)
		if (cluster->peer[i].encapsulation != HF_ENCAP_NONE)
			nodes->peer[nodes->peer_count++] = &cluster->peer[i];
}

static bool is_this_host(struct known_nodes *nodes, const struct hf_pool_member *m)
{
	if (!nodes->is_loaded)
		load_known_nodes(nodes);
	return hf_ifaddr_find(nodes->own_addresses, &m->address);
}

static bool is_node(struct known_nodes *nodes, const struct hf_config_pool *pool,
		    const struct hf_pool_member *m)
{
	/* The id of the node that has published that it is this member; 0: none has. */
	const uint64_t node_id = hf_self_checker_read(hf_shared_store(nodes->shared),
						      hf_health_key(pool->name, m->identity));

	if (is_this_host(nodes, m))
		return true;
	for (uint32_t i = 0; i < nodes->peer_count; i++) {
		const struct hf_address address = hf_backend_entry_address(nodes->peer[i]);

		if ((node_id && nodes->peer[i]->identity == node_id) ||
		    hf_address_equal(&address, &m->address))
			return true;
	}
	return false;
}

void hf_node_tunnels_assign(struct hf_all_members *members, struct hf_shared_state *shared,
			    const struct hf_cluster *cluster)
{
	struct known_nodes nodes = { .shared = shared, .cluster = cluster };

	for (uint32_t i = 0; i < members->config->pool_count; i++) {
		const struct hf_pool_members *pool = &members->pools[i];

		for (struct hf_pool_member *m = pool->member;
		     m < pool->member + hf_members_total(pool); m++) {
			if (m->encapsulation != HF_CONFIG_DIRECT ||
			    !is_node(&nodes, pool->config, m))
				continue;
			m->encapsulation = hf_config_pool_tunnel(pool->config);
			m->is_tunnel_forced = true;
		}
	}
	freeifaddrs(nodes.own_addresses);
}

/* Returns whether the set of members that are nodes has changed. Also publishes which members are
 * this node. */
bool hf_node_tunnels_tick(const struct hf_all_members *members, struct hf_shared_state *shared,
			  const struct hf_cluster *cluster, bool is_in_cluster)
{
	struct known_nodes nodes = { .shared = shared, .cluster = cluster };
	bool has_changed = false;

	for (uint32_t i = 0; i < members->config->pool_count; i++) {
		const struct hf_pool_members *pool = &members->pools[i];

		for (const struct hf_pool_member *m = pool->member; m < pool->member + pool->count;
		     m++) {
			if (m->encapsulation == HF_CONFIG_DIRECT || m->is_tunnel_forced)
				has_changed |=
					is_node(&nodes, pool->config, m) != m->is_tunnel_forced;
			/* Other nodes need to know this to use a tunnel, and to move a VIP to the
			 * node that is its pool's only active backend. */
			if (is_in_cluster &&
			    (m->is_tunnel_forced || pool->config->has_one_active) &&
			    is_this_host(&nodes, m))
				hf_self_checker_publish(
					shared, hf_health_key(pool->config->name, m->identity),
					hf_now());
		}
	}
	freeifaddrs(nodes.own_addresses);
	return has_changed;
}
