/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* Reports TCP segments to lbnode, which needs them to reset both ends of connections
 * (resets/core/resets.h). */
#ifndef HF_LBNODE_BPF_SEGMENT_REPORT_H
#define HF_LBNODE_BPF_SEGMENT_REPORT_H

#include "lbnode/bpf/maps/rate_limit.h"
#include "lbnode/bpf/other/segment_report_types.h"

HF_INLINE bool hf_wants_reports(const struct hf_service *service, enum hf_report_kind kind)
{
	return wanted_reports[service->pool & (HF_MAX_POOLS - 1)] & kind;
}

/* Reports the current packet, which must be whole, if it is TCP. `backend` is where it goes. Not
 * static, so that the verifier checks it only once. */
__attribute__((noinline)) int hf_report_segment(hf_context *ctx, __u16 pool, __u16 backend,
						bool is_in_doubt)
{
	const struct hf_packet_meta *meta = hf_current_packet();
	struct hf_segment_report *report;
	const struct tcphdr *tcp;

	if (!meta || meta->packet.protocol != IPPROTO_TCP)
		return 0;
	tcp = hf_bytes_at(hf_l4_header(&meta->packet, (void *)(long)ctx->data), sizeof(*tcp),
			  (void *)(long)ctx->data_end);
	if (!tcp ||
	    hf_exceeds_rate(&reports_until[tcp->syn], HF_LIMIT_REPORTS_US, HF_LIMIT_REPORTS_BURST))
		return 0;
	report = bpf_ringbuf_reserve(&questions, sizeof(*report), 0);
	if (!report)
		return 0;
	report->conn = hf_tuple_of(&meta->packet, pool);
	report->seq = tcp->seq;
	report->ack = tcp->ack_seq;
	report->backend = backend;
	report->tcp_flags = meta->packet.tcp_flags;
	report->is_in_doubt = is_in_doubt;
	bpf_ringbuf_submit(report, 0);
	return 0;
}

#endif
