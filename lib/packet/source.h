/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* Which addresses a packet may come from. */
#ifndef HF_PACKET_SOURCE_H
#define HF_PACKET_SOURCE_H

#include "lib/packet/parse.h"

/* Whether this can be the address of a host beyond the link. It is not loopback, "this network"
 * (0/8), multicast or above, link-local, or an IPv4 address in an IPv6 one (RFC 1122 section
 * 3.2.1.3, RFC 3927 section 2.7, RFC 4291 section 2.5). */
HF_INLINE bool hf_is_host_address(const __u32 address[4], __u8 family)
{
	__u8 first = address[0]; /* the first byte, since the word is little-endian */

	if (family == 4)
		return first != 0 && first != 127 && first < 224 &&
		       (address[0] & bpf_htonl(0xffff0000)) != bpf_htonl(0xa9fe0000);
	if (first == 0xff || (address[0] & bpf_htonl(0xffc00000)) == bpf_htonl(0xfe800000))
		return false;
	return address[0] || address[1] || (address[2] != 0 && address[2] != bpf_htonl(0xffff));
}

#endif
