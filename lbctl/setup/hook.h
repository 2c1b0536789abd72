/* SPDX-License-Identifier: BSD-2-Clause */
/* Reports the hook, XDP or tc, of a new node. lbnode chooses the hook by the same table of drivers
 * (lib/nic/drivers.h). */
#ifndef HF_LBCTL_HOOK_H
#define HF_LBCTL_HOOK_H

/* Warns if a link will go down when a node starts with this configuration. */
void hf_hook_warn(const char *config);

/* Removes the `xdp_mode` that `lbctl init` of an older release has added. */
void hf_hook_remove_xdp_mode(char *config);

/* Prints which hook the running node uses, and why. */
void hf_hook_show(const char *instance);

#endif
