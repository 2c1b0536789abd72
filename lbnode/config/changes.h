/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Executes configuration changes on this node. Requests are queued, and run one at a time.
 * core/rollout.h makes the decisions; this module does the I/O.
 *
 * - A reload activates the configuration file.
 * - An apply (`lbctl apply`) first sends new cluster-wide sections to each node, which "stages"
 *   them next to its file. A reload then swaps them in.
 * - A confirmation keeps a change that would otherwise be undone after a timeout.
 * - A rollback returns to an earlier configuration.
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
	const struct hf_health *health;
	struct hf_shared_state *shared;
	struct hf_readiness *readiness;
	const struct hf_dataplane *dataplane;
	const struct hf_sync_status *sync;
};

/* The result of a request. No field is NULL. */
struct hf_outcome {
	const char *error;   /* why the request has failed; "": it has succeeded */
	const char *remark;  /* what was done in place of the usual action; "": nothing */
	const char *warning; /* anything else that the operator must know */
};

/* The client that waits for a request's result. reply() is called exactly once, possibly before the
 * function that queues the request has returned. */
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

/* Queues a reload. For an apply, `staged` is the hash of the staged sections, which replace those
 * of the file; otherwise it is NULL. `requester` is NULL if nobody waits for the result. */
void hf_changes_reload(struct hf_changes *changes, const struct hf_reload_request *request,
		       const ProtobufCBinaryData *staged, const struct hf_requester *requester);
void hf_changes_confirm(struct hf_changes *changes, const Holdfast__Confirm *request,
			const struct hf_requester *requester);
void hf_changes_roll_back(struct hf_changes *changes, const Holdfast__Rollback *request,
			  const struct hf_requester *requester);

/* Publishes that an operator has removed the node with this id from the cluster for good. Returns
 * the KV entry that records this, or NULL if the store is full. */
const struct hf_kv_entry *hf_changes_forget_node(struct hf_changes *changes, uint64_t node);
/* Whether another node of the cluster is unreachable; updated every second. Also true while syncd,
 * the gossip daemon, has not reported the nodes. */
bool hf_changes_is_peer_unreachable(const struct hf_changes *changes);

struct hf_staging *hf_changes_staging(struct hf_changes *changes);
/* Returns the state of configuration changes: the cluster's history, and what this node runs. */
const struct hf_rollout *hf_changes_rollout(const struct hf_changes *changes);
/* Describes for `lbctl status` how the file differs from the active configuration; "": it does
 * not. */
const char *hf_changes_describe_file(const struct hf_changes *changes);
/* The file may hold an edit that is not loaded because it has failed its test on a canary node, or
 * was never confirmed. A restart of lbnode ignores such a rejected edit. Returns its digest, or 0
 * if there is none. */
uint64_t hf_changes_rejected_edit(const struct hf_changes *changes);
/* Operators on two sides of a partition can make conflicting changes, of which only one survives.
 * Returns a description of the last change that was dropped so, or NULL if there was none in the
 * last hour. */
const struct hf_lost_decision *hf_changes_lost_decision(const struct hf_changes *changes);

#endif
