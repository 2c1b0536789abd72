/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * If a node does not know the backend of a TCP packet, it tries backends one by one. Each returns
 * the packet if it has no socket for it (lib/packet/returns.h). This file defines their order:
 * hf_tries_fill() builds it, and hf_tries_next() steps through it.
 *
 * First comes the backend of the flow's pin (flow table entry). Then come those of its slot in the
 * Maglev table: the home, which has the slot's unpinned connections, and the choice
 * (slot->backend), which gets new ones.
 *
 * The node stores nothing between tries. It builds the order again, and continues after the sender
 * of the returned packet. So nothing that the data plane does to a pin may change the order.
 */
#ifndef HF_LBNODE_BPF_TRIES_H
#define HF_LBNODE_BPF_TRIES_H

#include "lbnode/bpf/maps/pin.h"
#include "lbnode/bpf/maps/types.h"

/* The positions in the order of tries. */
enum hf_try {
	HF_TRY_PINNED, /* the pin's backend, unless the pin is tentative (a guess) */
	/* The backend whose ID is encoded in the packet's TCP timestamps. */
	HF_TRY_COOKIE,
	HF_TRY_SLOT_FIRST,  /* the slot's home, or its choice if the home is down */
	HF_TRY_SLOT_SECOND, /* the other one of the slot's home and choice */
	HF_TRY_PREVIOUS_HOME,
	HF_TRY_PREVIOUS_CHOICE, /* the slot's choice before the last change */
	/* HF_UNRECONCILED_MAX positions for backends that have not reported all their connections
	 * to this node. */
	HF_TRY_UNRECONCILED,
	/* The backend of a tentative pin. It comes last, because a try may create or remove such a
	 * pin. */
	HF_TRY_TENTATIVE = HF_TRY_UNRECONCILED + HF_UNRECONCILED_MAX,
};

#define HF_TRIES (HF_TRY_TENTATIVE + 1)

/* The backends to try, indexed by enum hf_try. */
struct hf_tries {
	/* The hash of the backend's address, which several backends may share. 0: there is no such
	 * backend, or it returns no packets. */
	__u32 host[HF_TRIES];
	__u16 backend[HF_TRIES];
};

/* Backends that may have a flow, besides those of its pin and slot; HF_NO_BACKEND: none. */
struct hf_extra_candidates {
	__u16 cookie_backend; /* the backend that the packet's TCP timestamps identify */
	/* The flow's home before its service got another Maglev table. If there is none: the
	 * backend to which new flows were diverted while the slot's choice was failing its
	 * clients. */
	__u16 previous_home;
	/* Backends that have not reported all their connections to this node. */
	struct hf_unreconciled_backends unreconciled;
};

/* Fills t->backend in the order of tries; the caller fills t->host. `pin` is the flow's pin, or 0.
 * A home that is down is tried after the choice, since it may be dead, and would then never return
 * the packet. */
HF_INLINE void hf_tries_fill(struct hf_tries *t, __u64 pin, const struct hf_slot *slot,
			     const struct hf_extra_candidates *extra, bool home_is_down)
{
	t->backend[HF_TRY_PINNED] =
		hf_pin_state(pin) == HF_PIN_TENTATIVE ? HF_NO_BACKEND : hf_pin_backend(pin);
	t->backend[HF_TRY_COOKIE] = extra->cookie_backend;
	t->backend[HF_TRY_SLOT_FIRST] = home_is_down ? slot->backend : slot->home;
	t->backend[HF_TRY_SLOT_SECOND] = home_is_down ? slot->home : slot->backend;
	t->backend[HF_TRY_PREVIOUS_HOME] = extra->previous_home;
	t->backend[HF_TRY_PREVIOUS_CHOICE] = slot->previous;
	for (int i = 0; i < HF_UNRECONCILED_MAX; i++)
		t->backend[HF_TRY_UNRECONCILED + i] = extra->unreconciled.backend[i];
	t->backend[HF_TRY_TENTATIVE] = hf_pin_backend(pin);
}

/*
 * Whether to try no backend at all, because the slot's home has stopped returning packets. Other
 * backends may be about to stop, too, and would then reset the connection.
 */
HF_INLINE bool hf_tries_are_risky(const struct hf_tries *t, __u64 pin, const struct hf_slot *slot)
{
	/* This applies only if everything points to the home: the pin, the slot's choice, and the
	 * lack of a cookie or previous home to try. After a recent change of the slot, an unpinned
	 * flow may be elsewhere, too young for anyone to have reported it. */
	return (pin ? hf_pin_backend(pin) == slot->home
		    : !(slot->flags & HF_SLOT_RECENTLY_CHANGED)) &&
	       slot->home && slot->home == slot->backend && !t->host[HF_TRY_SLOT_FIRST] &&
	       !t->host[HF_TRY_COOKIE] && !t->host[HF_TRY_PREVIOUS_HOME];
}

/* Whether no position before `position` has the host. Not static: if clang 14 inlines it, the
 * verifier of Linux 6.12 exceeds its limit of instructions. */
__attribute__((noinline)) int hf_tries_is_new_host(const struct hf_tries *t, __u32 position,
						   __u32 host)
{
	if (!t)
		return false;
	HF_UNROLL
	for (__u32 i = 0; i < HF_TRIES; i++)
		if (i < position && t->host[i] == host)
			return false;
	return true;
}

#define HF_NEVER_TRIED (-1)

/* Returns the backend to try after the host `returned_by` or, if that is 0, the first one. No host
 * is tried twice. Returns HF_NO_BACKEND if none is left, and HF_NEVER_TRIED if `returned_by` is not
 * in the list. Not static, so that the verifier checks it only once. */
__attribute__((noinline)) int hf_tries_next(const struct hf_tries *t, __u32 returned_by)
{
	if (!t)
		return HF_NO_BACKEND;
	HF_UNROLL
	for (__u32 i = 0; i < HF_TRIES; i++) {
		if (!returned_by && t->host[i] && hf_tries_is_new_host(t, i, t->host[i]))
			return t->backend[i];
		/* Once the loop has passed that host, `returned_by` is 0, and the next new host is
		 * taken. */
		if (t->host[i] == returned_by)
			returned_by = 0;
	}
	return returned_by ? HF_NEVER_TRIED : HF_NO_BACKEND;
}

/* Returns the pin as it must be after its backend has returned a packet; 0 removes it. A return is
 * no proof, since the backend's agent may be unable to see the socket, or the packet may be forged.
 * So only a brand-new tentative pin, which this try has created, is removed. Any other pin is
 * marked as silent (idle), so that better evidence can replace it (flows/core/arbiter.h). */
HF_INLINE __u64 hf_pin_after_return(__u64 pin)
{
	if (hf_pin_state(pin) == HF_PIN_TENTATIVE && (pin & HF_PIN_IDLE_MASK) == HF_PIN_IDLE_NEW)
		return 0;
	return hf_pin_as_silent(pin);
}

#endif
