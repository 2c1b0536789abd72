/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Makes BIRD load the text of the include file. This is one of the driver's two state machines. No
 * I/O.
 *
 *	    IDLE -> QUERY -> CHECK --> LIST --> CONFIGURE --> TIME --> VERIFY -> CONFIRM --> IDLE
 *	     ^        |        |                    |                    \                    ^
 *	     `--(1)---+--------+--------------------'                     `--> UNDO ----(1)---'
 *
 *	QUERY      configure status        (1) if a change is unconfirmed: ours would confirm it
 *	CHECK      configure check         (1) if BIRD finds a fault, or did not read our file
 *	LIST       show protocols          which are disabled? (protocols.h)
 *	CONFIGURE  configure timeout 10    BIRD undoes it after 10 s without a confirmation
 *	TIME       show status             when BIRD loaded it, to detect later changes by others
 *	VERIFY     show protocols          are ours there, and all others as they were?
 *	CONFIRM    configure confirm       the text is in force
 *	UNDO       configure undo          ours are missing, or about to be removed
 *
 * (1) The text is tried again a second later.
 *
 * Two more steps may come in between. RESTORE disables or enables a protocol again. WAIT repeats
 * LIST or VERIFY for a short time, while protocols are stopping or ours have not appeared.
 *
 * The module uses `configure`, not `configure soft`: if an export filter has changed, BIRD would
 * then show routes as exported that it has never sent.
 */
#ifndef HF_BGP_APPLY_H
#define HF_BGP_APPLY_H

#include "bgp/core/bird_cli.h"
#include "bgp/core/protocols.h"
#include "bgp/core/sessions.h"

enum hf_apply_step {
	HF_APPLY_IDLE,
	HF_APPLY_QUERY,
	HF_APPLY_CHECK,
	HF_APPLY_LIST,
	HF_APPLY_CONFIGURE,
	HF_APPLY_RESTORE,
	HF_APPLY_TIME,
	HF_APPLY_VERIFY,
	HF_APPLY_WAIT,
	HF_APPLY_CONFIRM,
	HF_APPLY_UNDO,
};

struct hf_apply {
	struct hf_bird_cli *cli;
	const char *include; /* path of the include file, as BIRD names it */
	char bird_conf[256]; /* the path of BIRD's own file; empty: not known */
	enum hf_apply_step step;
	enum hf_apply_step next; /* the step that follows RESTORE or WAIT */
	char *wanted;		 /* the text that is to be in force; NULL: none yet */
	char *applying;		 /* the text that is being put in force */
	char *in_force;		 /* the text that BIRD has loaded; NULL: not known */
	bool is_due;		 /* a text must be put in force */
	/* Earliest time to put the text in force; in WAIT: when to repeat the command. */
	struct hf_ms due_at;
	/* Since when BIRD has queued our `configure` behind another one; HF_NEVER: it has not. */
	struct hf_ms queued_at;
	struct hf_ms verify_until; /* deadline for our protocols to appear */
	struct hf_ms stop_until;   /* deadline for BIRD's protocols to leave the state "stopping" */
	/* When BIRD last reported someone else's `configure timeout` as unconfirmed; or
	 * HF_NEVER. */
	struct hf_ms unconfirmed_at;
	bool is_in_doubt; /* BIRD may have loaded another text than `in_force` */
	/* We have sent a `configure` that is not confirmed yet. It has reset which protocols are
	 * disabled, so the states saved in `protocols` must be restored. */
	bool has_configured;
	struct hf_protocols protocols;
	struct hf_bird_times bird_times; /* when BIRD loaded the current text */
	struct hf_sessions listed;
};

/* Sets the include file's text that BIRD must load, and copies it. Returns 0 or -ENOMEM. */
int hf_apply_set_wanted(struct hf_apply *apply, const char *text, struct hf_ms now);

/* Makes BIRD load the wanted text again, at `at` or later, even if it seems to be loaded. */
void hf_apply_reschedule(struct hf_apply *apply, struct hf_ms at);

/* Returns whether the include file still contains the text that was written last. */
bool hf_apply_is_file_intact(const struct hf_apply *apply);

/* Writes the include file and starts making BIRD load it. This state machine and the CLI must both
 * be idle. If the file can't be written, the machine stays idle. */
void hf_apply_start(struct hf_apply *apply, struct hf_ms now);

/* Parses one line of BIRD's reply to the current step's command. */
void hf_apply_parse_line(struct hf_apply *apply, const struct hf_reply_line *line);

/* Advances to the next step, when the reply has ended or WAIT is over. Returns whether the text has
 * just come into force. */
bool hf_apply_advance(struct hf_apply *apply, struct hf_ms now);

/* Resets the state machine after the connection to BIRD has ended. BIRD may have restarted, so the
 * include file is loaded again. */
void hf_apply_reset(struct hf_apply *apply, struct hf_ms now);

#endif
