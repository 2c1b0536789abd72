/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Reads the MPTCP options (RFC 8684) of clients, for BPF and C alike. A connection has subflows,
 * each a TCP connection of its own, and a token that identifies it: the first 32 bits of the
 * SHA-256 of its server's key.
 *
 *	 0    1              2     3         4                    8           12                 20
 *	| 30 | 20, 22 or 24 | 0 1 | flags   | client's key                   | server's key     |
 *... | 30 | 12           | 1 . | address | token              | nonce     |
 *
 * - MP_CAPABLE (section 3.1): the client's first packets after the SYN-ACK repeat both keys. So a
 *   node learns the token without any packet of the server's.
 * - MP_JOIN (section 3.2), in the SYN of another subflow.
 */
#ifndef HF_PACKET_MPTCP_H
#define HF_PACKET_MPTCP_H

#include "lib/packet/sha256.h"
#include "lib/packet/tcp_options.h"

enum hf_mptcp {
	HF_MPTCP_NOTHING,
	HF_MPTCP_HAS_KEYS, /* the connection has begun, and *token identifies it */
	HF_MPTCP_JOINS,	   /* another subflow of the connection with this token */
};

HF_INLINE __u32 hf_mptcp_word(const struct hf_tcp_options *o, __u32 at)
{
	const __u8 *byte = &o->byte[at];

	return (__u32)byte[0] << 24 | byte[1] << 16 | byte[2] << 8 | byte[3];
}

/* Reads a client's options. `is_syn`: they are a SYN's. Sets *token, in host order, unless the
 * result is HF_MPTCP_NOTHING. */
HF_INLINE enum hf_mptcp hf_mptcp_read(const struct hf_tcp_options *o, bool is_syn, __u32 *token)
{
	__u32 at = hf_find_tcp_option(o, HF_TCP_OPTION_MPTCP);
	__u8 length, subtype;

	if (at >= HF_TCP_OPTIONS_MAX)
		return HF_MPTCP_NOTHING;
	length = o->byte[at + 1];
	subtype = o->byte[at + 2];
	if (is_syn && subtype >> 4 == 1 && length == 12) {
		*token = hf_mptcp_word(o, at + 4);
		return HF_MPTCP_JOINS;
	}
	if (is_syn || subtype != 1 || (length != 20 && length != 22 && length != 24))
		return HF_MPTCP_NOTHING;
	*token = hf_sha256_of_two(hf_mptcp_word(o, at + 12), hf_mptcp_word(o, at + 16));
	return HF_MPTCP_HAS_KEYS;
}

#endif
