/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Frames by which hosts of a segment find each other's MAC addresses: ARP (RFC 826) for IPv4,
 * neighbour discovery (RFC 4861) for IPv6. No I/O.
 *
 * - An announcement: a gratuitous ARP request, which more routers heed than a reply; or an
 *   unsolicited neighbour advertisement that overrides what is known.
 * - A probe: an ARP probe (RFC 5227), or the solicitation by which a host checks an address before
 *   it uses it. It names no sender address, so nobody learns anything from it.
 * - A preempt request: a probe that says, in a field that hosts ignore, that its sender should have
 *   the address. Other nodes then give it up.
 * - A release: a probe that says in the same way that its sender has given the address up.
 */
#ifndef HF_NEIGHBOUR_FRAME_H
#define HF_NEIGHBOUR_FRAME_H

#include <stddef.h>
#include <stdint.h>

#include "lib/net/address.h"

#define HF_NEIGHBOUR_FRAME_MAX 86 /* bytes: Ethernet, IPv6, an advertisement with an option */

/* Switches that inspect ARP usually shut a port at 15 frames a second. For up to this many IPv4
 * VIPs, frames are spaced out to stay below that. With more, that would delay a takeover. */
#define HF_PACED_VIPS_MAX 10

enum hf_neighbour_kind {
	HF_NEIGHBOUR_OTHER,   /* the frame is none of these */
	HF_NEIGHBOUR_PROBE,   /* asks who has the address */
	HF_NEIGHBOUR_PREEMPT, /* a probe from the node that should have the address */
	HF_NEIGHBOUR_RELEASE, /* a probe from the node that had the address until now */
	HF_NEIGHBOUR_CLAIM,   /* the sender has the address: an announcement, or an answer */
};

/* Who has sent a claim. */
enum hf_claimant { HF_CLAIMANT_UNKNOWN, HF_CLAIMANT_IS_NODE, HF_CLAIMANT_IS_OTHER };

/* Writes a frame of the host that has `mac`. Returns its length. */
size_t hf_neighbour_write(uint8_t frame[HF_NEIGHBOUR_FRAME_MAX], enum hf_neighbour_kind kind,
			  const struct hf_address *address, const uint8_t mac[6]);

/* Writes an ordinary request for `address` from `own`, whose answer the kernel learns from. Unlike
 * a probe, it can't make a host that is just starting mistake its address for a duplicate. `to`:
 * the receiver's MAC address; NULL: all hosts. */
size_t hf_neighbour_write_request(uint8_t frame[HF_NEIGHBOUR_FRAME_MAX],
				  const struct hf_address *address, const struct hf_address *own,
				  const uint8_t mac[6], const uint8_t *to);

/* Writes an echo request to all IPv6 hosts of the segment, with this identifier. Most hosts answer
 * it, even where only IPv4 is in use, and their answers are claims. `own` is a link-local address.
 */
#define HF_NEIGHBOUR_PING_ID 0x6866
size_t hf_neighbour_write_ping(uint8_t frame[HF_NEIGHBOUR_FRAME_MAX], const struct hf_address *own,
			       const uint8_t mac[6]);

/* Reads a frame's kind, its address, and its sender's MAC address. Ordinary requests, by which
 * hosts only resolve an address, are HF_NEIGHBOUR_OTHER. */
enum hf_neighbour_kind hf_neighbour_read(const uint8_t *frame, size_t length,
					 struct hf_address *address, uint8_t mac[6]);

/* Whether the frame asks for an address, as an ordinary request or as a probe. */
bool hf_neighbour_is_request(const uint8_t *frame, size_t length, struct hf_address *address);
/* Writes the answer to a frame that hf_neighbour_is_request() accepts, from the host that has
 * `mac`. Returns its length. */
size_t hf_neighbour_write_answer(uint8_t frame[HF_NEIGHBOUR_FRAME_MAX], const uint8_t *request,
				 const struct hf_address *address, const uint8_t mac[6]);

/* Writes the multicast group to which solicitations for an IPv6 address go. */
void hf_neighbour_solicited_group(const struct hf_address *address, uint8_t group[16]);

#endif
