/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Finds the clients with the most packets, bytes and new connections, in fixed memory. No I/O.
 *
 * The input is sampled packets, and a sample's weight is the number of packets that it stands for.
 * For each of the three measures, the samples of a client in the table add up to at least its
 * `count`, and at most `count + missed`. The samples of a client that is not in the table add up to
 * at most `floor`.
 *
 * This is a variant of Space-Saving (Metwally, Agrawal and El Abbadi, 2005) that evicts in batches.
 * When the table is full, each floor rises until at most HF_TOP_KEPT clients have a `count +
 * missed` above it. The clients that are above no floor are evicted. A floor never exceeds the
 * total / HF_TOP_KEPT, so a client with a larger share stays, however many forged sources there
 * are.
 */
#ifndef HF_LBNODE_TOP_CLIENTS_H
#define HF_LBNODE_TOP_CLIENTS_H

#include <stdint.h>

#include "lib/base/hash_table.h"
#include "lib/net/address.h"
#include "proto/measure.h"

#define HF_TOP_KEPT 1024
/* Large enough for an eviction to free more than half of the table. */
#define HF_TOP_CAPACITY (8 * HF_TOP_KEPT)

/* One client's total of one measure. */
struct hf_tally {
	uint64_t count;	 /* the weighted sum of the client's samples */
	uint64_t missed; /* upper bound on what the client had before it entered the table */
	double variance; /* variance of `count` as an estimate; 0: all packets were sampled */
};

struct hf_top_client {
	struct hf_address address;
	struct hf_tally tally[HF_MEASURES];
};

/* Must be zeroed before use, except for `index.seed`. That is random, so that senders can't choose
 * addresses that collide. */
struct hf_top_clients {
	struct hf_top_client total;
	uint64_t floor[HF_MEASURES];
	uint64_t weight_max;		  /* the largest weight of any sample */
	uint64_t amount_max[HF_MEASURES]; /* the largest amount of any sample */
	uint32_t count;
	struct hf_top_client clients[HF_TOP_CAPACITY];
	struct hf_hash_table index; /* the addresses of `clients` */
};

struct hf_top_report {
	struct hf_top_client total;
	/* Bounds that hold for each client that is not in the list. */
	struct hf_top_client unlisted;
	uint32_t count;
	struct hf_top_client clients[HF_MEASURES * HF_CLIENTS_MAX]; /* unsorted */
};

void hf_top_clients_free(struct hf_top_clients *top);

/* Adds a sample that stands for `weight` packets, each with these amounts. Drops it if there is no
 * memory. */
void hf_top_clients_add(struct hf_top_clients *top, const struct hf_address *client,
			const uint32_t amounts[HF_MEASURES], uint32_t weight);

/* Records the weight of a sample that a filter has excluded. A weight above 1 shows that the
 * sampler has skipped packets, and these may have come from any client, so the report's variances
 * must allow for them. */
void hf_top_clients_record_weight(struct hf_top_clients *top, uint32_t weight);

/* Lists the HF_CLIENTS_MAX busiest clients by each measure. */
void hf_top_clients_report(const struct hf_top_clients *top, struct hf_top_report *report);

#endif
