// SPDX-License-Identifier: BSD-2-Clause
/* Fragments an IPv4 packet that does not fit its tunnel, as a router does (RFC 791 section 3.2). */
#include "lbnode/flows/core/fragmenter.h"

#include <stdint.h>
#include <string.h>
#include <sys/param.h>

#include "lib/packet/checksum.h"
#include "lib/packet/parse.h"

#define MORE_FRAGMENTS 0x2000
#define OFFSET_UNIT    8 /* bytes per unit of a fragment offset */

#define HEADER_MAX 60
/* Each fragment leaves space for this many bytes, in case it must be passed to another node. A
 * tunnel between nodes has a longer header (the envelope) than a tunnel to a backend has. */
#define ENVELOPE_BYTES 72
/* The minimum payload that a fragment must be able to carry. Splitting evenly may halve it, and the
 * first fragment must still hold the longest TCP header. */
#define PAYLOAD_MIN 128

union header {
	struct iphdr ip;
	__u8 byte[HEADER_MAX];
	__u16 word[HEADER_MAX / 2];
};

/* Overwrites with NOPs the IP options that belong only in the first fragment: those without the
 * "copied" flag. */
static void blank_uncopied_options(union header *h)
{
	const uint32_t end = h->ip.ihl * 4;
	uint32_t at = sizeof(h->ip);

	while (at + 1 < end && h->byte[at] != IPOPT_END) {
		const uint32_t length = h->byte[at] == IPOPT_NOOP ? 1 : h->byte[at + 1];

		if (!length || at + length > end)
			return;
		if (!IPOPT_COPIED(h->byte[at]))
			memset(h->byte + at, IPOPT_NOOP, length);
		at += length;
	}
}

/* Makes the fragment that has `length` bytes of the packet's payload, from `offset` on. */
static void write_fragment(struct hf_held_packet *to, const struct hf_oversized *from,
			   union header h, uint32_t offset, uint32_t length)
{
	const uint32_t header = h.ip.ihl * 4, payload_at = from->l2_length + header;
	const bool is_last = header + offset + length == bpf_ntohs(h.ip.tot_len);
	uint64_t sum = 0;

	if (offset)
		blank_uncopied_options(&h);
	h.ip.frag_off = bpf_htons((bpf_ntohs(h.ip.frag_off) + offset / OFFSET_UNIT) |
				  (is_last ? 0 : MORE_FRAGMENTS));
	h.ip.tot_len = bpf_htons(header + length);
	h.ip.check = 0;
	for (uint32_t i = 0; i < header / 2; i++)
		sum += h.word[i];
	h.ip.check = hf_checksum_fold(sum);

	memcpy(to->frame, from->frame, from->l2_length);
	memcpy(to->frame + from->l2_length, &h, header);
	memcpy(to->frame + payload_at, from->frame + payload_at + offset, length);
	to->length = payload_at + length;
}

/* Copies and validates the IP header. Returns the length of the payload, or 0 if the packet can't
 * be fragmented. */
static uint32_t read_header(const struct hf_oversized *p, union header *h)
{
	uint32_t header, total, frag_off;

	if (p->l2_length > HF_L2_LENGTH_MAX || p->length < p->l2_length + sizeof(h->ip))
		return 0;
	memcpy(h, p->frame + p->l2_length, MIN(sizeof(*h), p->length - p->l2_length));
	header = h->ip.ihl * 4;
	total = bpf_ntohs(h->ip.tot_len);
	frag_off = bpf_ntohs(h->ip.frag_off);
	if (h->ip.version != 4 || header < sizeof(h->ip) || total < header ||
	    p->l2_length + total > p->length || frag_off & HF_IPV4_DF ||
	    (frag_off & HF_IPV4_OFFSET) * OFFSET_UNIT + total > UINT16_MAX)
		return 0;
	return total - header;
}

/* Calls emit() for each fragment, in order. Returns false if the packet can't be fragmented.
 * `max_length` is the largest packet that fits the tunnel. */
bool hf_make_fragments(const struct hf_oversized *p,
		       void (*emit)(void *context, const struct hf_held_packet *fragment),
		       void *context)
{
	struct hf_held_packet fragment = { .ifindex = p->ifindex };
	union header h;
	const uint32_t payload = read_header(p, &h);
	uint32_t max_payload, fragment_payload;

	if (!payload || p->max_length < ENVELOPE_BYTES + HEADER_MAX + PAYLOAD_MIN)
		return false;
	max_payload = MIN(p->max_length - ENVELOPE_BYTES, HF_HELD_BYTES_MAX - p->l2_length) -
		      h.ip.ihl * 4;
	/* Use as few fragments as possible, but of equal size, because some firewalls drop tiny
	 * ones. howmany() divides and rounds up. */
	fragment_payload =
		roundup(howmany(payload, howmany(payload, max_payload - max_payload % OFFSET_UNIT)),
			OFFSET_UNIT);
	for (uint32_t offset = 0; offset < payload; offset += fragment_payload) {
		write_fragment(&fragment, p, h, offset, MIN(fragment_payload, payload - offset));
		emit(context, &fragment);
	}
	return true;
}
