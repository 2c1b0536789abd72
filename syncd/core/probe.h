/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The failure detector: SWIM's randomised round-robin probing with indirect probes (Das et al.
 * 2002), Lifeguard's suspicion (Dadgar et al. 2018), with one difference from both: a suspect is
 * not declared dead after a fixed time, but when there is enough evidence.
 *
 *           ping each 50 ms to the next member
 *    (idle) ----------------------------------> round 0: ping
 *      ^                                           |
 *      |                                           | no answer in 50 ms, or what the network needs
 *      |   an answer, to any ping, by any path     v
 *      +--------------------------------------- round n: ping, and ping by three relays
 *                                                  |
 *                                                  | after the second round: SUSPECT
 *                                                  | evidence enough, and silent for 300 ms: DEAD
 *                                                  v
 *                                                (dead)
 *
 * Each unanswered ping is evidence against a member. Its weight follows from the loss that this
 * node has measured recently (local_health.h): if one ping in ten gets lost, an unanswered one
 * makes it ten times less likely that the member is alive. A relay that got no answer either counts
 * as much, and so does each other member that suspects it. At 10^-12 the member is declared dead.
 * Without loss this takes 300 ms; at 20 % loss it takes half a second or more, and is as certain. A
 * fixed time-out (SWIM), or one that shrinks with confirmations (Lifeguard), is either fast or
 * certain.
 *
 * In a cluster of two, the nodes alternate while nothing changes: each pings 160 ms after the
 * other's ping, or when that is overdue. An idle pair then sends a sixth as much, and detects a
 * death some 80 ms later.
 *
 * Only a node whose own probes have failed declares a member dead; all others learn it from that
 * node. If this node's own timers ran late, missing answers prove nothing, because the fault may be
 * its own.
 */
#ifndef HF_SYNC_PROBE_H
#define HF_SYNC_PROBE_H

#include "proto/gossip.pb-c.h"
#include "syncd/core/clock.h"

struct hf_member;
struct hf_sync;

void hf_probe_start(struct hf_sync *s, struct hf_member *member);
void hf_probe_end(struct hf_sync *s, struct hf_member *member);
/* Counts another node's suspicion as evidence against a member that is being probed. */
void hf_probe_add_accuser(struct hf_sync *s, struct hf_member *member, uint64_t accuser);

void hf_probe_handle_ping(struct hf_sync *s, struct hf_member *from, const Holdfast__Ping *ping);
void hf_probe_handle_ack(struct hf_sync *s, struct hf_member *from, const Holdfast__Ack *ack);
void hf_probe_handle_relay(struct hf_sync *s, struct hf_member *from, const Holdfast__Relay *relay);
void hf_probe_handle_nack(struct hf_sync *s, const Holdfast__Nack *nack);
void hf_prober_tick(struct hf_sync *s);
/* Brings the next ping forward to `at` in an idle two-node cluster, which otherwise pings at a
 * reduced rate. Never pings faster than the normal rate. */
void hf_prober_ping_soon(struct hf_sync *s, struct hf_us at);

/* Call this before a tick that runs late, and was due at `due`. Answers may have arrived without
 * being read yet, so deadlines are extended (lib/base/lateness.h). Each module that waits for
 * answers has such a function. */
void hf_prober_extend_deadlines(struct hf_sync *s, struct hf_us due);

#endif
