// SPDX-License-Identifier: BSD-2-Clause
/* Two pools over the same servers, with the same encapsulation: what befalls a backend in one of
 * them is of no concern to the other's flows. */
#include <netinet/in.h>

#include "tests/frame.h"
#include "tests/packet/outer.h"
#include "tests/unit/unit.h"
#include "tests/xdp_harness.h"

#define HEAD                                                               \
	"cluster: {insecure: true}\n"                                      \
	"node: {name: test, addresses: [198.51.100.16/28]}\n"              \
	"timeouts: {drain: 6}\n"                                           \
	"services:\n"                                                      \
	"  - {address: 203.0.113.1, port: 80, protocol: tcp, pool: web}\n" \
	"  - {address: 203.0.113.1, port: 53, protocol: udp, pool: dns}\n" \
	"pools:\n"
#define WEB   "  - name: web\n    backends:\n"
#define DNS   "  - name: dns\n    backends:\n"
#define BE(n) "      - {name: be" #n ", address: 192.0.2." #n "}\n"
#define ALL   HEAD WEB BE(1) BE(2) BE(3) DNS BE(1) BE(2) BE(3)

enum { FLOWS = 60, DNS_POOL = 1 };

static struct harness h;
static uint16_t first_port = 2000; /* of the test's flows */

static int begin(void **state)
{
	(void)state;
	harness_open(&h, ALL, HF_BUCKETS_MIN);
	return 0;
}

static int end(void **state)
{
	(void)state;
	harness_close(&h);
	return 0;
}

static int send_packet(uint8_t protocol, uint16_t port, uint8_t flags)
{
	uint8_t out[512];
	size_t length = sizeof(out);
	struct frame f;
	struct outer o;

	frame_flow(&f, protocol, "192.0.2.99", port, "203.0.113.1",
		   protocol == IPPROTO_TCP ? 80 : 53, flags, 0);
	if (harness_run(&h, f.bytes, f.length, out, &length) != XDP_TX)
		return 0;
	assert_null(outer_decode(out, length, &o));
	return o.destination[3];
}

/* Where the flows of a protocol are now; TCP's have been established. */
static void look(uint8_t protocol, int at[FLOWS])
{
	for (int i = 0; i < FLOWS; i++)
		at[i] = send_packet(protocol, first_port + i, HF_TCP_ACK);
}

static int with(const int at[FLOWS], int backend)
{
	int count = 0;

	for (int i = 0; i < FLOWS; i++)
		count += at[i] == backend;
	return count;
}

static int moved(const int before[FLOWS], const int after[FLOWS])
{
	int count = 0;

	for (int i = 0; i < FLOWS; i++)
		count += before[i] != after[i];
	return count;
}

struct flows {
	int tcp[FLOWS], udp[FLOWS];
};

static struct flows begin_flows(void)
{
	struct flows f;

	first_port += FLOWS;
	for (int i = 0; i < FLOWS; i++) {
		send_packet(IPPROTO_TCP, first_port + i, HF_TCP_SYN);
		send_packet(IPPROTO_UDP, first_port + i, 0);
	}
	look(IPPROTO_TCP, f.tcp);
	look(IPPROTO_UDP, f.udp);
	assert_in_range(with(f.tcp, 1), 1, FLOWS);
	assert_in_range(with(f.udp, 1), 1, FLOWS);
	return f;
}

static void assert_left(const struct flows *before, int backend)
{
	struct flows now;

	look(IPPROTO_TCP, now.tcp);
	look(IPPROTO_UDP, now.udp);
	assert_int_equal(moved(before->tcp, now.tcp), 0);
	assert_int_equal(with(now.udp, backend), 0);
	assert_int_equal(moved(before->udp, now.udp), with(before->udp, backend));
}

static void one_that_is_down_loses_the_one_pools_flows(void **state)
{
	struct flows before = begin_flows();

	(void)state;
	h.plan->pools[DNS_POOL].backends[0].state = HF_USABLE_DOWN;
	h.plan->pools[DNS_POOL].backends[0].weight = 0;
	harness_plan(&h, 0);
	assert_left(&before, 1);
	harness_apply(&h, ALL);
}

/* As by `lbctl disable dns/be2`. */
static void one_that_is_disabled_too(void **state)
{
	struct flows before = begin_flows();
	struct hf_backend_status *b = &h.plan->pools[DNS_POOL].backends[1];

	(void)state;
	b->state = HF_USABLE_DISABLED;
	b->weight = 0;
	harness_plan(&h, 0);
	assert_left(&before, 2);
	harness_apply(&h, ALL);
}

static void one_that_is_removed_drains_first(void **state)
{
	struct flows before = begin_flows(), now;

	(void)state;
	harness_apply(&h, HEAD WEB BE(1) BE(2) BE(3) DNS BE(2) BE(3));
	look(IPPROTO_UDP, now.udp);
	assert_int_equal(moved(before.udp, now.udp), 0);
	harness_plan(&h, 5999);
	look(IPPROTO_UDP, now.udp);
	assert_int_equal(moved(before.udp, now.udp), 0);
	harness_plan(&h, 6000);
	assert_left(&before, 1);
	/* It is back, and may have flows again. */
	harness_apply(&h, ALL);
	begin_flows();
}

/* Others reach it: flows that are there may get through by another way, new ones need not try. */
static void one_that_is_cut_off_keeps_its_flows(void **state)
{
	struct flows before = begin_flows(), now;

	(void)state;
	for (uint32_t pool = 0; pool < 2; pool++)
		h.plan->pools[pool].backends[2].fails_only_locally = true;
	harness_plan(&h, 0);
	look(IPPROTO_TCP, now.tcp);
	look(IPPROTO_UDP, now.udp);
	assert_int_equal(moved(before.tcp, now.tcp) + moved(before.udp, now.udp), 0);
	first_port += FLOWS;
	for (int i = 0; i < FLOWS; i++) {
		assert_in_range(send_packet(IPPROTO_TCP, first_port + i, HF_TCP_SYN), 1, 2);
		assert_in_range(send_packet(IPPROTO_UDP, first_port + i, 0), 1, 2);
	}
	harness_apply(&h, ALL);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(one_that_is_down_loses_the_one_pools_flows),
		cmocka_unit_test(one_that_is_disabled_too),
		cmocka_unit_test(one_that_is_removed_drains_first),
		cmocka_unit_test(one_that_is_cut_off_keeps_its_flows),
	};

	return cmocka_run_group_tests(tests, begin, end);
}
