// SPDX-License-Identifier: BSD-2-Clause
/*
 * Finds removed VIPs whose drain can end early, because they have no connections. The evidence is
 * the list of TCP connections that lbhost, the agent on each backend, sends. No I/O.
 *
 * A list counts only if its backend is reconciled: the list was made after all nodes got the
 * change, and so stopped accepting new connections. Sets of VIPs are bitmaps over the array `vips`.
 * Its `generation` rises when the bits get another meaning.
 */
#include "lbnode/homes/core/removed_vips.h"

#include "lbnode/bpf/maps/service_key.h"
#include "lbnode/homes/core/all_homes.h"

/* Returns the tracked VIPs that overlap the prefix `vips`. */
static uint64_t find_overlapping(const struct hf_removed_vips *removed,
				 const struct hf_prefix *vips)
{
	uint64_t found = 0;

	for (uint32_t i = 0; i < HF_REMOVED_VIPS_MAX && removed->tracked >> i; i++)
		if (hf_prefix_contains(&removed->vips[i], &vips->address) ||
		    hf_prefix_contains(vips, &removed->vips[i].address))
			found |= 1ULL << i;
	return found & removed->tracked;
}

static bool is_removed_tcp(const struct hf_service *s)
{
	return s->is_draining && hf_is_stateful_tcp(s);
}

/* Fills `removed`. The first loop tracks the VIPs of removed TCP services. The second records their
 * pools, and drops each VIP that also has any other service. */
static void find_removed(struct hf_removed_vips *removed, const struct hf_service_table *services)
{
	const struct hf_service *const end = services->cell + HF_SERVICE_CELLS;
	struct hf_prefix vips;
	uint32_t count = 0;

	for (const struct hf_service *s = services->cell; s < end && count < HF_REMOVED_VIPS_MAX;
	     s++) {
		if (!is_removed_tcp(s))
			continue;
		removed->vips[count] = hf_service_vips(s);
		if (!find_overlapping(removed, &removed->vips[count]))
			removed->tracked |= 1ULL << count++;
	}
	for (const struct hf_service *s = services->cell; s < end && removed->tracked; s++) {
		if (!s->protocol)
			continue;
		vips = hf_service_vips(s);
		removed->service_count += is_removed_tcp(s);
		if (is_removed_tcp(s))
			removed->by_pool[s->pool] |= find_overlapping(removed, &vips);
		else
			removed->tracked &= ~find_overlapping(removed, &vips);
	}
}

static bool are_equal(const struct hf_removed_vips *a, const struct hf_removed_vips *b)
{
	bool is_same = a->tracked == b->tracked && a->service_count == b->service_count &&
		       !memcmp(a->by_pool, b->by_pool, sizeof(a->by_pool));

	for (uint32_t i = 0; is_same && i < HF_REMOVED_VIPS_MAX; i++)
		is_same = a->vips[i].length == b->vips[i].length &&
			  hf_address_equal(&a->vips[i].address, &b->vips[i].address);
	return is_same;
}

/* Finds the removed VIPs in a new service table. If they are the same as before, the generation
 * stays, so that what earlier lists have shown remains valid. */
void hf_removed_vips_configure(struct hf_removed_vips *removed,
			       const struct hf_service_table *services)
{
	struct hf_removed_vips next = { .generation = removed->generation + 1 };

	find_removed(&next, services);
	if (!are_equal(removed, &next))
		*removed = next;
}

/* Adds one entry of a connection list to `usage`. The entry is a connection, or says whether lbhost
 * can see a service's sockets. */
void hf_removed_vips_add_entry(const struct hf_removed_vips *removed,
			       const struct hf_conn_list_entry *entry,
			       struct hf_removed_vips_usage *usage)
{
	struct hf_address address = { .family = entry->flow.family };
	struct hf_prefix vip;

	if (!removed->tracked)
		return;
	memcpy(address.word, entry->flow.destination, hf_address_length(address.family));
	vip = hf_prefix_of_host(&address);
	if (entry->kind != HF_CONN_ENTRY_SERVICE)
		usage->with_connections |= find_overlapping(removed, &vip);
	else if (entry->value == HF_SOCKETS_VISIBLE)
		usage->visible |= find_overlapping(removed, &vip);
}

/* Replaces `known` by what the backend's next list shows, except that a VIP stays visible. */
void hf_removed_vips_merge_usage(struct hf_removed_vips_usage *known,
				 const struct hf_removed_vips_usage *next)
{
	const uint64_t was_visible = known->generation == next->generation ? known->visible : 0;

	*known = *next;
	known->visible |= was_visible;
}

/* Returns the VIPs for which the backend's last list proves that it has no connection. If lbhost
 * has never seen a socket of a VIP, it may be unable to see them. Such connections would have pins
 * (flow table entries). So if the backend `has_pins`, only the visible VIPs count. */
static uint64_t find_without_connections(const struct hf_all_homes *homes, uint16_t id,
					 bool has_pins)
{
	const struct hf_agent_state *agent = &homes->agents.by_backend[id];

	if (agent->has_hidden_sockets ||
	    agent->removed_vips.generation != homes->removed_vips.generation)
		return 0;
	return ~agent->removed_vips.with_connections &
	       (has_pins ? agent->removed_vips.visible : UINT64_MAX);
}

/* Returns the VIPs that may have connections at the backend. */
static uint64_t find_used_at_backend(const struct hf_all_homes *homes, uint16_t id, bool has_pins)
{
	const struct hf_membership *member = hf_memberships_first(homes->memberships, id);
	const uint64_t proven_unused = find_without_connections(homes, id, has_pins);
	uint64_t used = 0;

	if (!member) /* a backend that was draining when lbnode restarted has no known pools */
		return hf_agents_is_reconciled(&homes->agents, id) ? ~proven_unused : UINT64_MAX;
	for (; member; member = hf_memberships_next(homes->memberships, member)) {
		const bool is_reconciled =
			hf_homes_is_reconciled(&homes->pool[member->pool], &homes->agents, id);

		if (member->state != HF_IN_POOL_REMOVED)
			used |= homes->removed_vips.by_pool[member->pool] &
				(is_reconciled ? ~proven_unused : UINT64_MAX);
	}
	return used;
}

/* Returns the VIPs without connections on any backend. pin_counts[id] is the number of flow table
 * entries that a backend has on this node. */
uint64_t hf_removed_vips_find_unused(const struct hf_all_homes *homes,
				     const struct hf_backends *backends, const uint32_t *pin_counts)
{
	uint64_t unused = homes->removed_vips.tracked;

	for (uint32_t id = 0; id < homes->pool_end && unused; id++)
		if (homes->pool[id].agreement == HF_TABLES_DIFFER)
			unused &= ~homes->removed_vips.by_pool[id];
	for (uint32_t id = 1; id < backends->id_end && unused; id++)
		if (hf_backend_exists(hf_backends_get(backends, id)))
			unused &= ~find_used_at_backend(homes, id, pin_counts[id]);
	return unused;
}
