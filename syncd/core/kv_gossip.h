/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Replicates the notice board. A notice that this node posts goes to every live member at once, and
 * is not repeated. Each datagram carries its sender's digest of the board. A node whose own digest
 * still differs when the notices should have arrived sends the digests of its groups, and is sent
 * the notices of those that differ. So lost notices arrive in the same way as those that a
 * newcomer, or the other side of a partition, lacks.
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
/* Compares the digest of the member's board with this node's, and asks for notices if they differ.
 * 0: the member has no notices. */
void hf_kv_gossip_check_digest(struct hf_sync *s, struct hf_member *from, uint64_t digest);
void hf_kv_gossip_tick(struct hf_sync *s);

#endif
