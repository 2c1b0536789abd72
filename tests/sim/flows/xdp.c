// SPDX-License-Identifier: BSD-2-Clause
/* Compiles the XDP program's own source for this machine. Macros replace the kernel's helpers. */
#include "tests/sim/flows/xdp.h"

#include <linux/bpf.h>
#include <string.h>
#include <bpf/bpf_helpers.h>
#include <bpf/bpf_core_read.h>

#define IFINDEX 1

static struct xdp_maps *current;
static uint64_t now_ms;
static struct hf_flow_query reserved;

static void *look_up(void *map, const void *key);

static long tell_agent(const void *record, size_t size)
{
	if (current->rings)
		current->rings->on_query(current->rings->context, record, size);
	return 0;
}

#undef SEC
#undef __kconfig
#undef __ksym
#undef BPF_CORE_READ
#undef bpf_core_type_exists
#undef HF_BUCKETS_MIN
#define SEC(name)
#define __kconfig __weak
#define __ksym
#define BPF_CORE_READ(...)		      0
#define bpf_core_type_exists(type)	      true
#define HF_BUCKETS_MIN			      BUCKETS
#define xdp_md				      xdp_frame
#define bpf_map_lookup_elem		      look_up
#define bpf_jiffies64()			      now_ms
#define bpf_ktime_get_ns()		      (now_ms * 1000000)
#define bpf_xdp_adjust_head(ctx, by)	      ((ctx)->data += (int)(by), 0)
#define bpf_xdp_get_buff_len(ctx)	      ((ctx)->data_end - (ctx)->data)
#define bpf_tail_call_static(ctx, map, index) return (map)->values[index](ctx)
#define bpf_ringbuf_reserve(ring, size, flags) \
	((void *)(ring) == &questions ? (void *)&reserved : NULL)
#define bpf_ringbuf_submit(record, flags)	      tell_agent(record, sizeof(*(record)))
#define bpf_ringbuf_output(ring, record, size, flags) tell_agent(record, size)

#define bpf_map_lookup_percpu_elem(map, key, cpu) ((cpu) ? NULL : look_up(map, key))
#define bpf_loop(count, callback, context, flags) for (__u32 i = 0; !callback(i, context); i++)

#define hf_get_flow_table flows_in_kernel
#include "lbnode/bpf/maps/maps.h"
#undef hf_get_flow_table

_Static_assert(sizeof(current->noted) == sizeof(flow_history) &&
		       sizeof(current->asked) == HF_QUERY_TIME_CELLS * sizeof(__u64),
	       "each node has its own copy");

#define hf_get_flow_table() ((struct hf_flow_table){ current->buckets, BUCKETS })
#define pin_ranges	    (current->ranges)
#define deferral	    (current->deferral_state)
#define returning_backends  (current->askable_backends)
#define flow_history	    current->noted
#define hint_until_us	    current->hints
#include "lbnode/bpf/lb.bpf.c" // NOLINT(bugprone-suspicious-include)

static struct hf_nexthop *find_next_hop(uint16_t host)
{
	static struct hf_nexthop all[BACKENDS + HF_MAX_PEERS];

	all[host] = (struct hf_nexthop){ .ifindex = host ? IFINDEX : 0, .mtu = 9000 };
	if (host >= BACKENDS && current->is_cut_off)
		all[host].ifindex = 0;
	memcpy(all[host].macs, &host, sizeof(host));
	return &all[host];
}

/* Maps that keep nothing from one packet to the next. No rate is ever exceeded, except that of
 * samples, so that only some connections in settled slots get a pin. */
static void *look_up_scratch(void *map)
{
	static struct hf_flow_cache recent_flows;
	static struct hf_packet_meta packet;
	static struct hf_search_facts facts;
	static __u64 used_until;

	if (map == &seen)
		return &packet;
	if (map == &search_facts)
		return &facts;
	if (map == &recent)
		return &recent_flows;
	used_until = 0;
	if (map == &limits || map == &second_chances || (map == &watched && now_ms % 1000 == 0))
		return &used_until;
	return NULL;
}

/* A table in a map of maps is its own handle. */
static void *look_up(void *map, const void *key)
{
	const __u32 index = *(const __u32 *)key;

	if (map == &services)
		return index == HF_SERVICES_ACTIVE ? current->services : NULL;
	if (map == &pools)
		return current->slots[index];
	if (map == &summaries || map == &small_summaries)
		return current->summary[index];
	if (map == &cluster)
		return current->cluster.self ? &current->cluster : NULL;
	if (map == current->services || map == &current->cluster)
		return map;
	for (int pool = 0; pool < POOLS; pool++) {
		if (map == current->slots[pool])
			return &current->slots[pool][index];
		if (map == current->summary[pool])
			return map;
	}
	if (map == &standings)
		return &current->member_state[index >> 16][(__u16)index];
	if (map == &backends)
		return &current->backends[index];
	if (map == &flows)
		return index < BUCKETS ? &current->buckets[index] : NULL;
	/* Each penalty holds for a whole pool, so only keys with a protocol have one. */
	if (map == &penalties)
		return *(const __u64 *)key >> 48 &&
				       current->penalty[(__u16)index].share != NO_PENALTY
			       ? &current->penalty[(__u16)index]
			       : NULL;
	if (map == &pin_queues)
		return &current->pin_queue;
	if (map == &nexthops)
		return find_next_hop(index);
	return map == &asked ? &current->asked[index] : look_up_scratch(map);
}

static void load_variables(const struct xdp_maps *maps)
{
	epoch++;
	pool_tries_until = young_flows_until = client_exports_until = client_queries_until = 0;
	memcpy(client_tags, maps->client_tags, sizeof(maps->client_tags));
	memcpy(pool_modes, maps->modes, sizeof(maps->modes));
	memcpy(unreconciled_backends, maps->unreconciled, sizeof(maps->unreconciled));
	memcpy(has_failed_over, maps->has_failed_over, sizeof(maps->has_failed_over));
	memcpy(do_tables_differ, maps->have_peers_other_tables,
	       sizeof(maps->have_peers_other_tables));
	tunnel_sources[maps->address % HF_SOURCE_CELLS] = maps->address;
	memcpy(ever_visible_services, maps->visible_before, sizeof(maps->visible_before));
	has_returning_backends = true;
	nodes_changed_ns = maps->nodes_changed.ms * 1000000;
	lbnode_heartbeat_ms = maps->agent_seen.ms;
	backend_interface = maps->is_backend ? IFINDEX : 0;
	has_direct_backends = has_penalties = false;
	for (int id = 1; id < BACKENDS; id++) {
		has_direct_backends |= hf_is_direct(maps->backends[id].encapsulation);
		has_penalties |= maps->penalty[id].share != NO_PENALTY;
	}
}

uint16_t run_xdp(struct xdp_maps *maps, struct xdp_frame *frame, struct hf_ms now)
{
	uint16_t host = 0;

	current = maps;
	now_ms = now.ms;
	load_variables(maps);
	macs[0] = hf_read_mac(frame->data);
	frame->ingress_ifindex = IFINDEX;
	if (holdfast(frame) == XDP_TX)
		memcpy(&host, frame->data, sizeof(host));
	return host;
}

void flush_pins(struct xdp_maps *maps, struct hf_ms now)
{
	current = maps;
	now_ms = now.ms;
	young_flows_until = 0;
	holdfast_flush();
}
