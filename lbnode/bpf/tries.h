/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * The order in which backends are tried for a TCP packet, each of which sends it back if it has no
 * socket for it (lib/packet/returns.h). The node remembers nothing in between: the sender of a
 * returned packet tells how far it has come. For BPF and C alike.
 */
#ifndef HF_LBNODE_BPF_TRIES_H
#define HF_LBNODE_BPF_TRIES_H

#include "lbnode/bpf/pin.h"
#include "lbnode/bpf/types.h"

#define HF_TRIES 6

struct hf_tries {
	__u32 host[HF_TRIES]; /* hf_host_print(); 0: no such backend, or it returns nothing */
	__u16 backend[HF_TRIES];
};

/* Tells hosts apart, of which each may be several backends. Never 0. */
HF_INLINE __u32 hf_host_print(const __u32 address[4])
{
	__u32 print = address[0] + address[1] * 0x6a09e667U + address[2] * 0xbb67ae85U +
		      address[3] * 0x3c6ef373U;

	return print ? print : 1;
}

/* Fills in the backends. `pin`: the flow's, or 0. `former`: its home in the former service table. A
 * home that is down comes later, since it may be dead without this node knowing it yet. */
HF_INLINE void hf_tries_order(struct hf_tries *t, __u64 pin, const struct hf_slot *slot,
			      __u16 former, bool home_is_down)
{
	const bool is_guess = hf_pin_state(pin) == HF_PIN_ADOPTED;

	t->backend[0] = is_guess ? HF_NO_BACKEND : hf_pin_backend(pin);
	t->backend[1] = home_is_down ? slot->backend : slot->home;
	t->backend[2] = home_is_down ? slot->home : slot->backend;
	t->backend[3] = former;
	t->backend[4] = hf_pin_backend(pin);
	t->backend[5] = slot->previous;
}

#define HF_NEVER_TRIED (-1)

/* Returns the backend to try after the host `returned` or, if that is 0, the first one. No host is
 * tried twice. HF_NO_BACKEND: none is left. HF_NEVER_TRIED: `returned` is not among them. */
HF_INLINE int hf_tries_next(const struct hf_tries *t, __u32 returned)
{
	HF_UNROLL
	for (int i = 0; i < HF_TRIES; i++) {
		bool is_new = t->host[i];

		HF_UNROLL
		for (int j = 0; j < i; j++)
			is_new &= t->host[j] != t->host[i];
		if (is_new && !returned)
			return t->backend[i];
		if (t->host[i] == returned)
			returned = 0;
	}
	return returned ? HF_NEVER_TRIED : HF_NO_BACKEND;
}

#endif
