// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/client/client_sums.h"

#include <math.h>
#include <string.h>
#include <sys/param.h>

#include "lbctl/each.h"
#include "lbctl/memory.h"
#include "lbctl/message.h"

/* A client in the answer of one node. */
struct client_entry {
	struct hf_address address;
	uint32_t answer_index;
	const Holdfast__ClientLoad *load;
};

uint64_t hf_tally_margin(const struct hf_tally_sum *tally)
{
	return tally->missed + (uint64_t)ceil(2 * sqrt(tally->variance));
}

static void add_load(struct hf_client_sum *sum, const Holdfast__ClientLoad *load)
{
	for (size_t m = 0; load && m < load->n_tallies && m < HF_MEASURES; m++) {
		const Holdfast__Tally *tally = load->tallies[m];

		sum->tally[m].count += tally->count;
		sum->tally[m].missed += tally->missed;
		sum->tally[m].variance += (double)tally->deviation * (double)tally->deviation;
	}
}

static int compare_entries(const void *a, const void *b)
{
	const struct client_entry *x = a, *y = b;

	return memcmp(&x->address, &y->address, sizeof(x->address))
		       ?: (x->answer_index > y->answer_index) - (x->answer_index < y->answer_index);
}

/* Returns the clients of all answers, sorted by address and then by answer. */
static struct client_entry *list_clients(const Holdfast__Clients *const *answers,
					 uint32_t answer_count, uint32_t *count)
{
	struct client_entry *list = NULL;

	*count = 0;
	for (uint32_t i = 0; i < answer_count; i++) {
		list = hf_resize_array(list, *count + answers[i]->n_clients, sizeof(*list));
		HF_EACH (load, answers[i], clients)
			list[(*count)++] =
				(struct client_entry){ hf_address_of_bytes(&load->address), i,
						       load };
	}
	if (*count)
		qsort(list, *count, sizeof(*list), compare_entries);
	return list;
}

/* For each node whose answer does not list the client, adds that node's estimate for an unlisted
 * client: the node may still have had some of its packets. */
static void add_unlisted(struct hf_client_sum *sum, const Holdfast__Clients *const *answers,
			 uint32_t count, const struct client_entry *entry,
			 const struct client_entry *end)
{
	for (uint32_t i = 0; i < count; i++) {
		if (entry < end && entry->answer_index == i)
			entry++;
		else
			add_load(sum, answers[i]->unlisted);
	}
}

static int compare_busiest_first(const void *a, const void *b, void *measure)
{
	const struct hf_client_sum *x = a, *y = b;
	const enum hf_measure m = *(const enum hf_measure *)measure;

	if (x->tally[m].count != y->tally[m].count)
		return x->tally[m].count < y->tally[m].count ? 1 : -1;
	return memcmp(&x->address, &y->address, sizeof(x->address));
}

struct hf_client_sums hf_sum_clients(const Holdfast__Clients *const *answers, uint32_t count,
				     enum hf_measure measure)
{
	uint32_t listed;
	HF_SCOPED struct client_entry *entries = list_clients(answers, count, &listed);
	struct hf_client_sums sums = { .list = hf_allocate(listed, sizeof(*sums.list)) };

	for (uint32_t i = 0; i < count; i++) {
		sums.seconds += MAX(answers[i]->duration_ms, 1) / 1000.0 / count;
		add_load(&sums.total, answers[i]->total);
	}
	for (uint32_t first = 0, end = 0; first < listed; first = end) {
		struct hf_client_sum sum = { .address = entries[first].address };

		while (end < listed && hf_address_equal(&entries[end].address, &sum.address))
			add_load(&sum, entries[end++].load);
		if (sum.tally[measure].count <= hf_tally_margin(&sum.tally[measure]))
			continue;
		add_unlisted(&sum, answers, count, &entries[first], &entries[end]);
		sums.list[sums.count++] = sum;
	}
	qsort_r(sums.list, sums.count, sizeof(*sums.list), compare_busiest_first, &measure);
	return sums;
}
