// SPDX-License-Identifier: BSD-2-Clause
/* What clients get when no backend can take them. */
#include <arpa/inet.h>
#include <bpf/libbpf.h>
#include <string.h>

#include "lbnode/resets/core/segment.h"
#include "lib/packet/base.h"
#include "tests/packet/verdict.h"
#include "tests/unit/unit.h"

#define CLIENT4 "192.0.2.99"
#define CLIENT6 "2001:db8:c1::1"
#define VIP4	"203.0.113.1"
#define VIP6	"2001:db8:cafe::1"

#define YAML(no_backend)                                                            \
	"cluster: {insecure: true}\n"                                               \
	"node: {name: test, addresses: [198.51.100.16/28, '2001:db8:1b:1::/64']}\n" \
	"services:\n"                                                               \
	"  - {address: 203.0.113.1, port: 80, protocol: tcp, pool: p}\n"            \
	"  - {address: 203.0.113.1, port: 53, protocol: udp, pool: p}\n"            \
	"  - {address: '2001:db8:cafe::1', port: 80, protocol: tcp, pool: p}\n"     \
	"  - {address: '2001:db8:cafe::1', port: 53, protocol: udp, pool: p}\n"     \
	"pools:\n"                                                                  \
	"  - {name: p, backends: [{name: a, address: 192.0.2.1}]" no_backend "}\n"

static struct harness h;

/* Its only backend is drained. */
static void drain(void)
{
	struct hf_backend_status *b = &h.plan->pools[0].backends[0];

	b->state = HF_USABLE_DRAINED;
	b->weight = 0;
	b->drain_left.ms = 1000;
	harness_plan(&h, 0);
	harness_forgive(&h);
}

static int begin(void **state)
{
	(void)state;
	harness_open(&h, YAML(""), HF_BUCKETS_MIN);
	drain();
	return 0;
}

static int end(void **state)
{
	(void)state;
	harness_close(&h);
	return 0;
}

static uint32_t word(const uint8_t *at)
{
	uint32_t value;

	memcpy(&value, at, sizeof(value));
	return ntohl(value);
}

static uint8_t upper[256];

/* The upper layer of an answer whose headers are good. */
static const uint8_t *answer_to(const struct frame *f, bool is_6, uint8_t protocol, size_t length)
{
	const uint8_t *ip, *client = f->bytes + f->l3;
	size_t header = is_6 ? 40 : 20, addresses = is_6 ? 8 : 12, size = is_6 ? 16 : 4;
	struct frame a;

	expect_answered(&h, f, HF_COUNT_REJECTED, &a);
	ip = a.bytes + a.l3;
	assert_int_equal(a.length, a.l3 + header + length);
	assert_int_equal(ip[is_6 ? 6 : 9], protocol);
	assert_int_equal(is_6 ? ip[4] << 8 | ip[5] : (ip[2] << 8 | ip[3]) - 20, length);
	assert_memory_equal(ip + addresses, client + addresses + size, size);
	assert_memory_equal(ip + addresses + size, client + addresses, size);
	if (!is_6)
		assert_int_equal(frame_checksum(ip, 20, 0), 0);
	if (is_6 || protocol == IPPROTO_TCP)
		assert_int_equal(frame_checksum(ip + header, length,
						(uint16_t)~frame_checksum(ip + addresses, 2 * size,
									  length + protocol)),
				 0);
	else
		assert_int_equal(frame_checksum(ip + header, length, 0), 0);
	memcpy(upper, ip + header, length);
	return upper;
}

static void a_segment(struct frame *f, bool is_6, uint8_t flags, size_t payload)
{
	frame_flow(f, IPPROTO_TCP, is_6 ? CLIENT6 : CLIENT4, 1234, is_6 ? VIP6 : VIP4, 80, flags,
		   payload);
}

static void connections_are_reset(void **state)
{
	struct frame f;
	const uint8_t *tcp, *asked;

	(void)state;
	for (int is_6 = 0; is_6 < 2; is_6++) {
		a_segment(&f, is_6, HF_TCP_SYN, 0);
		asked = f.bytes + f.l4;
		tcp = answer_to(&f, is_6, IPPROTO_TCP, 20);
		assert_int_equal(tcp[13], HF_TCP_RST | HF_TCP_ACK);
		assert_memory_equal(tcp, asked + 2, 2);
		assert_memory_equal(tcp + 2, asked, 2);
		assert_int_equal(word(tcp + 8), word(asked + 4) + 1);
		/* In the middle of one. */
		a_segment(&f, is_6, HF_TCP_ACK, 700);
		tcp = answer_to(&f, is_6, IPPROTO_TCP, 20);
		assert_int_equal(tcp[13], HF_TCP_RST);
		assert_int_equal(word(tcp + 4), word(asked + 8));
		a_segment(&f, is_6, HF_TCP_RST, 0);
		expect_dropped(&h, &f, HF_COUNT_DROP_NO_BACKEND);
	}
}

static void datagrams_are_unreachable(void **state)
{
	const uint8_t *icmp;
	struct frame f;

	(void)state;
	for (int is_6 = 0; is_6 < 2; is_6++) {
		for (size_t payload = 0; payload < 1400; payload += 450) {
			frame_flow(&f, IPPROTO_UDP, is_6 ? CLIENT6 : CLIENT4, 1234,
				   is_6 ? VIP6 : VIP4, 53, 0, payload);
			icmp = answer_to(&f, is_6, is_6 ? IPPROTO_ICMPV6 : IPPROTO_ICMP,
					 is_6 ? 56 : 36);
			assert_int_equal(icmp[0], is_6 ? 1 : 3);
			assert_int_equal(icmp[1], is_6 ? 4 : 3);
			assert_memory_equal(icmp + 8, f.bytes + f.l3, is_6 ? 48 : 28);
		}
	}
}

static void a_flood_is_not_answered(void **state)
{
	uint64_t told = harness_counter(&h, HF_COUNT_REJECTED), began = verdict_us();
	struct frame f;

	(void)state;
	harness_forgive(&h);
	a_segment(&f, false, HF_TCP_SYN, 0);
	for (int i = 0; i < 3000; i++)
		verdict_run(&h, &f);
	expect_limited(harness_counter(&h, HF_COUNT_REJECTED) - told, 100, 1000, began);
	harness_forgive(&h);
}

static void or_nothing_if_that_is_wanted(void **state)
{
	struct frame f;

	(void)state;
	harness_apply(&h, YAML(", no_backend: drop"));
	drain();
	a_segment(&f, false, HF_TCP_SYN, 0);
	expect_dropped(&h, &f, HF_COUNT_DROP_NO_BACKEND);
}

static int take_report(void *report, void *data, size_t size)
{
	if (size == sizeof(struct hf_segment_report))
		memcpy(report, data, size);
	return 0;
}

/* Its family is 0 if the packet causes no report. */
static struct hf_segment_report report_of(const struct frame *f, uint8_t wanted)
{
	struct hf_segment_report report = { .seq = 0 };
	struct ring_buffer *ring =
		ring_buffer__new(bpf_map__fd(h.bpf->maps.questions), take_report, &report, NULL);

	h.bpf->bss->wanted_reports[0] = wanted;
	verdict_run(&h, f);
	h.bpf->bss->wanted_reports[0] = 0;
	ring_buffer__consume(ring);
	ring_buffer__free(ring);
	return report;
}

/* lbnode's reset for the client equals the data plane's. */
static void segments_are_reported_for_resets(void **state)
{
	struct hf_segment_report report;
	uint32_t packet[HF_SEGMENT_WORDS];
	struct frame f;

	(void)state;
	harness_apply(&h, YAML(""));
	a_segment(&f, false, HF_TCP_SYN, 0);
	assert_int_equal(report_of(&f, HF_REPORT_DENIED).conn.family, 0);
	assert_int_not_equal(report_of(&f, HF_REPORT_SYNS).backend, HF_NO_BACKEND);
	drain();
	for (int is_6 = 0; is_6 < 2; is_6++) {
		frame_flow(&f, IPPROTO_TCP, is_6 ? CLIENT6 : CLIENT4, 4321, is_6 ? VIP6 : VIP4, 80,
			   HF_TCP_ACK, 0);
		assert_int_equal(report_of(&f, HF_REPORT_SYNS).conn.family, 0);
		report = report_of(&f, HF_REPORT_DENIED);
		assert_memory_equal(&report.seq, f.bytes + f.l4 + 4, 4);
		hf_segment_write(packet, &(struct hf_segment){ &report.conn, .seq = report.ack,
							       .flags = HF_TCP_RST });
		assert_memory_equal(packet + (is_6 ? 10 : 5), answer_to(&f, is_6, IPPROTO_TCP, 20),
				    20);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(connections_are_reset),
		cmocka_unit_test(datagrams_are_unreachable),
		cmocka_unit_test(a_flood_is_not_answered),
		cmocka_unit_test(or_nothing_if_that_is_wanted),
		cmocka_unit_test(segments_are_reported_for_resets),
	};

	return cmocka_run_group_tests(tests, begin, end);
}
