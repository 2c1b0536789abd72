/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * The service look-up, for both BPF and user space: finds the service for a packet's destination.
 * Services may overlap, and the most specific one wins: an address before a prefix, a longer prefix
 * before a shorter one; then a port before a range, and a narrower range before a wider one; then
 * one protocol before all protocols. A draining service, which has left the configuration, is found
 * only if there is no other one.
 *
 * All services are cells of one hash table with linear probing. A packet may need several look-ups
 * in it, which are called passes. The first pass uses the whole destination address. table->passes
 * lists the extra ones: one for each prefix length in use, which masks the address first, and then
 * those for draining services. A cell's key includes the id of the pass that is to find it:
 *
 *	0                        the cell is empty
 *	4 or 6                   the first pass, for that address family
 *	HF_FIRST_EXTRA_PASS + i  table->passes[i]
 *
 * The table also answers whether an address is a VIP at all. For that, each VIP or prefix of VIPs
 * has a marker cell with protocol 0 and port 0, and a bit in the bitmap table->has_vip.
 *
 * The entry points are hf_service_find() and hf_is_vip(). The hot path, which forwards ordinary TCP
 * and UDP packets, calls the cheapest steps itself: hf_service_in_first_cell(), hf_may_be_vip(),
 * and then hf_service_find_tcp_udp().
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

/* Returns the index of the first cell to probe. `port` is 0 for services on a range of ports, and
 * for marker cells. This is multiplicative hashing (Knuth, TAOCP 6.4), with odd constants from the
 * fractions of primes' square roots. It need not be secure: the operator chooses the keys, and an
 * attacker can at worst cause HF_SERVICE_PROBES probes. */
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

	/* A port below `first` wraps around, so one comparison tests both ends. */
	return (__u16)(bpf_ntohs(port) - first) <= (__u16)(bpf_ntohs(s->last_port) - first);
}

/* Returns the service that has exactly this one port, or NULL. */
HF_INLINE const struct hf_service *hf_service_on_port(const struct hf_service_table *table,
						      const struct hf_service_query *query)
{
	/* s->ports holds a cell's first and last port in one word. The multiplication puts the
	 * wanted port into both halves. */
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

/* Whether a cell with the wildcard protocol HF_OTHER_PROTOCOLS matches this protocol. TCP and UDP
 * have cells of their own. ICMP is excluded because the node answers pings itself, and IPIP because
 * nobody may send tunnel packets to a VIP. */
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

/* Runs one pass: looks for a service on the single port, then on a range of ports, then for all
 * protocols. `low` and `high` are the halves of the address. A BPF function has at most five
 * arguments, so `packed_key` holds the port (bits 0 to 15), the protocol (16 to 23) and the pass id
 * (24 to 31). Returns the cell's index + 1, or 0 if there is no match. */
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

/* Runs the extra passes of the address's family, until one finds a service. The top byte of
 * `packed_key` is that family. Returns the same as hf_service_run_pass(). */
HF_SERVICE_FUNCTION __u32 hf_service_run_extra_passes(const struct hf_service_table *table,
						      __u64 low, __u64 high, __u32 packed_key)
{
	__u32 found = 0;

	if (!table)
		return 0;
	for (__u32 i = 0; !found && i < HF_PASSES_MAX; i++) {
		const struct hf_lookup_pass *pass = &table->passes[i];

		/* Family 0 ends the list. */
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

/* Returns the `packed_key` for the first pass, whose id is the address family. */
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

/* Returns the most specific service for this address, port and protocol, or NULL. Runs the first
 * pass, and then the extra ones. */
HF_INLINE const struct hf_service *
hf_service_find_by_destination(const struct hf_service_table *table, const __u32 address[4],
			       __u8 family, __be16 port, __u8 protocol)
{
	__u32 packed_key = hf_pack_service_key(family, port, protocol);
	__u32 found = hf_service_run_pass(table, hf_get_word_pair(address),
					  hf_get_word_pair(address + 2), packed_key);

	if (!found)
		found = hf_service_run_extra_passes(table, hf_get_word_pair(address),
						    hf_get_word_pair(address + 2), packed_key);
	return hf_service_from_result(table, found);
}

/* A shortcut that checks only the first cell of the first pass. That finds most services: those on
 * one port of one address, unless their hash has collided. NULL means that the complete look-up is
 * needed. */
HF_INLINE const struct hf_service *hf_service_in_first_cell(const struct hf_service_table *table,
							    const struct hf_packet *p)
{
	const struct hf_service_query query = { hf_get_word_pair(p->destination),
						hf_get_word_pair(p->destination + 2),
						p->destination_port, p->protocol, p->family };
	const struct hf_service *s = &table->cell[hf_service_hash(table->seed, &query, query.port)];

	HF_OPAQUE(s);
	/* The cell's first and last port, which share one word, must both be the wanted port. */
	return HF_LIKELY(s->ports == query.port * 0x10001U && hf_service_matches(s, &query)) ? s
											     : NULL;
}

/* Returns the service of a packet of any protocol, or NULL. For protocols other than TCP and UDP,
 * the packet's ports are 0. */
HF_INLINE const struct hf_service *hf_service_find(const struct hf_service_table *table,
						   const struct hf_packet *p)
{
	/* Protocol 0 would match a VIP's marker cell, which is not a service. */
	if (!p->protocol)
		return NULL;
	return hf_service_in_first_cell(table, p)
		       ?: hf_service_find_by_destination(table, p->destination, p->family,
							 p->destination_port, p->protocol);
}

/* Like hf_service_find(), but only for TCP and UDP. The first pass is inlined, which saves the hot
 * path a function call. */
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

/* Tests the address's bit in the bitmap of VIPs; false means that it is not a VIP. Nearly all
 * addresses that are tested are not VIPs, and the bitmap's 4 KB stay in the CPU cache, unlike the
 * cells' 1 MB. */
HF_INLINE bool hf_test_vip_bit(const struct hf_service_table *table,
			       const struct hf_service_query *query)
{
	__u32 at = hf_service_hash(table->seed, query, 0);

	return table->has_vip[at / 64] >> at % 64 & 1;
}

/* Whether the address may be in a prefix of VIPs. A prefix sets the bit of its first address, so
 * each prefix length in use needs one test. Passes for draining services are skipped, since marker
 * cells never belong to those. */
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

/* The configuration allows no prefix of VIPs wider than /16, or /32 for IPv6. Returns the first
 * address of the block of that size around `address`. Each prefix of VIPs also sets the bit of its
 * block, so one test rules out prefixes of all lengths. */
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

	/* Test the address itself and then, if the table has any prefixes of VIPs, its block and
	 * each prefix length. */
	return hf_test_vip_bit(table, &query) ||
	       (table->passes[0].has_prefixes_from_here && hf_test_vip_bit(table, &widest) &&
		hf_may_be_in_prefix(table, query.low, query.high));
}

/* Returns the most specific marker cell for the address, or NULL if it is not a VIP. */
HF_INLINE const struct hf_service *hf_find_marker(const struct hf_service_table *table,
						  const __u32 address[4], __u8 family)
{
	return HF_UNLIKELY(hf_may_be_vip(table, address, family))
		       ? hf_service_find_by_destination(table, address, family, 0, 0)
		       : NULL;
}

HF_INLINE bool hf_is_vip(const struct hf_service_table *table, const __u32 address[4], __u8 family)
{
	return hf_find_marker(table, address, family);
}

_Static_assert(HF_SERVICE_CELLS == 1 << 15, "hf_service_hash() gives 15 bits");

#endif
