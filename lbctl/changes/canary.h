/* SPDX-License-Identifier: BSD-2-Clause */
/* Decides whether a canary (the node that gets a new configuration first) has passed. */
#ifndef HF_LBCTL_CANARY_H
#define HF_LBCTL_CANARY_H

#include "lbctl/views/status.h"

/* A canary (the node that gets a change first) rolls itself back unless lbctl confirms the change
 * within this time. */
#define HF_CANARY_CONFIRM_S 30

/*
 * Watches the cluster after `canary` has reloaded its configuration. Returns NULL if the canary has
 * passed, or else the reason, which the caller frees. `context` must not select a node. `before` is
 * the status from before the reload.
 *
 * The canary rolls itself back when its confirmation timer expires. *deadline_ms (by hf_now()) is
 * the last time at which lbctl can still send it a confirmation or a rollback. If health checks are
 * slow, this function restarts the timer, and moves *deadline_ms.
 */
char *hf_canary_watch(const struct hf_context *context, const struct hf_node *canary,
		      const struct hf_status *before, int64_t *deadline_ms);

#endif
