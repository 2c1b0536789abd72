// SPDX-License-Identifier: BSD-2-Clause
/* Probes for VIPs end in the data plane, and clients' packets that look like them do not. */
#include <bpf/libbpf.h>
#include <string.h>

#include "lbnode/network/core/vip_probe_frame.h"
#include "tests/packet/verdict.h"
#include "tests/unit/unit.h"

#define CONFIG                                                                  \
	"cluster: {insecure: true}\n"                                           \
	"node: {name: test, addresses: [198.51.100.16/28]}\n"                   \
	"services:\n"                                                           \
	"  - {address: 203.0.113.1, port: 80, protocol: tcp, pool: p}\n"        \
	"  - {address: 203.0.113.1, port: 80, protocol: udp, pool: p}\n"        \
	"  - {address: '2001:db8:cafe::1', port: 80, protocol: tcp, pool: p}\n" \
	"  - {address: '2001:db8:cafe::1', port: 80, protocol: udp, pool: p}\n" \
	"pools:\n"                                                              \
	"  - {name: p, backends: [{name: be1, address: 192.0.2.1}]}\n"

static struct harness h;
static struct hf_vip_probe reported;

static int take_record(void *context, void *data, size_t size)
{
	(void)context;
	assert_int_equal(size, sizeof(reported));
	memcpy(&reported, data, size);
	return 0;
}

/* The lowest bits of `number` choose family and protocol, the others the source port. */
static void make_probe(struct frame *f, uint32_t number, uint64_t key)
{
	struct hf_vip_probe_packet p = {
		.destination = { .port = 80, .protocol = number & 1 ? IPPROTO_UDP : IPPROTO_TCP },
		.entropy = number / 4,
		.payload = { .session = number, .service = 4095, .router = 3 },
	};
	uint8_t bytes[HF_VIP_PROBE_FRAME_MAX];

	hf_address_parse(number & 2 ? "2001:db8:c1::1" : "192.0.2.99", &p.source);
	hf_address_parse(number & 2 ? "2001:db8:cafe::1" : "203.0.113.1", &p.destination.address);
	frame_take(f, bytes,
		   hf_vip_probe_write_frame(bytes, &(struct hf_nexthop){ .macs = { 2 } }, &p,
					    (struct hf_sip_key){ key, HARNESS_KEY1 }));
}

static void try_all_probes(void)
{
	struct ring_buffer *ring =
		ring_buffer__new(bpf_map__fd(h.bpf->maps.claims), take_record, NULL, NULL);
	struct frame f, finished;

	for (uint32_t i = 0; i < 4 * HF_VIP_PROBE_PORTS; i++) {
		/* Without the key it is a client's packet, whose flow the hot path may then know.
		 */
		make_probe(&f, i, HARNESS_KEY0 + 1);
		assert_int_equal(verdict_run(&h, &f), XDP_TX);
		assert_int_equal(verdict_run(&h, &f), XDP_TX);
		assert_int_equal(ring_buffer__consume(ring), 0);
		make_probe(&f, i, HARNESS_KEY0);
		assert_int_equal(verdict_run(&h, &f), XDP_DROP);
		assert_int_equal(ring_buffer__consume(ring), 1);
		assert_int_equal(reported.session, i);
		assert_int_equal(reported.service, 4095);
		assert_int_equal(reported.is_udp, i & 1);
		finished = f;
		finished.l4 = f.l3 + (i & 2 ? sizeof(struct ipv6hdr) : sizeof(struct iphdr));
		finished.protocol = i & 1 ? IPPROTO_UDP : IPPROTO_TCP;
		frame_finish(&finished);
		assert_memory_equal(f.bytes, finished.bytes, f.length); /* lengths and checksums */
	}
	ring_buffer__free(ring);
}

static void only_probes_go_to_the_agent(void **state)
{
	(void)state;
	for (int settles = 0; settles < 2; settles++) {
		harness_open(&h, CONFIG, HF_BUCKETS_MIN);
		if (settles)
			harness_settle(&h);
		try_all_probes();
		assert_int_equal(harness_counter(&h, HF_COUNT_FORWARDED),
				 2 * 4 * HF_VIP_PROBE_PORTS);
		harness_close(&h);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(only_probes_go_to_the_agent) };

	return cmocka_run_group_tests_name("vip_probe", tests, NULL, NULL);
}
