/* SPDX-License-Identifier: BSD-2-Clause */
/* Probes which BPF features the kernel has. The kernel's version is no guide, since distributions
 * add features to old kernels. */
#ifndef HF_BPF_FEATURES_H
#define HF_BPF_FEATURES_H

#include <stdbool.h>

#define HF_KERNEL_BTF "/sys/kernel/btf/vmlinux"

/* Whether the kernel has a feature. `feature` is the name of a program in features.bpf.c. */
bool hf_kernel_has_feature(const char *feature);
/* Whether bpf_skb_adjust_room() can clear a packet's tunnel offload (GSO) flags when it removes the
 * outer header. */
bool hf_kernel_can_clear_tunnel_flags(void);
/* Checks the rights, BTF, and the features that lbnode or lbhost can't do without. Returns 0, or
 * logs the first that is missing and returns a negative errno. */
int hf_kernel_check_requirements(bool is_node);

#endif
