// SPDX-License-Identifier: BSD-2-Clause
#include "lib/own_addresses.h"

#include "lib/next_hop.h"

/* Of a prefix, only the first address is looked up. */
uint32_t hf_own_addresses_look(const struct hf_config *config, struct hf_lack lacks[HF_LACKS_MOST])
{
	const struct hf_prefix *sources[] = { &config->node.source_ipv4,
					      &config->node.source_ipv6 };
	uint32_t count = 0;

	for (int i = 0; i < 2; i++)
		if (sources[i]->address.family && !hf_next_hop_is_local(&sources[i]->address))
			lacks[count++] = (struct hf_lack){ .address = *sources[i] };
	for (uint32_t i = 0; i < config->service_count; i++) {
		if (hf_next_hop_is_local(&config->services[i].vips.address))
			continue;
		lacks[count++] = (struct hf_lack){ config->services[i].vips, .is_vip = true };
		break;
	}
	return count;
}
