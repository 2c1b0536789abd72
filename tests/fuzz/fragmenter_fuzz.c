// SPDX-License-Identifier: BSD-2-Clause
/* Two bytes with the size that fits, and an IPv4 packet. Its fragments are split once more, as at a
 * second node, and reassembled as by RFC 791 section 3.2. The result must be the packet. */
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/flows/core/fragmenter.h"
#include "lib/packet/parse.h"

#define MORE_FRAGMENTS 0x2000
#define SECOND_FITS    300

struct reassembly {
	const uint8_t *original; /* its IP header */
	uint32_t fits;
	uint8_t payload[UINT16_MAX];
	bool has_byte[UINT16_MAX];
	uint32_t end; /* 0: no fragment has said that it is the last one */
};

static void require(bool holds)
{
	if (!holds)
		abort();
}

static uint32_t read16(const uint8_t *at)
{
	return at[0] << 8 | at[1];
}

static uint32_t header_length(const uint8_t *ip)
{
	return (ip[0] & 15) * 4;
}

static uint32_t payload_offset(const uint8_t *ip)
{
	return (read16(ip + 6) & HF_IPV4_OFFSET) * 8;
}

static uint32_t payload_length(const uint8_t *ip)
{
	return read16(ip + 2) - header_length(ip);
}

static void check_header(const uint8_t *ip, const uint8_t *original)
{
	uint32_t sum = 0;

	for (uint32_t i = 0; i < header_length(ip); i += 2)
		sum += read16(ip + i);
	require(sum % 0xffff == 0);
	/* All but the length, the offset, the checksum and the options. */
	require(!memcmp(ip, original, 2) && !memcmp(ip + 4, original + 4, 2) &&
		!memcmp(ip + 8, original + 8, 2) && !memcmp(ip + 12, original + 12, 8));
	if (payload_offset(ip) == payload_offset(original))
		require(!memcmp(ip + 20, original + 20, header_length(ip) - 20));
}

static void reassemble(void *context, const struct hf_held_packet *fragment)
{
	const uint8_t *ip = fragment->frame + ETH_HLEN;
	const uint32_t offset = payload_offset(ip), length = payload_length(ip);
	struct reassembly *r = context;

	check_header(ip, r->original);
	require(fragment->length == ETH_HLEN + read16(ip + 2) && read16(ip + 2) <= SECOND_FITS);
	require(length && offset + length <= UINT16_MAX);
	for (uint32_t i = 0; i < length; i++) {
		require(!r->has_byte[offset + i]);
		r->has_byte[offset + i] = true;
		r->payload[offset + i] = ip[header_length(ip) + i];
	}
	if (!(read16(ip + 6) & MORE_FRAGMENTS)) {
		require(!r->end);
		r->end = offset + length;
	}
}

/* The packet gets memory of its exact size, so that any read beyond it is noticed. */
static bool split(const uint8_t *ip, uint32_t length, uint16_t fits,
		  void (*take)(void *context, const struct hf_held_packet *fragment), void *context)
{
	struct hf_oversized *packet = calloc(1, sizeof(*packet) + ETH_HLEN + length);
	bool is_valid;

	require(packet);
	*packet = (struct hf_oversized){ 1, ETH_HLEN + length, ETH_HLEN, fits };
	memcpy(packet->frame + ETH_HLEN, ip, length);
	is_valid = hf_make_fragments(packet, take, context);
	free(packet);
	return is_valid;
}

static void split_again(void *context, const struct hf_held_packet *fragment)
{
	const uint32_t length = fragment->length - ETH_HLEN;
	const struct reassembly *r = context;

	require(length <= r->fits && fragment->length <= sizeof(fragment->frame));
	require(split(fragment->frame + ETH_HLEN, length, SECOND_FITS, reassemble, context));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static struct reassembly r;
	const uint8_t *ip = data + 2;
	uint32_t offset, length;

	if (size < 2)
		return 0;
	memset(&r, 0, sizeof(r));
	r.original = ip;
	r.fits = read16(data);
	if (!split(ip, size - 2, r.fits, split_again, &r)) {
		require(!memchr(r.has_byte, true, sizeof(r.has_byte)));
		return 0;
	}
	offset = payload_offset(ip);
	length = payload_length(ip);
	require(!(read16(ip + 6) & HF_IPV4_DF));
	require(!memchr(r.has_byte + offset, false, length));
	require(!memchr(r.has_byte, true, offset));
	require(!memchr(r.has_byte + offset + length, true, UINT16_MAX - offset - length));
	require(!memcmp(r.payload + offset, ip + header_length(ip), length));
	require(r.end == (read16(ip + 6) & MORE_FRAGMENTS ? 0 : offset + length));
	return 0;
}
