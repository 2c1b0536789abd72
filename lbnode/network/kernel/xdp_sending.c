// SPDX-License-Identifier: BSD-2-Clause
/* Finds out whether a device can transmit frames that XDP redirects to it. If the kernel does not
 * report the device's XDP features, the answer is inferred from its attached program and its
 * driver. */
#include "lbnode/network/kernel/netlink.h"

#include <bpf/libbpf.h>
#include <linux/if_link.h>

#include "lib/nic/nic.h"
#include "lib/nic/xdp_features.h"

/* Whether the device has a native XDP program. Most drivers create transmit queues for redirected
 * frames only then. */
static bool has_native_program(uint32_t ifindex)
{
	LIBBPF_OPTS(bpf_xdp_query_opts, query);

	return bpf_xdp_query(ifindex, 0, &query) == 0 && query.attach_mode == XDP_ATTACHED_DRV;
}

/* Whether the device, or a NIC below it, is a veth that is known to drop all that a native XDP
 * program sends. */
static bool is_veth_that_drops(uint32_t ifindex)
{
	char name[IF_NAMESIZE];

	return if_indextoname(ifindex, name) && hf_nic_any_of(name, hf_nic_drops_xdp_tx);
}

/* `jumbo`: the frames may be larger than one buffer of the driver. */
bool hf_xdp_can_transmit(uint32_t ifindex, bool jumbo)
{
	const uint64_t needed = HF_XDP_SENDS_REDIRECTS | (jumbo ? HF_XDP_SENDS_JUMBO : 0);
	uint64_t features;

	if (!hf_xdp_read_features(ifindex, &features))
		return has_native_program(ifindex) && !is_veth_that_drops(ifindex);
	return (features & needed) == needed;
}
