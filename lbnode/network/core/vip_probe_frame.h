/* SPDX-License-Identifier: BSD-2-Clause */
/* Builds the Ethernet frame of a VIP probe: a test packet that is addressed to a VIP. A node sends
 * it to a router, to see whether the router delivers it to any node of the cluster
 * (bpf/other/vip_probe_types.h). No I/O. */
#ifndef HF_LBNODE_VIP_PROBE_FRAME_H
#define HF_LBNODE_VIP_PROBE_FRAME_H

#include <stddef.h>

#include "lbnode/bpf/maps/types.h"
#include "lbnode/bpf/other/vip_probe_types.h"
#include "lib/net/address.h"
#include "lib/packet/siphash.h"

#define HF_VIP_PROBE_FRAME_MAX 100

/* Where a probe goes. */
struct hf_probe_destination {
	struct hf_address address;
	uint16_t port;	  /* host order */
	uint8_t protocol; /* TCP or UDP */
};

struct hf_vip_probe_packet {
	struct hf_address source;
	struct hf_probe_destination destination;
	/* A random number, which selects the source port and the IPv6 flow label. */
	uint32_t entropy;
	/* The caller need not set the payload's `tag` and `is_udp`. hf_vip_probe_write_frame()
	 * computes both, and writes them only into the frame. */
	struct hf_vip_probe payload;
};

/* Writes the frame, and returns its length. The payload's tag is a hash of the packet's addresses
 * and ports, keyed with `key`. Nodes recognise a probe by that tag. */
size_t hf_vip_probe_write_frame(uint8_t frame[HF_VIP_PROBE_FRAME_MAX],
				const struct hf_nexthop *router,
				const struct hf_vip_probe_packet *packet, struct hf_sip_key key);
/* Writes a change hint (forwarding/change_hints.c) for another node, and returns its length. It
 * goes to the port of the tunnels between nodes, which firewalls let pass. */
size_t hf_hint_write_frame(uint8_t frame[HF_VIP_PROBE_FRAME_MAX], const struct hf_nexthop *hop,
			   const struct hf_backend *peer, uint32_t services, struct hf_sip_key key);

#endif
