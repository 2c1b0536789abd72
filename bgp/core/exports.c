// SPDX-License-Identifier: BSD-2-Clause
#include "bgp/core/exports.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "bgp/core/include.h"

void hf_exports_free(struct hf_exports *e)
{
	free(e->vips);
	*e = (struct hf_exports){ 0 };
}

static int order_exports(const void *a, const void *b)
{
	return memcmp(a, b, sizeof(struct hf_prefix));
}

int hf_exports_expect(struct hf_exports *e, const char *include)
{
	struct hf_prefix vip;
	uint32_t routes = 0;
	bool draining;

	hf_exports_free(e);
	for (const char *text = include; hf_include_next(&text, &vip, &draining);)
		routes++;
	e->vips = calloc(routes + 1, sizeof(*e->vips));
	if (!e->vips)
		return -ENOMEM;
	for (uint32_t i = 0; hf_include_next(&include, &vip, &draining); i++)
		e->vips[i].vip = vip;
	qsort(e->vips, routes, sizeof(*e->vips), order_exports);
	/* Merges the routes of each VIP into one entry with their number. */
	for (uint32_t i = 0; i < routes; i++) {
		if (!e->count || order_exports(&e->vips[i], &e->vips[e->count - 1]) != 0)
			e->vips[e->count++].vip = e->vips[i].vip;
		e->vips[e->count - 1].expected++;
	}
	return 0;
}

void hf_exports_begin(struct hf_exports *e)
{
	e->surplus = 0;
	e->at = NULL;
	for (uint32_t i = 0; i < e->count; i++)
		e->vips[i].seen = 0;
}

/* Finds the VIP that a line begins with. Further routes to it have blanks in its place. */
static void find_export(struct hf_exports *e, const char *line, size_t length)
{
	struct hf_prefix prefix;
	char text[HF_ADDRESS_TEXT];

	snprintf(text, sizeof(text), "%.*s", (int)length, line);
	e->at = NULL;
	if (e->count && hf_prefix_parse(text, &prefix) == 0)
		e->at = bsearch(&prefix, e->vips, e->count, sizeof(*e->vips), order_exports);
}

/* "203.0.113.10/32      unicast [holdfast4 19:46:45.846] * (200)". */
void hf_exports_take(struct hf_exports *e, const struct hf_reply_line *line)
{
	size_t end = strcspn(line->text, " \t");

	if (line->code != HF_REPLY_ROUTE || line->text[0] == '\t')
		return;
	if (end)
		find_export(e, line->text, end);
	if (!strstr(line->text, "[" HF_BIRD_STATIC))
		return;
	if (e->at && e->at->seen < e->at->expected)
		e->at->seen++;
	else
		e->surplus++;
}

static uint32_t number_of(enum hf_family_index family)
{
	return family == HF_IPV4 ? 4 : 6;
}

void hf_exports_tell(const struct hf_exports *e, enum hf_family_index family,
		     struct hf_channel *channel)
{
	char text[HF_ADDRESS_TEXT];

	channel->told = true;
	channel->exported = 0;
	channel->surplus = e->surplus;
	channel->missing[0] = '\0';
	channel->lacks_paths = false;
	for (uint32_t i = 0; i < e->count; i++) {
		if (e->vips[i].vip.address.family != number_of(family))
			continue;
		channel->lacks_paths |= e->vips[i].seen && e->vips[i].seen < e->vips[i].expected;
		if (e->vips[i].seen == e->vips[i].expected)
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
		count += e->vips[i].vip.address.family == number_of(family);
	return count;
}

bool hf_may_carry(const struct hf_announcer *a, const struct hf_exports *in_force, bool carrier)
{
	bool all = true, any = false;

	for (uint32_t i = 0; i < in_force->count; i++) {
		const struct hf_vip *vip = hf_announcer_find(a, &in_force->vips[i].vip);
		bool out = vip && hf_vip_is_out(vip);

		all &= out;
		any |= out;
	}
	return any && (all || carrier);
}
