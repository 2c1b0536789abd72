// SPDX-License-Identifier: BSD-2-Clause
#include "feed/core/quota.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lib/base/format.h"

#define TOO_MANY_PORTS                                                                           \
	"Holdfast's limit of services is reached, and its namespace has more than its share of " \
	"ports; use fewer"
#define TOO_MANY_FOR_ARP \
	"Holdfast's limit of addresses by ARP is reached; share addresses, or use BGP"

/* A Service's demand on the quota, for one of its addresses. */
struct claim {
	struct hf_k8s_service *service;
	int family; /* index in a pair of addresses */
	/* The number of ports or addresses needed. rank_claims() turns it into a running total
	 * within the namespace. */
	uint64_t total;
};

static int compare_by_total(const void *left, const void *right)
{
	const struct claim *a = left, *b = right;

	if (a->total != b->total)
		return a->total < b->total ? -1 : 1;
	return strcmp(a->service->object.key, b->service->object.key) ?: a->family - b->family;
}

static int compare_by_namespace(const void *left, const void *right)
{
	const struct claim *a = left, *b = right;

	return strcmp(a->service->name_space, b->service->name_space) ?: compare_by_total(a, b);
}

static void rank_claims(struct claim *claims, uint32_t count)
{
	qsort(claims, count, sizeof(*claims), compare_by_namespace);
	for (uint32_t i = 1; i < count; i++)
		if (strcmp(claims[i].service->name_space, claims[i - 1].service->name_space) == 0)
			claims[i].total += claims[i - 1].total;
	qsort(claims, count, sizeof(*claims), compare_by_total);
}

/* Grants ports to the claims in fair order, up to the limit on services. Marks the others as over
 * quota and removes them. Returns the number of claims left. */
static uint32_t share_ports(struct claim *claims, uint32_t count)
{
	uint32_t remaining = HF_CONFIG_SERVICES_MAX, kept = 0;

	for (uint32_t i = 0; i < count; i++)
		claims[i].total = claims[i].service->port_count;
	rank_claims(claims, count);
	for (const struct claim *c = claims; c < claims + count; c++) {
		if (c->service->port_count > remaining) {
			c->service->over_quota[c->family] = TOO_MANY_PORTS;
			continue;
		}
		remaining -= c->service->port_count;
		claims[kept++] = *c;
	}
	return kept;
}

static int share_addresses(struct claim *claims, uint32_t count)
{
	json_t *served = json_object(); /* used as a set of addresses */
	int err = 0;

	for (uint32_t i = 0; i < count; i++)
		claims[i].total = 1;
	rank_claims(claims, count);
	for (const struct claim *c = claims; c < claims + count && !err; c++) {
		const char *address = HF_ADDRESS_STR(&c->service->assigned[c->family].address);

		if (json_object_size(served) < HF_CONFIG_ARP_VIPS_MAX)
			err = json_object_set(served, address, json_true());
		else if (!json_object_get(served, address))
			c->service->over_quota[c->family] = TOO_MANY_FOR_ARP;
	}
	json_decref(served);
	return err ? -ENOMEM : 0;
}

int hf_quota_apply(struct hf_view *v)
{
	const struct hf_objects *services = &v->table[HF_SERVICES];
	struct claim *claims = calloc(2 * (size_t)services->count + 1, sizeof(*claims));
	uint32_t count = 0;
	int err;

	if (!claims)
		return -ENOMEM;
	for (uint32_t i = 0; i < services->count; i++) {
		struct hf_k8s_service *s = services->record[i];

		for (int f = 0; s->is_ours && f < 2; f++) {
			s->over_quota[f] = NULL;
			if (hf_ranges_contain(&v->settings->ranges, "", &s->assigned[f].address))
				claims[count++] = (struct claim){ .service = s, .family = f };
		}
	}
	count = share_ports(claims, count);
	err = v->settings->is_by_arp ? share_addresses(claims, count) : 0;
	free(claims);
	return err;
}
