/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Chooses the hook of the data plane, native XDP or tc, for `xdp_mode: auto`
 * (lib/bpf/xdp_attempt.h).
 *
 * A NIC may have a drawback in native XDP: a problem that makes a new node choose tc. But a node
 * that already runs in native XDP may need its speed, so it stays there, even after a reboot. For
 * that, the state file INSTANCE.native lists the node's interfaces while a drawback is tolerated,
 * and is empty otherwise.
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
