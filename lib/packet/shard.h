/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* The range of flow hashes is divided into 4,096 shards. Each shard has its owners: the nodes that
 * store which backends its flows use. */
#ifndef HF_PACKET_SHARD_H
#define HF_PACKET_SHARD_H

#include "lib/packet/base.h"

#define HF_SHARD_BITS 12
#define HF_SHARDS     (1U << HF_SHARD_BITS)

HF_INLINE __u32 hf_shard_of(__u64 flow_hash)
{
	return flow_hash >> (64 - HF_SHARD_BITS);
}

#endif
