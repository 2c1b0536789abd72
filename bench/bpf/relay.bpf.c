// SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only
/*
 * Stands between a client and two backends for bench/tcp, which gives them these addresses and
 * interface numbers. Frames reach both backends as from a network card: those for the VIP in a
 * node's tunnel, and the others as they are.
 */
#include <linux/bpf.h>
#include <bpf/bpf_helpers.h>

#include "lib/packet/returns.h"
#include "lib/packet/tunnel.h"

#define VIP	  0xcb00710a /* 203.0.113.10 */
#define NODE	  0xc6336411 /* 198.51.100.17 */
#define BACKEND	  0xc0000265 /* 192.0.2.101 */
#define TO_PLAIN  101
#define TO_TUNNEL 102

SEC("xdp")
int relay(struct xdp_md *ctx)
{
	struct hf_outer_header outer = { .source = { bpf_htonl(NODE) },
					 .destination = { bpf_htonl(BACKEND) },
					 .protocol = IPPROTO_IPIP,
					 .ttl = HF_RETURN_TTL };
	void *data = (void *)(long)ctx->data, *end = (void *)(long)ctx->data_end;
	struct hf_packet p;

	if (hf_parse(data, end, &p) != HF_PARSED_FLOW)
		return XDP_PASS;
	if (p.destination[0] != bpf_htonl(VIP))
		return bpf_redirect(TO_PLAIN, 0);
	if (bpf_xdp_adjust_head(ctx, -(int)sizeof(struct iphdr)))
		return XDP_DROP;
	data = (void *)(long)ctx->data;
	if (data + ETH_HLEN + 2 * sizeof(struct iphdr) > (void *)(long)ctx->data_end)
		return XDP_DROP;
	__builtin_memcpy(data, data + sizeof(struct iphdr), ETH_HLEN);
	hf_write_ipv4(data + ETH_HLEN, &outer, p.length + sizeof(struct iphdr));
	return bpf_redirect(TO_TUNNEL, 0);
}

char LICENSE[] SEC("license") = "Dual BSD/GPL";
