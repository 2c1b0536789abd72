/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Checks the addresses of incoming packets: whether a frame is for this node, whether a client can
 * have its source address, and whether it is a tunnel packet that nobody should send here. The last
 * two checks are skipped for packets whose forwarding decision is cached.
 */
#ifndef HF_LBNODE_BPF_SOURCE_H
#define HF_LBNODE_BPF_SOURCE_H

#include "lbnode/bpf/hook/frame.h"
#include "lbnode/bpf/maps/service_table.h"
#include "lib/packet/source.h"

/* Whether the frame is addressed to this node. A switch may flood frames for other hosts, and a
 * promiscuous device sees them. A frame for another node would then be forwarded twice. `macs` is
 * the list of this node's MAC addresses, and ends with 0. While that list is empty, all unicast
 * frames are accepted. */
HF_INLINE bool hf_is_for_this_node(const hf_context *ctx)
{
	const void *frame =
		hf_bytes_at((void *)(long)ctx->data, ETH_ALEN, (void *)(long)ctx->data_end);
	/* A truncated frame gets the address 1, which counts as multicast. */
	__u64 mac = frame ? hf_read_mac(frame) : 1;

	if (HF_LIKELY(mac == macs[0]) || hf_kernel_accepts(ctx))
		return true;
	if (mac & 1) /* the group bit of the first byte: multicast or broadcast */
		return false;
	for (int i = 1; i < HF_MACS_MAX && macs[i]; i++)
		if (mac == macs[i])
			return true;
	return !macs[0];
}

/* Whether a client can have this source address. A VIP is not valid: the backends would answer each
 * other, or themselves (the "land" attack, CERT CA-1997-28). */
HF_INLINE bool hf_is_valid_source(const struct hf_service_table *table, const __u32 *source,
				  __u8 family)
{
	return hf_is_host_address(source, family) && !hf_is_vip(table, source, family);
}

/* Whether the packet is addressed to `own`, the prefix of the outer source addresses of this node's
 * tunnels. An all-zero mask means that there is no such prefix. */
HF_INLINE bool hf_is_to_tunnel_source(const struct hf_source_prefix *own, const struct hf_packet *p)
{
	__u32 differs = 0, mask = 0;

	for (int i = 0; i < 4; i++) {
		differs |= (p->destination[i] ^ own->address[i]) & own->mask[i];
		mask |= own->mask[i];
	}
	return mask && !differs;
}

/* Whether the packet is GUE or IPIP. `parsed` is HF_PARSED_FLOW for unfragmented TCP and UDP. */
HF_INLINE bool hf_is_tunnel(const struct hf_packet *p, enum hf_parsed parsed)
{
	if (parsed == HF_PARSED_FLOW)
		return p->protocol == IPPROTO_UDP && p->destination_port == bpf_htons(HF_GUE_PORT);
	return p->protocol == IPPROTO_IPIP || p->protocol == IPPROTO_IPV6;
}

/* Whether this is a tunnel packet to a VIP, or to the source addresses of this node's own tunnels.
 * Callers have already handled those that backends and other nodes send legitimately. The rest come
 * from somebody who poses as a node, or from a node that mistakes this one for a backend. If this
 * machine really is a backend, too (`backend_interface` is set), only those to a VIP count. */
HF_INLINE bool hf_is_tunnel_to_us(const struct hf_service_table *table, const struct hf_packet *p,
				  enum hf_parsed parsed)
{
	return hf_is_tunnel(p, parsed) &&
	       ((!backend_interface &&
		 hf_is_to_tunnel_source(
			 p->family == 4 ? &table->tunnel_source4 : &table->tunnel_source6, p)) ||
		hf_is_vip(table, p->destination, p->family));
}

#endif
