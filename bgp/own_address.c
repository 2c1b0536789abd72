// SPDX-License-Identifier: BSD-2-Clause
#include "bgp/own_address.h"

#include <errno.h>
#include <netdb.h>
#include <sys/param.h>

#include "lib/base/cleanup.h"
#include "lib/base/format.h"
#include "lib/base/log.h"
#include "lib/kernel/subnet.h"

/* Prefix lengths of the block in which the loopback addresses of a cluster's nodes usually lie. */
#define BLOCK4 24
#define BLOCK6 48

/* Evidence that a loopback address is unique to this node, from weakest to strongest. */
enum evidence { NO_EVIDENCE, NEAR_SEED, IN_NODE_ADDRESSES, IS_SEED };

struct seeds {
	struct hf_address address[HF_CONFIG_SEEDS_MAX];
	uint32_t count;
	bool are_on_link; /* the seeds are on a local subnet, so they are not loopback addresses */
};

static void resolve_seeds(const struct hf_config_cluster *cluster, uint32_t family,
			  struct seeds *seeds)
{
	const struct addrinfo hints = { .ai_family = family == 4 ? AF_INET : AF_INET6 };

	for (uint32_t i = 0; i < cluster->seed_count; i++) {
		struct hf_address *address = &seeds->address[seeds->count], own;
		char interface[IF_NAMESIZE];
		struct addrinfo *found;
		struct hf_prefix host;

		if (getaddrinfo(cluster->seeds[i].host, NULL, &hints, &found) != 0)
			continue;
		seeds->count += hf_address_from_sockaddr(found->ai_addr, address);
		freeaddrinfo(found);
		host = hf_prefix_of_host(address);
		seeds->are_on_link |= hf_subnet_find(&host, interface, &own) != -ENOENT;
	}
}

static enum evidence find_evidence(const struct hf_config_node *node, const struct seeds *seeds,
				   const struct hf_address *address)
{
	const struct hf_prefix block =
		hf_prefix_of(address, address->family == 4 ? BLOCK4 : BLOCK6);
	bool is_near = false;

	for (uint32_t i = 0; i < seeds->count; i++) {
		if (hf_address_equal(&seeds->address[i], address))
			return IS_SEED;
		is_near |= !seeds->are_on_link && hf_prefix_contains(&block, &seeds->address[i]);
	}
	if (hf_prefix_contains(&node->source_ipv4, address) ||
	    hf_prefix_contains(&node->source_ipv6, address))
		return IN_NODE_ADDRESSES;
	return is_near ? NEAR_SEED : NO_EVIDENCE;
}

struct hf_address hf_own_address_find(const struct hf_config *config, uint32_t family,
				      bool should_warn)
{
	struct hf_address best = { .family = 0 }, address;
	HF_AUTO_FREEIFADDRS struct ifaddrs *all = NULL;
	enum evidence best_evidence = NO_EVIDENCE, evidence;
	struct seeds seeds = { .count = 0 };
	uint32_t near_count = 0;

	if (config->node.gossip_address.family == family)
		return config->node.gossip_address;
	if (getifaddrs(&all) < 0)
		return best;
	for (struct ifaddrs *i = all; i; i = i->ifa_next) {
		if (!(i->ifa_flags & IFF_LOOPBACK) ||
		    !hf_address_from_sockaddr(i->ifa_addr, &address) || address.family != family ||
		    !hf_address_is_routable(&address) || hf_config_is_vip(config, &address))
			continue;
		if (!best.family)
			resolve_seeds(&config->cluster, family, &seeds);
		evidence = find_evidence(&config->node, &seeds, &address);
		near_count += evidence == NEAR_SEED;
		if (!best.family || evidence > best_evidence)
			best = address;
		best_evidence = MAX(best_evidence, evidence);
	}
	if (!best.family || best_evidence > NEAR_SEED || near_count == 1)
		return best;
	if (should_warn)
		hf_warning("%s on the loopback device is not announced, because other nodes may "
			   "have it too; if it is this node's own, make it node.gossip_address, or "
			   "add it to the protocol own%u",
			   HF_ADDRESS_STR(&best), family);
	return (struct hf_address){ .family = 0 };
}
