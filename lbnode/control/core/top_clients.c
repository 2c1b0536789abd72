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

#include <sys/param.h>

#include "lib/base/mix.h"

static unsigned long hash_address(const void *key, unsigned long seed)
{
	const uint32_t *word = ((const struct hf_address *)key)->word;
	const uint64_t hash = hf_hash_mix64(seed ^ ((uint64_t)word[0] << 32 | word[1]));

	return hf_hash_mix64(hash ^ ((uint64_t)word[2] << 32 | word[3]));
}

static bool is_same_address(const void *a, const void *b)
{
	return hf_address_equal(a, b);
}

static const struct hf_key_type address_keys = { hash_address, is_same_address };

void hf_top_clients_free(struct hf_top_clients *top)
{
	hf_hash_clear(&top->index);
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
 * above no floor. Returns false, with nothing changed, if there is no memory for the new index. */
static bool evict_light_clients(struct hf_top_clients *top)
{
	struct hf_hash_table index = { .seed = top->index.seed };
	uint32_t kept = 0;

	if (!hf_hash_reserve(&index, &address_keys, HF_TOP_CAPACITY))
		return false;
	for (int m = 0; m < HF_MEASURES; m++)
		top->floor[m] = find_threshold(top, m, HF_TOP_KEPT);
	hf_hash_clear(&top->index);
	top->index = index;
	for (uint32_t i = 0; i < top->count; i++) {
		if (!exceeds_any(&top->clients[i], top->floor))
			continue;
		top->clients[kept] = top->clients[i];
		hf_hash_add(&top->index, &address_keys, &top->clients[kept++].address);
	}
	top->count = kept;
	return true;
}

/* Returns NULL if there is no memory. */
static struct hf_top_client *find_or_add_client(struct hf_top_clients *top,
						const struct hf_address *address)
{
	struct hf_top_client *client;
	struct hf_address *found;

	if (top->count == HF_TOP_CAPACITY && !evict_light_clients(top))
		return NULL;
	found = hf_hash_find(&top->index, address);
	if (found)
		return HF_CONTAINER_OF(found, struct hf_top_client, address);
	client = &top->clients[top->count];
	client->address = *address;
	if (!hf_hash_add(&top->index, &address_keys, &client->address))
		return NULL;
	top->count++;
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

	if (!client)
		return;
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
