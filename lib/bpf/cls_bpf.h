/* SPDX-License-Identifier: BSD-2-Clause */
/* Attaches tc programs as filters of the clsact qdisc, on kernels without tcx. Our filters are
 * identified by their programs' names. Daemons don't call this directly, but use tc_filter.h. */
#ifndef HF_CLS_BPF_H
#define HF_CLS_BPF_H

#include "lib/bpf/tc_filter.h"

#define HF_CLS_BPF_PRIORITIES 8

/* Attaches the program as near to the front of the filter chain as possible, in place of our
 * previous one. Returns 0 or a negative errno. -EEXIST: no priority is free. -EXDEV: the filter is
 * for egress, but the interface has the qdisc `ingress`, which sees no outgoing packets. */
int hf_cls_bpf_attach(const struct hf_tc_hook *hook, int program);

/* Returns our filter's position in the chain. Filters of other kinds than bpf don't count, since
 * nothing can get in front of them. */
enum hf_tc_position hf_cls_bpf_position(const struct hf_tc_hook *hook);

/* Removes our filter. The clsact qdisc stays: other programs may have added filters to it, and an
 * empty one does no harm. */
void hf_cls_bpf_detach(const struct hf_tc_hook *hook);

/* Adds clsact to the interface, or removes it if it has no filters. Returns whether there was one
 * before, or a negative errno; -EBUSY: it has filters, and was not removed. */
int hf_clsact_set(const char *interface, bool wanted);

/* Removes the qdiscs that any of Holdfast's programs has added, unless they have filters. */
void hf_clsact_remove_added(void);

/* Deletes the marker file which records that Holdfast added the clsact qdisc to this interface.
 * Call it when the interface is gone, and its qdisc with it. */
void hf_clsact_forget(uint32_t ifindex);

/* Opens lbnode's data plane program, if it runs in tc on the interface (tc_node.h). Returns its
 * descriptor, or -ENOENT. */
int hf_cls_bpf_open_node_program(uint32_t ifindex);

#endif
