/* SPDX-License-Identifier: BSD-2-Clause */
/* Reports what follows from the end of an override. `target` is as in OverrideSet of
 * control.proto. */
#ifndef HF_LBCTL_OVERRIDE_EFFECTS_H
#define HF_LBCTL_OVERRIDE_EFFECTS_H

#include "lbctl/changes/decider.h"

/* Prints what else holds for the target, after a command has ended its override with this action.
 * Returns false if that command was the wrong one: it had nothing to end, and something else keeps
 * the target from the state that the operator has asked for. */
bool hf_report_what_stays(const struct hf_context *context, const struct hf_node *decider,
			  const char *target, const char *action, enum hf_decision decision);

/* Waits briefly for the new health check of a backend that was put back in service, so that a
 * script's next command finds it up. Warns if the check has failed. */
void hf_wait_for_new_check(const struct hf_context *context, const struct hf_node *decider,
			   const char *target);

#endif
