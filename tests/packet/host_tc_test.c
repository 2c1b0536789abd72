// SPDX-License-Identifier: BSD-2-Clause
/* The backend's programs for tc alone do to each kind of tunnel what those for XDP do. */
#include <string.h>
#include <unistd.h>

#include "lib/packet/returns.h"
#include "tests/packet/host.h"
#include "tests/unit/unit.h"

static int begin(void **state)
{
	host_is_in_tc = true;
	return host_begin(state);
}

static void wrap_in(struct frame *f, const struct frame *inner, int kind)
{
	const char *node = kind & 1 ? NODE6 : NODE4, *backend = kind & 1 ? BACKEND6 : BACKEND4;

	if (kind & 2)
		host_gue(f, inner, node, backend, 0);
	else
		host_ipip(f, inner, node, backend);
}

static void all_tunnels_are_removed(void **state)
{
	struct frame inner, f;

	(void)state;
	for (int kind = 0; kind < 8; kind++) {
		host_client_packet(&inner, kind & 4 ? 6 : 4, HF_TCP_ACK);
		wrap_in(&f, &inner, kind);
		assert_int_equal(host_inward(&f), XDP_PASS);
		assert_int_equal(host_out_length, inner.length);
		assert_memory_equal(host_out, inner.bytes, inner.length);
	}
}

static void packets_without_a_connection_are_returned(void **state)
{
	struct frame inner, f;
	int connection;

	(void)state;
	host_client_packet(&inner, 6, HF_TCP_ACK);
	wrap_in(&f, &inner, 1);
	f.bytes[f.l3 + 7] = HF_RETURN_TTL;
	assert_int_equal(host_inward(&f), XDP_TX);
	assert_int_equal(host_out_length, f.length);
	assert_memory_equal(host_out + f.l3 + 24, f.bytes + f.l3 + 8, 16);
	connection = host_connect(6);
	assert_int_equal(host_inward(&f), XDP_PASS);
	close(connection);
}

static void strangers_do_not_reach_a_vip(void **state)
{
	struct frame inner, f;

	(void)state;
	host_client_packet(&inner, 4, HF_TCP_SYN);
	host_ipip(&f, &inner, CLIENT4, BACKEND4);
	assert_int_equal(host_inward(&f), XDP_DROP);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(all_tunnels_are_removed),
		cmocka_unit_test(packets_without_a_connection_are_returned),
		cmocka_unit_test(strangers_do_not_reach_a_vip),
	};

	return cmocka_run_group_tests(tests, begin, host_end);
}
