/* SPDX-License-Identifier: BSD-2-Clause */
/* Logs how a new plan (the pools' backends with their states and weights) differs from the previous
 * one. */
#ifndef HF_LBNODE_PLAN_LOG_H
#define HF_LBNODE_PLAN_LOG_H

#include "lbnode/plan/core/plan.h"

/* Logs all changes of backends and pools. Both plans must have the same members. */
void hf_plan_log_changes(const struct hf_plan *old, const struct hf_plan *next);
/* Logs only changes in the use of fallbacks. These are backends that service discovery no longer
 * lists, but that serve again because no listed backend is usable. Both plans must have the same
 * configuration. */
void hf_plan_log_fallbacks(const struct hf_plan *old, const struct hf_plan *next);

#endif
