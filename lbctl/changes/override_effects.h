/* SPDX-License-Identifier: BSD-2-Clause */
/* Reports the side effects of setting or ending an override (an operator's drain, weight or other
 * state). `target` is as in OverrideSet of control.proto. */
#ifndef HF_LBCTL_OVERRIDE_EFFECTS_H
#define HF_LBCTL_OVERRIDE_EFFECTS_H

#include "lbctl/changes/change.h"

/* Whether an override's target ("POOL/NAME", or "+/NAME" for all pools) selects this backend. */
bool hf_target_has_backend(const char *target, const Holdfast__BackendState *backend);

/* Returns a suffix for the result line that lists the overrides which the command has replaced or
 * ended, or NULL if there are none. The caller frees it. */
char *hf_describe_displaced(const Holdfast__OverrideSet *set, const Holdfast__Result *result);

/* Prints the target's other overrides and holds (named drains), which stay in force after this
 * command has ended one. Returns their number. */
uint32_t hf_print_remaining_overrides(const struct hf_context *context,
				      const Holdfast__Overrides *overrides, const char *target);

/* Warns of each pool in which the drained or disabled `target` was the last backend that was up.
 * `before` is a node's state from before the command. */
void hf_warn_of_last_backend(const struct hf_node *before, const char *target);

/* Waits briefly for the new health check of a backend that was put back in service, so that a
 * script's next command finds it up. Warns if the check has failed. */
void hf_wait_for_new_check(const struct hf_context *context, const char *target);

#endif
