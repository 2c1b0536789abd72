/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* Looks up whether an address belongs to another node of the cluster (a peer). For both BPF and
 * user space. The cluster table has an array of peers, and a hash table, `by_address`, of indexes
 * into that array. The hash table uses linear probing, and index 0 marks an empty cell. */
#ifndef HF_LBNODE_BPF_CLUSTER_H
#define HF_LBNODE_BPF_CLUSTER_H

#include "lbnode/bpf/maps/types.h"
#include "lib/packet/parse.h"

/* Hashes a peer's address. A simple unkeyed hash is enough, since the operator chooses the
 * addresses, not an attacker. */
HF_INLINE __u32 hf_peer_hash(const __u32 address[4])
{
	__u64 low = (__u64)address[1] << 32 | address[0];
	__u64 high = (__u64)address[3] << 32 | address[2];
	__u64 h = low * 0x6a09e667f3bcc909ULL ^ HF_ROTL64(high * 0xbb67ae8584caa73bULL, 29);

	h ^= h >> 32;
	h *= 0xa54ff53a5f1d36f1ULL;
	return h >> 52; /* log2(HF_PEER_CELLS) = 12 bits */
}

/* Whether a node of the cluster has the address, or had it in the last day. */
HF_INLINE bool hf_is_peer(const struct hf_cluster *cluster, const __u32 address[4])
{
	__u32 at = hf_peer_hash(address);

	for (int i = 0; i < HF_PEER_PROBES; i++) {
		__u32 index = cluster->by_address[(at + i) & (HF_PEER_CELLS - 1)];

		if (!index || index >= HF_MAX_PEERS)
			return false;
		if (hf_address_words_equal(cluster->peer[index].address, address))
			return true;
	}
	return false;
}

_Static_assert(HF_PEER_CELLS == 1 << 12, "hf_peer_hash() gives 12 bits");

#endif
