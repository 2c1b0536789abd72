// SPDX-License-Identifier: BSD-2-Clause
/* Looks up pools, backends and services for replies to lbctl, and formats their names. Names come
 * from the plan: the pools and backends that are in force. */
#include "lbnode/control/display_names.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <string.h>

#include "lbnode/bpf/maps/service_table.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/plan/core/backends.h"
#include "lbnode/plan/core/plan.h"

static const char *write_name(const struct hf_plan_pool *pool, uint32_t backend,
			      char text[HF_BACKEND_NAME_SIZE])
{
	snprintf(text, HF_BACKEND_NAME_SIZE, "%s/%s", pool->config->name,
		 pool->backends[backend].member.name);
	return text;
}

/* Returns "POOL/NAME" of the backend with this id, or its address if it is no longer in any pool,
 * or "" if the id is unused. */
const char *hf_backend_display_name(const struct hf_plan *plan, const struct hf_backends *backends,
				    uint16_t id, char text[HF_BACKEND_NAME_SIZE])
{
	const struct hf_backend_info *info = hf_backends_get(backends, id);
	char address[HF_ADDRESS_TEXT];

	text[0] = '\0';
	if (!id || !info || info->state == HF_BACKEND_FREE)
		return text;
	for (uint32_t i = 0; i < plan->config->pool_count; i++)
		for (uint32_t b = 0; b < plan->pools[i].backend_count; b++)
			if (plan->pools[i].backends[b].member.identity == info->identity)
				return write_name(&plan->pools[i], b, text);
	snprintf(text, HF_BACKEND_NAME_SIZE, "%s, which is in no pool any more",
		 hf_address_format(&info->address, address));
	return text;
}

/* Returns "POOL/NAME" of the backend at `address`, or "". A match in the pool named `pool` replaces
 * an earlier match in another pool. */
const char *hf_backend_display_name_at(const struct hf_plan *plan, const struct hf_address *address,
				       const char *pool, char text[HF_BACKEND_NAME_SIZE])
{
	text[0] = '\0';
	for (uint32_t i = 0; i < plan->config->pool_count; i++) {
		bool is_wanted_pool = strcmp(plan->pools[i].config->name, pool) == 0;

		for (uint32_t b = 0;
		     b < plan->pools[i].backend_count && (!text[0] || is_wanted_pool); b++)
			if (hf_address_equal(&plan->pools[i].backends[b].member.address, address))
				write_name(&plan->pools[i], b, text);
	}
	return text;
}

const struct hf_service *hf_find_service(const struct hf_pools *pools, const struct hf_address *vip,
					 uint16_t port, uint8_t protocol)
{
	const struct hf_service_table *table = hf_pools_services(pools);

	return table ? hf_service_find_by_destination(table, vip->word, vip->family, htons(port),
						      protocol)
		     : NULL;
}

const char *hf_service_pool_name(const struct hf_pools *pools, const struct hf_service *service)
{
	return service ? hf_pools_name_of(pools, service->pool) : "";
}
