/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* The types and limits that the backend's BPF programs share with the agent, lbhost's daemon. */
#ifndef HF_LBHOST_BPF_TYPES_H
#define HF_LBHOST_BPF_TYPES_H

#include <linux/types.h>

/* The data plane's counters, as X(NAME, "explanation"). Every tunnel packet from a node, except
 * probes, increments exactly one of DECAPSULATED_*, LAST_CHANCES, RETURNED, DROP_* and
 * OTHER_TUNNELS. */
#define HF_HOST_COUNTERS(X)                                                                        \
	X(DECAPSULATED_IPIP, "IPIP packets decapsulated and passed to the host")                   \
	X(DECAPSULATED_GUE, "GUE packets decapsulated and passed to the host")                     \
	X(LAST_CHANCES,                                                                            \
	  "packets of unknown connections passed to a second backend that the node named")         \
	X(RETURNED, "packets of unknown connections sent back to the node; normal after a change") \
	X(CLAIMS, "confirmations to nodes that a connection is here, and answers to their probes") \
	X(DROP_SOURCE, "tunnel packets to a VIP from a source that --allow does not name")         \
	X(DROP_MALFORMED, "tunnel packets whose headers contradict each other or the frame")       \
	X(DROP_NESTED, "tunnel packets with another tunnel inside")                                \
	X(DROP_CLIENT, "inner packets from a local address, or from one that no client can have")  \
	X(DROP_VIP, "GUE packets for an address that is not a VIP here: see --vip")                \
	X(DROP_BACKEND, "packets to be forwarded to a host that is not a backend: see --backend")  \
	X(DROP_FRAGMENT, "fragments of IPIP packets, which are not reassembled")                   \
	X(DROP_ECN, "marked congested outside, not ECN-capable inside (RFC 6040)")                 \
	X(DROP_INTERNAL, "internal error: the kernel could not remove the packet's outer header")  \
	X(MSS_CLAMPED, "SYN-ACKs whose MSS was lowered to what the tunnel carries")                \
	X(COOKIES, "TCP segments sent with this backend's cookie in their timestamp")              \
	X(OTHER_TUNNELS, "IPIP packets from nodes that are not for a VIP, left to the kernel")

#define HF_HOST_COUNTER_ENUM(name, text) HF_HOST_##name,

enum hf_host_counter { HF_HOST_COUNTERS(HF_HOST_COUNTER_ENUM) HF_HOST_COUNTER_END };

/* An address as a map key. The family is part of the key, so that an IPv6 address never matches an
 * IPv4 one, mapped or not. */
struct hf_host_address {
	__u32 family;  /* 4 or 6 */
	__u32 word[4]; /* an IPv4 address in word 0, the others 0 */
};

/* What the addresses of a prefix are to this host: nodes (--allow), VIPs (--vip), or other backends
 * (--backend). */
enum hf_host_role {
	HF_HOST_NODE, /* may send tunnel packets to this host */
	HF_HOST_VIP,
	HF_HOST_BACKEND, /* may get the packets that this host forwards (last_chance.h) */
	HF_HOST_ROLES,
};

/* What a local address is to this host. Without --vip, tunnels may reach the last two kinds
 * (hf_address_kind()). */
enum hf_host_address_kind { HF_HOST_OWN = 1, HF_HOST_MAYBE_VIP, HF_HOST_ON_LOOPBACK };

struct hf_host_prefix {
	__u32 length; /* prefix length in bits, plus 32 for the `family` field before the address */
	/* `address.family` also encodes the role: see hf_host_role_family(). */
	struct hf_host_address address;
};

/* Returns the `family` field for a key of the prefix trie `allowed`: the address family, with the
 * role in the second byte. So one trie keeps the prefixes of each role apart. */
static inline __attribute__((always_inline)) __u32 hf_host_role_family(__u32 family,
								       enum hf_host_role role)
{
	return family | (__u32)role << 8;
}

/* A network namespace that services live in, besides the host's own. */
struct hf_host_namespace {
	__u32 is_set;
	__u32 id; /* the namespace's ID (nsid) in the host's namespace */
};

/* The key of a port mapping. In incoming packets the VIP's port is replaced by the service's. In
 * outgoing packets (`outward`) the service's port is replaced by the VIP's. */
struct hf_host_port {
	struct hf_host_address vip;
	__be16 port;
	__u8 outward, protocol;
};

/* Identifies a service whose socket the kernel's own lookup would miss, so that BPF steers packets
 * to it (sk_lookup.h): its VIP, its port after port mapping, and its protocol. */
struct hf_host_steering_key {
	struct hf_host_address vip;
	__be16 port;
	__u16 protocol;
};

/* The address and port of a service's listening socket, to which BPF steers packets for a VIP
 * (sk_lookup.h). */
struct hf_host_listener {
	struct hf_host_address address;
	__be16 port;
	__u16 is_bound_elsewhere; /* boolean: `address` is not the VIP, but for example 127.0.0.1 */
};

/* A client's address and port, and the port of the service that it uses. */
struct hf_host_client_key {
	struct hf_host_address client;
	__be16 client_port, service_port;
};

/* The parameters of the cookie that encodes this backend's ID in its TCP timestamps
 * (lib/packet/cookie.h). They are pinned in bpffs to survive restarts: if they changed, timestamps
 * would jump, and clients would drop the packets of open connections. */
struct hf_host_cookie {
	__u64 key[2];
	__u32 constant; /* added to each timestamp, along with a keyed hash of the connection */
	__u32 mark;	/* the part of `constant` that encodes the backend's ID */
	__u32 bits;	/* width of the backend's ID; 0: there are no cookies */
	__u32 reserved;
};

/* A claim: this backend's message to a node that it has a connection. BPF queues it when a node
 * asks, and lbhost's daemon sends it (lbhost/claims/claim.h). */
struct hf_host_claim {
	struct hf_host_address node, own; /* the tunnel's source and destination */
	__u32 token[2];			  /* copied from the node's request */
	__be16 port;			  /* the tunnel's destination port */
	__be16 source_port;		  /* the client's port */
	__be16 destination_port;	  /* the VIP's port */
	__u16 reserved;
	__u32 family; /* address family of the connection */
	__u32 source[4];
	__u32 destination[4];
};

_Static_assert(sizeof(struct hf_host_claim) == 92, "no padding");

/* A connection that this host has closed, or its client has reset (close_events.h). */
struct hf_host_close_event {
	__u32 client[4], server[4];
	__be16 client_port, server_port;
	__u32 family;
};

/* The first exchanges of a sampled new connection, from which lbhost learns whether its service
 * answers (conn_sampling.h). Times are in ms of CLOCK_MONOTONIC, and 0 until the event happens.
 * Each field is written by either ingress or egress, so no lock is needed. */
struct hf_conn_sample {
	struct hf_host_address client, vip;
	__u32 syn_at;
	__u32 request_at;  /* time of the client's last data before the host's first data */
	__u32 answered_at; /* time of the host's first data, the answer */
	/* Time of the client's FIN or reset, if that came before the host's. */
	__u32 client_closed_at;
	__be16 port; /* the VIP's port */
	__u8 is_health_check, is_syn_repeated,
		is_confirmed; /* is_confirmed: the client has completed the handshake */
	/* is_accepted: the host has sent a SYN-ACK. is_closed: the host has sent a FIN or reset. */
	__u8 is_accepted, is_closed;
	__u8 first_byte;	 /* first byte of the host's answer */
	__u32 second_request_at; /* time of the client's first data after the answer */
	__u32 reply_bytes;	 /* bytes that the host has sent since `second_request_at` */
};

#define HF_SAMPLE_CELLS 4096

struct hf_sample_table {
	__u32 tag[HF_SAMPLE_CELLS]; /* hash of the connection in each cell; 0: the cell is free */
	struct hf_conn_sample cell[HF_SAMPLE_CELLS];
};

/* The skb mark of the test frames that `lbhost --doctor` sends. The egress program redirects them
 * to the interface's ingress, as if they had arrived from the wire. */
#define HF_HOST_SELFTEST_MARK 0x48545249 /* differs from lbnode's marks, 0x4846xxxx */

#define HF_HOST_FAMILY_BITS 32

#define HF_HOST_PREFIXES_MAX	256 /* limit for each of --allow, --vip and --backend */
#define HF_HOST_ADDRESSES_MAX	4096
#define HF_HOST_VIPS_MAX	4096
#define HF_HOST_NAMESPACES_MAX	8
#define HF_HOST_PORTS_MAX	256
#define HF_HOST_SERVICES_MAX	4096
#define HF_HOST_UDP_CLIENTS_MAX 65536
#define HF_HOST_SELFTESTS_MAX	1024
#define HF_HOST_DATAGRAM_CELLS	4096
#define HF_HOST_CLAIM_CELLS	4096

#endif
