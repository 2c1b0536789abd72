/* SPDX-License-Identifier: BSD-2-Clause */
/* Resolves the backend name or address that an operator has typed to the targets of overrides. */
#ifndef HF_LBCTL_TARGETS_H
#define HF_LBCTL_TARGETS_H

#include "lbctl/client/cluster.h"

/* The backends that an override applies to. Each is "POOL/NAME", or "+/NAME" for the backend in all
 * pools. */
struct hf_targets {
	char (*text)[160];
	uint32_t count;
};

/* Resolves `name`, a backend's name or address, optionally after "POOL/". Returns at least one
 * target. An address gives several targets if pools have different names for it. But if a backend
 * is named after that address, only that backend is returned. */
struct hf_targets hf_targets_resolve(const char *instance, const char *name);

/* Adds a target, unless it is there already. */
void hf_targets_add(struct hf_targets *targets, const char *target);

void hf_targets_free(struct hf_targets *targets);
#define HF_SCOPED_TARGETS __attribute__((cleanup(hf_targets_free))) struct hf_targets

/* Whether another node has the target's backend, and `node` does not. */
bool hf_target_is_only_elsewhere(const char *instance, const char *node, const char *target);

#endif
