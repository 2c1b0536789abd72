// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/balance/core/sample.h"

#include <netinet/in.h>

bool hf_balance_make_sample(struct hf_load_sample *sample, const struct hf_load_report *report,
			    enum hf_config_balance metric, hf_is_of_pool_fn is_of_pool,
			    const void *context)
{
	bool has_service = false;

	*sample = (struct hf_load_sample){ .cpu = (double)report->cpu / HF_LOAD_CPU_FULL };
	for (uint32_t i = 0; i < report->count; i++) {
		const struct hf_service_load *s = &report->service[i];

		if (!is_of_pool(context, &s->key))
			continue;
		sample->young += s->young;
		if (s->key.protocol != IPPROTO_TCP)
			continue;
		has_service = true;
		sample->connections += s->connections;
		sample->attempts += s->attempts;
		sample->rejections += s->rejections;
		sample->timeouts += s->timeouts;
	}
	if (metric == HF_CONFIG_BALANCE_CPU)
		return report->flags & HF_LOAD_HAS_CPU;
	return report->flags & HF_LOAD_HAS_CONNECTIONS && has_service;
}
