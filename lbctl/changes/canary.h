/* SPDX-License-Identifier: BSD-2-Clause */
/* Decides whether a canary (the node that gets a new configuration first) has passed. */
#ifndef HF_LBCTL_CANARY_H
#define HF_LBCTL_CANARY_H

#include "lbctl/views/status.h"

/* A canary that is not confirmed within this time rolls itself back. */
#define HF_CANARY_CONFIRM_S 30

/*
 * Watches the cluster after `canary` has reloaded. `context` must not select a node, and `before`
 * is the status from before that reload. Returns NULL if the canary has passed, or else the reason,
 * which the caller frees.
 *
 * *deadline_ms is the last time (hf_now()) at which a verdict reaches the canary before it rolls
 * itself back. It is moved if slow checks make it necessary to restart the canary's timer.
 */
char *hf_canary_watch(const struct hf_context *context, const struct hf_node *canary,
		      const struct hf_status *before, int64_t *deadline_ms);

#endif
