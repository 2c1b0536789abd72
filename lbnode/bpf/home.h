/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * TCP packets without a reliable pin, in slots that have a home (docs/settled.md). Backends are
 * tried in turn (tries.h) before other nodes are asked. The hot path handles the usual case by
 * itself, in which the first one to try is the slot's choice.
 */
#ifndef HF_LBNODE_BPF_HOME_H
#define HF_LBNODE_BPF_HOME_H

#include "lbnode/bpf/errand.h"
#include "lbnode/bpf/tries.h"

/* The home of the current packet's flow before its service got another table; HF_NO_BACKEND: there
 * was no such change. Not static, like all that follow: the verifier looks at each once. */
__attribute__((noinline)) __u32 hf_former_home(void)
{
	const struct hf_service_table *table = hf_service_table_at(HF_SERVICES_FORMER);
	const struct hf_seen *s = hf_recall();
	const struct hf_service *service;
	const struct hf_slot *slot;

	if (!table || !s || s->met == HF_MET_ICMP)
		return HF_NO_BACKEND;
	service = hf_service_anyhow(table, s->packet.destination, s->packet.family,
				    s->packet.destination_port, IPPROTO_TCP);
	slot = service ? hf_find_slot(service, hf_chooser_of(service, &s->packet, s->digest))
		       : NULL;
	return slot ? slot->home : HF_NO_BACKEND;
}

/* The backend's host, as struct hf_tries has it. */
__attribute__((noinline)) __u32 hf_returning_host(__u16 pool, __u16 id)
{
	const struct hf_service service = { .pool = pool };
	const struct hf_backend *backend = hf_find_backend_for(&service, id);

	return backend && backend->returns && backend->nexthop ? hf_host_print(backend->address)
							       : 0;
}

HF_INLINE enum hf_standing hf_standing_of(const struct hf_service *service, __u16 id)
{
	const struct hf_backend *backend = hf_find_backend(id);

	return backend ? hf_find_standing(service, backend, id) : HF_HAS_LEFT;
}

__attribute__((noinline)) int hf_next_of(const struct hf_tries *t, __u32 returned)
{
	return t ? hf_tries_next(t, returned) : HF_NO_BACKEND;
}

/* The backend to try next for the current packet, as hf_tries_next() returns it. */
__attribute__((noinline)) int hf_next_try(__u64 pin)
{
	const __u16 former = hf_former_home();
	const struct hf_seen *s = hf_recall();
	const struct hf_service *service = s ? hf_service_of(s) : NULL;
	const struct hf_slot *slot = service ? hf_find_slot(service, s->chooser) : NULL;
	struct hf_tries t;

	if (!slot || (!slot->home && !former && !s->returned))
		return HF_NO_BACKEND;
	hf_tries_order(&t, pin, slot, former, hf_standing_of(service, slot->home) == HF_IS_DOWN);
	HF_UNROLL
	for (int i = 0; i < HF_TRIES; i++)
		t.host[i] = t.backend[i] ? hf_returning_host(service->pool, t.backend[i]) : 0;
	return hf_next_of(&t, s->returned);
}

/* Where the current packet goes if nobody knows its flow: to a home that could not be tried, or
 * else to its slot's choice. HF_NO_BACKEND: it has no home. */
__attribute__((noinline)) __u32 hf_last_resort(void)
{
	__u16 home = hf_former_home();
	const struct hf_seen *s = hf_recall();
	const struct hf_service *service = s ? hf_service_of(s) : NULL;
	const struct hf_slot *slot = service ? hf_find_slot(service, s->chooser) : NULL;
	enum hf_standing standing;

	if (!slot)
		return HF_NO_BACKEND;
	home = home ? home : slot->home;
	standing = hf_standing_of(service, home);
	if (standing == HF_HAS_LEFT)
		return HF_NO_BACKEND;
	/* If the choice could be tried, the node that the spine chose has done so. */
	if (hf_returning_host(service->pool, slot->backend))
		return home;
	return standing == HF_IS_DOWN || hf_returning_host(service->pool, home) ? slot->backend
										: home;
}

HF_INLINE bool hf_is_settled(const struct hf_seen *s, const struct hf_service *service)
{
	const struct hf_slot *slot = hf_find_slot(service, s->chooser);

	return slot && hf_state_of_slot(slot, hf_mode_of(service), false) == HF_SLOT_SETTLED;
}

/* Whether the current packet's flow may have a home. */
HF_INLINE bool hf_may_have_home(const struct hf_seen *s, const struct hf_service *service)
{
	return s->flow_protocol == IPPROTO_TCP && hf_mode_of(service) != HF_POOL_PINS &&
	       !hf_starts_flow(&s->packet);
}

/* Learns from a returned packet. If the pin's backend has returned it, the pin is only a guess from
 * now on. If another one has, the hot path should not have passed over the pin. */
HF_INLINE void hf_note_returned(const struct hf_seen *s, const struct hf_service *service,
				__u64 *cell, __u64 pin)
{
	if (hf_returning_host(service->pool, hf_pin_backend(pin)) != s->returned)
		hf_expect_pin(may_have_pin, s->digest);
	else if (hf_pin_state(pin) == HF_PIN_ESTABLISHED || hf_pin_state(pin) == HF_PIN_ADOPTED)
		hf_pin_swap(cell, pin, hf_pin_watched(hf_pin_with_state(pin, HF_PIN_ADOPTED)));
}

#endif
