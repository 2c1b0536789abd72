/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Changes of the configuration on one node: apply, reload, canary, confirmation, rollback and
 * catching up. No I/O: it knows texts only by their digests, and tells its caller which to load.
 *
 * Each request adds a revision to the cluster's history (revisions.h), or advances one. Each tick
 * compares the text in force with the node's goal (merge.h). Nothing else decides what a node runs.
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

/* What lbnode has done to the file since it stored its journal. The caller notes that in a way that
 * works on a full disk. Without such a note, a file that differs was edited by hand. */
enum hf_unrecorded {
	HF_UNRECORDED_NONE,
	HF_UNRECORDED_ROLLBACK, /* an operator has asked this node for one */
	HF_UNRECORDED_WRITE,	/* for any other reason */
};

/* A request to put the file in force. */
struct hf_reload_request {
	uint64_t revision;  /* 0: it is for this node alone */
	uint32_t confirm_s; /* 0: it needs no confirmation */
	bool announces;	    /* nodes that were away are to catch up with it */
	bool is_canary;
	bool reaches_others; /* its command does, even if this lbnode has not heard them yet */
	bool is_fetched; /* for HF_ROLLOUT_FETCH; the caller refuses it unless it `catches_up` */
	char author[HF_AUTHOR_SIZE];
	/* Set by hf_rollout_admit(): */
	bool is_applied, catches_up;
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
	HF_CONFIG_EVENT_EDITED,	       /* the node is behind, but keeps its file */
	HF_CONFIG_EVENT_STILL_BEHIND,  /* it has tried several times */
	HF_CONFIG_EVENT_LOST,	       /* its apply has lost against a later revision */
	HF_CONFIG_EVENT_OVERRULED,     /* others refuse a change that it has made alone */
	HF_CONFIG_EVENT_HAS_OVERRULED, /* such a change of another node */
};

struct hf_rollout_calls {
	void (*save)(void *context, const struct hf_journal *journal);
	/* No timer runs any more, so a start must not restore the former file. */
	void (*drop_rollback_file)(void *context);
	void (*notify)(void *context, enum hf_rollout_event event);
	/* This node has made or advanced the revision. */
	void (*published)(void *context, const struct hf_revision *revision);
	void *context;
};

struct hf_rollout {
	struct hf_rollout_calls calls;
	struct hf_node_membership peers;
	struct hf_journal journal;
	struct hf_revisions history;
	uint64_t history_digest;   /* of its notices */
	uint64_t legacy_latest_id; /* the greatest id that only an older release has posted */
	struct hf_ms changed_at;   /* when the history or the peers last did */
	uint64_t peer_changes;
	/* The timer of journal.unconfirmed, and that of an unconfirmed head: */
	struct hf_ms confirm_deadline, head_deadline;
	uint64_t head_deadline_id;
	/* Reaching the goal: */
	struct hf_goal goal;
	bool is_behind;		   /* the node is to load the goal */
	bool restores_whole_file;  /* also its own sections, and not only the shared ones */
	uint64_t restored_at_head; /* the head when the node last restored a text */
	uint64_t reported_skip;	   /* goal.skipped, when it was last reported */
	uint32_t attempts;
	struct hf_ms retry_at;
};

/* What the caller is to do next. */
enum hf_rollout_step {
	HF_ROLLOUT_IDLE,
	/* Write goal.stored to the file, reload, and call hf_rollout_on_restored() or _failed(). */
	HF_ROLLOUT_RESTORE,
	/* Fetch the shared sections goal.digest, and ask for a reload with them. */
	HF_ROLLOUT_FETCH,
};

/* `stored` is all 0 if there is no journal. */
void hf_rollout_init(struct hf_rollout *rollout, const struct hf_rollout_calls *calls,
		     struct hf_publisher publisher, const struct hf_journal *stored,
		     struct hf_stamp stamp, struct hf_ms now);
/* Takes the text that lbnode has started with. If a timer ran, the caller has restored the former
 * file. `summary` says how the text differs from the last one in force. */
void hf_rollout_start(struct hf_rollout *rollout, const struct hf_text_digest *text,
		      const char *summary, enum hf_unrecorded unrecorded);

/* To be called several times a second. `staged_at`: since when an `lbctl apply` is on its way to
 * this node; 0: none is. */
enum hf_rollout_step hf_rollout_tick(struct hf_rollout *rollout, struct hf_ms staged_at,
				     struct hf_ms now);

/* Completes a request. `staged` has the sections that it brings, or is NULL. Returns whether the
 * caller must first secure the text in force for a rollback, or else refuse. */
bool hf_rollout_admit(const struct hf_rollout *rollout, struct hf_reload_request *request,
		      const struct hf_shared_digest *staged);
/* The request has put `text` in force. */
void hf_rollout_on_reloaded(struct hf_rollout *rollout, const struct hf_reload_request *request,
			    const struct hf_text_digest *text, const char *summary,
			    struct hf_ms now);

void hf_rollout_on_restored(struct hf_rollout *rollout, const struct hf_text_digest *text);
/* `is_transient`: the cause is one like a full disk. */
void hf_rollout_on_failed(struct hf_rollout *rollout, bool is_transient, struct hf_ms now);

/* Operators' other requests. The next tick says what they mean for this node's file. */

/* `revision` 0: for this node only. Returns false if there is nothing to confirm. */
bool hf_rollout_confirm(struct hf_rollout *rollout, uint64_t revision);
void hf_rollout_roll_back(struct hf_rollout *rollout, const struct hf_rollback_request *request);
/* The command that has made this revision gives it up. Other operators' revisions stay. */
void hf_rollout_abort(struct hf_rollout *rollout, uint64_t revision);
/* Leaves the revision whose timer runs, on this node alone. A canary has failed then. */
void hf_rollout_drop_unconfirmed(struct hf_rollout *rollout);

/* Reads the history again if the board has changed. */
void hf_rollout_refresh(struct hf_rollout *rollout);
/* Returns a final revision with this id, which follows the head and is of this node. */
struct hf_revision hf_rollout_make_revision(const struct hf_rollout *rollout, uint64_t id,
					    const char *author);

/* The greatest id that this node knows of. */
uint64_t hf_rollout_latest_id(const struct hf_rollout *rollout);
/* Whether the node is behind, and expects to catch up soon. */
bool hf_rollout_is_catching_up(const struct hf_rollout *rollout);
/* Whether the node's own sections were edited after the last revision. */
bool hf_rollout_has_own_edit(const struct hf_rollout *rollout);
/* Time until the node rolls back by itself; 0: no timer runs. */
uint64_t hf_rollout_confirm_left_ms(const struct hf_rollout *rollout, struct hf_ms now);

#endif
