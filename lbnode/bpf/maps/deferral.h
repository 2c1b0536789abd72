/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * The state for deferred pins, for both BPF and user space.
 *
 * With many UDP flows, each datagram waits for its pin to come from memory. But most pins only
 * repeat their slot's choice. So the hot path sends such a datagram to the choice at once, and
 * queues the work on its pin (hot/deferred.h). The cache misses of a whole queue then overlap.
 *
 * No backend returns a datagram, so unlike in pin_ranges.h, no mark may be lost. The invariant is
 * that in an unmarked range of flow hashes, for all services of hf_can_defer_pins():
 *
 * - each pin has the choice of its flow's slot, and
 * - no slot has a flag, so a flow without a pin would get the choice, too.
 *
 * Whoever writes another pin or a flag marks the range. Marks expire unless the sweeper finds their
 * reason again (forwarding/pools_deferral.c).
 */
#ifndef HF_LBNODE_BPF_MAPS_DEFERRAL_H
#define HF_LBNODE_BPF_MAPS_DEFERRAL_H

#include "lbnode/bpf/maps/pin_ranges.h"
#include "lib/packet/parse.h"

/* A mark lasts for the rest of the sweeper's cycle and two whole ones, since a cycle can miss a pin
 * that moves to its other bucket. */
#define HF_MARK_CYCLES 3

/* An entry is in use once both words are not 0, so its writer needs no memory barrier. */
struct hf_queued_pin {
	__u64 flow_hash;
	__u64 ids; /* service << 16 | backend */
};

#define HF_PIN_QUEUE_SIZE 16

/* One CPU's queue. Only that CPU adds entries and writes `count`. Any CPU that has the lock may
 * apply and clear entries. The next lbnode takes the queues over, with the flow table. */
struct hf_pin_queue {
	__u32 count;
	__u32 is_locked;
	struct hf_queued_pin entry[HF_PIN_QUEUE_SIZE];
};

/* Whether the service has UDP flows whose slot follows from their pin, and decides their backend.
 */
HF_INLINE bool hf_can_defer_pins(const struct hf_service *service)
{
	return service->protocol == IPPROTO_UDP && !service->client_bits &&
	       !service->is_stateless && !service->is_draining && !service->has_server_ids;
}

/* Writes only if needed, since a write takes the cache line away from all other CPUs. */
HF_INLINE void hf_deferral_mark(struct hf_deferral *deferral, __u16 range)
{
	if (deferral->mark[range] != HF_MARK_CYCLES)
		deferral->mark[range] = HF_MARK_CYCLES;
}

#ifndef __bpf__
static inline void hf_deferral_mark_all(struct hf_deferral *deferral)
{
	__builtin_memset(deferral->mark, HF_MARK_CYCLES, sizeof(deferral->mark));
}
#endif

#endif
