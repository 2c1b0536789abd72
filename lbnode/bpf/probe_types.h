/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* Types shared by lbnode and the tc programs that send its health checks (probes) to a VIP through
 * one backend's tunnel (probe.bpf.c). A probe's socket connects to a placeholder address, which the
 * programs translate to and from the VIP. */
#ifndef HF_LBNODE_BPF_PROBE_TYPES_H
#define HF_LBNODE_BPF_PROBE_TYPES_H

#include <linux/types.h>

/* The upper 16 bits of the SO_MARK of a probe's socket. The lower 16 bits are an index into the map
 * `targets`, whose values are struct hf_tunnel_target. */
#define HF_PROBE_MARK	  0x4846
#define HF_PROBE_TARGETS  65536
#define HF_PROBES_INITIAL 4096 /* initial capacity of `answers`, the map of expected replies */

/* Where a probe goes: through this backend's tunnel to this VIP. */
struct hf_tunnel_target {
	__u32 vip[4];
	__u16 backend;
	__u8 family; /* address family of the VIP */
	__u8 reserved;
};

/* The key of the map `answers`. Identifies the reply to a probe by its source address and port, and
 * by the port of the probe's socket. */
struct hf_probe_reply_key {
	__u32 vip[4];
	__be16 vip_port, own_port;
	__u8 family, protocol;
	__u8 reserved[2];
};

/* The value of the map `answers`: the placeholder address to which the probe's socket is
 * connected, and that socket's own port. */
struct hf_probe_placeholder {
	__u32 address[4];
	__be16 port, reserved;
};

#endif
