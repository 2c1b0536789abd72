/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Has BIRD load the include's text: one of the driver's two state machines. No I/O.
 *
 *	    REST --> ASK --> CHECK --> LIST --> CONFIGURE --> NOTE --> PROVE --> CONFIRM --> REST
 *	     ^        |        |                    |                    \                    ^
 *	     `--(1)---+--------+--------------------'                     `--> UNDO ----(1)---'
 *
 *	ASK        configure status        (1) if a configuration is on trial: ours would confirm it
 *	CHECK      configure check         (1) if BIRD finds a fault, or did not read our file
 *	LIST       show protocols          which are disabled? (protocols.h)
 *	CONFIGURE  configure timeout 10    BIRD undoes it after 10 s without a confirmation
 *	NOTE       show status             when BIRD took it, to notice later changes by others
 *	PROVE      show protocols          are ours there, and all others as they were?
 *	CONFIRM    configure confirm       the text is in force
 *	UNDO       configure undo          ours are missing, or about to be removed
 *
 * (1) The text is tried again a second later.
 *
 * Two more steps may come in between. RESTORE disables or enables a protocol again. WAIT repeats
 * LIST or PROVE for a short time, while protocols are stopping or ours have not appeared.
 *
 * It uses `configure`, not `configure soft`: if an export filter has changed, BIRD would then show
 * routes as exported that it has never sent.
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
	const char *include; /* its path, as BIRD names it */
	char bird_conf[256]; /* the path of BIRD's own file; empty: not known */
	enum hf_apply_step step;
	enum hf_apply_step next;   /* after RESTORE or WAIT */
	char *wanted;		   /* the text that is to be in force; NULL: none yet */
	char *applying;		   /* the text that is being put in force */
	char *in_force;		   /* NULL: not known */
	bool is_due;		   /* a text must be put in force, */
	struct hf_ms due_at;	   /* not sooner than this. In WAIT: when to ask again */
	struct hf_ms queued_at;	   /* since when another reconfiguration delays ours; or HF_NEVER */
	struct hf_ms verify_until; /* when our protocols must have appeared */
	struct hf_ms stop_until;   /* how long protocols that are stopping are waited for */
	struct hf_ms unconfirmed_at; /* when somebody's trial was last seen; or HF_NEVER */
	bool is_in_doubt;	     /* BIRD may not have `in_force` any more */
	bool has_configured; /* without a confirmation yet, so `protocols` are to be restored */
	struct hf_protocols protocols;
	struct hf_bird_times bird_times; /* when BIRD took the present text */
	struct hf_sessions listed;
};

/* Sets the text that must be in force, and copies it. Returns 0 or -ENOMEM. */
int hf_apply_set_wanted(struct hf_apply *apply, const char *text, struct hf_ms now);

/* Schedules the wanted text to be put in force again, at `at` or later. */
void hf_apply_reschedule(struct hf_apply *apply, struct hf_ms at);

/* Returns whether the include still holds the text that was written last. */
bool hf_apply_is_file_intact(const struct hf_apply *apply);

/* Starts to put the text in force. The state must be REST, and the talk IDLE. If the file can't be
 * written, the state stays REST. */
void hf_apply_start(struct hf_apply *apply, struct hf_ms now);

/* Takes a line of the reply to the machine's command. */
void hf_apply_parse_line(struct hf_apply *apply, const struct hf_reply_line *line);

/* Takes the next step, when the reply has ended or WAIT is over. Returns whether the text has just
 * come into force. */
bool hf_apply_advance(struct hf_apply *apply, struct hf_ms now);

/* The connection has ended. BIRD may come back without our text, so it is due again. */
void hf_apply_reset(struct hf_apply *apply, struct hf_ms now);

#endif
