// SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only
/*
 * Traces packets. While an operator traces, each program of the data plane ends with a tail call to
 * this one, which records what happened to the packet and returns the verdict that was already
 * reached. This program is loaded only during a trace. At other times, tracing costs one read of
 * `tracing` per packet.
 *
 * The counters that a packet has incremented show what happened to it. They are found by comparing
 * this CPU's counters with their values after the previous packet. The data plane skips this
 * program for some forwarded packets that can't match the filter. That does not disturb the
 * comparison, since those packets increment only HF_COUNT_FORWARDED.
 */
#include "lbnode/bpf/maps/counters.h"
#include "lbnode/bpf/hook/verdict.h"
#include "lbnode/bpf/hot/outcome.h"
#include "lbnode/bpf/maps/packet_meta.h"
#include "lbnode/bpf/trace_types.h"
#include "lbnode/bpf/maps/types.h"
#include "lib/packet/summary_parse.h"
#include <bpf/bpf_helpers.h>

char LICENSE[] SEC("license") = "Dual BSD/GPL";

/* Which packets to trace. lbnode, the daemon, sets this before it loads the program. */
const volatile struct hf_trace_filter filter;

/* When tracing ends, in ns of CLOCK_MONOTONIC. lbnode extends this for as long as it traces. */
__u64 deadline_ns;

/* Number of packets that were not traced because the ring was full. */
__u64 missed;

/* This variable and the next three maps are shared with the data plane. It calls this program only
 * while tracing.is_on is set. `counters` has its packet counters, `seen` has the metadata of the
 * current packet, and `quic_id` has that packet's QUIC connection ID. */
struct hf_trace_gate tracing SEC(".data.trace");

HF_MAP(PERCPU_ARRAY, __u64, HF_COUNTER_END) counters SEC(".maps");

HF_MAP(PERCPU_ARRAY, struct hf_packet_meta, 1) seen SEC(".maps");

HF_MAP(PERCPU_ARRAY, struct hf_quic_id, 1) quic_id SEC(".maps");

/* A copy of `counters` as they were after the previous packet. */
HF_MAP(PERCPU_ARRAY, __u64, HF_COUNTER_END) before SEC(".maps");

/* Scratch space for the trace event of the current packet. */
HF_MAP(PERCPU_ARRAY, struct hf_trace_event, 1) scratch SEC(".maps");

/* The trace events, for lbnode. */
HF_RING(1 << 19) traced SEC(".maps");

/* The callback through which the header parser (hf_summary_parse()) reads the frame. */
HF_INLINE bool hf_summary_load(const void *ctx, __u32 at, void *to, __u32 length)
{
	return hf_load_bytes((hf_context *)ctx, at, to, length) == 0;
}

/* Returns a bit for each counter that the current packet has incremented. */
HF_INLINE __u64 find_incremented_counters(struct hf_outcome o)
{
	__u64 incremented = 0;

	for (__u32 i = 0; i < HF_COUNTER_END; i++) {
		__u32 key = i;
		const __u64 *now = bpf_map_lookup_elem(&counters, &key);
		__u64 *previous = bpf_map_lookup_elem(&before, &key);

		if (!now || !previous || *now == *previous)
			continue;
		*previous = *now;
		incremented |= 1ULL << i;
	}
	/* This counter may have been incremented by earlier packets that skipped this program. */
	if (hf_outcome_counter(o) != HF_COUNT_FORWARDED)
		incremented &= ~(1ULL << HF_COUNT_FORWARDED);
	/* The kernel reports a failed redirect only later, so HF_COUNT_DROP_REDIRECT is about
	 * earlier packets. */
	return incremented & ~(1ULL << HF_COUNT_DROP_REDIRECT);
}

/* Whether the address and port match one endpoint of the filter. `has_ports` is false if the
 * packet's ports are unknown, as in a fragment. */
HF_INLINE bool matches_endpoint(const volatile struct hf_trace_endpoint *endpoint,
				const __u32 address[4], __u8 family, __be16 port, bool has_ports)
{
	if (endpoint->family &&
	    (endpoint->family != family || endpoint->address[0] != address[0] ||
	     endpoint->address[1] != address[1] || endpoint->address[2] != address[2] ||
	     endpoint->address[3] != address[3]))
		return false;
	return !endpoint->port || !has_ports || endpoint->port == port;
}

/* Whether the packet matches the filter in either direction. The direction from VIP to client
 * occurs in this node's own replies, and in the packets that ICMP errors quote. */
HF_INLINE bool matches_filter(const struct hf_packet *p, bool has_ports)
{
	return (matches_endpoint(&filter.client, p->source, p->family, p->source_port, has_ports) &&
		matches_endpoint(&filter.vip, p->destination, p->family, p->destination_port,
				 has_ports)) ||
	       (matches_endpoint(&filter.client, p->destination, p->family, p->destination_port,
				 has_ports) &&
		matches_endpoint(&filter.vip, p->source, p->family, p->source_port, has_ports));
}

/* Parses the frame into *event: the outer destination, and the client's packet inside any tunnel.
 * Returns false if the frame is not IP, or the filter excludes it. */
HF_INLINE bool parse_and_filter(hf_context *ctx, struct hf_trace_event *event, struct hf_outcome o)
{
	struct hf_summary_parser inner = { .is_tunnel =
						   hf_outcome_counter(o) == HF_COUNT_FORWARDED },
				 outer = {};
	bool is_ipv6, has_ports;
	__be16 type = hf_summary_ethertype(ctx, &inner.at);

	if (type != bpf_htons(ETH_P_IP) && type != bpf_htons(ETH_P_IPV6))
		return false;
	is_ipv6 = type == bpf_htons(ETH_P_IPV6);
	outer.at = inner.at;
	if (!hf_summary_parse_ip(ctx, &outer, is_ipv6))
		return false;
	has_ports = hf_summary_parse(ctx, &inner, is_ipv6);
	__builtin_memcpy(event->outer_destination, outer.packet.destination,
			 sizeof(event->outer_destination));
	event->packet = inner.packet;
	event->summary = inner.summary;
	return matches_filter(&inner.packet, has_ports);
}

/* Copies the start of the frame into *event. Linux 6.1's verifier needs two separate comparisons of
 * the length (bpf/other/fragment.h). */
HF_INLINE void copy_head(hf_context *ctx, struct hf_trace_event *event)
{
	__u64 length = event->length;

	event->head_length = 0;
	if (length > HF_TRACE_HEAD)
		length = HF_TRACE_HEAD;
	HF_OPAQUE(length);
	if (length > HF_TRACE_HEAD)
		return;
	HF_OPAQUE(length);
	if (length >= ETH_HLEN && hf_load_bytes(ctx, 0, event->head, length) == 0)
		event->head_length = length;
}

/* Whether the trace omits packets with this outcome. Packets that belong to no service are passed
 * to the kernel, where tcpdump shows them. They are omitted unless the filter names an address,
 * because they may include the SSH session that carries the trace's own output. */
HF_INLINE bool is_outcome_excluded(struct hf_outcome o)
{
	enum xdp_action action = hf_outcome_action(o);

	if (filter.drops_only)
		return action != XDP_DROP && action != XDP_ABORTED;
	return action == XDP_PASS && hf_outcome_counter(o) != HF_COUNT_FORWARDED &&
	       !filter.client.family && !filter.vip.family;
}

HF_INLINE void trace_packet(hf_context *ctx, struct hf_outcome o)
{
	__u64 incremented = find_incremented_counters(o);
	__u64 now = bpf_ktime_get_ns();
	const struct hf_quic_id *id;
	struct hf_trace_event *event;
	__u32 zero = 0;

	/* lbnode has stopped extending the deadline, so end the trace. */
	if (now > deadline_ns) {
		tracing.is_on = false;
		return;
	}
	event = bpf_map_lookup_elem(&scratch, &zero);
	if (!event || is_outcome_excluded(o) || !parse_and_filter(ctx, event, o))
		return;
	event->time = now;
	event->counters = incremented;
	event->outcome = o.bits;
	event->ifindex = hf_ingress_ifindex(ctx);
	event->length = hf_frame_length(ctx);
	copy_head(ctx, event);
	id = bpf_map_lookup_elem(&quic_id, &zero);
	if (id)
		__builtin_memcpy(event->quic_id, id->byte, sizeof(event->quic_id));
	if (bpf_ringbuf_output(&traced, event, sizeof(*event), BPF_RB_NO_WAKEUP))
		__sync_fetch_and_add(&missed, 1);
}

HF_PROGRAM
int holdfast_trace(hf_context *ctx)
{
	const struct hf_packet_meta *meta;
	struct hf_outcome o;
	__u32 zero = 0;

	meta = bpf_map_lookup_elem(&seen, &zero);
	if (!meta)
		return hf_verdict(ctx, XDP_ABORTED);
	o.bits = meta->outcome;
	trace_packet(ctx, o);
	return hf_verdict(ctx, hf_outcome_action(o));
}
