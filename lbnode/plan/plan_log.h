/* SPDX-License-Identifier: BSD-2-Clause */
/* Logs how a new plan differs from the one before. */
#ifndef HF_LBNODE_PLAN_LOG_H
#define HF_LBNODE_PLAN_LOG_H

#include "lbnode/plan/core/plan.h"

/* Both plans are of the same members. */
void hf_plan_log_changes(const struct hf_plan *old, const struct hf_plan *next);
/* Logs only the use of fallbacks. Both plans are of the same configuration. */
void hf_plan_log_fallbacks(const struct hf_plan *old, const struct hf_plan *next);

#endif
