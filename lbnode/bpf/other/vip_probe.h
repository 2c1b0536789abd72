/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* Recognises VIP probes, and reports them to the daemon, lbnode. A VIP probe is a test packet that
 * a node sends to a VIP by way of a router, to find out whether the VIP's traffic reaches a node.
 * Its whole TCP or UDP payload is a struct hf_vip_probe. */
#ifndef HF_LBNODE_BPF_VIP_PROBE_H
#define HF_LBNODE_BPF_VIP_PROBE_H

#include "lbnode/bpf/hot/classify.h"
#include "lbnode/bpf/other/vip_probe_types.h"

/* Not static, so that the verifier checks it only once. */
__attribute__((noinline)) int hf_apply_change_hint(__u32 bits)
{
	const __u64 until = hf_coarse_us() + HF_HINT_US;

	/* Without a branch, for which the verifier would check 2^32 paths. */
	for (__u32 i = 0; i < HF_HINT_BITS; i++) {
		__u64 is_named = bits >> i & 1;

		HF_OPAQUE(is_named);
		hint_until_us[i] += is_named * (until - hint_until_us[i]);
	}
	return 0;
}

/* The caller has found that the current packet's source port is one of those that probes use. If
 * the packet is a valid probe, gives it to lbnode and returns true. Not static, so that the
 * verifier checks it only once. */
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
	/* The flow hash has a secret key, so only nodes can make this tag. */
	if (probe.tag != (__u32)hf_packet_flow_hash(p))
		return false;
	if (probe.kind == HF_VIP_PROBE_HINT)
		hf_apply_change_hint(probe.session);
	else /* the ring `claims` carries probes as well as reports from backends */
		bpf_ringbuf_output(&claims, &probe, sizeof(probe), 0);
	return true;
}

#endif
