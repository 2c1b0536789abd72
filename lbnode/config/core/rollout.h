/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The state machine of configuration changes on one node: apply, reload, canary, confirmation,
 * rollback and catching up. No I/O: it knows configuration texts only by their digests, and returns
 * to its caller which one to load.
 *
 * Each request adds a revision to the cluster's history (revisions.h), or advances one. The journal
 * (journal.h) lists the texts that this node has loaded. Each tick compares the active text with
 * the node's goal, the revision that it should run (merge.h). Nothing else decides what a node
 * runs. A revision has these states:
 *
 *                     with --confirm or --canary            confirmed
 *      apply, reload ----------------------------> UNCONFIRMED -------+
 *            |                                          | timeout     v    refused by others
 *            |                                          v           FINAL ----> OVERRULED
 *            |                                       EXPIRED ---------^
 *            +--------------------------------------------------------+
 *
 * The caller does one thing at a time: while it reloads, it calls no function here that changes
 * anything.
 */
#ifndef HF_LBNODE_CONFIG_ROLLOUT_H
#define HF_LBNODE_CONFIG_ROLLOUT_H

#include "lbnode/config/core/merge.h"

/* What lbnode has done to the configuration file since it last saved its journal. The caller
 * records this in a way that works on a full disk. Without such a marker, a file that differs from
 * the journal was edited by hand. */
enum hf_file_marker {
	HF_MARKER_NONE,
	HF_MARKER_ROLLBACK, /* restored it for an operator's rollback */
	HF_MARKER_WRITE,    /* wrote it for any other reason */
};

/* A request to load the configuration file. */
struct hf_reload_request {
	uint64_t revision;  /* id of the revision; 0: the reload is for this node alone */
	uint32_t confirm_s; /* confirmation timeout; 0: no confirmation is needed */
	bool announces;	    /* nodes that were away must catch up with this change */
	bool is_canary;
	/* The command also goes to other nodes, even if this lbnode has not reached them yet. */
	bool reaches_others;
	/* Results from HF_ROLLOUT_FETCH; the caller refuses it unless `is_catch_up` is set. */
	bool is_fetched;
	char author[HF_AUTHOR_SIZE];
	/* Set by hf_rollout_prepare_reload(): */
	bool is_applied, is_catch_up;
};

struct hf_rollback_request {
	uint64_t revision, parent, target; /* as in struct hf_revision */
	const char *author, *reason;
	bool reaches_others; /* as in struct hf_reload_request */
};

enum hf_rollout_event {
	HF_CONFIG_EVENT_UNCONFIRMED,
	HF_CONFIG_EVENT_CONFIRMED_ELSEWHERE,
	HF_CONFIG_EVENT_BEHIND,
	/* The node is behind, but keeps its file, which was edited by hand. */
	HF_CONFIG_EVENT_EDITED,
	HF_CONFIG_EVENT_STILL_BEHIND, /* several attempts to catch up have failed */
	HF_CONFIG_EVENT_LOST,	      /* this node's apply has lost against a later revision */
	/* Other nodes refuse a change that this node made while isolated. */
	HF_CONFIG_EVENT_OVERRULED,
	/* This node refuses a change that another made while isolated. */
	HF_CONFIG_EVENT_HAS_OVERRULED,
};

struct hf_rollout_calls {
	void (*save)(void *context, const struct hf_journal *journal);
	/* Called when the confirmation timer stops, so that a start no longer restores the previous
	 * file. */
	void (*drop_rollback_file)(void *context);
	void (*notify)(void *context, enum hf_rollout_event event);
	/* Called when this node has created or advanced the revision. */
	void (*published)(void *context, const struct hf_revision *revision);
	void *context;
};

struct hf_rollout {
	struct hf_rollout_calls calls;
	struct hf_node_membership peers;
	struct hf_journal journal;
	struct hf_revisions history;
	uint64_t history_digest;   /* digest of the KV entries that `history` was read from */
	uint64_t legacy_latest_id; /* the greatest id that only an older release has published */
	struct hf_ms changed_at;   /* when the history or the peers last changed */
	uint64_t seen_peer_changes;
	/* The confirmation deadlines of journal.unconfirmed, and of the head (latest revision) if
	 * that is unconfirmed: */
	struct hf_ms confirm_deadline, head_deadline;
	uint64_t head_deadline_id;
	/* Reaching the goal: */
	struct hf_goal goal;
	bool is_behind; /* the node must load the goal */
	/* Restore the node's own sections, too, and not only the shared ones. */
	bool restores_whole_file;
	uint64_t restored_at_head; /* id of the head when the node last restored a text */
	uint64_t reported_skip;	   /* the value of goal.skipped that was last reported */
	uint32_t attempts;
	struct hf_ms retry_at;
};

/* What the caller must do next. */
enum hf_rollout_step {
	HF_ROLLOUT_IDLE,
	/* Write goal.stored to the file, reload, and call hf_rollout_on_restored() or
	 * hf_rollout_on_failed(). */
	HF_ROLLOUT_RESTORE,
	/* Fetch the shared sections with the digest goal.digest, and request a reload with them. */
	HF_ROLLOUT_FETCH,
};

/* `stored` is the saved journal, or all 0 if there is none. */
void hf_rollout_init(struct hf_rollout *rollout, const struct hf_rollout_calls *calls,
		     struct hf_publisher publisher, const struct hf_journal *stored,
		     struct hf_stamp stamp, struct hf_ms now);
/* Records the text that lbnode has started with. If a confirmation timer was running, the caller
 * has already restored the previous file. `summary` says how the text differs from the last active
 * one. */
void hf_rollout_start(struct hf_rollout *rollout, const struct hf_text_digest *text,
		      const char *summary, enum hf_file_marker marker);

/* Call this several times a second. `staged_at` is the time since which an `lbctl apply` has been
 * staged on this node; 0: none is. */
enum hf_rollout_step hf_rollout_tick(struct hf_rollout *rollout, struct hf_ms staged_at,
				     struct hf_ms now);

/* Sets the request's `is_applied` and `is_catch_up`. `staged` is the digest of the sections that it
 * brings, or NULL. Returns whether the caller must first save the active text for a rollback, and
 * refuse the request if that fails. */
bool hf_rollout_prepare_reload(const struct hf_rollout *rollout, struct hf_reload_request *request,
			       const struct hf_shared_digest *staged);
/* Call this when the request has made `text` the active configuration. */
void hf_rollout_on_reloaded(struct hf_rollout *rollout, const struct hf_reload_request *request,
			    const struct hf_text_digest *text, const char *summary,
			    struct hf_ms now);

void hf_rollout_on_restored(struct hf_rollout *rollout, const struct hf_text_digest *text);
/* Call this when restoring the goal has failed. `is_transient`: the cause may pass, like a full
 * disk. */
void hf_rollout_on_failed(struct hf_rollout *rollout, bool is_transient, struct hf_ms now);

/* Operators' other requests. The next tick returns what they mean for this node's file. */

/* Confirms a revision; 0: this node's unconfirmed one, for this node only. Returns false if there
 * is nothing to confirm. */
bool hf_rollout_confirm(struct hf_rollout *rollout, uint64_t revision);
void hf_rollout_roll_back(struct hf_rollout *rollout, const struct hf_rollback_request *request);
/* Withdraws a revision, at the request of the command that created it. Other operators' revisions
 * stay. */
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
/* Whether the node lacks its goal, and expects to catch up soon. */
bool hf_rollout_is_catching_up(const struct hf_rollout *rollout);
/* Whether the node's own sections were edited after the last revision. */
bool hf_rollout_has_own_edit(const struct hf_rollout *rollout);
/* Returns the time until the node rolls back by itself; 0: no confirmation timer runs. */
uint64_t hf_rollout_confirm_left_ms(const struct hf_rollout *rollout, struct hf_ms now);

#endif
