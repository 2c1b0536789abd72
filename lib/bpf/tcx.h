/* SPDX-License-Identifier: BSD-2-Clause */
/* Attaches tc programs by tcx (Linux 6.6), which runs before all filters and needs no qdisc. Links
 * that are pinned in bpffs hold the programs. Daemons don't call this directly, but use
 * tc_filter.h. */
#ifndef HF_TCX_H
#define HF_TCX_H

#include "lib/bpf/tc_filter.h"

/* Attaches the program in front of foreign programs, in place of our previous one. Returns 0 or a
 * negative errno. */
int hf_tcx_attach(const struct hf_tc_hook *hook, int program);

enum hf_tc_position hf_tcx_position(const struct hf_tc_hook *hook);

void hf_tcx_detach(const struct hf_tc_hook *hook);

/* Opens lbnode's data plane program, if it runs in tcx on the interface (tc_node.h). Returns its
 * descriptor, or -ENOENT. */
int hf_tcx_open_node_program(uint32_t ifindex);

#endif
