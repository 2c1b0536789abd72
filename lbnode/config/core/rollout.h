/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The state machine of the configuration: apply, canary, confirmation, rollback and catching up. No
 * I/O: it knows texts only by their digests, and tells its caller what to do with the files.
 *
 * A **change** is one event of the cluster, with one id (lib/cluster/change_id.h). Each node that
 * it has changed keeps a record of it, and the text from before. The board has its ruling
 * (ruling.h), and those nodes follow that, also if they learn of it much later:
 *
 *                with --confirm              confirmed
 *      reload, -----------------> ON TRIAL ------------+
 *      apply   --+                 |     |             v    rollback
 *                |      time is up |     | rollback   DONE <--------> UNDONE
 *                |                 v     +-------------^----------------^
 *                |               LAPSED ---------------+ confirmed elsewhere
 *                +-------------------------------------+
 *
 * A node that restarts during the trial goes back alone, until the change is confirmed. A canary is
 * the first node of a change, on a short trial. A node that has missed an apply finds that in the
 * order of applied configurations (applied.h), catches up, and so becomes part of the change. An
 * apply on trial is no decision yet, so it is found by its ruling, and enters the order later.
 *
 * rollout.c follows rulings, and following.c that order. The caller does one thing at a time: while
 * it reloads, it calls no function here that changes anything.
 */
#ifndef HF_LBNODE_CONFIG_ROLLOUT_H
#define HF_LBNODE_CONFIG_ROLLOUT_H

#include "lbnode/config/core/applied.h"
#include "lbnode/config/core/ruling.h"

/* A configuration file. */
struct hf_text_digests {
	uint64_t bytes;
	uint64_t shared; /* the values in the sections that `lbctl apply` copies */
	uint64_t lines;	 /* the sum over its lines, so that equal edits make equal differences */
};

/* What lbnode has done to the file since it stored its record. The caller notes that in a way that
 * works on a full disk. Without such a note, a file that differs was edited by hand. */
enum hf_unrecorded { HF_UNRECORDED_NONE, HF_UNRECORDED_ROLLBACK, HF_UNRECORDED_APPLY };

/* What a node stores. */
struct hf_change_record {
	uint64_t change; /* the last one that has changed this node; 0: none is known */
	/* Of a change of this node alone: its edit. Nodes that got the same edit one after the
	 * other are rolled back together. 0: it was made for the cluster. */
	uint64_t signature;
	uint64_t ruled;			/* the version of the last ruling that was followed */
	uint64_t text, former_text;	/* hf_text_digests.bytes; 0: unknown */
	uint64_t shared, former_shared; /* hf_text_digests.shared */
	/* The shared sections came from `lbctl apply` for the cluster, and were not edited by hand.
	 */
	bool is_applied, former_is_applied;
	bool is_unannounced; /* an apply that enters the order only when it is confirmed */
	bool is_undone;
	bool is_on_trial;	/* the caller keeps a way back */
	bool is_confirmed_here; /* for this node only */
	bool has_skipped; /* it has caught up from another text than the change had replaced */
	bool was_found;	  /* the file had changed while lbnode did not run */
	enum hf_unrecorded unrecorded; /* only at the start */
	/* The last order that this node has had in force. From then on it differs only on purpose.
	 */
	struct {
		uint64_t version, change, digest;
		enum hf_isolation isolation;
	} reached;
};

/* Whether a rollback must fetch its text from another node. */
static inline bool hf_change_needs_source(const struct hf_change_record *own)
{
	return own->has_skipped && !own->is_on_trial && !own->is_unannounced;
}

/* A request to put the file in force. */
struct hf_reload_order {
	uint64_t change;    /* 0: it is for this node alone */
	uint32_t confirm_s; /* 0: it needs no confirmation */
	bool announces;	    /* nodes that were away are to catch up with it */
	bool goes_back;	    /* the file is the former one again, by a rollback of this node alone */
	/* Set by hf_rollout_admit(): */
	bool is_applied, catches_up;
};

enum hf_rollout_news {
	HF_NEWS_ON_TRIAL,
	HF_NEWS_CONFIRMED_ELSEWHERE,
	HF_NEWS_BEHIND,
	HF_NEWS_EDITED,	       /* it is behind, but keeps its file */
	HF_NEWS_STILL_BEHIND,  /* it has tried several times */
	HF_NEWS_LOST,	       /* it catches up, since another apply has won against its own */
	HF_NEWS_OVERRULED,     /* the same, since its own change was made while it was alone */
	HF_NEWS_HAS_OVERRULED, /* such a change of another node */
};

struct hf_rollout_calls {
	void (*save)(void *context, const struct hf_change_record *record);
	/* The trial has ended well, so a start must no longer take the way back. */
	void (*drop_way_back)(void *context);
	void (*tell)(void *context, enum hf_rollout_news news);
	void *context;
};

struct hf_rollout {
	struct hf_rollout_calls calls;
	struct hf_node_membership peers;
	struct hf_change_record record;
	struct hf_text_digests text; /* in force */
	uint64_t chance;
	/* A trial also runs on nodes that the change has left as they were. */
	uint64_t trial;	  /* its change; 0: there is none */
	uint64_t watched; /* without one: the change that `trial_until` is for */
	struct hf_ms trial_until;
	struct hf_ms go_back_again; /* after a failure */
	bool is_asked; /* an operator has just confirmed its change here, or made it again */
	/* Catching up: */
	struct hf_change_ruling latest; /* as of the board with the digest `board_seen` */
	uint64_t board_seen;
	struct hf_applied_order accepted; /* the last order that this node has agreed to */
	uint64_t seen;	 /* the version of the order, or of the trial, that the rest is for */
	uint64_t wanted; /* the sections to fetch; 0: none */
	uint64_t ranked; /* those of the order, while it is behind that */
	uint64_t company_changes;
	uint32_t tries;
	struct hf_ms seen_at, fetch_again;
	struct hf_ms ahead_since; /* of the order, with a change that is done; 0: it is not */
};

/* What the caller is to do next. */
enum hf_rollout_step {
	HF_ROLLOUT_REST,
	/* Put the former text back and reload. Then call hf_rollout_went_back() or _stayed(). */
	HF_ROLLOUT_GO_BACK,
	/* Fetch the shared sections `wanted` from another node, and ask for a reload with them. */
	HF_ROLLOUT_FETCH,
};

/* `stored` is all 0 if there is no record. `before` was in force when lbnode last ran, and is all 0
 * if that is not known. The caller has taken the way back of a trial. */
void hf_rollout_start(struct hf_rollout *rollout, const struct hf_rollout_calls *calls,
		      struct hf_poster poster, const struct hf_change_record *stored,
		      struct hf_text_digests before, struct hf_text_digests text, uint64_t seed,
		      struct hf_ms now);

/* To be called several times a second. `staged_at`: since when an `lbctl apply` is on its way to
 * this node; 0: none is. */
enum hf_rollout_step hf_rollout_turn(struct hf_rollout *rollout, struct hf_ms staged_at,
				     struct hf_ms now);

/* Completes a request. `staged` is the digest of the sections that it brings, or 0. Returns whether
 * the caller must first make sure of a way back to the text in force, or else refuse. */
bool hf_rollout_admit(const struct hf_rollout *rollout, struct hf_reload_order *order,
		      uint64_t staged);
/* The request has put `text` in force. */
void hf_rollout_reloaded(struct hf_rollout *rollout, const struct hf_reload_order *order,
			 struct hf_text_digests text, struct hf_ms now);

/* `change` 0: for this node only. Returns false if there is nothing to confirm. */
bool hf_rollout_confirm(struct hf_rollout *rollout, uint64_t change);

/* Takes an operator's rollback of a change, or of its rollback. Returns whether this node is part
 * of that change. If so, the next turns bring it there. */
bool hf_rollout_rule(struct hf_rollout *rollout, uint64_t change, uint64_t signature, bool undoes);

void hf_rollout_went_back(struct hf_rollout *rollout, struct hf_text_digests text);
/* It could not go back. `may_pass`: the cause is one like a full disk. */
void hf_rollout_stayed(struct hf_rollout *rollout, bool may_pass, struct hf_ms now);

/* The latest change that this node knows of. */
uint64_t hf_rollout_latest(const struct hf_rollout *rollout);
/* Whether it is behind, and expects to catch up soon. */
bool hf_rollout_is_catching_up(const struct hf_rollout *rollout);
/* Time until the trial ends; 0: there is none. */
uint64_t hf_rollout_left_ms(const struct hf_rollout *rollout, struct hf_ms now);

struct hf_text_digests hf_text_digests_make(const char *text, size_t length, uint64_t shared);

#endif
