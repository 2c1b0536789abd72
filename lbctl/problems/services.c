// SPDX-License-Identifier: BSD-2-Clause
/* Finds services that a node lacks although it announces their VIP: it refuses their clients. */
#include <search.h>
#include <stdlib.h>
#include <string.h>

#include "lbctl/memory.h"
#include "lbctl/problems/find.h"

#define SETTLE_MS 15000 /* a reload of all nodes takes no longer */

/* A service, and how many nodes have it. */
struct served {
	const Holdfast__ServiceState *service;
	uint32_t nodes;
};

static int order_served(const void *left, const void *right)
{
	const Holdfast__ServiceState *a = ((const struct served *)left)->service;
	const Holdfast__ServiceState *b = ((const struct served *)right)->service;
	int by_address = strcmp(a->address, b->address);

	if (by_address)
		return by_address;
	return a->port != b->port ? (a->port > b->port) - (a->port < b->port)
				  : strcmp(a->protocol, b->protocol);
}

/* Drained nodes may have other services. */
static bool counts(const struct hf_node *n)
{
	return n->services && n->lbnode && !n->lbnode->draining;
}

static void count_services(void **tree, const struct hf_node *n)
{
	for (size_t i = 0; i < n->services->n_services; i++) {
		struct served *served = hf_allocate(1, sizeof(*served)), **found;

		served->service = n->services->services[i];
		found = tsearch(served, tree, order_served);
		(*found)->nodes++;
		if (*found != served)
			free(served);
	}
}

static bool has_service(const struct hf_node *n, const Holdfast__ServiceState *service)
{
	const struct served wanted = { service, 0 };

	for (size_t i = 0; i < n->services->n_services; i++)
		if (order_served(&wanted, &(struct served){ n->services->services[i], 0 }) == 0)
			return true;
	return false;
}

static struct {
	uint32_t nodes;
	const Holdfast__ServiceState *missing; /* one that half of the nodes have, and not all */
} search;

static void look_at_service(const void *node, VISIT visit, int depth)
{
	const struct served *served = *(const struct served *const *)node;

	(void)depth;
	if ((visit == postorder || visit == leaf) && served->nodes < search.nodes &&
	    served->nodes * 2 >= search.nodes)
		search.missing = served->service;
}

void hf_problems_of_services(struct hf_problems *problems, const struct hf_cluster *c)
{
	void *tree = NULL;

	search.nodes = 0;
	search.missing = NULL;
	for (uint32_t i = 0; i < c->count; i++) {
		if (!counts(&c->nodes[i]))
			continue;
		if (c->nodes[i].lbnode->reloaded_ms < SETTLE_MS) {
			tdestroy(tree, free);
			return;
		}
		search.nodes++;
		count_services(&tree, &c->nodes[i]);
	}
	twalk(tree, look_at_service);
	for (uint32_t i = 0; search.missing && i < c->count; i++) {
		const Holdfast__ServiceState *s = search.missing;
		const struct hf_node *n = &c->nodes[i];
		const Holdfast__VipState *v = hf_vip_at(n, s);

		if (counts(n) && !has_service(n, s) && v && hf_vip_is(v, HF_VIP_ANNOUNCED))
			hf_problem_add(
				problems, HOLDFAST__PROBLEM__CONFIGS_DIFFER, HF_OUTAGE, n,
				"lbctl diff",
				"this node announces %s, but its configuration has no service "
				"for %s port %u, as others have: it refuses those clients",
				s->address, s->protocol, s->port);
	}
	tdestroy(tree, free);
}
