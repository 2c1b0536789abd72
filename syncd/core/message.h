/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Encodes and seals (encrypts) gossip messages, and decodes them.
 *
 * This module and rumour.h use each other, as in SWIM: rumours travel with other messages, and the
 * urgent ones send a message of their own.
 */
#ifndef HF_SYNC_MESSAGE_H
#define HF_SYNC_MESSAGE_H

#include "proto/gossip.pb-c.h"
#include "syncd/core/member.h"

struct hf_rumour_page;
struct hf_sync;

/* Sends a datagram with this body, which may be NULL, to a member. Adds this node's state
 * (receive.c), and rumours if there is room. */
void hf_send_to_member(struct hf_sync *s, struct hf_member *to, const ProtobufCMessage *body);
/* Sends a datagram with exactly these rumours, and no body, to a member. */
void hf_send_rumours(struct hf_sync *s, struct hf_member *to, struct hf_rumour_page *page);
/* Sends the ping without rumours, in a datagram of the full size. */
void hf_send_padded(struct hf_sync *s, struct hf_member *to, Holdfast__Ping ping);

/* Sends a hello to an endpoint, at first contact. `recipient` is NULL if it is not known which node
 * is there. */
void hf_send_hello(struct hf_sync *s, const struct hf_gossip_address *to,
		   const struct hf_identity *recipient, const Holdfast__Hello *hello);

/* Decodes a datagram, or returns NULL if it is invalid. The result is valid until the next call. */
Holdfast__Datagram *hf_datagram_decode(struct hf_sync *s, const uint8_t *bytes, size_t length);

/* Reads a claim about a member. Returns false if the message is not a claim within all limits. */
bool hf_claim_read(const Holdfast__Member *message, struct hf_member_claim *claim);
/* Writes the member's state as a claim. With `with_facts`, its facts are included, and the message
 * then points into the member. */
void hf_claim_write(const struct hf_member *member, Holdfast__Member *message, bool with_facts);

/* Seals a datagram with this body into s->sealed, and returns its length. */
size_t hf_seal_message(struct hf_sync *s, const struct hf_identity *recipient,
		       const ProtobufCMessage *body);

/* Returns the size in bytes that a message's body may have in any datagram. */
uint32_t hf_body_capacity(const struct hf_sync *s);

/* Returns whether this kind of datagram carries About.wall, if its sender knows the time. */
static inline bool hf_carries_wall(const Holdfast__Datagram *datagram)
{
	return datagram->body_case == HOLDFAST__DATAGRAM__BODY_PING ||
	       datagram->body_case == HOLDFAST__DATAGRAM__BODY_ACK;
}

#endif
