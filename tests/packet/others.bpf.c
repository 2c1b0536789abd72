// SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only
/* Programs for hooks_test.c. The first would use a function which no kernel has. */
#include <linux/bpf.h>
#include <bpf/bpf_helpers.h>

extern int bpf_no_such_function(void) __ksym __weak;
const volatile int has_function;

SEC("xdp")
int accept_all(struct xdp_md *ctx)
{
	(void)ctx;
	return has_function ? bpf_no_such_function() : XDP_PASS;
}

SEC("tc")
int accept_first(struct __sk_buff *skb)
{
	(void)skb;
	return 0;
}

SEC("tc")
int holdfast_test(struct __sk_buff *skb)
{
	(void)skb;
	return -1;
}

char LICENSE[] SEC("license") = "Dual BSD/GPL";
