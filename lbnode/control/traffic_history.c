// SPDX-License-Identifier: BSD-2-Clause
/* Records the packet rates of this node, its services and its backends. Each is sampled once per
 * HF_RATE_INTERVAL_MS. To spread the work, a cursor (`next_backend`) moves through all backend ids
 * in the course of that interval, and each tick samples the ids that have become due. */
#include "lbnode/control/traffic_history.h"

#include <sys/param.h>

#include "lbnode/bpf/maps/counters.h"
#include "lbnode/dataplane/dataplane.h"
#include "lbnode/forwarding/pools.h"
#include "lbnode/plan/core/backends.h"

/* Samples the backends with ids from `id` to before `end`. */
static void sample_backends(struct hf_traffic_history *history,
			    const struct hf_dataplane *dataplane,
			    const struct hf_backends *backends, uint32_t id, uint32_t end,
			    struct hf_ms now)
{
	struct hf_traffic sums[HF_COUNTER_BATCH];

	while (id < MIN(end, backends->id_end)) {
		const uint32_t count =
			hf_backends_count_in_use(backends, id, MIN(end - id, HF_COUNTER_BATCH));

		if (count)
			hf_dataplane_read_traffic(dataplane, id, count, sums);
		for (uint32_t i = 0; i < count; i++)
			hf_rate_history_add(&history->backends[id + i], sums[i].packets, now);
		id += count ?: 1;
	}
}

/* Advances the cursor to `end`. It also drives the services, of which there are fewer: one is due
 * at every `backends_per_service`-th backend id. */
static void sample_up_to(struct hf_traffic_history *history, const struct hf_dataplane *dataplane,
			 const struct hf_backends *backends, const struct hf_pools *pools,
			 uint32_t end, struct hf_ms now)
{
	const uint32_t backends_per_service = HF_MAX_BACKENDS / HF_MAX_SERVICES;

	sample_backends(history, dataplane, backends, history->next_backend, end, now);
	for (uint32_t service = howmany(history->next_backend, backends_per_service);
	     service * backends_per_service < end; service++)
		if (hf_pools_has_service_id(pools, service))
			hf_rate_history_add(
				&history->services[service],
				hf_dataplane_service_traffic(dataplane, service).packets, now);
	history->next_backend = end % HF_MAX_BACKENDS;
}

void hf_traffic_history_tick(struct hf_traffic_history *history,
			     const struct hf_dataplane *dataplane,
			     const struct hf_backends *backends, const struct hf_pools *pools)
{
	const struct hf_ms now = hf_now();
	/* The cursor must advance to this id: the elapsed fraction of the interval, scaled to the
	 * range of ids. */
	const uint32_t due_id =
		(uint32_t)(now.ms % HF_RATE_INTERVAL_MS * HF_MAX_BACKENDS / HF_RATE_INTERVAL_MS);

	/* The cursor wraps around once per interval. Sample the node's total then. */
	if (due_id < history->next_backend) {
		hf_rate_history_add(&history->node,
				    hf_dataplane_read_counter(dataplane, HF_COUNT_FORWARDED), now);
		sample_up_to(history, dataplane, backends, pools, HF_MAX_BACKENDS, now);
	}
	sample_up_to(history, dataplane, backends, pools, due_id, now);
}
