/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Queues claims. A claim is a backend's message to a node that it has a connection. A node that
 * does not know a packet's flow requests a claim in the packet's tunnel header
 * (lib/packet/envelope.h). An XDP program can't send a second packet, and the packet itself goes to
 * the host. So the agent (lbhost's daemon) sends the claim.
 *
 * One claim for each packet would be too many, because more packets arrive before the node has
 * received the first claim. So each cell of the map `claimed` allows one claim per 268 ms, which
 * also limits how many this host sends. If flows share a cell, one is claimed now, and the others
 * when their next packets arrive.
 */
#ifndef HF_LBHOST_BPF_CLAIM_H
#define HF_LBHOST_BPF_CLAIM_H

#include "lbhost/bpf/decapsulate.h"
#include "lib/packet/envelope.h"

#define HF_CLAIM_INTERVAL_NS (1ULL << 28)

/* Whether a claim may be sent now, and if so, records the time. `token`, from the node's request,
 * selects a cell of the rate limit map `claimed`; each cell allows one claim per
 * HF_CLAIM_INTERVAL_NS. */
HF_INLINE bool hf_may_claim(const __u32 token[2])
{
	__u32 key = token[0] & (HF_HOST_CLAIM_CELLS - 1);
	__u64 *last = bpf_map_lookup_elem(&claimed, &key), now = bpf_ktime_get_ns();

	/* The check and the update are not atomic. Two CPUs may both pass and send a claim each,
	 * which does no harm. */
	if (!last ||
	    (*(volatile __u64 *)last && now - *(volatile __u64 *)last < HF_CLAIM_INTERVAL_NS))
		return false;
	*(volatile __u64 *)last = now;
	return true;
}

/* Returns this CPU's scratch space for a claim: the message that tells a node that this host has
 * the current packet's connection. */
HF_INLINE struct hf_host_claim *hf_current_claim(void)
{
	__u32 zero = 0;

	return bpf_map_lookup_elem(&scratch, &zero);
}

/* Passes the claim ("this host has the connection") to lbhost's daemon, which sends it to the node.
 * Drops the claim if it exceeds the rate limit. */
HF_INLINE void hf_enqueue_claim(struct hf_host_claim *claim)
{
	if (hf_may_claim(claim->token) &&
	    bpf_ringbuf_output(&claims, claim, sizeof(*claim), 0) == 0)
		hf_count(HF_HOST_CLAIMS);
}

#endif
