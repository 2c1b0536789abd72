/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* TCP's options (RFC 9293 section 3.1), for BPF and C alike. */
#ifndef HF_PACKET_TCP_OPTIONS_H
#define HF_PACKET_TCP_OPTIONS_H

#include "lib/packet/parse.h"

#define HF_TCP_OPTIONS_MAX 40

enum hf_tcp_option {
	HF_TCP_OPTION_END = 0,
	HF_TCP_OPTION_NOP = 1,
	HF_TCP_OPTION_MSS = 2,
	HF_TCP_OPTION_TIMESTAMPS = 8,
	HF_TCP_OPTION_MPTCP = 30,
};

/* A copy of a packet's TCP options, padded with zeros, so that reading a truncated option stays
 * within the buffer. */
struct hf_tcp_options {
	__u8 byte[64];
};

/* Returns the offset of the first option of this kind, or HF_TCP_OPTIONS_MAX if there is none. In
 * BPF it is a global function, so that the verifier checks it only once. */
#ifdef __bpf__
__attribute__((noinline))
#else
static inline
#endif
__u32 hf_find_tcp_option(const struct hf_tcp_options *o, __u32 kind)
{
	__u32 at = 0;

	if (!o)
		return HF_TCP_OPTIONS_MAX;
	for (int i = 0; i < HF_TCP_OPTIONS_MAX && at < HF_TCP_OPTIONS_MAX; i++) {
		__u8 found = o->byte[at], length = o->byte[at + 1];

		if (found == kind)
			return at;
		if (found == HF_TCP_OPTION_END || (found != HF_TCP_OPTION_NOP && length < 2))
			break;
		at = hf_hide_from_verifier(at + (found == HF_TCP_OPTION_NOP ? 1 : length));
	}
	return HF_TCP_OPTIONS_MAX;
}

#endif
