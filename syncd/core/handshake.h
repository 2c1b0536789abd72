/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The handshake of two nodes that don't know each other's boot ids (random numbers that change with
 * each start of syncd). It has three steps. Each proves that its sender is alive, because it echoes
 * a token that is a few seconds old at most:
 *
 *    A -> B   hello(A), token a                     unaddressed: A doesn't know who B is
 *    B -> A   hello(B), echo a, token b             sealed for B's view of A; A now knows B
 *    A -> B   hello(A), echo b                      sealed for B; B now knows A
 *
 * If a live member at another address already has A's name, the second message reports the conflict
 * instead, and A does not join. The third message proves to B that A is alive, too, so both report
 * the conflict.
 *
 * All other nodes learn A's boot id from rumours, without a handshake. An authentic datagram with
 * an unknown boot id has no effect, because it may be an old recording. It may also come from a
 * node that has just started, so it is answered by a hello with a token.
 *
 * A node that has missed the rumour of a member does not know its address, and ignores its pings.
 * So a node sends a hello to a member that fails a ping and has never sent it a datagram.
 *
 * If two nodes get new boot ids at the same time, each seals for the other's old one, and neither
 * can open what it receives. So a node also sends a hello to a suspect that fails a ping.
 */
#ifndef HF_SYNCD_HANDSHAKE_H
#define HF_SYNCD_HANDSHAKE_H

#include "proto/gossip.pb-c.h"
#include "syncd/core/member.h"

struct hf_sync;

/* Sends a hello (the first message of a handshake) to an endpoint, for whichever node is there. If
 * `about` is not NULL, the hello includes this node's view of that member, so that the member can
 * refute being suspect or dead. */
void hf_handshake_send_hello(struct hf_sync *s, const struct hf_gossip_address *to,
			     const struct hf_member *about);

/* Handles a received hello (a handshake message). Returns true if the sender is now a known member
 * with this boot ID, and has proved that it is alive by echoing this node's token. */
bool hf_handshake_handle_hello(struct hf_sync *s, const struct hf_gossip_address *from,
			       const struct hf_seal_header *sealed, const Holdfast__Hello *hello);

/* Starts a handshake with the sender of an authentic datagram whose boot ID is unknown, as after a
 * restart of the sender. */
void hf_handshake_challenge(struct hf_sync *s, const struct hf_gossip_address *from,
			    const struct hf_identity *identity);

#endif
