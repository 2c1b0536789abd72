// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/agent/node_addresses.h"

#include <string.h>

#include "lbnode/bpf/entry.h"
#include "lib/cleanup.h"
#include "lib/subnet.h"

/* Returns their number. No peer has the index 0, which leaves room for this node. */
static uint32_t list_members(const struct hf_cluster *cluster, struct hf_address out[HF_MAX_PEERS])
{
	uint32_t count = 1;

	if (!cluster || !cluster->self)
		return 0;
	out[0].family = cluster->own_family;
	memcpy(out[0].word, cluster->own_address, sizeof(out[0].word));
	for (uint32_t i = 1; i < HF_MAX_PEERS; i++)
		if (cluster->peer[i].encapsulation != HF_ENCAP_NONE)
			out[count++] = hf_entry_address(&cluster->peer[i]);
	return count;
}

/* VIPs that are local have no subnet. */
int hf_node_addresses_reserve(const struct hf_config *config, const struct hf_cluster *cluster)
{
	struct hf_address members[HF_MAX_PEERS], own;
	HF_FREED_IFADDRS struct ifaddrs *all = NULL;
	int err = 0;

	if (!config->service_file_count)
		return 0;
	for (uint32_t i = list_members(cluster, members); i && !err; i--)
		err = hf_config_reserve(config, &members[i - 1]);
	getifaddrs(&all);
	for (const struct ifaddrs *a = all; a && !err; a = a->ifa_next)
		if (hf_subnet_address(a->ifa_addr, &own) && !hf_subnet_is_none(a))
			err = hf_config_reserve(config, &own);
	return err;
}

bool hf_node_addresses_are_taken(const struct hf_config *config, const struct hf_cluster *cluster)
{
	const struct hf_config_service *end = config->services + config->service_count;
	struct hf_address members[HF_MAX_PEERS];
	const uint32_t count = list_members(cluster, members);

	for (const struct hf_config_service *s = end - config->learned.service_count; s < end; s++)
		for (uint32_t i = 0; i < count; i++)
			if (hf_address_equal(&s->vips.address, &members[i]))
				return true;
	return false;
}
