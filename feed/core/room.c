// SPDX-License-Identifier: BSD-2-Clause
#include "feed/core/room.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

struct claim {
	struct hf_balanced *service;
	uint32_t ports; /* at all its addresses */
	uint64_t total; /* these, and those of its namespace's smaller Services */
};

/* Of two equal claims, the older Service's comes first. */
static int order_by_total(const void *left, const void *right)
{
	const struct claim *a = left, *b = right;

	if (a->total != b->total)
		return a->total < b->total ? -1 : 1;
	return strcmp(a->service->object.key, b->service->object.key);
}

static int order_by_namespace(const void *left, const void *right)
{
	const struct claim *a = left, *b = right;

	return strcmp(a->service->name_space, b->service->name_space) ?: order_by_total(a, b);
}

static struct claim make_claim(const struct hf_view *v, struct hf_balanced *s)
{
	uint32_t ports = 0;

	for (int f = 0; s->is_ours && f < 2; f++)
		if (hf_ranges_have(&v->settings->ranges, "", &s->has[f].address))
			ports += s->port_count;
	return (struct claim){ .service = s, .ports = ports, .total = ports };
}

int hf_room_share(struct hf_view *v)
{
	const uint32_t count = v->table[HF_SERVICES].count;
	struct claim *claims = calloc(count + 1, sizeof(*claims));
	uint32_t room = HF_CONFIG_SERVICES_MAX;

	if (!claims)
		return -ENOMEM;
	for (uint32_t i = 0; i < count; i++)
		claims[i] = make_claim(v, v->table[HF_SERVICES].record[i]);
	qsort(claims, count, sizeof(*claims), order_by_namespace);
	for (uint32_t i = 1; i < count; i++)
		if (strcmp(claims[i].service->name_space, claims[i - 1].service->name_space) == 0)
			claims[i].total += claims[i - 1].total;
	qsort(claims, count, sizeof(*claims), order_by_total);
	for (const struct claim *c = claims; c < claims + count; c++) {
		c->service->has_room = c->ports <= room;
		if (c->service->has_room)
			room -= c->ports;
	}
	free(claims);
	return 0;
}
