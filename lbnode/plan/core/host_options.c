// SPDX-License-Identifier: BSD-2-Clause
/* Builds the command-line options for lbhost, the backend agent, on a load balancer node that is
 * also a backend. There is one line for each VIP that this backend serves, such as
 * "--vip=192.0.2.100 --port=192.0.2.100:80=8080/tcp". */
#include "lbnode/plan/core/host_options.h"

#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* If the backend listens on another `port` than the service, writes the option that makes lbhost
 * translate it. That is possible only for a TCP or UDP service with one address and one port. */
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
	/* For each pool, the member that is this machine, or NULL. */
	const struct hf_backend_status *own[HF_CONFIG_POOLS_MAX];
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
		/* Put all services of this VIP on the same line. */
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

/* Applies `test` to the VIP at the start of the line. A line that can't be parsed passes. */
static bool vip_passes_test(const char *line, hf_vip_predicate test, void *context)
{
	struct hf_prefix vips;
	char text[64];

	return sscanf(line, "--vip=%63s", text) != 1 || hf_prefix_parse(text, &vips) < 0 ||
	       test(context, &vips);
}

/* Returns `wanted`, plus the lines of `old_options` for removed VIPs whose connections may still
 * drain. The caller frees the result. */
char *hf_host_options_merge(const char *wanted, const char *old_options,
			    hf_vip_predicate should_retain, void *context)
{
	char *options = malloc(strlen(wanted) + strlen(old_options) + 1), *end;

	if (!options)
		return NULL;
	end = stpcpy(options, wanted);
	/* Search `wanted` for the line's first word, "--vip=ADDRESS", with the space after it. */
	for (const char *next; (next = strchr(old_options, '\n')); old_options = next + 1)
		if (!memmem(wanted, strlen(wanted), old_options, strcspn(old_options, " \n") + 1) &&
		    vip_passes_test(old_options, should_retain, context))
			end = mempcpy(end, old_options, next + 1 - old_options);
	*end = '\0';
	return options;
}
