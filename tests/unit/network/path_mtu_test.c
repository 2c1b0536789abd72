// SPDX-License-Identifier: BSD-2-Clause
/* What routers say of tunnel packets: read from messages as raw sockets give them. */
#include "lbnode/network/core/path_mtu.h"

#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>

#include "tests/frame.h"
#include "tests/unit/unit.h"

static struct hf_path_mtu_report news;
static struct hf_address receiver; /* of IPv6 messages */

static int begin(void **state)
{
	(void)state;
	return hf_address_parse("2001:db8:1b::7", &receiver);
}

/* The message, from where raw sockets begin. */
static bool read_frame(const struct frame *f)
{
	bool is_6 = f->bytes[f->l3] >> 4 == 6;
	size_t at = is_6 ? f->l4 : f->l3;
	uint32_t aligned[512];

	memcpy(aligned, f->bytes + at, f->length - at);
	return hf_path_mtu_parse_report(is_6 ? 6 : 4, aligned, f->length - at, &receiver, &news);
}

/* By a tunnel of that protocol, with `inner` bytes of a client's packet in the quote. */
static void message_of(struct frame *f, bool is_6, uint8_t type, uint8_t code, uint32_t mtu,
		       uint8_t protocol, size_t inner_bytes)
{
	const uint8_t gue[4] = { 0, IPPROTO_IPIP };
	struct frame q, inner;

	if (protocol == IPPROTO_IPV6)
		frame_flow(&inner, IPPROTO_TCP, "2001:db8:c1::1", 1234, "2001:db8:cafe::1", 80, 16,
			   1000);
	else
		frame_flow(&inner, IPPROTO_TCP, "203.0.113.130", 1234, "203.0.113.1", 80, 16, 1000);
	frame_ethernet(&q);
	if (is_6)
		frame_ipv6(&q, "2001:db8:1b::7", "2001:db8:be::1");
	else
		frame_ipv4(&q, "198.51.100.17", "192.0.2.101");
	if (protocol == IPPROTO_UDP || protocol == IPPROTO_TCP) {
		frame_udp(&q, 50000, 6080);
		frame_append(&q, gue, sizeof(gue));
	}
	frame_append(&q, inner.bytes + inner.l3, inner_bytes);
	frame_finish_ip(&q); /* what follows is not there */
	q.bytes[q.l3 + (is_6 ? 6 : 9)] = protocol;
	/* It was as large as it gets. */
	memcpy(q.bytes + q.l3 + (is_6 ? 4 : 2), "\x05\xdc", 2);
	frame_ethernet(f);
	if (is_6)
		frame_ipv6(f, "2001:db8::9", "2001:db8:1b::7");
	else
		frame_ipv4(f, "192.0.2.254", "198.51.100.17");
	frame_icmp(f, type, code, mtu);
	frame_append(f, q.bytes + q.l3, q.length - q.l3);
	frame_finish(f);
}

static void message(struct frame *f, bool is_6, uint8_t type, uint8_t code, uint32_t mtu,
		    uint8_t protocol)
{
	message_of(f, is_6, type, code, mtu, protocol, 500);
}

static void is_news(uint16_t mtu, const char *source, const char *destination)
{
	struct hf_address address;

	assert_int_equal(news.mtu, mtu);
	assert_int_equal(hf_address_parse(source, &address), 0);
	assert_true(hf_address_equal(&news.source, &address));
	assert_int_equal(hf_address_parse(destination, &address), 0);
	assert_true(hf_address_equal(&news.destination, &address));
}

static void tunnels_of_all_kinds(void **state)
{
	const uint8_t protocols[] = { IPPROTO_IPIP, IPPROTO_IPV6, IPPROTO_UDP };
	struct frame f;

	(void)state;
	for (int i = 0; i < 3; i++) {
		message(&f, false, 3, 4, 1480, protocols[i]);
		assert_true(read_frame(&f));
		is_news(1480, "198.51.100.17", "192.0.2.101");
		message(&f, true, 2, 0, 1460, protocols[i]);
		assert_true(read_frame(&f));
		is_news(1460, "2001:db8:1b::7", "2001:db8:be::1");
	}
}

static void others(void **state)
{
	struct frame f;

	(void)state;
	message(&f, false, 3, 1, 1480, IPPROTO_IPIP);
	assert_false(read_frame(&f));
	message(&f, false, 11, 4, 1480, IPPROTO_IPIP);
	assert_false(read_frame(&f));
	message(&f, false, 3, 4, 1480, IPPROTO_TCP);
	assert_false(read_frame(&f));
	message(&f, false, 3, 4, 0, IPPROTO_IPIP); /* from before RFC 1191 */
	assert_false(read_frame(&f));
	message(&f, true, 1, 0, 1480, IPPROTO_IPIP);
	assert_false(read_frame(&f));
	message(&f, true, 2, 0, 0x10000 + 1480, IPPROTO_IPIP);
	assert_false(read_frame(&f));
}

static void nobody_makes_us_send_crumbs(void **state)
{
	struct frame f;

	(void)state;
	message(&f, false, 3, 4, 68, IPPROTO_IPIP);
	assert_true(read_frame(&f));
	assert_int_equal(news.mtu, HF_PATH_MTU_MIN_IPV4);
	message(&f, true, 2, 0, 1280, IPPROTO_IPIP);
	assert_true(read_frame(&f));
	assert_int_equal(news.mtu, HF_PATH_MTU_MIN_IPV6);
	message(&f, true, 2, 0, 1279, IPPROTO_IPIP);
	assert_false(read_frame(&f));
	message(&f, false, 3, 4, 1491, IPPROTO_IPIP);
	assert_true(read_frame(&f));
	assert_int_equal(news.mtu, 1488);
}

/* Who was never sent too large a packet has nothing to tell, nor does who says not whose it was. */
static void what_was_too_big(void **state)
{
	struct frame f;

	(void)state;
	message(&f, false, 3, 4, 1500, IPPROTO_IPIP);
	assert_false(read_frame(&f));
	message_of(&f, false, 3, 4, 1480, IPPROTO_IPIP, 20);
	assert_false(read_frame(&f));
	message_of(&f, false, 3, 4, 1480, IPPROTO_IPIP, 28);
	assert_true(read_frame(&f));
	assert_int_equal(news.flow.protocol, IPPROTO_TCP);
	assert_int_equal(ntohs(news.flow.source_port), 1234);
	assert_int_equal(ntohs(news.flow.destination_port), 80);
	message(&f, true, 2, 0, 1460, IPPROTO_UDP);
	assert_true(read_frame(&f));
	assert_int_equal(ntohs(news.flow.source_port), 1234);
}

/* Anyone can send a message; what only this node has sent they can hardly quote, and must not be
 * heard by another address of its. */
static void forgeries(void **state)
{
	struct frame f;

	(void)state;
	message(&f, false, 3, 4, 1480, IPPROTO_IPIP);
	f.bytes[f.l3 + 19] = 18; /* to another address */
	frame_finish_ip(&f);
	assert_false(read_frame(&f));
	message(&f, false, 3, 4, 1480, IPPROTO_IPIP);
	f.bytes[f.l4 + 2] ^= 1; /* the checksum */
	assert_false(read_frame(&f));
	message(&f, true, 2, 0, 1480, IPPROTO_IPIP);
	receiver.word[3] ^= 1;
	assert_false(read_frame(&f));
	receiver.word[3] ^= 1;
	assert_true(read_frame(&f));
	assert_int_equal(news.gue_port, 0);
	message(&f, true, 2, 0, 1480, IPPROTO_UDP);
	assert_true(read_frame(&f));
	assert_int_equal(news.gue_port, 6080);
}

static uint16_t read_ping(const struct frame *f, bool is_6, void *ping, size_t length)
{
	size_t at = is_6 ? f->l4 : f->l3;
	uint32_t aligned[512];

	memcpy(aligned, f->bytes + at, f->length - at);
	return hf_path_mtu_parse_ping_report(is_6 ? 6 : 4, aligned, f->length - at, ping, length);
}

static void reports_about_pings(void **state)
{
	static const uint8_t secret[8] = "secrets";
	uint8_t ping[16];
	struct frame f, q;

	(void)state;
	for (int is_6 = 0; is_6 < 2; is_6++) {
		frame_ethernet(&q);
		if (is_6)
			frame_ipv6(&q, "2001:db8:1b::7", "2001:db8:be::1");
		else
			frame_ipv4(&q, "198.51.100.17", "192.0.2.101");
		frame_icmp(&q, is_6 ? 128 : 8, 0, 0);
		frame_append(&q, secret, sizeof(secret));
		frame_finish(&q);
		frame_ethernet(&f);
		if (is_6)
			frame_ipv6(&f, "2001:db8::9", "2001:db8:1b::7");
		else
			frame_ipv4(&f, "192.0.2.254", "198.51.100.17");
		frame_icmp(&f, is_6 ? 2 : 3, is_6 ? 0 : 4, 1482);
		frame_append(&f, q.bytes + q.l3, q.length - q.l3);
		frame_finish(&f);
		assert_int_equal(read_ping(&f, is_6, ping, sizeof(ping)), 1480);
		assert_memory_equal(ping + 8, secret, sizeof(secret));
		assert_false(read_frame(&f));
		/* It quotes less; or it is an answer, or about a tunnel. */
		assert_int_equal(read_ping(&f, is_6, ping, sizeof(ping) + 1), 0);
		assert_int_equal(read_ping(&q, is_6, ping, sizeof(ping)), 0);
		message(&f, is_6, is_6 ? 2 : 3, is_6 ? 0 : 4, 1480, IPPROTO_IPIP);
		assert_int_equal(read_ping(&f, is_6, ping, sizeof(ping)), 0);
	}
}

/* AddressSanitizer watches. */
static void cut_short_anywhere(void **state)
{
	struct frame f;

	(void)state;
	for (int is_6 = 0; is_6 < 2; is_6++) {
		message(&f, is_6, is_6 ? 2 : 3, is_6 ? 0 : 4, 1480, IPPROTO_IPIP);
		size_t at = is_6 ? f.l4 : f.l3, whole = (is_6 ? 8 + 40 : 20 + 8 + 20);

		for (size_t length = 0; length < whole; length++) {
			void *copy = malloc(length ? length : 1);

			memcpy(copy, f.bytes + at, length);
			assert_false(hf_path_mtu_parse_report(is_6 ? 6 : 4, copy, length, &receiver,
							      &news));
			free(copy);
		}
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(tunnels_of_all_kinds),
		cmocka_unit_test(others),
		cmocka_unit_test(nobody_makes_us_send_crumbs),
		cmocka_unit_test(forgeries),
		cmocka_unit_test(what_was_too_big),
		cmocka_unit_test(reports_about_pings),
		cmocka_unit_test(cut_short_anywhere),
	};

	return cmocka_run_group_tests_name("path_mtu", tests, begin, NULL);
}
