/* SPDX-License-Identifier: BSD-2-Clause */
/* Reports the hook, XDP or tc, of a new node. lbnode chooses the hook by the same table of drivers
 * (lib/nic/drivers.h). */
#ifndef HF_LBCTL_HOOK_H
#define HF_LBCTL_HOOK_H

/* Warns if a node that starts with this configuration will take a link down, because attaching XDP
 * resets its NIC. */
void hf_hook_warn(const char *config);

/* Prints for each interface of the running node whether it forwards by XDP or from tc, and why. */
void hf_hook_show(const char *instance);

#endif
