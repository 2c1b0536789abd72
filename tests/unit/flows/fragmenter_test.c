// SPDX-License-Identifier: BSD-2-Clause
/* Fragments are put together again as a host would, for valid packets and for damaged ones. */
#include <stdlib.h>
#include <string.h>

#include "lbnode/flows/core/fragmenter.h"
#include "lbnode/flows/core/oversize.h"
#include "lib/base/mix.h"
#include "tests/frame.h"
#include "tests/unit/unit.h"

static struct hf_oversized *packet;
static uint32_t received; /* bytes of payload */
static struct hf_held_packet last;

static uint32_t read16(const uint8_t *at)
{
	return at[0] << 8 | at[1];
}

/* Returns its IP header. */
static uint8_t *make_packet(uint32_t l2_length, uint32_t length, uint32_t fits)
{
	const struct iphdr ip = { .version = 4, .ihl = 5, .tot_len = bpf_htons(length), .id = 7 };

	free(packet);
	packet = malloc(sizeof(*packet) + l2_length + length);
	if (!packet)
		abort();
	*packet = (struct hf_oversized){ 3, l2_length + length, l2_length, fits };
	for (uint32_t i = 0; i < packet->length; i++)
		packet->frame[i] = i % 251;
	received = 0;
	return memcpy(packet->frame + l2_length, &ip, sizeof(ip));
}

static void reassemble(void *context, const struct hf_held_packet *fragment)
{
	const uint8_t *was = packet->frame + packet->l2_length,
		      *ip = fragment->frame + packet->l2_length;
	const uint32_t header = (ip[0] & 15) * 4, length = read16(ip + 2) - header;
	const uint32_t more = header + received + length < read16(was + 2) ? 0x2000 : 0;

	(void)context;
	assert_int_equal(fragment->ifindex, packet->ifindex);
	assert_int_equal(fragment->length, packet->l2_length + header + length);
	assert_in_range(header + length, header + 1, packet->max_length);
	assert_int_equal(frame_checksum(ip, header, 0), 0);
	assert_int_equal(read16(ip + 4), read16(was + 4));
	assert_int_equal(received % 8, 0);
	assert_int_equal(read16(ip + 6), (read16(was + 6) + received / 8) | more);
	assert_memory_equal(fragment->frame, packet->frame, packet->l2_length);
	assert_int_equal(memcmp(ip + header, was + header + received, length), 0);
	received += length;
	last = *fragment;
}

static void packets_and_fragments_of_any_size_arrive_whole(void **state)
{
	(void)state;
	for (uint32_t length = 600; length <= 9216; length++) {
		uint8_t *ip = make_packet(14 + length % 3 * 4, length,
					  500 + hf_hash_mix64(length) % (length - 500));

		ip[6] = length % 2 ? 0x21 : 0;
		assert_true(hf_make_fragments(packet, reassemble, NULL));
		assert_int_equal(received, length - 20);
	}
}

static void later_fragments_have_only_copied_options(void **state)
{
	static const uint8_t options[] = { IPOPT_NOOP, IPOPT_RR, 3, 4, IPOPT_RA, 4, 0, 0 };
	static const uint8_t copied[] = { IPOPT_NOOP, IPOPT_NOOP, IPOPT_NOOP, IPOPT_NOOP,
					  IPOPT_RA,   4,	  0,	      0 };
	uint8_t *ip = make_packet(14, 1500, 1480);

	(void)state;
	ip[0] = 0x47;
	memcpy(ip + 20, options, sizeof(options));
	assert_true(hf_make_fragments(packet, reassemble, NULL));
	assert_memory_equal(last.frame + 34, copied, sizeof(copied));
}

static void dont_fragment_is_heeded(void **state)
{
	(void)state;
	make_packet(14, 1500, 1480)[6] = 0x40;
	assert_false(hf_make_fragments(packet, reassemble, NULL));
}

static void damaged_packets_arrive_whole_or_not_at_all(void **state)
{
	(void)state;
	for (uint64_t seed = 1; seed <= 50000; seed++) {
		const uint32_t length = 20 + hf_hash_mix64(seed) % 1500;
		uint8_t *ip = make_packet(14, length, hf_hash_mix64(~seed) % 1500);
		bool is_valid;

		ip[0] = 0x40 + seed % 16;
		for (uint64_t i = 0, r = seed; i < 6; i++) {
			r = hf_hash_mix64(r + 1);
			ip[r % 60 % length] = r >> 32;
		}
		is_valid = hf_make_fragments(packet, reassemble, NULL);
		assert_int_equal(received, is_valid ? read16(ip + 2) - (ip[0] & 15) * 4 : 0);
	}
}

static void only_lasting_oversize_is_reported(void **state)
{
	struct hf_oversize o = { 0 };

	(void)state;
	for (uint32_t sender = 1; sender <= 50; sender++)
		hf_oversize_record(&o, sender, 1500, HF_MS(1000));
	for (int64_t second = 1; second <= HF_OVERSIZE_THRESHOLD; second++) {
		assert_int_equal(hf_oversize_persistent_length(&o, HF_MS(second * 1000)), 0);
		hf_oversize_record(&o, 99, 1501 - second, HF_MS(second * 1000));
	}
	assert_int_equal(hf_oversize_persistent_length(&o, HF_MS(60000)), 1500);
	assert_int_equal(hf_oversize_persistent_length(&o, HF_MS(70000)), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(packets_and_fragments_of_any_size_arrive_whole),
		cmocka_unit_test(later_fragments_have_only_copied_options),
		cmocka_unit_test(dont_fragment_is_heeded),
		cmocka_unit_test(damaged_packets_arrive_whole_or_not_at_all),
		cmocka_unit_test(only_lasting_oversize_is_reported),
	};

	return cmocka_run_group_tests_name("fragmenter", tests, NULL, NULL);
}
