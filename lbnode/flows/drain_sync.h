/* SPDX-License-Identifier: BSD-2-Clause */
/* Shares forwarding state with other nodes through the cluster's key-value store: draining services
 * and backends, backends that only some nodes have, and the Maglev slots that have UDP flows on
 * another backend. Also ends the drains of removed VIPs that have no connections. */
#ifndef HF_LBNODE_FLOWS_DRAIN_SYNC_H
#define HF_LBNODE_FLOWS_DRAIN_SYNC_H

#include <stdbool.h>

#include "lib/base/time.h"
#include "lib/net/address.h"

struct hf_drain_sync {
	/* The caller sets the fields up to `context`, and zeroes the rest. */
	struct hf_forwarding *forwarding;
	struct hf_flows *flows;
	struct hf_health *health;
	struct hf_sync_client *sync;
	/* Called when the set of VIPs that this node serves has changed. */
	void (*vips_changed)(void *context);
	void (*vips_drained)(void *context, const struct hf_prefix *vips);
	void *context;

	struct hf_ms ready_at; /* when syncd first became ready */
	struct hf_ms backends_shared_at;
	uint64_t learned_digest; /* the digest of the KV store when it was last read */
};

/* Learns drains from other nodes, shortly after the start. Call this in each tick, before the node
 * can become ready. */
void hf_drain_sync_learn(struct hf_drain_sync *drains);
/* Exchanges the backends that only some nodes have. Call this in each tick, after the tables were
 * compared with those of other nodes. */
void hf_drain_sync_share_backends(struct hf_drain_sync *drains);
/* Publishes this node's drains and UDP slots. Call this after each pass of the flow table's
 * sweeper. */
void hf_drain_sync_publish(struct hf_drain_sync *drains);

/* Returns the access to the KV store that the functions of forwarding/pool_kv.h need. */
struct hf_kv_access hf_kv_access_of(struct hf_health *health);

#endif
