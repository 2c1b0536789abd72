// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/passive/core/sockets.h"

#include <netinet/in.h>
#include <sys/param.h>

#include "lib/config/check_type.h"

static bool has_udp(const struct hf_config_service *service)
{
	return service->protocol == IPPROTO_UDP || service->protocol == HF_PROTOCOL_ALL;
}

bool hf_sockets_udp_key(const struct hf_config_service *service, struct hf_report_key *key)
{
	*key = (struct hf_report_key){ service->vips.address, service->port, IPPROTO_UDP };
	return has_udp(service) && service->port && service->port == service->last_port &&
	       hf_prefix_is_host(&service->vips);
}

static enum hf_udp_ports service_ports(const struct hf_evidence *e,
				       const struct hf_config_service *service,
				       const struct hf_config_check *check)
{
	const struct hf_service_report *s;
	struct hf_report_key key;

	if (hf_check_traits_of(check).protocol == IPPROTO_UDP && check->port >= service->port &&
	    check->port <= service->last_port)
		return HF_UDP_PORTS_CLOSED;
	if (!hf_sockets_udp_key(service, &key) || e->is_direct || e->report_error)
		return HF_UDP_PORTS_UNKNOWN;
	if (!e->had_lbhost)
		return e->may_have_lbhost && !e->returns_tunnel_probes ? HF_UDP_PORTS_AWAITED
								       : HF_UDP_PORTS_UNKNOWN;
	s = hf_report_find(e->report, &key);
	if (!s)
		return e->returns_tunnel_probes ? HF_UDP_PORTS_AWAITED : HF_UDP_PORTS_UNKNOWN;
	if (s->facts & HF_HAD_LISTENER)
		return s->facts & HF_NO_LISTENER ? HF_UDP_PORTS_CLOSED : HF_UDP_PORTS_OPEN;
	/* lbhost has never seen the socket. It may be a container's, or the kernel may be unable to
	 * list UDP sockets, in which case no fact is set. */
	return s->facts & HF_NO_LISTENER && !e->has_hidden_sockets ? HF_UDP_PORTS_CLOSED
								   : HF_UDP_PORTS_UNKNOWN;
}

enum hf_udp_ports hf_sockets_udp_ports(const struct hf_evidence *e,
				       const struct hf_config_check *check)
{
	enum hf_udp_ports lowest = HF_UDP_PORTS_CLOSED;
	uint32_t count = 0;

	for (uint32_t i = 0; i < e->service_count; i++) {
		enum hf_udp_ports ports;

		if (!has_udp(e->services[i]))
			continue;
		/* A request for a report can't name more services. */
		ports = ++count > HF_REPORT_REQUESTED_MAX ? HF_UDP_PORTS_UNKNOWN
							  : service_ports(e, e->services[i], check);
		lowest = MIN(lowest, ports);
	}
	return lowest;
}
