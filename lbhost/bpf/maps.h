/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* The settings and maps that the backend's BPF programs share. The agent (lbhost's daemon) writes
 * the `const volatile` settings before it loads the programs. */
#ifndef HF_LBHOST_BPF_MAPS_H
#define HF_LBHOST_BPF_MAPS_H

#include "lib/packet/hook.h"
#include "lbhost/bpf/syn_filter.h"
#include "lbhost/bpf/types.h"
#include "lib/packet/parse.h"
#include "lib/packet/tcp_options.h"

const volatile __u16 gue_port = HF_GUE_PORT; /* in host byte order */
const volatile __u16 tunnel_mtu;	     /* 0: use the interface's MTU */

const volatile bool has_vip_list; /* --vip is given; else `local_addresses` says what is a VIP */
/* Whether --backend is given. It limits the hosts to which packets of unknown connections may be
 * forwarded; without it, a node can name any host. */
const volatile bool has_backend_list;
const volatile bool has_syn_cookies; /* the kernel has the helpers that check SYN cookies */

/* The next variables need explicit initialisers to get the same offsets in the XDP and the tc
 * object file (programs.c). Without one, the compiler orders a variable by its first use, which
 * differs between the two. */
const volatile bool has_conntrack = false; /* the kernel has the conntrack kfuncs */
/* Decapsulation in tc also clears a GRO packet's tunnel flags (gro.h). */
const volatile bool kernel_clears_tunnel_mark = false;
const volatile bool vips_are_translated = false;

const volatile struct hf_host_cookie cookie;

/* The prefixes that --allow, --vip and --backend name. Each key includes its role (enum
 * hf_host_role), so one trie holds all three sets. */
struct {
	__uint(type, BPF_MAP_TYPE_LPM_TRIE);
	__uint(map_flags, BPF_F_NO_PREALLOC);
	__uint(max_entries, HF_HOST_PREFIXES_MAX *HF_HOST_ROLES);
	__type(key, struct hf_host_prefix);
	__type(value, __u8);
} allowed SEC(".maps");

/* The host's own addresses, each with an enum hf_host_address_kind. Tunnel packets to other
 * addresses are passed to the kernel unchanged. */
HF_KEYED_MAP(HASH, struct hf_host_address, __u8, HF_HOST_ADDRESSES_MAX)
local_addresses SEC(".maps");

/* Network namespaces in which connections are looked for, besides the host's own. */
HF_MAP(ARRAY, struct hf_host_namespace, HF_HOST_NAMESPACES_MAX) namespaces SEC(".maps");

/* VIPs for which SYNs have arrived in tunnels, with the bytes that the tunnel adds to a packet. */
HF_KEYED_MAP(LRU_HASH, struct hf_host_address, __u32, HF_HOST_VIPS_MAX) vips SEC(".maps");

/* Claims for lbhost's daemon to send. Each tells a node that this host has a connection. */
HF_RING(1 << 17) claims SEC(".maps");

/* Scratch space for a claim, the message that tells a node that this host has the current packet's
 * connection. It is too large for the BPF stack. */
HF_MAP(PERCPU_ARRAY, struct hf_host_claim, 1) scratch SEC(".maps");

/* Scratch space for the TCP options of the current packet, which are too large for the stack. */
HF_MAP(PERCPU_ARRAY, struct hf_tcp_options, 1) options_scratch SEC(".maps");

/* Limits the rate of claims (messages to nodes, claim.h). Each cell has the time of its last claim,
 * and is selected by some bits of the token in the node's request. */
HF_MAP(ARRAY, __u64, HF_HOST_CLAIM_CELLS) claimed SEC(".maps");

HF_MAP(ARRAY, struct hf_syn_filter, 1) syn_filter SEC(".maps");

HF_MAP(PERCPU_ARRAY, __u64, HF_HOST_COUNTER_END) counters SEC(".maps");

HF_INLINE void hf_count(enum hf_host_counter counter)
{
	__u32 key = counter;
	__u64 *value = bpf_map_lookup_elem(&counters, &key);

	if (value)
		(*value)++;
}

HF_INLINE struct hf_host_address hf_host_address(const __u32 word[4], __u8 family)
{
	return (struct hf_host_address){ family, { word[0], word[1], word[2], word[3] } };
}

#endif
