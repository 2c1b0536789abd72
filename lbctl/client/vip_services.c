// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/client/vip_services.h"

#include <string.h>
#include <sys/param.h>

#include "lbctl/memory.h"
#include "lib/net/protocol.h"

static uint32_t last_port_of(const Holdfast__ServiceState *s)
{
	return s->last_port ?: s->port ?: UINT16_MAX;
}

/* Returns the number of the service's ports if it matches the name, or else UINT32_MAX. */
static uint32_t measure_match(const Holdfast__ServiceState *s, const struct hf_service_name *name)
{
	return hf_service_name_matches(name, s) ? last_port_of(s) - s->port + 1 : UINT32_MAX;
}

char *hf_name_other_services(const struct hf_cluster *cluster, const char *vip,
			     const struct hf_service_name *name)
{
	const struct hf_node *n = hf_cluster_first_with(cluster, HF_PART_SERVICES);
	const Holdfast__Services *list = n ? n->services : NULL;
	uint32_t narrowest = UINT32_MAX - 1;
	char *names = NULL, ports[HF_PORTS_TEXT];

	HF_EACH (s, list, services)
		if (strcmp(s->address, vip) == 0)
			narrowest = MIN(narrowest, measure_match(s, name));
	HF_EACH (s, list, services)
		if (strcmp(s->address, vip) == 0 && measure_match(s, name) != narrowest)
			hf_append_text(&names, "%sport %s %s", names ? ", " : "",
				       hf_ports_format(s->port, last_port_of(s), ports),
				       s->protocol);
	return names;
}
