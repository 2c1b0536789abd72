/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Routers' reports that a tunnel's packet was too large: ICMP "fragmentation needed" (RFC 1191) and
 * ICMPv6 "packet too big" (RFC 8201), sent to the addresses that tunnels come from. No I/O.
 */
#ifndef HF_LBNODE_PATH_MTU_H
#define HF_LBNODE_PATH_MTU_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "lib/net/address.h"
#include "lib/packet/parse.h"

/* After ten minutes a larger size may be tried (RFC 1191 section 6.3, RFC 8201 section 4). */
#define HF_PATH_MTU_MS 600000
/* In bytes; reports of less do not count. IPv6 clients must be able to send 1,280 bytes (RFC 8200
 * section 5), to which the largest tunnel header adds 32 over IPv4 and 52 over IPv6. */
#define HF_PATH_MTU_LEAST4 1312
#define HF_PATH_MTU_LEAST6 1332

struct hf_path_mtu_report {
	struct hf_address source;      /* of the tunnel's packet: this node */
	struct hf_address destination; /* the tunnel's other end */
	uint16_t gue_port;	       /* 0: IPIP */
	uint16_t mtu;		       /* a multiple of 4, so that there are not too many of them */
	/* The flow of the packet inside. Anyone can send such a message, and a client knows its own
	 * flows. So it is only a reason to measure the path (pmtu_search.h). */
	struct hf_packet flow;
};

/*
 * Reads a message as raw sockets give it, aligned to 4 bytes. An ICMP message begins with its IPv4
 * header. An ICMPv6 message has no header, and `receiver` is the address that it was sent to.
 *
 * False: it is not such a report, or it is damaged. It must quote a tunnel's packet that its
 * receiver sent, that was larger than the reported size, and whose flow can be read. Routers quote
 * as much as fits 576 bytes (RFC 1812 section 4.3.2.3) or 1,280 bytes (RFC 4443).
 */
bool hf_path_mtu_read(uint32_t family, const void *message, size_t length,
		      const struct hf_address *receiver, struct hf_path_mtu_report *report);

/* Reads such a message about a ping of this node, and copies `ping_length` bytes of the ping, from
 * its ICMP header on. Returns the reported size in bytes; 0: it is not such a report. */
uint16_t hf_path_mtu_of_ping(uint32_t family, const void *message, size_t length, void *ping,
			     size_t ping_length);

#endif
