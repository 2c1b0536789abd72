/* SPDX-License-Identifier: BSD-2-Clause */
/* Writes a probe (lib/packet/returns.h) in a backend's tunnel, as the data plane would. No I/O. */
#ifndef HF_LBNODE_SETTLE_PROBE_FRAME_H
#define HF_LBNODE_SETTLE_PROBE_FRAME_H

#include "lbnode/bpf/types.h"
#include "lib/address.h"

#define HF_PROBE_FRAME_MAX 136

struct hf_probe_of_returns {
	const struct hf_backend *backend;
	const struct hf_nexthop *nexthop;
	struct hf_address vip;
	uint16_t id; /* the backend's */
	uint32_t secret;
	uint32_t entropy; /* selects the path */
};

/* Returns the frame's length. */
size_t hf_probe_frame(uint8_t frame[HF_PROBE_FRAME_MAX], const struct hf_probe_of_returns *probe);

#endif
