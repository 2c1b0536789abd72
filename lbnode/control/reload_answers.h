/* SPDX-License-Identifier: BSD-2-Clause */
/* Operators' requests about the configuration (config/changes.h). Most are answered later. False:
 * no answer can be sent. */
#ifndef HF_LBNODE_RELOAD_ANSWERS_H
#define HF_LBNODE_RELOAD_ANSWERS_H

#include "lbnode/control/keeping.h"

bool hf_stage_answer(const struct hf_parts *parts, const Holdfast__Stage *piece,
		     struct hf_connection *to);

/* Answers whether the configuration file, as it stands now or as staged, could be taken. Nothing
 * changes. */
bool hf_trial_answer(const struct hf_parts *parts, const Holdfast__Reload *request,
		     struct hf_connection *to);

bool hf_reload_answer(struct hf_keeping *keeping, const Holdfast__Reload *request,
		      struct hf_connection *to);
bool hf_confirm_answer(struct hf_keeping *keeping, const Holdfast__Confirm *request,
		       struct hf_connection *to);
bool hf_rollback_answer(struct hf_keeping *keeping, const Holdfast__Rollback *request,
			struct hf_connection *to);

#endif
