// SPDX-License-Identifier: BSD-2-Clause
/*
 * Finds pools whose Maglev tables are far larger than they need. Such tables push other data out of
 * the CPU's caches, but they work, and the default size is such a size. So the findings count as
 * good, and only give advice.
 */
#include "lbctl/doctor/tables.h"

#include <sys/param.h>

#include "lbctl/each.h"
#include "lbctl/message.h"
#include "lib/base/format.h"
#include "lib/cluster/maglev.h"

#define OVERSIZE_FACTOR	      8 /* a table this many times larger than needed is reported */
#define SLOTS_PER_BACKEND_MIN 100
/* Pools that get a finding of their own; the rest are only counted. */
#define REPORTED_MAX 5

/* Returns a Maglev table size that is enough for the pool's backends and weights. Returns 0 if
 * there is no suggestion, as when backends are discovered at run time. */
static uint32_t find_suitable_size(const struct hf_config_pool *pool)
{
	uint32_t min_weight = UINT32_MAX;
	uint64_t sum = 0;

	if (hf_config_has_discovery(&pool->discover))
		return 0;
	HF_EACH_IN (backend, pool->backends, pool->backend_count) {
		sum += backend->weight;
		min_weight = backend->weight ? MIN(min_weight, backend->weight) : min_weight;
	}
	/* hf_maglev_size_for() never exceeds the default size. That is too small for very many
	 * backends, so suggest nothing then. */
	if (!sum || sum / min_weight > HF_MAGLEV_SIZE_DEFAULT / SLOTS_PER_BACKEND_MIN)
		return 0;
	return hf_maglev_size_for(sum, min_weight);
}

/* Whether resizing the pool's Maglev table would disturb clients: a stateless service or client
 * affinity without a timeout relies on the hash alone to keep their backend. */
static bool do_clients_depend_on_table(const struct hf_config *config, uint32_t pool)
{
	HF_EACH_IN (service, config->services, config->service_count)
		if (service->pool == pool && service->stateless)
			return true;
	return config->pools[pool].client_ipv4_bits && !config->pools[pool].affinity_timeout_ms;
}

static void report_pool(struct hf_findings *findings, const struct hf_config *config, uint32_t i,
			uint32_t suitable)
{
	const struct hf_config_pool *pool = &config->pools[i];

	hf_finding_add(findings, HF_HEALTH_GOOD, pool->name,
		       HF_FORMAT("Set the pool's table_size to %u.%s", suitable,
				 do_clients_depend_on_table(config, i)
					 ? " That moves most of its clients to other backends."
					 : ""),
		       "this pool's table has %u slots, but %u are enough for its backends; large "
		       "tables make packets wait for memory",
		       pool->table_size, suitable);
}

void hf_doctor_tables(struct hf_findings *findings, const struct hf_config *config)
{
	uint32_t count = 0;

	for (uint32_t i = 0; config && i < config->pool_count; i++) {
		const uint32_t suitable = find_suitable_size(&config->pools[i]);

		if (suitable && config->pools[i].table_size / OVERSIZE_FACTOR >= suitable &&
		    count++ < REPORTED_MAX)
			report_pool(findings, config, i, suitable);
	}
	if (count > REPORTED_MAX)
		hf_finding_add(
			findings, HF_HEALTH_GOOD, "tables",
			"Set each pool's table_size to a prime of about 200 times its backends.",
			"%u pools in all have tables that are far larger than they need", count);
}
