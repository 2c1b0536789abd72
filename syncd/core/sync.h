/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The gossip protocol's core: determines which nodes are alive, and which of them own which flows.
 * It has no socket, no clock and no randomness of its own. Bytes, times and a seed go in; bytes,
 * events and a deadline come out. syncd is this with libuv around it; the simulator (tests/sim)
 * runs a thousand of them in one thread.
 *
 * Reading order: member.h (who counts as alive), probe.h (how that is found out), seal.h (what goes
 * on the wire), owners.h and view.h (who owns what), lib/cluster/record.h and record_store.h (what
 * is owned), channel.h (how records travel), kv_gossip.h (the key-value store), exchange.h (how
 * replicas become equal), fetch.h (how a new one is filled). docs/internals/syncd.md gives an
 * overview.
 *
 * A function that takes `now` is an entry point: it sets the time that all parts see until it
 * returns. `now` comes from a monotonic clock. After each call of an entry point the caller reads
 * sync->deadline, which says when to call hf_sync_tick() at the latest.
 */
#ifndef HF_SYNC_SYNC_H
#define HF_SYNC_SYNC_H

#include "syncd/core/record_store.h"
#include "syncd/core/state.h"

/* Derives a cluster's id from its name. */
uint64_t hf_sync_cluster_id(const char *name);

/* Creates the core, or returns NULL if there is no memory. `keys` must have at least one key.
 * Nothing is sent before the first tick. */
struct hf_sync *hf_sync_new(const struct hf_sync_settings *settings,
			    const struct hf_seal_keys *keys, const struct hf_sync_output *output,
			    struct hf_us now);
/* Frees the core. `s` may be NULL. */
void hf_sync_delete(struct hf_sync *s);

/* Handles a received datagram. An invalid one is counted, and has no other effect. */
void hf_sync_receive(struct hf_sync *sync, const struct hf_gossip_address *from,
		     const uint8_t *bytes, size_t length, struct hf_us now);

/* Runs all work that is due. */
void hf_sync_tick(struct hf_sync *sync, struct hf_us now);

/* Sets the seeds: endpoints through which this node finds the cluster. Its own endpoint is left
 * out, and so are seeds beyond HF_SYNC_SEEDS_MAX. A node without seeds may start a cluster
 * alone. */
void hf_sync_set_seeds(struct hf_sync *sync, const struct hf_gossip_address *seeds, uint32_t count);

/* Returns whether another node of this cluster has sealed the datagram, without acting on it. */
bool hf_sync_is_from_other_node(struct hf_sync *sync, const uint8_t *bytes, size_t length);
/* Whether this node has had no contact with another one since it started. */
bool hf_sync_is_uncontacted(const struct hf_sync *sync);
/* Changes this node's endpoint, and the size of its datagrams. Allowed only before the first
 * contact with another node. */
void hf_sync_set_endpoint(struct hf_sync *sync, const struct hf_gossip_address *endpoint,
			  uint32_t datagram_size, struct hf_us now);

/* Returns the member at the endpoint, a live one if possible, or NULL if none is known there. */
const struct hf_member *hf_sync_member_at(const struct hf_sync *sync,
					  const struct hf_gossip_address *endpoint);
/* Returns true if the sender of a refused datagram does not seem to belong to this cluster: it is
 * neither the member that is known at its endpoint, nor a seed. */
bool hf_sync_is_stranger(const struct hf_sync *sync, const struct hf_refusal *refusal);

/* Sets what this node reports about itself: digests of its configuration and tables, and its
 * weight. `serving`: its data plane forwards packets, so this node can own records. */
void hf_sync_set_self(struct hf_sync *sync, uint64_t config, uint64_t tables, uint32_t weight,
		      bool serving, struct hf_us now);

/* Passes in a reading of this machine's wall clock. Call it at least once a second. */
void hf_sync_set_wall_clock(struct hf_sync *sync, struct hf_stamp wall, struct hf_us now);

/* Sets whether this node can announce VIPs to a router, and which ones it can't
 * (lib/cluster/speakers.h). */
void hf_sync_set_can_announce(struct hf_sync *sync, bool can_announce, uint64_t lacking_vips,
			      struct hf_us now);

/* Starts to leave: hands over all records, and announces the departure. The readiness is HF_GONE
 * when that is done, or after 5 s. Does nothing if this node is already leaving. */
void hf_sync_leave(struct hf_sync *sync, struct hf_us now);

/* Forgets a member that is gone for good, which otherwise happens after a day. Nodes that still
 * know it may report it again. Returns 0, also if there is no such member; -EBUSY if it is alive;
 * -EAGAIN while its records are still being handed over. */
int hf_sync_forget(struct hf_sync *sync, const char *name, struct hf_us now);

/* Gives this node a new boot ID, so that others treat it as restarted. Call it if the machine may
 * have been restored from a VM snapshot. */
void hf_sync_renew_boot_id(struct hf_sync *sync, struct hf_us now);

/* Sends flow records from the local data plane to the nodes that own their shards. Records beyond
 * hf_sync_export_capacity() may overflow a send queue; they are then dropped and counted. Records
 * of flows that deviate from the Maglev table have a queue of their own. */
void hf_sync_export(struct hf_sync *sync, const struct hf_record *records, uint32_t count,
		    struct hf_us now);
uint32_t hf_sync_export_capacity(const struct hf_sync *sync);

/* Queries the owners for the records of at most HF_SYNC_LOOKUP_MAX flows. `ticket` is the caller's
 * request ID, which output->lookup_done() gets once, perhaps from within this call. Returns 0, or
 * -EAGAIN if too many look-ups are open; then the callback is not called. */
int hf_sync_lookup(struct hf_sync *sync, const uint64_t *hashes, uint32_t count, uint32_t ticket,
		   struct hf_us now);

/* Puts entries into the KV store, and sends new ones to all members. `count` is HF_SYNC_PUBLISH_MAX
 * at most. An entry that has expired or does not fit is counted, and left out. */
void hf_sync_publish(struct hf_sync *sync, const struct hf_kv_entry *entries, uint32_t count,
		     struct hf_us now);

/* Handles bytes from the stream that output->fetch() opened. `bytes` is NULL when the stream has
 * ended. Returns false if the core needs no more, and the caller must close the stream. */
bool hf_sync_receive_snapshot(struct hf_sync *sync, const uint8_t *bytes, size_t length,
			      struct hf_us now);

/* Gossips lbnode's digest of which backends hold each Maglev slot's existing flows, and with it
 * that this node has an lbnode. */
void hf_sync_set_homes(struct hf_sync *sync, uint64_t homes, struct hf_us now);

/* Returns false while this node has just started, and does not know the other nodes yet. */
bool hf_sync_knows_owners(const struct hf_sync *sync);

const char *hf_readiness_name(enum hf_readiness readiness);

/* Returns the cluster's clock, for other programs, or 0 if this node does not know it yet. */
struct hf_stamp hf_sync_clock(const struct hf_sync *sync, struct hf_us now);

/* Returns an upper bound on how long the oldest record has waited for its acknowledgement, or 0 if
 * none waits. */
struct hf_us hf_sync_replication_lag(const struct hf_sync *sync, struct hf_us now);

#endif
