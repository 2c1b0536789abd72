// SPDX-License-Identifier: BSD-2-Clause
/* Frames of up to 9,000 bytes, which the kernel hands over in several buffers: as all others. */
#include <arpa/inet.h>
#include <errno.h>
#include <string.h>

#include "lib/packet/base.h"
#include "tests/packet/verdict.h"
#include "tests/unit/unit.h"

static const char configuration[] =
	"cluster: {insecure: true}\n"
	"node: {name: test, addresses: [198.51.100.16/28, '2001:db8:1b:1::/64']}\n"
	"services:\n"
	"  - {address: 203.0.113.1, port: 80, protocol: tcp, pool: p}\n"
	"  - {address: '2001:db8:cafe::1', port: 80, protocol: tcp, pool: p}\n"
	"pools:\n"
	"  - {name: p, backends: [{name: a, address: 192.0.2.1}, {name: b, address: 192.0.2.2}]}\n";

static struct harness h;
static uint8_t out[16384];
static size_t out_length;

static int begin(void **state)
{
	(void)state;
	harness_open(&h, configuration, HF_BUCKETS_MIN);
	harness_set_mtu(&h, 9000);
	return 0;
}

static int end(void **state)
{
	(void)state;
	harness_set_mtu(&h, 1500);
	harness_close(&h);
	return 0;
}

/* A TCP packet of `length` bytes: its frame's length. */
static size_t make(uint8_t *bytes, bool is_6, uint8_t flags, size_t length)
{
	struct frame f;
	uint8_t *ip;
	uint16_t sum;

	frame_flow(&f, IPPROTO_TCP, is_6 ? "2001:db8:c1::1" : "192.0.2.99", 1234,
		   is_6 ? "2001:db8:cafe::1" : "203.0.113.1", 80, flags, 0);
	memcpy(bytes, f.bytes, f.length);
	for (size_t i = f.length; i < f.l3 + length; i++)
		bytes[i] = i * 7;
	ip = bytes + f.l3;
	if (is_6) {
		ip[4] = (length - 40) >> 8;
		ip[5] = length - 40;
	} else {
		ip[2] = length >> 8;
		ip[3] = length;
		memset(ip + 10, 0, 2);
		sum = frame_checksum(ip, 20, 0);
		ip[10] = sum >> 8;
		ip[11] = sum;
	}
	return f.l3 + length;
}

static uint32_t run(const uint8_t *bytes, size_t length)
{
	out_length = sizeof(out);
	return harness_run(&h, bytes, length, out, &out_length);
}

/* Kernels such as Linux 6.18 take at most a page for a test run of a program for tc. */
static bool kernel_runs_long_frames(void)
{
	static const uint8_t zeros[9000];
	struct hf_frame_run trial = { zeros, sizeof(zeros), 0, out, sizeof(out) };

	return !harness_is_in_tc() || hf_program_run(h.bpf->progs.holdfast, &trial) != -EINVAL;
}

static void long_ones_go_to_their_flows_backend(void **state)
{
	const size_t lengths[] = { 1400, 3400, 3600, 4100, 6000, 8900, 8960 };
	static uint8_t bytes[16384];
	size_t length;

	(void)state;
	if (!kernel_runs_long_frames())
		skip();
	for (int is_6 = 0; is_6 < 2; is_6++) {
		int backend = -1;

		for (size_t i = 0; i < sizeof(lengths) / sizeof(lengths[0]); i++) {
			length = make(bytes, is_6, i ? HF_TCP_ACK : HF_TCP_SYN, lengths[i]);
			assert_int_equal(run(bytes, length), XDP_TX);
			assert_int_equal(out_length, length + 20);
			assert_memory_equal(out + 34, bytes + 14, length - 14);
			if (backend < 0)
				backend = out[33];
			assert_int_equal(out[33], backend);
		}
	}
}

/* As short ones are: what does not fit the tunnel is told so, what contradicts itself is dropped.
 */
static void they_are_looked_at_as_well(void **state)
{
	uint64_t told = harness_counter(&h, HF_COUNT_TOO_BIG_TOLD);
	static uint8_t bytes[16384];
	size_t length = make(bytes, false, HF_TCP_ACK, 8990);

	(void)state;
	if (!kernel_runs_long_frames())
		skip();
	assert_int_equal(run(bytes, length), XDP_TX);
	assert_int_equal(out_length, 14 + 576);
	assert_int_equal(out[14 + 20], 3);
	assert_int_equal(out[14 + 26] << 8 | out[14 + 27], 8980);
	assert_int_equal(harness_counter(&h, HF_COUNT_TOO_BIG_TOLD), told + 1);
	length = make(bytes, false, HF_TCP_ACK, 8000);
	assert_int_equal(run(bytes, length - 1), XDP_DROP);
	assert_int_equal(run(bytes, length + 65), XDP_DROP);
	assert_int_equal(run(bytes, length + 64), XDP_TX);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(long_ones_go_to_their_flows_backend),
		cmocka_unit_test(they_are_looked_at_as_well),
	};

	return cmocka_run_group_tests(tests, begin, end);
}
