/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* Supports `lbhost --doctor`: records which ports clients connect to, and how the host replies to
 * the doctor's own test connections (lbhost/doctor/selftest.h). */
#ifndef HF_LBHOST_BPF_SELFTEST_H
#define HF_LBHOST_BPF_SELFTEST_H

#include "lbhost/bpf/maps.h"

/* The test connections that `lbhost --doctor` has injected, each with the TCP flags of the host's
 * reply; 0: no reply yet. */
HF_KEYED_MAP(LRU_HASH, struct hf_host_client_key, __u32, HF_HOST_SELFTESTS_MAX) trials SEC(".maps");

/* For each VIP and port: the time of a client's last SYN, in ns of CLOCK_MONOTONIC. */
HF_KEYED_MAP(LRU_HASH, struct hf_host_port, __u64, HF_HOST_SERVICES_MAX) last_syns SEC(".maps");

/* Minimum time between updates of an entry in `last_syns`, so that CPUs seldom write to the same
 * cache line. */
#define HF_LAST_SYN_STEP_NS 1000000000

HF_INLINE void hf_update_last_syn(const struct hf_packet *p)
{
	const struct hf_host_port key = { .vip = hf_host_address(p->destination, p->family),
					  .port = p->destination_port };
	const __u64 now = bpf_ktime_get_coarse_ns(), *last = bpf_map_lookup_elem(&last_syns, &key);
	struct hf_host_client_key test_key;

	if (last && now - *last < HF_LAST_SYN_STEP_NS)
		return;
	test_key = (struct hf_host_client_key){ hf_host_address(p->source, p->family),
						p->source_port, p->destination_port };
	if (!bpf_map_lookup_elem(&trials, &test_key))
		bpf_map_update_elem(&last_syns, &key, &now, BPF_ANY);
}

/* If the outgoing SYN-ACK or reset replies to a test connection of `lbhost --doctor`, stores its
 * flags in the map `trials` and returns true. The caller must then drop the packet. */
HF_INLINE bool hf_capture_selftest_reply(const struct hf_packet *p)
{
	const struct hf_host_client_key key = { hf_host_address(p->destination, p->family),
						p->destination_port, p->source_port };
	__u32 *reply_flags = bpf_map_lookup_elem(&trials, &key);

	if (reply_flags)
		*reply_flags = p->tcp_flags;
	return reply_flags;
}

#endif
