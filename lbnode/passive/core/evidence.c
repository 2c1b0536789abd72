// SPDX-License-Identifier: BSD-2-Clause
/* Helpers for the evidence about a backend, which is mainly a report on what became of its clients'
 * connections. The report has a part for each VIP, port and protocol (a key), with counts for each
 * of the last seconds. This file matches those parts to the pool's configured services, and says
 * how many of the seconds count for each. */
#include "lbnode/passive/core/evidence.h"

#include <netinet/in.h>
#include <sys/param.h>

/* Lets only the last `seconds` count for one service. Returns false if the array of limits is
 * full. */
bool hf_evidence_limit_window(struct hf_evidence *e, const struct hf_report_key *key,
			      uint32_t seconds)
{
	if (e->limit_count == HF_WINDOW_LIMITS_MAX)
		return false;
	e->limit[e->limit_count].key = *key;
	e->limit[e->limit_count++].seconds = seconds;
	return true;
}

/* Returns how many of the last seconds count for a service: the minimum of the backend's window and
 * the service's limits. */
uint32_t hf_evidence_window_s(const struct hf_evidence *e, const struct hf_report_key *key)
{
	uint32_t seconds = MIN(e->seconds, HF_REPORT_SECONDS);

	for (uint32_t i = 0; i < e->limit_count; i++)
		if (hf_report_key_equal(&e->limit[i].key, key))
			seconds = MIN(seconds, e->limit[i].seconds);
	return seconds;
}

bool hf_service_has_one_port(const struct hf_config_service *s)
{
	return (s->protocol == IPPROTO_TCP || s->protocol == IPPROTO_UDP) && s->port &&
	       s->port == s->last_port && hf_prefix_is_host(&s->vips);
}

bool hf_service_matches_key(const struct hf_config_service *service,
			    const struct hf_report_key *key)
{
	return (service->protocol == key->protocol || service->protocol == HF_PROTOCOL_ALL) &&
	       key->port >= service->port && key->port <= service->last_port &&
	       hf_prefix_contains(&service->vips, &key->vip);
}

/* Returns the pool's TCP service that this part of a report is about, or NULL. A service with a
 * range of ports or VIPs matches only if a connection has ever opened at the reported port and VIP.
 * Much of such a range has no server, and only scanners connect there. */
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

/* Whether the service has ever served a client, according to the report or to this node's own
 * record (`service_has_answered`). */
bool hf_evidence_is_service_used(const struct hf_evidence *e,
				 const struct hf_service_report *report)
{
	const struct hf_config_service *service = hf_evidence_find_service(e, report);

	if (report->facts & HF_HAS_OPENED)
		return true;
	for (uint32_t i = 0; e->service_has_answered && i < e->service_count; i++)
		if (e->services[i] == service)
			return e->service_has_answered[i];
	return false;
}

/* A firewall that admits only some clients rejects the nodes, too. So a failed test connection
 * needs a second sign: a cause in the report, a broken tunnel, or a backend that seems dead. */
bool hf_evidence_confirms_probe(const struct hf_evidence *e, const struct hf_report_key *key,
				bool is_alive)
{
	const struct hf_service_report *s = hf_report_find(e->report, key);

	/* lbhost does not see a connection from its own machine, since that takes no tunnel. */
	if (s && e->is_this_machine && s->facts & HF_NO_LISTENER)
		return true;
	if (s && hf_service_fails_any_client(s))
		return true;
	/* With direct routing, the connection was sent only because the backend answers ARP. */
	if (e->is_this_machine || e->returns_tunnel_probes || e->is_direct)
		return false;
	return e->had_lbhost || (!is_alive && !e->answers_pings);
}
