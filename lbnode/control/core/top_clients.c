// SPDX-License-Identifier: BSD-2-Clause
/*
 * Finds the busiest clients from packet samples in fixed memory, by a variant of the Space-Saving
 * algorithm that evicts in batches. A sample's weight is the number of packets that it stands for.
 *
 * Each client in the table has a tally for each measure: packets, bytes and new connections. When
 * the table is full, the light clients are evicted. A measure's floor is the most that a client
 * outside the table can have had. A client that enters the table may have been evicted before, so
 * its tally begins with `missed` = floor, and its true total is between `count` and `count +
 * missed`.
 */
#include "lbnode/control/core/top_clients.h"

#include <string.h>
#include <sys/param.h>

#include "lib/base/mix.h"

#define INDEX_SIZE (2 * HF_TOP_CAPACITY)

/* Returns the client's entry in the hash index, or the empty entry where it belongs. */
static uint16_t *find_index_entry(struct hf_top_clients *top, const struct hf_address *address)
{
	const uint32_t *word = address->word;
	uint64_t hash = hf_hash_mix64(top->seed ^ ((uint64_t)word[0] << 32 | word[1]));

	for (hash = hf_hash_mix64(hash ^ ((uint64_t)word[2] << 32 | word[3]));; hash++) {
		uint16_t *entry = &top->index[hash % INDEX_SIZE];

		if (!*entry || hf_address_equal(&top->clients[*entry - 1].address, address))
			return entry;
	}
}

static uint64_t upper_bound(const struct hf_tally *tally)
{
	return tally->count + tally->missed;
}

static uint32_t count_above(const struct hf_top_clients *top, enum hf_measure m, uint64_t limit)
{
	uint32_t count = 0;

	for (uint32_t i = 0; i < top->count; i++)
		count += upper_bound(&top->clients[i].tally[m]) > limit;
	return count;
}

/* Returns the lowest threshold, not below the floor, that at most `max` clients may exceed in this
 * measure. Finds it by binary search. */
static uint64_t find_threshold(const struct hf_top_clients *top, enum hf_measure m, uint32_t max)
{
	uint64_t low = top->floor[m], high = low + top->total.tally[m].count / max;

	while (low < high) {
		const uint64_t middle = low + (high - low) / 2;

		if (count_above(top, m, middle) > max)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

static bool exceeds_any(const struct hf_top_client *client, const uint64_t limits[HF_MEASURES])
{
	for (int m = 0; m < HF_MEASURES; m++)
		if (upper_bound(&client->tally[m]) > limits[m])
			return true;
	return false;
}

/* Raises each floor until at most HF_TOP_KEPT clients are above it, and evicts the clients that are
 * above no floor. Rebuilds the hash index. */
static void evict_light_clients(struct hf_top_clients *top)
{
	uint32_t kept = 0;

	for (int m = 0; m < HF_MEASURES; m++)
		top->floor[m] = find_threshold(top, m, HF_TOP_KEPT);
	memset(top->index, 0, sizeof(top->index));
	for (uint32_t i = 0; i < top->count; i++) {
		if (!exceeds_any(&top->clients[i], top->floor))
			continue;
		top->clients[kept] = top->clients[i];
		*find_index_entry(top, &top->clients[kept].address) = kept + 1;
		kept++;
	}
	top->count = kept;
}

static struct hf_top_client *find_or_add_client(struct hf_top_clients *top,
						const struct hf_address *address)
{
	struct hf_top_client *client;
	uint16_t *entry;

	if (top->count == HF_TOP_CAPACITY)
		evict_light_clients(top);
	entry = find_index_entry(top, address);
	if (*entry)
		return &top->clients[*entry - 1];
	client = &top->clients[top->count++];
	*entry = top->count;
	client->address = *address;
	for (int m = 0; m < HF_MEASURES; m++)
		client->tally[m] = (struct hf_tally){ .missed = top->floor[m] };
	return client;
}

/* Returns what one sample adds to the variance of a sum (Horvitz and Thompson, 1952). */
static double variance_of(double amount, double weight)
{
	return weight * (weight - 1) * amount * amount;
}

static void add_to_tally(struct hf_tally *tally, uint64_t amount, uint64_t weight)
{
	tally->count += amount * weight;
	tally->variance += variance_of((double)amount, (double)weight);
}

void hf_top_clients_record_weight(struct hf_top_clients *top, uint32_t weight)
{
	top->weight_max = MAX(top->weight_max, weight);
}

void hf_top_clients_add(struct hf_top_clients *top, const struct hf_address *address,
			const uint32_t amounts[HF_MEASURES], uint32_t weight)
{
	struct hf_top_client *client = find_or_add_client(top, address);

	hf_top_clients_record_weight(top, weight);
	for (int m = 0; m < HF_MEASURES; m++) {
		add_to_tally(&client->tally[m], amounts[m], weight);
		add_to_tally(&top->total.tally[m], amounts[m], weight);
		top->amount_max[m] = MAX(top->amount_max[m], amounts[m]);
	}
}

/* Returns a copy of the client whose tallies have the added variance of one more sample, of the
 * largest weight and amount. That allows for packets of the client that the sampler has skipped,
 * which is possible even if all the client's own samples have the weight 1. */
static struct hf_top_client add_unsampled_variance(const struct hf_top_clients *top,
						   struct hf_top_client client)
{
	for (int m = 0; m < HF_MEASURES; m++)
		client.tally[m].variance +=
			variance_of((double)MAX(top->amount_max[m], 1), (double)top->weight_max);
	return client;
}

/* Lists the HF_CLIENTS_MAX busiest clients by each measure. report->unlisted gets an upper bound
 * for each of the other clients. */
void hf_top_clients_report(const struct hf_top_clients *top, struct hf_top_report *report)
{
	struct hf_top_client unlisted = { .address.family = 0 };
	uint64_t limits[HF_MEASURES];

	for (int m = 0; m < HF_MEASURES; m++)
		unlisted.tally[m].missed = limits[m] = find_threshold(top, m, HF_CLIENTS_MAX);
	report->count = 0;
	for (uint32_t i = 0; i < top->count; i++)
		if (exceeds_any(&top->clients[i], limits))
			report->clients[report->count++] =
				add_unsampled_variance(top, top->clients[i]);
	report->total = add_unsampled_variance(top, top->total);
	report->unlisted = add_unsampled_variance(top, unlisted);
}
