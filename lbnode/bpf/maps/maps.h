/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * All maps and global variables of the data plane. The daemon, lbnode, loads and fills them. A new
 * lbnode takes over only the flow table (`flows`, `marks` and `pin_queues`). It fills all other
 * maps anew, and switches to them and to its program in one step (dataplane/dataplane.h). Sizes
 * that lbnode sets when it loads the program are written as 1 here.
 *
 * A packet goes to the backend of its flow's pin (flow table entry) or, like most TCP packets, by
 * its slot in the pool's Maglev table. If that was wrong, the backend's agent, lbhost, returns
 * (sends back) the packet, and the node searches among backends and other nodes. Many of the
 * smaller maps serve that search.
 *
 * This folder has the data plane's state, and the look-ups in it. lbnode includes most of its
 * headers, too. Read types.h and pin.h next.
 */
#ifndef HF_LBNODE_BPF_MAPS_H
#define HF_LBNODE_BPF_MAPS_H

#include <linux/bpf.h>
#include <bpf/bpf_helpers.h>
#include "lbnode/bpf/maps/counters.h"
#include "lbnode/bpf/maps/deferral.h"
#include "lbnode/bpf/maps/filter_types.h"
#include "lbnode/bpf/maps/flow_table.h"
#include "lbnode/bpf/hot/outcome.h"
#include "lbnode/bpf/maps/pin_ranges.h"
#include "lbnode/bpf/maps/packet_meta.h"
#include "lbnode/bpf/maps/types.h"
#include "lib/packet/envelope.h"
#include "lib/packet/growing.h"
#include "lib/packet/hook.h"

/* Each variable has an initialiser, so that it has the same offset in the objects for XDP and for
 * tc (lib/bpf/skeleton.h). */

/* Constants that lbnode sets before it loads the program, so that the verifier knows their values.
 * `flow_key` is the key of the flow hash. */
const volatile struct hf_sip_key flow_key = {};
/* Key for hashing sources to their rate limiters in `limits`. */
const volatile struct hf_sip_key limit_key = {};
/* The number of buckets in `flows`. */
const volatile __u32 bucket_count = HF_BUCKETS_MIN;
const volatile __u32 jiffy_us = 1000; /* length of a jiffy, which BPF can't find out */
/* The AES tables for decoding encrypted QUIC connection IDs. */
const volatile struct hf_aes_box aes_encrypt = {};
const volatile struct hf_aes_box aes_decrypt = {};

/* This node's MAC addresses, written by lbnode; 0 ends the list. */
__u64 macs[HF_MACS_MAX] = {};

/* The kernel's id of the map `devices`, and the inode number of this node's network namespace. With
 * these, tracepoints recognise this node's packets (other/lost.h). */
__u32 devices_id = 0;
__u32 own_namespace = 0;

/* The time of day minus CLOCK_MONOTONIC, in milliseconds. */
__u32 realtime_offset_ms = 0;

/* The version of the tables. lbnode increments it after each change, which invalidates the flow
 * cache (flow_cache.h). Never 0. */
__u32 epoch = 1;

/* By pool id: whether the pool's TCP flows need pins. */
__u8 pool_modes[HF_MAX_POOLS] = {}; /* enum hf_pool_mode */
/* By pool id: the backends whose lbhost has not given this node a list of its connections. The
 * search tries these, too. */
struct hf_unreconciled_backends unreconciled_backends[HF_MAX_POOLS] = {};
/* Each pool's backends that return packets. */
struct hf_returning_backends returning_backends = {};
/* By pool id: whether a backend is down and its connections are being reset, while at most one
 * backend is left that may have connections. */
bool has_failed_over[HF_MAX_POOLS] = {};
/* By pool id: bits of enum hf_report_kind. */
__u8 wanted_reports[HF_MAX_POOLS] = {};
/* By pool id: whether other nodes may have another Maglev table for the pool
 * (plan/core/disagreement.h). */
bool do_tables_differ[HF_MAX_POOLS] = {};
/* By pool id: the tag in its clients' keys (client_pin.h); 0: clients are not remembered. */
__u32 client_tags[HF_MAX_POOLS] = {};

/* By backend id: a mask of the services whose sockets its lbhost has ever seen (hf_service_bit()).
 * Like `visible_services` in struct hf_backend, but not reset when lbhost restarts. */
__u32 ever_visible_services[HF_MAX_BACKENDS] = {};

/* A filter that shows which flows may have a pin (pin_ranges.h). */
struct hf_pin_ranges pin_ranges = {};

/* Which datagrams may be forwarded before their pins are read (deferral.h). */
struct hf_deferral deferral = {};

/* Whether any backend has ever returned packets, had no tunnel, or been on a link of this node.
 * lbnode derives these from `backends`. */
bool has_returning_backends = false;
bool has_direct_backends = false;
bool has_backends_on_link = false;
/* The hf_address_hash() of each source address of this node's tunnels, at the index of that hash
 * modulo HF_SOURCE_CELLS. Returned packets are addressed to these. */
__u32 tunnel_sources[HF_SOURCE_CELLS] = {};

/* The interface on which this machine's lbhost receives tunnel packets; 0: this machine is not a
 * backend. */
__u32 backend_interface = 0;
/* The ifindexes of HF_NODE_LINK and HF_HOST_LINK, the two ends of the node's veth pair. */
__u32 node_link_ifindex = 0;
__u32 host_link_ifindex = 0;
/* The length of the longest packet that was too big for its tunnel since lbnode last read this
 * variable. */
__u32 longest_too_big = 0;
/* The hf_address_hash() of the sender of the last packet that was too big for its tunnel; 0 if
 * lbnode fragmented that packet. */
__u32 too_big_sender = 0;
/* When a node last joined, left or became unreachable, by CLOCK_MONOTONIC. Searches are unreliable
 * for a while after that. */
__u64 nodes_changed_ns = 0;
/* By hf_hint_index(): until when a change hint is in effect, as hf_coarse_us(). */
__u64 hint_until_us[HF_HINT_BITS] = {};
/* Some live node has had no lbnode yet, or syncd has not reported on the nodes. Such a node may
 * have no data plane, and would then never send a packet of an unknown flow back. */
bool may_peer_lack_lbnode = false;
/* Set if oversized IPv4 packets can't be fragmented, because lbnode has stopped or can't send the
 * fragments. */
bool lacks_fragmenter = false;
/* When lbnode last finished an iteration of its event loop, as hf_clock_ms(); 0: never. */
__u32 lbnode_heartbeat_ms = 0;

/* The size of `flow_history`, a lossy set of recent events of flows (rate_limit.h). One part of a
 * flow hash selects the cell, which stores another part. */
#define HF_HISTORY_CELLS (1 << 18)
__u16 flow_history[HF_HISTORY_CELLS] = {};
/* When a flood of stray packets (which no backend has a connection for) counts as over, as a value
 * of `epoch`. Each stray that is dropped moves it ahead. */
__u32 stray_drop_end_epoch = 0;

/* Rate limiters for the whole node (rate_limit.h): for trying all backends of a pool, for sharing
 * young UDP flows, for sharing and for querying sticky clients, for packets that lbnode fragments,
 * and for how many of those pass without a warning. Each holds the time up to which its rate has
 * been used. */
__u64 pool_tries_until = 0;
__u64 young_flows_until = 0;
__u64 client_exports_until = 0;
__u64 client_queries_until = 0;
__u64 reports_until[2] = {}; /* the second is for SYNs */
__u64 oversized_until = 0;
__u64 unreported_until = 0;

/* Whether packets are being traced, and which ones. The variable has its own section, and so its
 * own map, which the tracer (trace.bpf.c) shares. */
struct hf_trace_gate tracing SEC(".data.trace");

/* The flow table: an array of buckets of pins (pin.h). */
struct {
	__uint(type, BPF_MAP_TYPE_ARRAY);
	__uint(map_flags, BPF_F_MMAPABLE);
	__uint(max_entries, 1);
	__type(key, __u32);
	__type(value, struct hf_bucket);
} flows SEC(".maps");

/* For each pin in `flows`, at the same index: when it was last exported to other nodes. Only lbnode
 * uses this map. */
struct {
	__uint(type, BPF_MAP_TYPE_ARRAY);
	__uint(map_flags, BPF_F_MMAPABLE);
	__uint(max_entries, 1);
	__type(key, __u32);
	__type(value, struct hf_bucket_export_state);
} marks SEC(".maps");

/* lbnode's counters of the pins and queries that it exchanges with other nodes, by enum
 * hf_sharing_counter. */
struct {
	__uint(type, BPF_MAP_TYPE_ARRAY);
	__uint(map_flags, BPF_F_MMAPABLE);
	__uint(max_entries, HF_SHARING_COUNTER_END);
	__type(key, __u32);
	__type(value, __u64);
} sharing SEC(".maps");

/* Describes the format of `flows`, and is stored beside it in bpffs. Only lbnode uses it. */
HF_MAP(ARRAY, struct hf_layout, 1) layout SEC(".maps");

#define HF_SPARSE_MAP(index, element, count)          \
	struct {                                      \
		__uint(type, BPF_MAP_TYPE_HASH);      \
		__uint(map_flags, BPF_F_NO_PREALLOC); \
		__uint(max_entries, count);           \
		__type(key, index);                   \
		__type(value, element);               \
	}

struct service_table {
	__uint(type, BPF_MAP_TYPE_ARRAY);
	__uint(max_entries, 1);
	__uint(key_size, sizeof(__u32));
	__uint(value_size, sizeof(struct hf_service_table));
};

/* The active service table and, for a while after some changes, the previous one. */
HF_MAP_OF_MAPS(struct service_table, HF_SERVICE_TABLES) services SEC(".maps");

struct filter_table {
	__uint(type, BPF_MAP_TYPE_ARRAY);
	__uint(map_flags, BPF_F_INNER_MAP | BPF_F_MMAPABLE);
	__uint(max_entries, 1);
	__uint(key_size, sizeof(__u32));
	__uint(value_size, sizeof(union hf_filter_cell));
};

/* One element, or none: the table of all services' `allow` and `deny` lists. has_filter[] shows by
 * service id whether a service has any such list. */
HF_MAP_OF_MAPS(struct filter_table, 1) filters SEC(".maps");
bool has_filter[HF_MAX_SERVICES] = {};

struct pool_table {
	__uint(type, BPF_MAP_TYPE_ARRAY);
	__uint(map_flags, BPF_F_INNER_MAP | BPF_F_MMAPABLE); /* tables differ in size */
	__uint(max_entries, 1);
	__uint(key_size, sizeof(__u32));
	__uint(value_size, sizeof(struct hf_slot));
};

/* By pool id: its Maglev table. */
HF_MAP_OF_MAPS(struct pool_table, HF_MAX_POOLS) pools SEC(".maps");

struct pool_summary {
	__uint(type, BPF_MAP_TYPE_ARRAY);
	__uint(map_flags, BPF_F_MMAPABLE);
	__uint(max_entries, 1);
	__uint(key_size, sizeof(__u32));
	__uint(value_size, sizeof(struct hf_summary));
};

struct small_summary {
	__uint(type, BPF_MAP_TYPE_ARRAY);
	__uint(map_flags, BPF_F_MMAPABLE);
	__uint(max_entries, 1);
	__uint(key_size, sizeof(__u32));
	__uint(value_size, HF_SMALL_SUMMARY_BYTES);
};

/* By pool id: a compact copy of its Maglev table (struct hf_summary), for pools whose flows may go
 * without pins. Small and large copies have separate maps, because the kernel inlines the look-up
 * only if all of a map's inner tables have the same size. */
HF_MAP_OF_MAPS(struct small_summary, HF_MAX_POOLS) small_summaries SEC(".maps");
HF_MAP_OF_MAPS(struct pool_summary, HF_MAX_POOLS) summaries SEC(".maps");

/* By backend id: its address, tunnel and state. */
struct {
	__uint(type, BPF_MAP_TYPE_ARRAY);
	__uint(map_flags, BPF_F_MMAPABLE);
	__uint(max_entries, HF_MAX_BACKENDS);
	__type(key, __u32);
	__type(value, struct hf_backend);
} backends SEC(".maps");

/* The state of a backend in one pool (enum hf_pool_member_state), by hf_member_state_key(). Only
 * backends whose state differs between their pools, or has HF_RELEASES_CLIENTS, have entries; they
 * have the flag `has_per_pool_state`. */
HF_GROWING_MAP(standings, HASH, BPF_F_NO_PREALLOC, __u32, __u32, 16384);

/* The share of new flows that a backend gets while it has a penalty for failing its clients, or has
 * just had one (penalties.h). */
HF_SPARSE_MAP(__u64, struct hf_penalty_value, HF_PENALTY_ENTRIES) penalties SEC(".maps");
bool has_penalties = false;

/* The next hops of backends and other nodes, indexed by `nexthop` in struct hf_backend. */
HF_MAP(ARRAY, struct hf_nexthop, HF_MAX_BACKENDS) nexthops SEC(".maps");

/* By pool id: the format of QUIC connection IDs, for pools in which these identify the backend. */
HF_SPARSE_MAP(__u32, struct hf_quic_formats, HF_MAX_POOLS) quic_formats SEC(".maps");

/* By pool id: the format of its cookies, which encode a backend's server ID in TCP timestamps. */
HF_MAP(ARRAY, struct hf_cookie_format, HF_MAX_POOLS) cookie_formats SEC(".maps");

/* Maps the server ID in a QUIC connection ID or a cookie to a backend id. */
HF_GROWING_MAP(server_ids, HASH, BPF_F_NO_PREALLOC, struct hf_server_id, __u32, 4096);

/* One element: the connection ID of the current packet. */
HF_MAP(PERCPU_ARRAY, struct hf_quic_id, 1) quic_id SEC(".maps");

struct cluster_table {
	__uint(type, BPF_MAP_TYPE_ARRAY);
	__uint(max_entries, 1);
	__uint(key_size, sizeof(__u32));
	__uint(value_size, sizeof(struct hf_cluster));
};

/* One element, or none: the table of the cluster's nodes. */
HF_MAP_OF_MAPS(struct cluster_table, 1) cluster SEC(".maps");

/* One element: the current packet's metadata, for the program that is tail-called. */
HF_MAP(PERCPU_ARRAY, struct hf_packet_meta, 1) seen SEC(".maps");

/* One element: this CPU's flow cache (flow_cache.h). */
HF_MAP(PERCPU_ARRAY, struct hf_flow_cache, 1) recent SEC(".maps");

/* One element: this CPU's deferred pins. */
HF_MAP(PERCPU_ARRAY, struct hf_pin_queue, 1) pin_queues SEC(".maps");

/* The ring for the data plane's requests to lbnode: queries for a flow's backend (struct
 * hf_flow_query), and requests to export a pin (struct hf_urgent_export, struct
 * hf_early_export). */
HF_RING(1 << 18) questions SEC(".maps");

/* The ring for claims, in which backends report that they have a connection (struct
 * hf_claim_event), and for probes that have arrived. It is separate from `questions`, so that
 * backends can't crowd out queries. */
HF_RING(1 << 16) claims SEC(".maps");

/* The map `asked` limits how often lbnode is queried about one flow (unknown.h). A part of the flow
 * hash selects the cell, which holds the last such flow and the time. */
#define HF_QUERY_TIME_CELLS 16384
HF_MAP(ARRAY, __u64, HF_QUERY_TIME_CELLS) asked SEC(".maps");

/* The map `refusals` holds flows whose next packet is to be rejected (deferred_reject.h). A part of
 * the flow hash selects the cell. */
#define HF_REFUSAL_CELLS 16384
HF_MAP(ARRAY, __u64, HF_REFUSAL_CELLS) refusals SEC(".maps");

/* The map `handshakes` holds MPTCP flows that have begun on a port whose previous connection still
 * has a pin, and the time of their SYN (subflow.h). A part of the flow hash selects the cell. */
#define HF_HANDSHAKE_CELLS 16384
HF_MAP(ARRAY, __u64, HF_HANDSHAKE_CELLS) handshakes SEC(".maps");

/* By the ifindex of a bond's member: the ifindex of the bond. */
HF_KEYED_MAP(HASH, __u32, __u32, HF_MAX_BOND_MEMBERS) bond_members SEC(".maps");

/* By ifindex: the devices of the next hops. */
struct {
	__uint(type, BPF_MAP_TYPE_DEVMAP_HASH);
	__uint(max_entries, 256);
	__type(key, __u32);
	__type(value, __u32);
} devices SEC(".maps");

/* Per-source rate limiters, indexed by a hash of source and purpose: the time up to which the
 * source has used its rate (rate_limit.h). */
HF_MAP(ARRAY, __u64, HF_LIMIT_CELLS) limits SEC(".maps");

/* Per-CPU rate limiters for all sources together, indexed by enum hf_cpu_limit. The map is named
 * for the first of them, which limits second chances: packets that are passed to other nodes. */
HF_MAP(PERCPU_ARRAY, __u64, HF_CPU_LIMITS) second_chances SEC(".maps");

/* Rate limiters for sample pins, which connections get only so that passive health checks can watch
 * them. There is one per backend id, then one per service id, and then one for the whole node. */
HF_MAP(ARRAY, __u64, HF_SAMPLE_CELL_ALL + 1) watched SEC(".maps");

/* By datagram: where its fragments go. When the map is full, the kernel evicts the least recently
 * used entry. */
HF_GROWING_MAP(fragments, LRU_HASH, 0, __u64, struct hf_datagram_entry, 2048);

/* The ring for packets that lbnode is to queue for a while, or to fragment. */
HF_RING(1 << 20) held SEC(".maps");

/* The packet counters, by enum hf_counter. */
HF_MAP(PERCPU_ARRAY, __u64, HF_COUNTER_END) counters SEC(".maps");

/* By service id: its traffic, and how many of its TCP connections began, were answered and
 * ended. */
HF_MAP(PERCPU_ARRAY, struct hf_traffic, HF_MAX_SERVICES) service_traffic SEC(".maps");

HF_MAP(PERCPU_ARRAY, struct hf_conn_counters, HF_MAX_SERVICES) service_answers SEC(".maps");

/* By service id: the packets that its lists of clients have denied. */
HF_MAP(PERCPU_ARRAY, __u64, HF_MAX_SERVICES) service_denials SEC(".maps");

/* Traffic and connection counters by backend id. lbnode enlarges the arrays for a large
 * configuration, and adds an entry to `more_counts` for each id beyond them. */
HF_MAP(PERCPU_ARRAY, struct hf_traffic, HF_COUNTED_BACKENDS_MIN) backend_traffic SEC(".maps");

HF_MAP(PERCPU_ARRAY, struct hf_conn_counters, HF_COUNTED_BACKENDS_MIN) connections SEC(".maps");

HF_GROWING_MAP(more_counts, PERCPU_HASH, BPF_F_NO_PREALLOC, __u32, struct hf_backend_counts, 256);

/* Returns this CPU's traffic counters for the backend whose id is *id, or NULL if there is no such
 * backend. */
HF_INLINE struct hf_traffic *hf_traffic_of_backend(const __u32 *id)
{
	struct hf_traffic *traffic = bpf_map_lookup_elem(&backend_traffic, id);
	struct hf_backend_counts *extra;

	if (HF_LIKELY(traffic))
		return traffic;
	extra = hf_growing_lookup(more_counts, id);
	return extra ? &extra->traffic : NULL;
}

HF_INLINE struct hf_conn_counters *hf_connections_of_backend(const __u32 *id)
{
	struct hf_conn_counters *counts = bpf_map_lookup_elem(&connections, id);
	struct hf_backend_counts *extra;

	if (HF_LIKELY(counts))
		return counts;
	extra = hf_growing_lookup(more_counts, id);
	if (!extra)
		return NULL;
	HF_OPAQUE(extra); /* otherwise the compiler adds the offset before the NULL check */
	return &extra->connections;
}

/* Returns the time in microseconds, with the resolution of a jiffy. The hot path reads no clock. */
HF_INLINE __u64 hf_coarse_us(void)
{
	return bpf_jiffies64() * jiffy_us;
}

HF_INLINE __u32 hf_clock_ms(void)
{
	return bpf_ktime_get_ns() / 1000000;
}

/* After this long without lbnode's heartbeat, the tables may be outdated. After HF_LBNODE_GONE_MS,
 * nothing waits for it, and pools are no longer scanned. */
#define HF_LBNODE_STALLED_MS 1000
#define HF_LBNODE_GONE_MS    10000

/* Whether lbnode's event loop has not run for more than `ms` milliseconds. */
HF_INLINE bool hf_is_lbnode_stalled_for(__s32 ms)
{
	return lbnode_heartbeat_ms && (__s32)(hf_clock_ms() - lbnode_heartbeat_ms) > ms;
}

/* Returns the number of the current period of 67 s. The tokens that authenticate backends' replies
 * are computed from it, and so expire. */
HF_INLINE __u32 hf_token_window(void)
{
	return hf_coarse_us() >> HF_TOKEN_SHIFT;
}

HF_INLINE struct hf_flow_table hf_get_flow_table(void)
{
	return (struct hf_flow_table){ &flows, bucket_count };
}

HF_INLINE void hf_count(enum hf_counter counter)
{
	__u32 key = counter;
	__u64 *value = bpf_map_lookup_elem(&counters, &key);

	if (value)
		(*value)++;
}

/* Returns the current packet's metadata. It is never NULL, but the verifier requires the check. */
HF_INLINE struct hf_packet_meta *hf_current_packet(void)
{
	__u32 zero = 0;

	return bpf_map_lookup_elem(&seen, &zero);
}

#endif
