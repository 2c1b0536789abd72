// SPDX-License-Identifier: BSD-2-Clause
#include "bgp/core/exports.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "bgp/core/include.h"
#include "lib/base/format.h"

void hf_exports_free(struct hf_exports *e)
{
	free(e->vips);
	*e = (struct hf_exports){ 0 };
}

int hf_exports_expect(struct hf_exports *e, const char *include)
{
	struct hf_prefix vip;
	uint32_t routes = 0;
	bool draining;

	hf_exports_free(e);
	for (const char *text = include; hf_include_next_route(&text, &vip, &draining);)
		routes++;
	e->vips = calloc(routes + 1, sizeof(*e->vips));
	if (!e->vips)
		return -ENOMEM;
	for (uint32_t i = 0; hf_include_next_route(&include, &vip, &draining); i++)
		e->vips[i].vip = vip;
	qsort(e->vips, routes, sizeof(*e->vips), hf_vips_compare);
	/* Merges the routes of each VIP into one entry with their number. */
	for (uint32_t i = 0; i < routes; i++) {
		if (!e->count || hf_vips_compare(&e->vips[i], &e->vips[e->count - 1]) != 0)
			e->vips[e->count++].vip = e->vips[i].vip;
		e->vips[e->count - 1].expected++;
	}
	return 0;
}

void hf_exports_start_reply(struct hf_exports *e)
{
	e->surplus = 0;
	e->current = NULL;
	e->is_other = false;
	e->prefix.address.family = e->fixed_route.address.family = 0;
	for (struct hf_export *x = e->vips; x && x < e->vips + e->count; x++) {
		x->seen = 0;
		x->is_in_aggregate = x->is_in_other = false;
	}
}

static struct hf_export *find_export(const struct hf_exports *e, const struct hf_prefix *vip)
{
	return e->count ? bsearch(vip, e->vips, e->count, sizeof(*e->vips), hf_vips_compare) : NULL;
}

/* Marks the VIPs that the route being parsed (e->prefix) covers. Returns whether there are any. */
static bool mark_contained(struct hf_exports *e, bool is_ours)
{
	uint32_t first = 0, end = e->count;

	while (first < end) {
		const uint32_t middle = (first + end) / 2;

		if (hf_vips_compare(&e->vips[middle], &e->prefix) < 0)
			first = middle + 1;
		else
			end = middle;
	}
	for (; end < e->count && hf_prefix_contains(&e->prefix, &e->vips[end].vip.address); end++) {
		e->vips[end].is_in_aggregate |= is_ours;
		e->vips[end].is_in_other |= !is_ours;
	}
	return end > first;
}

/* Parses a route line such as "203.0.113.10/32 unicast [holdfast4 19:46:45.846] * (200)". Further
 * routes to the same prefix start with blanks instead of the prefix. */
static void parse_route(struct hf_exports *e, const char *text)
{
	const int length = (int)strcspn(text, " \t");

	if (length) {
		if (hf_prefix_parse(HF_FORMAT("%.*s", length, text), &e->prefix) < 0)
			e->prefix = (struct hf_prefix){ .length = 0 };
		e->current = find_export(e, &e->prefix);
	}
	e->is_other = false;
	if (strstr(text, "[" HF_BIRD_STATIC "4 ") || strstr(text, "[" HF_BIRD_STATIC "6 ")) {
		if (e->current && e->current->seen < e->current->expected)
			e->current->seen++;
		else
			e->surplus++;
	} else if (e->prefix.address.family && e->prefix.length) {
		const bool is_ours = strstr(text, "[" HF_BIRD_AGGREGATES);

		if (!is_ours)
			sscanf(text, "%*[^[][%64[^] ]", e->other_protocol);
		e->is_other = mark_contained(e, is_ours) && !is_ours;
		if (e->is_other && !strstr(text, " unicast "))
			e->fixed_route = e->prefix;
	}
}

void hf_exports_parse_line(struct hf_exports *e, const struct hf_reply_line *line,
			   const char *device)
{
	e->other_protocol[0] = '\0';
	if (line->code != HF_REPLY_ROUTE)
		return;
	if (line->text[0] != '\t')
		parse_route(e, line->text);
	else if (e->is_other && !strstr(line->text, device)) /* a next hop */
		e->fixed_route = e->prefix;
}

void hf_exports_start_poll(struct hf_exports *e)
{
	for (uint32_t i = 0; i < e->count; i++)
		e->vips[i].is_sent = false;
}

void hf_exports_add_sent(struct hf_exports *e, enum hf_family_index family, bool has_reply)
{
	for (struct hf_export *x = e->vips; x && x < e->vips + e->count; x++)
		if (hf_family_index_of(&x->vip) == family)
			x->is_sent |= !has_reply || x->seen || x->is_in_aggregate || x->is_in_other;
}

void hf_exports_end_poll(struct hf_exports *e)
{
	for (uint32_t i = 0; i < e->count; i++)
		e->vips[i].was_sent = e->vips[i].is_sent;
	e->is_complete = true;
}

bool hf_exports_was_sent(const struct hf_exports *e, const struct hf_prefix *vip)
{
	const struct hf_export *x = find_export(e, vip);

	return x && x->was_sent;
}

static uint32_t ip_version(enum hf_family_index family)
{
	return family == HF_IPV4 ? 4 : 6;
}

void hf_exports_fill_channel(const struct hf_exports *e, enum hf_family_index family,
			     struct hf_channel *channel)
{
	char text[HF_ADDRESS_TEXT];

	channel->has_counts = true;
	channel->exported = 0;
	channel->surplus = e->surplus;
	channel->missing[0] = '\0';
	channel->lacks_paths = false;
	channel->fixed_route = e->fixed_route;
	for (uint32_t i = 0; i < e->count; i++) {
		if (e->vips[i].vip.address.family != ip_version(family))
			continue;
		channel->lacks_paths |= e->vips[i].seen && e->vips[i].seen < e->vips[i].expected;
		if (e->vips[i].seen == e->vips[i].expected ||
		    (!e->vips[i].seen && e->vips[i].is_in_aggregate))
			channel->exported++;
		else if (!channel->missing[0])
			snprintf(channel->missing, sizeof(channel->missing), "%.43s",
				 hf_vips_format(&e->vips[i].vip, text));
	}
}

uint32_t hf_exports_expected(const struct hf_exports *e, enum hf_family_index family)
{
	uint32_t count = 0;

	for (uint32_t i = 0; i < e->count; i++)
		count += e->vips[i].vip.address.family == ip_version(family);
	return count;
}

bool hf_carrier_is_allowed(const struct hf_announcer *a, const struct hf_exports *in_force,
			   bool carrier)
{
	bool all = true, any = false;

	for (uint32_t i = 0; i < in_force->count; i++) {
		const struct hf_vip *vip = hf_announcer_find(a, &in_force->vips[i].vip);
		bool is_advertised = vip && hf_vip_is_advertised(vip);

		all &= is_advertised;
		any |= is_advertised;
	}
	return any && (all || carrier);
}
