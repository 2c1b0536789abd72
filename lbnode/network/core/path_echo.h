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
/* A ping's ICMP header and data; the rest of the packet is zeros. */
#define HF_PATH_ECHO_BYTES     20
#define HF_PATH_ECHO_FRAME_MAX 100

enum hf_path_echo_kind {
	HF_PATH_ECHO_NOTHING,  /* the message is not about one of this node's pings */
	HF_PATH_ECHO_ANSWERED, /* an echo reply */
	HF_PATH_ECHO_TOO_BIG,  /* a router reports that the ping was too large */
};

struct hf_path_echo {
	uint16_t backend, size; /* identify the ping; `size` is that of its IP packet */
	uint16_t mtu;		/* the reported MTU, for HF_PATH_ECHO_TOO_BIG */
};

void hf_path_echo_write(uint32_t family, const uint8_t key[HF_PATH_ECHO_KEY_SIZE], uint16_t backend,
			uint16_t size, uint8_t ping[HF_PATH_ECHO_BYTES]);

/* Wraps a ping from hf_path_echo_write() in an Ethernet frame to a next hop. Returns the frame's
 * length. */
size_t hf_path_echo_frame(uint8_t frame[HF_PATH_ECHO_FRAME_MAX], const struct hf_nexthop *hop,
			  const struct hf_address *from, const struct hf_address *to,
			  const uint8_t ping[HF_PATH_ECHO_BYTES]);

/* Parses a message from a raw socket, aligned to 4 bytes. An ICMP message includes its IPv4
 * header. */
enum hf_path_echo_kind hf_path_echo_read(uint32_t family, const uint8_t key[HF_PATH_ECHO_KEY_SIZE],
					 const void *message, size_t length,
					 struct hf_path_echo *echo);

#endif
