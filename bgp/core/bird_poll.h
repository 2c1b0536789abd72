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
#ifndef HF_BGP_BIRD_POLL_H
#define HF_BGP_BIRD_POLL_H

#include "bgp/core/bird_cli.h"
#include "bgp/core/exports.h"
#include "bgp/core/kernel_routes.h"
#include "bgp/core/other_routes.h"
#include "bgp/core/sessions.h"

enum hf_poll_step {
	HF_POLL_IDLE,
	HF_POLL_STATUS,
	HF_POLL_UNCONFIRMED,
	HF_POLL_SESSIONS,
	HF_POLL_RELOAD,
	HF_POLL_BFD,
	HF_POLL_EXPORTS,
};

/* Ways to ask what a session exports. If BIRD refuses one, the next is tried. */
enum hf_export_query {
	HF_QUERY_TABLE,	   /* the cheapest, but it needs `export table on` */
	HF_QUERY_EXPORTED, /* early versions of BIRD 2 lack it */
	HF_QUERY_FILTER,   /* what the filter accepts now, which need not have been sent */
};

struct hf_bird_poll {
	struct hf_bird_cli *cli;
	const struct hf_config_bgp *config; /* set by the caller; NULL: the defaults */
	enum hf_poll_step step;
	struct hf_ms next_at; /* of the next look */
	struct hf_bird_times times;
	char router_id[16];
	int64_t seen_config_time; /* times.configured at the last look */
	int64_t own_config_time;  /* times.configured for our text */
	struct hf_ms in_force_at; /* HF_NEVER: no text of ours is in force */
	bool is_reconfigured;	  /* somebody else has configured BIRD since we did */
	bool is_undone;		  /* and has undone our configuration */
	bool needs_apply;	  /* our text must be put in force again */
	bool is_fresh;		  /* BIRD may still be sending our new routes to its peers */
	bool is_known;		  /* `sessions` is valid: it is from the last whole look */
	bool is_outdated;	  /* a text of ours has come into force since that look */
	struct hf_sessions sessions, next_sessions;
	struct hf_other_routes others, next_others; /* as `sessions` and `reading` */
	struct hf_kernel_routes kernel;
	struct hf_exports exports;   /* the VIPs that should be exported */
	uint32_t session;	     /* EXPORTS: the session that is asked about */
	enum hf_family_index family; /* and the family */
	enum hf_export_query query;  /* and how */
};

/* Sets the text whose VIPs are expected from now on. It has just come into force, `configured` ms
 * after BIRD's start (reply.h). */
void hf_poll_expect(struct hf_bird_poll *poll, const char *in_force, int64_t configured,
		    struct hf_ms now);

void hf_poll_free(struct hf_bird_poll *poll);

/* Starts a look. The talk must be IDLE. */
void hf_poll_start(struct hf_bird_poll *poll, struct hf_ms now);

/* Takes a line of the reply to the machine's command. */
void hf_poll_parse_line(struct hf_bird_poll *poll, const struct hf_reply_line *line);

/* To be called when the reply has ended. Returns false if our protocols are not there: then BIRD
 * does not include our file. */
bool hf_poll_end_reply(struct hf_bird_poll *poll);

/* Sends the next command. Returns false if there is none: the look is over, and `sessions` and
 * `needs_apply` are new. */
bool hf_poll_send_next(struct hf_bird_poll *poll, struct hf_ms now);

/* Ends a look before it is complete. */
void hf_poll_abort(struct hf_bird_poll *poll);

#endif
