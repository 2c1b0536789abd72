// SPDX-License-Identifier: BSD-2-Clause
#include "lib/net/neighbour_frame.h"

#include <arpa/inet.h>
#include <net/ethernet.h>
#include <netinet/icmp6.h>
#include <netinet/if_ether.h>
#include <netinet/ip6.h>
#include <string.h>

#include "lib/packet/checksum.h"

struct arp_frame {
	struct ether_header ethernet;
	struct ether_arp arp;
} __attribute__((packed));

/* An IPv6 neighbour solicitation or advertisement. Both have this layout, and differ only in their
 * type, flags and options. */
struct discovery_frame {
	struct ether_header ethernet;
	struct ip6_hdr ip;
	struct nd_neighbor_advert message;
	struct nd_opt_hdr option; /* in an announcement: its sender's MAC address */
	uint8_t mac[6];
} __attribute__((packed));

_Static_assert(sizeof(struct discovery_frame) == HF_NEIGHBOUR_FRAME_MAX, "the longest frame");

/* PREEMPT and RELEASE mark our own kinds of probe, in a neighbour solicitation's reserved field. */
#define PREEMPT	    htonl(1)
#define RELEASE	    htonl(2)
#define OPTION_SIZE (sizeof(struct nd_opt_hdr) + 6)

/* An ARP probe with this target MAC address means that its sender releases the IP address. If the
 * target MAC address is the sender's own, the sender asks to preempt it. */
static const uint8_t release_mac[6] = { 2, 'h', 'f', 0, 0, 2 };

static size_t write_arp(uint8_t *frame, enum hf_neighbour_kind kind,
			const struct hf_address *address, const uint8_t mac[6])
{
	struct arp_frame f = {
		.ethernet.ether_type = htons(ETHERTYPE_ARP),
		.arp.ea_hdr = { .ar_hrd = htons(ARPHRD_ETHER),
				.ar_pro = htons(ETHERTYPE_IP),
				.ar_hln = 6,
				.ar_pln = 4,
				.ar_op = htons(ARPOP_REQUEST) },
	};

	memset(f.ethernet.ether_dhost, 0xff, 6);
	memcpy(f.ethernet.ether_shost, mac, 6);
	memcpy(f.arp.arp_sha, mac, 6);
	memcpy(f.arp.arp_tpa, address->word, 4);
	if (kind == HF_NEIGHBOUR_CLAIM)
		memcpy(f.arp.arp_spa, address->word, 4);
	if (kind == HF_NEIGHBOUR_PREEMPT || kind == HF_NEIGHBOUR_RELEASE)
		memcpy(f.arp.arp_tha, kind == HF_NEIGHBOUR_PREEMPT ? mac : release_mac, 6);
	memcpy(frame, &f, sizeof(f));
	return sizeof(f);
}

/* ICMPv6's checksum covers the addresses, the length and the protocol, too (RFC 8200, 8.1). */
static uint16_t icmp6_checksum(const struct discovery_frame *f, uint32_t length)
{
	const uint8_t *parts[] = { (const uint8_t *)&f->ip.ip6_src, (const uint8_t *)&f->message };
	const uint32_t sizes[] = { 32, length };
	uint64_t sum = htons((uint16_t)length) + (uint64_t)htons(IPPROTO_ICMPV6);

	for (int i = 0; i < 2; i++)
		for (uint32_t at = 0; at < sizes[i]; at += 2) {
			uint16_t word;

			memcpy(&word, parts[i] + at, sizeof(word));
			sum += word;
		}
	return hf_checksum_fold(sum);
}

void hf_neighbour_solicited_group(const struct hf_address *address, uint8_t group[16])
{
	static const uint8_t solicited[13] = { 0xff, 2, [11] = 1, [12] = 0xff };

	memcpy(group, solicited, sizeof(solicited));
	memcpy(group + 13, (const uint8_t *)address->word + 13, 3);
}

static void write_solicitation(struct discovery_frame *f, const struct hf_address *address,
			       enum hf_neighbour_kind kind)
{
	hf_neighbour_solicited_group(address, f->ip.ip6_dst.s6_addr);
	f->message.nd_na_type = ND_NEIGHBOR_SOLICIT;
	if (kind != HF_NEIGHBOUR_PROBE)
		f->message.nd_na_flags_reserved = kind == HF_NEIGHBOUR_PREEMPT ? PREEMPT : RELEASE;
}

static void write_advertisement(struct discovery_frame *f, const struct hf_address *address,
				const uint8_t mac[6])
{
	static const uint8_t all_nodes[16] = { 0xff, 2, [15] = 1 };

	memcpy(&f->ip.ip6_src, address->word, 16);
	memcpy(&f->ip.ip6_dst, all_nodes, 16);
	f->message.nd_na_type = ND_NEIGHBOR_ADVERT;
	f->message.nd_na_flags_reserved = ND_NA_FLAG_OVERRIDE;
	f->option = (struct nd_opt_hdr){ ND_OPT_TARGET_LINKADDR, 1 };
	memcpy(f->mac, mac, 6);
}

static size_t write_discovery(uint8_t *frame, enum hf_neighbour_kind kind,
			      const struct hf_address *address, const uint8_t mac[6])
{
	struct discovery_frame f = { .ethernet.ether_type = htons(ETHERTYPE_IPV6) };
	size_t length = sizeof(f.message) + (kind == HF_NEIGHBOUR_CLAIM ? OPTION_SIZE : 0);

	f.ip.ip6_vfc = 6 << 4;
	f.ip.ip6_plen = htons((uint16_t)length);
	f.ip.ip6_nxt = IPPROTO_ICMPV6;
	f.ip.ip6_hlim = 255; /* proves to the receiver that no router has forwarded the frame */
	memcpy(&f.message.nd_na_target, address->word, 16);
	if (kind == HF_NEIGHBOUR_CLAIM)
		write_advertisement(&f, address, mac);
	else
		write_solicitation(&f, address, kind);
	f.message.nd_na_cksum = icmp6_checksum(&f, (uint32_t)length);
	/* The IPv6 multicast MAC address (RFC 2464, section 7). */
	f.ethernet.ether_dhost[0] = f.ethernet.ether_dhost[1] = 0x33;
	memcpy(f.ethernet.ether_dhost + 2, f.ip.ip6_dst.s6_addr + 12, 4);
	memcpy(f.ethernet.ether_shost, mac, 6);
	length += sizeof(f.ethernet) + sizeof(f.ip);
	memcpy(frame, &f, length);
	return length;
}

size_t hf_neighbour_write(uint8_t frame[HF_NEIGHBOUR_FRAME_MAX], enum hf_neighbour_kind kind,
			  const struct hf_address *address, const uint8_t mac[6])
{
	return address->family == 4 ? write_arp(frame, kind, address, mac)
				    : write_discovery(frame, kind, address, mac);
}

size_t hf_neighbour_write_request(uint8_t frame[HF_NEIGHBOUR_FRAME_MAX],
				  const struct hf_address *address, const struct hf_address *own,
				  const uint8_t mac[6], const uint8_t *to)
{
	struct discovery_frame *f = (struct discovery_frame *)frame;
	const size_t length = hf_neighbour_write(frame, HF_NEIGHBOUR_PROBE, address, mac);

	if (to)
		memcpy(frame, to, 6);
	if (address->family == 4) {
		memcpy(((struct arp_frame *)frame)->arp.arp_spa, own->word, 4);
		return length;
	}
	memcpy(&f->ip.ip6_src, own->word, 16);
	f->ip.ip6_plen = htons(sizeof(f->message) + OPTION_SIZE);
	f->option = (struct nd_opt_hdr){ ND_OPT_SOURCE_LINKADDR, 1 };
	memcpy(f->mac, mac, 6);
	f->message.nd_na_cksum = 0;
	f->message.nd_na_cksum = icmp6_checksum(f, sizeof(f->message) + OPTION_SIZE);
	return sizeof(*f);
}

/* Builds an unsolicited neighbour advertisement, which has the right Ethernet and IPv6 headers, and
 * turns it into an echo request. The rest of the advertisement becomes the echo's payload. */
size_t hf_neighbour_write_ping(uint8_t frame[HF_NEIGHBOUR_FRAME_MAX], const struct hf_address *own,
			       const uint8_t mac[6])
{
	struct discovery_frame *f = (struct discovery_frame *)frame;
	const size_t length = write_discovery(frame, HF_NEIGHBOUR_CLAIM, own, mac);

	f->message.nd_na_hdr = (struct icmp6_hdr){ .icmp6_type = ICMP6_ECHO_REQUEST };
	f->message.nd_na_hdr.icmp6_id = htons(HF_NEIGHBOUR_PING_ID);
	f->message.nd_na_cksum = icmp6_checksum(f, sizeof(f->message) + OPTION_SIZE);
	return length;
}

static enum hf_neighbour_kind read_arp(const struct arp_frame *f, struct hf_address *address,
				       uint8_t mac[6])
{
	static const uint8_t nobody[6];
	bool is_claim = memcmp(f->arp.arp_spa, nobody, 4) != 0;

	*address = (struct hf_address){ .family = 4 };
	memcpy(address->word, is_claim ? f->arp.arp_spa : f->arp.arp_tpa, 4);
	memcpy(mac, f->arp.arp_sha, 6);
	if (is_claim)
		return HF_NEIGHBOUR_CLAIM;
	if (memcmp(f->arp.arp_tha, release_mac, 6) == 0)
		return HF_NEIGHBOUR_RELEASE;
	return memcmp(f->arp.arp_tha, mac, 6) == 0 ? HF_NEIGHBOUR_PREEMPT : HF_NEIGHBOUR_PROBE;
}

/* Whether the frame is a reply to our ping. Its link-local source proves that it comes from this
 * segment, since routers don't forward such packets. */
static bool answers_ping(const struct discovery_frame *f)
{
	const struct in6_addr source = f->ip.ip6_src;

	return f->message.nd_na_type == ICMP6_ECHO_REPLY && IN6_IS_ADDR_LINKLOCAL(&source) &&
	       f->message.nd_na_hdr.icmp6_id == htons(HF_NEIGHBOUR_PING_ID);
}

static enum hf_neighbour_kind read_discovery(const struct discovery_frame *f,
					     struct hf_address *address, uint8_t mac[6])
{
	if (f->ip.ip6_nxt != IPPROTO_ICMPV6 || (f->ip.ip6_hlim != 255 && !answers_ping(f)))
		return HF_NEIGHBOUR_OTHER;
	*address = (struct hf_address){ .family = 6 };
	memcpy(mac, f->ethernet.ether_shost, 6);
	if (answers_ping(f)) {
		memcpy(address->word, &f->ip.ip6_src, 16);
		return HF_NEIGHBOUR_CLAIM;
	}
	memcpy(address->word, &f->message.nd_na_target, 16);
	if (f->message.nd_na_type == ND_NEIGHBOR_ADVERT)
		return HF_NEIGHBOUR_CLAIM;
	if (f->message.nd_na_type != ND_NEIGHBOR_SOLICIT ||
	    memcmp(&f->ip.ip6_src, &in6addr_any, sizeof(in6addr_any)) != 0)
		return HF_NEIGHBOUR_OTHER;
	if (f->message.nd_na_flags_reserved == RELEASE)
		return HF_NEIGHBOUR_RELEASE;
	return f->message.nd_na_flags_reserved == PREEMPT ? HF_NEIGHBOUR_PREEMPT
							  : HF_NEIGHBOUR_PROBE;
}

enum hf_neighbour_kind hf_neighbour_read(const uint8_t *frame, size_t length,
					 struct hf_address *address, uint8_t mac[6])
{
	const struct discovery_frame *discovery = (const struct discovery_frame *)frame;
	const struct arp_frame *arp = (const struct arp_frame *)frame;

	if (length >= sizeof(*arp) && arp->ethernet.ether_type == htons(ETHERTYPE_ARP))
		return read_arp(arp, address, mac);
	if (length >= sizeof(*discovery) - OPTION_SIZE &&
	    discovery->ethernet.ether_type == htons(ETHERTYPE_IPV6))
		return read_discovery(discovery, address, mac);
	return HF_NEIGHBOUR_OTHER;
}

bool hf_neighbour_is_request(const uint8_t *frame, size_t length, struct hf_address *address)
{
	const struct discovery_frame *d = (const struct discovery_frame *)frame;
	const struct arp_frame *a = (const struct arp_frame *)frame;

	if (length >= sizeof(*a) && a->ethernet.ether_type == htons(ETHERTYPE_ARP)) {
		*address = (struct hf_address){ .family = 4 };
		memcpy(address->word, a->arp.arp_tpa, 4);
		return a->arp.arp_op == htons(ARPOP_REQUEST) &&
		       memcmp(a->arp.arp_spa, a->arp.arp_tpa, 4) != 0;
	}
	if (length < sizeof(*d) - OPTION_SIZE || d->ethernet.ether_type != htons(ETHERTYPE_IPV6))
		return false;
	*address = (struct hf_address){ .family = 6 };
	memcpy(address->word, &d->message.nd_na_target, 16);
	return d->ip.ip6_nxt == IPPROTO_ICMPV6 && d->ip.ip6_hlim == 255 &&
	       d->message.nd_na_type == ND_NEIGHBOR_SOLICIT;
}

static void address_arp_answer(struct arp_frame *f, const struct arp_frame *request)
{
	f->arp.arp_op = htons(ARPOP_REPLY);
	memcpy(f->ethernet.ether_dhost, request->arp.arp_sha, 6);
	memcpy(f->arp.arp_tha, request->arp.arp_sha, 6);
	memcpy(f->arp.arp_tpa, request->arp.arp_spa, 4);
}

/* A solicitation without a source is answered to all hosts (RFC 4861, section 7.2.4). */
static void address_advertisement(struct discovery_frame *f, const struct discovery_frame *request)
{
	if (memcmp(&request->ip.ip6_src, &in6addr_any, sizeof(in6addr_any)) == 0)
		return;
	memcpy(f->ethernet.ether_dhost, request->ethernet.ether_shost, 6);
	memcpy(&f->ip.ip6_dst, &request->ip.ip6_src, 16);
	f->message.nd_na_flags_reserved |= ND_NA_FLAG_SOLICITED;
	f->message.nd_na_cksum = 0;
	f->message.nd_na_cksum = icmp6_checksum(f, sizeof(f->message) + OPTION_SIZE);
}

size_t hf_neighbour_write_answer(uint8_t frame[HF_NEIGHBOUR_FRAME_MAX], const uint8_t *request,
				 const struct hf_address *address, const uint8_t mac[6])
{
	const size_t length = hf_neighbour_write(frame, HF_NEIGHBOUR_CLAIM, address, mac);

	if (address->family == 4)
		address_arp_answer((struct arp_frame *)frame, (const struct arp_frame *)request);
	else
		address_advertisement((struct discovery_frame *)frame,
				      (const struct discovery_frame *)request);
	return length;
}
