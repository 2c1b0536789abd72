// SPDX-License-Identifier: BSD-2-Clause
/* Cookies, the backend's half, through its real programs: timestamps that it sends get a constant,
 * and it is taken from their echoes. Checksums must already be as frame_finish() makes them. */
#include <linux/pkt_cls.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "lib/packet/cookie.h"
#include "tests/packet/host.h"
#include "tests/unit/unit.h"

#define CONSTANT 0xfffffff0 /* what is added goes beyond 32 bits with most hashes */
#define MINUTE	 60000

static const struct hf_host_cookie cookie = { .key = { 1, 2 }, .constant = CONSTANT, .bits = 10 };

static int begin(void **state)
{
	host_cookie = cookie;
	return host_begin(state);
}

static uint32_t clock_now(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

/* The hash of the connection of host_client_packet(). */
static uint32_t hash_of(int family)
{
	struct frame f;
	struct hf_packet p;

	host_client_packet(&f, family, HF_TCP_ACK);
	frame_read(&f, &p);
	return hf_cookie_hash(&p, (struct hf_sip_key){ 1, 2 });
}

static void put_word(uint8_t *at, uint32_t word)
{
	for (int i = 0; i < 4; i++)
		at[i] = word >> (24 - 8 * i);
}

static uint32_t get_word(const uint8_t *at)
{
	return (uint32_t)at[0] << 24 | at[1] << 16 | at[2] << 8 | at[3];
}

/* A segment with timestamps behind so many NOPs; `timestamps` false: with NOPs alone. */
static void segment(struct frame *f, int family, bool from_vip, uint8_t flags, int nops,
		    bool timestamps, uint32_t value, uint32_t echo)
{
	const char *vip = family == 4 ? VIP4 : VIP6, *client = family == 4 ? CLIENT4 : CLIENT6;
	uint8_t options[20] = { 0 };

	memset(options, 1, sizeof(options));
	if (timestamps) {
		options[nops] = 8;
		options[nops + 1] = 10;
		put_word(options + nops + 2, value);
		put_word(options + nops + 6, echo);
	}
	frame_ethernet(f);
	if (family == 4)
		frame_ipv4(f, from_vip ? vip : client, from_vip ? client : vip);
	else
		frame_ipv6(f, from_vip ? vip : client, from_vip ? client : vip);
	frame_tcp(f, from_vip ? 80 : 1234, from_vip ? 1234 : 80, flags);
	f->bytes[f->l4 + 12] = 0xa0;
	frame_append(f, options, sizeof(options));
	frame_payload(f, 33);
	frame_finish(f);
}

/* What the client gets, in the place of `f`. */
static void send_out(struct frame *f)
{
	assert_int_equal(host_run(bpf_program__fd(host_programs->progs.holdfast_out), f),
			 (uint32_t)TC_ACT_UNSPEC);
	assert_int_equal(host_out_length, f->length);
}

static void outgoing_timestamps_have_it(void **state)
{
	struct frame f;

	(void)state;
	for (int family = 4; family <= 6; family += 2)
		for (int nops = 0; nops <= 10; nops++)
			for (int syn = 0; syn <= 1; syn++) {
				uint32_t now = clock_now();
				uint64_t before = host_counter(HF_HOST_COOKIES);

				segment(&f, family, true, HF_TCP_ACK | (syn ? HF_TCP_SYN : 0), nops,
					true, now, 77);
				send_out(&f);
				put_word(f.bytes + f.l4 + 22 + nops,
					 now + CONSTANT + hash_of(family));
				frame_finish(&f);
				assert_memory_equal(host_out, f.bytes, f.length);
				assert_int_equal(host_counter(HF_HOST_COOKIES), before + 1);
			}
}

static void stays(struct frame *f)
{
	send_out(f);
	assert_memory_equal(host_out, f->bytes, f->length);
}

static void others_are_left_alone(void **state)
{
	struct frame f;

	(void)state;
	segment(&f, 4, true, HF_TCP_ACK, 2, false, 0, 0);
	stays(&f);
	/* With an offset of the kernel's, as by tcp_timestamps=1. */
	segment(&f, 4, true, HF_TCP_ACK, 2, true, clock_now() + 0x12345678, 77);
	stays(&f);
	/* Not from a VIP. */
	segment(&f, 4, false, HF_TCP_ACK, 2, true, clock_now(), 77);
	stays(&f);
	frame_flow(&f, IPPROTO_UDP, VIP4, 53, CLIENT4, 1234, 0, 100);
	stays(&f);
}

/* What the host gets, in the place of what was in the tunnel or came by none. */
static void take_in(const struct frame *inner, bool in_tunnel)
{
	struct frame f;

	if (in_tunnel)
		host_ipip(&f, inner, NODE4, BACKEND4);
	assert_int_equal(host_inward(in_tunnel ? &f : inner), XDP_PASS);
	assert_int_equal(host_out_length, inner->length);
}

static void echoes_lose_it(void **state)
{
	struct frame f;

	(void)state;
	for (int family = 4; family <= 6; family += 2)
		for (int nops = 0; nops <= 10; nops++)
			for (int in_tunnel = 0; in_tunnel <= 1; in_tunnel++) {
				uint32_t then = clock_now() - MINUTE;

				segment(&f, family, false, HF_TCP_ACK, nops, true, 77,
					then + CONSTANT + hash_of(family));
				take_in(&f, in_tunnel);
				put_word(f.bytes + f.l4 + 26 + nops, then);
				frame_finish(&f);
				assert_memory_equal(host_out + f.l3, f.bytes + f.l3,
						    f.length - f.l3);
			}
}

static void other_echoes_stay(void **state)
{
	const uint32_t echoes[] = { 0, clock_now(), clock_now() + 0x12345678 };
	struct frame f;

	(void)state;
	for (size_t i = 0; i < sizeof(echoes) / sizeof(echoes[0]); i++)
		for (int in_tunnel = 0; in_tunnel <= 1; in_tunnel++) {
			segment(&f, 4, false, HF_TCP_ACK, 2, true, 77, echoes[i]);
			take_in(&f, in_tunnel);
			assert_int_equal(get_word(host_out + f.l4 + 28), echoes[i]);
		}
	/* A SYN's echo means nothing. */
	segment(&f, 4, false, HF_TCP_SYN, 2, true, 77, clock_now() + CONSTANT + hash_of(4));
	take_in(&f, true);
	assert_memory_equal(host_out + f.l3, f.bytes + f.l3, f.length - f.l3);
}

/* A connection from before cookies has an offset of the kernel's own. Its timestamps may be what
 * the clock said a moment ago, all the same. */
static void an_offset_is_no_cookie(void **state)
{
	struct frame f;
	uint32_t echo;
	int fd, stamp;

	(void)state;
	for (int family = 4; family <= 6; family += 2) {
		fd = host_connect(family);
		stamp = clock_now() - MINUTE;
		assert_int_equal(setsockopt(fd, IPPROTO_TCP, TCP_TIMESTAMP, &stamp, sizeof(stamp)),
				 0);
		segment(&f, family, true, HF_TCP_ACK, 2, true, stamp, 77);
		stays(&f);
		echo = stamp + CONSTANT + hash_of(family);
		segment(&f, family, false, HF_TCP_ACK, 2, true, 77, echo);
		take_in(&f, true);
		assert_int_equal(get_word(host_out + f.l4 + 28), echo);
		close(fd);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(outgoing_timestamps_have_it),
		cmocka_unit_test(others_are_left_alone),
		cmocka_unit_test(echoes_lose_it),
		cmocka_unit_test(other_echoes_stay),
		cmocka_unit_test(an_offset_is_no_cookie),
	};

	return cmocka_run_group_tests(tests, begin, host_end);
}
