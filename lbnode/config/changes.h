/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder changes the configuration. Start with core/merge.h, the rule that says which text a
 * node runs, and core/rollout.h.
 *
 * This file runs them: it takes operators' requests one at a time, and loads what the core asks
 * for. reload.h puts the file in force, staging.h brings the sections of `lbctl apply`,
 * rollback_file.h restores a former file, and catch_up.h fetches one that this node has missed.
 */
#ifndef HF_LBNODE_CHANGES_H
#define HF_LBNODE_CHANGES_H

#include "lbnode/config/core/rollout.h"
#include "lbnode/config/messages.h"
#include "lbnode/config/staging.h"
#include "lib/socket/server.h"

struct hf_changes;

struct hf_changes_deps {
	const struct hf_lbnode *lbnode;
	struct hf_reload *reload;
	struct hf_health *health; /* which has the board */
	struct hf_readiness *readiness;
	const struct hf_dataplane *dataplane;
	const struct hf_sync_status *sync;
};

/* No text is NULL. */
struct hf_outcome {
	const char *error;   /* "": it is done */
	const char *remark;  /* "": that has had the usual effect */
	const char *warning; /* what else the operator must know */
};

/* Who waits for a request. It is answered once, perhaps at once. */
struct hf_requester {
	void (*reply)(const struct hf_requester *requester, const struct hf_outcome *result);
	void *context;
	struct hf_deferred_reply deferred;
};

/* NULL: out of memory. */
struct hf_changes *hf_changes_new(const struct hf_changes_deps *deps);
void hf_changes_delete(struct hf_changes *changes);
/* To be called when the first configuration is in force, before the event loop runs. */
void hf_changes_start(struct hf_changes *changes);
void hf_changes_stop(struct hf_changes *changes);

/* To be called 20 times a second. */
void hf_changes_tick(struct hf_changes *changes);

/* `staged` is the hash of the sections that are to replace the file's, or NULL. `asker` may be
 * NULL. */
void hf_changes_reload(struct hf_changes *changes, const struct hf_reload_request *request,
		       const ProtobufCBinaryData *staged, const struct hf_requester *requester);
void hf_changes_confirm(struct hf_changes *changes, const Holdfast__Confirm *request,
			const struct hf_requester *requester);
void hf_changes_roll_back(struct hf_changes *changes, const Holdfast__Rollback *request,
			  const struct hf_requester *requester);

/* Returns the notice that says so, or NULL without room. */
const struct hf_kv_entry *hf_changes_forget_node(struct hf_changes *changes, uint64_t node);
/* Whether a member is not heard, as of the last second, or that is not known yet. */
bool hf_changes_is_node_missing(const struct hf_changes *changes);

struct hf_staging *hf_changes_staging(struct hf_changes *changes);
const struct hf_rollout *hf_changes_rollout(const struct hf_changes *changes);
/* As hf_file_watch_describe(). */
const char *hf_changes_describe_file(const struct hf_changes *changes);
/* Returns the edit in the file if a start would ignore it, or else 0. */
uint64_t hf_changes_rejected_edit(const struct hf_changes *changes);
/* Returns NULL if no decision has lost lately. */
const struct hf_lost_decision *hf_changes_lost_decision(const struct hf_changes *changes);

#endif
