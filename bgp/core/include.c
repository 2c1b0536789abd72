// SPDX-License-Identifier: BSD-2-Clause
#include "bgp/core/include.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/base/format.h"

#define ROUTE "    route "
/* The different prefix keeps hf_include_next_route() from parsing it as a VIP. */
#define AGGREGATE      "    /* aggregate */ route "
#define SHUTDOWN       "bgp_community.add((65535, 0));"
#define AS_TRANS       23456 /* stands for an AS number of four bytes (RFC 6793) */
#define LINK_BANDWIDTH 0x0004

struct route {
	const char *start; /* the text that its line begins with */
	const struct hf_prefix *prefix;
	enum hf_vip_state state;
};

static uint32_t float_bits(float value)
{
	uint32_t bits;

	memcpy(&bits, &value, sizeof(bits));
	return bits;
}

static void write_weight(FILE *out, const struct hf_config *c)
{
	uint32_t as = c->bgp.local_as > UINT16_MAX ? AS_TRANS : c->bgp.local_as;
	float bandwidth = (float)c->node.weight * HF_BANDWIDTH_UNIT;

	fprintf(out, " bgp_ext_community.add((generic, 0x%08x, 0x%08x));",
		(uint32_t)LINK_BANDWIDTH << 16 | as, float_bits(bandwidth));
	fprintf(out, " bgp_large_community.add((%u, 1, %u));", c->bgp.local_as, c->node.weight);
}

static void write_drain(FILE *out, const struct hf_config *c)
{
	/* Marks the route for both kinds of peers: eBGP routers act on the GRACEFUL_SHUTDOWN
	 * community, and iBGP routers on the local preference. */
	fprintf(out, " " SHUTDOWN " bgp_local_pref = 0;");
	if (c->bgp.drain_med >= 0)
		fprintf(out, " bgp_med = %" PRId64 ";", c->bgp.drain_med);
	for (uint32_t i = 0; i < c->bgp.drain_prepend; i++)
		fprintf(out, " bgp_path.prepend(%u);", c->bgp.local_as);
}

static void write_community(FILE *out, const char *text)
{
	const bool is_large = strchr(text, ':') != strrchr(text, ':');

	fprintf(out, " bgp_%scommunity.add((", is_large ? "large_" : "");
	for (; *text; text++)
		fputc(*text == ':' ? ',' : *text, out);
	fprintf(out, "));");
}

/* `hop`: the virtual next hop; NULL: routers are to take this node's address. */
static void write_route(FILE *out, const struct hf_config *c, const struct route *route,
			const struct hf_address *hop)
{
	const struct hf_config_vip_range *range =
		hf_config_vip_range_of(c, &route->prefix->address);
	bool draining = route->state == HF_VIP_DRAINING,
	     has_weight = c->bgp.ucmp && c->node.weight && !hop;
	char text[HF_ADDRESS_TEXT];

	fprintf(out, "%s%s via \"%s\"", route->start, hf_prefix_format(route->prefix, text),
		c->bgp.device);
	if (hop || has_weight || draining || range->community_count) {
		fprintf(out, " {");
		if (hop)
			fprintf(out, " bgp_next_hop = %s;", hf_address_format(hop, text));
		if (has_weight)
			write_weight(out, c);
		for (uint32_t i = 0; i < range->community_count; i++)
			write_community(out, range->communities[i]);
		if (draining)
			write_drain(out, c);
		fprintf(out, " }");
	}
	fprintf(out, ";\n");
}

static void write_routes(FILE *out, const struct hf_config *c, const struct route *route)
{
	const struct hf_prefix *hops = route->prefix->address.family == 4
					       ? &c->bgp.steady.prefix_ipv4
					       : &c->bgp.steady.prefix_ipv6;

	if (!hops->address.family)
		write_route(out, c, route, NULL);
	for (uint32_t i = 0; hops->address.family && i < c->bgp.steady.next_hops; i++) {
		const struct hf_address hop = hf_prefix_address(hops, i);

		write_route(out, c, route, &hop);
	}
}

/* `check link`: the device has a carrier only while its routes may be announced. */
static void begin_protocol(FILE *out, const char *name, uint32_t family)
{
	fprintf(out, "protocol static %s%u {\n    ipv%u;\n    check link yes;\n", name, family,
		family);
}

static uint32_t write_family(FILE *out, const struct hf_config *c, const struct hf_announcer *a,
			     uint32_t family)
{
	uint32_t count = 0;

	begin_protocol(out, HF_BIRD_STATIC, family);
	/* Writes no routes for a protocol that an operator has disabled, because `configure`
	 * briefly enables it again. */
	for (uint32_t i = 0; i < a->count && !a->is_disabled[family == 6]; i++) {
		const struct hf_vip *vip = &a->vips[i];

		if (vip->facts.prefix.address.family != family || !hf_vip_is_advertised(vip))
			continue;
		write_routes(
			out, c,
			&(struct route){ ROUTE, &vip->facts.prefix,
					 vip->is_less_preferred ? HF_VIP_DRAINING : vip->state });
		count++;
	}
	fprintf(out, "}\n");
	return count;
}

static void write_aggregates(FILE *out, const struct hf_config *c, const struct hf_announcer *a,
			     uint32_t family)
{
	begin_protocol(out, HF_BIRD_AGGREGATES, family);
	for (uint32_t i = 0; i < c->bgp.aggregate_count && !a->is_disabled[family == 6]; i++) {
		struct route route = { AGGREGATE, &c->bgp.aggregates[i], HF_VIP_WITHDRAWN };

		if (route.prefix->address.family == family)
			route.state = hf_announcer_aggregate_state(a, route.prefix);
		if (route.state != HF_VIP_WITHDRAWN)
			write_routes(out, c, &route);
	}
	fprintf(out, "}\n");
}

char *hf_include_generate(const struct hf_config *config, const struct hf_announcer *a,
			  uint32_t *count)
{
	char *text = NULL;
	size_t size;
	FILE *out = open_memstream(&text, &size);

	if (!out)
		return NULL;
	fprintf(out,
		"# The VIPs of node %s, by lbbgp, which writes this file again: change "
		"holdfast.yaml instead.\n",
		config->node.name);
	*count = write_family(out, config, a, 4);
	*count += write_family(out, config, a, 6);
	if (config->bgp.aggregate_count) {
		write_aggregates(out, config, a, 4);
		write_aggregates(out, config, a, 6);
	}
	if (fclose(out) == 0)
		return text;
	free(text);
	return NULL;
}

bool hf_include_next_route(const char **text, struct hf_prefix *vip, bool *draining)
{
	while (**text) {
		const char *line = *text;
		size_t length = strcspn(line, "\n");

		*text += length + (line[length] == '\n');
		if (strncmp(line, ROUTE, strlen(ROUTE)) != 0)
			continue;
		*draining = memmem(line, length, SHUTDOWN, strlen(SHUTDOWN)) != NULL;
		line += strlen(ROUTE);
		if (hf_prefix_parse(HF_FORMAT("%.*s", (int)strcspn(line, " \n"), line), vip) == 0)
			return true;
	}
	return false;
}
