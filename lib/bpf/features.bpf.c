// SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only
/* For each feature, a program that loads only if the kernel has it (features.c). None is run. */
#include <linux/bpf.h>
#include <bpf/bpf_helpers.h>

#define PROBE(name, section, expression)                         \
	SEC(section) int name(void *ctx __attribute__((unused))) \
	{                                                        \
		return !(expression);                            \
	}

__attribute__((noinline)) int hf_read_pointer(const volatile int *number)
{
	return number && *number;
}

PROBE(programs, "xdp", 0)
PROBE(cgroups, "cgroup/sendmsg4", 0)
PROBE(socket_lookup, "sk_lookup", 0)
PROBE(pointers, "xdp", hf_read_pointer(&(int){ 0 }))
PROBE(exchange, "xdp", __sync_lock_test_and_set(&(volatile __u64){ 0 }, 1))
PROBE(check_mtu, "tc", bpf_check_mtu(ctx, 0, &(__u32){ 0 }, 0, 0))
PROBE(multi_buffer, "xdp.frags", bpf_xdp_get_buff_len(ctx))
PROBE(syn_cookies, "xdp",
      bpf_tcp_raw_check_syncookie_ipv4((void *)(__u64[3]){}, (void *)(__u64[3]){}))
PROBE(tracing, "raw_tp", bpf_probe_read_kernel(&(int){ 0 }, sizeof(int), ctx))

char LICENSE[] SEC("license") = "Dual BSD/GPL";
