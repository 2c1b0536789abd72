// SPDX-License-Identifier: BSD-2-Clause
/* Records the packet rates of this node, its services and its backends. Each is sampled once per
 * HF_RATE_INTERVAL_MS. To spread the work, a cursor (`next_backend`) moves through all backend ids
 * in the course of that interval, and each tick samples the ids that have become due. */
#include "lbnode/control/traffic_history.h"

#include "lbnode/bpf/maps/counters.h"
#include "lbnode/dataplane/dataplane.h"
#include "lbnode/forwarding/pools.h"
#include "lbnode/plan/core/backends.h"

void hf_traffic_history_tick(struct hf_traffic_history *history,
			     const struct hf_dataplane *dataplane,
			     const struct hf_backends *backends, const struct hf_pools *pools)
{
	const uint32_t backends_per_service = HF_MAX_BACKENDS / HF_MAX_SERVICES;
	const struct hf_ms now = hf_now();
	/* The cursor must advance to this id: the elapsed fraction of the interval, scaled to the
	 * range of ids. */
	const uint32_t due_id =
		(uint32_t)(now.ms % HF_RATE_INTERVAL_MS * HF_MAX_BACKENDS / HF_RATE_INTERVAL_MS);

	/* The cursor wraps around once per interval. Sample the node's total then. */
	if (due_id < history->next_backend)
		hf_rate_history_add(&history->node,
				    hf_dataplane_read_counter(dataplane, HF_COUNT_FORWARDED), now);
	for (; history->next_backend != due_id;
	     history->next_backend = (history->next_backend + 1) % HF_MAX_BACKENDS) {
		const uint16_t id = history->next_backend, service = id / backends_per_service;

		if (hf_backends_get(backends, id)->state != HF_BACKEND_FREE)
			hf_rate_history_add(&history->backends[id],
					    hf_dataplane_backend_traffic(dataplane, id).packets,
					    now);
		/* The same cursor drives the services, of which there are fewer: one is due at
		 * every `backends_per_service`-th backend id. */
		if (id % backends_per_service == 0 && hf_pools_has_service_id(pools, service))
			hf_rate_history_add(
				&history->services[service],
				hf_dataplane_service_traffic(dataplane, service).packets, now);
	}
}
