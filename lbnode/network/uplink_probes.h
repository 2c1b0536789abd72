/* SPDX-License-Identifier: BSD-2-Clause */
/* Sends the probes that show whether each uplink (gateway towards backends) forwards, and receives
 * the replies. network/core/uplinks.h evaluates them. The probes are sent as raw frames to each
 * gateway, because the kernel would choose a path by itself. */
#ifndef HF_LBNODE_UPLINK_PROBES_H
#define HF_LBNODE_UPLINK_PROBES_H

#include <uv.h>

#include "lbnode/network/core/uplinks.h"
#include "lib/base/format.h"

struct hf_return_probe;
struct hf_uplink_probes;

struct hf_uplink_probes_deps {
	struct hf_forwarding *forwarding;
	const struct hf_backends *backends;
	const struct hf_resender *resender;
	struct hf_netlink *netlink;
};

/* Opens the raw sockets, which needs CAP_NET_RAW. Returns NULL if out of memory. */
struct hf_uplink_probes *hf_uplink_probes_new(const struct hf_uplink_probes_deps *deps);
void hf_uplink_probes_delete(struct hf_uplink_probes *probes);
int hf_uplink_probes_start(struct hf_uplink_probes *probes, uv_loop_t *loop);
void hf_uplink_probes_stop(struct hf_uplink_probes *probes);

/* Handles a tunnel probe that lbhost, the agent on a backend, has sent back. Ignores probes that
 * other modules have sent. */
void hf_uplink_probes_on_return(struct hf_uplink_probes *probes,
				const struct hf_return_probe *probe);

/* Writes a message that says that the uplink has failed, or that it works again. Returns `text`. */
const char *hf_uplink_describe(const struct hf_uplink *uplink, char text[HF_FORMAT_SIZE]);

#endif
