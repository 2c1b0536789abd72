/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Tracks whether this node can serve (it is ready), and whether it should (it is not draining).
 *
 * An operator's drain of a node is an override, and so survives restarts. The **transient drain**
 * of a shutdown is kept only in this process, and ends with it.
 */
#ifndef HF_LBNODE_READINESS_H
#define HF_LBNODE_READINESS_H

#include <stdbool.h>

#include "lbnode/health/core/override.h"
#include "lib/base/time.h"

struct hf_readiness_deps {
	const struct hf_lbnode *lbnode;
	struct hf_planner *planner;
	struct hf_forwarding *forwarding;
	const struct hf_dataplane *dataplane;
	const struct hf_interfaces *interfaces;
	struct hf_sync_client *sync;
	struct hf_lease_client *lease_client;
	const struct hf_health *health;
};

/* Who drained the node, when and why. */
struct hf_node_drain {
	uint64_t at_ms; /* Unix time */
	char author[HF_OVERRIDE_TEXT_MAX + 1];
	char reason[HF_OVERRIDE_TEXT_MAX + 1];
	char hold[HF_HOLD_NAME_MAX + 1]; /* its name, or "" */
	bool is_leaving;		 /* `lbctl leave` started the drain */
	bool is_forced; /* VIPs are withdrawn even if no other node announces them */
};

struct hf_readiness {
	struct hf_readiness_deps deps;
	struct hf_ms started; /* when lbnode started */
	/* The node has learnt the cluster's open connections from the other nodes and the backends,
	 * or has waited long enough for them. */
	bool is_synced;
	/* The data plane has forwarded at least one packet. */
	bool has_had_clients;
	/* The node no longer waits for the files that define further services. */
	bool is_file_wait_over;
	/* The node no longer waits for its pools' discovery sources, such as DNS. */
	bool is_source_wait_over;
	/* While it waits: the not-ready reason, which names the source. */
	char source_wait_reason[128];
	/* The node has missed an `lbctl apply`, and has not caught up yet. */
	bool is_config_outdated;
	bool has_been_ready;
	bool is_peer_missing;	 /* set by the caller: a member of the cluster can't be reached */
	struct hf_ms last_alone; /* 0: never */
	bool draining;
	struct hf_node_drain drain; /* while draining: an operator's, or else the transient one */
	bool was_drain_stored;
	bool has_transient_drain;
	struct hf_node_drain transient_drain;
	uint64_t forwarded_packets, relayed_packets; /* the counters at the last poll */
	/* When a poll last found traffic, or `draining` changed. */
	struct hf_ms idle_since;
};

void hf_readiness_init(struct hf_readiness *readiness, const struct hf_readiness_deps *deps);

/* Returns whether the node is in shadow mode (lib/system/shadow_mode.h), in which it runs beside
 * keepalived and forwards nothing. */
bool hf_readiness_is_shadow_mode(const struct hf_readiness *readiness);
/* Ends shadow mode once its flag file is gone. Call it 20 times a second. */
void hf_readiness_poll_shadow_mode(struct hf_readiness *readiness);

/* Returns why this node is not ready, or NULL if it is. A restart of syncd, the gossip daemon, does
 * not make a synced node unready, because the data plane keeps the connections that it has
 * learnt. */
const char *hf_readiness_not_ready_reason(struct hf_readiness *readiness);

/* Returns whether this node should have peers, but has heard none since it started, or only just.
 * It may then lack backends that they use, and so serves only as a last resort. */
bool hf_readiness_is_alone(struct hf_readiness *readiness);

/* Start and end the transient drain. The author and the reason are logged; either may be "". A
 * repeated drain keeps its first author. */
void hf_readiness_drain(struct hf_readiness *readiness, const struct hf_node_drain *drain);
void hf_readiness_undrain(struct hf_readiness *readiness, const char *author, const char *reason);
/* Rereads the node's overrides. If the node starts or stops draining, notifies the daemons syncd
 * and lbbgp, and returns true. Call it when the KV store has changed, or 20 times a second. */
bool hf_readiness_update_drain(struct hf_readiness *readiness);

/* Reads the data plane's packet counter. Returns whether a packet has been forwarded since the last
 * call of this function or of hf_readiness_idle_time(). */
bool hf_readiness_poll_traffic(struct hf_readiness *readiness);
/* Returns whether any packet has been forwarded since the start. */
bool hf_readiness_has_had_clients(struct hf_readiness *readiness);
/* Returns the time since a packet was last forwarded, or the drain last began or ended. It is only
 * as precise as the calls of this function and of hf_readiness_poll_traffic() are frequent. */
struct hf_ms hf_readiness_idle_time(struct hf_readiness *readiness);

/* Sets whether this node has missed an `lbctl apply`, and is about to catch up. */
void hf_readiness_set_config_outdated(struct hf_readiness *readiness, bool is_config_outdated);

/* Marks the node as synced. Call it once the node has fetched the other nodes' replicated flow
 * entries, and each backend's list of its open connections. */
void hf_readiness_set_synced(struct hf_readiness *readiness);

#endif
