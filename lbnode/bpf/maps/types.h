/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * The keys and values of the BPF maps, shared by the data plane and its daemon, lbnode. Fields have
 * fixed widths and explicit padding.
 *
 * A packet's destination selects a service (struct hf_service), and the service a pool's Maglev
 * table. The flow's hash selects a slot of that table (struct hf_slot), which names a backend
 * (struct hf_backend). A pin, which is an entry of the flow table (pin.h), overrides the slot.
 *
 * Most TCP connections need no pin, thanks to lbhost, the agent on a backend. It sends nodes a list
 * of its connections, which they pin when a slot changes. It also returns (sends back) a packet for
 * which it has no socket, so that the node can search among other backends and nodes.
 */
#ifndef HF_LBNODE_BPF_TYPES_H
#define HF_LBNODE_BPF_TYPES_H

#include "lib/packet/quic_lb.h"
#include "lib/packet/shard.h"
#include "lib/packet/siphash.h"

/* The version of the format of the state that a new lbnode takes over from bpffs, and the oldest
 * version that it can read. The test unit.layout fails if the format changes and HF_LAYOUT does
 * not. */
#define HF_LAYOUT	 3
#define HF_LAYOUT_OLDEST 2

#define HF_MAX_SERVICES 4096
/* A draining service has no counters. Its id is HF_MAX_SERVICES or, if it has lists of clients,
 * this number plus its former id. */
#define HF_DRAINING_WITH_LISTS (2 * HF_MAX_SERVICES)
/* Twice the configuration's limit: old and new ones overlap in a reload. */
#define HF_MAX_POOLS	     8192
#define HF_MAX_BACKENDS	     65536 /* number of ids; id 0 is never a backend, which leaves 65,535 */
#define HF_NO_BACKEND	     0
#define HF_MAX_MEMBER_STATES 262144
#define HF_MAX_SERVER_IDS    131072
#define HF_MAX_DATAGRAMS     65536 /* maximum number of entries in the map `fragments` */
/* The size of the map `limits`, which has the rate limiters per source. */
#define HF_LIMIT_CELLS 65536
/* The index of the node-wide limiter in `watched`, the map that limits how many connections get a
 * pin as a sample. The limiters of all backends and services come before it. */
#define HF_SAMPLE_CELL_ALL (HF_MAX_BACKENDS + HF_MAX_SERVICES)

/* Indexes of the per-CPU rate limiters, which cover all sources together: packets passed to other
 * nodes, flows whose backend is unknown, and early exports of new connections' pins. From
 * HF_CPU_STRAYS on, each service has one for packets that no backend has a connection for
 * (unknown.h). */
enum hf_cpu_limit {
	HF_CPU_PEER_PACKETS,
	HF_CPU_UNKNOWN_FLOWS,
	HF_CPU_EARLY_EXPORTS,
	HF_CPU_STRAYS
};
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
	/* Other nodes can reach the backend, but this one can't, so it sends new flows to other
	 * backends. */
	HF_IN_POOL_CUT_OFF,
	HF_IN_POOL_DRAINING, /* no longer in the pool's table, so it gets no new flows */
	/* Health checks fail. UDP flows move to another backend, since their clients would get no
	 * error. A TCP flow moves only if its client sends a new SYN. */
	HF_IN_POOL_DOWN,
	HF_IN_POOL_REMOVED, /* the backend's drain has ended: no flow of the pool may use it */
};

/* A flag beside a state in the map `standings`: the backend no longer serves its sticky clients,
 * although it is not down. */
#define HF_RELEASES_CLIENTS 0x10U

HF_INLINE __u32 hf_member_state_key(__u16 pool, __u16 backend)
{
	return (__u32)pool << 16 | backend;
}

#define HF_MAX_PENALTIES 1024
/* A penalty may need entries for TCP, UDP and other protocols. */
#define HF_PENALTY_ENTRIES (3 * HF_MAX_PENALTIES)
/* Passive health checks give a penalty to a backend that fails its clients. It then gets only a
 * share of its new flows, which is counted in this many parts. */
#define HF_PENALTY_PARTS 10

struct hf_penalty_value {
	__u16 share; /* of its new flows that the backend still gets, out of HF_PENALTY_PARTS */
	/* For a closed port: the backend of the flows that find no other in the Maglev table. */
	__u16 substitute;
};

/* The keys of the map `penalties`: for one port of a service, and for all services of a pool.
 */
HF_INLINE __u64 hf_port_penalty_key(__u16 service, __be16 port, __u16 backend)
{
	return (__u64)service << 32 | (__u32)port << 16 | backend;
}

HF_INLINE __u64 hf_pool_penalty_key(__u16 pool, __u8 protocol, __u16 backend)
{
	return (__u64)protocol << 48 | hf_member_state_key(pool, backend);
}

/* Returns the service's bit in a mask of the services whose sockets an lbhost can see. Services
 * whose ids are equal modulo 32 share a bit, which is set only if all of them are visible. A
 * draining service has an id beyond the limit, and gets 0. */
HF_INLINE __u32 hf_service_bit(__u16 id)
{
	return (__u32)(id < HF_MAX_SERVICES) << id % 32;
}

/* Hashes an address to identify a host, which may serve as several backends. Never returns 0. */
HF_INLINE __u32 hf_address_hash(const __u32 address[4])
{
	__u32 hash = address[0] + address[1] * 0x6a09e667U + address[2] * 0xbb67ae85U +
		     address[3] * 0x3c6ef373U;

	return hash ? hash : 1;
}

/* A backend, or another node: all that is needed to write its outer header, in one cache line. */
struct hf_backend {
	__u32 address[4]; /* network order, an IPv4 address in word 0 */
	__u32 source[4];  /* the fixed bits of the outer source address */
	/* Network order: the bits of the source's last word that come from the flow hash. */
	__u32 entropy_mask;
	__u32 reserved;
	__u32 nexthop; /* index into `nexthops` */
	__be16 gue_port;
	__u8 encapsulation; /* enum hf_encapsulation */
	__u8 member_state;  /* enum hf_pool_member_state: its best state in any of its pools */
	/* Identifies this backend to the next lbnode after a restart
	 * (lbnode/plan/core/backends.h). */
	__u64 identity;
	/* The backend's state differs between pools, and is in the map `standings`. */
	__u8 has_per_pool_state;
	/* On request, the backend's lbhost reports to the node that it has a packet's connection
	 * (last_chance/claim.h). */
	__u8 supports_claims;
	/* The backend's lbhost returns packets (lib/packet/returns.h): HF_LBHOST_VERSION_MIN, or
	 * else 0. An lbnode of 0.5.0 that takes this over reads it as a version. */
	__u8 return_support;
	__u8 has_conn_list : 1; /* the backend's lbhost sends lists of its connections */
	/* The backend has had sockets that its lbhost can't see, as in a container. */
	__u8 has_hidden_sockets : 1;
	__u8 reports_health : 1; /* the backend's lbhost monitors whether new connections succeed */
	__u8 is_on_link : 1;	 /* no router is between this node and the backend */
	__u8 has_stopped : 1;	 /* the backend's lbhost has exited */
	/* Stored only for the next lbnode after a restart (homes/core/agents.h). */
	__u8 is_unresponsive : 1;
	__u8 unused : 2;
	/* hf_service_bit() of each service whose sockets the backend's lbhost can see. */
	__u32 visible_services;
};

/* A flag in a next hop's ifindex: XDP can't redirect to the device, so a tc program sends the
 * frames (by_kernel.h). No device has an index with this bit, so an XDP redirect to it always
 * fails. */
#define HF_BY_KERNEL 0x80000000U

/* A flag in a next hop's ifindex: the backend is this machine (lib/packet/own_backend.h). The other
 * bits are the ifindex of HF_HOST_LINK, or 0. */
#define HF_OWN_BACKEND 0x40000000U

/* What the XDP program writes in place of the MAC addresses if the next hop has HF_BY_KERNEL. The
 * tc program recognises the frame by the secret, and then writes the real addresses. */
struct hf_kernel_mark {
	__u8 secret[10];
	__u8 nexthop[2]; /* index into `nexthops`, little-endian */
};

#define HF_MAX_BOND_MEMBERS 256

/* The device and Ethernet header for sending to a backend or node. An ifindex of 0 means that no
 * next hop is known at present. */
struct hf_nexthop {
	__u32 ifindex;
	__u16 mtu;
	/* The number of entries in `vlan`, outermost first. */
	__u8 vlan_tags;
	bool is_bond;  /* the device is a bond, and packets arrive on its members */
	__u8 macs[12]; /* destination, then source; with HF_BY_KERNEL, a struct hf_kernel_mark */
	union {
		struct {
			struct {
				__be16 protocol;
				__be16 tci;
			} vlan[2];
			__u32 reserved1;
		};
		__u8 real_macs[12]; /* with HF_BY_KERNEL: the MAC addresses that the kernel sends */
	};
};

/* The per-CPU flow cache: recent flows, and where their last packet went (flow_cache.h). */
#define HF_FLOW_CACHE_SIZE 384 /* a value of a per-CPU map can have at most 32 KB */
#define HF_NO_BUCKET	   0xffffffff
struct hf_cached_flow {
	__u64 source[2], destination[2];
	__u32 ports;
	__u8 protocol, family;
	/* Outer TTL: HF_RETURN_TTL if the backend may send the packet back, or 0 for the
	 * default. */
	__u8 return_ttl;
	__u8 slot_state; /* enum hf_slot_state; 0 if the packet follows a pin */
	__u64 flow_hash;
	__u64 pin;
	__u32 bucket, position; /* location of the pin; HF_NO_BUCKET: the flow has no pin */
	/* The version of the tables for which the decision holds; 0: there is no decision. */
	__u32 epoch;
	/* The ids of the flow's service, backend and next hop. All three are stored, so that their
	 * map look-ups can run in parallel. */
	__u32 service, backend, nexthop;
};
struct hf_flow_cache {
	struct hf_cached_flow flow[HF_FLOW_CACHE_SIZE];
};

/* The maximum number of MAC addresses that this node has on all devices on which packets arrive. */
#define HF_MACS_MAX 128
/* Reads a MAC address into the lower 48 bits, in the frame's byte order. */
HF_INLINE __u64 hf_read_mac(const void *at)
{
	return *(const __u32 *)at | (__u64) * (const __u16 *)(at + 4) << 32;
}

/* A slot's flags. Each is a reason why a UDP packet without a pin may belong to another backend
 * than the slot's choice. */
enum hf_slot_flag {
	HF_SLOT_RECENTLY_CHANGED = 1, /* the choice has changed recently */
	/* A QUIC connection ID may identify the backend (quic_server_id.h). */
	HF_SLOT_USES_SERVER_IDS = 2,
	HF_SLOT_UDP_EXCEPTIONS = 4, /* some node has a flow of the slot on another backend */
	/* Nodes may choose different backends. This flag is computed per packet (flow.h), and never
	 * stored in a slot. */
	HF_SLOT_NODES_DIFFER = 8,
};

/* One slot of a pool's Maglev table. It names two backends: its choice, `backend`, gets new flows,
 * and its home has the existing TCP connections that lack a pin. If both are the same, the slot is
 * settled. */
struct hf_slot {
	__u16 backend;
	__u16 previous; /* the choice before this one; HF_NO_BACKEND: it has not changed */
	__u16 flags;	/* bits of enum hf_slot_flag */
	/* The backend of the slot's unpinned TCP connections; HF_NO_BACKEND: all have pins. */
	__u16 home;
};

/* A flow's pin for the backend `pinned` may be outdated, because the client has reused its ports.
 * Returns the backend that most likely has the newer connection. That may be `pinned` itself. */
HF_INLINE __u16 hf_newer_conn_backend(const struct hf_slot *slot, __u16 pinned)
{
	return slot->home && slot->home != pinned ? slot->home : slot->backend;
}

/* A pool's summary is a compact copy of its first slots, an eighth or a quarter of their size, and
 * is enough for most packets. It has the home of each settled slot (homes/core/summary.h). For
 * other slots it has 0, and the slot itself must be read. A pool without homes may have its choices
 * there instead, for deferred pins. */
#define HF_SUMMARY_SLOTS   65536
#define HF_SUMMARY_MEMBERS 256
struct hf_summary {
	/* Whether the union holds `wide` instead of `narrow`. */
	__u64 is_wide;
	__u16 member[HF_SUMMARY_MEMBERS];
	union {
		__u8 narrow[HF_SUMMARY_SLOTS]; /* indexes into `member` */
		/* Backend ids, used if there are too many backends for `member`. */
		__u16 wide[HF_SUMMARY_SLOTS];
	};
};

/* The summary of a small table has only this many slots, so that it fits three pages. */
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

/* Returns the home of the slot at `index`, or HF_NO_BACKEND. `slots` is the summary's capacity, and
 * must be a constant. */
HF_INLINE __u16 hf_summary_home(const struct hf_summary *summary, __u64 index, __u32 slots)
{
	/* Otherwise the compiler omits the bounds check that the verifier needs. */
	HF_OPAQUE(index);
	if (!HF_LIKELY(index < slots))
		return HF_NO_BACKEND;
	return HF_LIKELY(!summary->is_wide) ? summary->member[summary->narrow[index]]
					    : summary->wide[index];
}

/* Which of a pool's TCP flows get pins (docs/internals/connections.md). */
enum hf_pool_mode {
	HF_POOL_PINS_ALL,
	/* Some flows have no pin and go to their slot's home, but new flows get a pin. */
	HF_POOL_PINS_NEW,
	HF_POOL_SKIPS_PINS, /* new flows in settled slots get no pin */
};

/* Whether a packet can rely on its slot's home. The order matters: from HF_SLOT_WITH_EXCEPTIONS on,
 * the packet must look for a pin first. */
enum hf_slot_state {
	HF_SLOT_HAS_NO_HOME,
	HF_SLOT_SETTLED,
	/* Settled, but this flow may be an exception, with a pin for another backend. */
	HF_SLOT_WITH_EXCEPTIONS,
	/* The home is not the choice, or the pool is still changing. New flows get pins. */
	HF_SLOT_CHANGING,
};

/* Flow hashes are divided into this many ranges. A packet in a settled slot looks for a pin only if
 * its range is marked for its pool (pin_ranges.h). */
#define HF_PIN_RANGES 65536
struct hf_pin_ranges {
	/* By range: the hf_pool_bit() of each pool that has pins there. */
	__u8 pools[HF_PIN_RANGES];
	/* By range: the bits that were set again lately. At the next ageing, these replace
	 * `pools`. */
	__u8 renewed[HF_PIN_RANGES];
	__u8 shift[HF_MAX_POOLS]; /* by pool id: an offset that moves the pool to another bit */
	__u8 sweeps;		  /* lbnode's sweeps of the flow table since the last ageing */
};

/* Where pins may be deferred (deferral.h). */
struct hf_deferral {
	bool is_on; /* if not, nobody maintains the marks */
	/* By hf_pin_range(): the cycles until its mark expires; 0: it has none. */
	__u8 mark[HF_PIN_RANGES];
};

/* The maximum number of a pool's unreconciled backends. These may have connections that they have
 * not yet reported to this node, so packets of unknown flows are tried there, too. */
#define HF_UNRECONCILED_MAX 8
struct hf_unreconciled_backends {
	__u16 backend[HF_UNRECONCILED_MAX];
};

#define HF_RETURNING_PER_POOL 256   /* capacity for one pool */
#define HF_RETURNING_TOTAL    65536 /* capacity for all pools together */

/* A range of array indexes. It is read and written as one word. */
union hf_span {
	struct {
		/* `is_too_large`: the pool's backends do not fit, and `count` is 0. */
		__u32 first : 19, is_too_large : 1, count : 12;
	};
	__u32 bits;
};

/* Each pool's backends that return packets, or should do so shortly. `of_pool` locates each pool's
 * part of `backend`. That array is double-buffered: lbnode fills the half that is not in use, and
 * then points `of_pool` to it. */
struct hf_returning_backends {
	union hf_span of_pool[HF_MAX_POOLS];
	__u16 backend[2 * HF_RETURNING_TOTAL];
	__u32 active_half; /* the half of `backend` that is in use */
};

/* Size of the hash set of this node's tunnel source addresses (maps.h). */
#define HF_SOURCE_CELLS 61

HF_INLINE enum hf_slot_state hf_state_if_settled(bool may_have_pin)
{
	return may_have_pin ? HF_SLOT_WITH_EXCEPTIONS : HF_SLOT_SETTLED;
}

/* `may_have_pin` is the result of hf_may_have_pin() for the packet's flow. */
HF_INLINE enum hf_slot_state hf_state_of_slot(const struct hf_slot *slot, enum hf_pool_mode mode,
					      bool may_have_pin)
{
	if (!slot->home)
		return HF_SLOT_HAS_NO_HOME;
	if (slot->home != slot->backend || mode != HF_POOL_SKIPS_PINS)
		return HF_SLOT_CHANGING;
	return hf_state_if_settled(may_have_pin);
}

/* The keys of the map `services`. The previous table shows where flows went before their service
 * got another Maglev table (homes/core/all_homes.h). */
enum { HF_SERVICES_ACTIVE, HF_SERVICES_PREVIOUS, HF_SERVICE_TABLES };

/* The formats of a pool's QUIC connection IDs, indexed by their config rotation bits. The last
 * entry stays empty: IDs with that rotation identify no server. */
struct hf_quic_formats {
	struct hf_quic_format format[HF_QUIC_ROTATIONS + 1];
};

/* The format of a pool's cookies, which encode a backend's server ID in its TCP timestamps
 * (lib/packet/cookie.h). */
struct hf_cookie_format {
	struct hf_sip_key key;
	__u32 bits; /* length of a server ID; 0: the pool has no cookies */
	__u32 reserved;
};

/* A backend's server ID. In QUIC connection IDs it is a string of bytes, padded with zeros; in
 * cookies it is a number. */
struct hf_server_id {
	__u32 id[4];
	__u16 pool;
	__u16 length; /* length of server ID and nonce; 0 for cookies */
};

/*
 * The service table: open addressing with linear probing, from hf_service_hash() on. It is the only
 * value of its map, so that one look-up finds it, and lbnode replaces the whole table at once.
 * service_table.h says how a packet finds its service.
 */
#define HF_SERVICE_CELLS 32768
/* Maximum probes per look-up; lbnode picks a seed that stays within it. */
#define HF_SERVICE_PROBES 16

/* The protocol number, reserved by IANA, that stands for all protocols but TCP and UDP in a service
 * of all protocols. */
#define HF_OTHER_PROTOCOLS 255

/* A cell of the service table. The fields before client_bits are the key. Each VIP also has a
 * marker cell with protocol 0, by which packets without ports, such as fragments, are recognised as
 * being for a VIP. */
struct hf_service {
	__u32 address[4]; /* the VIP, or the first address of a prefix */
	union {
		struct {
			/* 0 to 65535 means all ports, and protocols without ports. */
			__be16 port, last_port;
		};
		__u32 ports;
	};
	__u8 protocol; /* IANA's number, or HF_OTHER_PROTOCOLS */
	/* The id of the look-up pass that finds the cell (struct hf_lookup_pass); 0: the cell is
	 * empty. */
	__u8 pass_id;
	/* For client affinity: how many leading bits of the client's address select the slot. 0:
	 * the flow hash selects it. */
	__u8 client_bits;
	__u8 family : 3;       /* 4 or 6 */
	__u8 is_stateless : 1; /* packets always go to their slot's choice, and create no pins */
	/* A packet whose backend is a guess also carries a second backend for the first one to try
	 * (last_chance/option.h). */
	__u8 has_last_chance : 1;
	/* Removed from the configuration: the service's flows continue, and no new ones begin. */
	__u8 is_draining : 1;
	__u8 rejects : 1; /* clients get a reset or ICMP error if no backend can serve them */
	/* Packets can identify their backend: MPTCP (subflow.h) or QUIC (quic_server_id.h). */
	__u8 has_server_ids : 1;
	__u16 id;
	__u16 pool;
	__u32 table_size : 24; /* number of slots in the pool's table */
	__u32 vip_bits : 8;    /* prefix length of the service's VIPs */
};

/* A change hint (forwarding/change_hints.c) names services by this many bits, and is in effect
 * for this long. */
#define HF_HINT_BITS 32
#define HF_HINT_US   1000000

/* Returns the number of the service's bit in a change hint, which is the same on all nodes. */
HF_INLINE __u32 hf_hint_index(const struct hf_service *service)
{
	return (hf_address_hash(service->address) + service->port) * 0x9e3779b1U >> 27;
}

/* The bits of a marker cell's `id`. */
enum hf_marker_flag {
	HF_MARKER_OWN = 1,	  /* the host's own address, whose other ports stay open */
	HF_MARKER_NO_SERVICE = 2, /* no service has exactly this address or prefix */
};

/* Finding a packet's service may take several hash look-ups, called passes. The first pass finds
 * services on single addresses, and its id is the address family, 4 or 6. Each struct
 * hf_lookup_pass describes an extra pass, for prefixes of one length or for draining services. Its
 * id is HF_FIRST_EXTRA_PASS plus its index. */
#define HF_PASSES_MAX	    24
#define HF_FIRST_EXTRA_PASS 8
struct hf_lookup_pass {
	__u32 mask[4];
	__u8 family; /* 0: the end of the list */
	__u8 vip_bits;
	__u8 is_draining;
	/* This pass or a later one is for prefixes, and not for draining services. */
	__u8 has_prefixes_from_here;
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
	/* Longest prefixes first, draining services last. */
	struct hf_lookup_pass passes[HF_PASSES_MAX];
	__u64 has_vip[HF_SERVICE_CELLS / 64]; /* a bit per cell: set if a VIP hashes to it */
	struct hf_service cell[HF_SERVICE_CELLS];
};

/*
 * The cluster table: the other nodes (peers), and which of them may know which flow. The table is
 * the only value of its map. lbnode builds it (lbnode/plan/core/cluster.h) and replaces it as a
 * whole. Without it, the node is alone.
 */
#define HF_MAX_PEERS	  1024 /* index 0 means no node */
#define HF_PEER_CELLS	  4096
#define HF_PEER_PROBES	  16
#define HF_CANDIDATES_MAX 4
#define HF_HOP_KEYS_MAX	  8

/* A shard is a fixed share of all flow hashes. `candidate` has the indexes in `peer` of the nodes
 * that may have pins for its flows, in the order in which to try them. 0 ends the list. */
struct hf_shard {
	__u16 candidate[HF_CANDIDATES_MAX];
};

struct hf_cluster {
	__u32 self;	     /* this node's id */
	__u32 epoch;	     /* version of the assignment of shards to nodes */
	__u32 hop_key_count; /* number of keys in `hop_key` */
	/* 4 or 6: family of own_address, which sends and receives packets between nodes. */
	__u32 own_family;
	__u32 own_address[4];
	/* The keys that authenticate packets between nodes, and backends' replies. The first key
	 * signs, and all keys are accepted. */
	struct {
		__u64 k0, k1;
	} hop_key[HF_HOP_KEYS_MAX];
	/* Open addressing with linear probing, from hf_peer_hash() of the address on. */
	__u16 by_address[HF_PEER_CELLS];
	struct hf_backend peer[HF_MAX_PEERS]; /* `identity` is the node's id */
	struct hf_shard shard[HF_SHARDS];
};

/* A query from the data plane to lbnode: which backend has this flow? lbnode queries other nodes
 * through the daemon syncd, and pins the flow to the backend in the reply. */
struct hf_flow_query {
	__u64 flow_hash;
	__u32 slot_hash; /* selects the flow's slot */
	__u16 pool;
	/* The enum hf_pin_state for the new pin if no node knows the flow, or HF_PIN_NONE. */
	__u8 state;
	__u8 is_fragment; /* the packet was a first fragment */
	/* Set by lbnode: number of earlier queries for this flow (query_retries.h). */
	__u8 attempts;
	__u8 is_join; /* the query is for an MPTCP token, whose backend can't be guessed */
	__u16 service;
	/* Set by lbnode: the backend that was guessed at the first query. */
	__u16 tentative_backend;
	__u8 is_client; /* the query is for a sticky client (client_pin.h) */
	__u8 reserved;
};

/* A request from the data plane to lbnode: export this flow's pin to other nodes at once. */
struct hf_urgent_export {
	__u64 flow_hash;
};

/* A request from the data plane to lbnode: export this flow's pin if its connection is still open a
 * moment later. */
struct hf_early_export {
	__u64 flow_hash, reserved;
};

/* A claim is a backend's report that it has the flow's connection. The data plane has checked that
 * the backend was sent a packet of the flow (claim.h), and lbnode pins the flow to that backend. */
struct hf_claim_event {
	/* 0: the claim is for no flow, and only shows that the backend's lbhost supports claims. */
	__u64 flow_hash;
	__u32 address[4]; /* the backend's tunnel endpoint */
	__be16 port;	  /* the backend's GUE port */
	__u16 choice;	  /* the choice of the flow's slot */
	__u8 family;	  /* family of `address` */
	__u8 reserved[3];
};

/* Where a datagram's first fragment went, so that its other fragments go there, too: to a backend,
 * or to a node that may know the flow. */
struct hf_datagram_entry {
	__u64 seen_us; /* hf_coarse_us() */
	__u16 backend;
	__u16 peer; /* index of the node; 0: none */
	/* If not 0, the first fragment has not been sent yet, because lbnode is splitting it to
	 * this length. */
	__u16 split_length;
	/* Outer TTL: HF_RETURN_TTL if the backend may send fragments back, or 0 for the default. */
	__u8 ttl;
	__u8 reserved;
};

/* A packet that can't be forwarded yet: a fragment that arrived before its datagram's first one, or
 * a flow's first packet that waits for the pin of its MPTCP connection or sticky client. lbnode
 * queues it for a while. */
#define HF_HELD_BYTES_MAX 2024
struct hf_held_packet {
	__u64 datagram_key; /* key in the map `fragments`, or the flow hash of the awaited pin */
	__u32 ifindex;	    /* ingress interface */
	__u16 length;
	__u16 awaits_client;
	__u8 frame[HF_HELD_BYTES_MAX];
};

/* An IPv4 packet for lbnode to fragment (struct hf_oversized). Its `frame` has one of these two
 * capacities, in bytes. */
#define HF_OVERSIZED_SMALL 1600
#define HF_OVERSIZED_MAX   9728
struct hf_oversized {
	__u32 ifindex; /* ingress interface */
	__u32 length;
	__u16 l2_length;
	__u16 max_length; /* the largest packet that fits the tunnel */
	__u8 frame[];
};

/* Traffic counters of a service or backend, per CPU. Bytes are those of the clients' IP packets. */
struct hf_traffic {
	__u64 packets;
	__u64 bytes;
	__u64 flows;
};

/* Counters of TCP connections of a backend or service, per CPU. `answered`: the client has sent a
 * packet after its SYN, so it must have got a reply. `ended`: the client has closed or reset the
 * connection. `unpinned`: further connections that began without a pin, so that nothing else is
 * known of them. */
struct hf_conn_counters {
	__u64 begun;
	__u64 answered;
	__u64 ended;
	__u64 unpinned;
};

/* Per-CPU arrays hold the counters of the first backends, and take memory on each CPU whether or
 * not an id is in use. The counters of backends with higher ids are in a hash map, which is a
 * little slower. */
#define HF_COUNTED_BACKENDS_MIN 1024
struct hf_backend_counts {
	struct hf_traffic traffic;
	struct hf_conn_counters connections;
};

/* Whether packets are being traced, and a coarse version of the trace's filter. With it, the data
 * plane skips the tracer for most packets that can't match. */
struct hf_trace_gate {
	__u64 address; /* sum of the two 64-bit halves of either endpoint's address; 0: any */
	__be16 port;   /* port of either endpoint; 0: any */
	bool is_on, drops_only;
};

/* Describes the flow table in bpffs, in the map `layout`. */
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
