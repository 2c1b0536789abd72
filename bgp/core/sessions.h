/* SPDX-License-Identifier: BSD-2-Clause */
/* Reads BIRD's list of its protocols (`show protocols`, with or without `all`): the BGP sessions
 * with their states, and whether our static protocols are there. No I/O. */
#ifndef HF_BGP_SESSIONS_H
#define HF_BGP_SESSIONS_H

#include <stdbool.h>
#include <stdint.h>

#include "bgp/core/protocols.h"

#define HF_SESSIONS_MAX 256

enum hf_family_index { HF_IPV4, HF_IPV6, HF_FAMILIES };

/* A session's channel for routes of a family. */
struct hf_channel {
	bool there, up;
	bool told;	   /* the numbers below are known */
	uint32_t exported; /* VIPs of ours that BIRD exports */
	uint32_t surplus;  /* routes of ours that it exports and should not */
	char missing[44];  /* a VIP that it does not export; empty: none */
	bool lacks_paths;  /* it exports some VIPs with fewer next hops than they have */
};

struct hf_session {
	char name[HF_PROTOCOL_NAME_SIZE];
	char neighbour[64];
	char state[32]; /* "Established", or another state by BIRD's name */
	char error[96]; /* the last one, in BIRD's words; empty: there was none */
	bool established;
	bool dynamic; /* it accepts any neighbour of a range, and BIRD adds a session for each */
	struct hf_channel channel[HF_FAMILIES];
};

struct hf_sessions {
	struct hf_session session[HF_SESSIONS_MAX];
	uint32_t count;
	bool ours[HF_FAMILIES];	   /* our static protocols are there */
	bool ours_up[HF_FAMILIES]; /* they are not disabled */
	struct hf_session *now;	   /* the session that the next lines are about; NULL: none */
	int channel;		   /* the family that they are about; -1: none */
};

/* To be called before the lines of each reply, which then go to hf_sessions_take(). */
void hf_sessions_begin(struct hf_sessions *sessions);
/* Ignores unknown lines, because they differ between versions of BIRD. */
void hf_sessions_take(struct hf_sessions *sessions, const struct hf_reply_line *line);

#endif
