/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * The order in which backends are tried for a TCP packet of an unknown flow. Each returns the
 * packet if it has no socket for it (lib/packet/returns.h). The node stores nothing in between: the
 * sender of a returned packet shows how far the search has come. So nothing that the data plane
 * does to a pin may change the order.
 *
 * A pin is a flow table entry. A slot is a Maglev table entry; its choice gets new flows, and its
 * home has its unpinned connections.
 */
#ifndef HF_LBNODE_BPF_TRIES_H
#define HF_LBNODE_BPF_TRIES_H

#include "lbnode/bpf/maps/pin.h"
#include "lbnode/bpf/maps/types.h"

/* The positions in the order of tries. */
enum hf_try {
	HF_TRY_PINNED, /* the pin's backend, unless the pin is tentative */
	HF_TRY_COOKIE,
	HF_TRY_SLOT_FIRST,  /* the slot's home, or its choice if the home is down */
	HF_TRY_SLOT_SECOND, /* the other one of the slot's home and choice */
	HF_TRY_PREVIOUS_HOME,
	HF_TRY_PREVIOUS_CHOICE, /* the slot's choice before the last change */
	HF_TRY_UNLISTED,
	HF_TRY_TENTATIVE = HF_TRY_UNLISTED + HF_UNLISTED_MAX,
};

#define HF_TRIES (HF_TRY_TENTATIVE + 1)

struct hf_tries {
	__u32 host[HF_TRIES]; /* hf_address_hash(); 0: no such backend, or it returns no packets */
	__u16 backend[HF_TRIES];
};

/* Backends that may have a flow, besides those of its pin and slot; HF_NO_BACKEND: none. */
struct hf_extra_candidates {
	__u16 cookie_backend; /* the backend that the flow's TCP cookie identifies */
	/* The flow's home in the previous service table, or where a penalty has diverted it. */
	__u16 previous_home;
	struct hf_unlisted_backends unlisted;
};

/* Fills t->backend in the order of tries. `pin` is the flow's pin, or 0. A home that is down comes
 * later, since it may be dead without this node knowing it yet. */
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
	for (int i = 0; i < HF_UNLISTED_MAX; i++)
		t->backend[HF_TRY_UNLISTED + i] = extra->unlisted.backend[i];
	t->backend[HF_TRY_TENTATIVE] = hf_pin_backend(pin);
}

/* Whether to try no backend at all, because the flow is most likely at an unchanged home that has
 * stopped returning packets. Other backends may be about to stop, too, and would then reset the
 * connection. But in a slot that has just changed, a flow without a pin may be too young to be in
 * any connection list or on any other node. */
HF_INLINE bool hf_tries_are_risky(const struct hf_tries *t, __u64 pin, const struct hf_slot *slot)
{
	return (pin ? hf_pin_backend(pin) == slot->home
		    : !(slot->flags & HF_SLOT_RECENTLY_CHANGED)) &&
	       slot->home && slot->home == slot->backend && !t->host[HF_TRY_SLOT_FIRST] &&
	       !t->host[HF_TRY_COOKIE] && !t->host[HF_TRY_PREVIOUS_HOME];
}

/* Whether no earlier position in the order has the host. Not static: if clang 14 inlines it, the
 * verifier of Linux 6.12 exceeds its limit of instructions. */
__attribute__((noinline)) int hf_tries_is_first(const struct hf_tries *t, __u32 position,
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
		if (!returned_by && t->host[i] && hf_tries_is_first(t, i, t->host[i]))
			return t->backend[i];
		if (t->host[i] == returned_by)
			returned_by = 0;
	}
	return returned_by ? HF_NEVER_TRIED : HF_NO_BACKEND;
}

/* Returns the pin as it must be after its backend has returned a packet. That proves nothing, since
 * the socket may be hidden, or the packet forged. So only a tentative pin that this try has created
 * is removed. Any other pin is marked as silent, so that better evidence can replace it
 * (flows/core/arbiter.h). */
HF_INLINE __u64 hf_pin_after_return(__u64 pin)
{
	if (hf_pin_state(pin) == HF_PIN_TENTATIVE && (pin & HF_PIN_IDLE_MASK) == HF_PIN_IDLE_NEW)
		return 0;
	return hf_pin_as_silent(pin);
}

#endif
