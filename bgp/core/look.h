/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Checks every second what BIRD has in force and exports to its peers: one of the driver's two
 * state machines. No I/O.
 *
 *	                 ,--> TRIAL --.
 *	                 |            v
 *	    REST --> STATUS -----> SESSIONS --> RELOAD --> BFD --> EXPORTS, for each session --> REST
 *
 *	STATUS     show status             has somebody else configured BIRD since we did?
 *	TRIAL      configure status        if so: does BIRD wait for them to confirm it?
 *	SESSIONS   show protocols all      how are the sessions, and are our protocols there?
 *	RELOAD     reload out ...          for each kernel protocol that has lost routes
 *	BFD        show bfd sessions       if BIRD has that protocol: is it up for each session?
 *	EXPORTS    show route export ...   which of our routes is the session told?
 *
 * If others make BIRD reload its configuration, it also reads our current file. If they undo a
 * configuration (`configure undo`), BIRD may return to an older text of ours. Then the current one
 * must be put in force again, and also if exports are wrong. But this must wait while a
 * configuration is on trial, because it would confirm that.
 */
#ifndef HF_BGP_LOOK_H
#define HF_BGP_LOOK_H

#include "bgp/core/exports.h"
#include "bgp/core/kernel_routes.h"
#include "bgp/core/other_routes.h"
#include "bgp/core/sessions.h"
#include "bgp/core/talk.h"

enum hf_look_step {
	HF_LOOK_REST,
	HF_LOOK_STATUS,
	HF_LOOK_TRIAL,
	HF_LOOK_SESSIONS,
	HF_LOOK_RELOAD,
	HF_LOOK_BFD,
	HF_LOOK_EXPORTS,
};

/* Ways to ask what a session exports. If BIRD refuses one, the next is tried. */
enum hf_export_query {
	HF_QUERY_TABLE,	   /* the cheapest, but it needs `export table on` */
	HF_QUERY_EXPORTED, /* early versions of BIRD 2 lack it */
	HF_QUERY_FILTER,   /* what the filter accepts now, which need not have been sent */
};

struct hf_look {
	struct hf_talk *talk;
	const struct hf_config_bgp *config; /* set by the caller; NULL: the defaults */
	enum hf_look_step step;
	struct hf_ms at; /* of the next look */
	struct hf_bird_times times;
	char router_id[16];
	int64_t seen_at;	  /* times.configured at the last look */
	int64_t own_at;		  /* times.configured for our text */
	struct hf_ms in_force_at; /* HF_NEVER: no text of ours is in force */
	bool is_suspect;	  /* somebody else has configured BIRD since we did */
	bool is_taken_back;	  /* and has undone our configuration */
	bool is_wrong;		  /* our text must be put in force again */
	bool is_fresh;		  /* BIRD may still be sending our new routes to its peers */
	bool is_known;		  /* `sessions` is valid: it is from the last whole look */
	bool is_outdated;	  /* a text of ours has come into force since that look */
	struct hf_sessions sessions, reading;
	struct hf_other_routes others, others_read; /* as `sessions` and `reading` */
	struct hf_kernel_routes kernel;
	struct hf_exports exports;   /* the VIPs that should be exported */
	uint32_t session;	     /* EXPORTS: the session that is asked about */
	enum hf_family_index family; /* and the family */
	enum hf_export_query query;  /* and how */
};

/* Sets the text whose VIPs are expected from now on. It has just come into force, `configured` ms
 * after BIRD's start (reply.h). */
void hf_look_expect(struct hf_look *look, const char *in_force, int64_t configured,
		    struct hf_ms now);

void hf_look_free(struct hf_look *look);

/* Starts a look. The talk must be IDLE. */
void hf_look_begin(struct hf_look *look, struct hf_ms now);

/* Takes a line of the reply to the machine's command. */
void hf_look_take(struct hf_look *look, const struct hf_reply_line *line);

/* To be called when the reply has ended. Returns false if our protocols are not there: then BIRD
 * does not include our file. */
bool hf_look_end(struct hf_look *look);

/* Sends the next command. Returns false if there is none: the look is over, and `sessions` and
 * `is_wrong` are new. */
bool hf_look_ask(struct hf_look *look, struct hf_ms now);

/* Ends a look before it is complete. */
void hf_look_break_off(struct hf_look *look);

#endif
