/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A node's data plane in tc must run before Holdfast's other programs, as it does in XDP. Otherwise
 * lbhost would deliver what backends return to the node. So the program is pinned in bpffs for each
 * interface, where other daemons can find it without CAP_SYS_ADMIN.
 */
#ifndef HF_TC_NODE_H
#define HF_TC_NODE_H

#include "lib/base/format.h"
#include "lib/bpf/tc_filter.h"
#include "lib/bpf/xdp_link.h"

/* Followed by the name that an XDP link's bpffs pin would have. */
#define HF_TC_NODE_BPFFS_PREFIX "node-tc-"
#define HF_TC_NODE_BPFFS_PIN(interface)         \
	HF_FORMAT(HF_TC_NODE_BPFFS_PREFIX "%s", \
		  hf_xdp_link_bpffs_pin(interface, (char[HF_XDP_LINK_NAME_SIZE]){ "" }))

extern const struct hf_tc_filter hf_tc_node_filter;

/* Opens the program with this id if it is a node's. Returns its descriptor, or -ENOENT. */
int hf_tc_node_open_program(uint32_t id);

#endif
