/* SPDX-License-Identifier: BSD-2-Clause */
/* Builds the probe that tests whether lbhost, the agent on a backend, sends packets of unknown
 * connections back to this node. No I/O. */
#ifndef HF_LBNODE_NETWORK_PROBE_FRAME_H
#define HF_LBNODE_NETWORK_PROBE_FRAME_H

#include <stdbool.h>
#include <stddef.h>

#include "lbnode/bpf/hot/outer.h"
#include "lib/net/address.h"

#define HF_PROBE_FRAME_MAX 136

/* What a probe is built from. */
struct hf_return_probe_params {
	const struct hf_backend *backend;
	const struct hf_nexthop *nexthop;
	struct hf_address vip;
	uint16_t id; /* the backend's id */
	/* A random value that comes back with the probe, and authenticates it. */
	uint32_t secret;
	uint32_t entropy;     /* selects the ECMP path */
	bool is_unprivileged; /* with GUE, don't use a privileged source port */
};

/* Encapsulates a TCP segment without options or data as the data plane would do it. Returns the
 * frame's length. */
size_t hf_tunnel_frame_write(uint8_t frame[HF_PROBE_FRAME_MAX], const struct hf_backend *backend,
			     const struct hf_nexthop *nexthop, const struct hf_inner_info *inner,
			     const void *packet);

/* The same for a probe (lib/packet/returns.h). */
size_t hf_probe_frame_write(uint8_t frame[HF_PROBE_FRAME_MAX],
			    const struct hf_return_probe_params *probe);

#endif
