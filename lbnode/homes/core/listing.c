// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/homes/core/listing.h"

#include <errno.h>

#include "lbnode/bpf/maps/service_table.h"
#include "lib/packet/digest.h"

static bool needs_lists(const struct hf_all_homes *p, uint16_t pool)
{
	return p->old_services || p->pool[pool].has_any_home || hf_homes_are_active(&p->pool[pool]);
}

bool hf_listing_begin(struct hf_listing *l, uint16_t backend, struct hf_ms now)
{
	struct hf_all_homes *p = l->settled;
	const struct hf_membership *of = hf_memberships_first(p->memberships, backend);
	struct hf_list_request request;

	if (!hf_hosts_take_list(&p->hosts, backend, &request, now))
		return false;
	request.only_services = of;
	for (; of; of = hf_memberships_next(p->memberships, of))
		request.only_services &= !needs_lists(p, of->pool);
	*l = (struct hf_listing){ p,
				  l->sharing,
				  l->sweeper,
				  backend,
				  request,
				  .result.removed.generation = p->removed_vips.generation,
				  .list = { .taken = now, .ticket = request.ticket },
				  .period = p->hosts.host[backend].calm.period,
				  .quota = hf_sweeper_list_quota(l->sweeper, backend) };
	return true;
}

static void take_service(struct hf_listing *l, const struct hf_service *s, uint32_t sockets)
{
	if (sockets & HF_SOCKETS_VISIBLE && !s->is_leaving)
		l->visible[s->id / 64] |= 1ULL << s->id % 64;
	if (sockets & HF_SOCKETS_HIDDEN)
		l->result.hidden |= hf_service_bit(s->id);
	if (sockets == (HF_SOCKETS_VISIBLE | HF_SOCKETS_HIDDEN))
		l->result.mixed |= hf_service_bit(s->id);
}

/* `has_moved`: the backend is the connection's home in the former service table, by another slot.
 * That home goes with this list, and the present one would not outlast a further change. */
static enum hf_offer_kind judge_connection(const struct hf_listing *l, uint16_t pool,
					   const struct hf_slot *slot, bool has_moved)
{
	const struct hf_all_homes *p = l->settled;

	if (!hf_homes_are_active(&p->pool[pool]) || (has_moved && !slot->home))
		return HF_OFFER_TO_EXPORT;
	if (l->backend != slot->backend || has_moved)
		return HF_OFFER_EXCEPTION;
	return l->backend == slot->home && p->modes[pool] == HF_POOL_SETTLES ? HF_OFFER_AT_HOME
									     : HF_OFFER_AT_CHOICE;
}

/* Connections that need no pin are remembered only as far as they could get one. */
static bool remember_connection(struct hf_listing *l, struct hf_listed entry, uint16_t home)
{
	const enum hf_offer_kind kind = HF_OFFER_EXCEPTION + entry.offer;
	const bool needs_pin = kind == HF_OFFER_EXCEPTION || kind == HF_OFFER_TO_EXPORT;
	const uint32_t before = l->list.count;

	/* Its client has moved on to a connection at the slot's home. */
	if (home != l->backend && l->settled->hosts.host[home].returns >= HF_RETURNS_ERRORS_TOO &&
	    hf_list_compare(&l->list, &entry, &l->settled->hosts.host[home].list) ==
		    HF_PINNED_LIST_NEWER)
		return ++l->needed <= l->quota;
	if (!needs_pin && l->list.count >= l->quota + l->needed) {
		l->result.unpinned++;
		return true;
	}
	if (!hf_list_add(&l->list, entry))
		return false;
	l->needed += needs_pin || l->list.count == before;
	return l->needed <= l->quota;
}

/* Its entry only shows that its pin is not for another pool of the backend (exceptions.h). */
static void remember_homeless(struct hf_listing *l, struct hf_listed entry)
{
	if (hf_memberships_are_several(l->settled->memberships, l->backend) &&
	    hf_sharing_pin_of(l->sharing, (uint64_t)entry.digest << 8))
		hf_list_add(&l->homeless, entry);
}

static bool take_connection(struct hf_listing *l, const struct hf_service *s,
			    const struct hf_list_entry *e)
{
	const struct hf_all_homes *p = l->settled;
	const uint64_t digest = hf_digest(&e->flow, p->flow_key);
	const struct hf_slot *slot = hf_all_homes_slot(p, s, &e->flow, digest), *before = NULL;
	struct hf_listed entry = { digest >> 8, hf_listed_service(s),
				   .idle = e->kind ? e->value : HF_IDLE_UNKNOWN };
	uint16_t former;

	if (p->old_services)
		before = hf_all_homes_slot(p, hf_service_find(p->old_services, &e->flow), &e->flow,
					   digest);
	former = before ? before->home : HF_NO_BACKEND;
	if (!slot || (l->backend != slot->home && l->backend != former &&
		      !hf_all_homes_is_member(p, s->pool, l->backend)))
		return true;
	l->result.connections++;
	if (e->kind == HF_ENTRY_OF_VERSION_1)
		take_service(l, s, HF_SOCKETS_VISIBLE);
	if (l->backend != former && !p->pool[s->pool].has_any_home &&
	    !hf_homes_are_active(&p->pool[s->pool])) {
		remember_homeless(l, entry);
		return true;
	}
	entry.offer = judge_connection(l, s->pool, slot, l->backend == former && before != slot) -
		      HF_OFFER_EXCEPTION;
	return remember_connection(l, entry, slot->home);
}

bool hf_listing_take(struct hf_listing *l, const struct hf_list_entry *e)
{
	const struct hf_service *s;

	if (l->result.entries++ == 0 && e->kind == HF_ENTRY_AGE)
		l->list.taken.ms -= e->value < l->request.age.ms ? e->value : l->request.age.ms;
	if (e->kind == HF_ENTRY_COST)
		l->result.cost_ms = e->value;
	if (e->kind == HF_ENTRY_AGE || e->kind == HF_ENTRY_COST)
		return true;
	hf_removed_note(&l->settled->removed_vips, e, &l->result.removed);
	s = hf_service_find(l->settled->services, &e->flow);
	if (!s || !hf_is_stateful_tcp(s))
		return true;
	if (e->kind != HF_ENTRY_SERVICE)
		return take_connection(l, s, e);
	/* A record may name a host by its address in another pool. It can deny that flow, too. */
	if (e->value == HF_SOCKETS_VISIBLE ||
	    hf_all_homes_is_member(l->settled, s->pool, l->backend))
		take_service(l, s, e->value);
	return true;
}

bool hf_listing_refutes(const struct hf_backend_host *own, const struct hf_backend_host *other,
			uint64_t digest, struct hf_ms then)
{
	const struct hf_listed *entry = hf_list_find(&own->list, digest >> 8);
	enum hf_pinned_list rival;

	if (!entry || entry->offer == HF_OFFER_MISSING - HF_OFFER_EXCEPTION ||
	    (!other->lists && !other->error) || other->hides || other->list.taken.ms <= then.ms)
		return false;
	rival = hf_list_compare(&own->list, entry, &other->list);
	return rival == HF_PINNED_LIST_LACKS || rival == HF_PINNED_LIST_OLDER;
}

/* Whether the latest connection with the entry's ports began after the list was taken. */
static bool is_younger_than(const struct hf_listing *l, const struct hf_listed *entry,
			    const struct hf_list *list)
{
	return hf_has_begun_since(&l->sharing->start_times, (uint64_t)entry->digest << 8,
				  list->taken);
}

/* Whether the backend lists, but its last list is from before the last change of the entry's pool.
 * If that is none of its pools, the changes of all of them count. */
static bool owes_list(const struct hf_all_homes *p, uint16_t backend, const struct hf_listed *entry)
{
	const struct hf_membership *of = hf_memberships_first(p->memberships, backend);
	bool is_member = false, is_up_to_date = true;

	for (; of; of = hf_memberships_next(p->memberships, of)) {
		const struct hf_homes *pool = &p->pool[of->pool];

		if (!(pool->service_bits >> entry->service & 1))
			continue;
		is_member = true;
		is_up_to_date &= pool->is_stable &&
				 hf_hosts_has_listed_since(&p->hosts, backend, pool->stable_at);
	}
	return hf_hosts_owes_list(&p->hosts, backend) &&
	       (p->old_services || !is_member || !is_up_to_date);
}

/* What the last list of the backend `held` says about an entry of another backend's list. */
static enum hf_pinned_list ask_rival(const struct hf_listing *l, uint16_t held,
				     const struct hf_list *list, const struct hf_listed *entry)
{
	const struct hf_backend_host *rival = &l->settled->hosts.host[held];
	const enum hf_pinned_list answer = hf_list_compare(list, entry, &rival->list);

	if (answer != HF_PINNED_LIST_NEWER && is_younger_than(l, entry, &rival->list))
		return HF_PINNED_LIST_UNKNOWN;
	/* A list from before the last change may be older than the connection, too. */
	if (answer == HF_PINNED_LIST_LACKS &&
	    !(rival->lists && rival->was_visible >> entry->service & 1 &&
	      !rival->has_hidden_at_home && !owes_list(l->settled, held, entry)))
		return HF_PINNED_LIST_UNKNOWN;
	return answer;
}

/* Offers an entry of `list`, the backend's. Returns the backend that the flow is pinned to then. */
static uint16_t offer_listed(const struct hf_listing *l, uint16_t backend,
			     const struct hf_list *list, const struct hf_listed *entry,
			     enum hf_offer_kind kind)
{
	struct hf_offer o = { kind, (uint64_t)entry->digest << 8, backend, HF_PIN_ESTABLISHED,
			      HF_PINNED_LIST_UNKNOWN };
	const uint16_t held = hf_pin_backend(hf_sharing_pin_of(l->sharing, o.digest));

	if (held && held != backend)
		o.pinned_list = ask_rival(l, held, list, entry);
	if (!hf_sharing_offer(l->sharing, &o))
		return held ? hf_pin_backend(hf_sharing_pin_of(l->sharing, o.digest)) : held;
	hf_exceptions_mark_listed(l->settled, entry, backend);
	l->sharing->counters[HF_SHARING_FLOWS_LISTED] += !held;
	hf_sweeper_count_added(l->sweeper, !held);
	return backend;
}

static void offer_named(struct hf_listing *l)
{
	for (const struct hf_listed *e = l->list.cell; e < l->list.cell + l->list.size; e++) {
		enum hf_offer_kind kind = HF_OFFER_EXCEPTION + e->offer;
		uint16_t pinned;

		if (!e->digest)
			continue;
		if (kind == HF_OFFER_AT_HOME &&
		    l->period != l->settled->hosts.host[l->backend].calm.period)
			kind = HF_OFFER_AT_CHOICE;
		pinned = offer_listed(l, l->backend, &l->list, e, kind);
		l->result.unpinned += !pinned;
		if (kind == HF_OFFER_EXCEPTION || kind == HF_OFFER_TO_EXPORT) {
			l->result.lacks_pin |= !pinned || (pinned != l->backend &&
							   owes_list(l->settled, pinned, e));
			l->result.is_disputed |= pinned != l->backend;
		}
	}
}

/* Takes the pins of connections that the list `before` has named, and this one lacks. Another
 * lbhost may just not see them. */
static void offer_lacking(struct hf_listing *l, const struct hf_list *before)
{
	for (const struct hf_listed *e = before->cell; e < before->cell + before->size; e++) {
		struct hf_listed missing = *e;

		if (!e->digest || hf_list_find(&l->list, e->digest) ||
		    hf_pin_backend(hf_sharing_pin_of(l->sharing, (uint64_t)e->digest << 8)) !=
			    l->backend)
			continue;
		missing.offer = HF_OFFER_MISSING - HF_OFFER_EXCEPTION;
		if (before->ticket != l->list.ticket || l->request.only_services)
			offer_listed(l, l->backend, before, e, HF_OFFER_TO_EXPORT);
		else if (e->offer == missing.offer && !is_younger_than(l, e, before))
			offer_listed(l, l->backend, before, e, HF_OFFER_ENDED);
		else if (offer_listed(l, l->backend, before, e, HF_OFFER_MISSING))
			hf_list_add(&l->list, missing);
	}
}

/* The bits all of whose services at this backend are visible. */
static uint32_t find_visible(const struct hf_listing *l)
{
	uint32_t some = 0, not_all = 0;

	for (uint32_t id = 0; id < HF_MAX_SERVICES; id++) {
		const uint16_t pool = l->settled->pool_by_service[id];

		if (l->visible[id / 64] >> id % 64 & 1)
			some |= hf_service_bit(id);
		else if (pool && hf_all_homes_is_member(l->settled, pool - 1, l->backend))
			not_all |= hf_service_bit(id);
	}
	return some & ~not_all;
}

/* The backend can be a home from now on. */
static void look_at_pools_again(struct hf_all_homes *p, uint16_t backend)
{
	for (const struct hf_membership *of = hf_memberships_first(p->memberships, backend); of;
	     of = hf_memberships_next(p->memberships, of))
		p->pool[of->pool].is_up_to_date = false;
}

void hf_listing_end(struct hf_listing *l, int error, struct hf_ms now)
{
	struct hf_hosts *hosts = &l->settled->hosts;
	struct hf_backend_host *h = &hosts->host[l->backend];
	const bool had_listed = h->has_listed;

	if (!error && !hf_hosts_is_current(hosts, l->backend, &l->request))
		error = -ESTALE;
	if (!error && l->needed > hf_sweeper_list_quota(l->sweeper, l->backend))
		error = -EDQUOT;
	if (!error) {
		offer_named(l);
		offer_lacking(l, &h->list);
		l->result.visible = find_visible(l);
		hf_hosts_clear_lists(h);
		h->list = l->list;
		h->homeless = l->homeless;
		l->list.cell = l->homeless.cell = NULL;
	}
	hf_list_clear(&l->list);
	hf_list_clear(&l->homeless);
	l->result.error = error;
	hf_hosts_listed(hosts, l->backend, &l->request, &l->result, now);
	if (h->has_listed && !had_listed)
		look_at_pools_again(l->settled, l->backend);
}

void hf_listing_fall_back(const struct hf_listing *l, uint16_t backend, struct hf_ms now)
{
	struct hf_backend_host *h = &l->settled->hosts.host[backend];
	uint32_t quota;

	if (!hf_hosts_take_last_list(&l->settled->hosts, backend, now))
		return;
	quota = hf_sweeper_list_quota(l->sweeper, backend);
	for (const struct hf_listed *e = h->list.cell; e < h->list.cell + h->list.size; e++) {
		const bool has_pin =
			e->digest && hf_sharing_pin_of(l->sharing, (uint64_t)e->digest << 8);

		if (!e->digest || e->offer == HF_OFFER_MISSING - HF_OFFER_EXCEPTION ||
		    (!has_pin && !quota))
			continue;
		if (offer_listed(l, backend, &h->list, e, HF_OFFER_TO_EXPORT) && !has_pin) {
			quota--;
			h->unpinned -= h->unpinned > 0;
		}
	}
}
