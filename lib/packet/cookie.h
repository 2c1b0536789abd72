/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Cookies: the id of a connection's backend in TCP's timestamps (RFC 7323), for BPF and C alike.
 *
 * A backend adds a constant to each timestamp that it sends to a client (TSval), and subtracts it
 * from each that the client echoes (TSecr). So both ends see ordinary clocks. The constant is
 *
 *	 31        32 - bits               0
 *	| id        | 0                     | + base + hash
 *
 * - base: the difference between the time of day and the host's clock, which counts milliseconds
 *   since it was started;
 * - hash: of the connection's addresses and ports, with a key that nodes and backends share. So
 *   nobody else can read the id, or the time (RFC 7323 section 7.1 wants that).
 *
 * A node subtracts the hash and its own time of day from an echo. What remains is the id, less the
 * echo's age: the time since the client last received a packet from its backend. This works for
 * ages up to seven eighths of 2^(32 - bits) ms, and for clocks that differ by up to one eighth. An
 * older echo is read as another id.
 *
 * The idea is from Cheetah (NSDI 2020), where the id replaces a part of the timestamp.
 */
#ifndef HF_PACKET_COOKIE_H
#define HF_PACKET_COOKIE_H

#include "lib/packet/flow_hash.h"
#include "lib/packet/tcp_options.h"

#define HF_COOKIE_BITS_MIN 1
/* With 16 bits for the backend's id, an echoed timestamp can be decoded for only 57 s. */
#define HF_COOKIE_BITS_MAX 16

/* The layout of TCP's timestamp option: kind, length, TSval, TSecr. */
#define HF_TIMESTAMPS_BYTES 10
#define HF_TSVAL_OFFSET	    2
#define HF_TSECR_OFFSET	    6

/* Returns the keyed hash that hides the backend's id in a connection's TCP timestamps. `p` is a
 * packet from the client. */
HF_INLINE __u32 hf_cookie_hash(const struct hf_packet *p, struct hf_sip_key key)
{
	return hf_flow_hash(p, key);
}

/* Returns what a backend adds to its TCP timestamps to encode its id: the id in the top `bits`
 * bits. */
HF_INLINE __u32 hf_cookie_id_offset(__u32 id, __u32 bits)
{
	return id << (32 - bits);
}

/* Returns the backend's id from a timestamp that a client has echoed. `rest` is that timestamp
 * minus the connection's hash and the time of day in ms. That leaves the id in the top bits, minus
 * the timestamp's age. So `rest` is rounded up, by 7/8 of the span that one id covers (`ages`). */
HF_INLINE __u32 hf_cookie_id(__u32 rest, __u32 bits)
{
	__u32 ages = 1U << (32 - bits);

	return (rest + ages - ages / 8) >> (32 - bits);
}

/* Reads a field of TCP's timestamp option; `field_offset` is HF_TSVAL_OFFSET or HF_TSECR_OFFSET.
 * Returns the field's offset in the options, or 0 if there is no such option. */
HF_INLINE __u32 hf_read_timestamp(const struct hf_tcp_options *options, __u32 field_offset,
				  __u32 *timestamp)
{
	__u32 at = hf_find_tcp_option(options, HF_TCP_OPTION_TIMESTAMPS);
	const __u8 *byte;

	if (at > HF_TCP_OPTIONS_MAX - HF_TIMESTAMPS_BYTES ||
	    options->byte[at + 1] != HF_TIMESTAMPS_BYTES)
		return 0;
	byte = &options->byte[at + field_offset];
	*timestamp = (__u32)byte[0] << 24 | byte[1] << 16 | byte[2] << 8 | byte[3];
	return at + field_offset;
}

#endif
