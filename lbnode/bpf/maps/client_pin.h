/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * A sticky client has a pin (flow table entry) of its own, which nodes store and share like that of
 * a UDP flow. A key takes the place of the flow hash. For both BPF and user space.
 *
 *      63                      32 31                       8 7     0
 *     +--------------------------+--------------------------+-------+
 *     |  the client's slot hash  |  pool's tag ^ slot hash  |   0   |
 *     +--------------------------+--------------------------+-------+
 *
 * So a client's pin shows its slot and its pool. Clients with the same slot hash count as one.
 */
#ifndef HF_LBNODE_BPF_CLIENT_PIN_H
#define HF_LBNODE_BPF_CLIENT_PIN_H

#include "lib/packet/flow_hash.h"

#define HF_CLIENT_TAG_MASK 0xffffffU

/* The XOR spreads a pool's clients over the cells of their buckets. */
HF_INLINE __u64 hf_client_key(__u32 slot_hash, __u32 tag)
{
	return (__u64)slot_hash << 32 | ((tag ^ slot_hash) & HF_CLIENT_TAG_MASK) << 8;
}

/* Returns the tag of the pool whose client has this key. A flow hash gives a random number. */
HF_INLINE __u32 hf_tag_of_client_key(__u64 key)
{
	return (key >> 8 ^ hf_slot_hash(key)) & HF_CLIENT_TAG_MASK;
}

#endif
