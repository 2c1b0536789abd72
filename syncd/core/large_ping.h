/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Finds paths that carry small datagrams, but lose large ones: MTU black holes (RFC 2923). The
 * failure detector can't see them, because its pings are small. But records, KV entries and the
 * answers to lbctl are large.
 *
 * Every 5 s, one member gets a ping that is padded to the full size of a datagram. If that is not
 * answered, pairs of a large and a small ping follow. Each pair of which only the small one is
 * answered is evidence, with the weight of an unanswered ping (local_health.h). So random loss
 * proves nothing, and neither does a dead member. One answer to a large ping ends the test.
 *
 * The result is only reported.
 */
#ifndef HF_SYNC_LARGE_PING_H
#define HF_SYNC_LARGE_PING_H

#include "proto/gossip.pb-c.h"

struct hf_member;
struct hf_sync;

void hf_large_ping_init(struct hf_sync *s);
void hf_large_ping_tick(struct hf_sync *s);
void hf_large_ping_handle_ack(struct hf_sync *s, struct hf_member *from, const Holdfast__Ack *ack);

#endif
