/* SPDX-License-Identifier: BSD-2-Clause */
/* Finds the targets of overrides that an operator's name for a backend stands for. */
#ifndef HF_LBCTL_TARGETS_H
#define HF_LBCTL_TARGETS_H

#include "lbctl/client/cluster.h"

/* Each is "POOL/NAME", or "+/NAME" for the backend in all pools. */
struct hf_targets {
	char (*text)[160];
	uint32_t count;
};

/* `name` is a backend's name or address, perhaps after "POOL/". There is at least one target. An
 * address may have several, if its pools have different names for it. But if a backend is
 * called so, it stands for that name alone. */
struct hf_targets hf_targets_resolve(const char *instance, const char *name);

void hf_targets_free(struct hf_targets *targets);
#define HF_SCOPED_TARGETS __attribute__((cleanup(hf_targets_free))) struct hf_targets

/* Whether another node has the target's backend, and this one does not. */
bool hf_target_is_only_elsewhere(const char *instance, const char *target);

#endif
