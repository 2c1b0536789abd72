/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * The values of the maps, which the XDP program and its lbnode share. Fields have fixed widths and
 * explicit padding.
 */
#ifndef HF_LBNODE_BPF_TYPES_H
#define HF_LBNODE_BPF_TYPES_H

#include "lib/packet/quic_lb.h"
#include "lib/packet/shard.h"
#include "lib/packet/siphash.h"

/* The version of what a new lbnode takes over from bpffs, and the oldest one whose programs can use
 * it. unit.layout fails if that changes without HF_LAYOUT. */
#define HF_LAYOUT	 3
#define HF_LAYOUT_OLDEST 2

#define HF_MAX_SERVICES 4096
#define HF_MAX_POOLS \
	8192 /* twice the configuration's limit: old and new ones overlap in a reload */
#define HF_MAX_BACKENDS	     65536 /* ids; id 0 is never a backend, which leaves 65,535 */
#define HF_NO_BACKEND	     0
#define HF_MAX_MEMBER_STATES 262144
#define HF_MAX_SERVER_IDS    131072
#define HF_MAX_DATAGRAMS     65536 /* in fragments */
#define HF_LIMIT_CELLS	     65536
#define HF_TRIED_CELLS	     16384
#define HF_SAMPLE_CELL_ALL   (HF_MAX_BACKENDS + HF_MAX_SERVICES) /* see the map `watched` */

/* Rate limits of a CPU for all sources together: second chances, the flows that take them, young
 * connections that lbnode is told about, and each service's strays (unknown.h). */
enum hf_cpu_limit { HF_CPU_PACKETS, HF_CPU_FLOWS, HF_CPU_YOUNG, HF_CPU_STRAYS };
#define HF_CPU_LIMITS (HF_CPU_STRAYS + HF_MAX_SERVICES)

/* Which outer header a backend's packets get. */
enum hf_encapsulation {
	HF_ENCAP_NONE = 0, /* no such backend */
	HF_ENCAP_IPIP_OVER_IPV4,
	HF_ENCAP_IPIP_OVER_IPV6,
	HF_ENCAP_GUE_OVER_IPV4,
	HF_ENCAP_GUE_OVER_IPV6,
	HF_ENCAP_DIRECT_IPV4, /* no outer header; the family is that of the backend's address */
	HF_ENCAP_DIRECT_IPV6,
};

HF_INLINE bool hf_is_direct(__u8 encapsulation)
{
	return encapsulation >= HF_ENCAP_DIRECT_IPV4;
}

/* The state of a backend in a pool. */
enum hf_pool_member_state {
	HF_IN_POOL_ACTIVE = 0,
	/* Only this node can't reach it, and sends new flows to other backends. */
	HF_IN_POOL_CUT_OFF,
	HF_IN_POOL_DRAINING, /* it has left the pool's table: no new flows */
	HF_IN_POOL_DOWN, /* down: UDP flows move to another backend, since nothing would tell their
		       clients; so do TCP clients that connect again */
	HF_IN_POOL_REMOVED, /* its drain is over: no flow of the pool may use it */
};

HF_INLINE __u32 hf_member_state_key(__u16 pool, __u16 backend)
{
	return (__u32)pool << 16 | backend;
}

#define HF_MAX_PENALTIES   1024
#define HF_PENALTY_ENTRIES (3 * HF_MAX_PENALTIES) /* one for each kind of protocol */
#define HF_PENALTY_PARTS   10 /* a backend on trial gets one of so many parts of its new flows */

/* The keys of the map `penalties`: for one TCP port of a service, and for all services of a pool.
 */
HF_INLINE __u64 hf_port_penalty_key(__u16 service, __be16 port, __u16 backend)
{
	return (__u64)service << 32 | (__u32)port << 16 | backend;
}

HF_INLINE __u64 hf_pool_penalty_key(__u16 pool, __u8 protocol, __u16 backend)
{
	return (__u64)protocol << 48 | hf_member_state_key(pool, backend);
}

/* Services that share a bit are visible only if all of them are. A leaving one has none. */
HF_INLINE __u32 hf_service_bit(__u16 id)
{
	return (__u32)(id < HF_MAX_SERVICES) << id % 32;
}

/* Tells hosts apart, of which each may be several backends. Never 0. */
HF_INLINE __u32 hf_address_hash(const __u32 address[4])
{
	__u32 hash = address[0] + address[1] * 0x6a09e667U + address[2] * 0xbb67ae85U +
		     address[3] * 0x3c6ef373U;

	return hash ? hash : 1;
}

/* One cache line: all that is needed to write a backend's outer header. */
struct hf_backend {
	__u32 address[4]; /* network order, an IPv4 address in word 0 */
	__u32 source[4];  /* the fixed bits of the outer source address */
	/* mask, network order: bits of its last word that come from the digest. */
	__u32 entropy_mask;
	__u32 checksum; /* only read by an older lbnode that takes over (plan/core/tables.c) */
	__u32 nexthop;	/* index into `nexthops` */
	__be16 gue_port;
	__u8 encapsulation; /* enum hf_encapsulation */
	__u8 member_state;  /* enum hf_pool_member_state: in the best of its pools */
	__u64 identity; /* names this backend to the next lbnode (lbnode/plan/core/backends.h) */
	__u8 has_per_pool_state;     /* its state differs between pools: see the map `standings` */
	__u8 supports_claims;	     /* its lbhost understands tokens (old_host/claim.h) */
	__u8 return_support;	     /* enum hf_returns (lib/packet/returns.h) */
	__u8 has_conn_list : 1;	     /* its lbhost lists its connections */
	__u8 has_hidden_sockets : 1; /* it has had sockets that its lbhost can't see */
	__u8 reports_health : 1;     /* its lbhost watches its new connections itself */
	__u8 is_on_link : 1;	     /* no router is in between */
	__u8 has_stopped : 1;	     /* its lbhost has ended */
	__u8 is_unresponsive : 1;    /* only read by the next lbnode (homes/core/hosts.h) */
	__u8 unused : 2;
	__u32 visible_services; /* hf_service_bit() of services whose sockets its lbhost can see */
};

/* A flag in a next hop's ifindex: XDP can't redirect to the device, so the kernel sends the frames
 * (by_kernel.h). No device has such an index, so a redirect to it always fails. */
#define HF_BY_KERNEL 0x80000000U

/* Another such flag: the backend is this machine (lib/packet/own_backend.h). The other bits are the
 * ifindex of HF_HOST_LINK, or 0. */
#define HF_OWN_BACKEND 0x40000000U

/* Takes the place of the MAC addresses in such a frame until the kernel has received it. */
struct hf_kernel_mark {
	__u8 secret[10];
	__u8 nexthop[2]; /* index into `nexthops`, little-endian */
};

#define HF_MAX_BOND_MEMBERS 256

/* ifindex 0: no next hop is known at present. */
struct hf_nexthop {
	__u32 ifindex;
	__u16 mtu;
	__u8 vlan_tags;
	bool is_bond;  /* the device is a bond, and packets arrive on its members */
	__u8 macs[12]; /* destination, then source, as in the frame */
	union {
		struct {
			struct {
				__be16 protocol;
				__be16 tci;
			} vlan[2];
			__u32 reserved1;
		};
		__u8 real_macs[12]; /* with HF_BY_KERNEL: those that the kernel sends */
	};
};

/* A flow that this CPU has just seen, and where its last packet went (flow_cache.h). */
#define HF_FLOW_CACHE_SIZE 384 /* a value of a per-CPU map may have 32 KB */
#define HF_NO_BUCKET	   0xffffffff
struct hf_cached_flow {
	__u64 source[2], destination[2];
	__u32 ports;
	__u8 protocol, family;
	__u8 ttl;	 /* as in struct hf_outer_header */
	__u8 slot_state; /* enum hf_slot_state, if the flow has no pin */
	__u64 flow_hash;
	__u64 pin;
	__u32 bucket, position;		 /* of the pin; HF_NO_BUCKET: the flow needs none */
	__u32 epoch;			 /* of the decision; 0: there is none */
	__u32 service, backend, nexthop; /* keys of maps, which are looked up side by side */
};
struct hf_flow_cache {
	struct hf_cached_flow flow[HF_FLOW_CACHE_SIZE];
};

/* The maximum number of MAC addresses that this node has on all devices on which packets arrive.
 * hf_read_mac() reads one, in the frame's byte order, into the lower 48 bits. */
#define HF_MACS_MAX 128
HF_INLINE __u64 hf_read_mac(const void *at)
{
	return *(const __u32 *)at | (__u64) * (const __u16 *)(at + 4) << 32;
}

/* Bits: why a UDP packet without a pin may belong to another backend than its slot's choice. */
enum hf_slot_flag {
	HF_SLOT_RECENTLY_CHANGED = 1, /* the choice has changed recently */
	HF_SLOT_USES_SERVER_IDS = 2, /* its connection ID may name the backend (quic_server_id.h) */
	HF_SLOT_UDP_EXCEPTIONS = 4,  /* some node has a flow of the slot on another backend */
	HF_SLOT_NODES_DIFFER = 8,    /* in what they choose (flow.h); never stored in a slot */
	HF_SLOT_NEW_BACKEND = 16,    /* other nodes may not have heard of the choice yet */
};

/* One slot of a pool's table. */
struct hf_slot {
	__u16 backend;
	__u16 previous; /* the choice before this one; HF_NO_BACKEND: it has not changed */
	__u16 flags;	/* enum hf_slot_flag */
	__u16 home;	/* has its TCP connections that have no pin; HF_NO_BACKEND: all have one */
};

/* Where a newer connection than that of a pin most likely is. It may be the pin's own backend. */
HF_INLINE __u16 hf_newer_conn_backend(const struct hf_slot *slot, __u16 pinned)
{
	return slot->home && slot->home != pinned ? slot->home : slot->backend;
}

/* What most packets need of a pool's first slots, in an eighth or a quarter of their room: the home
 * of each slot whose home is its choice (homes/core/summary.h). 0: the slot must be read. */
#define HF_SUMMARY_SLOTS   65536
#define HF_SUMMARY_MEMBERS 256
struct hf_summary {
	__u64 is_wide;
	__u16 member[HF_SUMMARY_MEMBERS];
	union {
		__u8 narrow[HF_SUMMARY_SLOTS]; /* indexes into `member` */
		__u16 wide[HF_SUMMARY_SLOTS];  /* ids, if there are too many for that */
	};
};

/* The summary of a small table is cut off after these slots: three pages. */
#define HF_SMALL_SUMMARY_SLOTS 5884
#define HF_SMALL_SUMMARY_BYTES __builtin_offsetof(struct hf_summary, wide[HF_SMALL_SUMMARY_SLOTS])

HF_INLINE bool hf_has_small_summary(__u32 table_size)
{
	return table_size <= HF_SMALL_SUMMARY_SLOTS;
}

HF_INLINE __u32 hf_summary_bytes(__u32 table_size)
{
	return hf_has_small_summary(table_size) ? HF_SMALL_SUMMARY_BYTES
						: sizeof(struct hf_summary);
}

/* `slots`: how many it has room for, a constant. */
HF_INLINE __u16 hf_summary_home(const struct hf_summary *summary, __u64 index, __u32 slots)
{
	HF_OPAQUE(index); /* or the compiler omits the bound that the verifier needs */
	if (!HF_LIKELY(index < slots))
		return HF_NO_BACKEND;
	return HF_LIKELY(!summary->is_wide) ? summary->member[summary->narrow[index]]
					    : summary->wide[index];
}

/* How a pool's TCP flows are kept (docs/internals/connections.md). */
enum hf_pool_mode {
	HF_POOL_PINS_ALL,
	HF_POOL_HAS_HOMES, /* some flows have no pin, but new ones get one */
	HF_POOL_SETTLES,   /* new ones get none if their slot's home is its choice */
};

enum hf_slot_state {
	HF_SLOT_HAS_NO_HOME,
	HF_SLOT_SETTLED,
	HF_SLOT_WITH_EXCEPTIONS,
	HF_SLOT_CHANGING,
};

/* Where packets in settled slots look for a pin (pin_ranges.h). */
#define HF_PIN_RANGES 65536
struct hf_pin_ranges {
	__u8 pools[HF_PIN_RANGES];   /* hf_pool_bit() of each */
	__u8 renewed[HF_PIN_RANGES]; /* the same, of the marks that outlast the next ageing */
	__u8 shift[HF_MAX_POOLS];    /* by pool id: moves it to another bit */
	__u8 sweeps;		     /* since the last ageing */
};

/* Backends of a pool that may have connections which this node has not been told about. */
#define HF_UNLISTED_MAX 8
struct hf_unlisted_backends {
	__u16 backend[HF_UNLISTED_MAX];
};

#define HF_RETURNING_PER_POOL 256   /* of one pool */
#define HF_RETURNING_TOTAL    65536 /* of all pools */

/* It is read and written as one word. */
union hf_span {
	struct {
		__u32 first : 20, count : 12;
	};
	__u32 bits;
};

/* Each pool's backends that return packets, or should do so in a moment. lbnode fills the half of
 * `backend` that is not in use, and then moves the spans. */
struct hf_returning_backends {
	union hf_span of_pool[HF_MAX_POOLS];
	__u16 backend[2 * HF_RETURNING_TOTAL];
	__u32 active_half; /* in use */
};

#define HF_SOURCE_CELLS 61 /* see `tunnel_sources` */

HF_INLINE enum hf_slot_state hf_state_if_settled(bool may_have_pin)
{
	return may_have_pin ? HF_SLOT_WITH_EXCEPTIONS : HF_SLOT_SETTLED;
}

HF_INLINE enum hf_slot_state hf_state_of_slot(const struct hf_slot *slot, enum hf_pool_mode mode,
					      bool may_have_pin)
{
	if (!slot->home)
		return HF_SLOT_HAS_NO_HOME;
	if (slot->home != slot->backend || mode != HF_POOL_SETTLES)
		return HF_SLOT_CHANGING;
	return hf_state_if_settled(may_have_pin);
}

/* The keys of the map `services` (homes/core/all_homes.h). */
enum { HF_SERVICES_ACTIVE, HF_SERVICES_PREVIOUS, HF_SERVICE_TABLES };

/* How to read the connection IDs of a pool, by rotation. The last entry stays empty: IDs of that
 * rotation name no server. */
struct hf_quic_formats {
	struct hf_quic_format format[HF_QUIC_ROTATIONS + 1];
};

/* How to read the cookies of a pool (lib/packet/cookie.h). */
struct hf_cookie_format {
	struct hf_sip_key key;
	__u32 bits; /* length of an ID; 0: the pool has no cookies */
	__u32 reserved;
};

/* The digest's index in the map `tried` (cookie.h). */
HF_INLINE __u32 hf_tried_cell(__u64 flow_hash)
{
	return flow_hash >> 8 & (HF_TRIED_CELLS - 1);
}

/* A backend's ID: in connection IDs a string of bytes, padded with zeros; in cookies a number. */
struct hf_server_id {
	__u32 id[4];
	__u16 pool;
	__u16 length; /* of server ID and nonce; 0 for cookies */
};

/*
 * The service table: open addressing with linear probing, from hf_service_hash() on. It is the only
 * value of its map, so that one look-up finds it, and lbnode replaces the whole table at once.
 * service_table.h says how a packet finds its service.
 */
#define HF_SERVICE_CELLS  32768
#define HF_SERVICE_PROBES 16 /* the builder picks a seed that keeps within it */

/* The protocol number, reserved by IANA, that stands for all protocols but TCP and UDP in a service
 * of all protocols. */
#define HF_OTHER_PROTOCOLS 255

/* The fields before client_bits are the key. A cell with protocol 0 marks its address as a VIP, so
 * that fragments for it are recognised. */
struct hf_service {
	__u32 address[4]; /* of a prefix: its first address */
	union {
		struct {
			__be16 port, last_port; /* 0 to 65535: all, and protocols without ports */
		};
		__u32 ports;
	};
	__u8 protocol;	  /* IANA's number, or HF_OTHER_PROTOCOLS */
	__u8 pass;	  /* which search finds it (struct hf_lookup_pass); 0: the cell is empty */
	__u8 client_bits; /* how many bits of the client's address select its slot; 0: the digest
			     selects it */
	__u8 family : 3;  /* 4 or 6 */
	__u8 is_stateless : 1; /* its packets always go to their slot's choice, and leave no pins */
	__u8 has_last_chance : 1;
	__u8 is_draining : 1; /* removed from the configuration: its flows continue, and no new ones
				begin */
	__u8 rejects : 1;     /* clients get an answer if no backend can take their packets */
	__u8 has_server_ids : 1; /* connections name their backend (subflow.h, quic_server_id.h) */
	__u16 id;
	__u16 pool;
	__u32 table_size : 24; /* slots of the pool's table */
	__u32 vip_bits : 8;    /* prefix length of its VIPs */
};

/* One search for a service. Services on single addresses are found by the search whose number is
 * their family. Each entry of this list is a further search, for prefixes of one length or for
 * services that are leaving, and its number is HF_FIRST_EXTRA_PASS plus its index. */
#define HF_PASSES_MAX	    24
#define HF_FIRST_EXTRA_PASS 8
struct hf_lookup_pass {
	__u32 mask[4];
	__u8 family; /* 0: the end of the list */
	__u8 vip_bits;
	__u8 is_draining;
	__u8 has_more_prefixes; /* this search or a later one is not for leaving services */
};

/* The source addresses of this node's tunnels, in network order. An all-zero mask: there are
 * none. */
struct hf_source_prefix {
	__u32 address[4];
	__u32 mask[4];
};

struct hf_service_table {
	__u64 seed;
	struct hf_source_prefix tunnel_source4, tunnel_source6;
	/* Longest prefixes first, leaving services last. */
	struct hf_lookup_pass passes[HF_PASSES_MAX];
	__u64 has_vip[HF_SERVICE_CELLS / 64]; /* a bit per cell: set if a VIP hashes to it */
	struct hf_service cell[HF_SERVICE_CELLS];
};

/*
 * The cluster: its other nodes, and which of them to ask about which flow. It is the only value of
 * its map. lbnode builds it (lbnode/plan/core/cluster.h) and replaces it as a whole. Without it,
 * the node is alone.
 */
#define HF_MAX_PEERS	  1024 /* index 0 means no node */
#define HF_PEER_CELLS	  4096
#define HF_PEER_PROBES	  16
#define HF_CANDIDATES_MAX 4
#define HF_HOP_KEYS_MAX	  8

/* Indexes of the nodes that may know the shard's flows, in the order in which to ask them. 0 ends
 * the list. */
struct hf_shard {
	__u16 candidate[HF_CANDIDATES_MAX];
};

struct hf_cluster {
	__u32 self;	     /* this node's id */
	__u32 epoch;	     /* of its owners */
	__u32 hop_key_count; /* the first one makes tags and tokens, and all are accepted */
	__u32 own_family;    /* 4 or 6: of own_address, to and from which envelopes are sent */
	__u32 own_address[4];
	struct {
		__u64 k0, k1;
	} hop_key[HF_HOP_KEYS_MAX];
	/* Open addressing with linear probing, from hf_peer_hash() of the address on. */
	__u16 by_address[HF_PEER_CELLS];
	struct hf_backend peer[HF_MAX_PEERS]; /* `identity` is the node's id */
	struct hf_shard shard[HF_SHARDS];
};

/* A question from the data plane to lbnode: which backend has this flow? lbnode asks syncd, and
 * pins the flow to the backend in the answer. */
struct hf_flow_query {
	__u64 flow_hash;
	__u32 slot_hash; /* selects its slot */
	__u16 pool;
	__u8 state;	  /* enum hf_pin_state: of the new pin, if nobody knows the flow; or NONE */
	__u8 is_fragment; /* about a first fragment: another node may well have the flow */
	__u8 attempts;	  /* set by lbnode: how often it has asked before (query_retries.h) */
	__u8 is_join;	  /* about an MPTCP connection, whose backend can't be guessed */
	__u16 service;
	__u16 tentative_backend; /* set by lbnode: where a TCP packet went when it first asked */
	__u8 reserved[2];
};

/* Also from the data plane to lbnode: other nodes need the pin of this digest at once. */
struct hf_urgent_export {
	__u64 flow_hash;
};

/* The same, but only if the connection is still open a moment later. */
struct hf_early_export {
	__u64 flow_hash, reserved;
};

/* A backend's claim to have the flow's connection. The data plane has checked that the backend was
 * sent a packet of the flow (claim.h), and lbnode pins the flow to it. */
struct hf_claim_event {
	__u64 flow_hash;  /* 0: about no flow, but the backend's lbhost understands questions */
	__u32 address[4]; /* the backend's tunnel endpoint */
	__be16 port;	  /* its GUE port */
	__u16 choice;	  /* of the flow's slot */
	__u8 family;	  /* of `address` */
	__u8 reserved[3];
};

/* Where a datagram's first fragment went, so that the others follow it: to a backend, or to a node
 * that may know the flow. */
struct hf_datagram_entry {
	__u64 seen_us; /* hf_coarse_us() */
	__u16 backend;
	__u16 peer; /* 0: none */
	/* Not 0: the first fragment has gone nowhere yet. lbnode is splitting it to this size. */
	__u16 split_length;
	__u8 ttl; /* of the tunnel to the backend, as in struct hf_outer_header */
	__u8 reserved;
};

/* A packet that can't be forwarded yet: a fragment that arrived before its datagram's first one, or
 * an MPTCP subflow that arrived before its connection's pin. lbnode keeps it for a while. */
#define HF_HELD_BYTES_MAX 2024
struct hf_held_packet {
	__u64 datagram_key; /* its key in `fragments`; of a subflow: its connection's digest */
	__u32 ifindex;	    /* on which it arrived */
	__u32 length;
	__u8 frame[HF_HELD_BYTES_MAX];
};

/* An IPv4 packet for lbnode to fragment. `frame` has room for one of these numbers of bytes. */
#define HF_OVERSIZED_SMALL 1600
#define HF_OVERSIZED_MAX   9728
struct hf_oversized {
	__u32 ifindex; /* on which it arrived */
	__u32 length;
	__u16 l2_length;
	__u16 max_length; /* the largest packet that the tunnel takes */
	__u8 frame[];
};

/* Per CPU, per service or backend. Bytes are those of the clients' IP packets. */
struct hf_traffic {
	__u64 packets;
	__u64 bytes;
	__u64 flows;
};

/* TCP connections, per CPU, and per backend or service. `answered`: the client has sent a packet
 * after its SYN, so it must have got an answer. `ended`: the client has closed or reset the
 * connection. `unwatched`: further ones that began without a pin, so that nothing else is known of
 * them. */
struct hf_conn_counters {
	__u64 begun;
	__u64 answered;
	__u64 ended;
	__u64 unpinned;
};

/* Per-CPU arrays have the counts of the first backends, and take memory on each CPU whether or not
 * an id is in use. Backends with higher ids have these in a hash map, which is a little slower. */
#define HF_COUNTED_BACKENDS_MIN 1024
struct hf_backend_counts {
	struct hf_traffic traffic;
	struct hf_conn_counters connections;
};

/* A part of a trace's filter, by which the hot path leaves out most other packets. */
struct hf_trace_gate {
	__u64 address; /* the sum of its two halves, of either end; 0: any */
	__be16 port;   /* of either end; 0: any */
	bool is_on, drops_only;
};

/* What the pinned flow table means. The map's first element has HF_LAYOUT_OLDEST, since programs of
 * version 2 read no other, and its second one HF_LAYOUT. */
struct hf_layout {
	__u32 version;
	__u32 buckets;
	__u64 key_fingerprint; /* SipHash of the empty message under the flow key */
};

_Static_assert(sizeof(struct hf_backend) == 64, "a backend fills one cache line");
_Static_assert(sizeof(struct hf_nexthop) == 32, "two next hops a cache line");
_Static_assert(sizeof(struct hf_slot) == 8, "array maps round up to 8");
_Static_assert(sizeof(struct hf_shard) == 8, "eight shards a cache line");
_Static_assert(sizeof(struct hf_flow_query) == 24, "no padding that could hold anything");
_Static_assert(sizeof(struct hf_claim_event) == 32, "no padding that could hold anything");
_Static_assert(sizeof(struct hf_service) == 32, "two services a cache line");
_Static_assert(sizeof(struct hf_held_packet) + 8 == 2048,
	       "a held fragment and the ring's own header");

#endif
