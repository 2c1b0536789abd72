/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder shares drains between nodes, and starts and ends automatic ones. Start here, and then
 * read auto_drain.h.
 *
 * This module shares forwarding state with other nodes through the cluster's key-value (KV) store,
 * which the daemon syncd replicates:
 *
 * - Drains: services and backends that were removed from the configuration, but still have flows.
 * - Backends that only some nodes have, as while a new configuration spreads.
 * - UDP slots: Maglev table entries that have UDP flows on another backend than their own.
 *
 * Also ends the drains of removed VIPs that have no connections.
 */
#ifndef HF_LBNODE_DRAIN_SYNC_H
#define HF_LBNODE_DRAIN_SYNC_H

#include <stdbool.h>

#include "lib/base/time.h"
#include "lib/net/address.h"

struct hf_drain_sync {
	/* The caller sets the fields up to `context`, and zeroes the rest. */
	struct hf_planner *planner;
	struct hf_forwarding *forwarding;
	struct hf_backends *backends;
	const struct hf_all_homes *homes;
	const uint32_t *pin_counts; /* by backend id: the flow table entries of the last pass */
	struct hf_shared_state *shared;
	struct hf_sync_client *sync;
	/* Called when backends that only other nodes have were added to the tables. */
	void (*backends_learned)(void *context);
	/* Called when the set of VIPs that this node serves has changed. */
	void (*vips_changed)(void *context);
	/* Called when the drain of removed VIPs ends early, because they have no connections. */
	void (*vips_drained)(void *context, const struct hf_prefix *vips);
	void *context;

	struct hf_ms ready_at; /* when syncd first became ready; 0: not yet */
	struct hf_ms backends_shared_at;
	uint64_t learned_digest; /* the digest of the KV store when it was last read */
};

/* Learns drains from other nodes, shortly after the start. Call this in each tick, before the node
 * can become ready. */
void hf_drain_sync_learn(struct hf_drain_sync *drains);
/* Exchanges the backends that only some nodes have. Call this in each tick, after the tables were
 * compared with those of other nodes. */
void hf_drain_sync_share_backends(struct hf_drain_sync *drains);
/* Publishes this node's drains and UDP slots, and reads the other nodes' UDP slots. Call this after
 * each pass over the flow table. */
void hf_drain_sync_publish(struct hf_drain_sync *drains);

#endif
