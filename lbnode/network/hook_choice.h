/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Chooses the hook of the data plane, native XDP or tc, for `xdp_mode: auto`
 * (lib/bpf/xdp_attempt.h). A node that already runs in native XDP may need its speed. So it stays
 * there even if a NIC has a drawback in that mode, also after a reboot. The state file
 * INSTANCE.native then lists its interfaces, and is empty otherwise.
 */
#ifndef HF_LBNODE_HOOK_CHOICE_H
#define HF_LBNODE_HOOK_CHOICE_H

#include "lbnode/network/interfaces.h"

/* Decides interfaces->wanted_mode, without disturbing any NIC. Returns 0, or a logged negative
 * errno. */
int hf_hook_choice_make(struct hf_interfaces *interfaces);

/* Call this just before attaching. Writes the order in which to attach the interfaces. Returns
 * false if a driver refuses native XDP, so that tc must be used after all. */
bool hf_hook_choice_confirm(struct hf_interfaces *interfaces,
			    uint32_t attach_order[HF_XDP_INTERFACES_MAX]);

/* Whether an interface that is added later supports the chosen hook. */
bool hf_hook_choice_allows(struct hf_interfaces *interfaces, const char *name);

/* Saves the choice. Call this when the start has succeeded, and when an interface was added. */
void hf_hook_choice_save(const struct hf_interfaces *interfaces);

/* Forgets the choice. Call this when the data plane is removed. */
void hf_hook_choice_forget(const char *instance);

#endif
