/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Tracks the agent (lbhost) on each backend, and decides when to probe it and when to fetch its
 * list of TCP connections. No I/O: the caller polls hf_agents_start_probe() and
 * hf_agents_start_fetch(), and reports the results.
 *
 * Most TCP connections have no pin (flow table entry), and go to the **home** of their Maglev slot.
 * The agent makes that safe in two ways (docs/internals/connections.md):
 * - It lists its connections. When a pool changes, the node pins those that stay on their old
 *   backend. That backend is then **reconciled**, and its old slots can get another home (homes.h).
 * - It **returns** (sends back to the node) packets of connections that it does not have. So the
 *   data plane can **search** for a connection by trying one backend after another. A probe tests
 *   this, and comes back with the agent's state.
 *
 * Neither works for **hidden** sockets, which the agent can't see, as in a container.
 */
#ifndef HF_LBNODE_HOMES_AGENTS_H
#define HF_LBNODE_HOMES_AGENTS_H

#include "lbnode/bpf/maps/types.h"
#include "lbnode/bpf/other/segment_report_types.h"
#include "lbnode/homes/core/conn_list.h"
#include "lbnode/homes/core/listed_drains.h"
#include "lbnode/homes/core/removed_vips.h"
#include "lib/backend/connection_list.h"
#include "lib/net/address.h"
#include "lib/packet/returns.h"

/* The stability of all pools of a backend together. A pool is stable once all nodes have had the
 * same table for a moment. Only a list made after that can reconcile the backend. */
struct hf_pool_stability {
	struct hf_ms stable_at; /* when the last of the stable pools became stable */
	uint32_t generation;	/* increases with each change of any of the pools */
	bool are_all_stable;
};

/* Connections with their addresses, which only resets need (resets/core/resets.h). */
struct hf_conn_tuples {
	struct hf_conn_tuple *all;
	uint32_t count;
};

/* What this node knows of one backend's agent. */
struct hf_agent_state {
	/* The agent returns packets: probes come back, with a version that this node can use. */
	bool return_support;
	/* The last fetch gave a complete connection list. */
	bool sends_lists;
	/* The backend has sent no list for a while, so other nodes can't learn its connections from
	 * it. Its pins are therefore replicated to them. */
	bool needs_replication;
	bool has_ever_sent_list; /* only such a backend can become a home */
	bool has_stopped;	 /* lbhost has exited, and no new one has sent a list since */
	/* The backend has returned nothing for `idle_timeout`, so its connections count as
	 * ended. */
	bool is_given_up;
	/* The machine seems to be down or cut off: it answers no probe, and does not even refuse a
	 * request for its list. */
	bool is_unreachable;
	/* The backend returns nothing, and searches have stopped waiting for it to answer. */
	bool is_skipped_by_search;
	/* Set by the caller: a slot can't change its home until this backend is reconciled. */
	bool blocks_home_move;
	struct hf_pool_stability stability; /* set by the caller */
	/* Set by the caller: the backend is this machine, whose lbhost may be slow to start. */
	bool is_local;
	bool has_hidden_sockets; /* lbhost has at some time reported sockets that it can't see */
	/* Bitmaps (hf_service_bit()) of the services whose sockets the agent can see, and can't
	 * see. */
	uint32_t visible_services, hidden_services;
	/* Services visible to this or an earlier lbhost, and not hidden since. */
	uint32_t ever_visible_services;
	/* Sockets became hidden while they may have had connections without pins. No list shows
	 * those, so the backend can't be reconciled until `idle_timeout` has passed. */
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
	/* The last list's connections in pools without homes, where each has a pin. They are stored
	 * only to show to which pool a pin belongs. */
	struct hf_conn_list always_pinned_conns;
	struct hf_conn_tuples tuples; /* of the last list, up to a limit */
	struct hf_ms watched_until;   /* see hf_agents_watch() */
	/* Which removed VIPs still have connections here. */
	struct hf_removed_vips_usage removed_vips;
	struct hf_listed_drains drains; /* the drains that have connections in the last list */
	/* Set by the caller: until then a drain needs lists, even if no pool has homes. */
	struct hf_ms needs_lists_until;

	/* The remaining fields are private to agents.c. `visibility_seq` changes when lbhost finds
	 * sockets to be visible or hidden; `listed_visibility_seq` is its value at the last
	 * list. */
	uint8_t unanswered_probes, visibility_seq, listed_visibility_seq;
	uint8_t version; /* `host_version` of the last returned probe */
	struct hf_ms version_expires_at;
	bool is_fetching, is_out_of_service, has_answered;
	/* A port check is a fetch without connections, which only tests whether lbhost answers. */
	bool is_port_check_due;
	uint8_t lists_over_quota; /* how many lists in a row have exceeded the quota */
	/* Lower bounds on when three lists were made: the last one requested, the last complete
	 * one, and the one that reconciled the backend. 0: there is no such list. */
	struct hf_ms requested_as_of, listed_as_of, reconciled_as_of;
	/* A `probe_due_at` or `list_due_at` of 0 means "at once". No list is fetched before
	 * `backoff_until`, not even an urgent one. */
	struct hf_ms last_returning_at, probe_due_at, list_due_at, backoff_until,
		last_sending_lists_at, unlistable_since;
};

/* The agents of all backends. Zero-initialize it. */
struct hf_agents {
	struct hf_agent_state by_backend[HF_MAX_BACKENDS];
	struct hf_ms idle_timeout; /* set by the caller: how long an idle flow's pin lives */
	/* Increases when slots that wait for a backend must be checked again. */
	uint32_t change_count;
	/* Increases when searches start to skip a backend, which matters to nothing else. */
	uint32_t skip_count;
	bool has_drain_changed; /* `has_drain_changed` is set for some backend */
	/* Increases when a backend is given up. All slots must then be checked. */
	uint32_t given_up_count;

	bool has_remote_return; /* another machine has returned a probe; the caller clears it */
	/* Rate limits: the next list and the next probe are allowed from these times on. */
	struct hf_ms list_budget_at, probe_budget_at;
};

/* Resets the state of a backend id. `return_support` is what lbnode knew before it restarted, if
 * anything. */
void hf_agents_reset(struct hf_agents *agents, uint16_t id, bool return_support, struct hf_ms now);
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

/* Returns how many probes in a row have not come back, apart from the one on its way. */
static inline uint32_t hf_agent_lost_probes(const struct hf_agent_state *agent)
{
	return agent->unanswered_probes ? agent->unanswered_probes - 1 : 0;
}

/* Returns whether the node's rate limit allows a probe now. */
bool hf_agents_may_probe(const struct hf_agents *agents, struct hf_ms now);
/* Returns whether a probe is due. If so, counts it as sent, and the caller must send it. */
bool hf_agents_start_probe(struct hf_agents *agents, uint16_t id, struct hf_ms now);
/* Probes the backend next as if it had an agent. */
void hf_agents_hurry_probe(struct hf_agents *agents, uint16_t id, struct hf_ms now);
/* Call it if a probe could not be sent. If the backend has not answered yet, that probe is not
 * counted as lost, and the next one is due at once. */
void hf_agents_on_probe_unsent(struct hf_agents *agents, uint16_t id);
/* Returns whether the backend's first probe may still come back. */
bool hf_agents_awaits_first_probe(const struct hf_agents *agents, uint16_t id);
/* Returns whether it is too early to conclude that a backend that returns nothing has no lbhost. */
bool hf_agents_is_undetermined(const struct hf_agents *agents, uint16_t id, struct hf_ms now);
/* Returns whether the backend is unreachable, or its last probe is unanswered. A packet that it
 * does not return may then just be lost. */
bool hf_agents_may_be_dead(const struct hf_agents *agents, uint16_t id);
/* Updates the backend's state from a probe that has come back. If its version is below
 * HF_LBHOST_VERSION_MIN, the probe stays unanswered, and the backend counts as having no agent. */
void hf_agents_on_probe_returned(struct hf_agents *agents, const struct hf_return_probe *probe,
				 struct hf_ms now);
/* Returns whether the agent has lately returned a probe, and with a lower version than this. */
bool hf_agent_is_older_than(const struct hf_agent_state *agent, uint8_t version, struct hf_ms now);

/* For the next seconds, has the backend's lists fetched often, and all their tuples kept. */
void hf_agents_watch(struct hf_agents *agents, uint16_t id, struct hf_ms now);
/* Watches the backend, and makes its list due at once. */
void hf_agents_request_list(struct hf_agents *agents, uint16_t id, struct hf_ms now);

/* Returns whether a connection list is due. If so, fills *request, and the caller must fetch the
 * list. */
bool hf_agents_start_fetch(struct hf_agents *agents, uint16_t id,
			   struct hf_conn_list_request *request, struct hf_ms now);
/* The same for a port check, which replaces a long list after a lost probe. If it passes, call
 * hf_agents_on_port_check_passed(). If it fails, it counts as a failed fetch. */
bool hf_agents_start_port_check(struct hf_agents *agents, uint16_t id,
				struct hf_conn_list_request *request);
void hf_agents_on_port_check_passed(struct hf_agents *agents, uint16_t id);
/* Returns whether the backend's first list, or the first after a change of its lbhost, is still to
 * come. */
bool hf_agents_is_list_pending(const struct hf_agents *agents, uint16_t id);
/* Sets `needs_replication` if the backend has stopped sending lists, and returns true only at that
 * transition. The caller then turns the last list into replicated pins. */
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
	/* Bitmaps of the services whose sockets the agent can see, can't see, and can see only in
	 * part. The last are in `hidden_services`, too. */
	uint32_t visible_services, hidden_services, partly_hidden_services;
	struct hf_removed_vips_usage removed_vips;
	struct hf_listed_drains drains;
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

/* Returns, for the data plane, the services for which the backend would return packets of unknown
 * connections. It is 0 if the machine is up, but its agent is gone. */
uint32_t hf_agent_ever_visible_services(const struct hf_agent_state *agent);

#endif
