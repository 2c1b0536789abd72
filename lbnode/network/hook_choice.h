/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Chooses between native XDP and tc for `xdp_mode: auto` (lib/bpf/xdp_attempt.h). A node that runs
 * in native XDP may need its speed. So it stays there despite a drawback, also after a reboot: the
 * file INSTANCE.native then names its interfaces, and is empty otherwise.
 */
#ifndef HF_LBNODE_HOOK_CHOICE_H
#define HF_LBNODE_HOOK_CHOICE_H

#include "lbnode/network/interfaces.h"

/* Sets `wanted`, and disturbs no card. Returns 0 or a negative errno, logged. */
int hf_hook_choice_make(struct hf_interfaces *interfaces);

/* Call this when only attaching is left. Writes the order in which to attach. Returns false if a
 * driver refuses, and tc must be used after all. */
bool hf_hook_choice_confirm(struct hf_interfaces *interfaces,
			    uint32_t attach_order[HF_XDP_INTERFACES_MAX]);

/* Whether an interface that is added later can have the hook that was chosen. */
bool hf_hook_choice_allows(struct hf_interfaces *interfaces, const char *name);

/* Call this when the start has succeeded, and when an interface was added. */
void hf_hook_choice_save(const struct hf_interfaces *interfaces);

/* For removing the data plane. */
void hf_hook_choice_forget(const char *instance);

#endif
