/* SPDX-License-Identifier: BSD-2-Clause */
/* The hook of a new node. lbnode chooses tc by itself where native XDP does not work. A new node
 * also gets it where native XDP has a drawback (lib/card.h). */
#ifndef HF_LBCTL_HOOK_H
#define HF_LBCTL_HOOK_H

/* Returns the configuration, with `xdp_mode: tc` if that is better. The caller frees it. Otherwise
 * warns if a link will go down. */
char *hf_hook_choose(const char *config);

/* Removes the line that hf_hook_choose(), or a former release, has added. */
void hf_hook_remove_choice(char *config);

/* Prints which hook the running node uses, and why. */
void hf_hook_show(const char *instance);

#endif
