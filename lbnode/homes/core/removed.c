// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/homes/core/removed.h"

#include "lbnode/bpf/maps/service_key.h"
#include "lbnode/homes/core/all_homes.h"

static uint64_t find_overlapping(const struct hf_removed *r, const struct hf_prefix *vips)
{
	uint64_t found = 0;

	for (uint32_t i = 0; i < HF_REMOVED_MAX && r->watched >> i; i++)
		if (hf_prefix_contains(&r->vips[i], &vips->address) ||
		    hf_prefix_contains(vips, &r->vips[i].address))
			found |= 1ULL << i;
	return found & r->watched;
}

static bool is_removed_tcp(const struct hf_service *s)
{
	return s->is_leaving && hf_is_stateful_tcp(s);
}

static void find_removed(struct hf_removed *r, const struct hf_service_table *services)
{
	const struct hf_service *const end = services->cell + HF_SERVICE_CELLS;
	struct hf_prefix vips;
	uint32_t count = 0;

	for (const struct hf_service *s = services->cell; s < end && count < HF_REMOVED_MAX; s++) {
		if (!is_removed_tcp(s))
			continue;
		r->vips[count] = hf_service_vips(s);
		if (!find_overlapping(r, &r->vips[count]))
			r->watched |= 1ULL << count++;
	}
	for (const struct hf_service *s = services->cell; s < end && r->watched; s++) {
		if (!s->protocol)
			continue;
		vips = hf_service_vips(s);
		r->services += is_removed_tcp(s);
		if (is_removed_tcp(s))
			r->of_pool[s->pool] |= find_overlapping(r, &vips);
		else
			r->watched &= ~find_overlapping(r, &vips);
	}
}

static bool are_alike(const struct hf_removed *a, const struct hf_removed *b)
{
	bool is_same = a->watched == b->watched && a->services == b->services &&
		       !memcmp(a->of_pool, b->of_pool, sizeof(a->of_pool));

	for (uint32_t i = 0; is_same && i < HF_REMOVED_MAX; i++)
		is_same = a->vips[i].length == b->vips[i].length &&
			  hf_address_equal(&a->vips[i].address, &b->vips[i].address);
	return is_same;
}

/* The evidence must outlast changes of other pools. */
void hf_removed_configure(struct hf_removed *r, const struct hf_service_table *services)
{
	struct hf_removed next = { .generation = r->generation + 1 };

	find_removed(&next, services);
	if (!are_alike(r, &next))
		*r = next;
}

void hf_removed_note(const struct hf_removed *r, const struct hf_list_entry *entry,
		     struct hf_removed_evidence *evidence)
{
	struct hf_address address = { .family = entry->flow.family };
	struct hf_prefix vip;

	if (!r->watched)
		return;
	memcpy(address.word, entry->flow.destination, hf_address_length(address.family));
	vip = hf_prefix_of_host(&address);
	if (entry->kind != HF_ENTRY_SERVICE)
		evidence->connected |= find_overlapping(r, &vip);
	else if (entry->value == HF_SOCKETS_VISIBLE)
		evidence->visible |= find_overlapping(r, &vip);
}

void hf_removed_update(struct hf_removed_evidence *known, const struct hf_removed_evidence *next)
{
	const uint64_t was_visible = known->generation == next->generation ? known->visible : 0;

	*known = *next;
	known->visible |= was_visible;
}

/* Returns the VIPs of which the backend's last list shows no connection. If its lbhost has never
 * seen one begin, it may be unable to see them. But then they would have pins. */
static uint64_t find_unlisted(const struct hf_all_homes *p, uint16_t id, bool has_pins)
{
	const struct hf_backend_host *h = &p->hosts.host[id];

	if (h->has_hidden_sockets || h->removed_vips.generation != p->removed_vips.generation)
		return 0;
	return ~h->removed_vips.connected & (has_pins ? h->removed_vips.visible : UINT64_MAX);
}

/* Returns the VIPs that may have connections at the backend. */
static uint64_t find_used_at(const struct hf_all_homes *p, uint16_t id, bool has_pins)
{
	const struct hf_membership *of = hf_memberships_first(p->memberships, id);
	const uint64_t unlisted = find_unlisted(p, id, has_pins);
	uint64_t used = 0;

	if (!of) /* it was draining when this lbnode took over */
		return hf_hosts_is_reconciled(&p->hosts, id) ? ~unlisted : UINT64_MAX;
	for (; of; of = hf_memberships_next(p->memberships, of)) {
		const bool is_cleared = hf_homes_is_reconciled(&p->pool[of->pool], &p->hosts, id);

		if (of->member_state != HF_HAS_LEFT)
			used |= p->removed_vips.of_pool[of->pool] &
				(is_cleared ? ~unlisted : UINT64_MAX);
	}
	return used;
}

uint64_t hf_removed_find_unused(const struct hf_all_homes *p, const struct hf_backends *backends,
				const uint32_t *pins)
{
	uint64_t unused = p->removed_vips.watched;

	for (uint32_t id = 0; id < p->pool_end && unused; id++)
		if (p->pool[id].agreement == HF_TABLES_DIFFER)
			unused &= ~p->removed_vips.of_pool[id];
	for (uint32_t id = 1; id < backends->end && unused; id++)
		if (hf_backend_exists(hf_backends_record(backends, id)))
			unused &= ~find_used_at(p, id, pins[id]);
	return unused;
}
