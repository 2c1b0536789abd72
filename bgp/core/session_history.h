/* SPDX-License-Identifier: BSD-2-Clause */
/* Tracks what has happened to a BGP session lately, because a single poll of BIRD may catch a
 * flapping session in a good moment. No I/O. */
#ifndef HF_BGP_SESSION_HISTORY_H
#define HF_BGP_SESSION_HISTORY_H

#include <stdbool.h>
#include <stdint.h>

#include "lib/base/time.h"

#define HF_RESETS_WINDOW HF_MS(60000)
#define HF_RESETS_MAX	 16

/* A session that has been established for this long is stable: BFD has had time to come up, and the
 * router would have closed it for too many routes by now. */
#define HF_SESSION_STABLE HF_MS(5000)

struct hf_session;
struct hf_sessions;

struct hf_session_history {
	struct hf_ms reset_at[HF_RESETS_MAX]; /* when the session went down; the latest first */
	uint32_t resets;		      /* number of resets within HF_RESETS_WINDOW */
	struct hf_ms unstable_at; /* when the session was last down, or was first seen */
	bool is_stable;		  /* the session has been established for HF_SESSION_STABLE */
	/* The router closed the session for its prefix limit since it was last stable. */
	bool hit_prefix_limit;
	bool has_exported; /* the session has exported a VIP at some time */
	bool has_lost_bfd; /* BFD has failed, and has not been up since */
};

/* Carries the histories over from the sessions of the `previous` poll to those of a new poll. */
void hf_session_history_update(struct hf_sessions *sessions, const struct hf_sessions *previous,
			       struct hf_ms now);

/* Whether BFD is down although it has had the time to come up. Unless the session `has_lost_bfd`,
 * the router may just have none. */
bool hf_session_lacks_bfd(const struct hf_session *session);

#endif
