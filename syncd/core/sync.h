/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The gossip protocol's core: determines which nodes are alive, and which of them own which flows.
 * It has no socket, no clock and no randomness of its own. Bytes, times and a seed go in; bytes,
 * events and a deadline come out. syncd is this with libuv around it; the simulator (tests/sim)
 * runs a thousand of them in one thread.
 *
 * Reading order: member.h (who counts as alive), probe.h (how that is found out), seal.h (what goes
 * on the wire), owners.h and view.h (who owns what), lib/cluster/record.h and record_store.h (what
 * is owned), channel.h (how records travel), kv_gossip.h (what all nodes are to know), exchange.h
 * (how replicas become equal), fetch.h (how a new one is filled). docs/internals/syncd.md gives an
 * overview.
 *
 * A function that takes `now` is an entry: it sets the time that all parts see until it returns.
 * `now` is a monotonic clock's. After each call of an entry the caller reads sync->deadline, which
 * says when to call hf_sync_tick() at the latest.
 */
#ifndef HF_SYNC_SYNC_H
#define HF_SYNC_SYNC_H

#include "syncd/core/record_store.h"
#include "syncd/core/state.h"

/* Derives a cluster's id from its name. */
uint64_t hf_sync_cluster_id(const char *name);

/* NULL: no memory. `keys` has one key at least. Nothing is sent before the first turn. */
struct hf_sync *hf_sync_new(const struct hf_sync_settings *settings,
			    const struct hf_seal_keys *keys, const struct hf_sync_output *output,
			    struct hf_us now);
/* NULL is fine. */
void hf_sync_delete(struct hf_sync *s);

/* Takes a received datagram. An invalid one is counted, and has no other effect. */
void hf_sync_receive(struct hf_sync *sync, const struct hf_gossip_address *from,
		     const uint8_t *bytes, size_t length, struct hf_us now);

/* Does what is due. */
void hf_sync_tick(struct hf_sync *sync, struct hf_us now);

/* Sets the seeds: endpoints through which this node finds the cluster. Its own endpoint is left
 * out, and so are seeds beyond HF_SYNC_SEEDS_MAX. A node without seeds may start a cluster
 * alone. */
void hf_sync_set_seeds(struct hf_sync *sync, const struct hf_gossip_address *seeds, uint32_t count);

/* Whether another node of this cluster has sealed the datagram. It is not acted on. */
bool hf_sync_is_from_other_node(struct hf_sync *sync, const uint8_t *bytes, size_t length);
/* Whether this node has had no contact with another one since it started. */
bool hf_sync_is_uncontacted(const struct hf_sync *sync);
/* Changes this node's endpoint, and the size of its datagrams. Only while it is unknown. */
void hf_sync_set_endpoint(struct hf_sync *sync, const struct hf_gossip_address *endpoint,
			  uint32_t datagram_size, struct hf_us now);

/* Returns the member at the endpoint, if possible one that lives. NULL: none is known there. */
const struct hf_member *hf_sync_member_at(const struct hf_sync *sync,
					  const struct hf_gossip_address *endpoint);
/* Whether nothing shows that the sender of a refused datagram is meant to be in this cluster: it is
 * neither the member that is known at its endpoint, nor a seed. */
bool hf_sync_is_stranger(const struct hf_sync *sync, const struct hf_refusal *refusal);

/* Sets what this node reports about itself: digests of its configuration and tables, and its
 * weight. `serving`: its data plane forwards packets, so this node can own records. */
void hf_sync_set_self(struct hf_sync *sync, uint64_t config, uint64_t tables, uint32_t weight,
		      bool serving, struct hf_us now);

/* Takes a reading of this machine's wall clock. To be called at least once a second. */
void hf_sync_set_wall_clock(struct hf_sync *sync, struct hf_stamp wall, struct hf_us now);

/* Sets whether this node can announce VIPs to a router, and which ones it can't
 * (lib/cluster/speakers.h). */
void hf_sync_set_can_announce(struct hf_sync *sync, bool can_announce, uint64_t lacking_vips,
			      struct hf_us now);

/* Starts to leave: hands over all records, and says farewell. The readiness is HF_GONE when that is
 * done, or after 5 s. Does nothing if this node is already leaving. */
void hf_sync_leave(struct hf_sync *sync, struct hf_us now);

/* Forgets a member that is gone for good, which otherwise happens after a day. Nodes that still
 * know it may report it again. Returns 0, also if there is no such member; -EBUSY if it is alive;
 * -EAGAIN while its records are still being handed over. */
int hf_sync_forget(struct hf_sync *sync, const char *name, struct hf_us now);

/* To be called if the machine may have been started from a snapshot: makes others treat this node
 * as restarted. */
void hf_sync_renew_boot_id(struct hf_sync *sync, struct hf_us now);

/* Sends records to their owners. If there are more than hf_sync_export_capacity(), those that are
 * not exceptions may be lost, which is counted. */
void hf_sync_export(struct hf_sync *sync, const struct hf_record *records, uint32_t count,
		    struct hf_us now);
uint32_t hf_sync_export_capacity(const struct hf_sync *sync);

/* Asks the owners for the records of at most HF_SYNC_LOOKUP_MAX digests. output->told() is called
 * with the ticket, once, perhaps from within this call. 0, or -EAGAIN when too many look-ups are
 * open: told() is not called. */
int hf_sync_lookup(struct hf_sync *sync, const uint64_t *hashes, uint32_t count, uint32_t ticket,
		   struct hf_us now);

/* Puts notices on the board, and sends new ones to all members. `count` is HF_SYNC_PUBLISH_MAX at
 * most. A notice that has expired or does not fit is counted, and left out. */
void hf_sync_publish(struct hf_sync *sync, const struct hf_kv_entry *entries, uint32_t count,
		     struct hf_us now);

/* Takes bytes from the stream that output->fetch() opened. `bytes` NULL: the stream has ended.
 * False: the core needs no more of it; close it. */
bool hf_sync_receive_snapshot(struct hf_sync *sync, const uint8_t *bytes, size_t length,
			      struct hf_us now);

/* Sets the digest of this node's homes, and the highest protocol that it names. That tells other
 * nodes what its lbnode can do, since older versions pass on no unknown fields. */
void hf_sync_set_homes(struct hf_sync *sync, uint64_t homes, uint32_t protocol, struct hf_us now);

/* False: this node has just started, and does not know the other nodes yet. */
bool hf_sync_knows_owners(const struct hf_sync *sync);

const char *hf_readiness_name(enum hf_readiness readiness);

/* The cluster's clock, for other programs; 0: this node does not know it yet. */
struct hf_stamp hf_sync_clock(const struct hf_sync *sync, struct hf_us now);

/* At most how long the oldest record has waited for its acknowledgement; 0: none waits. */
struct hf_us hf_sync_replication_lag(const struct hf_sync *sync, struct hf_us now);

#endif
