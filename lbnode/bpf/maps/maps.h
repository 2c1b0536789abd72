/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * This folder has the data plane's state, and the look-ups in it. lbnode includes most of its
 * headers, too. Start here, and then read types.h and pin.h.
 *
 * The maps. Only `flows` and `marks` outlive their program. A new lbnode fills all others before it
 * switches to them and to its program in one step (lbnode/dataplane/dataplane.h). Where a size is
 * written as 1, lbnode sets it from the configuration.
 */
#ifndef HF_LBNODE_BPF_MAPS_H
#define HF_LBNODE_BPF_MAPS_H

#include <linux/bpf.h>
#include <bpf/bpf_helpers.h>
#include "lbnode/bpf/maps/counters.h"
#include "lbnode/bpf/maps/filter_types.h"
#include "lbnode/bpf/maps/flow_table.h"
#include "lbnode/bpf/hot/outcome.h"
#include "lbnode/bpf/maps/pin_ranges.h"
#include "lbnode/bpf/maps/packet_meta.h"
#include "lbnode/bpf/maps/types.h"
#include "lib/packet/envelope.h"
#include "lib/packet/growing.h"
#include "lib/packet/hook.h"

/* Each variable has an initialiser, so that it has the same place in the objects for XDP and for tc
 * (lib/bpf/skeleton.h). */

/* Constants that lbnode sets before it loads the program, so that the verifier knows their values.
 */
const volatile struct hf_sip_key flow_key = {};
const volatile struct hf_sip_key limit_key = {}; /* hashes sources to their cells in `limits` */
const volatile __u32 bucket_count = HF_BUCKETS_MIN;
const volatile __u32 jiffy_us = 1000; /* length of a jiffy, which BPF can't find out */
const volatile struct hf_aes_box aes_encrypt = {};
const volatile struct hf_aes_box aes_decrypt = {};
/* VIPs are not local, so the kernel would route packets for their other ports back to the router.
 */
const volatile bool drops_other_ports = false;

/* This node's MAC addresses, written by lbnode; 0 ends the list. */
__u64 macs[HF_MACS_MAX] = {};

/* Also written by lbnode: the kernel's id of the map `devices`, and the inode number of the network
 * namespace. */
__u32 devices_id = 0;
__u32 own_namespace = 0;

/* The time of day minus CLOCK_MONOTONIC, in milliseconds. */
__u32 realtime_offset_ms = 0;

/* lbnode raises it after each change that it makes (flow_cache.h). Never 0. */
__u32 epoch = 1;

/* By pool id, written by lbnode. */
__u8 pool_modes[HF_MAX_POOLS] = {}; /* enum hf_pool_mode */
struct hf_unlisted_backends unlisted_backends[HF_MAX_POOLS] = {};
struct hf_returning_backends returning_backends = {};
bool has_failed_over[HF_MAX_POOLS] = {}; /* hf_usable_has_failed_over() */
/* Other nodes may choose other backends, in any slot (flows/core/disagreement.h). */
bool do_tables_differ[HF_MAX_POOLS] = {};

/* By backend id, written by lbnode: as `visible` in struct hf_backend, but not reset when lbhost
 * restarts. */
__u32 ever_visible_services[HF_MAX_BACKENDS] = {};

struct hf_pin_ranges pin_ranges = {};

/* From the entries in `backends`: whether any has ever returned packets, had no tunnel, or been on
 * a link of this node; and hf_address_hash() of their tunnels' sources, each at its remainder. */
bool has_returning_backends = false;
bool has_direct_backends = false;
bool has_backends_on_link = false;
__u32 tunnel_sources[HF_SOURCE_CELLS] = {};

/* The interface on which this machine's lbhost takes tunnels; 0: it is not a backend. */
__u32 backend_interface = 0;
/* The ifindexes of HF_NODE_LINK and HF_HOST_LINK. */
__u32 node_link_ifindex = 0;
__u32 host_link_ifindex = 0;
/* The length of the longest packet that was too big, until lbnode has read it. */
__u32 longest_too_big = 0;
/* hf_address_hash() of the last one's source; 0: it was fragmented. */
__u32 too_big_sender = 0;
/* When a node last came, went or became unreachable, by CLOCK_MONOTONIC. */
__u64 nodes_changed_ns = 0;
/* Some node may run a release that never sends a packet back to its origin. */
bool has_older_peers = false;
/* lbnode has stopped, or can't send the fragments that it makes. */
bool lacks_fragmenter = false;
/* When lbnode last ended a turn, as hf_clock_ms(); 0: never. */
__u32 lbnode_heartbeat_ms = 0;

/* By a part of the digest: another part, of a flow that has been seen before (rate_limit.h). */
#define HF_HISTORY_CELLS (1 << 18)
__u16 flow_history[HF_HISTORY_CELLS] = {};
__u32 stray_drop_end_epoch = 0; /* an epoch: strays have been dropped shortly before it */

/* The times up to which the whole node has used a rate (rate_limit.h). */
__u64 pool_tries_until = 0;
__u64 oversized_until = 0;
__u64 unreported_until = 0;

/* trace.bpf.c shares this variable, which has a map of its own. */
struct hf_trace_gate tracing SEC(".data.trace");

struct {
	__uint(type, BPF_MAP_TYPE_ARRAY);
	__uint(map_flags, BPF_F_MMAPABLE);
	__uint(max_entries, 1);
	__type(key, __u32);
	__type(value, struct hf_bucket);
} flows SEC(".maps");

/* Parallel to `flows`, with as many entries. Only lbnode uses it. It outlives the program, too. */
struct {
	__uint(type, BPF_MAP_TYPE_ARRAY);
	__uint(map_flags, BPF_F_MMAPABLE);
	__uint(max_entries, 1);
	__type(key, __u32);
	__type(value, struct hf_bucket_export_state);
} marks SEC(".maps");

/* lbnode's counters, which are not per CPU. */
struct {
	__uint(type, BPF_MAP_TYPE_ARRAY);
	__uint(map_flags, BPF_F_MMAPABLE);
	__uint(max_entries, HF_SHARING_COUNTER_END);
	__type(key, __u32);
	__type(value, __u64);
} sharing SEC(".maps");

/* Used only by lbnode. It is pinned beside `flows` and says what they mean. */
HF_MAP(ARRAY, struct hf_layout, 2) layout SEC(".maps");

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

/* The service table in force, and sometimes the former one. */
HF_MAP_OF_MAPS(struct service_table, HF_SERVICE_TABLES) services SEC(".maps");

struct filter_table {
	__uint(type, BPF_MAP_TYPE_ARRAY);
	__uint(map_flags, BPF_F_INNER_MAP | BPF_F_MMAPABLE);
	__uint(max_entries, 1);
	__uint(key_size, sizeof(__u32));
	__uint(value_size, sizeof(union hf_filter_cell));
};

/* One element, or none: the lists of clients. And by service id, whether it has any. */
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

/* By pool id, for pools that may settle. The kernel inlines the look-up only if all of a map's
 * tables have the same size. */
HF_MAP_OF_MAPS(struct small_summary, HF_MAX_POOLS) small_summaries SEC(".maps");
HF_MAP_OF_MAPS(struct pool_summary, HF_MAX_POOLS) summaries SEC(".maps");

struct {
	__uint(type, BPF_MAP_TYPE_ARRAY);
	__uint(map_flags, BPF_F_MMAPABLE);
	__uint(max_entries, HF_MAX_BACKENDS);
	__type(key, __u32);
	__type(value, struct hf_backend);
} backends SEC(".maps");

/* By pool and backend, hf_standing_key(): an enum hf_pool_member_state. It has entries only for
 * backends that are `is_divided`, whose pools share a tunnel endpoint but not its state. */
HF_GROWING_MAP(standings, HASH, BPF_F_NO_PREALLOC, __u32, __u32, 16384);

/* The shares of backends that have a penalty, or have just had one (penalties.h). */
HF_SPARSE_MAP(__u64, __u32, HF_PENALTY_ENTRIES) penalties SEC(".maps");
bool has_penalties = false;

HF_MAP(ARRAY, struct hf_nexthop, HF_MAX_BACKENDS) nexthops SEC(".maps");

/* By pool id: of pools whose connection IDs name backends. */
HF_SPARSE_MAP(__u32, struct hf_quic_formats, HF_MAX_POOLS) quic_formats SEC(".maps");

/* By pool id: how its cookies are read. */
HF_MAP(ARRAY, struct hf_cookie_format, HF_MAX_POOLS) cookie_formats SEC(".maps");

/* By a part of the digest: the last flow that was sent by its cookie, and when (old_host/). */
HF_MAP(ARRAY, __u64, HF_TRIED_CELLS) tried SEC(".maps");

/* The ids of the backends that connection IDs and cookies name. */
HF_GROWING_MAP(server_ids, HASH, BPF_F_NO_PREALLOC, struct hf_server_id, __u32, 4096);

/* One element: the connection ID of the current packet. */
HF_MAP(PERCPU_ARRAY, struct hf_quic_id, 1) quic_id SEC(".maps");

struct cluster_table {
	__uint(type, BPF_MAP_TYPE_ARRAY);
	__uint(max_entries, 1);
	__uint(key_size, sizeof(__u32));
	__uint(value_size, sizeof(struct hf_cluster));
};

/* One element: the cluster as lbnode last reported it, or none. */
HF_MAP_OF_MAPS(struct cluster_table, 1) cluster SEC(".maps");

/* One element: what is known of the current packet, for the program that takes it over. */
HF_MAP(PERCPU_ARRAY, struct hf_packet_meta, 1) seen SEC(".maps");

/* One element: the flows that this CPU has just seen (flow_cache.h). */
HF_MAP(PERCPU_ARRAY, struct hf_flow_cache, 1) recent SEC(".maps");

/* To lbnode: struct hf_flow_query, struct hf_urgent_export and struct hf_early_export. */
HF_RING(1 << 18) questions SEC(".maps");

/* To lbnode: struct hf_claim_event, and probes. This ring is separate so that backends that send
 * too many claims leave room for questions. */
HF_RING(1 << 16) claims SEC(".maps");

/* By a part of the digest: the last flow that lbnode was asked about, and when (unknown.h). */
#define HF_QUERY_TIME_CELLS 16384
HF_MAP(ARRAY, __u64, HF_QUERY_TIME_CELLS) asked SEC(".maps");

/* By a part of the digest: the last flow whose next packet is to be refused (deferred_reject.h). */
#define HF_REFUSAL_CELLS 16384
HF_MAP(ARRAY, __u64, HF_REFUSAL_CELLS) refusals SEC(".maps");

/* By a part of the digest: the last flow that began on a port whose former connection still has a
 * pin, and when (subflow.h). */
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

/* By a hash of source and purpose: the time up to which the source has used its rate
 * (rate_limit.h). */
HF_MAP(ARRAY, __u64, HF_LIMIT_CELLS) limits SEC(".maps");

/* The same for all second chances of a CPU, whatever their sources, by enum hf_cpu_limit. */
HF_MAP(PERCPU_ARRAY, __u64, HF_CPU_LIMITS) second_chances SEC(".maps");

/* The same for new connections that get a pin only to be watched: by backend, then by
 * service, and then for all. */
HF_MAP(ARRAY, __u64, HF_SAMPLE_CELL_ALL + 1) watched SEC(".maps");

/* By datagram: where its fragments go. When the map is full, the kernel evicts the least recently
 * used entry. */
HF_GROWING_MAP(fragments, LRU_HASH, 0, __u64, struct hf_datagram_entry, 2048);

/* To lbnode: packets for it to hold, or to fragment. */
HF_RING(1 << 20) held SEC(".maps");

HF_MAP(PERCPU_ARRAY, __u64, HF_COUNTER_END) counters SEC(".maps");

HF_MAP(PERCPU_ARRAY, struct hf_traffic, HF_MAX_SERVICES) service_traffic SEC(".maps");

HF_MAP(PERCPU_ARRAY, struct hf_conn_counters, HF_MAX_SERVICES) service_answers SEC(".maps");

/* The same by backend. lbnode enlarges the arrays for a large configuration, and adds an entry to
 * `more_counts` for each id beyond them. */
HF_MAP(PERCPU_ARRAY, struct hf_traffic, HF_COUNTED_BACKENDS_MIN) backend_traffic SEC(".maps");

HF_MAP(PERCPU_ARRAY, struct hf_conn_counters, HF_COUNTED_BACKENDS_MIN) connections SEC(".maps");

HF_GROWING_MAP(more_counts, PERCPU_HASH, BPF_F_NO_PREALLOC, __u32, struct hf_backend_counts, 256);

/* This CPU's counts of the backend whose id is *id. NULL: there is no such backend. */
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
	HF_OPAQUE(extra); /* or the compiler adds the offset before the check */
	return &extra->connections;
}

/* A coarse clock, used only off the hot path. */
HF_INLINE __u64 hf_coarse_us(void)
{
	return bpf_jiffies64() * jiffy_us;
}

HF_INLINE __u32 hf_clock_ms(void)
{
	return bpf_ktime_get_ns() / 1000000;
}

HF_INLINE bool hf_is_lbnode_stalled_for(__s32 ms)
{
	return lbnode_heartbeat_ms && (__s32)(hf_clock_ms() - lbnode_heartbeat_ms) > ms;
}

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

/* What is known of the current packet. It is never NULL, but the verifier requires the check. */
HF_INLINE struct hf_packet_meta *hf_current_packet(void)
{
	__u32 zero = 0;

	return bpf_map_lookup_elem(&seen, &zero);
}

#endif
