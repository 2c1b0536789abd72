/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Executes configuration changes on this node: reload, apply, confirm and rollback. Requests are
 * queued, and run one at a time. The decisions are made by core/rollout.h; this module does the
 * I/O.
 *
 * To learn this folder, start with core/merge.h, the rule that says which configuration a node
 * runs, and core/rollout.h. reload.h activates the file, staging.h receives the sections of `lbctl
 * apply`, rollback_file.h restores a previous file, and catch_up.h fetches a configuration that
 * this node has missed.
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
	struct hf_health *health; /* owns the gossiped key-value (KV) store */
	struct hf_readiness *readiness;
	const struct hf_dataplane *dataplane;
	const struct hf_sync_status *sync;
};

/* The result of a request. No field is NULL. */
struct hf_outcome {
	const char *error;   /* why the request has failed; "": it has succeeded */
	const char *remark;  /* an unusual effect of the request; "": none */
	const char *warning; /* anything else that the operator must know */
};

/* The client that waits for a request's result. reply() is called once, possibly before the
 * function that got the request returns. */
struct hf_requester {
	void (*reply)(const struct hf_requester *requester, const struct hf_outcome *result);
	void *context;
	struct hf_deferred_reply deferred;
};

/* Returns NULL if out of memory. */
struct hf_changes *hf_changes_new(const struct hf_changes_deps *deps);
void hf_changes_delete(struct hf_changes *changes);
/* Call this when the first configuration is active, before the event loop runs. */
void hf_changes_start(struct hf_changes *changes);
void hf_changes_stop(struct hf_changes *changes);

/* Call this 20 times a second. */
void hf_changes_tick(struct hf_changes *changes);

/* Queues a reload. `staged` is the hash of the staged sections (staging.h) that are to replace
 * those of the file, or NULL. `requester` may be NULL. */
void hf_changes_reload(struct hf_changes *changes, const struct hf_reload_request *request,
		       const ProtobufCBinaryData *staged, const struct hf_requester *requester);
void hf_changes_confirm(struct hf_changes *changes, const Holdfast__Confirm *request,
			const struct hf_requester *requester);
void hf_changes_roll_back(struct hf_changes *changes, const Holdfast__Rollback *request,
			  const struct hf_requester *requester);

/* Publishes that an operator has removed the node from the cluster. Returns the KV entry that
 * records this, or NULL if the store is full. */
const struct hf_kv_entry *hf_changes_forget_node(struct hf_changes *changes, uint64_t node);
/* Whether a cluster member is unreachable, as of the last second. Also true while that is not known
 * yet. */
bool hf_changes_is_node_missing(const struct hf_changes *changes);

struct hf_staging *hf_changes_staging(struct hf_changes *changes);
const struct hf_rollout *hf_changes_rollout(const struct hf_changes *changes);
/* Describes how the file differs from the active configuration, as hf_file_watch_describe()
 * does. */
const char *hf_changes_describe_file(const struct hf_changes *changes);
/* Returns the digest of the file's unloaded edit if that edit was rejected, so that a start would
 * ignore it. Otherwise returns 0. */
uint64_t hf_changes_rejected_edit(const struct hf_changes *changes);
/* Returns the last decision of an operator that has lost against a conflicting one, or NULL if
 * there is no recent one. */
const struct hf_lost_decision *hf_changes_lost_decision(const struct hf_changes *changes);

#endif
