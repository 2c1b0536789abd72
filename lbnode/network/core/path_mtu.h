/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Parses routers' reports that a tunnel packet was too large: ICMP "fragmentation needed" (RFC
 * 1191) and ICMPv6 "packet too big" (RFC 8201), sent to the tunnels' source addresses. No I/O.
 */
#ifndef HF_LBNODE_PATH_MTU_H
#define HF_LBNODE_PATH_MTU_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "lib/net/address.h"
#include "lib/packet/parse.h"

/* How long a path MTU is valid. After that, a larger size can be tried (RFC 1191 section 6.3, RFC
 * 8201 section 4). */
#define HF_PATH_MTU_MS 600000
/* The smallest path MTUs, in bytes; a smaller reported value is raised to these. IPv6 clients must
 * be able to send 1,280 bytes (RFC 8200 section 5), to which the largest tunnel header adds 32 over
 * IPv4 and 52 over IPv6. */
#define HF_PATH_MTU_MIN_IPV4 1312
#define HF_PATH_MTU_MIN_IPV6 1332

struct hf_path_mtu_report {
	struct hf_address source;      /* source of the tunnel packet: this node */
	struct hf_address destination; /* the tunnel's other end */
	uint16_t gue_port;	       /* the tunnel's UDP port; 0: IPIP */
	uint16_t mtu; /* rounded down to a multiple of 4, to limit the number of distinct values */
	/* The flow of the client's packet inside the tunnel. It does not prove that the report is
	 * genuine, since a client knows its own flows and can forge a report. So a report is only a
	 * reason to measure the path (pmtu_search.h). */
	struct hf_packet flow;
};

/*
 * Parses a message from a raw socket, aligned to 4 bytes. An ICMP message begins with its IPv4
 * header. An ICMPv6 message comes without its IPv6 header, so the caller passes the message's
 * destination address in `receiver`.
 *
 * Returns false if the message is no such report, or is damaged. A report must quote a tunnel
 * packet that its receiver sent, that was larger than the reported size, and whose flow can be
 * read. Routers quote as much as fits 576 bytes (RFC 1812 section 4.3.2.3) or 1,280 bytes (RFC
 * 4443).
 */
bool hf_path_mtu_parse_report(uint32_t family, const void *message, size_t length,
			      const struct hf_address *receiver, struct hf_path_mtu_report *report);

/* Parses a "too big" report about one of this node's pings, and copies `ping_length` bytes of the
 * ping, from its ICMP header on. Returns the reported MTU in bytes, or 0 if the message is no such
 * report. */
uint16_t hf_path_mtu_parse_ping_report(uint32_t family, const void *message, size_t length,
				       void *ping, size_t ping_length);

#endif
