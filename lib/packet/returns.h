/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Returned packets: a backend that has no socket for a TCP packet, or for the one that an ICMP
 * error quotes, sends it back to the node, which tries another backend
 * (docs/internals/connections.md). For BPF and C alike.
 *
 * The node asks for this by the outer TTL or hop limit. That costs no byte, works with all tunnels,
 * and means nothing to other decapsulators. The packet comes back in the same tunnel, with the
 * addresses swapped, so it fits the path that it came by. Its TTL distinguishes it from a tunnel to
 * the node's own backend, which has the usual one.
 *
 * A probe finds out whether this works. It is a reset to port 0 of a VIP, which a host without
 * lbhost ignores. lbhost returns it, and fills in what it knows.
 */
#ifndef HF_PACKET_RETURNS_H
#define HF_PACKET_RETURNS_H

#include "lib/packet/parse.h"

#define HF_RETURN_TTL 255
/* The lowest outer TTL on arrival that still asks a backend to return packets of unknown
 * connections. */
#define HF_RETURN_TTL_MIN   224
#define HF_RETURNED_TTL	    192
#define HF_RETURNED_TTL_MIN 160

/* The versions in a probe. Nodes use an lbhost from HF_LBHOST_VERSION_MIN on, which is that of
 * 0.5.0. Each release raises HF_LBHOST_VERSION, so that nodes can tell which backends lag
 * behind. */
#define HF_PROBE_NODE_VERSION 2
#define HF_LBHOST_VERSION     4
#define HF_LBHOST_VERSION_MIN 3

/* Whether lbhost can see the sockets of a service's connections. It can't if they are behind NAT.
 * The values are bits, and both are set if lbhost has found connections of both kinds. */
enum hf_socket_visibility { HF_SOCKETS_UNKNOWN, HF_SOCKETS_VISIBLE, HF_SOCKETS_HIDDEN };

/* Flags that lbhost sets in a probe that it returns to a node. They are in the reserved bits of
 * TCP's data offset byte (hf_return_probe.offset). */
enum hf_report_bits {
	/* This lbhost can report on its services (lib/backend/service_report.h). */
	HF_HOST_REPORTS = 1,
	/* A service seems to be failing, and nodes should fetch a report. */
	HF_HOST_SEEMS_FAILING = 2,
	HF_HOST_SHUTS_DOWN = 4,	 /* the host is shutting down, and should be drained */
	HF_HOST_LACKS_PROXY = 8, /* the host is a worker whose kube-proxy has stopped */
};

/* The inner TTL of health checks that go through the tunnel. By this value lbhost distinguishes
 * them from clients' packets. */
#define HF_CHECK_TTL 255

/* A node's GUE probes to lbhost come from one of the highest HF_PROBE_PORTS ports below 1024, which
 * only root can bind. */
#define HF_PRIVILEGED_PORTS 1024
#define HF_PROBE_PORTS	    128

/* The TCP header of a probe, whose fields are reused. A node sends the probe to find out whether a
 * backend runs lbhost. lbhost returns it with `list_port`, `sockets`, `changes`, `host_version`
 * and `ticket` filled in. */
struct hf_return_probe {
	__u16 backend; /* in place of TCP's source port: the node's id for the backend */
	__u16 zero;
	/* In place of TCP's sequence number: a random number by which the node recognises its own
	 * probe. */
	__u32 secret;
	/* The port at which lbhost serves its list of connections; 0: lbhost's daemon does not
	 * run. */
	__be16 list_port;
	/* An enum hf_socket_visibility for all services together: HF_SOCKETS_HIDDEN if any
	 * connection is behind NAT. */
	__u8 sockets;
	/* A counter that lbhost increases when any service's socket visibility changes. */
	__u8 changes;
	__u8 offset, flags;
	__u8 node_version, host_version;
	union {
		__u16 checksum;
		/* A random number that lbhost chooses at its start. Nodes must present it to fetch
		 * the list of connections, so unprivileged users must not see it. */
		__u32 ticket;
	};
};

_Static_assert(sizeof(struct hf_return_probe) == sizeof(struct tcphdr), "it is one");

/* Returns the probe in the IP packet at `l3`, or NULL if the packet is no probe, which is a TCP
 * reset to port 0. `protocol` is the tunnel's inner protocol: IPPROTO_IPIP or IPPROTO_IPV6. */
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
