// SPDX-License-Identifier: BSD-2-Clause
/* Frames that begin behind an empty first buffer, as mlx5 makes them of all if the MTU is large:
 * nodes and backends treat them as all others. */
#include <arpa/inet.h>
#include <bpf/bpf.h>
#include <linux/bpf.h>
#include <stdio.h>
#include <string.h>
#include <sys/utsname.h>

#include "tests/packet/host.h"
#include "tests/packet/verdict.h"
#include "tests/unit/unit.h"

static const char configuration[] =
	"cluster: {insecure: true}\n"
	"node: {name: test, addresses: [198.51.100.16/28, '2001:db8:1b:1::/64']}\n"
	"services:\n"
	"  - {address: 203.0.113.1, port: 80, protocol: tcp, pool: p}\n"
	"  - {address: '2001:db8:cafe::1', port: 80, protocol: tcp, pool: p}\n"
	"pools: [{name: p, backends: [{name: a, address: 192.0.2.1}]}]\n";

struct result {
	uint32_t verdict;
	uint32_t length;
	uint8_t bytes[4096];
};

/* Only Linux 6.18 and later can pull headers into the first buffer. */
static bool kernel_pulls(void)
{
	struct utsname name;
	int major = 0, minor = 0;

	uname(&name);
	sscanf(name.release, "%d.%d", &major, &minor);
	return major > 6 || (major == 6 && minor >= 18);
}

static struct result run(const struct bpf_program *program, const struct frame *f,
			 uint32_t first_buffer)
{
	struct xdp_md context = { .data_end = first_buffer };
	struct result result = { 0 };
	LIBBPF_OPTS(bpf_test_run_opts, test, .data_in = f->bytes, .data_size_in = f->length,
		    .data_out = result.bytes, .data_size_out = sizeof(result.bytes),
		    .ctx_in = &context, .ctx_size_in = sizeof(context), .repeat = 1);

	assert_int_equal(bpf_prog_test_run_opts(bpf_program__fd(program), &test), 0);
	result.verdict = test.retval;
	result.length = test.data_size_out;
	return result;
}

static void expect_the_same(const struct bpf_program *program, const struct frame *f,
			    enum xdp_action verdict)
{
	const struct result usual = run(program, f, f->length), late = run(program, f, 0);

	assert_int_equal(usual.verdict, verdict);
	assert_int_equal(late.verdict, verdict);
	assert_int_equal(late.length, usual.length);
	assert_memory_equal(late.bytes, usual.bytes, usual.length);
}

static void nodes_forward_them(void **state)
{
	struct harness h;
	struct frame f;

	(void)state;
	if (!kernel_pulls())
		skip();
	harness_open(&h, configuration, HF_BUCKETS_MIN);
	for (size_t payload = 0; payload <= 1400; payload += 200) {
		frame_flow(&f, IPPROTO_TCP, "192.0.2.99", 1234, "203.0.113.1", 80, HF_TCP_ACK,
			   payload);
		expect_the_same(h.bpf->progs.holdfast, &f, XDP_TX);
		frame_flow(&f, IPPROTO_TCP, "2001:db8:c1::1", 1234, "2001:db8:cafe::1", 80,
			   HF_TCP_ACK, payload);
		expect_the_same(h.bpf->progs.holdfast, &f, XDP_TX);
	}
	frame_flow(&f, IPPROTO_TCP, "192.0.2.99", 1234, "203.0.113.2", 81, HF_TCP_ACK, 900);
	expect_the_same(h.bpf->progs.holdfast, &f, XDP_PASS);
	harness_close(&h);
}

static void backends_unwrap_them(void **state)
{
	struct frame inner, f;

	(void)state;
	if (!kernel_pulls())
		skip();
	for (int family = 4; family <= 6; family += 2) {
		host_client_packet(&inner, family, HF_TCP_ACK);
		host_ipip(&f, &inner, NODE4, BACKEND4);
		expect_the_same(host_programs->progs.holdfast_in, &f, XDP_PASS);
		host_gue(&f, &inner, NODE6, BACKEND6, 0);
		expect_the_same(host_programs->progs.holdfast_in, &f, XDP_PASS);
		assert_true(run(host_programs->progs.holdfast_in, &f, 0).length < f.length);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(nodes_forward_them),
		cmocka_unit_test(backends_unwrap_them),
	};

	return cmocka_run_group_tests_name("first_buffer", tests, host_begin, host_end);
}
