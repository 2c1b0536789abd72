/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * A pin is an entry of the flow table: it binds a flow to a backend. Pins have 8 bytes, and eight
 * of them form a bucket, which is one cache line. For both BPF and user space.
 *
 * Invariant: a pin is one 64-bit word and is only ever replaced whole, by compare-and-swap. So no
 * reader can see one flow's hash with another's backend, whatever two CPUs do to a bucket.
 *
 *      63                                    24 23            8 7    5  4  3     0
 *     +----------------------------------------+---------------+------+---+-------+
 *     |  tag: bits 8..47 of the flow hash      |  backend id   | state| A | idle  |
 *     +----------------------------------------+---------------+------+---+-------+
 *
 * - The flow hash's upper half selects the primary bucket, by a multiplication, so tables may have
 *   any number of pages. They have at least 2^16 buckets, so bucket and tag together hold bits
 *   8..63 of the hash. Two flows share a pin with probability 2^-40 per comparison, and a pin can
 *   be turned back into its flow hash (hf_pin_flow_hash).
 * - If its primary bucket is full, a pin goes to its alternate bucket in the same 4 KiB page, and
 *   gets the flag A (HF_PIN_IN_ALTERNATE). So a look-up reads a second cache line only if the first
 *   one lacks the pin. If both are full, an established pin makes space by moving to its own
 *   alternate bucket. So a table that is two thirds full of established pins has room for nearly
 *   all of them (tests/unit/flows/flow_table_test.c).
 * - The idle count is not a clock. A packet sets it to 0. The daemon, lbnode, sweeps the table
 *   regularly, raises the count step by step, and removes the pin at the end of its state's
 *   timeout. So the fast path reads no clock, and writes a pin only once per step. No pin expires
 *   while lbnode is not running.
 * - As in conntrack, an assured pin belongs to a flow that has proved to be alive, and is evicted
 *   last. In the states that can be assured, the idle count also shows whether the pin is. A pin is
 *   silent if its flow has had no packet for a while. Anyone can forge a SYN and an ACK, so a pin
 *   is assured only once packets have arrived both before and after a sweep:
 *
 *	idle   0  packets have arrived since the last sweep, and before it  assured
 *	       1  new                                                       unassured
 *	    2..7  silent                                                    assured
 *	   8..14  silent since its first sweep; the next packet makes it 0  unassured
 */
#ifndef HF_LBNODE_BPF_PIN_H
#define HF_LBNODE_BPF_PIN_H

#include "lib/packet/base.h"

#define HF_BUCKET_PINS	8
#define HF_PAGE_BUCKETS 64 /* tables have whole pages */
#define HF_BUCKETS_MIN	(1U << 16)
#define HF_BUCKETS_MAX	(1U << 24)

struct hf_bucket {
	__u64 pin[HF_BUCKET_PINS];
} __attribute__((aligned(64)));

/*
 * What lbnode last exported to other nodes from one cell of a bucket: which pin, and when
 * (lbnode/flows/core/sharing.h). The data plane neither reads nor writes it.
 */
struct hf_export_state {
	__u16 fingerprint; /* fingerprint of the exported pin */
	__u16 when;
};

struct hf_bucket_export_state {
	struct hf_export_state cell[HF_BUCKET_PINS];
};

/*
 *           SYN                 packet without SYN                 FIN
 *   (none) -----> EMBRYONIC ------------------> ESTABLISHED ---------------> CLOSING
 *     |                                          ^    ^  |                      |
 *     |  packet of an unknown flow               |    |  | RST                  | SYN:
 *     +-------------> TENTATIVE -----------------+    |  v                      | chosen again,
 *     |                    seen again by the sweeper  RESET --------------------+--> EMBRYONIC
 *     |  datagram                                  other packet
 *     +-------------> UDP_NEW ---------------------> UDP
 *                          seen again by the sweeper
 *
 * TENTATIVE means that the backend is a guess, since this node did not see the SYN. In every TCP
 * state, a FIN leads to CLOSING and a RST to RESET. Each state has a timeout, after which the pin
 * is removed. ESTABLISHED, CLOSING and UDP can be assured. Unassured pins are evicted when new
 * flows need space (flow_table.h).
 *
 * A RST may be forged or stray, so the flow's next packet undoes it.
 */
enum hf_pin_state {
	HF_PIN_NONE = 0,
	HF_PIN_EMBRYONIC,
	HF_PIN_TENTATIVE,
	HF_PIN_ESTABLISHED,
	HF_PIN_CLOSING,
	HF_PIN_UDP_NEW,
	HF_PIN_UDP,
	HF_PIN_RESET,
	HF_PIN_STATES,
};

/* A bit for each state in which a pin can be assured. */
#define HF_ASSURED_STATES (1U << HF_PIN_ESTABLISHED | 1U << HF_PIN_CLOSING | 1U << HF_PIN_UDP)

#define HF_PIN_IN_ALTERNATE 0x10ULL
#define HF_PIN_IDLE_MASK    0x0fULL
/* Idle counts. A new pin starts at 1. A packet resets only higher counts, to 0. So a pin at 0 has
 * been used again after a sweep, which distinguishes a live flow from a single packet of a
 * flood. */
#define HF_PIN_IDLE_NEW	      1
#define HF_PIN_IDLE_SILENT    2
#define HF_PIN_IDLE_UNASSURED 8 /* from this count on, pins in HF_ASSURED_STATES are unassured */
#define HF_PIN_IDLE_EXPIRED   15
#define HF_ASSURED_IDLES      0xfdU /* a bit for each assured idle count: 0, and 2 to 7 */

/* Builds a new pin. */
HF_INLINE __u64 hf_pin(__u64 flow_hash, __u16 backend, enum hf_pin_state state)
{
	return (flow_hash << 16 & 0xffffffffff000000ULL) | (__u64)backend << 8 | (__u64)state << 5 |
	       HF_PIN_IDLE_NEW;
}

HF_INLINE __u64 hf_pin_tag(__u64 pin)
{
	return pin >> 24;
}

HF_INLINE __u16 hf_pin_backend(__u64 pin)
{
	return pin >> 8;
}

HF_INLINE enum hf_pin_state hf_pin_state(__u64 pin)
{
	return pin >> 5 & 7;
}

HF_INLINE __u64 hf_pin_with_backend(__u64 pin, __u16 backend)
{
	return (pin & ~0xffff00ULL) | (__u64)backend << 8;
}

HF_INLINE __u64 hf_pin_with_state(__u64 pin, enum hf_pin_state state)
{
	return (pin & ~0xe0ULL) | (__u64)state << 5;
}

/* Tests the bit for the pin's state and the bit for its idle count. Branch-free, because
 * hf_pin_eviction_cost() must be. */
HF_INLINE bool hf_pin_is_assured(__u64 pin)
{
	return HF_ASSURED_STATES >> hf_pin_state(pin) &
	       HF_ASSURED_IDLES >> (pin & HF_PIN_IDLE_MASK) & 1;
}

/* Returns the pin with an idle count above HF_PIN_IDLE_NEW, so that the flow's next packet changes
 * the pin and can be detected. An assured pin stays assured, and an unassured one unassured. */
HF_INLINE __u64 hf_pin_armed(__u64 pin)
{
	__u64 idle = pin & HF_PIN_IDLE_MASK;

	if (idle > HF_PIN_IDLE_NEW)
		return pin;
	pin &= ~HF_PIN_IDLE_MASK;
	/* In a state that can be assured, HF_PIN_IDLE_SILENT would make a new pin assured. */
	return pin | (idle == HF_PIN_IDLE_NEW && HF_ASSURED_STATES >> hf_pin_state(pin) & 1
			      ? HF_PIN_IDLE_UNASSURED
			      : HF_PIN_IDLE_SILENT);
}

/* Whether no packet has arrived for a while. The idle count HF_PIN_IDLE_UNASSURED does not show
 * that: an unassured pin jumps to it in its first sweep, even if packets have just arrived. */
HF_INLINE bool hf_pin_is_silent(__u64 pin)
{
	return (pin & HF_PIN_IDLE_MASK) >= HF_PIN_IDLE_SILENT &&
	       ((pin & HF_PIN_IDLE_MASK) != HF_PIN_IDLE_UNASSURED ||
		!(HF_ASSURED_STATES >> hf_pin_state(pin) & 1));
}

/* Returns the pin with its idle count raised just enough for hf_pin_is_silent() to be true. */
HF_INLINE __u64 hf_pin_as_silent(__u64 pin)
{
	return hf_pin_armed(pin) + !hf_pin_is_silent(hf_pin_armed(pin));
}

/* Whether the flow has seen a FIN or RST. It has probably ended, so a SYN starts another one. */
HF_INLINE bool hf_pin_is_closed(__u64 pin)
{
	return hf_pin_state(pin) == HF_PIN_CLOSING || hf_pin_state(pin) == HF_PIN_RESET;
}

/* Whether the pin's connection has ended, or never got past its SYN, and has been silent since. A
 * packet that continues a connection then probably belongs to a newer one. An embryonic pin needs
 * one more step of its idle count, since the first step may come at once. */
HF_INLINE bool hf_pin_is_obsolete(__u64 pin)
{
	if (hf_pin_state(pin) == HF_PIN_EMBRYONIC)
		return (pin & HF_PIN_IDLE_MASK) > HF_PIN_IDLE_SILENT;
	return hf_pin_is_closed(pin) && hf_pin_is_silent(pin);
}

/* Whether the pin is too doubtful to follow: it is only a guess, or its backend no longer responds.
 * The node then searches for the flow's backend among backends and other nodes. */
HF_INLINE bool hf_pin_needs_search(__u64 pin, bool is_backend_unresponsive)
{
	return hf_pin_state(pin) == HF_PIN_TENTATIVE || is_backend_unresponsive;
}

/* Whether the pin's connection is closed or idle, so that its client may have reused the ports for
 * a newer one at another node. hf_pin_is_obsolete() is the test for when that is likely. */
HF_INLINE bool hf_pin_may_be_stale(__u64 pin)
{
	return hf_pin_is_closed(pin) ||
	       (hf_pin_is_silent(pin) && hf_pin_state(pin) != HF_PIN_EMBRYONIC);
}

/* Returns the flow's primary bucket in a table of `buckets` buckets. */
HF_INLINE __u32 hf_primary_bucket(__u64 flow_hash, __u32 buckets)
{
	__u64 product = (flow_hash >> 32) * buckets;

	HF_OPAQUE(product); /* without this barrier, the verifier checks 3 % more instructions */
	return product >> 32;
}

/* Returns the other bucket of a pin. The XOR distance is odd and below 64, so both buckets are in
 * the same page of 64 buckets, and each is the other's alternate. */
HF_INLINE __u32 hf_alternate_bucket(__u32 primary, __u64 tag)
{
	return primary ^ ((tag & (HF_PAGE_BUCKETS - 1)) | 1);
}

/* Returns the upper half of the lowest flow hash that has this primary bucket. */
HF_INLINE __u64 hf_bucket_first_hash(__u32 index, __u32 buckets)
{
	return (((__u64)index << 32) + buckets - 1) / buckets;
}

/* Reconstructs the flow hash of a pin in bucket `index`, except its lowest 8 bits, which are 0. The
 * tag has bits 8 to 47. The rest follows from the bucket: at most 2^16 consecutive values of the
 * hash's upper half share a primary bucket, and only one of them ends in the tag's top 16 bits. */
HF_INLINE __u64 hf_pin_flow_hash(__u64 pin, __u32 index, __u32 buckets)
{
	__u64 tag = hf_pin_tag(pin);
	__u32 primary = pin & HF_PIN_IN_ALTERNATE ? hf_alternate_bucket(index, tag) : index;
	__u64 first = hf_bucket_first_hash(primary, buckets);
	__u64 upper = first + (((tag >> 24) - first) & 0xffff);

	return upper << 32 | (tag & 0xffffff) << 8;
}

/* Returns the pin as it must be after a packet of its flow: with its new state, and its idle count
 * reset. A SYN changes no state, since it may be forged. */
HF_INLINE __u64 hf_pin_after_packet(__u64 pin, __u8 tcp_flags)
{
	enum hf_pin_state state = hf_pin_state(pin);

	if (tcp_flags & HF_TCP_RST)
		pin = hf_pin_with_state(pin, HF_PIN_RESET);
	else if (tcp_flags & HF_TCP_FIN)
		pin = hf_pin_with_state(pin, HF_PIN_CLOSING);
	else if ((state == HF_PIN_EMBRYONIC || state == HF_PIN_RESET) && !(tcp_flags & HF_TCP_SYN))
		pin = hf_pin_with_state(pin, HF_PIN_ESTABLISHED);
	/* No sweep has raised the idle count, so it stays. */
	if (HF_LIKELY((pin & HF_PIN_IDLE_MASK) <= HF_PIN_IDLE_NEW))
		return pin;
	/* A packet after a sweep proves the flow alive (count 0), unless it also changes the state.
	 * The pin then starts again as new: whoever forges a SYN can also forge an ACK a minute
	 * later. */
	return (pin & ~HF_PIN_IDLE_MASK) | (hf_pin_state(pin) == state ? 0 : HF_PIN_IDLE_NEW);
}

HF_INLINE __u64 hf_pin_read(const __u64 *cell)
{
	return *(const volatile __u64 *)cell;
}

/* Compare-and-swap. Returns false if the cell no longer holds `old`. */
HF_INLINE bool hf_pin_swap(__u64 *cell, __u64 old, __u64 new)
{
	return __sync_val_compare_and_swap(cell, old, new) == old;
}

#endif
