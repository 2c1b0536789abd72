/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * What this node knows of each backend's lbhost, and when it probes it or fetches its list of
 * connections (docs/settled.md). No I/O.
 *
 *	          a probe returns,               its list is complete
 *	          sockets are visible
 *	(nothing) ------------------> RETURNS -------------------------> RETURNS and LISTS
 *	    ^                          |   ^                               |
 *	    '---- 4 probes are lost, --'   '---- lbhost does not run, -----'
 *	          or sockets are hidden          or a list fails
 *
 * A backend is *cleared* while every connection that it has in other backends' slots is pinned
 * here. That takes a list from a time when no node sent it new ones any more: HF_CALM_MS after all
 * nodes got the same tables. Any change of tables ends it.
 */
#ifndef HF_LBNODE_SETTLE_HOSTS_H
#define HF_LBNODE_SETTLE_HOSTS_H

#include "lbnode/bpf/types.h"
#include "lib/packet/returns.h"
#include "lib/time.h"

/* For SYNs that are on their way, and for handshakes by SYN cookies, which have no socket yet. */
#define HF_CALM_MS 1000

enum hf_accord {
	HF_TABLES_DIFFER, /* or nobody can tell */
	HF_TABLES_AGREE,
	HF_NODES_OUTDATED, /* they agree, but a node needs records of all flows */
};

struct hf_backend_host {
	bool returns, lists;
	bool is_known; /* it has listed connections before, and hides none */
	bool hides;    /* its lbhost can't see some of its sockets */
	bool is_lost;  /* it has not returned anything for longer than a silent flow's pin lives */
	bool is_awaited;		/* set by the caller: slots wait until it is cleared */
	uint16_t port;			/* of its lists; 0: there are none to be had */
	uint32_t connections, unpinned; /* in its last list */

	/* The rest is hosts.c's own. */
	uint8_t missed;
	bool is_listing;
	uint32_t asked, cleared; /* in which period its last list was asked for, and cleared it */
	uint32_t listed;	 /* the same for its last complete one */
	struct hf_ms heard, probe_at, list_at, rested_at;
};

/* All zero at first. */
struct hf_hosts {
	struct hf_backend_host host[HF_MAX_BACKENDS];
	enum hf_accord accord;
	bool homes_agree; /* set by the caller: the same slots wait on all nodes */
	uint32_t news;	  /* rises when slots that wait may go on */
	uint32_t upsets;  /* rises when even settled pools must be looked at */

	uint32_t period; /* rises with each change */
	struct hf_ms calm_at, lists_free_at, probes_free_at;
};

/* Call it when this node's tables have changed, or the accord. */
void hf_hosts_change(struct hf_hosts *hosts, enum hf_accord accord, struct hf_ms now);

/* Begins with a backend that has just got its id. `returns`: as a former agent has found. */
void hf_hosts_add(struct hf_hosts *hosts, uint16_t id, bool returns, struct hf_ms now);

/* Whether this node may send any probe now. */
bool hf_hosts_may_probe(const struct hf_hosts *hosts, struct hf_ms now);
/* Whether a probe is due, which the caller then sends. `patience`: until a silent one is lost. */
bool hf_hosts_take_probe(struct hf_hosts *hosts, uint16_t id, struct hf_ms patience,
			 struct hf_ms now);
/* Takes a probe that has come back. `has_pins`: this node knows of flows to the backend. */
void hf_hosts_probed(struct hf_hosts *hosts, const struct hf_return_probe *probe, bool has_pins,
		     struct hf_ms now);

/* Whether a list is due, which the caller then fetches. It may be as old as *age. */
bool hf_hosts_take_list(struct hf_hosts *hosts, uint16_t id, struct hf_ms *age, struct hf_ms now);
/* Makes the backend's next list due at once. */
void hf_hosts_hurry(struct hf_hosts *hosts, uint16_t id);
/* Whether such a list, or its first one, is still to come. */
bool hf_hosts_is_hurried(const struct hf_hosts *hosts, uint16_t id);

struct hf_list_result {
	bool is_complete;
	bool lacks_pin;	  /* a connection needs one, but could not get it */
	bool is_disputed; /* or its pin names another backend; the next list decides */
	uint32_t entries;
	uint32_t connections, unpinned; /* of this node's services */
};

void hf_hosts_listed(struct hf_hosts *hosts, uint16_t id, const struct hf_list_result *result,
		     struct hf_ms now);

/* Whether the list that is being fetched is recent enough to clear the backend. */
bool hf_hosts_is_final(const struct hf_hosts *hosts, uint16_t id);
bool hf_hosts_is_cleared(const struct hf_hosts *hosts, uint16_t id);

#endif
