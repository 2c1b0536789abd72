/* SPDX-License-Identifier: BSD-2-Clause */
/* Disables large receive offload (LRO). A NIC with LRO merges segments without recording their
 * size, so they can't be split again. Linux disables LRO for routing and bridging, and lbnode must
 * do the same if its data plane runs in tc. GRO takes its place. Changes are recorded under
 * `instance`, the name of this lbnode. */
#ifndef HF_LBNODE_LRO_H
#define HF_LBNODE_LRO_H

#include <stdbool.h>

/* Disables LRO on the interface's NICs, and logs that. */
void hf_lro_disable(const char *instance, const char *interface);
/* Disables LRO again where this instance has done so before, and another program has enabled it. */
void hf_lro_disable_again(const char *instance, const char *interface);

/* Whether the instance has disabled LRO on one of the interface's NICs since boot. */
bool hf_lro_was_disabled(const char *instance, const char *interface);

/* Enables LRO again where the instance has disabled it. */
void hf_lro_restore(const char *instance);

#endif
