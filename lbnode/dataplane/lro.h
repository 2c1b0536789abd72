/* SPDX-License-Identifier: BSD-2-Clause */
/* A card with LRO joins segments without keeping their size, so they can't be split again. Linux
 * turns it off for routing and bridging, and a node in tc must do the same. GRO takes its place. */
#ifndef HF_LBNODE_LRO_H
#define HF_LBNODE_LRO_H

#include <stdbool.h>

/* Turns it off on the interface's cards, which is logged. */
void hf_lro_disable(const char *instance, const char *interface);
/* The same where the instance has done that before, and another program has undone it. */
void hf_lro_disable_again(const char *instance, const char *interface);

/* Whether the instance has turned it off on one of the interface's cards since the boot. */
bool hf_lro_was_disabled(const char *instance, const char *interface);

/* Turns it on again where the instance has turned it off. */
void hf_lro_restore(const char *instance);

#endif
