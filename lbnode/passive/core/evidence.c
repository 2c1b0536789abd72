// SPDX-License-Identifier: BSD-2-Clause
/* Matches the parts of a backend's report to the pool's services, and limits the time window of
 * evidence that counts for each service. */
#include "lbnode/passive/core/evidence.h"

#include <netinet/in.h>
#include <sys/param.h>

bool hf_evidence_add_limit(struct hf_evidence *e, const struct hf_report_key *key, uint32_t seconds)
{
	if (e->limit_count == HF_LIMITS_MAX)
		return false;
	e->limit[e->limit_count].key = *key;
	e->limit[e->limit_count++].seconds = seconds;
	return true;
}

uint32_t hf_evidence_seconds(const struct hf_evidence *e, const struct hf_report_key *key)
{
	uint32_t seconds = MIN(e->seconds, HF_REPORT_SECONDS);

	for (uint32_t i = 0; i < e->limit_count; i++)
		if (hf_report_key_equal(&e->limit[i].key, key))
			seconds = MIN(seconds, e->limit[i].seconds);
	return seconds;
}

bool hf_service_matches_key(const struct hf_config_service *service,
			    const struct hf_report_key *key)
{
	return (service->protocol == key->protocol || service->protocol == HF_PROTOCOL_ALL) &&
	       key->port >= service->port && key->port <= service->last_port &&
	       hf_prefix_contains(&service->vips, &key->vip);
}

/* A service with several ports or VIPs matches only if a connection has ever opened at the reported
 * one. Many of them have no server, and only scanners connect there. */
const struct hf_config_service *hf_evidence_find_service(const struct hf_evidence *e,
							 const struct hf_service_report *report)
{
	for (uint32_t i = 0; report->key.protocol == IPPROTO_TCP && i < e->service_count; i++) {
		const struct hf_config_service *service = e->services[i];

		if (hf_service_matches_key(service, &report->key) &&
		    (report->facts & HF_HAS_OPENED ||
		     (service->port == service->last_port && hf_prefix_is_host(&service->vips))))
			return service;
	}
	return NULL;
}

bool hf_evidence_is_service_used(const struct hf_evidence *e,
				 const struct hf_service_report *report)
{
	const struct hf_config_service *service = hf_evidence_find_service(e, report);

	if (report->facts & HF_HAS_OPENED)
		return true;
	for (uint32_t i = 0; e->has_answered && i < e->service_count; i++)
		if (e->services[i] == service)
			return e->has_answered[i];
	return false;
}
