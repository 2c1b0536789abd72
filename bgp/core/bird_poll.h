/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Polls BIRD every second for what it has in force and exports to its peers. This is one of the
 * driver's two state machines. No I/O.
 *
 *                  ,--> UNCONFIRMED --.
 *                  |                  v
 *     IDLE --> STATUS -----------> SESSIONS --> RELOAD --> BFD --> EXPORTS --> IDLE
 *
 *     STATUS       show status            has somebody else configured BIRD since we did?
 *     UNCONFIRMED  configure status       if so: does BIRD wait for them to confirm it?
 *     SESSIONS     show protocols all     how are the sessions, and are our protocols there?
 *     RELOAD       reload out ...         for each kernel protocol that has lost routes
 *     BFD          show bfd sessions      if BIRD has that protocol: is it up for each session?
 *     EXPORTS      show route export ...  for each session: which of our routes does it get?
 *
 * If others make BIRD reload its configuration, it also reads our current file. If they undo a
 * configuration (`configure undo`), BIRD may return to an older text of ours. Then the current one
 * must be put in force again, and also if exports are wrong. But this must wait while a
 * configuration is unconfirmed, because it would confirm that.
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
	struct hf_ms next_at; /* when the next poll starts */
	struct hf_bird_times times;
	char router_id[16];
	int64_t seen_config_time; /* times.configured at the last poll */
	int64_t own_config_time;  /* times.configured when BIRD loaded our text */
	struct hf_ms in_force_at; /* when BIRD loaded our include file; HF_NEVER: it has not yet */
	bool is_reconfigured;	  /* somebody else has configured BIRD since we did */
	bool is_undone;		  /* somebody else has undone our configuration */
	bool needs_apply;	  /* BIRD must load our include file again */
	bool is_fresh;		  /* BIRD may still be sending our new routes to its peers */
	bool is_known;		  /* `sessions` is valid: it is from the last complete poll */
	bool is_outdated; /* BIRD has loaded a new include file since the last complete poll */
	struct hf_sessions sessions, next_sessions;
	/* Routes of other protocols that BIRD exports: from the last complete poll, and from the
	 * poll in progress. */
	struct hf_other_routes others, next_others;
	struct hf_kernel_routes kernel;
	struct hf_exports exports;   /* the VIPs that should be exported */
	uint32_t session;	     /* EXPORTS: index of the session being queried */
	enum hf_family_index family; /* EXPORTS: the family being queried */
	enum hf_export_query query;  /* EXPORTS: the form of the query */
};

/* Tells the poller that BIRD has just loaded the include text `in_force`, so that it expects those
 * VIPs to be exported. `configured` is the time of loading, in ms after BIRD's start. */
void hf_poll_expect(struct hf_bird_poll *poll, const char *in_force, int64_t configured,
		    struct hf_ms now);

void hf_poll_free(struct hf_bird_poll *poll);

/* Starts a poll. The CLI must be idle. */
void hf_poll_start(struct hf_bird_poll *poll, struct hf_ms now);

/* Parses one line of BIRD's reply to the current step's command. */
void hf_poll_parse_line(struct hf_bird_poll *poll, const struct hf_reply_line *line);

/* To be called when the reply has ended. Returns false if our protocols are not there: then BIRD
 * does not include our file. */
bool hf_poll_end_reply(struct hf_bird_poll *poll);

/* Sends the next command. Returns false if there is none: then the poll is complete, and `sessions`
 * and `needs_apply` are up to date. */
bool hf_poll_send_next(struct hf_bird_poll *poll, struct hf_ms now);

/* Aborts the poll in progress. */
void hf_poll_abort(struct hf_bird_poll *poll);

#endif
