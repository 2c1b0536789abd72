// SPDX-License-Identifier: BSD-2-Clause
/*
 * Tracks which slots (Maglev buckets) have UDP flows on another backend than their choice, the
 * backend for new flows (`slot->backend`). A datagram does not show whether it starts a flow. So in
 * such a slot, a datagram without a pin (flow table entry) is first passed to the nodes that may
 * know its flow. The same goes for sticky clients: in such a slot, other nodes are asked about a
 * client without a pin.
 *
 * There are three steps. A periodic scan of the flow table collects this node's slots in
 * `udp.found_here`. After the scan, the node publishes them in the key-value (KV) store that nodes
 * share by gossip. Each node merges all entries into `udp.found_anywhere`, and flags these slots
 * with HF_SLOT_UDP_EXCEPTIONS.
 *
 * An entry's key is HF_KV_UDP_SLOTS, the pool's name hash and the node's id. Its body is a struct
 * hf_slot_set: a bitmap in which slots that are 4,096 apart share a bit.
 */
#include <string.h>

#include "lbnode/bpf/maps/service_table.h"
#include "lbnode/forwarding/pool_kv.h"
#include "lbnode/forwarding/pools_deferral.h"
#include "lbnode/forwarding/pools_internal.h"
#include "lib/packet/flow_hash.h"

/* An entry is renewed after half of this time. */
#define ENTRY_LIFETIME_STAMPS (120 * HF_STAMPS_PER_SECOND)

struct udp_slots_key {
	uint8_t kind;
	uint64_t pool, node;
} __attribute__((packed));

_Static_assert(sizeof(struct hf_slot_set) <= HF_KV_BODY_MAX, "it fits a KV entry");

static void add_slot(struct hf_slot_set *set, uint32_t slot)
{
	set->byte[slot / 8 % sizeof(set->byte)] |= 1 << slot % 8;
}

static bool has_slot(const struct hf_slot_set *set, uint32_t slot)
{
	return set->byte[slot / 8 % sizeof(set->byte)] >> slot % 8 & 1;
}

/* Returns whether the slot has ever changed, as far as this node has seen or other nodes have
 * published. */
static bool has_ever_changed(const struct hf_slot *slot)
{
	return slot->previous || slot->flags & (HF_SLOT_RECENTLY_CHANGED | HF_SLOT_UDP_EXCEPTIONS);
}

/* Returns whether the backend may be the choice of the flow's slot in any of its UDP pools. Where
 * the client's address selects the slot, the slot is unknown, so any active backend may be. */
static bool may_match_choice(const struct hf_pools *p, uint64_t flow_hash, uint16_t backend)
{
	for (const struct hf_membership *member = hf_memberships_first(&p->memberships, backend);
	     member; member = hf_memberships_next(&p->memberships, member))
		if (p->pool[member->pool].udp.has_udp_service &&
		    (p->homes->pool[member->pool].has_client_affinity
			     ? member->state == HF_IN_POOL_ACTIVE
			     : hf_pools_choice(p, member->pool, hf_slot_hash(flow_hash)) ==
				       backend))
			return true;
	return false;
}

/*
 * Adds the slot of a UDP pin to `udp.found_here` if the pin's backend is not the slot's choice. A
 * pin does not store its pool, so all pools of its backend are tried.
 */
void hf_pools_collect_udp_slot(struct hf_pools *p, uint64_t flow_hash, uint16_t backend)
{
	const bool matches_some_pool = may_match_choice(p, flow_hash, backend);

	for (const struct hf_membership *member = hf_memberships_first(&p->memberships, backend);
	     member; member = hf_memberships_next(&p->memberships, member)) {
		struct installed_pool *pool = &p->pool[member->pool];
		const uint32_t slot = hf_slot_index(hf_slot_hash(flow_hash), pool->size);

		if (!pool->udp.has_udp_service || !pool->slots)
			continue;
		/* With client affinity, the pin does not reveal its slot. Otherwise the slot is
		 * added in two cases. It has just changed, so other nodes may still have the old
		 * table. Or its choice is another backend; but if the pin fits another pool, it
		 * probably belongs there, and counts here only if this slot has ever changed. */
		if (p->homes->pool[member->pool].has_client_affinity)
			pool->udp.has_pins_of_unknown_slot = true;
		else if (pool->slots[slot].flags & HF_SLOT_RECENTLY_CHANGED ||
			 (pool->slots[slot].backend != backend &&
			  (!matches_some_pool || has_ever_changed(&pool->slots[slot]))))
			add_slot(&pool->udp.found_here, slot);
	}
}

/* Likewise for a sticky client, whose key shows its slot. */
void hf_pools_collect_client_slot(struct hf_pools *p, const struct hf_membership *member,
				  uint64_t key)
{
	struct installed_pool *pool = &p->pool[member->pool];
	const uint32_t slot = hf_slot_index(hf_slot_hash(key), pool->size);

	if (pool->slots && (pool->slots[slot].backend != member->backend ||
			    pool->slots[slot].flags & HF_SLOT_RECENTLY_CHANGED))
		add_slot(&pool->udp.found_here, slot);
}

/* Returns whether `found` has a slot that this node's published entry lacks. An entry that is due
 * for renewal counts as empty. */
static bool needs_publishing(const struct hf_slot_set *found, const struct hf_kv_entry *published,
			     struct hf_stamp now)
{
	const bool is_current = published && published->body_length == sizeof(*found) &&
				published->expires.tenths > now.tenths + ENTRY_LIFETIME_STAMPS / 2;
	uint8_t missing = 0;

	for (size_t i = 0; i < sizeof(*found); i++)
		missing |= found->byte[i] & ~(is_current ? published->body[i] : 0);
	return missing;
}

/* If clients' addresses select the slots, a pin does not reveal its slot. So this adds all slots
 * that have ever changed. */
static void add_slots_for_affinity(struct installed_pool *pool)
{
	for (uint32_t i = 0; pool->udp.has_pins_of_unknown_slot && i < pool->size; i++)
		if (has_ever_changed(&pool->slots[i]))
			add_slot(&pool->udp.found_here, i);
	pool->udp.has_pins_of_unknown_slot = false;
}

/* A node that starts just after a change has not seen it, and relies on the published slots. A long
 * scan would find them too late for that. So this assumes that each changed slot has UDP flows. */
static void add_changed_slots(struct installed_pool *pool)
{
	if (pool->udp.added_change_at.ms == pool->changed_at.ms)
		return;
	pool->udp.added_change_at = pool->changed_at;
	for (uint32_t i = 0; i < pool->size; i++)
		if (pool->slots[i].flags & HF_SLOT_RECENTLY_CHANGED)
			add_slot(&pool->udp.found_here, i);
}

static void publish_udp_slots(const struct installed_pool *pool, const struct hf_kv_access *kv)
{
	const struct udp_slots_key key = { HF_KV_UDP_SLOTS, pool->name_hash, kv->self_id };
	struct hf_slot_set found = pool->udp.found_here;
	const struct hf_kv_entry entry = {
		(const uint8_t *)&key, found.byte, sizeof(key), sizeof(found),
		.expires = HF_STAMP(kv->stamp.tenths + ENTRY_LIFETIME_STAMPS)
	};
	const struct hf_kv_entry *published = hf_kv_find(kv->store, entry.key, entry.key_length);

	for (size_t i = 0; i < sizeof(found); i++)
		found.byte[i] |= pool->udp.found_before.byte[i];
	if (needs_publishing(&found, published, kv->stamp))
		kv->publish(kv->context, entry, kv->now);
}

static void merge_published_slots(struct hf_pools *p, const struct hf_kv_entry *entry)
{
	struct udp_slots_key key;
	int id;

	if (entry->key_length != sizeof(key) || entry->key[0] != HF_KV_UDP_SLOTS ||
	    entry->body_length != sizeof(struct hf_slot_set))
		return;
	memcpy(&key, entry->key, sizeof(key));
	id = hf_pools_find_by_hash(p, key.pool);
	for (size_t i = 0; id >= 0 && i < entry->body_length; i++)
		p->pool[id].udp.found_anywhere.byte[i] |= entry->body[i];
}

/* Makes the slots' flags match `udp.found_anywhere`. `udp.flagged` is the set that was last
 * written. */
static void flag_udp_slots(struct hf_pools *p, struct installed_pool *pool)
{
	if (pool->udp.is_flagged_valid && !memcmp(&pool->udp.found_anywhere, &pool->udp.flagged,
						  sizeof(pool->udp.found_anywhere)))
		return;
	pool->udp.is_flagged_valid = true;
	pool->udp.flagged = pool->udp.found_anywhere;
	for (uint32_t i = 0; i < pool->size; i++)
		if (has_slot(&pool->udp.flagged, i) !=
		    !!(pool->slots[i].flags & HF_SLOT_UDP_EXCEPTIONS))
			pool->slots[i].flags ^= HF_SLOT_UDP_EXCEPTIONS;
	hf_pools_mark_flagged_slots(p, pool - p->pool);
}

static bool serves_udp(const struct installed_pool *pool)
{
	return pool->udp.has_udp_service && pool->slots;
}

void hf_pools_read_udp_slots(struct hf_pools *p, const struct hf_kv_access *kv)
{
	struct installed_pool *const end = p->pool + p->homes->pool_end;
	const struct hf_kv_entry *entry;
	uint64_t cursor = 0;

	/* Skip the work if the store has not changed. The "| 1" reserves 0 for "must read
	 * again". */
	if (p->udp_store_digest == (hf_kv_digest(kv->store) | 1))
		return;
	p->udp_store_digest = hf_kv_digest(kv->store) | 1;
	for (struct installed_pool *pool = p->pool; pool < end; pool++)
		memset(&pool->udp.found_anywhere, 0, sizeof(pool->udp.found_anywhere));
	while ((entry = hf_kv_next(kv->store, &cursor)))
		merge_published_slots(p, entry);
	for (struct installed_pool *pool = p->pool; pool < end; pool++)
		if (serves_udp(pool))
			flag_udp_slots(p, pool);
}

void hf_pools_on_udp_pass_done(struct hf_pools *p, bool has_cycle_ended)
{
	p->is_udp_scan_long = p->is_udp_scan_partial || !has_cycle_ended;
	p->is_udp_scan_partial = !has_cycle_ended;
}

/* What a partial scan has found is published at once, together with the result of the last whole
 * scan. */
void hf_pools_publish_udp_slots(struct hf_pools *p, const struct hf_kv_access *kv)
{
	for (struct installed_pool *pool = p->pool; pool < p->pool + p->homes->pool_end; pool++) {
		if (!serves_udp(pool))
			continue;
		add_slots_for_affinity(pool);
		if (p->is_udp_scan_long)
			add_changed_slots(pool);
		if (!p->is_udp_scan_partial) {
			pool->udp.found_before = pool->udp.found_here;
			memset(&pool->udp.found_here, 0, sizeof(pool->udp.found_here));
		}
		publish_udp_slots(pool, kv);
	}
}

/* Returns whether the service had another pool or affinity in `old_table`, so that its flows now
 * hash to other slots. `old_table` may be NULL. */
static bool is_remapped(const struct hf_service_table *old_table, const struct hf_service *s)
{
	const struct hf_service *old_service =
		old_table ? hf_service_find_by_destination(old_table, s->address, s->family,
							   s->port, s->protocol)
			  : NULL;

	return old_service &&
	       (old_service->pool != s->pool || old_service->client_bits != s->client_bits);
}

/* Records which pools have UDP services in `next`, the service table that is about to be installed.
 * If such a service is remapped, its flows may be on any backend, so all slots of its pool are
 * flagged as changed. */
void hf_pools_configure_udp(struct hf_pools *p, const struct hf_service_table *next,
			    struct hf_ms now)
{
	bool has_remapped_service[HF_MAX_POOLS] = { false };

	p->udp_store_digest = 0;
	for (uint32_t id = 0; id < p->homes->pool_end; id++)
		p->pool[id].udp.has_udp_service = false;
	for (const struct hf_service *s = next->cell; s < next->cell + HF_SERVICE_CELLS; s++)
		if (s->protocol && ((s->protocol != IPPROTO_TCP && !s->is_stateless) ||
				    p->homes->pool[s->pool].client_tag)) {
			p->pool[s->pool].udp.has_udp_service = true;
			has_remapped_service[s->pool] |=
				is_remapped(p->adopted_services ?: p->services, s);
		}
	for (uint32_t id = 0; id < p->homes->pool_end; id++) {
		struct installed_pool *pool = &p->pool[id];

		if (!has_remapped_service[id] || !pool->slots)
			continue;
		pool->changed_at = now;
		for (uint32_t i = 0; i < pool->size; i++)
			pool->slots[i].flags |= HF_SLOT_RECENTLY_CHANGED;
	}
}
