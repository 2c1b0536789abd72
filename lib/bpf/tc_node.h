/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * When lbnode's data plane runs in tc, it must come before Holdfast's other tc programs, as it
 * would in XDP. Otherwise, on a host that is a backend too, lbhost would consume the packets that
 * other backends send back to lbnode. So lbnode pins its program in bpffs for each interface. There
 * other daemons can find it without CAP_SYS_ADMIN, and attach behind it.
 */
#ifndef HF_TC_NODE_H
#define HF_TC_NODE_H

#include "lib/base/format.h"
#include "lib/bpf/tc_filter.h"
#include "lib/bpf/xdp_link.h"

/* The bpffs pin of lbnode's tc program on an interface is this prefix, followed by the result of
 * hf_xdp_link_bpffs_pin(). */
#define HF_TC_NODE_BPFFS_PREFIX "node-tc-"
#define HF_TC_NODE_BPFFS_PIN(interface)         \
	HF_FORMAT(HF_TC_NODE_BPFFS_PREFIX "%s", \
		  hf_xdp_link_bpffs_pin(interface, (char[HF_XDP_LINK_NAME_SIZE]){ "" }))

extern const struct hf_tc_filter hf_tc_node_filter;

/* Opens the BPF program with this id if it is the tc data plane of an lbnode. Returns its
 * descriptor, or -ENOENT. */
int hf_tc_node_open_program(uint32_t id);

#endif
