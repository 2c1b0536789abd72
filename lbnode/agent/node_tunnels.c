// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/agent/node_tunnels.h"

#include "lbnode/bpf/entry.h"
#include "lib/cleanup.h"
#include "lib/identity.h"
#include "lib/subnet.h"

struct node_list {
	struct hf_address address[HF_MAX_PEERS];
	uint32_t count;
};

static void list_nodes(struct node_list *nodes, const struct hf_cluster *cluster)
{
	nodes->count = 0;
	for (uint32_t i = 1; i < HF_MAX_PEERS; i++)
		if (cluster->peer[i].encapsulation != HF_ENCAP_NONE)
			nodes->address[nodes->count++] = hf_entry_address(&cluster->peer[i]);
}

static bool is_node(const struct node_list *nodes, const struct hf_address *address)
{
	for (uint32_t i = 0; i < nodes->count; i++)
		if (hf_address_equal(&nodes->address[i], address))
			return true;
	return false;
}

bool hf_node_tunnels_give(struct hf_all_members *members, const struct hf_cluster *cluster)
{
	HF_FREED_IFADDRS struct ifaddrs *own = NULL;
	struct node_list nodes;
	bool has_direct = false;

	list_nodes(&nodes, cluster);
	for (uint32_t i = 0; i < members->config->pool_count; i++) {
		const struct hf_pool_members *pool = &members->pools[i];

		for (struct hf_pool_member *m = pool->member; m < pool->member + pool->count; m++) {
			if (m->encapsulation != HF_CONFIG_DIRECT)
				continue;
			if (!has_direct)
				getifaddrs(&own);
			has_direct = true;
			if (is_node(&nodes, &m->address) || hf_subnet_entry(own, &m->address))
				m->encapsulation = hf_config_tunnel(pool->config);
		}
	}
	return has_direct;
}

uint64_t hf_node_tunnels_digest(const struct hf_cluster *cluster)
{
	struct node_list nodes;
	uint64_t digest = 0;

	list_nodes(&nodes, cluster);
	for (uint32_t i = 0; i < nodes.count; i++)
		digest += hf_identity(&nodes.address[i], HF_CONFIG_DIRECT, 0);
	return digest;
}
