/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * The flow hash: SipHash-1-3, under the cluster's flow key, of the byte string
 *
 *     source address | destination address | source port | destination port | protocol
 *
 * in network order: 13 bytes for IPv4, 37 for IPv6. Every node computes the same number, so slot,
 * shard and flow table bucket are all derived from it. Of its 64 bits a pin (flow table entry) can
 * store 56 (lbnode/bpf/maps/pin.h); what must be computed again from a pin uses only those.
 */
#ifndef HF_PACKET_FLOW_HASH_H
#define HF_PACKET_FLOW_HASH_H

#include "lib/packet/parse.h"
#include "lib/packet/siphash.h"

#if __BYTE_ORDER__ != __ORDER_LITTLE_ENDIAN__
#error "digests are read from memory as little-endian words: a big-endian node would disagree"
#endif

#define HF_FLOW_TUPLE_LENGTH_IPV4 13ULL
#define HF_FLOW_TUPLE_LENGTH_IPV6 37ULL

HF_INLINE __u64 hf_flow_hash(const struct hf_packet *p, struct hf_sip_key key)
{
	__u64 tail = (__u64)p->protocol << 32 | p->ports;
	struct hf_sip s;

	hf_sip_init(&s, key);
	if (p->family == 4) {
		hf_sip_update(&s, hf_get_word_pair(p->destination) << 32 | p->source[0]);
		hf_sip_update(&s, HF_FLOW_TUPLE_LENGTH_IPV4 << 56 | tail);
	} else {
		hf_sip_update(&s, hf_get_word_pair(p->source));
		hf_sip_update(&s, hf_get_word_pair(p->source + 2));
		hf_sip_update(&s, hf_get_word_pair(p->destination));
		hf_sip_update(&s, hf_get_word_pair(p->destination + 2));
		hf_sip_update(&s, HF_FLOW_TUPLE_LENGTH_IPV6 << 56 | tail);
	}
	return hf_sip_final(&s);
}

/* Returns a mask, in network order, of the bits of an address's word `i` that belong to a prefix of
 * `length` bits. */
HF_INLINE __u32 hf_prefix_mask(__u32 length, __u32 i)
{
	__u32 bits = length > i * 32 ? length - i * 32 : 0;

	return bits < 32 ? bpf_htonl(~(0xffffffff >> bits)) : 0xffffffff;
}

/* Returns the hash of a client: of the first `bits` bits of its address. */
HF_INLINE __u64 hf_client_affinity_hash(const __u32 address[4], __u32 bits, struct hf_sip_key key)
{
	__u64 word[2] = { 0 };
	struct hf_sip s;

	for (int i = 0; i < 4; i++)
		word[i / 2] |= (__u64)(address[i] & hf_prefix_mask(bits, i)) << (i % 2 * 32);
	hf_sip_init(&s, key);
	hf_sip_update(&s, word[0]);
	hf_sip_update(&s, word[1]);
	return hf_sip_final(&s);
}

/*
 * The slot hash determines a flow's slot (bucket) in a Maglev table. It is the upper half of the
 * flow hash or, in a pool with client affinity, of the client's hash. hf_slot_index() scales it to
 * the table's size by a multiplication, which is faster than a modulo.
 */
HF_INLINE __u32 hf_slot_hash(__u64 flow_hash)
{
	return flow_hash >> 32;
}

HF_INLINE __u32 hf_slot_index(__u32 slot_hash, __u32 size)
{
	return (__u64)slot_hash * size >> 32;
}

#endif
