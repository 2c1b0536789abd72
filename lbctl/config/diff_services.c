// SPDX-License-Identifier: BSD-2-Clause
/* Reports services that are added, removed, or get another pool. */
#include "lbctl/config/diff_services.h"

#include <stdio.h>
#include <string.h>

#include "lbctl/client/sums.h"
#include "lbctl/memory.h"
#include "lib/base/format.h"

static char *format_service(const char *vips, const char *protocol, const char *ports,
			    char text[HF_SERVICE_TEXT])
{
	snprintf(text, HF_SERVICE_TEXT, "%s port %s %s", vips, ports, protocol);
	return text;
}

char *hf_service_text(const struct hf_config_service *s, char text[HF_SERVICE_TEXT])
{
	char vips[HF_ADDRESS_TEXT], protocol[HF_PROTOCOL_TEXT], ports[HF_PORTS_TEXT];

	return format_service(hf_vips_format(&s->vips, vips),
			      hf_protocol_format(s->protocol, protocol),
			      hf_ports_format(s->port, s->last_port, ports), text);
}

static char *format_running_service(const Holdfast__ServiceState *s, char text[HF_SERVICE_TEXT])
{
	char ports[HF_PORTS_TEXT];

	return format_service(s->address, s->protocol, hf_service_ports(s, ports), text);
}

/* Reports the removal of a service. Nodes count flows only by backend, so the number of affected
 * flows is that of the service's whole pool. */
static void diff_removed_service(const struct hf_comparison *c, const Holdfast__ServiceState *s)
{
	char text[HF_SERVICE_TEXT];
	struct hf_prefix vips;
	const uint32_t limit_s = c->next->timeouts.drain_limit_ms / 1000;
	bool has_others = false;

	hf_prefix_parse(s->address, &vips);
	HF_EACH_IN (other, c->next->services, c->next->service_count)
		has_others |= hf_prefix_equal(&other->vips, &vips);
	hf_change_add(c->changes, "service", hf_count_flows(c, s->pool, NULL),
		      "- %s: new connections are refused, and open ones in pool %s %s%s",
		      format_running_service(s, text), s->pool,
		      limit_s ? HF_FORMAT("end after %u s", limit_s) : "drain",
		      has_others ? "" : "; then the address is withdrawn");
}

/* Reports a service of the new configuration if it is new or gets another pool. If it already runs,
 * sets its entry in `stays`. */
static void diff_service(const struct hf_comparison *c, bool *stays,
			 const struct hf_config_service *next)
{
	const Holdfast__Services *list = c->node->services;
	const struct hf_config_pool *pool = &c->next->pools[next->pool];
	const Holdfast__ServiceState *now = NULL;
	char text[HF_SERVICE_TEXT], present[HF_SERVICE_TEXT];

	hf_service_text(next, text);
	for (size_t i = 0; i < list->n_services && !now; i++) {
		if (strcmp(format_running_service(list->services[i], present), text) != 0)
			continue;
		now = list->services[i];
		stays[i] = true;
	}
	if (!now)
		hf_change_add(c->changes, "service", 0, "+ %s, pool %s", text, pool->name);
	else if (strcmp(now->pool, pool->name) != 0)
		hf_change_add(c->changes, "service", next->stateless ? HF_FLOWS_UNKNOWN : 0,
			      "~ %s: pool %s instead of %s; %s", text, pool->name, now->pool,
			      next->stateless ? "it is stateless, so its flows follow that pool"
					      : "flows stay where they are");
}

void hf_diff_services(const struct hf_comparison *c)
{
	const Holdfast__Services *list = c->node->services;
	HF_SCOPED bool *stays = hf_allocate(list->n_services, sizeof(*stays));

	HF_EACH_IN (service, c->next->services, c->next->service_count)
		diff_service(c, stays, service);
	for (size_t i = 0; i < list->n_services; i++)
		if (!stays[i])
			diff_removed_service(c, list->services[i]);
}
