// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/asking/sums.h"

#include <search.h>
#include <stdlib.h>
#include <string.h>

#include "lbctl/memory.h"
#include "lbctl/asking/rates.h"

/* Looks up an entry in a tree of tsearch(3). Returns NULL if there is none. */
static void *find_sum(const void *like, void **tree, int (*compare)(const void *, const void *))
{
	void **found = tfind(like, tree, compare);

	return found ? *found : NULL;
}

static int by_service(const void *a, const void *b)
{
	const Holdfast__ServiceState *x = ((const struct hf_service_sum *)a)->first;
	const Holdfast__ServiceState *y = ((const struct hf_service_sum *)b)->first;
	int order = strcmp(x->address, y->address);

	if (!order)
		order = strcmp(x->protocol, y->protocol);
	if (!order)
		order = (int)x->port - (int)y->port;
	return order ? order : (int)x->last_port - (int)y->last_port;
}

const char *hf_service_ports(const Holdfast__ServiceState *s, char *text)
{
	uint32_t last = s->last_port ? s->last_port : s->port ? s->port : UINT16_MAX;

	return hf_ports_format((uint16_t)s->port, (uint16_t)last, text);
}

static void add_traffic(void **tree, const Holdfast__Services *list, bool later)
{
	HF_EACH (s, list, services) {
		struct hf_service_sum like = { .first = s },
				      *sum = find_sum(&like, tree, by_service);
		struct hf_traffic_sum *to;

		if (!sum)
			continue;
		if (!later) {
			sum->answered += s->answered;
			sum->silent += s->silent;
		}
		to = later ? &sum->later : &sum->before;
		to->flows += s->flows;
		to->packets += s->packets;
		to->bytes += s->bytes;
	}
}

struct hf_service_sum *hf_sum_services(const struct hf_cluster *c, uint32_t *count)
{
	const struct hf_node *first = hf_cluster_first(c, HF_PART_SERVICES);
	struct hf_service_sum *sums;
	void *tree = NULL;

	*count = first ? first->services->n_services : 0;
	sums = hf_allocate(*count, sizeof(*sums));
	for (uint32_t i = 0; i < *count; i++) {
		sums[i].first = first->services->services[i];
		tsearch(&sums[i], &tree, by_service);
	}
	HF_EACH_NODE (n, c) {
		add_traffic(&tree, n->services, false);
		if (n->later)
			add_traffic(&tree, n->later->services, true);
	}
	tdestroy(tree, hf_keep_entry);
	return sums;
}

static int by_backend(const void *a, const void *b)
{
	const Holdfast__BackendState *x = ((const struct hf_backend_sum *)a)->first;
	const Holdfast__BackendState *y = ((const struct hf_backend_sum *)b)->first;
	int order = strcmp(x->pool, y->pool);

	return order ? order : strcmp(x->address, y->address);
}

static int rank_explanation(const Holdfast__BackendState *b)
{
	return 4 * b->mute + 2 * (b->remedy[0] != '\0') + (b->finding[0] != '\0');
}

static void add_backend(struct hf_backend_sum *sum, const struct hf_node *n,
			const Holdfast__BackendState *b)
{
	sum->pins += b->pins;
	sum->flows += b->flows;
	sum->packets += b->packets;
	sum->unanswered += b->unanswered;
	sum->begun += b->begun;
	sum->answered += b->answered;
	sum->failed_checks += b->failed_checks;
	if (strcmp(b->state, sum->first->state) == 0 &&
	    rank_explanation(b) > rank_explanation(sum->explained))
		sum->explained = b;
	if (b->penalties && !sum->penalised)
		sum->penalised = b;
	if (b->lists && !sum->listed)
		sum->listed = b;
	if (b->why_pins[0] && !sum->why_pins)
		sum->why_pins = b->why_pins;
	if (b->unanswered) {
		sum->unanswered_nodes++;
		sum->unanswered_at = n;
	}
	if (b->mute) {
		sum->mute_nodes++;
		sum->mute_at = n;
	}
	if (b->dissents)
		hf_append_text(&sum->dissents, "%s%s disagrees%s%s", sum->dissents ? "; " : "",
			       n->name, b->check_cause[0] ? ": " : "", b->check_cause);
}

struct hf_backend_sum *hf_sum_backends(const struct hf_cluster *c, uint32_t *count)
{
	const struct hf_node *first = hf_cluster_first(c, HF_PART_BACKENDS);
	struct hf_backend_sum *sums, *sum;
	void *tree = NULL;

	*count = first ? first->backends->n_backends : 0;
	sums = hf_allocate(*count, sizeof(*sums));
	for (uint32_t i = 0; i < *count; i++) {
		sums[i].first = sums[i].explained = first->backends->backends[i];
		tsearch(&sums[i], &tree, by_backend);
	}
	HF_EACH_NODE (n, c)
		HF_EACH (b, n->backends, backends) {
			struct hf_backend_sum like = { .first = b };

			sum = find_sum(&like, &tree, by_backend);
			if (sum)
				add_backend(sum, n, b);
		}
	tdestroy(tree, hf_keep_entry);
	return sums;
}

void hf_free_backend_sums(struct hf_backend_sum *sums, uint32_t count)
{
	for (uint32_t i = 0; i < count; i++)
		free(sums[i].dissents);
	free(sums);
}

const struct hf_pool_sum *hf_find_pool_sum(const struct hf_pool_sum *pools, uint32_t count,
					   const char *name)
{
	for (uint32_t i = 0; i < count; i++)
		if (strcmp(pools[i].name, name) == 0)
			return &pools[i];
	return NULL;
}

struct pool_sums {
	struct hf_pool_sum *list;
	int64_t *packets; /* of one node, between its two answers */
	uint32_t count, last;
	bool rates; /* known for at least one node */
};

/* Returns the pool's index, or p->count if it is missing. Tries the last result first, because
 * lists are sorted by pool. */
static uint32_t find_pool(struct pool_sums *p, const char *name)
{
	if (p->last < p->count && strcmp(p->list[p->last].name, name) == 0)
		return p->last;
	for (p->last = 0; p->last < p->count; p->last++)
		if (strcmp(p->list[p->last].name, name) == 0)
			break;
	return p->last;
}

static void add_packets(struct pool_sums *p, const Holdfast__Backends *list, int sign)
{
	HF_EACH (b, list, backends) {
		uint32_t pool = find_pool(p, b->pool);

		if (pool < p->count)
			p->packets[pool] += sign * (int64_t)b->packets;
	}
}

static void add_rates(struct pool_sums *p, const struct hf_node *n)
{
	double seconds = hf_node_seconds(n);

	if (!seconds || !n->later->backends || !n->backends)
		return;
	p->rates = true;
	add_packets(p, n->later->backends, 1);
	add_packets(p, n->backends, -1);
	for (uint32_t i = 0; i < p->count; i++) {
		p->list[i].packets_per_second += (double)p->packets[i] / seconds;
		p->packets[i] = 0;
	}
}

static void add_backends(struct pool_sums *p, const Holdfast__Backends *list, bool first)
{
	HF_EACH (b, list, backends) {
		struct hf_pool_sum *pool;

		if (find_pool(p, b->pool) == p->count) {
			p->list = hf_grow(p->list, p->count + 1, sizeof(*p->list));
			p->list[p->count++] =
				(struct hf_pool_sum){ .name = b->pool, .state = b->pool_state };
		}
		pool = &p->list[p->last];
		pool->pins += b->pins;
		pool->unanswered += b->unanswered;
		pool->begun += b->begun;
		pool->answered += b->answered;
		if (!first)
			continue;
		pool->total++;
		pool->checked |= b->checked;
		pool->serving += b->weight > 0;
		pool->usable += b->weight > 0 && !hf_backend_is(b, HF_USABLE_DOWN);
		pool->weight += b->weight;
	}
}

struct hf_pool_sum *hf_sum_pools(const struct hf_cluster *c, uint32_t *count)
{
	const struct hf_node *first = hf_cluster_first(c, HF_PART_BACKENDS);
	struct pool_sums p = { .count = 0 };

	HF_EACH_NODE (n, c)
		if (n->backends)
			add_backends(&p, n->backends, n == first);
	p.packets = hf_allocate(p.count, sizeof(*p.packets));
	HF_EACH_NODE (n, c)
		add_rates(&p, n);
	/* Negative: lbnode was restarted on a node, and its counters began at 0 again. */
	for (uint32_t i = 0; i < p.count; i++)
		if (!p.rates || p.list[i].packets_per_second < 0)
			p.list[i].packets_per_second = -1;
	free(p.packets);
	*count = p.count;
	return p.list;
}
