// SPDX-License-Identifier: BSD-2-Clause
#include "bgp/core/other_routes.h"

#include <stdio.h>
#include <stdlib.h>

#include "bgp/core/announce.h"
#include "lib/base/array.h"

void hf_other_routes_free(struct hf_other_routes *routes)
{
	free(routes->list);
	*routes = (struct hf_other_routes){ .list = NULL };
}

static bool reserve_route(struct hf_other_routes *routes)
{
	return routes->count < HF_OTHER_ROUTES_MAX &&
	       HF_ARRAY_RESERVE(routes->list, routes->count + 1);
}

void hf_other_routes_add(struct hf_other_routes *routes, const struct hf_prefix *prefix,
			 const char *protocol)
{
	struct hf_other_route *route;

	if (!reserve_route(routes))
		return;
	route = &routes->list[routes->count++];
	route->prefix = *prefix;
	snprintf(route->protocol, sizeof(route->protocol), "%s", protocol);
}

void hf_other_routes_sort(struct hf_other_routes *routes)
{
	struct hf_other_route *list = routes->list;
	uint32_t kept = 1;

	if (!routes->count)
		return;
	qsort(list, routes->count, sizeof(*list), hf_vips_compare);
	for (uint32_t i = 1; i < routes->count; i++)
		if (hf_vips_compare(&list[i], &list[kept - 1]) != 0)
			list[kept++] = list[i];
	routes->count = kept;
}

const struct hf_other_route *hf_other_routes_find(const struct hf_other_routes *routes,
						  const struct hf_prefix *vip)
{
	const struct hf_other_route *route = NULL;

	for (uint32_t length = vip->length; routes->count && length && !route; length--) {
		const struct hf_prefix prefix = hf_prefix_of(&vip->address, length);

		route = bsearch(&prefix, routes->list, routes->count, sizeof(*route),
				hf_vips_compare);
	}
	return route;
}
