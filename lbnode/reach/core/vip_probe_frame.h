/* SPDX-License-Identifier: BSD-2-Clause */
/* Writes a probe for a VIP (bpf/other/vip_probe_types.h) in a frame to a router. No I/O. */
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
	uint32_t entropy;	     /* selects the source port */
	struct hf_vip_probe payload; /* without `tag` and `is_udp` */
};

/* `key`: the flow key. Returns the frame's length. */
size_t hf_vip_probe_write_frame(uint8_t frame[HF_VIP_PROBE_FRAME_MAX],
				const struct hf_nexthop *router,
				const struct hf_vip_probe_packet *packet, struct hf_sip_key key);

#endif
