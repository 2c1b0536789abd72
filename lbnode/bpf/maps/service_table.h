/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * The service look-up, for both BPF and user space: finds the service for a packet's destination.
 * Services may overlap, and the most specific one wins: an address before a prefix, a longer prefix
 * before a shorter one; then a port before a range, and a narrower range before a wider one; then
 * one protocol before all protocols.
 *
 * Most packets are for a service on one port of one address, which is usually found in the first
 * cell of the hash table. Each prefix length needs a further pass over the table (struct
 * hf_lookup_pass). A draining service is found only if there is no other one.
 */
#ifndef HF_LBNODE_BPF_SERVICE_TABLE_H
#define HF_LBNODE_BPF_SERVICE_TABLE_H

#include "lib/packet/flow_hash.h"
#include "lbnode/bpf/maps/types.h"

/* The key that a look-up compares with the table's cells. */
struct hf_service_query {
	__u64 low, high; /* the two halves of the address */
	__be16 port;
	__u8 protocol;
	__u8 pass_id;
};

/* Multiplicative hashing (Knuth, TAOCP 6.4) with odd constants from the fractions of primes' square
 * roots. The operator chooses the keys, not an attacker, who can at worst cause HF_SERVICE_PROBES
 * probes. Services on several ports are hashed with port 0. */
HF_INLINE __u32 hf_service_hash(__u64 seed, const struct hf_service_query *query, __be16 port)
{
	__u64 h = seed;

	h ^= query->low * 0x6a09e667f3bcc909ULL;
	h ^= HF_ROTL64(query->high * 0xbb67ae8584caa73bULL, 29);
	h ^= ((__u64)port << 8 | query->protocol) * 0x3c6ef372fe94f82bULL;
	h ^= h >> 32;
	h *= 0xa54ff53a5f1d36f1ULL;
	return h >> 49; /* log2(HF_SERVICE_CELLS) = 15 bits */
}

/* Whether the cell matches in everything but its ports. */
HF_INLINE bool hf_service_matches(const struct hf_service *s, const struct hf_service_query *query)
{
	return hf_get_word_pair(s->address) == query->low &&
	       hf_get_word_pair(s->address + 2) == query->high && s->protocol == query->protocol &&
	       s->pass_id == query->pass_id;
}

HF_INLINE bool hf_service_has_port(const struct hf_service *s, __be16 port)
{
	__u16 first = bpf_ntohs(s->port);

	return (__u16)(bpf_ntohs(port) - first) <= (__u16)(bpf_ntohs(s->last_port) - first);
}

/* Returns the service that has exactly this one port, or NULL. */
HF_INLINE const struct hf_service *hf_service_on_port(const struct hf_service_table *table,
						      const struct hf_service_query *query)
{
	__u32 at = hf_service_hash(table->seed, query, query->port),
	      port_range = query->port * 0x10001U;

	for (int i = 0; i < HF_SERVICE_PROBES; i++) {
		const struct hf_service *s = &table->cell[(at + i) & (HF_SERVICE_CELLS - 1)];

		HF_OPAQUE(s); /* otherwise the compiler computes the address again for each field */
		if (HF_LIKELY(s->ports == port_range && hf_service_matches(s, query)))
			return s;
		if (!s->pass_id)
			return NULL;
	}
	return NULL;
}

/* Returns the first service whose range of ports includes the wanted port, or NULL. lbnode inserts
 * narrow ranges first. */
HF_INLINE const struct hf_service *hf_service_on_range(const struct hf_service_table *table,
						       const struct hf_service_query *query)
{
	__u32 at = hf_service_hash(table->seed, query, 0);

	for (int i = 0; i < HF_SERVICE_PROBES; i++) {
		const struct hf_service *s = &table->cell[(at + i) & (HF_SERVICE_CELLS - 1)];

		if (!s->pass_id)
			return NULL;
		if (hf_service_matches(s, query) && hf_service_has_port(s, query->port))
			return s;
	}
	return NULL;
}

/* Whether HF_OTHER_PROTOCOLS includes the protocol. It does not include ICMP, because the node
 * answers pings itself, nor tunnels, which nobody may send to it. */
HF_INLINE bool hf_is_other_protocol(__u8 protocol)
{
	return protocol && protocol != IPPROTO_TCP && protocol != IPPROTO_UDP &&
	       protocol != IPPROTO_ICMP && protocol != IPPROTO_ICMPV6 && protocol != IPPROTO_IPIP &&
	       protocol != IPPROTO_IPV6;
}

/* In BPF, functions with this attribute are not inlined, so that the verifier checks each only once
 * per program. */
#ifdef __bpf__
#define HF_SERVICE_FUNCTION __attribute__((noinline))
#else
#define HF_SERVICE_FUNCTION HF_INLINE
#endif

/* Runs one look-up pass. From its lowest bit on, `packed_key` holds the port, the protocol and the
 * number of the pass (struct hf_lookup_pass). Returns the cell's index + 1, or 0 if there is no
 * match. */
HF_SERVICE_FUNCTION __u32 hf_service_run_pass(const struct hf_service_table *table, __u64 low,
					      __u64 high, __u32 packed_key)
{
	struct hf_service_query query = { low, high, packed_key, packed_key >> 16,
					  packed_key >> 24 };
	const struct hf_service *s;

	if (!table)
		return 0;
	s = hf_service_on_port(table, &query);
	if (!s)
		s = hf_service_on_range(table, &query);
	if (!s && hf_is_other_protocol(query.protocol)) {
		query.protocol = HF_OTHER_PROTOCOLS;
		s = hf_service_on_range(table, &query);
	}
	return s ? s - table->cell + 1 : 0;
}

/* Runs all passes in the table's list: those for prefixes, and those for draining services.
 * `packed_key` has the family in place of the pass number. */
HF_SERVICE_FUNCTION __u32 hf_service_run_extra_passes(const struct hf_service_table *table,
						      __u64 low, __u64 high, __u32 packed_key)
{
	__u32 found = 0;

	if (!table)
		return 0;
	for (__u32 i = 0; !found && i < HF_PASSES_MAX; i++) {
		const struct hf_lookup_pass *pass = &table->passes[i];

		if (!pass->family)
			break;
		if (pass->family == packed_key >> 24)
			found = hf_service_run_pass(table, low & hf_get_word_pair(pass->mask),
						    high & hf_get_word_pair(pass->mask + 2),
						    (packed_key & 0xffffff) |
							    (HF_FIRST_EXTRA_PASS + i) << 24);
	}
	return found;
}

HF_INLINE __u32 hf_pack_service_key(__u8 family, __be16 port, __u8 protocol)
{
	return (__u32)family << 24 | protocol << 16 | port;
}

/* Converts the result of a pass (index + 1, or 0) to the service, or NULL. */
HF_INLINE const struct hf_service *hf_service_from_result(const struct hf_service_table *table,
							  __u32 found)
{
	return found ? &table->cell[(found - 1) & (HF_SERVICE_CELLS - 1)] : NULL;
}

HF_INLINE const struct hf_service *hf_service_run_all_passes(const struct hf_service_table *table,
							     const __u32 address[4], __u8 family,
							     __be16 port, __u8 protocol)
{
	__u32 packed_key = hf_pack_service_key(family, port, protocol);
	__u32 found = hf_service_run_pass(table, hf_get_word_pair(address),
					  hf_get_word_pair(address + 2), packed_key);

	if (!found)
		found = hf_service_run_extra_passes(table, hf_get_word_pair(address),
						    hf_get_word_pair(address + 2), packed_key);
	return hf_service_from_result(table, found);
}

/* Checks only the first cell. That finds most services: those on one port of one address, unless
 * they have collided. */
HF_INLINE const struct hf_service *hf_service_in_first_cell(const struct hf_service_table *table,
							    const struct hf_packet *p)
{
	const struct hf_service_query query = { hf_get_word_pair(p->destination),
						hf_get_word_pair(p->destination + 2),
						p->destination_port, p->protocol, p->family };
	const struct hf_service *s = &table->cell[hf_service_hash(table->seed, &query, query.port)];

	HF_OPAQUE(s);
	return HF_LIKELY(s->ports == query.port * 0x10001U && hf_service_matches(s, &query)) ? s
											     : NULL;
}

/* Returns the service of a packet of any protocol, or NULL. Protocols other than TCP and UDP have
 * no ports here. Protocol 0 is not used by IPv4 and marks VIPs in the table, so packets with it
 * have no service. */
HF_INLINE const struct hf_service *hf_service_find(const struct hf_service_table *table,
						   const struct hf_packet *p)
{
	if (!p->protocol)
		return NULL;
	return hf_service_in_first_cell(table, p)
		       ?: hf_service_run_all_passes(table, p->destination, p->family,
						    p->destination_port, p->protocol);
}

/* Like hf_service_find(), but for the hot path, which handles only TCP and UDP. */
HF_INLINE const struct hf_service *hf_service_find_tcp_udp(const struct hf_service_table *table,
							   const struct hf_packet *p)
{
	const struct hf_service_query query = { hf_get_word_pair(p->destination),
						hf_get_word_pair(p->destination + 2),
						p->destination_port, p->protocol, p->family };
	const struct hf_service *s = hf_service_on_port(table, &query);

	if (!s)
		s = hf_service_on_range(table, &query);
	if (s || !table->passes[0].family)
		return s;
	return hf_service_from_result(
		table, hf_service_run_extra_passes(
			       table, query.low, query.high,
			       hf_pack_service_key(p->family, p->destination_port, p->protocol)));
}

/* Tests the bitmap of VIPs; false means that the address is not a VIP. Nearly all addresses that
 * are looked up are not, and the bitmap takes 4 KB where the cells take 1 MB. */
HF_INLINE bool hf_test_vip_bit(const struct hf_service_table *table,
			       const struct hf_service_query *query)
{
	__u32 at = hf_service_hash(table->seed, query, 0);

	return table->has_vip[at / 64] >> at % 64 & 1;
}

/* Whether the address may be in a prefix of VIPs. Each prefix has a bit for its first address in
 * the bitmap. The cells that mark VIPs are never draining. */
HF_SERVICE_FUNCTION __u32 hf_may_be_in_prefix(const struct hf_service_table *table, __u64 low,
					      __u64 high)
{
	for (__u32 i = 0; table && i < HF_PASSES_MAX && table->passes[i].has_prefixes_from_here;
	     i++) {
		const struct hf_lookup_pass *pass = &table->passes[i];
		const struct hf_service_query first = { .low = low & hf_get_word_pair(pass->mask),
							.high = high &
								hf_get_word_pair(pass->mask + 2) };

		if (!pass->is_draining && hf_test_vip_bit(table, &first))
			return true;
	}
	return false;
}

/* Returns the first address of the widest allowed prefix that contains this address. Each prefix of
 * VIPs also sets the bit for that address, so one test serves for all lengths. */
HF_INLINE struct hf_service_query hf_widest_prefix_of(const __u32 address[4], __u8 family)
{
	return (struct hf_service_query){
		.low = address[0] &
		       hf_prefix_mask(family == 4 ? HF_VIP_PREFIX_MIN_IPV4 : HF_VIP_PREFIX_MIN_IPV6,
				      0)
	};
}

/* A quick test that may give false positives. Returns false only if the address has no service. */
HF_INLINE bool hf_may_be_vip(const struct hf_service_table *table, const __u32 address[4],
			     __u8 family)
{
	const struct hf_service_query query = { hf_get_word_pair(address),
						family == 4 ? 0 : hf_get_word_pair(address + 2), 0,
						0, family };
	const struct hf_service_query widest = hf_widest_prefix_of(address, family);

	return hf_test_vip_bit(table, &query) ||
	       (table->passes[0].has_prefixes_from_here && hf_test_vip_bit(table, &widest) &&
		hf_may_be_in_prefix(table, query.low, query.high));
}

HF_INLINE bool hf_is_vip(const struct hf_service_table *table, const __u32 address[4], __u8 family)
{
	return HF_UNLIKELY(hf_may_be_vip(table, address, family)) &&
	       hf_service_run_all_passes(table, address, family, 0, 0);
}

_Static_assert(HF_SERVICE_CELLS == 1 << 15, "hf_service_hash() gives 15 bits");

#endif
