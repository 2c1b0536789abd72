/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Searches the backends for the connection of a TCP packet that has no reliable pin, in the order
 * of tries.h (docs/connections.md). The functions that are not static are checked by the verifier
 * once. They are about the current packet.
 */
#ifndef HF_LBNODE_BPF_SEARCH_H
#define HF_LBNODE_BPF_SEARCH_H

#include "lbnode/bpf/meet.h"
#include "lbnode/bpf/tries.h"

/* The flow's home before its service got another table; HF_NO_BACKEND: there was no such change. */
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
	const struct hf_backend *backend = id ? hf_find_backend_for(&service, id) : NULL;
	const struct hf_seen *s = hf_recall();

	if (!s || !backend || !backend->nexthop ||
	    backend->returns < (s->met == HF_MET_ICMP ? HF_RETURNS_ERRORS_TOO : HF_RETURNS_TCP))
		return 0;
	return hf_address_hash(backend->address);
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

/* The host that has just returned the packet to this node, or 0. */
HF_INLINE __u32 hf_returned_by(const struct hf_seen *s)
{
	return s->hops ? 0 : s->returned;
}

/* The backend to try next, as hf_tries_next() returns it. */
__attribute__((noinline)) int hf_next_try(__u64 pin, __u16 former)
{
	const struct hf_seen *s = hf_recall();
	const struct hf_service *service = s ? hf_service_of(s) : NULL;
	const struct hf_slot *slot = service ? hf_find_slot(service, s->chooser) : NULL;
	struct hf_suspects others = { .former = former };
	struct hf_tries t;

	if (!slot)
		return HF_NO_BACKEND;
	others.named = s->named;
	others.unlisted = unlisted[service->pool & (HF_MAX_POOLS - 1)];
	hf_tries_order(&t, pin, slot, &others, hf_standing_of(service, slot->home) == HF_IS_DOWN);
	for (int i = 0; i < HF_TRIES; i++)
		t.host[i] = hf_returning_host(service->pool, t.backend[i]);
	if (!hf_returned_by(s) && hf_tries_are_risky(&t, pin, slot))
		return HF_NO_BACKEND;
	return hf_next_of(&t, hf_returned_by(s));
}

/* Whether the backend has returned the packet, and can tell that it lacks the connection. */
HF_INLINE bool hf_has_denied(const struct hf_seen *s, const struct hf_service *service, __u16 id)
{
	const struct hf_backend *backend = hf_find_backend(id);

	return s->returned && backend && backend->nexthop && hf_sees_sockets(backend, service);
}

/* Whether an envelope may say that backends have returned the packet. Its receiver takes that for a
 * denial by the slot's home, which this node may not have asked. */
__attribute__((noinline)) int hf_has_tried_home(void)
{
	const struct hf_seen *s = hf_recall();
	const struct hf_service *service = s ? hf_service_of(s) : NULL;
	const struct hf_slot *slot = service ? hf_find_slot(service, s->chooser) : NULL;

	return slot && (s->hops || hf_mode_of(service) == HF_POOL_PINS ||
			hf_returning_host(service->pool, slot->home));
}

/* Where the packet goes for good if nobody knows its flow: to its slot's choice, unless its home
 * may still have it. HF_NO_BACKEND: it has no home. */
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
	/* A home that still returns probes is alive, whatever its checks say. */
	if (standing == HF_IS_DOWN && !hf_returning_host(service->pool, slot->backend) &&
	    !hf_returning_host(service->pool, home))
		return slot->backend;
	return hf_has_denied(s, service, home) ? slot->backend : home;
}

/* Whether the packet may be from the middle of a TCP flow that nodes keep. */
HF_INLINE bool hf_continues_tcp(const struct hf_seen *s, const struct hf_service *service)
{
	return s->flow_protocol == IPPROTO_TCP && !service->is_stateless &&
	       !hf_starts_flow(&s->packet);
}

#endif
