/* SPDX-License-Identifier: BSD-2-Clause */
/* Handles lbctl's requests to change the configuration, and passes them on to config/changes.h.
 * Most are answered later, when the change has finished. If a function returns false, the
 * connection must be closed. */
#ifndef HF_LBNODE_RELOAD_ANSWERS_H
#define HF_LBNODE_RELOAD_ANSWERS_H

#include "lbnode/control/deferred_reply.h"

struct hf_reload_answers_deps {
	const struct hf_lbnode *lbnode;
	const struct hf_reload *reload;
	struct hf_changes *changes;
	struct hf_reply_queue *replies;
};

/* Stages (uploads) a chunk of the cluster-wide configuration sections that `lbctl apply` sends. A
 * later reload puts them into the node's file. */
bool hf_stage_answer(const struct hf_reload_answers_deps *deps, const Holdfast__Stage *chunk,
		     struct hf_connection *to);

/* Replies whether a reload would accept the configuration file, as it is now or with the staged
 * sections. The active configuration is not changed. `deps` must outlive the event loop. */
bool hf_dry_run_answer(const struct hf_reload_answers_deps *deps, const Holdfast__Reload *request,
		       struct hf_connection *to);

bool hf_reload_answer(const struct hf_reload_answers_deps *deps, const Holdfast__Reload *request,
		      struct hf_connection *to);
/* Confirms a change that would otherwise be rolled back when its confirmation timeout expires. */
bool hf_confirm_answer(const struct hf_reload_answers_deps *deps, const Holdfast__Confirm *request,
		       struct hf_connection *to);
bool hf_rollback_answer(const struct hf_reload_answers_deps *deps,
			const Holdfast__Rollback *request, struct hf_connection *to);

#endif
