/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* What the hairpin's BPF programs share with their loader. */
#ifndef HF_HAIRPIN_TYPES_H
#define HF_HAIRPIN_TYPES_H

#include <linux/types.h>

/* What a host is to a service. The numbers are sent from nodes to lbhost. */
enum hf_service_role {
	HF_ROLE_NONE,	    /* down, or not a member of the pool */
	HF_ROLE_TERMINATED, /* its connections are reset */
	HF_ROLE_DRAINING,   /* keeps its flows, and gets no new ones */
	HF_ROLE_SERVING,
};

/* The SO_MARK of a node's checks of its own backend, which never leave. */
#define HF_OWN_PROBE_MARK 0x48470000

/* A prefix of VIPs, as the key of a trie. */
struct hf_hairpin_prefix {
	__u32 length; /* in bits, with those of `family` */
	__u32 family;
	__u32 address[4];
};

#define HF_HAIRPIN_FAMILY_BITS 32

/* The path by which this host's packets for a prefix of VIPs reach a node. */
struct hf_hairpin_vip {
	struct hf_hairpin_prefix prefix;
	__u32 source[4]; /* this host's own address */
	__u32 gateway[4];
	__u32 ifindex, mtu;
	__u32 listed_at_s;   /* when a service last had this prefix */
	__u8 gateway_family; /* 0: the VIPs are on the link */
	__u8 is_node_link;   /* `ifindex` is the veth to this host's own data plane */
	__u16 reserved;
};

/* An aligned block of a service's ports, as the key of a trie. */
struct hf_hairpin_ports {
	__u32 length;
	struct hf_hairpin_prefix prefix;
	__u16 protocol;
	__be16 port;
};

#define HF_HAIRPIN_PORTS_BITS (8 * (sizeof(struct hf_hairpin_ports) - sizeof(__u32)))

struct hf_hairpin_service {
	__u32 generation;   /* tells the loader which entries are stale */
	__u16 role;	    /* enum hf_service_role */
	__u16 may_be_local; /* the VIP becomes local whenever this node takes it over */
};

struct hf_hairpin_lease {
	__u32 renewed_at_s; /* when a node was last seen to work, by CLOCK_MONOTONIC */
	__u32 lifetime_s;   /* how long the roles hold after that */
};

#define HF_HAIRPIN_FOREVER 0xffffffff

/* Spares other traffic all further lookups. Its index is the last 16 bits of an address, or a
 * port. */
struct hf_hairpin_filter {
	__u8 bits[1 << 16];
};

enum hf_hairpin_filter_bit {
	HF_FILTER_VIP = 1,
	HF_FILTER_SOURCE = 2,	/* some hf_hairpin_vip.source */
	HF_FILTER_UDP_PORT = 4, /* the port of a UDP service */
};

/* The settings of the loopback device that the loader has changed. */
struct hf_hairpin_undo {
	__u8 is_changed, old_value;
};

#define HF_HAIRPIN_SYSCTLS 2

#endif
