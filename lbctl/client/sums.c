// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/client/sums.h"

#include <search.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "lbctl/memory.h"
#include "lbctl/client/rates.h"

#define MAX_NODE_NAMES 4

/* Looks up an entry in a tree of tsearch(3). Returns NULL if there is none. */
static void *find_sum(const void *key, void **tree, int (*compare)(const void *, const void *))
{
	void **found = tfind(key, tree, compare);

	return found ? *found : NULL;
}

static int compare_services(const void *a, const void *b)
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

static void add_answers(struct hf_service_sum *sum, const Holdfast__ServiceState *s)
{
	sum->answered += s->answered;
	sum->silent += s->silent;
	sum->silent_ms = MAX(sum->silent_ms, s->silent_ms);
	sum->has_answered |= s->has_answered;
	sum->lockout_ms = MAX(sum->lockout_ms, s->lockout_ms);
	sum->is_lockout_sudden |= s->sudden_lockout;
	if (s->packets)
		sum->unserved_ms = MIN(sum->unserved_ms, s->quiet_ms);
	sum->probe_passed |= strcmp(s->backend_probe, "answers") == 0;
	sum->probe_failed |=
		strcmp(s->backend_probe, "silent") == 0 || strcmp(s->backend_probe, "refuses") == 0;
}

static void add_traffic(void **tree, const Holdfast__Services *list, bool is_second_sample)
{
	HF_EACH (s, list, services) {
		struct hf_service_sum key = { .first = s },
				      *sum = find_sum(&key, tree, compare_services);
		struct hf_traffic_sum *to;

		if (!sum)
			continue;
		if (!is_second_sample)
			add_answers(sum, s);
		to = is_second_sample ? &sum->second_sample : &sum->first_sample;
		to->flows += s->flows;
		to->packets += s->packets;
		to->bytes += s->bytes;
	}
}

struct hf_service_sum *hf_sum_services(const struct hf_cluster *c, uint32_t *count)
{
	const struct hf_node *first = hf_cluster_first_with(c, HF_PART_SERVICES);
	struct hf_service_sum *sums;
	void *tree = NULL;

	*count = first ? first->services->n_services : 0;
	sums = hf_allocate(*count, sizeof(*sums));
	for (uint32_t i = 0; i < *count; i++) {
		sums[i].first = first->services->services[i];
		sums[i].unserved_ms = UINT64_MAX;
		tsearch(&sums[i], &tree, compare_services);
	}
	HF_EACH_NODE (n, c) {
		add_traffic(&tree, n->services, false);
		if (n->second_sample)
			add_traffic(&tree, n->second_sample->services, true);
	}
	tdestroy(tree, hf_free_nothing);
	return sums;
}

static int compare_backend_states(const void *a, const void *b)
{
	const Holdfast__BackendState *x = a, *y = b;
	int order = strcmp(x->pool, y->pool);

	return order ? order : strcmp(x->address, y->address);
}

static int compare_backend_sums(const void *a, const void *b)
{
	return compare_backend_states(((const struct hf_backend_sum *)a)->first,
				      ((const struct hf_backend_sum *)b)->first);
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
	    rank_explanation(b) > rank_explanation(sum->best_explanation))
		sum->best_explanation = b;
	if (b->penalties && !sum->penalised)
		sum->penalised = b;
	if (b->lists && !sum->with_conn_list)
		sum->with_conn_list = b;
	if (b->why_pins[0] && !sum->pin_reason)
		sum->pin_reason = b->why_pins;
	if (b->unanswered) {
		sum->unanswered_nodes++;
		sum->unanswered_example = n;
	}
	if (b->mute) {
		sum->mute_nodes++;
		sum->mute_example = n;
	}
	if (b->dissents)
		hf_append_text(&sum->dissents, "%s%s disagrees%s%s", sum->dissents ? "; " : "",
			       n->name, b->check_cause[0] ? ": " : "", b->check_cause);
}

struct backend_sums {
	struct hf_backend_sum *list;
	uint32_t count;
	void *tree;
};

static void add_new_sum(struct backend_sums *s, const Holdfast__BackendState *b)
{
	struct hf_backend_sum *sum = &s->list[s->count];

	*sum = (struct hf_backend_sum){ .first = b, .best_explanation = b, .position = s->count };
	if (!find_sum(sum, &s->tree, compare_backend_sums)) {
		tsearch(sum, &s->tree, compare_backend_sums);
		s->count++;
	}
}

static void add_to_sum(struct backend_sums *s, const struct hf_node *n,
		       const Holdfast__BackendState *b, bool is_in_pool)
{
	struct hf_backend_sum key = { .first = b },
			      *sum = find_sum(&key, &s->tree, compare_backend_sums);

	if (!sum)
		return;
	add_backend(sum, n, b);
	if (!is_in_pool)
		return;
	sum->weights_differ |= hf_scaled_weight(b) != hf_scaled_weight(sum->first);
	if (sum->node_count < MAX_NODE_NAMES)
		hf_append_text(&sum->node_names, "%s%s", sum->node_names ? ", " : "", n->name);
	else if (sum->node_count == MAX_NODE_NAMES)
		hf_append_text(&sum->node_names, " and others");
	sum->node_count++;
}

struct hf_backend_sum *hf_sum_backends(const struct hf_cluster *c, uint32_t *count)
{
	const struct hf_node *first = hf_cluster_first_with(c, HF_PART_BACKENDS);
	const Holdfast__Backends *own = first ? first->backends : NULL;
	struct backend_sums s = { .list = hf_allocate(own ? own->n_backends : 0, sizeof(*s.list)) };

	HF_EACH (b, own, backends)
		add_new_sum(&s, b);
	HF_EACH_NODE (n, c)
		HF_EACH (b, n->backends, backends)
			add_to_sum(&s, n, b, true);
	tdestroy(s.tree, hf_free_nothing);
	*count = s.count;
	return s.list;
}

static int compare_pools(const void *a, const void *b)
{
	return strcmp(((const struct hf_backend_sum *)a)->first->pool,
		      ((const struct hf_backend_sum *)b)->first->pool);
}

/* Sorts backends by where their pool first appears, and then by their own position. `pools` is a
 * tsearch(3) tree with the first backend's sum of each pool. */
static int compare_by_pool_position(const void *a, const void *b, void *pools)
{
	const struct hf_backend_sum *x = a, *y = b;
	const struct hf_backend_sum *x_pool = find_sum(x, pools, compare_pools);
	const struct hf_backend_sum *y_pool = find_sum(y, pools, compare_pools);

	return ((int)x_pool->position - (int)y_pool->position)
		       ?: (int)x->position - (int)y->position;
}

/* Returns a copy of the sums in which the backends of each pool are adjacent. */
static struct hf_backend_sum *group_by_pool(const struct hf_backend_sum *sums, uint32_t count)
{
	struct hf_backend_sum *sorted = hf_allocate(count, sizeof(*sorted));
	void *pools = NULL;

	for (uint32_t i = 0; i < count; i++) {
		sorted[i] = sums[i];
		tsearch(&sums[i], &pools, compare_pools);
	}
	qsort_r(sorted, count, sizeof(*sorted), compare_by_pool_position, &pools);
	tdestroy(pools, hf_free_nothing);
	return sorted;
}

struct hf_backend_sum *hf_sum_all_backends(const struct hf_cluster *c, uint32_t *count)
{
	HF_SCOPED struct hf_backend_sum *list = NULL;
	struct backend_sums s = { .count = 0 };
	size_t capacity = 0;

	HF_EACH_NODE (n, c)
		capacity += n->backends ? n->backends->n_backends + n->backends->n_removed : 0;
	s.list = list = hf_allocate(capacity, sizeof(*list));
	HF_EACH_NODE (n, c)
		HF_EACH (b, n->backends, backends) {
			add_new_sum(&s, b);
			add_to_sum(&s, n, b, true);
		}
	HF_EACH_NODE (n, c)
		HF_EACH (b, n->backends, removed) {
			add_new_sum(&s, b);
			add_to_sum(&s, n, b, false);
		}
	tdestroy(s.tree, hf_free_nothing);
	*count = s.count;
	return group_by_pool(list, s.count);
}

static void index_states(void **tree, Holdfast__BackendState *const *list, size_t count)
{
	for (size_t i = 0; i < count; i++)
		tsearch(list[i], tree, compare_backend_states);
}

/* Returns a tsearch(3) tree of all backends in the answer, including removed ones. */
static void *index_backends(const Holdfast__Backends *answer)
{
	void *tree = NULL;

	index_states(&tree, answer->backends, answer->n_backends);
	index_states(&tree, answer->removed, answer->n_removed);
	return tree;
}

static void add_backend_rates(const struct hf_node *n, struct hf_backend_sum *sums, uint32_t count)
{
	const double seconds = hf_node_sample_seconds(n);
	void *first = index_backends(n->backends),
	     *second = index_backends(n->second_sample->backends);

	for (struct hf_backend_sum *sum = sums; sum < sums + count; sum++) {
		const Holdfast__BackendState *before =
			find_sum(sum->first, &first, compare_backend_states);
		const Holdfast__BackendState *later =
			find_sum(sum->first, &second, compare_backend_states);

		if (!before || !later || later->packets < before->packets ||
		    later->flows < before->flows)
			continue;
		sum->packets_per_second += (double)(later->packets - before->packets) / seconds;
		sum->flows_per_second += (double)(later->flows - before->flows) / seconds;
		sum->nodes_with_rates++;
	}
	tdestroy(first, hf_free_nothing);
	tdestroy(second, hf_free_nothing);
}

void hf_sum_backend_rates(const struct hf_cluster *c, struct hf_backend_sum *sums, uint32_t count)
{
	HF_EACH_NODE (n, c)
		if (hf_node_sample_seconds(n) && n->backends && n->second_sample->backends)
			add_backend_rates(n, sums, count);
}

void hf_free_backend_sums(struct hf_backend_sum *sums, uint32_t count)
{
	for (uint32_t i = 0; i < count; i++) {
		free(sums[i].dissents);
		free(sums[i].node_names);
	}
	free(sums);
}

bool hf_backend_is_on_some_nodes(const struct hf_cluster *c, const struct hf_backend_sum *sum)
{
	uint32_t answers = 0;

	HF_EACH_NODE (n, c)
		answers += n->backends != NULL;
	return sum->node_count && sum->node_count < answers;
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
	int64_t *packets; /* per pool: one node's packets between its two samples */
	uint32_t count, last_found;
	bool has_rates; /* rates are known for at least one node */
};

/* Returns the pool's index, or p->count if it is missing. Tries the last result first, because
 * lists are sorted by pool. */
static uint32_t find_pool(struct pool_sums *p, const char *name)
{
	if (p->last_found < p->count && strcmp(p->list[p->last_found].name, name) == 0)
		return p->last_found;
	for (p->last_found = 0; p->last_found < p->count; p->last_found++)
		if (strcmp(p->list[p->last_found].name, name) == 0)
			break;
	return p->last_found;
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
	double seconds = hf_node_sample_seconds(n);

	if (!seconds || !n->second_sample->backends || !n->backends)
		return;
	p->has_rates = true;
	add_packets(p, n->second_sample->backends, 1);
	add_packets(p, n->backends, -1);
	for (uint32_t i = 0; i < p->count; i++) {
		p->list[i].packets_per_second += (double)p->packets[i] / seconds;
		p->packets[i] = 0;
	}
}

static void add_backends(struct pool_sums *p, const Holdfast__Backends *list, bool is_first_node)
{
	HF_EACH (b, list, backends) {
		struct hf_pool_sum *pool;

		if (find_pool(p, b->pool) == p->count) {
			p->list = hf_resize_array(p->list, p->count + 1, sizeof(*p->list));
			p->list[p->count++] =
				(struct hf_pool_sum){ .name = b->pool, .state = b->pool_state };
		}
		pool = &p->list[p->last_found];
		pool->pins += b->pins;
		pool->unanswered += b->unanswered;
		pool->begun += b->begun;
		pool->answered += b->answered;
		if (!is_first_node)
			continue;
		pool->total++;
		pool->checked |= b->checked;
		pool->serving += b->weight > 0;
		pool->usable += b->weight > 0 && !hf_backend_is(b, HF_USABLE_DOWN);
		pool->weight += hf_scaled_weight(b);
	}
}

struct hf_pool_sum *hf_sum_pools(const struct hf_cluster *c, uint32_t *count)
{
	const struct hf_node *first = hf_cluster_first_with(c, HF_PART_BACKENDS);
	struct pool_sums p = { .count = 0 };

	HF_EACH_NODE (n, c)
		if (n->backends)
			add_backends(&p, n->backends, n == first);
	for (size_t i = 0; first && i < first->backends->n_removed; i++)
		if (find_pool(&p, first->backends->removed[i]->pool) < p.count)
			p.list[p.last_found].removed++;
	p.packets = hf_allocate(p.count, sizeof(*p.packets));
	HF_EACH_NODE (n, c)
		add_rates(&p, n);
	/* Mark unknown rates with -1. A negative sum means that an lbnode was restarted between the
	 * samples, which reset its counters. */
	for (uint32_t i = 0; i < p.count; i++)
		if (!p.has_rates || p.list[i].packets_per_second < 0)
			p.list[i].packets_per_second = -1;
	free(p.packets);
	*count = p.count;
	return p.list;
}
