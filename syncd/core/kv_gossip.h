/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Replicates the key-value (KV) store. An entry that this node publishes goes to every live member
 * at once, and is not repeated. Each datagram carries its sender's digest of the store. If a node's
 * own digest still differs when the entries should have arrived, it sends the digests of its groups
 * of entries, and gets the entries of the groups that differ. So lost entries arrive in the same
 * way as those that a new node, or the other side of a partition, lacks.
 */
#ifndef HF_SYNCD_KV_GOSSIP_H
#define HF_SYNCD_KV_GOSSIP_H

#include "lib/cluster/kv_store.h"
#include "proto/gossip.pb-c.h"

struct hf_member;
struct hf_sync;

void hf_kv_gossip_handle_entries(struct hf_sync *s, const Holdfast__Notices *entries);
void hf_kv_gossip_handle_pull(struct hf_sync *s, struct hf_member *from,
			      const Holdfast__NoticesPull *pull);
/* Compares the digest of the member's KV store with this node's, and requests entries if they
 * differ. A digest of 0 means that the member has no entries. */
void hf_kv_gossip_check_digest(struct hf_sync *s, struct hf_member *from, uint64_t digest);
void hf_kv_gossip_tick(struct hf_sync *s);

#endif
