/* SPDX-License-Identifier: BSD-2-Clause */
/* Handles lbctl's requests to change the configuration, and passes them on to config/changes.h.
 * Most are answered later. If a function returns false, no reply can be sent. */
#ifndef HF_LBNODE_RELOAD_ANSWERS_H
#define HF_LBNODE_RELOAD_ANSWERS_H

#include "lbnode/control/deferred_reply.h"

struct hf_reload_answers_deps {
	const struct hf_lbnode *lbnode;
	const struct hf_reload *reload;
	struct hf_changes *changes;
	struct hf_reply_queue *replies;
};

/* Stores a chunk of the sections that `lbctl apply` sends. */
bool hf_stage_answer(const struct hf_reload_answers_deps *deps, const Holdfast__Stage *chunk,
		     struct hf_connection *to);

/* Replies whether a reload would accept the configuration file, as it is now or with the staged
 * sections. Nothing is changed. `needs` must outlive the event loop. */
bool hf_dry_run_answer(const struct hf_reload_answers_deps *deps, const Holdfast__Reload *request,
		       struct hf_connection *to);

bool hf_reload_answer(const struct hf_reload_answers_deps *deps, const Holdfast__Reload *request,
		      struct hf_connection *to);
bool hf_confirm_answer(const struct hf_reload_answers_deps *deps, const Holdfast__Confirm *request,
		       struct hf_connection *to);
bool hf_rollback_answer(const struct hf_reload_answers_deps *deps,
			const Holdfast__Rollback *request, struct hf_connection *to);

#endif
