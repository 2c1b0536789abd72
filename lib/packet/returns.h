/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Returned packets: a backend that has no socket for a TCP packet, or for the one that an ICMP
 * error quotes, sends it back to the node, which tries another backend
 * (docs/internals/connections.md). For BPF and C alike.
 *
 * The node asks for this by the outer TTL or hop limit. That costs no byte, works with all tunnels,
 * and means nothing to other decapsulators. The packet comes back in the same tunnel, with the
 * addresses swapped, so it fits the path that it came by. Its TTL distinguishes it from a tunnel to
 * the node's own backend, which has the usual one. Older releases return packets with that one,
 * too.
 *
 * A probe finds out whether this works. It is a reset to port 0 of a VIP, which a host without
 * lbhost ignores. lbhost returns it, and fills in what it knows.
 */
#ifndef HF_PACKET_RETURNS_H
#define HF_PACKET_RETURNS_H

#include "lib/packet/parse.h"

#define HF_RETURN_TTL	    255
#define HF_RETURN_TTL_MIN   224 /* the lowest TTL with which such a packet may arrive */
#define HF_RETURNED_TTL	    192
#define HF_RETURNED_TTL_MIN 160

/* What a backend sends back. The numbers are also the versions of probes. */
enum hf_returns {
	HF_RETURNS_NOTHING,
	HF_RETURNS_TCP,
	HF_RETURNS_ERRORS_TOO,
	HF_RETURNS_FRAGMENTS_TOO,
};

/* Whether lbhost can see the sockets of a service's connections. It can't behind NAT. These are
 * bits: it may have seen both kinds. */
enum hf_socket_visibility { HF_SOCKETS_UNKNOWN, HF_SOCKETS_VISIBLE, HF_SOCKETS_HIDDEN };

/* In the reserved bits of a probe's `offset`. */
enum hf_report_bits {
	HF_HOST_REPORTS = 1, /* lbhost has reports (lib/backend/service_report.h) */
	/* A service seems to be failing, and nodes should fetch a report. */
	HF_HOST_SEEMS_FAILING = 2,
	HF_HOST_SHUTS_DOWN = 4,	 /* the host is shutting down, and should be drained */
	HF_HOST_LACKS_PROXY = 8, /* the host is a worker whose kube-proxy has stopped */
};

/* The TTL of checks inside the tunnel, by which lbhost distinguishes them from clients. */
#define HF_CHECK_TTL 255

/* Nodes send probes by GUE from one of the last 128 ports that only root can bind. */
#define HF_PRIVILEGED_PORTS 1024
#define HF_PROBE_PORTS	    128

/* A probe's TCP header. lbhost fills in `list_port`, `sockets` and, from version 2 on, `changes`,
 * `host_version` and `ticket`. A version of 0 stands for 1. */
struct hf_return_probe {
	__u16 backend; /* the source port: the node's id for the backend */
	__u16 zero;
	__u32 secret;	  /* the sequence number */
	__be16 list_port; /* the port where lbhost lists connections; 0: it does not run */
	/* enum hf_socket_visibility for all services; HIDDEN if there are both kinds. */
	__u8 sockets;
	__u8 changes; /* rises when the socket visibility of a single service changes */
	__u8 offset, flags;
	__u8 node_version, host_version;
	union {
		__u16 checksum;
		/* A random number, new whenever lbhost starts. It grants access to the connection
		 * list, so users without privileges must not see it. */
		__u32 ticket;
	};
};

_Static_assert(sizeof(struct hf_return_probe) == sizeof(struct tcphdr), "it is one");

/* Returns the probe in the IP packet at `l3`, which a tunnel says is of `protocol`, or NULL if the
 * packet is no probe. */
HF_INLINE struct hf_return_probe *hf_find_return_probe(void *l3, __u8 protocol, void *end)
{
	struct hf_return_probe *probe = hf_bytes_at(
		l3 + (protocol == IPPROTO_IPIP ? sizeof(struct iphdr) : sizeof(struct ipv6hdr)),
		sizeof(*probe), end);

	return probe && !probe->zero && probe->flags == HF_TCP_RST ? probe : NULL;
}

/* The TTL of the tunnel whose outer header is at `ip`. */
HF_INLINE __u8 hf_outer_ttl(const void *ip, __u8 family, void *end)
{
	const __u8 *bytes = hf_bytes_at(ip, sizeof(struct iphdr), end);

	if (!bytes)
		return 0;
	return bytes[family == 4 ? offsetof(struct iphdr, ttl)
				 : offsetof(struct ipv6hdr, hop_limit)];
}

/* Whether the tunnel's TTL asks the backend to return packets of unknown connections. */
HF_INLINE bool hf_has_return_ttl(const void *ip, __u8 family, void *end)
{
	return hf_outer_ttl(ip, family, end) >= HF_RETURN_TTL_MIN;
}

#endif
