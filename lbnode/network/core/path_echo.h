/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Writes the pings that measure paths (pmtu_search.h), and reads what comes back. A secret
 * distinguishes this node's pings from others', and from forged ones. Each backend has its own
 * secret, so that none can answer for another. No I/O.
 */
#ifndef HF_LBNODE_PATH_ECHO_H
#define HF_LBNODE_PATH_ECHO_H

#include <stddef.h>
#include <stdint.h>

#include "lbnode/bpf/maps/types.h"
#include "lib/net/address.h"

#define HF_PATH_ECHO_KEY       16
#define HF_PATH_ECHO_BYTES     20 /* of a ping, from its ICMP header on; the rest are zeros */
#define HF_PATH_ECHO_FRAME_MAX 100

enum hf_path_echo_kind {
	HF_PATH_ECHO_NOTHING,  /* it is not about a ping of ours */
	HF_PATH_ECHO_ANSWERED, /* the ping has arrived */
	HF_PATH_ECHO_TOO_BIG,  /* a router reports that it was too large */
};

struct hf_path_echo {
	uint16_t backend, size; /* which ping it is about; the size is that of the packet */
	uint16_t mtu;		/* TOO_BIG */
};

void hf_path_echo_write(uint32_t family, const uint8_t key[HF_PATH_ECHO_KEY], uint16_t backend,
			uint16_t size, uint8_t ping[HF_PATH_ECHO_BYTES]);

/* Puts such a ping into a frame to a next hop. Returns the frame's length. */
size_t hf_path_echo_frame(uint8_t frame[HF_PATH_ECHO_FRAME_MAX], const struct hf_nexthop *hop,
			  const struct hf_address *from, const struct hf_address *to,
			  const uint8_t ping[HF_PATH_ECHO_BYTES]);

/* Reads a message as raw sockets give it, aligned to 4 bytes: one of ICMP has its IPv4 header. */
enum hf_path_echo_kind hf_path_echo_read(uint32_t family, const uint8_t key[HF_PATH_ECHO_KEY],
					 const void *message, size_t length,
					 struct hf_path_echo *echo);

#endif
