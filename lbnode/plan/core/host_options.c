// SPDX-License-Identifier: BSD-2-Clause
/* Builds the command-line options of the lbhost agent that a node runs for its own backend: one
 * line for each VIP that this backend serves. */
#include "lbnode/plan/core/host_options.h"

#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static void write_port_option(FILE *out, const struct hf_config_service *s, uint32_t port)
{
	char text[HF_ADDRESS_TEXT], protocol[HF_PROTOCOL_TEXT];

	if (port && port != s->port && s->port == s->last_port && hf_prefix_is_host(&s->vips) &&
	    (s->protocol == IPPROTO_TCP || s->protocol == IPPROTO_UDP))
		fprintf(out, " --port=%s=%u/%s",
			hf_endpoint_format(&s->vips.address, s->port, text), port,
			hf_protocol_format(s->protocol, protocol));
}

char *hf_host_options_build(const struct hf_plan *plan, hf_own_member_fn find_own_member,
			    const void *context)
{
	const struct hf_config *c = plan->config;
	const struct hf_usable *own[HF_CONFIG_POOLS_MAX];
	bool is_written[HF_CONFIG_SERVICES_MAX] = { false };
	char *options = NULL, text[HF_ADDRESS_TEXT];
	size_t size;
	FILE *out = open_memstream(&options, &size);

	if (!out)
		return NULL;
	for (uint32_t i = 0; i < c->pool_count; i++)
		own[i] = find_own_member(context, &plan->pools[i]);
	for (uint32_t i = 0; i < c->service_count; i++) {
		const struct hf_config_pool *pool = &c->pools[c->services[i].pool];

		if (is_written[i] || !own[c->services[i].pool])
			continue;
		fprintf(out, "--vip=%s", hf_vips_format(&c->services[i].vips, text));
		for (const struct hf_config_service *s = &c->services[i];
		     s < c->services + c->service_count; s++) {
			if (!own[s->pool] || !hf_prefix_equal(&s->vips, &c->services[i].vips))
				continue;
			is_written[s - c->services] = true;
			write_port_option(out, s, own[s->pool]->member.port);
		}
		if (own[c->services[i].pool]->member.encapsulation == HF_CONFIG_GUE)
			fprintf(out, " --gue-port=%u", pool->gue_port);
		fputs(" \n", out);
	}
	fclose(out);
	return options;
}

static bool vip_passes_test(const char *line, hf_vip_predicate test, void *context)
{
	struct hf_prefix vips;
	char text[64];

	return sscanf(line, "--vip=%63s", text) != 1 || hf_prefix_parse(text, &vips) < 0 ||
	       test(context, &vips);
}

char *hf_host_options_add_draining(const char *wanted, const char *old_options,
				   hf_vip_predicate may_drain, void *context)
{
	char *options = malloc(strlen(wanted) + strlen(old_options) + 1), *end;

	if (!options)
		return NULL;
	end = stpcpy(options, wanted);
	for (const char *next; (next = strchr(old_options, '\n')); old_options = next + 1)
		if (!memmem(wanted, strlen(wanted), old_options, strcspn(old_options, " \n") + 1) &&
		    vip_passes_test(old_options, may_drain, context))
			end = mempcpy(end, old_options, next + 1 - old_options);
	*end = '\0';
	return options;
}
