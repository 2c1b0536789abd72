/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* Recognises VIP probes, the test packets that nodes send to a VIP by way of a router, and reports
 * them to lbnode. */
#ifndef HF_LBNODE_BPF_VIP_PROBE_H
#define HF_LBNODE_BPF_VIP_PROBE_H

#include "lbnode/bpf/hot/classify.h"
#include "lbnode/bpf/other/vip_probe_types.h"

/* If the current packet, which comes from a probe port, is a valid probe, gives it to lbnode and
 * returns true. Not static, so that the verifier checks it only once. */
__attribute__((noinline)) int hf_report_vip_probe(hf_context *ctx)
{
	const struct hf_packet_meta *meta = hf_current_packet();
	const struct hf_packet *p;
	struct hf_vip_probe probe;
	const void *payload;
	__u32 offset;

	if (!meta)
		return false;
	p = &meta->packet;
	offset = p->l4_offset +
		 (p->protocol == IPPROTO_TCP ? sizeof(struct tcphdr) : sizeof(struct udphdr));
	if (p->length != offset + sizeof(probe))
		return false;
	payload = hf_bytes_at(hf_bounded_offset(hf_l3_header(p, (void *)(long)ctx->data), offset),
			      sizeof(probe), (void *)(long)ctx->data_end);
	if (!payload)
		return false;
	probe = *(const struct hf_vip_probe *)payload;
	if (probe.tag != (__u32)hf_packet_flow_hash(p))
		return false;
	bpf_ringbuf_output(&claims, &probe, sizeof(probe), 0);
	return true;
}

#endif
