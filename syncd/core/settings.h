/* SPDX-License-Identifier: BSD-2-Clause */
/* The settings of syncd's core, fixed at its start. */
#ifndef HF_SYNC_SETTINGS_H
#define HF_SYNC_SETTINGS_H

#include "lib/cluster/stamp.h"
#include "syncd/core/clock.h"
#include "syncd/core/member.h"

#define HF_SYNC_PROTOCOL     1
#define HF_SYNC_SEEDS_MAX    64
#define HF_SYNC_LOOKUP_MAX   128  /* flow hashes in one look-up */
#define HF_SYNC_PUBLISH_MAX  256  /* KV entries published at once */
#define HF_SYNC_DATAGRAM_MIN 1232 /* UDP payload that fits IPv6's minimum MTU */
#define HF_SYNC_DATAGRAM_MAX 8952

struct hf_sync_settings {
	const char *name;		   /* the node's name; the core copies it */
	const char *version;		   /* version of the program */
	struct hf_gossip_address endpoint; /* where other nodes reach this node */
	uint64_t cluster;		   /* the result of hf_sync_cluster_id() */
	uint64_t boot_id;		   /* random, new with each start, not 0 */
	uint64_t seed;			   /* seed of the random number generator */
	uint64_t token_key[2]; /* random secret key for the handshake's challenge tokens */
	uint32_t replicas;     /* owners of a shard: 1 to HF_REPLICAS_MAX, the same on all nodes */
	uint32_t weight;
	uint32_t datagram_size; /* maximum size of a datagram: the path's MTU less the headers */
	uint64_t max_records;	/* maximum number of records that this node holds */
	/* Wall clock time at the start: the initial value of the cluster's clock. */
	struct hf_stamp stamp;
	/* How long to wait for an answer from a seed before the node continues alone. */
	struct hf_us join_timeout;
	/* How long the snapshot may take before the node becomes ready without it. */
	struct hf_us snapshot_timeout;
};

#endif
