/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Tracks lbhost, the agent on each backend, and decides when to probe it and when to fetch its list
 * of TCP connections (docs/internals/connections.md). No I/O.
 *
 * lbhost **returns** (sends back to the node) probes, and packets for which it has no connection.
 * So the data plane can **search** for a connection by trying one backend after another. A
 * service's sockets are **hidden** if lbhost can't see them, as in a container; its connections are
 * then neither listed nor denied.
 *
 *                a probe is returned          a complete list arrives
 *     (unknown) --------------------> RETURNS ------------------------> RETURNS and LISTS
 *         ^                            |   ^                              |
 *         '---- 4 probes are lost -----'   '--- lbhost does not run, -----'
 *                                               or a fetch fails
 *
 * The **home** of a slot (Maglev bucket) is the backend that has its connections without a pin
 * (flow table entry). When the slot gets another backend, the home can move only after the old home
 * is **reconciled**: this node has pinned each connection that stays there. That needs a list made
 * after the pool became **stable**, which means that all nodes have had the same table for a moment
 * (homes.h). After the next change of the pool, the backend must be reconciled again.
 */
#ifndef HF_LBNODE_HOMES_AGENTS_H
#define HF_LBNODE_HOMES_AGENTS_H

#include "lbnode/bpf/maps/types.h"
#include "lbnode/homes/core/conn_list.h"
#include "lbnode/homes/core/removed_vips.h"
#include "lib/backend/connection_list.h"
#include "lib/net/address.h"
#include "lib/packet/returns.h"

/* The stability of all pools of a backend together. */
struct hf_pool_stability {
	struct hf_ms stable_at; /* when the last of the stable pools became stable */
	uint32_t generation;	/* increases with each change of any of the pools */
	bool are_all_stable;
};

/* What this node knows of one backend's lbhost. */
struct hf_agent_state {
	/* Which kinds of packets lbhost returns; 0: none. */
	enum hf_returns return_support;
	/* The last fetch gave a complete connection list. */
	bool sends_lists;
	/* The backend has sent no list for a while. So its connections get pins, which are
	 * replicated to other nodes as records. */
	bool needs_replication;
	bool has_ever_sent_list; /* the backend has sent a list at some time, so it can be a home */
	bool has_stopped;	 /* lbhost has exited, and no new one has sent a list since */
	bool is_given_up; /* the backend has returned nothing for longer than `idle_timeout` */
	/* The machine seems to be down or cut off: it answers no probe, and does not even refuse a
	 * request for its list. */
	bool is_unreachable;
	/* The backend returns nothing, so searches skip it, and no longer wait for it to answer. */
	bool is_skipped_by_search;
	bool blocks_home_move; /* set by the caller: slots wait until the backend is reconciled */
	struct hf_pool_stability stability; /* set by the caller */
	/* Set by the caller: the backend is this machine, whose lbhost may be slow to start. */
	bool is_local;
	bool has_hidden_sockets; /* lbhost has at some time reported sockets that it can't see */
	/* Bitmaps (hf_service_bit()) of the services whose sockets lbhost can see, and can't
	 * see. */
	uint32_t visible_services, hidden_services;
	/* Services visible to this or an earlier lbhost, and not hidden since. */
	uint32_t ever_visible_services;
	/* A service's sockets became hidden while it may have had unpinned connections. No list can
	 * show those, so the backend can't be reconciled until `idle_timeout` has passed. */
	bool has_unlistable_conns;
	uint16_t list_port;   /* TCP port for connection lists; 0: none are available */
	uint16_t report_port; /* the last port that offered health reports; 0: never any */
	/* A random number that lbhost picks when it starts, and puts into returned probes. A
	 * request for the list must carry it. */
	uint32_t ticket;
	bool has_report_pending; /* lbhost wants nodes to fetch its health report */
	bool is_kube_proxy_down; /* lbhost reports that kube-proxy has stopped */
	bool wants_drain;	 /* lbhost wants nodes to drain its backend */
	/* `wants_drain` has changed since hf_agents_clear_drain_changes(). */
	bool has_drain_changed;
	int list_error; /* negative errno of the last fetch, or 0 */
	/* Connections in the last list: all, and those without a pin. */
	uint32_t connections, unpinned;
	struct hf_conn_list list; /* the last complete connection list */
	/* The last list's pinned connections in pools that have no homes. They only show to which
	 * pool a pin belongs. */
	struct hf_conn_list always_pinned_conns;
	/* Which removed VIPs still have connections here. */
	struct hf_removed_vips_usage removed_vips;

	/* The remaining fields are private to agents.c. `visibility_seq` changes when lbhost finds
	 * sockets to be visible or hidden; `listed_visibility_seq` is its value at the last
	 * list. */
	uint8_t unanswered_probes, visibility_seq, listed_visibility_seq;
	bool is_fetching, is_out_of_service, has_answered;
	/* Lower bounds on when three lists were made: the last one requested, the last complete
	 * one, and the one that reconciled the backend. 0: there is no such list. */
	struct hf_ms requested_as_of, listed_as_of, reconciled_as_of;
	/* A `probe_due_at` or `list_due_at` of 0 means "at once". */
	struct hf_ms last_returning_at, probe_due_at, list_due_at, backoff_until,
		last_sending_lists_at, unlistable_since;
};

/* The lbhosts of all backends, by backend id. Zero-initialize it. */
struct hf_agents {
	struct hf_agent_state by_backend[HF_MAX_BACKENDS];
	struct hf_ms idle_timeout; /* set by the caller: how long an idle flow's pin lives */
	/* Increases when slots that wait for a backend must be checked again. */
	uint32_t change_count;
	bool has_drain_changed; /* `has_drain_changed` is set for some backend */
	/* Increases when a backend is lost, so all slots must be checked. */
	uint32_t given_up_count;

	/* Rate limits: the next list and the next probe are allowed from these times on. */
	struct hf_ms list_budget_at, probe_budget_at;
};

/* Makes all connection lists due at once. Call it after each change of a pool while some node is
 * too old to support homes. If a slot has got another backend, such a node finds the slot's old
 * connections only by another node's pins. */
void hf_agents_fetch_all_now(struct hf_agents *agents);

/* Resets the state of a backend id. `return_support` is what lbnode knew before it restarted, if
 * anything. */
void hf_agents_reset(struct hf_agents *agents, uint16_t id, enum hf_returns return_support,
		     struct hf_ms now);
/* Restores `is_unreachable` after a restart of lbnode. Call it after hf_agents_reset(). */
void hf_agents_set_unreachable(struct hf_agents *agents, uint16_t id);

/* Frees the backend's connection lists. */
void hf_agent_free_lists(struct hf_agent_state *agent);

/* Clears `has_drain_changed` for all ids below `end`. */
void hf_agents_clear_drain_changes(struct hf_agents *agents, uint32_t end);
/* Records whether the backend serves. One that starts to serve may just have booted, so it is
 * probed at once. */
void hf_agents_set_member_state(struct hf_agents *agents, uint16_t id,
				enum hf_pool_member_state member_state);
/* Forgets the visibility of the services with these bits, since their ids were given to other
 * services. */
void hf_agents_forget_services(struct hf_agents *agents, uint32_t bits);

/* Returns whether the node's rate limit allows a probe now. */
bool hf_agents_may_probe(const struct hf_agents *agents, struct hf_ms now);
/* Returns whether a probe is due. If so, counts it as sent, and the caller must send it. */
bool hf_agents_start_probe(struct hf_agents *agents, uint16_t id, struct hf_ms now);
/* Call it if a probe could not be sent. If the backend has not answered yet, that probe is not
 * counted as lost, and the next one is due at once. */
void hf_agents_on_probe_unsent(struct hf_agents *agents, uint16_t id);
/* Returns whether the backend's first probe may still come back. */
bool hf_agents_awaits_first_probe(const struct hf_agents *agents, uint16_t id);
/* Returns whether it is too early to conclude that a backend that returns nothing has no lbhost. */
bool hf_agents_is_undetermined(const struct hf_agents *agents, uint16_t id, struct hf_ms now);
/* Returns whether the backend is absent, or its last probe is unanswered. If so, the fact that it
 * does not return a packet does not prove that it has the connection. */
bool hf_agents_may_be_dead(const struct hf_agents *agents, uint16_t id);
/* Updates the backend's state from a probe that has come back. */
void hf_agents_on_probe_returned(struct hf_agents *agents, const struct hf_return_probe *probe,
				 struct hf_ms now);

/* Returns whether a connection list is due. If so, fills *request, and the caller must fetch the
 * list. */
bool hf_agents_start_fetch(struct hf_agents *agents, uint16_t id,
			   struct hf_conn_list_request *request, struct hf_ms now);
/* Returns whether the backend's first list, or the first after a change of its lbhost, is still to
 * come. */
bool hf_agents_is_list_pending(const struct hf_agents *agents, uint16_t id);
/* Sets `needs_replication` if the backend has stopped sending lists, and returns true only at that
 * transition. The caller then turns the last list into records (replicated pins). */
bool hf_agents_start_replication(struct hf_agents *agents, uint16_t id, struct hf_ms now);

/* The outcome of fetching one connection list. */
struct hf_fetch_result {
	int error;
	bool lacks_pin;	   /* a connection needs a pin, but could not get one */
	bool has_conflict; /* a connection is pinned to another backend; the next list decides */
	/* Number of entries in the list, of all kinds. */
	uint32_t entries;
	uint32_t cost_ms; /* the backend's CPU time for the list; 0: not reported */
	/* How many listed connections belong to this node's services, and how many of these have no
	 * pin. */
	uint32_t connections, unpinned;
	/* Bitmaps of the services whose sockets lbhost can see, can't see, and can see only in
	 * part. The `mixed` ones are in `hidden`, too. */
	uint32_t visible_services, hidden_services, partly_hidden_services;
	struct hf_removed_vips_usage removed_vips;
};

/* Returns whether the lbhost process that got this request still runs. */
bool hf_agents_is_same_process(const struct hf_agents *agents, uint16_t id,
			       const struct hf_conn_list_request *request);
/* Records the outcome of a fetch, and schedules the next one. */
void hf_agents_on_fetch_done(struct hf_agents *agents, uint16_t id,
			     const struct hf_conn_list_request *request,
			     const struct hf_fetch_result *result, struct hf_ms now);

/* Returns whether the backend sends lists, and its last list has the flow. */
bool hf_agents_has_connection(const struct hf_agents *agents, uint16_t id, uint64_t flow_hash);

/* This node's position among the nodes that serve. `nodes` is 0 if only other nodes serve. */
struct hf_node_rank {
	uint32_t index, nodes;
};

/* Returns this node's share of `total`. The shares of all nodes add up to `total`. */
static inline uint64_t hf_node_share(struct hf_node_rank rank, uint64_t total)
{
	return rank.index < rank.nodes ? (total + rank.index) / rank.nodes : 0;
}

/*
 * Returns this node's share of the backend's flows, so that the shares of all nodes add up. That is
 * an equal part of the listed connections, plus `counted_pins`: the pins that no list covers, and
 * that this node is responsible for counting. `pins` is the number of all its pins for the backend.
 *
 * Callers treat a sum of 0 over all nodes as the end of a drain. So a node with any pin returns at
 * least 1, unless the listed connections already keep that sum above 0.
 */
uint64_t hf_agent_count_flows(const struct hf_agent_state *agent, struct hf_node_rank rank,
			      uint32_t pins, uint32_t counted_pins);

/* Returns whether the backend is reconciled for a pool that has been stable since `stable_at`. */
bool hf_agents_is_reconciled_since(const struct hf_agents *agents, uint16_t id,
				   struct hf_ms stable_at);
/* Returns whether the backend is reconciled for all its pools. */
bool hf_agents_is_reconciled(const struct hf_agents *agents, uint16_t id);
/* Returns whether the backend's last complete list was made after `stable_at`. */
bool hf_agents_has_list_since(const struct hf_agents *agents, uint16_t id, struct hf_ms stable_at);
/* Returns whether the backend sends lists, but its last one predates the last change of one of its
 * pools. */
bool hf_agents_is_list_stale(const struct hf_agents *agents, uint16_t id);
/* Returns whether no list can reconcile the backend at present: it sends none, or has hidden
 * connections without pins. */
bool hf_agents_cannot_reconcile(const struct hf_agents *agents, uint16_t id);

/* Returns `ever_visible_services` as the data plane should see it: the services for which the
 * backend would return packets of unknown connections. It is 0 if the machine is up, but no longer
 * has an lbhost that returns packets. */
uint32_t hf_agent_ever_visible_services(const struct hf_agent_state *agent);

#define HF_PROBE_FRAME_MAX 136

/* What a probe is built from. */
struct hf_return_probe_params {
	const struct hf_backend *backend;
	const struct hf_nexthop *nexthop;
	struct hf_address vip;
	uint16_t id; /* the backend's id */
	/* A random value that comes back with the probe, and authenticates it. */
	uint32_t secret;
	uint32_t entropy;     /* selects the ECMP path */
	bool is_unprivileged; /* with GUE, don't use a privileged source port */
};

/* Writes a probe (lib/packet/returns.h), encapsulated for the backend as the data plane would do
 * it. Returns the frame's length. */
size_t hf_probe_frame_write(uint8_t frame[HF_PROBE_FRAME_MAX],
			    const struct hf_return_probe_params *probe);

#endif
