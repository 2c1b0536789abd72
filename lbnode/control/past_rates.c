// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/control/past_rates.h"

#include "lbnode/bpf/maps/counters.h"
#include "lbnode/dataplane/dataplane.h"
#include "lbnode/forwarding/pools.h"
#include "lbnode/plan/core/backends.h"

void hf_past_rates_turn(struct hf_past_rates *past, const struct hf_dataplane *dataplane,
			const struct hf_backends *backends, const struct hf_pools *pools)
{
	const uint32_t a_service = HF_MAX_BACKENDS / HF_MAX_SERVICES;
	const struct hf_ms now = hf_now();
	const uint32_t end = (uint32_t)(now.ms % HF_PAST_MS * HF_MAX_BACKENDS / HF_PAST_MS);

	if (end < past->next)
		hf_past_note(&past->node, hf_dataplane_read_counter(dataplane, HF_COUNT_FORWARDED),
			     now);
	for (; past->next != end; past->next = (past->next + 1) % HF_MAX_BACKENDS) {
		const uint16_t id = past->next, service = id / a_service;

		if (hf_backends_record(backends, id)->state != HF_BACKEND_FREE)
			hf_past_note(&past->backends[id],
				     hf_dataplane_backend_traffic(dataplane, id).packets, now);
		if (id % a_service == 0 && pools->service_ids.id[service].used)
			hf_past_note(&past->services[service],
				     hf_dataplane_service_traffic(dataplane, service).packets, now);
	}
}
