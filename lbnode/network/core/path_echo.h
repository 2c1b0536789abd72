/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Builds the pings that probe paths to backends (pmtu_search.h), and parses what comes back. A
 * secret in each ping distinguishes this node's pings from others', and from forged ones. Each
 * backend has its own secret, so that none can answer for another. No I/O.
 */
#ifndef HF_LBNODE_PATH_ECHO_H
#define HF_LBNODE_PATH_ECHO_H

#include <stddef.h>
#include <stdint.h>

#include "lbnode/bpf/maps/types.h"
#include "lib/net/address.h"

#define HF_PATH_ECHO_KEY_SIZE 16
/* Length of a ping's ICMP header and data. A larger ping is padded with zeros. */
#define HF_PATH_ECHO_BYTES     20
#define HF_PATH_ECHO_FRAME_MAX 100

enum hf_path_echo_kind {
	HF_PATH_ECHO_NOTHING,  /* the message is not about one of this node's pings */
	HF_PATH_ECHO_ANSWERED, /* an echo reply */
	HF_PATH_ECHO_TOO_BIG,  /* a router reports that the ping was too large */
};

struct hf_path_echo {
	uint16_t backend, size; /* the backend's id, and the size of the ping's IP packet */
	uint16_t mtu;		/* the reported MTU, for HF_PATH_ECHO_TOO_BIG */
};

/* Writes the ICMP header and data of a ping to the backend with this id. `size` only identifies the
 * ping; the caller pads the packet. */
void hf_path_echo_write(uint32_t family, const uint8_t key[HF_PATH_ECHO_KEY_SIZE], uint16_t backend,
			uint16_t size, uint8_t ping[HF_PATH_ECHO_BYTES]);

/* Wraps a ping from hf_path_echo_write() in an Ethernet frame to a next hop. Returns the frame's
 * length. */
size_t hf_path_echo_write_frame(uint8_t frame[HF_PATH_ECHO_FRAME_MAX], const struct hf_nexthop *hop,
				const struct hf_address *from, const struct hf_address *to,
				const uint8_t ping[HF_PATH_ECHO_BYTES]);

/* Parses a message from a raw socket, which must be aligned to 4 bytes, into *echo. An ICMP message
 * begins with its IPv4 header, and an ICMPv6 message with its ICMPv6 header. */
enum hf_path_echo_kind hf_path_echo_parse(uint32_t family, const uint8_t key[HF_PATH_ECHO_KEY_SIZE],
					  const void *message, size_t length,
					  struct hf_path_echo *echo);

#endif
