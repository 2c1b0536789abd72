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

/* Bytes of the longest frame: an IPv6 neighbour advertisement with one option. */
#define HF_NEIGHBOUR_FRAME_MAX 86

/* Switches with ARP inspection usually shut a port down at 15 ARP frames a second. With up to this
 * many IPv4 VIPs, a node spaces its frames out to stay below that rate. With more VIPs it does not,
 * because a takeover would take too long. */
#define HF_PACED_VIPS_MAX 10

enum hf_neighbour_kind {
	HF_NEIGHBOUR_OTHER,   /* the frame is none of these */
	HF_NEIGHBOUR_PROBE,   /* asks who has the address */
	HF_NEIGHBOUR_PREEMPT, /* a probe from the node that should have the address */
	HF_NEIGHBOUR_RELEASE, /* a probe from the node that had the address until now */
	HF_NEIGHBOUR_CLAIM,   /* the sender has the address: an announcement, or an answer */
};

/* Whether a host that claims an address, by ARP or neighbour discovery, is one of the cluster's
 * nodes. */
enum hf_claimant { HF_CLAIMANT_UNKNOWN, HF_CLAIMANT_IS_NODE, HF_CLAIMANT_IS_OTHER };

/* Writes an ARP or neighbour discovery frame of this kind about `address`, from the sender `mac`.
 * Returns its length. */
size_t hf_neighbour_write(uint8_t frame[HF_NEIGHBOUR_FRAME_MAX], enum hf_neighbour_kind kind,
			  const struct hf_address *address, const uint8_t mac[6]);

/* Writes an ordinary ARP request or neighbour solicitation for `address`, from the address `own`.
 * The kernel learns from the reply. Unlike a probe, which has no source address, it can't make a
 * starting host mistake its address for a duplicate. `to` is the receiver's MAC address, or NULL
 * for all hosts. */
size_t hf_neighbour_write_request(uint8_t frame[HF_NEIGHBOUR_FRAME_MAX],
				  const struct hf_address *address, const struct hf_address *own,
				  const uint8_t mac[6], const uint8_t *to);

/* Writes an ICMPv6 echo request to all hosts of the segment, with the identifier
 * HF_NEIGHBOUR_PING_ID, from the link-local address `own`. Most hosts reply even where only IPv4 is
 * in use. hf_neighbour_read() returns their replies as HF_NEIGHBOUR_CLAIM. */
#define HF_NEIGHBOUR_PING_ID 0x6866
size_t hf_neighbour_write_ping(uint8_t frame[HF_NEIGHBOUR_FRAME_MAX], const struct hf_address *own,
			       const uint8_t mac[6]);

/* Reads a frame's kind, the address that it is about, and its sender's MAC address. An ordinary ARP
 * request counts as a claim of its sender's address. An ordinary neighbour solicitation is
 * HF_NEIGHBOUR_OTHER. */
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
