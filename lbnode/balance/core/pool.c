// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/balance/core/pool.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

struct hf_balance_pool *hf_balance_pool_new(uint32_t count)
{
	struct hf_balance_pool *pool = calloc(1, sizeof(*pool));

	if (!pool)
		return NULL;
	pool->count = count;
	pool->members = calloc(count + 1, sizeof(*pool->members));
	pool->scratch = calloc(count + 1, sizeof(*pool->scratch));
	if (pool->members && pool->scratch)
		return pool;
	hf_balance_pool_delete(pool);
	return NULL;
}

void hf_balance_pool_delete(struct hf_balance_pool *pool)
{
	if (!pool)
		return;
	free(pool->members);
	free(pool->scratch);
	free(pool);
}

static int compare_member_keys(const void *a, const void *b)
{
	const struct hf_balance_member *left = a, *right = b;

	return (left->key > right->key) - (left->key < right->key);
}

bool hf_balance_pool_inherit(struct hf_balance_pool *pool, const struct hf_balance_pool *old)
{
	struct hf_balance_member *sorted = calloc(old->count + 1, sizeof(*sorted));

	if (!sorted)
		return false;
	memcpy(sorted, old->members, old->count * sizeof(*sorted));
	qsort(sorted, old->count, sizeof(*sorted), compare_member_keys);
	pool->history = old->history;
	HF_EACH_MEMBER (m, pool) {
		const struct hf_balance_member *found =
			bsearch(m, sorted, old->count, sizeof(*sorted), compare_member_keys);
		const uint32_t weight = m->weight;

		if (!found)
			continue;
		pool->history.is_edited |= found->weight != weight;
		*m = *found;
		m->weight = weight;
	}
	free(sorted);
	return true;
}

void hf_balance_add_sample(struct hf_balance_member *m, const struct hf_load_sample *sample)
{
	m->sample = *sample;
	m->has_new_sample = true;
}

static int compare_doubles(const void *a, const void *b)
{
	const double left = *(const double *)a, right = *(const double *)b;

	return (left > right) - (left < right);
}

double hf_balance_median(const struct hf_balance_pool *pool,
			 double (*value_of)(const struct hf_balance_member *m))
{
	double *values = pool->scratch;
	uint32_t count = 0;

	HF_EACH_MEMBER (m, pool) {
		values[count] = hf_balance_is_measured(m) ? value_of(m) : NAN;
		count += !isnan(values[count]);
	}
	qsort(values, count, sizeof(*values), compare_doubles);
	return count ? values[count / 2] : 0;
}
