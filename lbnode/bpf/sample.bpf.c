// SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only
/*
 * Samples forwarded packets for `lbctl clients`. This program is loaded only on request. The data
 * plane tail-calls it after it has handled a packet, through the entry that otherwise leads to the
 * packet tracer (dataplane/tap.h). Samples go into a ring, which the daemon, lbnode, reads.
 *
 * The fuller the ring, the fewer packets are sampled: one in `weight`, at random. Each sample
 * carries its weight, so sums of weights are unbiased estimates. Light traffic is counted exactly,
 * and a flood neither fills the ring nor keeps lbnode busy.
 */
#include "lbnode/bpf/maps/counters.h"
#include "lbnode/bpf/hook/verdict.h"
#include "lbnode/bpf/hot/outcome.h"
#include "lbnode/bpf/maps/packet_meta.h"
#include "lbnode/bpf/sample_types.h"
#include "lbnode/bpf/maps/types.h"
#include <bpf/bpf_helpers.h>

#define RING_BYTES   (1 << 22)
#define RECORD_BYTES (sizeof(struct hf_sample) + BPF_RINGBUF_HDR_SZ)
/* While HF_SAMPLES_EXACT or more samples are queued, the weight doubles with each further
 * SAMPLES_PER_DOUBLING of them. */
#define SAMPLES_PER_DOUBLING 512
#define SHIFT_MAX	     31

_Static_assert((HF_SAMPLES_EXACT + SHIFT_MAX * SAMPLES_PER_DOUBLING) * RECORD_BYTES < RING_BYTES,
	       "the ring has room for all weights");

char LICENSE[] SEC("license") = "Dual BSD/GPL";

/* When sampling ends, in ns of CLOCK_MONOTONIC. lbnode extends this for as long as it samples. */
__u64 deadline_ns;

/* How often lbnode has started to read the ring. Each sample carries this number. */
__u16 current_round;

/* This variable and the next two maps are shared with the data plane. It calls this program only
 * while tracing.is_on is set. `counters` has its packet counters, and `seen` has the metadata of
 * the current packet. */
struct hf_trace_gate tracing SEC(".data.trace");

HF_MAP(PERCPU_ARRAY, __u64, HF_COUNTER_END) counters SEC(".maps");

HF_MAP(PERCPU_ARRAY, struct hf_packet_meta, 1) seen SEC(".maps");

/* A copy of `counters` as they were after the previous packet. Only HF_COUNT_FLOWS_NEW is kept up
 * to date. */
HF_MAP(PERCPU_ARRAY, __u64, HF_COUNTER_END) before SEC(".maps");

/* Whether this program has run on this CPU. */
HF_MAP(PERCPU_ARRAY, bool, 1) has_run SEC(".maps");

/* One element: the packet tracer, which runs after this program if an operator is tracing, too. */
HF_MAP(PROG_ARRAY, __u32, 1) next SEC(".maps");

HF_RING(RING_BYTES) samples SEC(".maps");

/* Whether the current packet has incremented the counter of new flows. Updates the copy in
 * `before`. */
HF_INLINE bool has_counted_new_flow(void)
{
	const __u32 key = HF_COUNT_FLOWS_NEW;
	const __u64 *current = bpf_map_lookup_elem(&counters, &key);
	__u64 *previous = bpf_map_lookup_elem(&before, &key);

	if (!current || !previous || *current == *previous)
		return false;
	*previous = *current;
	return true;
}

/* Whether a backend has sent the packet back. Such a packet has been forwarded before, and must not
 * be sampled twice. The data plane writes no metadata for most packets, so this function clears the
 * flag for the next packet. On a CPU's first run, the flag may be stale, and is ignored. */
HF_INLINE bool test_and_clear_returned(struct hf_packet_meta *meta)
{
	const __u32 zero = 0;
	bool *has_run_before = bpf_map_lookup_elem(&has_run, &zero);
	bool was_returned;

	if (!has_run_before)
		return false;
	was_returned = *has_run_before && meta->was_returned;
	*has_run_before = true;
	meta->was_returned = false;
	return was_returned;
}

/* Returns the current sampling weight, a power of two that grows with the ring's backlog. */
HF_INLINE __u32 current_weight(void)
{
	const __u64 queued = bpf_ringbuf_query(&samples, BPF_RB_AVAIL_DATA) / RECORD_BYTES;
	const __u64 shift = queued < HF_SAMPLES_EXACT
				    ? 0
				    : (queued - HF_SAMPLES_EXACT) / SAMPLES_PER_DOUBLING + 1;

	return 1U << (shift < SHIFT_MAX ? shift : SHIFT_MAX);
}

/* Copies the start of the frame into the sample, and returns the number of bytes copied. Linux
 * 6.1's verifier needs two separate comparisons of the length. */
HF_INLINE __u8 copy_head(hf_context *ctx, struct hf_sample *sample)
{
	__u64 length = hf_frame_length(ctx);

	if (length > HF_SAMPLE_HEAD)
		length = HF_SAMPLE_HEAD;
	HF_OPAQUE(length);
	if (length > HF_SAMPLE_HEAD)
		return 0;
	HF_OPAQUE(length);
	return length >= ETH_HLEN && hf_load_bytes(ctx, 0, sample->head, length) == 0 ? length : 0;
}

HF_INLINE void sample_packet(hf_context *ctx, bool is_new_flow)
{
	const __u32 weight = current_weight();
	struct hf_sample *sample;

	/* Sample one packet in `weight`, which is a power of two. */
	if (bpf_get_prandom_u32() & (weight - 1))
		return;
	/* lbnode has stopped extending the deadline, so end the sampling. */
	if (bpf_ktime_get_ns() > deadline_ns) {
		tracing.is_on = false;
		return;
	}
	sample = bpf_ringbuf_reserve(&samples, sizeof(*sample), 0);
	if (!sample)
		return;
	sample->weight = weight;
	sample->round = current_round;
	sample->is_new_flow = is_new_flow;
	sample->length = copy_head(ctx, sample);
	bpf_ringbuf_submit(sample, BPF_RB_NO_WAKEUP);
}

HF_PROGRAM
int holdfast_sample(hf_context *ctx)
{
	const bool is_new_flow = has_counted_new_flow();
	const __u32 zero = 0;
	struct hf_packet_meta *meta = bpf_map_lookup_elem(&seen, &zero);
	struct hf_outcome o;

	if (!meta)
		return hf_verdict(ctx, XDP_ABORTED);
	o.bits = meta->outcome;
	if (!test_and_clear_returned(meta) && hf_outcome_counter(o) == HF_COUNT_FORWARDED)
		sample_packet(ctx, is_new_flow);
	bpf_tail_call_static(ctx, &next, 0);
	return hf_verdict(ctx, hf_outcome_action(o));
}
