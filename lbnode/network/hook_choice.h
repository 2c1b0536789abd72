/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Chooses the data plane's hook, native XDP or tc, for `xdp_mode: auto`. Trying native XDP restarts
 * some NICs, so a precheck comes first (lib/bpf/xdp_attempt.h). Call the first two functions in
 * order at lbnode's start.
 *
 * On some NICs native XDP works, but has a drawback, for which a new node chooses tc. A node that
 * already runs in native XDP may need its speed, so it stays there. The choice is saved, so that
 * this holds after a reboot too.
 */
#ifndef HF_LBNODE_HOOK_CHOICE_H
#define HF_LBNODE_HOOK_CHOICE_H

#include "lbnode/network/interfaces.h"

/* Sets interfaces->wanted_mode, by checks that disturb no NIC. Returns 0, or a negative errno,
 * which is logged. */
int hf_hook_choice_precheck(struct hf_interfaces *interfaces);

/* Call this just before attaching. Writes the indexes of the interfaces to `attach_order`, in the
 * order in which to attach them. Returns false if a driver refuses native XDP, so that tc must be
 * used after all. */
bool hf_hook_choice_try_native(struct hf_interfaces *interfaces,
			       uint32_t attach_order[HF_XDP_INTERFACES_MAX]);

/* Whether an interface that is added later supports the chosen hook. */
bool hf_hook_choice_allows(struct hf_interfaces *interfaces, const char *name);

/* Saves the choice. Call this when the start has succeeded, and when an interface was added. */
void hf_hook_choice_save(const struct hf_interfaces *interfaces);

/* Forgets the choice. Call this when the data plane is removed. */
void hf_hook_choice_forget(const char *instance);

#endif
