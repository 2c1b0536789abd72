/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * What this node knows of each backend's lbhost, and when it probes it or fetches its list of
 * connections (docs/internals/connections.md). No I/O.
 *
 *	          a probe returns          its list is complete
 *	(nothing) ---------------> RETURNS --------------------> RETURNS and LISTS
 *	    ^                       |   ^                          |
 *	    '-- 4 probes are lost --'   '-- lbhost does not run, --'
 *	                                    or a list fails
 *
 * A backend is *cleared* for a pool while every connection that it has in other backends' slots is
 * pinned here. That takes a list from a time when no node sent it new ones any more: when the pool
 * was *calm* (homes.h). Any change of the pool ends it.
 */
#ifndef HF_LBNODE_SETTLE_HOSTS_H
#define HF_LBNODE_SETTLE_HOSTS_H

#include "lbnode/bpf/maps/types.h"
#include "lbnode/homes/core/conn_list.h"
#include "lbnode/homes/core/removed_vips.h"
#include "lib/backend/connection_list.h"
#include "lib/net/address.h"
#include "lib/packet/returns.h"

/* The state of a backend's pools, taken together. */
struct hf_stability {
	struct hf_ms stable_at; /* when the last of those that are calm became so */
	uint32_t generation;	/* rises with each change of any */
	bool are_all_stable;	/* all are calm */
};

struct hf_backend_host {
	enum hf_returns return_level;
	bool can_list;
	bool uses_records;    /* it has not listed for a while */
	bool has_ever_listed; /* at any time, so it can be a home */
	bool has_stopped;     /* its lbhost has ended, and no other one has listed since */
	bool is_lost;	/* it has not returned anything for longer than a silent flow's pin lives */
	bool is_absent; /* it answers no probe, and does not even refuse a request for its list */
	bool is_unsearchable; /* it returns nothing, and searches no longer wait for that */
	bool is_awaited;      /* set by the caller: slots wait until it is cleared */
	struct hf_stability stability; /* set by the caller */
	bool is_own; /* set by the caller: this machine, whose lbhost may take a while to start */
	bool has_hidden_sockets;  /* its lbhost has said at any time that sockets are hidden */
	uint32_t visible, hidden; /* hf_service_bit() of services, by their sockets */
	uint32_t was_visible;	  /* to this lbhost or a former one, and not hidden since */
	/* A service has become hidden, and had connections without a pin before nodes knew. */
	bool has_hidden_unpinned;
	uint16_t list_port;   /* of its lists; 0: there are none to be had */
	uint16_t report_port; /* the last one at which it had reports; 0: it never had */
	uint32_t ticket;
	bool has_report_pending;	/* it asks nodes to fetch a report */
	bool is_kube_proxy_down;	/* it says that its kube-proxy has stopped */
	bool wants_drain;		/* it asks nodes to drain it */
	bool has_drain_changed;		/* that has changed since hf_hosts_clear_drain_changes() */
	int list_error;			/* why its last list failed, a negative errno; or 0 */
	uint32_t connections, unpinned; /* in its last list */
	struct hf_conn_list list;	/* its last complete one */
	/* The pinned connections in that whose pools have no homes. */
	struct hf_conn_list pinned_without_homes;
	struct hf_removed_vips_usage removed_vips; /* in that */

	/* The rest is hosts.c's own. */
	uint8_t missed_probes, changes, listed_changes;
	bool is_fetching, is_out_of_service, has_answered;
	/* The earliest times at which its last list, its last complete one, and the one that has
	 * cleared it may have been taken. 0: there is none. */
	struct hf_ms requested_as_of, listed_as_of, reconciled_as_of;
	struct hf_ms last_seen, next_probe, next_list, backoff_until, last_able_to_list, hidden_at;
};

/* All zero at first. */
struct hf_hosts {
	struct hf_backend_host host[HF_MAX_BACKENDS];
	struct hf_ms idle_timeout; /* set by the caller: how long a silent flow's pin lives */
	uint32_t progress;	   /* rises when slots that wait must be looked at */
	bool has_drain_changed;	   /* as that of any backend */
	uint32_t losses;	   /* rises when all slots must */

	struct hf_ms list_budget_at, probe_budget_at;
};

/* Has all lists fetched at once. Call it after each change beside a node that knows no homes: that
 * finds a connection in a slot that has moved only by another node's pin. */
void hf_hosts_fetch_all_now(struct hf_hosts *hosts);

/* Forgets all about an id. `returns`: as a former lbnode has found. */
void hf_hosts_reset(struct hf_hosts *hosts, uint16_t id, enum hf_returns return_level,
		    struct hf_ms now);
/* After that, if the former lbnode has found it absent. */
void hf_hosts_set_absent(struct hf_hosts *hosts, uint16_t id);

/* Frees the backend's lists. */
void hf_hosts_free_lists(struct hf_backend_host *h);

/* Clears `has_drain_changed`, for all ids below `end`. */
void hf_hosts_clear_drain_changes(struct hf_hosts *hosts, uint32_t end);
/* A backend that begins to serve may have booted, so it is probed at once. */
void hf_hosts_set_member_state(struct hf_hosts *hosts, uint16_t id,
			       enum hf_pool_member_state member_state);
/* Forgets what is known of services with these bits, since their ids have new meanings. */
void hf_hosts_forget_services(struct hf_hosts *hosts, uint32_t bits);

/* Whether this node may send any probe now. */
bool hf_hosts_may_probe(const struct hf_hosts *hosts, struct hf_ms now);
/* Whether a probe is due, which the caller then sends. */
bool hf_hosts_start_probe(struct hf_hosts *hosts, uint16_t id, struct hf_ms now);
/* The probe could not be sent. A backend that is not known yet gets the next one at once. */
void hf_hosts_on_probe_unsent(struct hf_hosts *hosts, uint16_t id);
/* Whether its first probe may still come back. */
bool hf_hosts_awaits_probe(const struct hf_hosts *hosts, uint16_t id);
/* Whether it is too early to say that a backend without returns has no lbhost. */
bool hf_hosts_is_new(const struct hf_hosts *hosts, uint16_t id, struct hf_ms now);
/* Whether it owes an answer, so that its keeping a packet proves nothing. */
bool hf_hosts_may_be_dead(const struct hf_hosts *hosts, uint16_t id);
/* Takes a probe that has come back. */
void hf_hosts_on_probe_returned(struct hf_hosts *hosts, const struct hf_return_probe *probe,
				struct hf_ms now);

/* Whether a list is due, which the caller then fetches by *request. */
bool hf_hosts_start_fetch(struct hf_hosts *hosts, uint16_t id, struct hf_conn_list_request *request,
			  struct hf_ms now);
/* Whether the backend's first list, or one after a change of its lbhost, is still to come. */
bool hf_hosts_is_list_pending(const struct hf_hosts *hosts, uint16_t id);
/* True once when the backend has stopped listing: its last list is then to become records. */
bool hf_hosts_switch_to_records(struct hf_hosts *hosts, uint16_t id, struct hf_ms now);

struct hf_fetch_result {
	int error;
	bool lacks_pin;	  /* a connection needs one, but could not get it */
	bool is_disputed; /* or its pin names another backend; the next list decides */
	uint32_t entries;
	uint32_t cost_ms;		 /* the backend's processor time; 0: it does not say */
	uint32_t connections, unpinned;	 /* of this node's services */
	uint32_t visible, hidden, mixed; /* bits of services; mixed ones are hidden, too */
	struct hf_removed_vips_usage removed_vips;
};

/* Whether the lbhost that got this request still runs. */
bool hf_hosts_is_same_lbhost(const struct hf_hosts *hosts, uint16_t id,
			     const struct hf_conn_list_request *request);
void hf_hosts_on_fetch_done(struct hf_hosts *hosts, uint16_t id,
			    const struct hf_conn_list_request *request,
			    const struct hf_fetch_result *result, struct hf_ms now);

/* Whether the backend lists, and its last list has the flow. */
bool hf_hosts_has_connection(const struct hf_hosts *hosts, uint16_t id, uint64_t flow_hash);

/* This node's place among the nodes that serve. `nodes` is 0 if only others do. */
struct hf_node_rank {
	uint32_t index, nodes;
};

/* The shares of all nodes add up to `total`. */
static inline uint64_t hf_node_share(struct hf_node_rank rank, uint64_t total)
{
	return rank.index < rank.nodes ? (total + rank.index) / rank.nodes : 0;
}

/* Returns this node's share of the backend's flows: its share of the list, and the pins that it
 * counts (hf_sharing_is_counted_here()) and the list lacks. Callers take a sum of 0 to mean that
 * the backend is drained. So a node with any pin returns at least 1, unless the list keeps that sum
 * above 0. */
uint64_t hf_hosts_count_flows(const struct hf_backend_host *h, struct hf_node_rank rank,
			      uint32_t pins, uint32_t counted_pins);

/* Whether it is cleared for a pool that has been calm since then. */
bool hf_hosts_is_reconciled_since(const struct hf_hosts *hosts, uint16_t id,
				  struct hf_ms stable_at);
/* Whether it is cleared for all its pools. */
bool hf_hosts_is_reconciled(const struct hf_hosts *hosts, uint16_t id);
/* Whether its last complete list was taken after that time. */
bool hf_hosts_has_listed_since(const struct hf_hosts *hosts, uint16_t id, struct hf_ms stable_at);
/* Whether it lists, but its last list is from before the last change of one of its pools. */
bool hf_hosts_is_list_stale(const struct hf_hosts *hosts, uint16_t id);
/* Whether no list can clear the backend at present. */
bool hf_hosts_is_stuck(const struct hf_hosts *hosts, uint16_t id);

/* For the data plane. None if the backend is there, but has no lbhost with returns any more. */
uint32_t hf_hosts_was_visible(const struct hf_backend_host *h);

#define HF_PROBE_FRAME_MAX 136

struct hf_return_probe_params {
	const struct hf_backend *backend;
	const struct hf_nexthop *nexthop;
	struct hf_address vip;
	uint16_t id; /* the backend's */
	uint32_t secret;
	uint32_t entropy;     /* selects the path */
	bool is_unprivileged; /* its source port, by GUE */
};

/* Writes a probe (lib/packet/returns.h) in a backend's tunnel, as the data plane would. Returns the
 * frame's length. */
size_t hf_probe_frame_write(uint8_t frame[HF_PROBE_FRAME_MAX],
			    const struct hf_return_probe_params *probe);

#endif
