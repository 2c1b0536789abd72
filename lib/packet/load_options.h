/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* Copies a packet's TCP options. */
#ifndef HF_PACKET_LOAD_OPTIONS_H
#define HF_PACKET_LOAD_OPTIONS_H

#include "lib/packet/hook.h"
#include "lib/packet/tcp_options.h"

/* Copies the TCP options into `options`, and returns false if the packet has none. HF_OPAQUE()
 * keeps the compiler from merging the two comparisons of the length, which the verifier of Linux
 * 6.1 could not follow. */
HF_INLINE bool hf_load_tcp_options(hf_context *ctx, const struct hf_packet *p,
				   struct hf_tcp_options *options)
{
	const struct tcphdr *tcp = hf_bytes_at(hf_l4_header(p, (void *)(long)ctx->data),
					       sizeof(*tcp), (void *)(long)ctx->data_end);
	__u64 length;

	if (!tcp)
		return false;
	length = tcp->doff * 4 - sizeof(*tcp);
	HF_OPAQUE(length);
	if (length > HF_TCP_OPTIONS_MAX)
		return false;
	HF_OPAQUE(length);
	return length >= 4 &&
	       hf_load_bytes(ctx, p->l2_length + p->l4_offset + sizeof(*tcp), options, length) == 0;
}

#endif
