/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Attaches the data plane to interfaces, in one of two hooks: XDP or tc. A file in the instance's
 * directory in bpffs records each attachment. To change the hook, the new program is attached first
 * and the old one is removed afterwards, so no packet for a VIP reaches the kernel.
 */
#ifndef HF_LBNODE_HOOKS_H
#define HF_LBNODE_HOOKS_H

#include <net/if.h>

#include "lib/config/config.h"

struct lb_bpf;

/* Returns 0 if the interface exists and no other instance uses it. Otherwise logs and returns a
 * negative errno. */
int hf_node_hooks_check(const char *instance, const char *interface);

/* Attaches the programs, in place of those that the instance has in the same hook. They must be
 * built for `mode`. Returns 0, or logs and returns a negative errno. */
int hf_node_hooks_attach(const char *instance, const char *interface, const struct lb_bpf *bpf,
			 enum hf_config_xdp_mode mode);

/* Attaches the tc program again if other software has removed it, or has put a program in front of
 * it. In XDP mode, this applies to the tc helper that sends frames for the XDP program. */
void hf_node_hooks_restore(const char *instance, const char *interface, const struct lb_bpf *bpf,
			   enum hf_config_xdp_mode mode);

/* Removes the tc programs. An XDP program is detached by removing its bpffs pin. */
void hf_node_hooks_detach_filters(const char *instance, const char *interface);

/* Extracts the interface from the name of a hook's file in bpffs. Each interface has one for each
 * of its hooks. Returns false for other files. */
bool hf_node_hooks_parse_bpffs_pin(const char *bpffs_pin, char interface[IF_NAMESIZE]);
bool hf_node_hooks_is_attached(const char *instance, const char *interface);

/* Whether any interface runs the program with this descriptor. */
bool hf_node_hooks_is_running(const char *instance, int program);

/* Attaches the program to all of the instance's interfaces that use the program's hook, and
 * detaches those interfaces from the other hook. Returns false if that failed for one of them. */
bool hf_node_hooks_switch_to(const char *instance, int program);

#endif
