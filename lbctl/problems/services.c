// SPDX-License-Identifier: BSD-2-Clause
/* Finds services that a node lacks although it announces their VIP: it refuses their clients. */
#include <stdlib.h>
#include <string.h>

#include "lbctl/memory.h"
#include "lbctl/problems/find.h"

/* Nodes may differ for this long after a reload, until all have reloaded. */
#define SETTLE_MS 15000

static int compare_services(const void *left, const void *right)
{
	const Holdfast__ServiceState *a = *(const Holdfast__ServiceState *const *)left;
	const Holdfast__ServiceState *b = *(const Holdfast__ServiceState *const *)right;
	int by_address = strcmp(a->address, b->address);

	if (by_address)
		return by_address;
	return a->port != b->port ? (a->port > b->port) - (a->port < b->port)
				  : strcmp(a->protocol, b->protocol);
}

/* Whether the node's services can be compared with those of other nodes. A drained node is allowed
 * to have different ones. */
static bool is_comparable(const struct hf_node *n)
{
	return n->services && n->lbnode && !n->lbnode->draining;
}

static bool has_service(const struct hf_node *n, const Holdfast__ServiceState *service)
{
	for (size_t i = 0; i < n->services->n_services; i++)
		if (compare_services(&service, &n->services->services[i]) == 0)
			return true;
	return false;
}

/* Returns a service that at least half of the nodes have, but not all; or NULL. */
static const Holdfast__ServiceState *find_missing(const struct hf_cluster *c)
{
	const Holdfast__ServiceState **all = hf_allocate(1, sizeof(void *)), *missing = NULL;
	size_t count = 0, nodes = 0;

	HF_EACH_NODE (n, c) {
		if (!is_comparable(n))
			continue;
		nodes++;
		all = hf_resize_array(all, count + n->services->n_services, sizeof(void *));
		HF_EACH (s, n->services, services)
			all[count++] = s;
	}
	qsort(all, count, sizeof(void *), compare_services);
	for (size_t i = 0, same; i < count; i += same) {
		for (same = 1; i + same < count && compare_services(&all[i], &all[i + same]) == 0;)
			same++;
		if (same < nodes && same * 2 >= nodes)
			missing = all[i];
	}
	free(all);
	return missing;
}

void hf_find_missing_services(struct hf_problems *problems, const struct hf_cluster *c)
{
	const Holdfast__ServiceState *s = find_missing(c);

	HF_EACH_NODE (n, c)
		if (is_comparable(n) && n->lbnode->reloaded_ms < SETTLE_MS)
			return;
	HF_EACH_NODE (n, c) {
		const Holdfast__VipState *v = s ? hf_vip_on_node(n, s) : NULL;

		if (v && is_comparable(n) && !has_service(n, s) && hf_vip_is(v, HF_VIP_ANNOUNCED))
			hf_problem_add(
				problems, HOLDFAST__PROBLEM__CONFIGS_DIFFER, HF_OUTAGE, n,
				"lbctl diff",
				"this node announces %s, but its configuration has no service "
				"for %s port %u, as others have: it refuses those clients",
				s->address, s->protocol, s->port);
	}
}
