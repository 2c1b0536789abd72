/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The state machine of configuration changes on one node. Nodes can miss changes, and changes can
 * be undone, so each node keeps working out for itself which configuration it should run.
 *
 * Each change is a revision in the cluster's history (revisions.h), which the nodes gossip in a
 * key-value (KV) store; the latest revision is the head. A reload loads the node's own file. An
 * apply (`lbctl apply`) sends the cluster-wide (shared) sections to all nodes. A rollback undoes
 * earlier revisions. A revision can demand an operator's confirmation, and then expires if none
 * comes in time.
 *
 * The journal (journal.h) lists the texts that this node has loaded. From the history and the
 * journal, hf_rollout_tick() computes the goal: the revision that this node should run (merge.h).
 * If the active text is another one, the node is behind. The caller must then restore a stored
 * text, or catch up: fetch the shared sections from another node.
 *
 * No I/O: texts are known only by their digests. While the caller reloads, it must call no function
 * here that changes anything.
 */
#ifndef HF_LBNODE_CONFIG_ROLLOUT_H
#define HF_LBNODE_CONFIG_ROLLOUT_H

#include "lbnode/config/core/merge.h"

/* Says that lbnode itself has rewritten the configuration file since it last saved its journal. The
 * caller stores this marker in a way that works on a full disk. If lbnode starts without a marker,
 * a file that differs from the journal was edited by hand. */
enum hf_file_marker {
	HF_MARKER_NONE,
	HF_MARKER_ROLLBACK, /* the file was restored for an operator's rollback */
	HF_MARKER_WRITE,    /* the file was rewritten for any other reason */
};

/* A request to load the configuration file. */
struct hf_reload_request {
	/* Id that lbctl has chosen for all nodes; 0: the reload is for this node alone. */
	uint64_t revision;
	uint32_t confirm_s; /* confirmation timeout; 0: no confirmation is needed */
	bool announces;	    /* an apply: nodes that were away must catch up with it later */
	/* This node tests the change before the others get it. The revision stays unconfirmed until
	 * the test has passed. */
	bool is_canary;
	/* lbctl sends the request to other nodes, too. So this node does not count as isolated,
	 * even if its gossip has not reached them yet. */
	bool reaches_others;
	/* The sections were fetched after HF_ROLLOUT_FETCH. The caller refuses the request unless
	 * `is_catch_up` shows that they are still wanted. */
	bool is_fetched;
	bool is_undo; /* the file is this node's previous one, restored by `lbctl rollback --node`
		       */
	char author[HF_AUTHOR_SIZE];
	/* Set by hf_rollout_prepare_reload(). `is_from_apply`: the shared sections come from an
	 * apply or a catch-up, and not from the node's file. `is_catch_up`: they are those of the
	 * goal that this node has missed. */
	bool is_from_apply, is_catch_up;
};

struct hf_rollback_request {
	/* The rollback's own id is `revision`. It undoes the revisions after `target`, up to
	 * `parent`. */
	uint64_t revision, parent, target;
	const char *author, *reason;
	bool reaches_others; /* as in struct hf_reload_request */
};

/* Events for the log. */
enum hf_rollout_event {
	HF_CONFIG_EVENT_UNCONFIRMED,
	HF_CONFIG_EVENT_CONFIRMED_ELSEWHERE,
	HF_CONFIG_EVENT_BEHIND,
	/* The node is behind, but keeps its file, which was edited by hand. */
	HF_CONFIG_EVENT_HAND_EDIT_STAYS,
	HF_CONFIG_EVENT_STILL_BEHIND, /* several attempts to catch up have failed */
	/* This node's apply was superseded by one whose author did not know it. */
	HF_CONFIG_EVENT_APPLY_SUPERSEDED,
	/* Other nodes refuse a change that this node made while isolated. */
	HF_CONFIG_EVENT_OVERRULED_BY_PEER,
	/* This node refuses a change that another made while isolated. */
	HF_CONFIG_EVENT_OVERRULES_PEER,
};

struct hf_rollout_calls {
	void (*save)(void *context, const struct hf_journal *journal);
	/* Called when the confirmation timer stops. The caller removes the copy of the previous
	 * file, which a restart of lbnode would otherwise restore. */
	void (*drop_rollback_file)(void *context);
	void (*notify)(void *context, enum hf_rollout_event event);
	void *context;
};

struct hf_rollout {
	struct hf_rollout_calls calls;
	/* Which other nodes are reachable, and the access to the KV store. */
	struct hf_node_membership peers;
	struct hf_journal journal;
	struct hf_revisions history;
	uint64_t history_digest; /* digest of the KV entries that `history` was read from */
	/* When the history or the peers last changed; 0: since the last tick. */
	struct hf_ms changed_at;
	/* peers.change_count at the last tick. */
	uint64_t seen_peer_changes;
	/* When revisions expire unless they are confirmed. `confirm_deadline` is for the one that
	 * this node has loaded (journal.unconfirmed). `head_deadline` is for the head, whose id was
	 * `head_deadline_id`. */
	struct hf_ms confirm_deadline, head_deadline;
	uint64_t head_deadline_id;
	/* Reaching the goal: */
	struct hf_goal goal;
	bool is_behind; /* the node must load the goal */
	/* For HF_ROLLOUT_RESTORE: also restore the node's own sections, those that are not
	 * shared. */
	bool restores_whole_file;
	uint64_t restored_at_head; /* id of the head when the node last restored a text */
	/* The last goal.declined_id that was logged. */
	uint64_t reported_declined_id;
	/* Attempts to reach the goal since the history or the peers last changed. */
	uint32_t attempts;
	/* Time of the next attempt; 0: at once; INT64_MAX: not until something changes. */
	struct hf_ms retry_at;
};

/* What the caller must do next. */
enum hf_rollout_step {
	HF_ROLLOUT_IDLE,
	/* Write goal.stored to the file, reload, and call hf_rollout_on_restored() or
	 * hf_rollout_on_restore_failed(). */
	HF_ROLLOUT_RESTORE,
	/* Fetch the shared sections with the digest goal.digest, and request a reload with them. */
	HF_ROLLOUT_FETCH,
};

/* `stored` is the saved journal, or all 0 if there is none. `stamp` is the cluster's time. */
void hf_rollout_init(struct hf_rollout *rollout, const struct hf_rollout_calls *calls,
		     struct hf_publisher publisher, const struct hf_journal *stored,
		     struct hf_stamp stamp, struct hf_ms now);
/* Records the text that lbnode has started with. If the last lbnode ended while a revision was
 * unconfirmed, the caller must already have restored the previous file. `summary` says how the text
 * differs from the last active one. */
void hf_rollout_start(struct hf_rollout *rollout, const struct hf_text_digest *text,
		      const char *summary, enum hf_file_marker marker);

/* Call this several times a second. `staged_at` is when this node received the sections of an apply
 * whose reload is still to come; 0: there is none. */
enum hf_rollout_step hf_rollout_tick(struct hf_rollout *rollout, struct hf_ms staged_at,
				     struct hf_ms now);

/* Call this before a reload. Sets the request's `is_from_apply` and `is_catch_up`. `staged` is the
 * digest of the shared sections that the request brings, or NULL. Returns true if the caller must
 * first write the active text to a rollback file. If that write fails, the caller must refuse the
 * request. */
bool hf_rollout_prepare_reload(const struct hf_rollout *rollout, struct hf_reload_request *request,
			       const struct hf_shared_digest *staged);
/* Call this when the request has made `text` the active configuration. */
void hf_rollout_on_reloaded(struct hf_rollout *rollout, const struct hf_reload_request *request,
			    const struct hf_text_digest *text, const char *summary,
			    struct hf_ms now);

void hf_rollout_on_restored(struct hf_rollout *rollout, const struct hf_text_digest *text);
/* Call this when restoring the goal has failed. If `is_transient`, as for a full disk, the restore
 * is retried after a while. */
void hf_rollout_on_restore_failed(struct hf_rollout *rollout, bool is_transient, struct hf_ms now);

/* The next functions handle operators' other requests. They change no file; the next tick returns
 * what the caller must load. */

/* Confirms a revision. If `revision` is 0, confirms the one that is unconfirmed on this node, for
 * this node only. Returns false if none is unconfirmed, unless the latest one was confirmed. */
bool hf_rollout_confirm(struct hf_rollout *rollout, uint64_t revision);
void hf_rollout_roll_back(struct hf_rollout *rollout, const struct hf_rollback_request *request);
/* Withdraws a revision, because the lbctl command that created it has given up. Unlike a rollback,
 * this undoes no other revision. */
void hf_rollout_abort(struct hf_rollout *rollout, uint64_t revision);
/* Abandons the revision whose confirmation timer runs, on this node only. If it is a canary, the
 * canary has then failed. */
void hf_rollout_drop_unconfirmed(struct hf_rollout *rollout);

/* Rereads the history if the revisions in the KV store have changed. */
void hf_rollout_refresh(struct hf_rollout *rollout);
/* Returns a new final revision with this id, made by this node, whose parent is the head. */
struct hf_revision hf_rollout_make_revision(const struct hf_rollout *rollout, uint64_t id,
					    const char *author);

/* Returns the greatest revision id that this node knows of. */
uint64_t hf_rollout_latest_id(const struct hf_rollout *rollout);
/* Whether the node has missed its goal, and still expects to fetch or restore it soon. */
bool hf_rollout_is_catching_up(const struct hf_rollout *rollout);
/* Whether the node's own sections were edited and reloaded after the cluster's last change. */
bool hf_rollout_has_own_edit(const struct hf_rollout *rollout);
/* Whether such an edit was rolled back, and nothing has changed since. */
bool hf_rollout_has_undone_edit(const struct hf_rollout *rollout);
/* Returns the time until the node rolls back by itself; 0: no confirmation timer runs. */
uint64_t hf_rollout_confirm_left_ms(const struct hf_rollout *rollout, struct hf_ms now);

#endif
