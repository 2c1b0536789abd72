/* SPDX-License-Identifier: BSD-2-Clause */
/* Reads BIRD's list of its protocols (`show protocols`, with or without `all`): the BGP sessions
 * with their states, and whether our static protocols are there. No I/O. */
#ifndef HF_BGP_SESSIONS_H
#define HF_BGP_SESSIONS_H

#include <stdbool.h>
#include <stdint.h>

#include "bgp/core/protocols.h"
#include "bgp/core/session_history.h"
#include "lib/config/config.h"

#define HF_SESSIONS_MAX	  256
#define HF_NEIGHBOUR_SIZE 64

enum hf_family_index { HF_IPV4, HF_IPV6, HF_FAMILIES };

/* A session's channel for routes of a family. */
struct hf_channel {
	bool exists, up;
	bool has_counts;   /* `exported` and the other results below are known */
	uint32_t exported; /* VIPs of ours that BIRD exports */
	uint32_t surplus;  /* routes of ours that BIRD exports and should not */
	char missing[44];  /* a VIP that BIRD does not export; empty: none */
	bool lacks_paths;  /* some VIPs are exported with fewer next hops than they have */
	uint32_t limit;	   /* the channel's `export limit`; 0: none */
	bool is_limited;   /* the channel has reached `limit` */
	/* An exported covering route that keeps attracting a VIP's traffic after the VIP is
	 * withdrawn; family 0: none. */
	struct hf_prefix fixed_route;
};

/* BIRD's local `graceful restart` setting for a session. */
enum hf_restart_mode { HF_RESTART_UNKNOWN, HF_RESTART_OFF, HF_RESTART_AWARE, HF_RESTART_ON };

struct hf_session {
	char name[HF_PROTOCOL_NAME_SIZE];
	char neighbour[HF_NEIGHBOUR_SIZE];
	struct hf_prefix range; /* the neighbour range of a dynamic session */
	char state[32];		/* "Established", or another state by BIRD's name */
	char error[96];		/* the last error, in BIRD's words; empty: there was none */
	bool established;
	/* The session accepts any neighbour in `range`, and BIRD adds a child session for each. */
	bool dynamic;
	bool has_child; /* BIRD has added a child session to this dynamic session */
	bool is_child;
	bool is_expected; /* BIRD must export VIPs to this session (bgp.peers) */
	bool is_disabled;
	bool is_internal;   /* iBGP; known only while the session is established */
	bool is_restarting; /* the router restarts gracefully, and still uses its routes */
	enum { HF_BFD_UNUSED, HF_BFD_DOWN, HF_BFD_UP } bfd;
	enum hf_restart_mode restart_mode;
	int32_t since_ms; /* time of day of the last state change, in ms; -1: not known */
	struct hf_channel channel[HF_FAMILIES];
	struct hf_session_history history;
};

struct hf_sessions {
	struct hf_session session[HF_SESSIONS_MAX];
	uint32_t count;
	bool has_static[HF_FAMILIES];	/* our static protocol of each family exists */
	bool is_static_up[HF_FAMILIES]; /* our static protocol of each family is not disabled */
	bool has_bfd;			/* BIRD has a BFD protocol */
	bool in_own_capabilities;	/* the next lines list the local capabilities */
	struct hf_session *current;	/* the session that the next lines are about; NULL: none */
	int channel;			/* the family that the next lines are about; -1: none */
};

/* To be called before the lines of each reply, which then go to hf_sessions_parse_line(). */
void hf_sessions_start_reply(struct hf_sessions *sessions);
/* Parses one line of the reply. Unknown lines are ignored, because they differ between versions of
 * BIRD. */
void hf_sessions_parse_line(struct hf_sessions *sessions, const struct hf_reply_line *line);
/* Call this after the last line. Sets `is_expected` for the sessions in bgp.peers, or for all if
 * `config` is NULL, and links dynamic sessions to their children. */
void hf_sessions_end_reply(struct hf_sessions *sessions, const struct hf_config_bgp *config);

/* Parses a line of `show bfd sessions`. */
void hf_sessions_parse_bfd(struct hf_sessions *sessions, const struct hf_reply_line *line);

static inline enum hf_family_index hf_family_index_of(const struct hf_prefix *prefix)
{
	return prefix->address.family == 4 ? HF_IPV4 : HF_IPV6;
}

/* Returns whether the session is expected (bgp.peers), and its router uses the routes of this
 * family that it received over the session. */
bool hf_session_carries(const struct hf_session *session, enum hf_family_index family);

#endif
