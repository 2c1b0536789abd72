/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* Gives probes for VIPs to lbnode. */
#ifndef HF_LBNODE_BPF_VIP_PROBE_H
#define HF_LBNODE_BPF_VIP_PROBE_H

#include "lbnode/bpf/hot/classify.h"
#include "lbnode/bpf/other/vip_probe_types.h"

/* Whether the current packet, from a port of probes, is one. Not static: it is verified once. */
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
