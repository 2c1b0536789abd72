/* SPDX-License-Identifier: BSD-2-Clause */
/* Finds the targets of overrides that an operator's name for a backend stands for. */
#ifndef HF_LBCTL_TARGETS_H
#define HF_LBCTL_TARGETS_H

#include "lbctl/asking/cluster.h"

#define HF_TARGETS_MAX 16

/* Each is "POOL/NAME", or "+/NAME" for the backend in all pools. */
struct hf_targets {
	char text[HF_TARGETS_MAX][160];
	uint32_t count;
};

/* `name` is a backend's name or address, perhaps after "POOL/". There is at least one target. An
 * address may have several, if its pools have different names for it. */
struct hf_targets hf_targets_resolve(const char *instance, const char *name);

/* Whether another node has the target's backend, and this one does not. */
bool hf_target_is_only_elsewhere(const char *instance, const char *target);

#endif
