// SPDX-License-Identifier: BSD-2-Clause
/* The filter of `lbctl clients`: decides whether a sampled packet belongs to one of the services
 * and backends that the operator has named. */
#include "lbnode/control/client_filter.h"

#include <string.h>

#include "lbnode/forwarding/forwarding.h"
#include "lbnode/plan/core/plan.h"
#include "lib/net/protocol.h"

static bool is_service_listed(const Holdfast__ClientsAsk *request,
			      const struct hf_config_service *service)
{
	char address[HF_ADDRESS_TEXT], protocol[HF_PROTOCOL_TEXT];

	hf_vips_format(&service->vips, address);
	for (size_t i = 0; i < request->n_services; i++) {
		const Holdfast__ServiceKey *key = request->services[i];

		if (key->port == service->port && strcmp(key->address, address) == 0 &&
		    strcmp(key->protocol, hf_protocol_format(service->protocol, protocol)) == 0)
			return true;
	}
	return false;
}

/* Marks the services that match both the request's pool and its list of services. An empty pool
 * name or an empty list matches all. */
static void select_services(struct hf_client_filter *filter, const struct hf_forwarding *forwarding,
			    const Holdfast__ClientsAsk *request)
{
	const struct hf_config *config = hf_forwarding_plan(forwarding)->config;

	for (uint32_t i = 0; i < config->service_count; i++) {
		const struct hf_config_service *service = &config->services[i];
		const struct hf_service *entry =
			hf_pools_service_of(hf_forwarding_pools(forwarding), service);

		if (!entry || (request->pool[0] &&
			       strcmp(request->pool, config->pools[service->pool].name) != 0))
			continue;
		filter->has_service[entry->id] =
			!request->n_services || is_service_listed(request, service);
	}
}

/* If the backend uses direct routing (no tunnel), sets `is_direct` and copies the MAC addresses of
 * its next hop. Nothing else in a forwarded frame identifies such a backend. */
static void find_macs(struct hf_filtered_backend *backend, const struct hf_forwarding *forwarding)
{
	const struct hf_nexthop *hop = hf_forwarding_direct_nexthop(forwarding, &backend->address);

	if (!hop)
		return;
	backend->is_direct = true;
	memcpy(backend->macs, hop->macs, sizeof(backend->macs));
}

void hf_client_filter_init(struct hf_client_filter *filter, const struct hf_forwarding *forwarding,
			   const Holdfast__ClientsAsk *request)
{
	filter->is_for_any_service = !request->pool[0] && !request->n_services;
	if (!filter->is_for_any_service)
		select_services(filter, forwarding, request);
	for (size_t i = 0; i < request->n_backends && i < HF_CLIENTS_BACKENDS_MAX; i++) {
		struct hf_filtered_backend *backend = &filter->backends[filter->backend_count++];

		if (hf_address_parse(request->backends[i], &backend->address) == 0)
			find_macs(backend, forwarding);
	}
}

/* Whether the packet goes to this backend: by the tunnel's destination, or, without a tunnel, by
 * the MAC addresses at the start of the frame. */
static bool is_sent_to(const struct hf_filtered_backend *backend, const struct hf_sample *sample,
		       const struct hf_sampled_packet *packet)
{
	if (packet->tunnel_end.family)
		return hf_address_equal(&packet->tunnel_end, &backend->address);
	return backend->is_direct &&
	       memcmp(sample->head, backend->macs, sizeof(backend->macs)) == 0;
}

bool hf_client_filter_matches(const struct hf_client_filter *filter, const struct hf_sample *sample,
			      const struct hf_sampled_packet *packet)
{
	if (!filter->is_for_any_service && !(packet->service && !packet->service->is_draining &&
					     filter->has_service[packet->service->id]))
		return false;
	for (uint32_t i = 0; i < filter->backend_count; i++)
		if (is_sent_to(&filter->backends[i], sample, packet))
			return true;
	/* A filter without backends matches any backend. */
	return !filter->backend_count;
}
