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
	free(e->routes);
	*e = (struct hf_exports){ 0 };
}

static void add_export(void *context, const struct hf_prefix *vip, bool draining)
{
	struct hf_exports *e = context;

	(void)draining;
	if (e->count == e->room) {
		uint32_t room = e->room ? 2 * e->room : 64;
		struct hf_prefix *vips = realloc(e->vips, room * sizeof(*vips));

		if (!vips)
			return;
		e->vips = vips;
		e->room = room;
	}
	e->vips[e->count++] = *vip;
}

static int order_exports(const void *a, const void *b)
{
	return memcmp(a, b, sizeof(struct hf_prefix));
}

/* Merges the routes of each VIP into one entry with their number. */
static void merge_exports(struct hf_exports *e)
{
	uint32_t count = 0;

	for (uint32_t i = 0; i < e->count; i++) {
		if (!count || order_exports(&e->vips[i], &e->vips[count - 1]) != 0)
			e->vips[count++] = e->vips[i];
		e->routes[count - 1].expected++;
	}
	e->count = count;
}

int hf_exports_expect(struct hf_exports *e, const char *include)
{
	hf_exports_free(e);
	hf_include_read(include, add_export, e);
	if (!e->count)
		return 0;
	qsort(e->vips, e->count, sizeof(*e->vips), order_exports);
	e->routes = calloc(e->count, sizeof(*e->routes));
	if (e->routes) {
		merge_exports(e);
		return 0;
	}
	hf_exports_free(e);
	return -ENOMEM;
}

void hf_exports_begin(struct hf_exports *e)
{
	e->surplus = 0;
	e->at = NULL;
	for (uint32_t i = 0; i < e->count; i++)
		e->routes[i].seen = 0;
}

/* Finds the VIP that a line begins with. Further routes to it have blanks in its place. */
static void find_export(struct hf_exports *e, const char *line, size_t length)
{
	struct hf_prefix *found = NULL;
	struct hf_prefix prefix;
	char text[HF_ADDRESS_TEXT];

	snprintf(text, sizeof(text), "%.*s", (int)length, line);
	if (e->count && hf_prefix_parse(text, &prefix) == 0)
		found = bsearch(&prefix, e->vips, e->count, sizeof(*e->vips), order_exports);
	e->at = found ? &e->routes[found - e->vips] : NULL;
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
		if (e->vips[i].address.family != number_of(family))
			continue;
		channel->lacks_paths |=
			e->routes[i].seen && e->routes[i].seen < e->routes[i].expected;
		if (e->routes[i].seen == e->routes[i].expected)
			channel->exported++;
		else if (!channel->missing[0])
			snprintf(channel->missing, sizeof(channel->missing), "%.43s",
				 hf_vips_format(&e->vips[i], text));
	}
}

uint32_t hf_exports_expected(const struct hf_exports *e, enum hf_family_index family)
{
	uint32_t count = 0;

	for (uint32_t i = 0; i < e->count; i++)
		count += e->vips[i].address.family == number_of(family);
	return count;
}

bool hf_may_carry(const struct hf_announcer *a, const struct hf_exports *in_force, bool carrier)
{
	bool all = true, any = false;

	for (uint32_t i = 0; i < in_force->count; i++) {
		const struct hf_vip *vip = hf_announcer_find(a, &in_force->vips[i]);
		bool out = vip && hf_vip_is_out(vip);

		all &= out;
		any |= out;
	}
	return any && (all || carrier);
}
